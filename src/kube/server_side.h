#pragma once
#include <string>

#include "base/json.h"
#include "http/http.h"

/// Server-side apply.
namespace kcluster {

inline constexpr const char* kFieldManager = "kcluster";

/// It overrules other managers' fields.
Request apply_request(const std::string& path, const Json& object, const std::string& manager);

/// The server's refusal of that object, fit to be shown: without a Secret's values, and without the
/// whole pod template that it quotes for an immutable field.
Response readable_refusal(Response refusal, const Json& object);

/// Whether that message is about an unknown field, a wrong type or a repeated list item. The server
/// sends these with status 500, although no retry helps.
bool is_schema_error(const std::string& message);

}  // namespace kcluster
