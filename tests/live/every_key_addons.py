"""A group of EveryKey: local-path and MetalLB by their names, with their real programs. They leave the cluster again
with the last test, because they cost CPU. KeptVolumes has the longer cases."""

from kclab.parts import addons
from kclab.seed import bring_archive
from kclab.settings import CACHE
from live.changes import sh
from live.local_volumes import DIRECTORY, TIMER, LocalVolumes
from live.protected_site import FROM_FILE
from live.shared_cluster import once
from live.undeleted_release import UndeletedRelease

ENTRIES = ("local-path", {"name": "metallb", "addresses": "192.168.1.240-192.168.1.243"})


class NamedAddons(LocalVolumes, UndeletedRelease):
    @once
    def install_by_name(self):
        for path in (CACHE / addons.MANIFESTS).rglob("*.yaml"):
            url = f"https://raw.githubusercontent.com/{path.relative_to(CACHE / addons.MANIFESTS)}"
            self.internet.publish(url, path.read_bytes())
        for name in ("local-path-provisioner", "busybox", "controller", "speaker"):
            bring_archive(self.worker, CACHE / addons.IMAGES / f"{name}.tar")
        bring_archive(self.control, CACHE / addons.IMAGES / "speaker.tar")
        self.give_volumes_a_small_disk()
        self.site.document.setdefault("addons", []).extend(ENTRIES)
        self.site.apply("--skip-check")

    def test_local_path_keeps_the_data_of_a_deleted_namespace_for_undelete_until_its_disk_is_full(self):
        self.install_by_name()
        (volume,) = self.write_notes("diary", "pages")
        self.addCleanup(self.cluster.kubectl, "delete", "namespace/diary", "--wait=false")
        self.assertIn(DIRECTORY, self.of_volume(volume, ".spec.local.path"))
        self.site.drive("etcd", "backup", "/root/diary.tar", "--no-encrypt", *FROM_FILE)
        self.in_notes("diary", "echo after the backup >>/pages/note")
        self.cluster.kubectl("delete", "namespace/diary").check()
        self.await_release(volume)
        self.run_timers()
        self.site.run("etcd", "undelete", "/root/diary.tar", "--namespace", "diary", *FROM_FILE, "--yes").check()
        self.assertEqual(self.in_notes("diary", "cat /pages/note"), "pages\nafter the backup\n")

        self.delete_claims("diary", volume)
        kept, _ = self.volume_status()
        self.assertEqual((kept["keepDeletedVolumes"], kept["deletedVolumes"][0]["claim"]), ("7d", "diary/pages"))
        sh(self.worker, f"cd {DIRECTORY}/{volume}_*; fallocate -l 9600K large")
        self.run_timers()
        self.await_removal(volume)
        self.assertRegex(self.volume_status()[1], f"{self.worker.name} ran short .* early: diary/pages")

    def test_a_helm_release_comes_back_with_its_data_and_metallbs_addresses_which_the_laptop_reaches(self):
        self.install_by_name()
        self.assert_release_comes_back()

    def test_addons_by_name_leave_with_their_pods_and_timers(self):
        self.install_by_name()
        self.site.document["addons"] = [each for each in self.site.document["addons"] if each not in ENTRIES]
        self.site.apply("--prune-addons", "--skip-check")
        self.assertNotRegex(self.cluster.read("get", "-A", "deployments,daemonsets"), "local-path|metallb")
        for node in self.site.nodes:
            self.assertNotIn(TIMER, sh(node, "ls /etc/systemd/system"))
