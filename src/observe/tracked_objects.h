#pragma once
#include <map>
#include <string>

#include "kube/client.h"

/// The objects of CoreDNS and kube-proxy as texts, so that they can be compared like files. Their
/// names are kubectl's: "configmap/coredns".
namespace kcluster {

/// Those that exist. Throws as Client does.
std::map<std::string, std::string> tracked_objects(const Client& api);

/// "": that object is not tracked.
std::string tracked_name(const Json& object);
std::string reader_of_object(const std::string& name);
std::string path_of_object(const std::string& name);
/// Whether a request with that path goes to one of them.
bool is_tracked_object_path(const std::string& path);

/// The text that an object would have with the settings of `configured`. What that does not
/// mention, such as the API server's defaults, stays.
std::string with_configured_settings(const std::string& text, const Json& configured);

/// Gives the object the settings of such a text.
void set_tracked_text(const std::string& text, Json& object);

}  // namespace kcluster
