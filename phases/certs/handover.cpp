#include "phases/certs/handover.h"

#include "base/error.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "config/join.h"
#include "config/print.h"

namespace kcluster {

void write_handover(const Handover& handover, Files& files) {
  Json document{{"rotation", rotation_document(handover.made.rotation)},
                {"token", handover.token.bearer()->reveal()}};
  const auto write = [&](const Path& path) {
    files.write(path, document.dump(2) + "\n", {0600, Secrecy::secret});
  };
  files.make_dir(kHandoverFolder, 0700);
  write(kHandoverFolder / "worker.json");
  document["configuration"] = write_yaml(cluster_configuration_json(handover.cluster));
  for (const auto& [name, key] : handover.made.keys) document["keys"][name] = key.reveal();
  write(kHandoverFolder / "control-plane.json");
  write(kPendingHandover);
}

Handover read_handover(const Path& path, const Files& files) {
  const auto text = files.read(path);
  const auto document = parse_json(text.value_or(""));
  const auto token = Token::parse(string_in(document, "/token"));
  if (!token)
    throw Error(path.string() + (text ? " is not a file of `certs rotate-ca --compromised`"
                                      : " does not exist"),
                "copy it from " + kHandoverFolder.string() + " of the first control plane",
                Exit::usage);
  Handover handover{{parse_rotation(value_in(document, "/rotation"), path)}, {}, *token};
  for (const auto& [name, key] : value_in(document, "/keys").items())
    handover.made.keys[name] = Secret(string_in(key, ""));
  if (const auto stored = string_in(document, "/configuration"); !stored.empty())
    handover.cluster = load_stored_cluster(stored, path.string());
  return handover;
}

void require_same_cluster(const Handover& handover, const Files& files) {
  for (const auto& [name, pair] : handover.made.rotation.parts) {
    const auto path = handover.cluster.certificates_dir + "/" + rotatable(name).trust_file;
    const auto trusted = files.read(path).value_or("");
    if (trusted.find(pair.from) == trusted.npos && trusted.find(pair.to) == trusted.npos)
      throw Error("the file in --from does not match " + path +
                      ": it is of another cluster or an earlier rotation",
                  "copy it again from " + kHandoverFolder.string() + " of the first control plane",
                  Exit::usage);
  }
}

}  // namespace kcluster
