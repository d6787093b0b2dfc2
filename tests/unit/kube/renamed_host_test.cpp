#include "kube/renamed_host.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"
#include "kube/kubeconfig.h"
#include "pki/certificate.h"

namespace kcluster {
namespace {

std::string pem_of(const std::string& common_name) {
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  const CertificateSpec spec{{common_name, {}}, {}, {}, now, now + std::chrono::hours(1)};
  return Certificate::authority(spec, Key::make(Algorithm::ecdsa_p256)).pem();
}

struct Registered {
  MemoryFiles files;
  Registered(const std::string& user = "system:node:node-1") {
    Kubeconfig config{"kubernetes", "u", "https://192.168.1.20:6443"};
    config.certificate = pem_of(user);
    files.write("/etc/kubernetes/kubelet.conf", kubeconfig_text(config), {0600});
  }
  void flags(const std::string& path, const std::string& text) { files.write(path, text, {}); }
};

}  // namespace

TEST_CASE("a host that has kept its name was not renamed") {
  CHECK_FALSE(renamed_host(Registered().files, "node-1"));
  CHECK_FALSE(renamed_host(Registered().files, "Node-1\n"));
  CHECK_FALSE(renamed_host(MemoryFiles(), "node-1"));
}

TEST_CASE("a renamed host is told by both names, with the way back to the old one") {
  const auto found = renamed_host(Registered().files, "node-9");
  REQUIRE(found);
  CHECK_THAT(found->what(), Catch::Contains("node-1") && Catch::Contains("node-9"));
  CHECK_THAT(found->remedy(), Catch::Contains("`hostnamectl set-hostname node-1") &&
                                  Catch::Contains("--hostname-override=node-1"));
}

TEST_CASE("--hostname-override keeps the node's name, wherever the kubelet's flags are written") {
  Registered node;
  SECTION("kubeadm's") {
    node.flags("/var/lib/kubelet/kubeadm-flags.env",
               "KUBELET_KUBEADM_ARGS=\"--v=2 --hostname-override=node-1\"\n");
  }
  SECTION("the administrator's") {
    node.flags("/etc/default/kubelet", "KUBELET_EXTRA_ARGS=--hostname-override=node-1\n");
  }
  SECTION("a drop-in's") {
    node.flags("/etc/systemd/system/kubelet.service.d/20-name.conf",
               "[Service]\nExecStart=/usr/bin/kubelet --hostname-override node-1 --v=2\n");
  }
  SECTION("one that systemd fills in") {
    node.flags("/etc/systemd/system/kubelet.service.d/20-name.conf",
               "ExecStart=/usr/bin/kubelet --hostname-override=%H.example.org\n");
  }
  CHECK_FALSE(renamed_host(node.files, "node-9"));
}

TEST_CASE("an override that names another node is what is to be corrected") {
  Registered node;
  node.flags("/etc/default/kubelet",
             "# --hostname-override=node-1\nKUBELET_EXTRA_ARGS=\"--hostname-override=node-2\"\n");
  const auto found = renamed_host(node.files, "node-1");
  REQUIRE(found);
  CHECK(found->now == "node-2");
  CHECK_THAT(found->remedy(), Catch::Contains("--hostname-override=node-1"));
}

TEST_CASE("an override is found in a file that the user's own drop-in names") {
  Registered node;
  node.flags("/etc/systemd/system/kubelet.service.d/20-mine.conf",
             "EnvironmentFile=-/etc/mine.env\n");
  node.flags("/etc/mine.env", "KUBELET_EXTRA_ARGS=--hostname-override=node-2\n");
  CHECK(renamed_host(node.files, "node-1").value().now == "node-2");
}

TEST_CASE("with another's kubelet.conf the rotated certificate says the node's name") {
  Registered node("kubernetes-admin");
  CHECK_FALSE(registered_name(node.files));
  node.files.write("/var/lib/kubelet/pki/kubelet-client-current.pem", pem_of("system:node:node-1"),
                   {0600});
  CHECK(registered_name(node.files) == "node-1");
}

}  // namespace kcluster
