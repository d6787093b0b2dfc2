#include <fmt/format.h>

#include "base/shell.h"
#include "base/text.h"
#include "diagnosis/proofs.h"

namespace kcluster {
namespace {

using Certificate = Examination::Certificate;

std::string day(Time time) {
  const auto days = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(days);
  const std::chrono::hh_mm_ss clock(std::chrono::floor<Seconds>(time - days));
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02} UTC", int(date.year()), unsigned(date.month()),
                     unsigned(date.day()), clock.hours().count(), clock.minutes().count());
}

/// One finding for all certificates that share a fault; `words` says it of one, "": it has none.
template <class Words>
MaybeProof all_with(const Examination& seen, std::string what, std::string remedy, Words words) {
  std::vector<std::string> files, shown;
  for (const auto& each : seen.certificates)
    if (const std::string said = words(each); !said.empty()) {
      files.push_back(each.file);
      shown.push_back(each.file + ": " + said);
    }
  if (files.empty()) return std::nullopt;
  const auto subject =
      files.front() +
      (files.size() > 1 ? fmt::format(" and {} more", files.size() - 1) : std::string());
  return Proof{subject, std::move(what), std::move(shown), std::move(remedy)};
}

bool expired(const Certificate& each, Time now) { return each.ends && *each.ends < now; }

std::string expiry(const Certificate& each, Time now) {
  return expired(each, now) ? "expired on " + day(*each.ends) : std::string();
}

bool is_etcd_client(const Certificate& each) {
  return each.file.ends_with("apiserver-etcd-client.crt");
}

constexpr const char* kMakeAgain =
    "if the CA on disk is the cluster's own (the other control planes have the same): move the "
    "wrong file and its key away, then `kcluster init phase certs all` (kubeconfigs: `kcluster "
    "init phase kubeconfig all`) and restart what uses it; otherwise restore the CA from a backup";

/// A command takes the place of the advice where one or two of this node's own certificates are at
/// fault. If there are more, it may be the CA that was replaced.
MaybeProof with_reissue(MaybeProof proof, const Examination& seen) {
  if (!proof || proof->shown_by.size() > 2 || seen.role != Examination::Role::control_plane)
    return proof;
  std::vector<std::string> commands;
  for (const auto& each : seen.certificates)
    for (const auto& line : proof->shown_by) {
      if (!line.starts_with(each.file + ": ")) continue;
      Path file(each.file);
      if (each.is_authority || each.kubelets || file.extension() != ".crt") return proof;
      const auto name =
          (file.parent_path().filename() == "etcd" ? "etcd-" : "") + file.stem().string();
      // The renewal restarts what uses the certificate.
      commands.push_back(fmt::format(
          "mv --backup=numbered {0} {1} /root/ && kcluster init phase certs {2} && kcluster certs "
          "renew {2}",
          shell_word(each.file), shell_word(file.replace_extension(".key").string()),
          shell_word(name)));
    }
  proof->remedy = "`" + join(commands, " && ") + "`";
  return proof;
}

}  // namespace

MaybeProof prove_authority_expired(const Examination& seen) {
  return all_with(
      seen, "a CA certificate has expired, and with it everything it signed",
      "check the clock (`timedatectl`); if it is correct, the CA must be replaced on all nodes",
      [&](const Certificate& each) {
        return each.is_authority ? expiry(each, seen.now) : std::string();
      });
}

MaybeProof prove_certificate_expired(const Examination& seen) {
  auto proof = all_with(seen, "it has expired, so it is no longer trusted",
                        "`kcluster certs renew all` (it needs no API server)",
                        [&](const Certificate& each) {
                          const bool other = each.is_authority || each.kubelets;
                          return other ? std::string() : expiry(each, seen.now);
                        });
  if (!proof) return proof;
  proof->fix = {.with_file = "certs renew all"};
  if (!prove_kubelet_expired(seen)) return proof;
  proof->remedy = "`kcluster certs recover`; it also prints the command for each other node";
  proof->fix = {.with_file = "certs recover"};
  proof->also_explains = {"kubelet-expired"};
  return proof;
}

MaybeProof prove_kubelet_expired(const Examination& seen) {
  auto proof = all_with(
      seen, "the kubelet can no longer authenticate, nor renew the certificate by itself",
      "`kcluster certs recover` on a control plane; it also prints the command for each worker",
      [&](const Certificate& each) {
        return each.kubelets ? expiry(each, seen.now) : std::string();
      });
  if (proof) proof->fix = {.with_file = "certs recover"};
  return proof;
}

MaybeProof prove_not_yet_valid(const Examination& seen) {
  return all_with(seen, "according to this node's clock it is not valid yet",
                  "synchronize the clock (`timedatectl set-ntp true`); if it is correct, renew the "
                  "certificates: `kcluster certs renew all`",
                  [&](const Certificate& each) {
                    const bool early = each.begins && *each.begins > seen.now;
                    return early ? "valid from " + day(*each.begins) : std::string();
                  });
}

MaybeProof prove_unreadable(const Examination& seen) {
  auto proof = all_with(seen, "its users cannot read it",
                  "restore it from a backup; certificates signed on this node are recreated by "
                  "`kcluster init phase certs all` once the broken file is moved away",
                  [](const Certificate& each) { return each.fault; });
  return with_reissue(std::move(proof), seen);
}

MaybeProof prove_wrong_authority(const Examination& seen) {
  auto proof = all_with(seen, "it was not signed by the CA on this node", kMakeAgain,
                  [](const Certificate& each) {
                    return is_etcd_client(each) ? std::string() : each.signature_fault;
                  });
  return with_reissue(std::move(proof), seen);
}

MaybeProof prove_etcd_client(const Examination& seen) {
  auto proof = all_with(
      seen, "it was not signed by the etcd CA, so etcd rejects the API server",
      "move it and its key away, then `kcluster init phase certs apiserver-etcd-client` "
      "and restart the API server (`crictl stop $(crictl ps -q --name kube-apiserver)`)",
      [](const Certificate& each) {
        return is_etcd_client(each) ? each.signature_fault : std::string();
      });
  return with_reissue(std::move(proof), seen);
}

MaybeProof prove_wrong_key(const Examination& seen) {
  auto proof = all_with(seen, "its key does not match it",
                  "restore certificate and key together from a backup, or move both away and run "
                  "`kcluster init phase certs all`",
                  [](const Certificate& each) { return each.key_fault; });
  return with_reissue(std::move(proof), seen);
}

MaybeProof prove_wrong_trust(const Examination& seen) {
  return all_with(
      seen, "it does not trust this cluster's API server",
      seen.role == Examination::Role::worker
          ? new_worker_kubeconfig(seen)
          : "move it away, then `kcluster init phase kubeconfig all`",
      [](const Certificate& each) { return each.trust_fault; });
}

MaybeProof prove_wrong_identity(const Examination& seen) {
  auto proof = all_with(seen, "it is valid, but for a different user or purpose", "",
                        [](const Certificate& each) { return each.identity_fault; });
  for (const auto& each : seen.certificates) {
    if (each.identity_fault.empty()) continue;
    if (!proof->remedy.empty()) proof->remedy += "; ";
    proof->remedy += each.identity_remedy;
  }
  return proof;
}

MaybeProof prove_missing_names(const Examination& seen) {
  return all_with(
      seen, "clients that use such a name reject it",
      "add the names to apiServer.certSANs (etcd: serverCertSANs, peerCertSANs) of the "
      "configuration, move certificate and key away, then `kcluster init phase certs all "
      "--config FILE` and restart what uses it",
      [](const Certificate& each) {
        return each.missing_names.empty() ? std::string()
                                          : "lacks " + join(each.missing_names, ", ");
      });
}

}  // namespace kcluster
