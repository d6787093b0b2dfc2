#include "kube/pages.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/json_in.h"
#include "kube/refusal.h"

namespace kcluster {
namespace {

constexpr std::size_t kMostItems = 500, kMostPages = 10000;
/// For the first page, while the objects' size is unknown. etcd stores up to 1.5 MiB for each.
constexpr std::size_t kFewItems = 20;
constexpr std::size_t kPageBytes = std::size_t{4} << 20;
constexpr std::size_t kListBytes = std::size_t{512} << 20;  // 5,000 nodes have a quarter of it

Error list_too_large(const ApiPath& list, const std::string& limit) {
  return Error("the list " + list.collection() + " is too large: it has more than " + limit,
               "check what created so many objects");
}

/// Returns false if the server does not know the path.
bool read_pages(ApiPath list, std::size_t items, const ReadBody& read,
                const std::function<void(ParsedBody& page)>& take) {
  for (std::size_t number = 0; number < kMostPages; ++number) {
    list.query["limit"] = std::to_string(items);
    auto page = read(list.listing());
    if (!page) return false;
    const auto next = string_in(page->value, "/metadata/continue");
    if (const auto count = list_in(page->value, "/items").size(); count > 0)
      items = std::clamp<std::size_t>(kPageBytes * count / page->bytes, 1, kMostItems);
    take(*page);
    if (next.empty()) return true;
    list.query["continue"] = next;
  }
  throw list_too_large(list, fmt::format("{} pages", kMostPages));
}

std::optional<Json> join_pages(const ApiPath& list, const ReadBody& read) {
  Json whole;
  Json items = Json::array();
  std::size_t bytes = 0;
  const bool is_known = read_pages(list, kMostItems, read, [&](ParsedBody& page) {
    bytes += page.bytes;
    if (bytes > kListBytes) throw list_too_large(list, fmt::format("{} MiB", kListBytes >> 20));
    whole = std::move(page.value);
    if (!whole["items"].is_array()) return;
    for (auto& item : whole["items"]) items.push_back(std::move(item));
  });
  if (!is_known) return std::nullopt;
  whole["items"] = std::move(items);
  return whole;
}

}  // namespace

std::optional<std::string> for_each_item(ApiPath list, const ReadBody& read,
                                         const std::function<void(const Json&)>& take) {
  std::string version;
  const bool is_known = read_pages(std::move(list), kFewItems, read, [&](const ParsedBody& page) {
    for (const auto& item : list_in(page.value, "/items")) take(item);
    version = string_in(page.value, "/metadata/resourceVersion");
  });
  return is_known ? std::optional(version) : std::nullopt;
}

std::optional<Json> read_whole_list(const ApiPath& list, const ReadBody& read) {
  constexpr int kGone = 410, kAttempts = 3;
  for (int number = 1;; ++number) {
    try {
      return join_pages(list, read);
    } catch (const Refusal& refusal) {
      if (refusal.status != kGone || number == kAttempts) throw;
    }
  }
}

}  // namespace kcluster
