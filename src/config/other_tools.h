#pragma once
#include <string>
#include <string_view>

namespace kcluster {

/// Throws Error (exit usage) if the text is a file of k0sctl or KubeOne, or an inventory of
/// kubespray. The remedy has the `config generate` command for the file's machines.
void refuse_file_of_other_tool(std::string_view text, const std::string& source);

}  // namespace kcluster
