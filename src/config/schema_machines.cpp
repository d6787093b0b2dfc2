#include <vector>

#include "config/machines.h"
#include "config/schema.h"

namespace kcluster {
namespace {

using enum Type;
constexpr Field kSsh[] = {{"user"}, {"port", integer}, {"identityFile"}, {"host"}};
constexpr Field kMachineTaint[] = {{"key"}, {"value"}, {"effect"}};
constexpr Field kMachine[] = {{"name"},
                              {"address"},
                              {"role"},
                              {"ssh", object, kSsh},
                              {"labels", text_map},
                              {"taints", texts_or_objects, kMachineTaint}};
constexpr Field kSharedEndpoint[] = {{"virtualIP"}};
constexpr Field kStore[] = {{"endpoint"}, {"region"}, {"caFile"}, {"credentialsFile"}, {"profile"}};
constexpr Field kBackup[] = {{"schedule"},      {"keep", integer}, {"keepFor"},
                             {"directory"},     {"destination"},   {"s3", object, kStore},
                             {"keyFile"},       {"publicKey"},     {"encrypt", boolean},
                             {"drill", boolean}};
constexpr Field kCredentials[] = {{"username"}, {"passwordFile"}, {"passwordEnv"}};
constexpr Field kMirror[] = {{"url"}, {"caFile"}, {"credentials", object, kCredentials}};
constexpr Field kRegistry[] = {{"name"},      {"mirrors", objects, kMirror},
                               {"caFile"},    {"plainHTTP", boolean},
                               {"testImage"}, {"credentials", object, kCredentials}};
constexpr Field kHttpProxy[] = {
    {"http"}, {"https"}, {"noProxy", text_or_texts}, {"credentials", object, kCredentials}};
constexpr Field kNodeFile[] = {
    {"path"},  {"source"}, {"content"},          {"mode"},
    {"owner"}, {"role"},   {"labels", text_map}, {"machines", text_or_texts}};
constexpr Field kAddon[] = {{"name"},
                            {"namespace"},
                            {"manifests", text_or_texts},
                            {"chart"},
                            {"repository"},
                            {"version"},
                            {"values", mapping},
                            {"valuesFiles", text_or_texts},
                            {"once", boolean},
                            {"podNetwork", boolean},
                            {"timeout", duration}};

}  // namespace

const Kind& machines_kind() {
  static const Field kubelet[] = {{"role"},
                                  {"labels", text_map},
                                  {"machines", text_or_texts},
                                  {"settings", object, component_kinds().front().fields}};
  static const Field fields[] = {{"ssh", object, Fields(kSsh).first(3)},
                                 {"machines", objects, kMachine},
                                 {"endpoint", object, kSharedEndpoint},
                                 {"install"},
                                 {"runtime"},
                                 {"podNetwork", text_or_texts},
                                 {"backup", object, kBackup},
                                 {"registries", objects, kRegistry},
                                 {"proxy", object, kHttpProxy},
                                 {"files", objects, kNodeFile},
                                 {"kubelet", objects, kubelet},
                                 {"addons", objects, kAddon}};
  static const Kind kind{{}, kMachinesApi, "Machines", fields};
  return kind;
}

}  // namespace kcluster
