#include "report/diff.h"

#include <dtl/dtl.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/text.h"
#include "diagnosis/masked_lines.h"

namespace kcluster {
namespace {

using Lines = std::vector<std::string>;
constexpr std::size_t kUnchanged = 3;

struct Edit {
  char mark;
  std::string line;  ///< masked
};

Lines lines_of(std::string_view text) {
  Lines lines = split(text, '\n');
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

/// As in diff(1), the removed lines of a change come before the added ones.
std::vector<Edit> edits(std::string_view before, std::string_view after) {
  const Lines a = lines_of(before), b = lines_of(after);
  const MaskedLines shown(before, after);
  dtl::Diff<std::string> diff(a, b);
  diff.compose();
  std::vector<Edit> out;
  std::size_t i = 0, j = 0;
  const auto add_until = [&](std::size_t a_end, std::size_t b_end) {
    while (i < a_end) out.push_back({'-', shown(a[i++])});
    while (j < b_end) out.push_back({'+', shown(b[j++])});
  };
  std::size_t removed = 0, added = 0;
  for (const auto& [line, edit] : diff.getSes().getSequence()) {
    removed += edit.type == dtl::SES_DELETE ? 1 : 0;
    added += edit.type == dtl::SES_ADD ? 1 : 0;
    if (edit.type != dtl::SES_COMMON) continue;
    add_until(i + std::exchange(removed, 0), j + std::exchange(added, 0));
    out.push_back({' ', shown(a[i++])});
    ++j;
  }
  add_until(a.size(), b.size());
  return out;
}

// Which lines lie near enough to a change to be shown.
std::vector<bool> near_changes(const std::vector<Edit>& edits, std::size_t context) {
  std::vector<bool> near(edits.size());
  for (std::size_t at = 0; at < edits.size(); ++at) {
    if (edits[at].mark == ' ') continue;
    const std::size_t end = std::min(edits.size(), at + context + 1);
    for (std::size_t i = at - std::min(at, context); i < end; ++i) near[i] = true;
  }
  return near;
}

/// Lines of one side in a hunk: from where (1-based; of none the line before), how many.
std::string range(std::size_t before, std::size_t count) {
  const auto from = count == 0 ? before : before + 1;
  return count == 1 ? fmt::format("{}", from) : fmt::format("{},{}", from, count);
}

/// Runs of edits that are shown together, with the lines that go before on both sides.
struct Hunk {
  std::size_t old_before = 0, new_before = 0, old_count = 0, new_count = 0;
  std::string body;

  void add(const Edit& edit) {
    old_count += edit.mark != '+';
    new_count += edit.mark != '-';
    body += edit.mark + edit.line + "\n";
  }
  std::string text() const {
    return body.empty() ? ""
                        : fmt::format("@@ -{} +{} @@\n{}", range(old_before, old_count),
                                      range(new_before, new_count), body);
  }
};

}  // namespace

std::string unified_diff(const DiffSide& before, const DiffSide& after, std::size_t lines) {
  if (before.text == after.text) return {};
  const auto all = edits(before.text, after.text);
  const auto near = near_changes(all, lines);
  std::string out = fmt::format("--- {}\n+++ {}\n", before.name, after.name);
  Hunk hunk;
  for (std::size_t at = 0; at < all.size(); ++at) {
    if (near[at]) {
      hunk.add(all[at]);
      continue;
    }
    out += hunk.text();
    hunk = {hunk.old_before + hunk.old_count + 1, hunk.new_before + hunk.new_count + 1, 0, 0, {}};
  }
  return out + hunk.text();
}

std::string diff_lines(std::string_view before, std::string_view after) {
  if (before == after) return {};
  const auto all = edits(before, after);
  const auto near = near_changes(all, kUnchanged);
  std::string out;
  for (std::size_t at = 0; at < all.size(); ++at) {
    if (near[at]) out += std::string(1, all[at].mark) + " " + all[at].line + "\n";
    if (!near[at] && at && near[at - 1]) out += "  …\n";
  }
  return out;
}

}  // namespace kcluster
