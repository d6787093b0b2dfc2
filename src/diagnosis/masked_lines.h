#pragma once
#include <map>
#include <string>
#include <string_view>

namespace kcluster {

/// The lines of two versions of a text, as a diff may show them. A line alone does not tell whether
/// it is secret, because its name or flag may stand on another line. So both texts are masked
/// whole, and a line that is secret anywhere in them is masked everywhere.
class MaskedLines {
 public:
  MaskedLines(std::string_view before, std::string_view after);

  /// `line` must be a line of one of the two texts.
  std::string operator()(const std::string& line) const;

 private:
  std::map<std::string, std::string> masked_;  ///< by the line as it is written
};

}  // namespace kcluster
