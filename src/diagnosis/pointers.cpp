#include "diagnosis/pointers.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "base/attempt.h"
#include "base/text.h"
#include "base/yaml.h"

namespace kcluster {
namespace {

using Terms = std::set<std::string>;

// What each kind of pointer adds to a score. Shared words add one each.
constexpr unsigned kBreaksSyntax = 400, kNewValue = 100, kKeyOrLine = 50;

/// Paths, addresses, numbers and the names of flags stay whole.
void add_terms(std::string_view text, Terms& terms) {
  const auto is_part = [](unsigned char each) {
    return std::isalnum(each) != 0 ||
           std::string_view("_.-/").find(static_cast<char>(each)) != std::string_view::npos;
  };
  for (auto at = text.begin(); at != text.end();) {
    const auto begin = std::find_if(at, text.end(), is_part);
    at = std::find_if_not(begin, text.end(), is_part);
    std::string term(begin, at);
    term.erase(0, term.find_first_not_of("-/"));
    term.erase(term.find_last_not_of("./") + 1);
    if (!term.empty()) terms.insert(term);
  }
}

Terms terms_of(std::span<const std::string> lines) {
  Terms terms;
  for (const auto& line : lines) add_terms(line, terms);
  return terms;
}

/// Of "- --etcd-servers=…" or "clusterDNS: …".
std::string key_of(const std::string& line) {
  const auto begin = std::min(line.find_first_not_of(" \t-\""), line.size());
  return line.substr(begin, line.find_first_of("=:\" ", begin) - begin);
}

bool is_valid_yaml(const std::string& text) {
  const auto root = attempt([&] { return first_mapping(text, "it"); });
  return root && root->has_value();
}

class Pointers {
 public:
  Pointers(const ChangedFile& file, const std::vector<std::string>& errors)
      : file_(file),
        errors_(join(errors, "\n")),
        said_(terms_of(errors)),
        is_broken_(file.present && file.reference && is_valid_yaml(*file.reference) &&
                   !is_valid_yaml(*file.present)) {
    add_terms(file.reference.value_or(""), usual_);
    for (const auto& line : errors)
      if (line.find(file.path) != line.npos) add_terms(line, said_of_file_);
  }

  unsigned score(const Difference& difference) const {
    if (!file_.present) return said_of_file_.empty() ? 0 : kNewValue;
    unsigned sum = said_of_file_.contains(std::to_string(difference.line)) ? kKeyOrLine : 0;
    if (is_broken_ && is_valid_yaml(without_differences(*file_.present, {&difference, 1})))
      sum += kBreaksSyntax;
    const auto now = terms_of(difference.present);
    if (std::ranges::any_of(now, [&](auto& each) { return !usual_.contains(each) && names(each); }))
      sum += kNewValue;
    if (difference.reference.size() == 1 && names(key_of(difference.reference.front())))
      sum += kKeyOrLine;
    auto all = terms_of(difference.reference);
    all.insert(now.begin(), now.end());
    const auto shared = std::ranges::count_if(all, [&](auto& each) { return mentions(each); });
    return sum + std::min(static_cast<unsigned>(shared), kKeyOrLine - 1);
  }

 private:
  bool mentions(const std::string& term) const {
    constexpr std::size_t kShortest = 3;
    return term.size() >= kShortest && term != "true" && term != "false" && said_.contains(term);
  }

  /// An everyday word counts only where an error quotes it, or has it as a flag.
  bool names(const std::string& term) const {
    const auto is_small = [](unsigned char each) { return std::islower(each) != 0; };
    return mentions(term) && term != file_.reader &&
           (!std::all_of(term.begin() + 1, term.end(), is_small) ||
            std::ranges::any_of(std::initializer_list<const char*>{"\"", "'", "-"}, [&](auto sign) {
              return errors_.find(sign + term) != errors_.npos;
            }));
  }

  const ChangedFile& file_;
  std::string errors_;
  Terms said_, said_of_file_, usual_;
  bool is_broken_;
};

}  // namespace

bool RankedDifference::is_named() const { return score >= kKeyOrLine; }

std::vector<RankedDifference> rank_differences(const ChangedFile& file,
                                               const std::vector<std::string>& errors) {
  const Pointers pointers(file, errors);
  std::vector<RankedDifference> ranked;
  for (auto& each : line_differences(file.reference.value_or(""), file.present.value_or(""))) {
    const auto score = pointers.score(each);
    ranked.push_back({std::move(each), score});
  }
  std::ranges::stable_sort(ranked, std::greater(), &RankedDifference::score);
  return ranked;
}

}  // namespace kcluster
