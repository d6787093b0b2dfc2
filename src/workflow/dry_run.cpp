#include "workflow/dry_run.h"

#include "base/text.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

// What the cluster would sign; an authority of the moment stands in for its own.
void sign(Json& request, Time now) {
  const auto pem = unbase64(request.at("/spec/request"_json_pointer).get<std::string>());
  const auto from = std::chrono::floor<Seconds>(now) - Seconds(300);
  const CertificateSpec authority{{"dry-run", {}}, {}, {}, from, from + Seconds(3600)};
  const CertificateSpec leaf{{}, {}, {Usage::client_auth}, from, from + Seconds(3600)};
  const Key key = Key::make(Algorithm::ecdsa_p256);
  const auto made =
      Certificate::for_request(*pem, leaf, Certificate::authority(authority, key), key);
  request["status"]["certificate"] = base64(made.pem());
}

// The kubelet asks for its serving certificate as soon as its node is registered.
Json approved(const std::string& node_name) {
  return {{"kind", "CertificateSigningRequest"},
          {"metadata", {{"name", "own"}}},
          {"spec",
           {{"signerName", "kubernetes.io/kubelet-serving"},
            {"username", "system:node:" + node_name}}},
          {"status", {{"conditions", {{{"type", "Approved"}}}}}}};
}

}  // namespace

DryRun::DryRun(Ports& real)
    : files_(&real.files),
      system_(&real.system),
      clock_(real.clock.now(), real.tell),
      ports_{files_,
             system_,
             clock_,
             real.report,
             [this](const Endpoint&) { return api_; },
             [this, open = real.cri](const std::string& socket) -> std::shared_ptr<Cri> {
               if (!cri_) cri_ = std::make_shared<MemoryCri>(open(socket));
               return cri_;
             },
             real.environment,
             real.tell,
             [this, open = real.etcd](const EtcdAccess& access) -> std::shared_ptr<Etcd> {
               if (!etcd_) etcd_ = std::make_shared<MemoryEtcd>(open(access));
               etcd_->cluster.joiner = joiner_;
               return etcd_;
             },
             [this, open = real.images](const std::string& socket) -> std::shared_ptr<ImageStore> {
               return images(open(socket), socket);
             }} {
  be_healthy();
}

// what is loaded there CRI shows
std::shared_ptr<MemoryImageStore> DryRun::images(std::shared_ptr<const ImageStore> real,
                                                 const std::string& socket) {
  if (!images_)
    images_ = std::make_shared<MemoryImageStore>(std::move(real), [this, socket](auto& image) {
      ports_.cri(socket);
      cri_->know(image);
    });
  return images_;
}

void DryRun::be_healthy() {
  for (const char* path : {"/healthz", "/livez", "/readyz"}) api_->answer(path, {200, "ok", {}});
}

void DryRun::reach(std::shared_ptr<const Http> cluster) {
  api_ = std::make_shared<MemoryHttp>(std::move(cluster));
  api_->react([this](const ApiPath& path, Json& object) {
    if (path.resource == "certificatesigningrequests") sign(object, clock_.now());
  });
  be_healthy();
}

void DryRun::expect(const std::string& node_name, const std::vector<std::string>& pod_ranges) {
  joiner_ = node_name;
  api_->put(
      "/api/v1/nodes/" + node_name,
      {{"apiVersion", "v1"},
       {"kind", "Node"},
       {"metadata", {{"name", node_name}, {"labels", {{"kubernetes.io/hostname", node_name}}}}},
       {"spec", {{"podCIDRs", pod_ranges}}}});
  api_->put("/apis/certificates.k8s.io/v1/certificatesigningrequests/own", approved(node_name));
}

DryRunChanges DryRun::changes() const {
  DryRunChanges all{.files = files_.changes(), .system = system_.changes()};
  if (images_) all.images = images_->imported();
  if (cri_) all.runtime = cri_->changes();
  if (etcd_) all.etcd = etcd_->changes();
  all.requests = api_->sent();
  return all;
}

}  // namespace kcluster
