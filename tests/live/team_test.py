"""Follows docs/guides/team.md with two administrators, a CI job and a developer."""

import json
import re
import shutil
import tempfile
from pathlib import Path

import yaml

import real_servers
from kclab.settings import CONTROL, KUBERNETES, REPOSITORY, WORKERS
from kclab.shell import run, wait
from live.changes import kcluster, sh
from live.clusters import own_lab
from live.protected_site import ProtectedSite
from live.shared_cluster import SharedCluster, once
from live.ssh_site import FILE
from terminal import too_wide

GUIDE = (REPOSITORY / "docs/guides/team.md").read_text()
ACCOUNT = """useradd -m {0}; cp -r /root/.ssh /home/{0}; printf 'User ubuntu\nStrictHostKeyChecking accept-new\n' \
>/home/{0}/.ssh/config; printf '[user]\nname={0}\nemail={0}@example.com\n[safe]\ndirectory=*\n' >/home/{0}/.gitconfig
chown -R {0} /home/{0}"""
APPLY = "kcluster apply --file cluster.yaml --yes --skip-check"


def block(language, word):
    (found,) = (each for each in re.findall(f"(?s)```{language}\n(.*?)```", GUIDE) if word in each)
    return found


class Team(SharedCluster):
    @classmethod
    def setUpClass(cls):
        cls.site = site = ProtectedSite(own_lab(cls, "liveteam"), (CONTROL, WORKERS[0]), KUBERNETES)
        cls.control = site.nodes[0]
        site.laptop.push(Path(shutil.which("git")), "/usr/bin/git", "0755")
        site.laptop.push(cls.control.read("/usr/bin/kubectl"), "/usr/bin/kubectl", "0755")
        for name in ("ana", "ben", "ci", "carol"):
            sh(site.laptop, ACCOUNT.format(name))
        del site.document["ssh"]
        site.document["users"] = next(yaml.safe_load_all(block("yaml", "users")))["users"]
        cls.type("ana", "git init -q -b main team").check()
        cls.commit("Create the cluster")
        cls.type("ana", APPLY).check()
        for name in ("ben", "ci"):
            sh(site.laptop, f"cp -r /home/ana/team /home/{name}; chown -R {name} /home/{name}")

    @property
    def cluster(self):
        return self.site.first

    @classmethod
    def type(cls, user, line):
        return cls.site.laptop.exec(["su", "-", user, "-c", f"set -e; cd team 2>/dev/null || :; {line}"], timeout=900)

    @classmethod
    def commit(cls, subject):
        cls.site.write()
        cls.site.laptop.push(cls.site.laptop.read(FILE), "/home/ana/team/cluster.yaml")
        cls.type("ana", f"git add cluster.yaml; git commit -qm '{subject}'").check()

    def pull(self, user):
        sh(
            self.site.laptop,
            f"rm -r /home/{user}/team; cp -r /home/ana/team /home/{user}; chown -R {user} /home/{user}",
        )

    def may(self, user, words):
        return self.type(user, f"kubectl auth can-i {words}").out.strip() == "yes"

    def give_carol_access(self):
        self.type("ana", block("sh", "kubeconfig user").splitlines()[0]).check()
        sh(self.site.laptop, "install -D -o carol /home/ana/team/carol.conf /home/carol/.kube/config")

    @once
    def test_everybody_has_their_own_key_and_the_developer_one_namespace(self):
        self.type("ben", APPLY).check()
        keys = {self.type(name, "grep key-data ~/.kube/config").check().out.split()[1] for name in ("ana", "ben")}
        self.assertEqual(len(keys | {sh(self.control, "grep key-data /etc/kubernetes/admin.conf").split()[1]}), 3)
        self.assertRegex(self.type("ben", "kubectl auth whoami").check().out, "kcluster:ben@laptop:[0-9a-f]{12}")
        self.type("ana", "kubectl create namespace shop").check()
        self.give_carol_access()
        self.type("carol", "kubectl create configmap hers; kubectl -n shop get configmap/hers").check()
        self.assertIn("Forbidden", self.type("carol", "kubectl -n default get configmaps").err)
        listed = self.type("ben", block("sh", "kubeconfig user").splitlines()[1]).check().out
        self.assertRegex(
            listed, r"(?s)ana@laptop .*ben@laptop .*carol +\w+ +edit in shop +20.*dashboard .*no kubeconfig"
        )
        self.assertEqual(kcluster(self.control, "kubeconfig", "list").check().out, listed)
        history = self.type(
            "ben", "kcluster exec --file cluster.yaml -- echo secret; kcluster history --file cluster.yaml"
        )
        self.assertRegex(
            history.check().out, r"(?s)applied cluster.yaml \(commit .*of ben@laptop.*of carol until.*ran echo\n"
        )

    def test_no_restore_undelete_or_apply_gives_revoked_access_back(self):
        self.test_everybody_has_their_own_key_and_the_developer_one_namespace()
        kcluster(self.control, "etcd", "backup", "/root/before.tar").check()
        server = sh(self.control, "pgrep -x kube-apiserver")
        kcluster(self.control, "kubeconfig", "revoke", "ben").check()
        self.type("ana", block("sh", "kubeconfig user").splitlines()[2]).check()
        wait("the end of her access", 5, lambda: not self.may("carol", "get configmaps"), 0.2)
        self.assertEqual((self.may("ben", "get nodes"), sh(self.control, "pgrep -x kube-apiserver")), (False, server))
        kcluster(self.control, "etcd", "undelete", "/root/before.tar", "-n", "shop", "--yes").check()
        self.assertFalse(self.may("carol", "get configmaps"))
        kcluster(self.control, "etcd", "restore", "/root/before.tar", "--force").check()
        self.assertEqual([self.may(name, "-n shop get pods") for name in ("ana", "ben", "carol")], [True, False, False])
        self.type("ana", APPLY).check()
        self.assertFalse(self.may("carol", "get configmaps"))
        self.give_carol_access()
        self.assertTrue(self.may("carol", "get configmaps"))

    def test_ci_applies_the_reviewed_plan_and_a_stale_checkout_is_refused(self):
        self.test_everybody_has_their_own_key_and_the_developer_one_namespace()
        *review, apply, drift = (line for line in block("sh", "--plan").splitlines() if not line.startswith("#"))
        self.site.document["users"] = [{"name": "dashboard", "role": "view"}]
        self.commit("Carol has left")
        self.pull("ci")
        self.assertRegex(
            self.type("ci", "; ".join(review)).check().out,
            "^last applied: .* by ana@laptop(?s:.*)end the access of carol",
        )
        self.cluster.kubectl("label", "node", WORKERS[0], "rack=1").check()
        sh(self.control, "systemctl disable --now kcluster-monitor.timer")
        self.assertIn("not the one that was reviewed", self.type("ci", apply).err)
        self.assertEqual(self.type("ci", drift).code, 4)
        self.type("ci", "; ".join([*review, apply, drift, "test ! -e ~/.kube"])).check()
        self.assertFalse(self.may("carol", "get configmaps"))

        stale = self.type("ben", APPLY)
        self.assertEqual(stale.code, 2, stale)
        self.assertRegex(stale.err, "an earlier version than the cluster's.* ci@laptop applied")
        self.type(
            "ben", "echo '# mine' >>cluster.yaml; sed -i s/edit/admin/ cluster.yaml; git commit -qam Mine"
        ).check()
        self.assertIn("this checkout lacks the commit", self.type("ben", APPLY).err)
        self.type("ana", "git revert --no-edit HEAD").check()
        self.assertIn("--on-purpose", self.type("ana", APPLY).err)
        self.type("ana", APPLY + " --on-purpose").check()
        self.assertFalse(self.may("carol", "get configmaps"))

    def test_plans_and_tables_with_long_values_fit_into_80_columns(self):
        document = json.loads(self.site.laptop.read(FILE).partition(b"\n---")[0]) | {"profile": "hardened"}
        document["users"] = [{"name": "u" * 40, "role": "edit", "namespaces": [f"namespace-{n}" for n in range(20)]}]
        rest = b"".join(self.site.laptop.read(FILE).partition(b"\n---")[1:])
        self.site.laptop.push(json.dumps(document).encode() + rest, "/home/ana/long.yaml")
        for words in (
            "apply --dry-run",
            "reboot --dry-run",
            "status",
            "doctor",
            "history",
            "certs check-expiration",
            "audit",
        ):
            with self.subTest(words):
                shown = self.type("ana", f"KCLUSTER_COLUMNS=80 kcluster {words} --file ~/long.yaml").out
                self.assertEqual((too_wide(shown), too_wide(shown, 20) == []), ([], False))

    def test_the_machines_come_from_opentofu(self):
        tofu = real_servers.from_conda("opentofu", "tofu")
        head, _, kubeadm = block("yaml", "users").partition("---\n")
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            (folder / "main.tf").write_text(block("hcl", "output"))
            (folder / "head.yaml").write_text(re.sub("(?s)machines:.*?users:", "users:", head))
            (folder / "kubeadm.yaml").write_text(kubeadm)
            script = f"PATH={Path(tofu).parent}:$PATH; cd {name}; tofu apply -auto-approve; {block('sh', 'tofu')}"
            run(["bash", "-ec", script]).check()
            written = (folder / "cluster.yaml").read_text()
        self.assertEqual([*yaml.safe_load_all(written)], [*yaml.safe_load_all(block("yaml", "users"))])
        self.site.laptop.push(written.encode(), "/root/tofu.yaml")
        kcluster(self.site.laptop, "config", "validate", "--config", "/root/tofu.yaml").check()

    def test_a_reboot_from_the_control_plane_takes_that_last_and_leaves_no_cordon(self):
        self.control.push(self.site.laptop.read("/root/.ssh/id_ed25519"), "/root/.ssh/id_ed25519", "0600")
        self.control.push(self.site.laptop.read("/usr/bin/ssh"), "/usr/bin/ssh", "0755")
        self.control.push(self.site.laptop.read("/home/ana/team/cluster.yaml"), "/root/cluster.yaml")
        boots = self.site.everywhere("/proc/sys/kernel/random/boot_id")
        words = ["--file", "/root/cluster.yaml", "--ssh-user", "ubuntu", "--accept-new-host-keys", "--yes"]
        done = kcluster(self.control, "reboot", *words).check()
        self.assertRegex(done.out, f"(?s){WORKERS[0]} .*{CONTROL} .*so it comes last.*this machine reboots in a moment")

        def is_back():
            if not self.control.leader():
                return False
            status = self.control.exec(["kcluster", "status", "--exit-code", "-o", "json"])
            return status.ok and not any(node["cordoned"] for node in json.loads(status.out)["nodes"])

        wait("the control plane to be back and open", 240, is_back, 2)
        self.assertEqual(set(boots) & set(self.site.everywhere("/proc/sys/kernel/random/boot_id")), set())
        gone = ["test", "!", "-e", "/etc/systemd/system/kcluster-uncordon.service"]
        wait("its unit to go", 120, lambda: self.control.exec(gone).ok, 1)
