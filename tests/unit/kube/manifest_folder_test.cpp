#include "kube/manifest_folder.h"

#include <catch2/catch.hpp>

#include "host/memory_files.h"

namespace kcluster {
namespace {

const std::string kFolder = "/etc/kubernetes/manifests/";

std::string pod(const std::string& name, const std::string& more = "") {
  return "apiVersion: v1\nkind: Pod\nmetadata:\n  name: " + name + "\n" + more;
}

struct Folder {
  MemoryFiles files;
  Folder() {
    for (const std::string name : {"etcd", "kube-apiserver"}) put(name + ".yaml", pod(name));
  }
  void put(const std::string& name, const std::string& text) {
    files.write(kFolder + name, text, {0600});
  }
  StrayManifest only() const {
    const auto found = stray_manifests(files);
    REQUIRE(found.size() == 1);
    return found.front();
  }
};

}  // namespace

TEST_CASE("a copy of a component's manifest is found, whatever its name ends with") {
  const auto* name = GENERATE("etcd.yaml.backup", "etcd.yaml~", "a", "old.json", "etcd.yml");
  Folder folder;
  folder.put(name, pod("etcd", "  namespace: kube-system\n"));
  const auto found = folder.only();
  CHECK(found.kind == StrayManifest::Kind::copy);
  CHECK(found.pod == "etcd");
  CHECK_FALSE(found.alone);
  CHECK_THAT(found.what(), Catch::Contains(kFolder + name));
  CHECK(found.remedy() == "mv " + kFolder + name + " /root/");  // only a leading ~ is expanded
}

TEST_CASE("a copy whose pod was given another name would be one more of the component") {
  Folder folder;
  folder.put("second.yaml", pod("etcd-2", "  labels: {component: etcd, tier: control-plane}\n"));
  CHECK(folder.only().pod == "etcd");
}

TEST_CASE("of a component without its own manifest, one copy is what runs") {
  Folder folder;
  folder.files.remove(kFolder + "etcd.yaml");
  folder.put("etcd.yml", pod("etcd"));
  const auto found = folder.only();
  CHECK(found.alone);
  CHECK(found.remedy() == "mv " + kFolder + "etcd.yml " + kFolder + "etcd.yaml");
  CHECK(found.move_away() == "mv " + kFolder + "etcd.yml /root/");
}

TEST_CASE("static pods of the user's own are fine, copies of them are not") {
  Folder folder;
  folder.put("keepalived.yaml", pod("keepalived"));
  folder.put("vip", pod("kube-vip"));
  folder.put(".etcd.yaml.swp", pod("etcd"));
  folder.files.make_dir(kFolder + "old", 0700);
  CHECK(stray_manifests(folder.files).empty());
  folder.put("keepalived.yaml.1", pod("keepalived"));
  CHECK(folder.only().original == kFolder + "keepalived.yaml");
}

TEST_CASE("what the kubelet cannot take for a pod is told with the reason") {
  const auto* text = GENERATE("", "notes", "a: [", "apiVersion: v1\nkind: ConfigMap\n",
                              "apiVersion: v1\nkind: Pod\n");
  Folder folder;
  folder.put("notes.txt", text);
  const auto found = folder.only();
  CHECK(found.kind == StrayManifest::Kind::no_pod);
  CHECK_FALSE(found.fault.empty());
}

TEST_CASE("a name that a shell would split stands in quotes") {
  Folder folder;
  folder.put("etcd (copy).yaml", pod("etcd"));
  CHECK(folder.only().move_away() == "mv '" + kFolder + "etcd (copy).yaml' /root/");
}

TEST_CASE("a node without static pods has none to find") {
  CHECK(stray_manifests(MemoryFiles()).empty());
}

TEST_CASE("a copy is also found in the kubelet's own directory of static pods") {
  Folder folder;
  folder.files.write("/var/lib/kubelet/config.yaml", "staticPodPath: /srv/pods\n", {});
  for (const auto* path : {"/srv/pods/etcd.yaml", "/srv/pods/etcd.yaml.bak"})
    folder.files.write(path, pod("etcd"), {});
  CHECK(folder.only().path == "/srv/pods/etcd.yaml.bak");
  CHECK(folder.only().original == "/srv/pods/etcd.yaml");
}

}  // namespace kcluster
