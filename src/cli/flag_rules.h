#pragma once
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "cli/cli11.h"

namespace kcluster {

/// `subject` is a phrase such as "the value of --only".
Error empty_value_error(const std::string& subject);

/// Reads every flag of the program as pflag, and so kubeadm, does: it takes one value, so that what
/// follows is an argument; lists are parted at commas or given by repeating the flag, of other
/// flags the last one counts. An empty value is refused, except where kubeadm takes it.
void set_flag_rules(CLI::App& app);

/// The words as CLI11 wants them, last first, in the forms that pflag takes and CLI11 does not:
/// `-o=json`, and an empty value behind "=".
std::vector<std::string> reversed_words(const CLI::App& app, std::span<const std::string> words);

}  // namespace kcluster
