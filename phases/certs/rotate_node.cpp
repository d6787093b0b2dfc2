#include "phases/certs/rotate_node.h"

#include <fmt/format.h>

#include "base/attempt.h"
#include "base/json_in.h"
#include "base/yaml.h"
#include "kube/kubeconfig.h"
#include "kube/kubelet_flag.h"
#include "kube/pod_command.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/paths.h"
#include "manifest/kubelet_files.h"
#include "manifest/pod_items.h"
#include "node/certs/authority.h"
#include "phases/backup/archive.h"
#include "phases/certs/recover_kubelet.h"
#include "phases/certs/renew_certs.h"
#include "phases/join/kubelet_certificate.h"
#include "phases/reconfigure/draft.h"
#include "pki/successor_key.h"
#include "plan/certs/renewal.h"
#include "plan/pods/manual_changes.h"
#include "status/health_probes.h"

namespace kcluster {
namespace {

constexpr const char* kCluster = "cluster";
constexpr Mode kPrivate{0600, Secrecy::secret};

Certificate first_of(const std::string& pem) {
  return Certificate::parse(pem, "the rotation's certificates").front();
}

bool is_signed_by(const std::string& leaf, const std::string& ca) {
  return !signature_fault(Certificate::parse(leaf, "a certificate of this node"), first_of(ca));
}

std::string serving_path(const KubeletIdentity& kubelet) {
  return kubelet.pki_folder + "/kubelet-server-current.pem";
}

void trust_in_file(const Rotation& rotation, const std::string& part, const std::string& path,
                   Files& files) {
  edit_file(files, path,
            [&](const std::string& text) { return trust_bundle(rotation, part, text); });
}

void trust_cluster_ca(const Rotation& rotation, const KubeletIdentity& kubelet, Files& files) {
  trust_in_file(rotation, kCluster, kubelet.ca_file, files);
  for (const auto* path : kControlPlaneKubeconfigs)
    edit_file(files, path, [&](const std::string& text) {
      const auto present = read_kubeconfig(path, files).authorities;
      const auto bundle = trust_bundle(rotation, kCluster, present);
      return bundle == present ? text : with_authorities(text, path, bundle);
    });
}

/// The controller manager refuses to sign with a file of several certificates, so it gets a file of
/// its own while ca.crt holds more than one.
void point_signer(const Rotation& rotation, const std::string& folder, Files& files) {
  constexpr const char *kManager = "kube-controller-manager", *kFlag = "cluster-signing-cert-file";
  const auto bundle = folder + "/ca.crt", single = folder + "/ca-signing.crt";
  const auto present = flag_value(component_command(kManager, files), kFlag).value_or("");
  if (present != bundle && present != single)
    throw Error(
        fmt::format("the controller manager signs with \"{}\", not with {}", present, bundle),
        fmt::format("remove --{} from its configuration first", kFlag), Exit::usage);
  const bool last =
      required(read_certificates(files, bundle), "a CA bundle is missing").size() == 1;
  if (last)
    files.remove(single);
  else
    files.write(single, rotation.signer(kCluster), {0644});
  edit_pod(files, kManager, [&](Json& pod) {
    put_item(pod, kManager,
             {ManualChange::Kind::flag, kFlag, Json::array({last ? bundle : single})});
  });
}

void sign_leaves(const RenewalPlan& plan, const RotatablePart& part, const std::string& signer,
                 Files& files, Time now) {
  std::vector<std::string> due;
  for (const auto& row : plan.rows) {
    if (row.authority != part.authority || row.keeper == RenewalRow::Keeper::kubelet) continue;
    auto pem = files.read(row.certificate);
    if (pem && row.embedded()) pem = embedded_certificate(*pem, row.certificate);
    if (pem && !is_signed_by(*pem, signer)) due.push_back(row.name);
  }
  renew_certificates(plan, due, files, now);
}

bool kubelet_is_signed_by(const std::string& signer, const Files& files) {
  return is_signed_by(read_kubeconfig(paths::kubelet_conf, files).certificate, signer);
}

/// Signed here: the leading controller manager may still sign with the other CA.
void sign_serving(const RenewalPlan& plan, const KubeletIdentity& kubelet, const Rotation& rotation,
                  const Secret& ca_key, Files& files, Time now) {
  const auto pem = files.read(serving_path(kubelet));
  if (!pem || is_signed_by(*pem, rotation.signer(kCluster))) return;
  const auto old = first_of(*pem);
  const auto key = successor_key(old);
  const auto today = std::chrono::floor<Seconds>(now);
  const CertificateSpec spec{old.subject(), old.sans(), old.usages(), today - certificate_backdate,
                             successor_expiry(old, plan.validity, now)};
  const auto leaf = Certificate::leaf(spec, key, first_of(rotation.signer(kCluster)),
                                      Key::parse(ca_key.reveal(), "the CA key"));
  const auto path = kubelet.pki_folder + "/kubelet-server-" + time_stamp(now) + ".pem";
  files.write(path, leaf.pem() + key.pem().reveal(), kPrivate);
  files.link(path, serving_path(kubelet));
}

Rotation::Pair new_ca(const std::string& path, const Key& key, Duration lifetime,
                      const Files& files, Time now) {
  const auto old = Certificate::parse(files.read(path).value_or(""), path).front();
  if (old.subject() != old.issuer())
    throw Error(
        path + " was issued by another CA, and a rotation would replace it with a self-signed one",
        "have " + old.issuer().common_name + " issue its successor", Exit::usage);
  const auto today = std::chrono::floor<Seconds>(now);
  const CertificateSpec spec{
      old.subject(), {}, {}, today - certificate_backdate, successor_expiry(old, lifetime, now)};
  return {old.pem(), Certificate::authority(spec, key).pem()};
}

}  // namespace

RotationKeys signing_keys(const std::vector<std::string>& parts, const std::string& folder,
                          const Files& files) {
  RotationKeys keys;
  for (const auto& name : parts) {
    const auto path = folder + "/" + rotatable(name).key_file;
    const auto key = read_key(files, path);
    if (!key)
      throw Error(path + " is not on this node; nothing was changed",
                  "copy it here, or leave out " + name + " and rotate it where its key is kept",
                  Exit::usage);
    keys[name] = key->pem();
  }
  return keys;
}

bool is_key_of(const Secret& key, const std::string& pem) {
  const auto parsed = Key::parse(key.reveal(), "a key of the rotation");
  return pem.starts_with("-----BEGIN CERTIFICATE") ? first_of(pem).matches(parsed)
                                                   : parsed.public_pem() == pem;
}

NewRotation new_rotation(const std::vector<std::string>& parts, const ClusterConfiguration& cluster,
                         const Files& files, Time now) {
  NewRotation made{{time_stamp(now)}};
  for (const auto& [name, old] : signing_keys(parts, cluster.certificates_dir, files)) {
    const auto key =
        successor_key(Key::parse(old.reveal(), name + "'s key"), plan_renewal(cluster).algorithm);
    const auto path = cluster.certificates_dir + "/" + rotatable(name).trust_file;
    auto& pair = made.rotation.parts[name];
    if (name == "sa")
      pair = {Key::parse(old.reveal(), "sa.key").public_pem(), key.public_pem()};
    else
      pair = new_ca(path, key, cluster.ca_certificate_validity, files, now);
    if (!is_key_of(old, pair.from))
      throw Error(path + " does not match its key",
                  "restore both from a backup or another control plane");
    made.keys[name] = key.pem();
  }
  return made;
}

void rotate_control_plane(const Rotation& rotation, const RotationKeys& keys,
                          const ClusterConfiguration& cluster, Files& files, Time now) {
  const auto plan = plan_renewal(cluster);
  const auto& folder = cluster.certificates_dir;
  const auto kubelet = kubelet_identity(files, now);
  if (rotation.parts.contains(kCluster)) trust_cluster_ca(rotation, kubelet, files);
  for (const auto& name : rotation.part_names()) {
    const auto& part = rotatable(name);
    if (!keys.contains(name) || !is_key_of(keys.at(name), rotation.signer(name)))
      throw Error("this node has no matching key for " + name,
                  "a control plane needs the file control-plane.json in --from", Exit::usage);
    trust_in_file(rotation, name, folder + "/" + part.trust_file, files);
    files.write(folder + "/" + part.key_file, keys.at(name).reveal(), kPrivate);
    sign_leaves(plan, part, rotation.signer(name), files, now);
  }
  if (!rotation.parts.contains(kCluster)) return;
  point_signer(rotation, folder, files);
  if (!kubelet_is_signed_by(rotation.signer(kCluster), files))
    renew_kubelet(plan, kubelet_identity(files, now), files, now);
  sign_serving(plan, kubelet, rotation, keys.at(kCluster), files, now);
}

void rotate_worker(const Rotation& rotation, const SignKubelet& sign, Files& files, Time now) {
  const auto kubelet = kubelet_identity(files, now);
  const auto& signer = rotation.signer(kCluster);
  trust_cluster_ca(rotation, kubelet, files);
  if (const auto serving = files.read(serving_path(kubelet));
      serving && !is_signed_by(*serving, signer))
    files.remove(serving_path(kubelet));
  if (!sign || kubelet_is_signed_by(signer, files)) return;
  const auto key = successor_key(first_of(read_kubeconfig(paths::kubelet_conf, files).certificate));
  const auto chain = sign(key);
  if (!is_signed_by(chain.front().pem(), signer))
    throw Error("the cluster still signs with the other CA",
                "run the command on every control plane first");
  put_kubelet_pair(kubelet.pki_folder, chain, key, files, now);
  edit_file(files, paths::kubelet_conf, [&](const std::string& text) {
    return with_rotated_certificate(text, kubelet.pki_folder + "/kubelet-client-current.pem");
  });
}

std::optional<std::string> lacks_serving_certificate(const Files& files, Time now) {
  const auto config =
      one_mapping(files.read(kubelet_config_file(files)).value_or(""), paths::kubelet_config)
          .value_or(Json());
  if (value_in(config, "/serverTLSBootstrap") != true ||
      files.read(serving_path(kubelet_identity(files, now))))
    return std::nullopt;
  return "its request is not approved yet; on a control plane: kcluster certs approve-serving";
}

void remember_ca(Files& files) {
  const auto path =
      flag_value(component_command("kube-apiserver", files), flag_names::client_ca_file);
  const auto present = path ? read_certificates(files, *path) : std::nullopt;
  if (!present) return;
  auto known = files.read(paths::previous_ca).value_or("");
  for (const auto& each : *present)
    if (known.find(each.pem()) == known.npos) known += each.pem();
  files.make_dir(paths::state, 0700);
  files.write(paths::previous_ca, known, {0600});
}

}  // namespace kcluster
