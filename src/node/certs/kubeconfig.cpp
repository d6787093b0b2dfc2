#include "node/certs/kubeconfig.h"

#include <algorithm>

#include "base/attempt.h"
#include "base/text.h"
#include "kube/kubeconfig.h"
#include "kube/renamed_host.h"
#include "node/certs/authority.h"
#include "pki/digest.h"
#include "plan/certs/identity.h"

namespace kcluster {
namespace {

std::string remedy(const KubeconfigPlan& row) {
  return "provide a matching one; on a node that has the CA's key, move " + row.path +
         " away to have it recreated";
}

Authority authority_of(const KubeconfigsPlan& plan, const Files& files, Time now) {
  auto authority = read_authority(files, plan.ca_certificate, plan.ca_key, now);
  if (!authority)
    throw Error(plan.ca_certificate + " does not exist; every kubeconfig needs the cluster CA",
                "create it first: kcluster init phase certs ca");
  return std::move(*authority);
}

void check_server(const KubeconfigPlan& row, const Kubeconfig& found) {
  if (found.server == row.server || (!row.other_server.empty() && found.server == row.other_server))
    return;
  throw Error(row.path + " points to the server " + found.server + " instead of " + row.server,
              remedy(row));
}

void check_authorities(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                       const Kubeconfig& found, const Authority& authority) {
  if (found.authorities.empty()) throw Error(row.path + " contains no CA certificate", remedy(row));
  const auto theirs = Certificate::parse(found.authorities, row.path).front();
  const auto& ours = authority.certificates;
  if (std::find(ours.begin(), ours.end(), theirs) == ours.end())
    throw Error(row.path + " trusts a different CA than " + plan.ca_certificate, remedy(row));
}

/// Users may sign in by other means (a token, a program): then there is nothing to check here.
void check_client(const KubeconfigsPlan& plan, const KubeconfigPlan& row, const Kubeconfig& found,
                  const Authority& authority, Time now) {
  if (found.certificate.empty() || !found.key) return;
  const auto place = "the client certificate of " + row.path;
  const auto chain = Certificate::parse(found.certificate, place);
  if (!chain.front().matches(Key::parse(found.key->reveal(), row.path)))
    throw Error("the key in " + row.path + " does not match its client certificate", remedy(row));
  check_signed(chain, authority.certificates, place, plan.ca_certificate, now);
}

void check(const KubeconfigsPlan& plan, const KubeconfigPlan& row, const Authority& authority,
           const Files& files, Time now) {
  const auto found = read_kubeconfig(row.path, files);
  check_authorities(plan, row, found, authority);
  check_server(row, found);
  check_client(plan, row, found, authority, now);
}

/// As kubeadm's: valid since the authority is, not five minutes before now.
CertificateSpec spec_of(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                        const Authority& authority, Time now) {
  using std::chrono::floor;
  using std::chrono::seconds;
  const auto end = floor<seconds>(now) + floor<seconds>(plan.validity);
  return {row.subject, {}, {Usage::client_auth}, authority.certificates.front().not_before(), end};
}

Kubeconfig nobody_yet(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                      const Authority& authority) {
  Kubeconfig config;
  config.cluster = plan.cluster_name;
  config.user = row.subject.common_name;
  config.server = row.server;
  config.authorities = authority.certificates.front().pem();
  return config;
}

Kubeconfig client(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                  const Authority& authority, const Key& key, Time now) {
  const auto made = Certificate::leaf(spec_of(plan, row, authority, now), key,
                                      authority.certificates.front(), *authority.key);
  auto config = nobody_yet(plan, row, authority);
  config.certificate = made.pem();
  config.key = std::make_shared<const Secret>(key.pem());
  return config;
}

void write(const KubeconfigsPlan& plan, const KubeconfigPlan& row, const Authority& authority,
           const Key& key, Files& files, Time now) {
  const Secret text(kubeconfig_text(client(plan, row, authority, key, now)));
  files.write(row.path, text.reveal(), {0600, Secrecy::secret});
}

/// A kubelet that was registered by another name would be a stranger to its cluster.
void refuse_other_node(const KubeconfigPlan& row, const Files& files) {
  const auto known = registered_name(files);
  const auto wanted = row.subject.common_name;
  if (row.name != "kubelet" || !known || wanted.ends_with(":" + *known)) return;
  throw Error(row.path + " is for the node " + *known + ", the name it is registered by, not for " +
                  wanted.substr(wanted.rfind(':') + 1),
              "use that name: --node-name " + *known +
                  ", or nodeRegistration.name; to restore a renamed host's name: `hostnamectl "
                  "set-hostname " +
                  *known + "`");
}

/// Why an existing one is to be made anew; "": it is the right user's, or cannot be read, as its
/// check says.
std::string identity_fault(const KubeconfigPlan& row, const Files& files) {
  const auto there = attempt([&] {
    const auto pem = read_kubeconfig(row.path, files).certificate;
    return pem.empty() ? row.subject : Certificate::parse(pem, row.path).front().subject();
  });
  return there ? kubeconfig_identity_fault(row.name, *there, "") : "";
}

/// Equal content has an equal name, so that making it again adds no further copy.
std::string keep_aside(const std::string& path, Files& files) {
  const Secret text(files.read(path).value_or(""));
  const Path file(path);
  const auto aside = file.parent_path() / ("." + file.filename().string() + ".before-" +
                                           hex(sha256(text.reveal())).substr(0, 8));
  files.write(aside, text.reveal(), {0600, Secrecy::secret});
  return aside;
}

}  // namespace

void kubeconfig(const KubeconfigsPlan& plan, std::string_view name, Files& files, Time now,
                const Tell& sink) {
  const auto& row = plan.row(name);
  const auto authority = authority_of(plan, files, now);
  if (files.look(row.path)) {
    refuse_other_node(row, files);
    const auto fault = identity_fault(row, files);
    if (fault.empty()) return check(plan, row, authority, files, now);
    if (!authority.key)
      throw Error(row.path + ": " + fault,
                  kubeconfig_identity_remedy(name, row.path, CaKey::elsewhere, ""));
    const auto aside = keep_aside(row.path, files);
    write(plan, row, authority, new_key(plan.keys, plan.algorithm), files, now);
    return tell(sink, {Event::Kind::warning, row.path,
                       fault + "; it was recreated, and the previous file is kept as " + aside});
  }
  if (!authority.key)
    throw Error(
        row.path + " does not exist, and without " + plan.ca_key + " it cannot be created here",
        "the CA " + plan.ca_certificate + " is external: provide " + row.path +
            " with a client certificate that it signed");
  write(plan, row, authority, new_key(plan.keys, plan.algorithm), files, now);
}

Secret kubeconfig_for(const KubeconfigsPlan& plan, const KubeconfigPlan& row,
                      std::shared_ptr<const Secret> token, const Files& files, Time now) {
  const auto authority = authority_of(plan, files, now);
  if (token) {
    auto config = nobody_yet(plan, row, authority);
    config.token = std::move(token);
    return Secret(kubeconfig_text(config));
  }
  if (!authority.key)
    throw Error(
        "without " + plan.ca_key + " no client certificate can be signed here",
        "the CA " + plan.ca_certificate + " is external: have it sign one, or use a --token");
  return Secret(kubeconfig_text(client(plan, row, authority, Key::make(plan.algorithm), now)));
}

void order_keys(const KubeconfigsPlan& plan, std::span<const std::string_view> due,
                const Files& files) {
  const auto is_missing = [&](std::string_view name) { return !files.look(plan.row(name).path); };
  if (plan.keys) plan.keys->order(static_cast<std::size_t>(std::ranges::count_if(due, is_missing)));
}

}  // namespace kcluster
