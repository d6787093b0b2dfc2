#include "config/json_schema.h"

#include <set>
#include <string>

#include "config/schema.h"

namespace kcluster {
namespace {

Json field_schema(const Field& field, Unknown unknown);

/// A key without a value counts as not given.
Json nullable(const char* type, Json schema = Json::object()) {
  schema["type"] = Json::array({type, "null"});
  return schema;
}

Json object_schema(Fields fields, Unknown unknown) {
  Json schema{{"type", "object"},
              {"properties", Json::object()},
              {"additionalProperties", unknown == Unknown::kept}};
  for (const auto& field : fields) {
    auto& property = schema["properties"][std::string(field.name)];
    property = field_schema(field, unknown);
    if (!field.description.empty()) property["description"] = field.description;
  }
  return schema;
}

Json field_schema(const Field& field, Unknown unknown) {
  const Json text{{"type", "string"}}, boolean{{"type", "boolean"}};
  auto object = object_schema(field.fields, unknown);
  switch (field.type) {
    case Type::text:
    case Type::duration:
      return nullable("string");
    case Type::boolean:
      return nullable("boolean");
    case Type::integer:
      return nullable("integer");
    case Type::texts:
      return nullable("array", {{"items", text}});
    case Type::text_or_texts:
      return {{"type", Json::array({"string", "array", "null"})}, {"items", text}};
    case Type::object:
      return nullable("object", object);
    case Type::texts_or_objects:
      object["type"] = Json::array({"string", "object"});
      [[fallthrough]];
    case Type::objects:
      return nullable("array", {{"items", object}});
    case Type::text_map:
      return nullable("object", {{"additionalProperties", text}});
    case Type::boolean_map:
      return nullable("object", {{"additionalProperties", boolean}});
    case Type::mapping:
      return nullable("object");
    case Type::anything:
      break;
  }
  return Json::object();
}

/// As take_scalars_as_written() does.
void allow_scalars_for_strings(Json& schema) {
  if (!schema.is_object()) return;
  for (auto& each : schema) allow_scalars_for_strings(each);
  if (!schema.contains("type") || schema["type"].is_object()) return;
  auto types = schema["type"].is_array() ? schema["type"] : Json::array({schema["type"]});
  if (types.front() != "string") return;
  types.push_back("number");
  types.push_back("boolean");
  schema["type"] = types;
}

/// With "if", an editor reports the faults of the right kind only.
Json kind_rule(const Kind& kind) {
  const Json identity{{"apiVersion", {{"const", kind.api_version}}},
                      {"kind", {{"const", kind.name}}}};
  auto document = object_schema(kind.fields, kind.unknown);
  if (kind.api_version == machines_kind().api_version) allow_scalars_for_strings(document);
  document["properties"].update(identity);
  return {{"if", {{"properties", identity}, {"required", Json::array({"apiVersion", "kind"})}}},
          {"then", document}};
}

}  // namespace

Json configuration_schema() {
  Json rules = Json::array();
  std::set<std::string_view> versions, names;
  const auto add = [&](const Kind& kind) {
    rules.push_back(kind_rule(kind));
    versions.insert(kind.api_version);
    names.insert(kind.name);
  };
  add(machines_kind());
  add(phase_kind());
  add(preflight_check_kind());
  for (const auto& kind : known_kinds()) add(kind);
  return {{"$schema", "http://json-schema.org/draft-07/schema#"},
          {"title", "A document of kcluster's configuration file"},
          {"type", "object"},
          {"properties", {{"apiVersion", {{"enum", versions}}}, {"kind", {{"enum", names}}}}},
          {"required", Json::array({"apiVersion", "kind"})},
          {"allOf", rules}};
}

}  // namespace kcluster
