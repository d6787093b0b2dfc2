#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/json.h"
#include "http/api_path.h"
#include "http/http.h"

namespace kcluster::simulated {

/// A cluster's API objects. A copy is cheap, and shares the objects.
class ObjectStore {
 public:
  Response get(const ApiPath& path) const;
  /// Null if there is none.
  const Json& find(const std::string& path) const;
  std::vector<Json> list(const std::string& path) const;

  /// Gives it a new resourceVersion, unless it is unchanged.
  const Json& put(const std::string& path, Json object);
  void erase(const std::string& path);

  std::map<std::string, std::shared_ptr<const Json>> by_key;  ///< as in etcd
  std::int64_t revision = 1;

 private:
  struct Page {
    std::vector<Json> items;
    std::string next;  ///< the continue token; "" on the last page
  };
  Page page(ApiPath path) const;
};

std::string etcd_key(const ApiPath& path);

}  // namespace kcluster::simulated
