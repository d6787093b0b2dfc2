#include "kube/watch.h"

#include "base/json_in.h"
#include "base/text.h"
#include "http/api_path.h"
#include "kube/refusal.h"

namespace kcluster {
namespace {

constexpr std::size_t kLargestEvent = 16U << 20;  // bytes; etcd stores 1.5 MB for an object

void dispatch(const Json& event, const std::string& path, const WatchHandlers& handlers) {
  constexpr int kGone = 410, kServerError = 500;
  const auto type = string_in(event, "/type");
  const auto& object = value_in(event, "/object");
  if (type == "ADDED" || type == "MODIFIED") return handlers.changed(object);
  if (type == "DELETED") return handlers.deleted(object);
  if (type == "BOOKMARK") return;
  refuse({value_in(object, "/code") == kGone ? kGone : kServerError, object.dump(), {}},
         "watch " + path);
}

}  // namespace

std::string watch_collection(Http& api, const std::string& path, std::string version,
                             const WatchHandlers& handlers) {
  auto watch = ApiPath::parse(path).value();
  watch.query.insert({{"watch", "true"},
                      {"resourceVersion", version},
                      {"allowWatchBookmarks", "true"},
                      {"timeoutSeconds", std::to_string(kWatchTime.count())}});
  std::string unread;
  Request request;
  request.path = watch.listing();
  request.stream = [&](std::string_view piece) {
    unread += piece;
    for (auto end = unread.find('\n'); end != unread.npos; end = unread.find('\n')) {
      const auto event = parse_json(unread.substr(0, end), TooDeep::becomes_null);
      unread.erase(0, end + 1);
      dispatch(event, path, handlers);
      version = string_in(event, "/object/metadata/resourceVersion");
    }
    if (unread.size() > kLargestEvent)
      throw Error("an event of " + path + " is larger than " + size_limit_text(kLargestEvent));
    handlers.caught_up();
  };
  if (const auto response = api.send(request); !response.ok()) refuse(response, "watch " + path);
  return version;
}

}  // namespace kcluster
