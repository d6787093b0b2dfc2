#pragma once
#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "base/json.h"
#include "http/api_path.h"

/// How Client reads a collection. Each page's size follows from the objects of the page before it,
/// so that neither kcluster nor the API server holds many large objects at once.
namespace kcluster {

/// One response of the API server.
struct ParsedBody {
  Json value;
  std::size_t bytes = 0;  ///< of its text
};
/// Returns nullopt if the server does not know the path.
using ReadBody = std::function<std::optional<ParsedBody>(const std::string& path)>;

/// Passes on the items one page at a time, and returns the list's resourceVersion. Returns nullopt
/// if the server does not know the path, and throws for a list without an end.
std::optional<std::string> for_each_item(ApiPath list, const ReadBody& read,
                                         const std::function<void(const Json& item)>& take);

/// Returns all pages as one list, or nullopt if the server does not know the path. It starts again
/// if etcd compacts the list's revision meanwhile, and throws for more than 512 MiB.
std::optional<Json> read_whole_list(const ApiPath& list, const ReadBody& read);

}  // namespace kcluster
