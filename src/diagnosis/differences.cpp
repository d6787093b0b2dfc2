#include "diagnosis/differences.h"

#include <algorithm>
#include <dtl/dtl.hpp>

#include "base/text.h"

namespace kcluster {
namespace {

using TextLines = std::vector<std::string>;

TextLines text_lines(std::string_view text) {
  auto lines = split(text, '\n');
  if (lines.back().empty()) lines.pop_back();
  return lines;
}

std::size_t indent_of(const std::string& line) { return line.find_first_not_of(" \t"); }

bool is_comment_or_blank(const std::string& line) {
  return trim(line).empty() || trim(line).starts_with('#');
}

/// Whether one was probably made from the other: it has the same key, or only a few other letters.
bool is_edit_of(std::string_view present, std::string_view reference) {
  present = trim(present), reference = trim(reference);
  const auto head =
      static_cast<std::size_t>(std::ranges::mismatch(present, reference).in1 - present.begin());
  if (present.substr(0, head).find_first_of("=:") != std::string_view::npos) return true;
  const auto tail = static_cast<std::size_t>(
      std::mismatch(present.rbegin(), present.rend(), reference.rbegin(), reference.rend()).first -
      present.rbegin());
  constexpr std::size_t kFewLetters = 3;
  return head + tail + kFewLetters >= std::max(present.size(), reference.size());
}

/// A line with those that belong below it. YAML's lists need not be indented.
std::size_t block_size(std::span<const std::string> lines) {
  const auto is_item = [](const std::string& line) { return trim(line).starts_with("- "); };
  const auto& first = lines.front();
  const auto last_sign = trim(first).empty() ? ' ' : trim(first).back();
  const bool opens = std::string_view(":|{[").find(last_sign) != std::string_view::npos;
  if (!opens && !(is_item(first) && first.find(": ") != first.npos)) return 1;
  const auto is_below = [&](const std::string& line) {
    return indent_of(line) > indent_of(first) ||
           (indent_of(line) == indent_of(first) && is_item(line) && !is_item(first));
  };
  auto end = std::find_if_not(lines.begin() + 1, lines.end(), is_below);
  if (end != lines.end() && trim(*end).find_first_of("}]") == 0) ++end;
  return static_cast<std::size_t>(end - lines.begin());
}

/// Splits each run of removed and added lines into the edits that a person has made.
class DifferenceList {
 public:
  void keep_line() { ++line_; }

  void replace(std::span<const std::string> removed, std::span<const std::string> added) {
    for (std::size_t at = 0; at < added.size();) {
      const auto origin = std::ranges::find_if(
          removed, [&](const std::string& each) { return is_edit_of(added[at], each); });
      if (origin == removed.end()) {
        ++at;
        continue;
      }
      add_unrelated({removed.begin(), origin}, added.first(at));
      add_changed(*origin, added[at]);
      removed = {origin + 1, removed.end()};
      added = added.subspan(std::exchange(at, 0) + 1);
    }
    add_unrelated(removed, added);
  }

  std::vector<Difference> take() && { return std::move(all_); }

 private:
  void add(std::span<const std::string> removed, std::span<const std::string> added) {
    all_.push_back({line_, {added.begin(), added.end()}, {removed.begin(), removed.end()}});
    line_ += added.size();
  }

  /// Lines that were indented together are one edit.
  void add_changed(const std::string& before, const std::string& now) {
    const bool is_indented = trim(before) == trim(now);
    if (is_indented && line_ == end_of_indented_) {
      all_.back().reference.push_back(before);
      all_.back().present.push_back(now);
      ++line_;
    } else {
      add({&before, 1}, {&now, 1});
    }
    end_of_indented_ = is_indented ? line_ : 0;
  }

  void add_unrelated(std::span<const std::string> removed, std::span<const std::string> added) {
    if (!removed.empty() || !added.empty()) end_of_indented_ = 0;
    if (removed.size() == 1 && added.size() == 1) return add(removed, added);
    for (; !removed.empty(); removed = removed.subspan(block_size(removed)))
      add(removed.first(block_size(removed)), {});
    for (; !added.empty(); added = added.subspan(block_size(added)))
      add({}, added.first(block_size(added)));
  }

  std::vector<Difference> all_;
  std::size_t line_ = 1, end_of_indented_ = 0;
};

bool is_moved_flag(const std::string& line, const TextLines& other_side) {
  return trim(line).starts_with("- --") && std::ranges::count(other_side, line) > 0;
}

}  // namespace

std::vector<Difference> line_differences(std::string_view reference, std::string_view present) {
  const auto before = text_lines(reference), now = text_lines(present);
  dtl::Diff<std::string> diff(before, now);
  diff.compose();
  DifferenceList list;
  TextLines removed, added;
  for (const auto& [line, edit] : diff.getSes().getSequence()) {
    if (edit.type == dtl::SES_DELETE) {
      if (!is_moved_flag(line, now)) removed.push_back(line);
    } else if (edit.type == dtl::SES_ADD && !is_moved_flag(line, before)) {
      added.push_back(line);
    } else {
      list.replace(std::exchange(removed, {}), std::exchange(added, {}));
      list.keep_line();
    }
  }
  list.replace(removed, added);
  auto all = std::move(list).take();
  std::erase_if(all, [](const Difference& each) {
    return std::ranges::all_of(each.present, is_comment_or_blank) &&
           std::ranges::all_of(each.reference, is_comment_or_blank);
  });
  return all;
}

std::string without_differences(std::string_view present, std::span<const Difference> undone) {
  auto lines = text_lines(present);
  for (auto each = undone.rbegin(); each != undone.rend(); ++each) {
    const auto first = lines.begin() + static_cast<std::ptrdiff_t>(each->line - 1);
    lines.insert(lines.erase(first, first + std::ssize(each->present)), each->reference.begin(),
                 each->reference.end());
  }
  return lines.empty() ? "" : join(lines, "\n") + "\n";
}

}  // namespace kcluster
