#include "kube/server_side.h"

#include <algorithm>

#include "base/json_in.h"
#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::size_t kLongestQuote = 200;
constexpr std::size_t kShortestSecret = 4;  // shorter values would match the message's own words

void replace_all(std::string& text, const std::string& from, std::string_view to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
}

void shorten_quotes(std::string& message, const Json& causes) {
  for (const auto& cause : causes) {
    const auto text = string_in(cause, "/message");
    const auto end = text.rfind(": ");
    if (text.starts_with("Invalid value: ") && end != std::string::npos && end > kLongestQuote)
      replace_all(message, text, text.substr(end + 2));
  }
}

void mask_values(std::string& message, const Json& secret) {
  message.erase(std::min(message.find(", got "), message.size()));
  for (const auto* pointer : {"/data", "/stringData"})
    for (const auto& value : value_in(secret, pointer)) {
      const auto text = value.is_string() ? value.get<std::string>() : value.dump();
      for (const auto& form : {text, unbase64(text).value_or("")})
        if (form.size() >= kShortestSecret) replace_all(message, form, "(masked)");
    }
}

}  // namespace

Request apply_request(const std::string& path, const Json& object, const std::string& manager) {
  return {"PATCH", path + "?fieldManager=" + manager + "&force=true", object.dump(),
          "application/apply-patch+yaml",  // JSON is YAML
          string_in(object, "/kind") == "Secret" ? Secrecy::secret : Secrecy::open};
}

Response readable_refusal(Response refusal, const Json& object) {
  auto status = parse_json(refusal.body);
  if (string_in(status, "/kind") != "Status") return refusal;
  auto message = string_in(status, "/message");
  shorten_quotes(message, list_in(status, "/details/causes"));
  if (message.starts_with("Pod \""))  // a diff of its whole spec follows
    message.erase(std::min(message.find('\n'), message.size()));
  if (string_in(object, "/kind") == "Secret") mask_values(message, object);
  status["message"] = message;
  refusal.body = status.dump(-1, ' ', false, Json::error_handler_t::replace);
  return refusal;
}

bool is_schema_error(const std::string& message) {
  return message.starts_with("failed to create typed patch object") ||
         message.starts_with("failed to convert new object");
}

}  // namespace kcluster
