#pragma once
#include <string_view>

#include "base/json.h"

namespace kcluster {

/// An XML response as {"Root": [{"Child": ["text", …], …}]}: an element is its text, or an object
/// with a list for each name of its children. Null for what is not XML, or declares a DTD.
Json parse_xml(std::string_view text);

}  // namespace kcluster
