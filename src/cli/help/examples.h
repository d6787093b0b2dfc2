#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace kcluster {

struct Example {
  std::string_view command;    ///< whose help shows it: "etcd backup"
  std::string_view arguments;  ///< what follows those words
  std::string_view purpose;

  std::string line() const;  ///< "kcluster etcd backup monday.tar"
};

std::span<const Example> all_examples();

/// Those of a command such as "kcluster etcd backup".
std::vector<Example> examples_of(std::string_view path);

/// Each as a comment and a command that can be pasted into a shell, continued with backslashes
/// where it is wider than `width`.
std::string examples_text(std::span<const Example> examples, std::size_t indent, std::size_t width);

}  // namespace kcluster
