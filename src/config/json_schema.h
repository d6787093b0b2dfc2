#pragma once
#include "base/json.h"

namespace kcluster {

/// A JSON Schema for each document of a configuration file, made from the tables that read it. It
/// knows keys and types; `config validate` also checks the values.
Json configuration_schema();

}  // namespace kcluster
