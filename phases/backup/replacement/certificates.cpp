#include <fmt/format.h>

#include <algorithm>

#include "base/attempt.h"
#include "base/error.h"
#include "base/json_in.h"
#include "base/text.h"
#include "base/yaml.h"
#include "kube/kubeconfig.h"
#include "kubernetes/control_plane.h"
#include "kubernetes/names.h"
#include "node/certs/authority.h"
#include "phases/backup/replacement/draft.h"
#include "plan/certs/certificates.h"

namespace kcluster::replacement {
namespace {

using Words = std::vector<std::string>;

constexpr std::string_view kEndOfCertificate = "-----END CERTIFICATE-----";
constexpr const char* kNodeUser = "system:node:";

bool has_text(const Secret& text, std::string_view part) {
  return text.reveal().find(part) != std::string::npos;
}

/// The PEM of a client certificate that a kubeconfig embeds, or the text of a PEM file.
std::vector<Certificate> chain_in(const Secret& text, const Path& path) {
  return attempt([&] {
           const bool is_pem = has_text(text, kEndOfCertificate);
           if (!is_pem && !has_text(text, "client-certificate-data"))
             return std::vector<Certificate>{};
           return Certificate::parse(
               is_pem ? text.reveal() : embedded_certificate(text.reveal(), path).value_or(""),
               path.string());
         })
      .value.value_or(std::vector<Certificate>{});
}

/// The rest of the file, such as a key or intermediate CAs, stays.
std::string with_first_certificate(std::string text, const Certificate& certificate) {
  const auto begin = text.find("-----BEGIN CERTIFICATE-----");
  const auto end = text.find(kEndOfCertificate, begin) + kEndOfCertificate.size();
  return text.replace(begin, end - begin, trim(certificate.pem()));
}

class Reissuer {
 public:
  explicit Reissuer(Draft& draft)
      : draft_(draft),
        own_(draft.own),
        api_certificate_(component_file(draft.files, "kube-apiserver", flag_names::tls_cert_file)) {
  }

  void run() {
    const auto seen = observe_backup(draft_.files, draft_.plan.kubelet_command);
    for (const auto& path : seen.files) index(path);
    take_certificates_from_machine(seen);
    add_kubelets_certificate();
    for (const auto& path : certificates_in_use(seen)) reissue_if_due(path);
    draft_.plan.can_move = std::ranges::all_of(certificates_naming_node(),
                                               [this](const Path& path) { return can_sign(path); });
    for (const auto& [reason, paths] : reissued_)
      draft_.change(fmt::format("issued again, {}: {}", reason, join(paths, ", ")));
  }

 private:
  Secret read(const Path& path) const { return Secret(draft_.files.read(path).value_or("")); }

  /// Keys are matched by their content, since a CA's key may be anywhere that a flag names.
  void index(const Path& path) {
    const auto text = read(path);
    if (has_text(text, "PRIVATE KEY-----")) key_files_.push_back(path);
    if (!has_text(text, kEndOfCertificate)) return;
    for (const auto& each : chain_in(text, path))
      if (each.is_authority() && std::ranges::count(cas_, each) == 0) cas_.push_back(each);
  }

  /// Files that are named like `near` are tried first.
  std::optional<Key> key_of(const Certificate& certificate, const Path& near = {}) const {
    auto candidates = key_files_;
    std::ranges::stable_partition(candidates,
                                  [&](const Path& each) { return each.stem() == near.stem(); });
    for (const auto& path : candidates)
      if (auto key = attempt([&] { return Key::parse(read(path).reveal(), path.string()); });
          key && certificate.matches(*key))
        return std::move(key.value);
    return std::nullopt;
  }

  const Certificate* issuer_of(const Certificate& leaf) const {
    const auto found = std::ranges::find_if(cas_, [&](const Certificate& ca) {
      return ca.subject() == leaf.issuer() && !signature_fault(std::span(&leaf, 1), ca);
    });
    return found == cas_.end() ? nullptr : &*found;
  }

  Path kubelet_pki() const {
    const auto named = running_kubelet_flag(draft_.files, draft_.plan.kubelet_command, "cert-dir");
    return named.starts_with('/') ? named : paths::kubelet_pki;
  }

  /// With kubeadm's own that name the node, since reverting an edit brings them into use again. Not
  /// those that people only keep here: a user's expired certificate must stay expired.
  std::set<Path> certificates_in_use(const BackupSeen& seen) const {
    std::set<Path> all;
    for (const auto& path : seen.named)
      if (seen.roles.at(path) != FileRole::runtime && seen.roles.at(path) != FileRole::reference)
        all.insert(draft_.files.resolved(path));
    for (const char* name : {"apiserver.crt", "etcd/server.crt", "etcd/peer.crt"})
      all.insert(draft_.files.resolved(Path(draft_.before.cluster.certificates_dir) / name));
    const Path etcd_ca = component_file(draft_.files, "etcd", "trusted-ca-file");
    if (!etcd_ca.empty())
      all.insert(draft_.files.resolved(etcd_ca.parent_path() / "healthcheck-client.crt"));
    return all;
  }

  /// The owner of an external CA can sign certificates for the new machine, and put them there.
  void take_certificates_from_machine(const BackupSeen& seen) {
    auto names = certificates_in_use(seen);
    names.insert(seen.named.begin(), seen.named.end());
    for (const auto& path : names) {
      const Secret text(draft_.machine_files.read(path).value_or(""));
      const auto chain = chain_in(text, path);
      if (chain.empty() || chain.front().is_authority() || text.reveal() == read(path).reveal())
        continue;
      const auto* ca = issuer_of(chain.front());
      if (ca == nullptr || key_of(*ca)) continue;
      for (const auto& each : {path, Path(path).replace_extension(".key")})
        if (const auto own = draft_.machine_files.read(each))
          draft_.edit(each, [&](const std::string&) { return *own; });
      draft_.change(path.string() + " stays as it is on this machine, where the CA has signed it");
    }
  }

  /// The file that the kubelet's kubeconfig names for its client certificate; "": it embeds one.
  Path kubelets_certificate_file() const {
    auto path = running_kubelet_flag(draft_.files, draft_.plan.kubelet_command, "kubeconfig");
    if (!path.starts_with('/')) path = paths::kubelet_conf;
    const auto root = attempt([&] { return first_mapping(read(path).reveal(), path); });
    const auto config = root && *root ? **root : Json();
    const auto named = [&](const char* list, const std::string& name) {
      for (const auto& each : list_in(config, list))
        if (string_in(each, "/name") == name) return each;
      return Json();
    };
    const auto context = named("/contexts", string_in(config, "/current-context"));
    return string_in(named("/users", string_in(context, "/context/user")),
                     "/user/client-certificate");
  }

  /// Older archives lack it. The kubelet only rotates a certificate that it finds through a link.
  void add_kubelets_certificate() {
    const auto path = kubelets_certificate_file();
    if (!path.is_absolute() || draft_.files.look(path)) return;
    const auto write_linked = [&](const Secret& text) {
      const auto file = path.parent_path() / "kubelet-client-restored.pem";
      draft_.files.write(file, text.reveal(), {0600, Secrecy::secret});
      draft_.files.link(file, path);
    };
    const auto ca_file = component_file(draft_.files, "kube-apiserver", flag_names::client_ca_file);
    for (const auto& ca : chain_in(read(ca_file), ca_file))
      if (const auto ca_key = key_of(ca)) {
        const auto key = Key::make(settled_algorithm(draft_.before));
        CertificateSpec spec{{kNodeUser + own_.name, {names::nodes}}, {}, {Usage::client_auth}};
        renew(spec);
        write_linked(Secret(Certificate::leaf(spec, key, ca, *ca_key).pem() + key.pem().reveal()));
        return reissued_["because the archive lacks it"].push_back(path.filename());
      }
    if (auto own = draft_.machine_files.read(path)) return write_linked(Secret(*std::move(own)));
    throw Error(fmt::format("the archive has neither the kubelet's client certificate {} nor the "
                            "CA's key",
                            path.string()),
                fmt::format("have the CA sign a client certificate for /O={}/CN={}{}, and put it "
                            "with its key into that file on the new machine",
                            names::nodes, kNodeUser, own_.name),
                Exit::usage);
  }

  void renew(CertificateSpec& spec) const {
    const auto today = std::chrono::floor<Seconds>(draft_.now);
    spec.not_before = today - certificate_backdate;
    spec.not_after =
        today + std::chrono::floor<Seconds>(draft_.before.cluster.certificate_validity);
  }

  /// Other nodes may know the cluster by the old node's name, and a node may be called
  /// "kubernetes".
  bool keeps_old_name() const {
    const auto& name = own_.old_name;
    return name == "kubernetes" || name == "localhost" ||
           has_text(read(paths::admin_conf), "://" + name + ":");
  }

  Sans moved_sans(const Sans& old, const Path& path) const {
    Sans sans;
    for (const auto& ip : old.ips) sans.ips.push_back(own_.addresses_in(ip));
    for (const auto& name : old.dns) {
      if (name != own_.old_name || keeps_old_name()) sans.dns.push_back(name);
      if (name == own_.old_name) sans.dns.push_back(own_.name);
    }
    if (api_certificate_.empty() || draft_.files.resolved(api_certificate_) != path)
      return tidy(sans);
    if (const auto& host = draft_.new_endpoint_host; !host.empty())
      (parse_ip(host) ? sans.ips : sans.dns).push_back(host);
    // The endpoint may be the address of the control plane that takes the archived node's place.
    if (const auto successor = successor_address(draft_.archived, draft_.machine);
        has_text(read(paths::admin_conf), "://" + successor + ":"))
      sans.ips.push_back(successor);
    return tidy(sans);
  }

  CertificateSubject moved_subject(CertificateSubject subject) const {
    if (subject.common_name.starts_with(kNodeUser)) subject.common_name = kNodeUser + own_.name;
    if (subject.common_name == own_.old_name) subject.common_name = own_.name;
    return subject;
  }

  struct Due {
    std::string reason;         ///< "": the certificate stays
    bool is_essential = false;  ///< it cannot work as it is
  };

  Due due_for(const Certificate& old, const CertificateSpec& spec) const {
    if (old.not_after() < draft_.now) return {"because it has expired", true};
    const auto missing = missing_sans(old.sans(), spec.sans);
    const bool is_other_node =
        old.subject().common_name.starts_with(kNodeUser) && old.subject() != spec.subject;
    if (missing.empty() && !is_other_node) return {};
    return {"for the new name or address", is_other_node || missing != Words{own_.name}};
  }

  void reissue_if_due(const Path& path) {
    const auto text = read(path);
    const auto chain = chain_in(text, path);
    if (chain.empty() || chain.front().is_authority()) return;
    const auto& old = chain.front();
    CertificateSpec spec{moved_subject(old.subject()), moved_sans(old.sans(), path), old.usages(),
                         old.not_before(), old.not_after()};
    const auto due = due_for(old, spec);
    if (due.reason.empty()) return;
    if (old.not_after() < draft_.now) renew(spec);
    const bool is_pem = has_text(text, kEndOfCertificate);
    auto key = is_pem ? key_of(old, path) : embedded_key(path);
    const auto* ca = issuer_of(old);
    const auto ca_key = ca == nullptr ? std::nullopt : key_of(*ca, "ca.key");
    if (!key || !ca_key || ca->not_after() < draft_.now) return do_without(path, old, due, ca);
    const auto made = Certificate::leaf(spec, *key, *ca, *ca_key);
    draft_.edit(path, [&](const std::string& present) {
      return is_pem ? with_first_certificate(present, made)
                    : with_client(present, path, {made.pem(), key->pem()}, "");
    });
    draft_.explain(path);
    reissued_[due.reason].push_back(
        path.parent_path().filename() == "etcd" ? "etcd" / path.filename() : path.filename());
  }

  std::optional<Key> embedded_key(const Path& path) const {
    const auto config = attempt([&] { return read_kubeconfig(path, draft_.files); });
    if (!config || !config->key) return std::nullopt;
    return attempt([&] { return Key::parse(config->key->reveal(), path.string()); }).value;
  }

  std::vector<Path> certificates_naming_node() const {
    const auto kubelets = kubelets_certificate_file();
    std::vector<Path> all{kubelets.empty() ? paths::kubelet_conf : kubelets};
    for (const auto& row : kServingCertificates)
      all.emplace_back(component_file(draft_.files, row.component, row.certificate));
    std::erase(all, Path());
    return all;
  }

  bool can_sign(const Path& path) const {
    const auto chain = chain_in(read(path), path);
    const auto* ca = chain.empty() ? nullptr : issuer_of(chain.front());
    return chain.empty() || (ca != nullptr && key_of(*ca, "ca.key"));
  }

  /// Whether the control plane or the kubelet cannot start without it.
  bool is_vital(const Path& path) const {
    auto vital = certificates_naming_node();
    vital.insert(vital.end(),
                 {paths::admin_conf, paths::controller_manager_conf, paths::scheduler_conf,
                  component_file(draft_.files, "kube-apiserver", "etcd-certfile")});
    return std::ranges::any_of(vital, [&](const Path& each) {
      return !each.empty() && draft_.files.resolved(each) == path;
    });
  }

  void do_without(const Path& path, const Certificate& old, const Due& due, const Certificate* ca) {
    const auto pki = draft_.files.resolved(kubelet_pki());
    if (path == pki / "kubelet.crt") {
      draft_.files.remove(path);
      draft_.files.remove(pki / "kubelet.key");
      return draft_.change("the kubelet makes itself a new self-signed serving certificate",
                           {path, pki / "kubelet.key"});
    }
    const bool has_expired = old.not_after() < draft_.now;
    const bool is_ca_expired = ca != nullptr && ca->not_after() < draft_.now;
    const auto what =
        fmt::format("{} {}, and {}", path.string(),
                    has_expired ? "has expired" : "lacks the new name or address",
                    is_ca_expired ? "its CA has expired" : "the archive lacks its CA's key");
    if (!due.is_essential || !is_vital(path)) return draft_.gap(what);
    throw Error(
        what,
        fmt::format("{}have the CA sign that certificate again, and put it at that path on "
                    "the new machine",
                    has_expired ? ""
                                : fmt::format("restore with the name {} at {}; or ", own_.old_name,
                                              draft_.before.init.local_api.advertise_address)),
        Exit::usage);
  }

  Draft& draft_;
  const Substitution& own_;
  Path api_certificate_;
  std::vector<Path> key_files_;
  std::vector<Certificate> cas_;
  std::map<std::string, Words> reissued_;  ///< by reason
};

}  // namespace

void reissue_certificates(Draft& draft) { Reissuer(draft).run(); }

}  // namespace kcluster::replacement
