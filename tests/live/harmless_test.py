"""Laws over all commands: a dry run changes nothing, nor does a command that only reads, and a printed remedy is safe
to paste."""

import json
import re
from pathlib import Path

from cli.help_pages import commands, flags_in
from command_effects import ONLY_READ, SMALL_IMAGE
from kclab.parts.images import WEB_ARCHIVE
from kclab.parts.versions import RELEASES
from kclab.settings import CACHE, KUBERNETES
from kclab.shell import wait
from kclab.systems import System
from live.changes import kcluster, sh
from live.clusters import booted
from live.internet import Internet
from live.sequences import ETCDCTL, MANIFESTS, Sequences, bring_etcd_tools
from released.recording import Recording
from servers import registry
from terminal import too_wide

SOURCES = Path(__file__).resolve().parents[2]
SET = "--set apiServer.extraArgs.etcd-compaction-interval=0"  # so that only a command could compact
# Every command that has --dry-run, with each of its modes. One that begins with ! has to be refused.
MODES = {
    "init": ["--config /root/cluster.yaml --pod-network bridge"],
    "init phase": ["certs all", "control-plane all --pod-network-cidr 10.9.0.0/16", "upload-config all", "addon all",
                   "upload-certs --upload-certs", "bootstrap-token"],
    "join": [],  # on the other machine
    "join phase": [],
    "apply": [],  # in apply_test.py, which has machines to log in to
    "reboot": [],  # likewise, in upkeep_test.py
    "upgrade rollback": ["!--yes"],  # it has one only with a file, in tests/fleet
    "status": ["--install-timer --textfile /root/kcluster.prom", "--remove-timer", "--monitor --install-timer",
               "!--monitor"],
    "kubeconfig revoke": ["!nobody"],  # team_test.py has somebody
    "bundle load": [],  # in bundle_test.py, which has a bundle
    "preflight": ["--config /root/cluster.yaml"],
    "upgrade apply": [f"{KUBERNETES} --yes"],
    "upgrade apply phase": [f"control-plane {KUBERNETES}"],
    "upgrade node": ["", "--drain"],
    "upgrade node phase": ["kubelet-config"],
    "reset": ["--force", "--force --clean-network"],
    "reset phase": ["cleanup-node", "remove-etcd-member"],
    "etcd remove-member": ["!cka-control"],
    "etcd move-leader": ["cka-control"],
    "etcd defrag": [""],
    "etcd compact": ["5"],
    "etcd alarm disarm": [""],
    "etcd backup": ["/root/backups --keep 1", "/root/backups --install-timer", "--remove-timer"],
    "etcd restore": ["/root/backup.tar", "!/root/backup.tar --pki", "!--undo", "!--from-member"],
    "etcd undelete": ["/root/backup.tar --namespace kube-system --replace"],
    "pod-network sync": [""],
    "pod-network install": [""],
    "pod-network remove": [""],
    "expire-volumes": ["", "--install-timer"],
    "api-balancer install": ["!192.168.1.20"],  # it has no haproxy; any_network_test.py has a node that does
    "node remove": ["!cka-control --force"],
    "token": ["create", "delete abcdef"],
    "join-command": [""],
    "reconfigure apply": ["--yes --set scheduler.extraArgs.v=3"],
    "reconfigure node": [""],
    "reconfigure rollback": ["--yes"],
    "reconfigure adopt": ["--yes"],
    "reconfigure address": ["--yes --endpoint cka-control:6443"],
    "reconfigure endpoint": ["cka-control:6443", "!--virtual-ip 192.168.1.99"],
    "config revert": ["", "--missing-objects", "!/etc/passwd"],
    "certs renew": ["all", "--install-timer", "--remove-timer"],
    "certs recover": [""],
    "certs rotate-ca": ["all --yes", "all --compromised --yes"],
    "certs approve-serving": ["", "--install-timer"],
    "encryption enable": ["--provider secretbox"],
    "encryption rotate": [""],
    "encryption disable": [""],
}  # fmt: skip
FILES = """find /etc /root /var/lib/kcluster /var/lib/kubelet/*.yaml /var/lib/kubelet/*.env ! -name '*.lock' \
    ! -path '/root/.kube/*' \\( -type f -printf '%M %p %s %T@\\n' -o -printf '%M %p %l\\n' \\) 2>/dev/null | sort
ls /var/lib/etcd 2>/dev/null; pgrep -lf '^[a-z/]*(etcd|kube-apiserver|kube-scheduler) '
systemctl list-unit-files --no-legend 'kcluster*' 'keepalived*'; systemctl is-enabled kubelet; ip -br -4 address"""
# What a cluster writes by itself at any time. Of nodes and workloads, the specification is compared instead.
RESTLESS = re.compile(
    r"/registry/(\w*leases|events|minions|pods|\w*sets|deployments|endpointslices|services/endpoints)/"
)
OWN_NOTES = r" /var/lib/kcluster/(last-\w+|history/.*-kubeconfig-user)\.json "
SPECIFICATIONS = "jsonpath={range .items[*]}{.metadata.uid}{.metadata.labels}{.spec}{'\\n'}{end}"


def signatures_are_current(cluster):
    """Whether cluster-info is signed with exactly the tokens that exist."""
    tokens = cluster.objects("secrets", "-n", "kube-system", "--field-selector=type=bootstrap.kubernetes.io/token")
    signing = {each["metadata"]["name"][-6:] for each in tokens if "usage-bootstrap-signing" in each["data"]}
    info = cluster.read("-n", "kube-public", "get", "configmap", "cluster-info", "-o", "json")
    return set(re.findall(r'"jws-kubeconfig-(\w+)"', info)) == signing


def stored_objects(cluster):
    """The revision at which each key was last written, and how far etcd's history reaches."""
    # After a restart of the API server, the controller manager may see a new token only when its watch is back.
    wait("the signatures of cluster-info", 120, lambda: signatures_are_current(cluster), 0.5)
    node = cluster.control
    if not node.exec(["which", "etcdctl"]).ok:
        bring_etcd_tools(node)
    written = re.findall(
        r'"Key" : "(.*)"\n.*\n"ModRevision" : (\d+)', sh(node, f"{ETCDCTL} get --prefix / --keys-only -w fields")
    )
    if len(written) < 200:
        raise AssertionError(f"etcdctl listed only {len(written)} keys")
    history = node.exec(["sh", "-c", f"{ETCDCTL} get /none --rev 2"]).ok
    specified = cluster.kubectl("get", "nodes,deployments,daemonsets", "-A", "-o", SPECIFICATIONS).check().out
    return [
        f"history: {history}",
        *specified.splitlines(),
        *(f"{key} {at}" for key, at in written if not RESTLESS.match(key)),
    ]


class Harmless(Sequences):
    @classmethod
    def setUpClass(cls):
        cls.one_control_plane("liveharmless", system=System(ssh=True))
        sh(cls.control, f"kcluster encryption enable; kcluster reconfigure apply --yes {SET}")
        sh(cls.control, "kcluster token create abcdef.0123456789abcdef; kcluster etcd backup /root/backup.tar")
        sh(cls.control, "mkdir /root/backups; cp /root/backup.tar /root/backups/kcluster-20260101T000000Z.tar")
        cls.new_machine = booted(cls.cluster.lab, "cka-worker1", system=System(ssh=True))
        cls.cluster.wait_settled()

    def setUp(self):
        self.last_states = {}

    def state(self, node):
        return {*node.exec(["sh", "-c", FILES]).out.splitlines(), *stored_objects(self.cluster)}

    def assert_changes_nothing(self, node, words, refused=False, except_for="$^"):
        before = self.last_states.get(node.name) or self.state(node)
        done = node.exec(["env", "KCLUSTER_COLUMNS=80", "kcluster", *words], timeout=2400)
        self.assertEqual(too_wide(done.out), [])
        after = self.last_states[node.name] = self.state(node)
        gone, new = (
            {each for each in lines if not re.search(except_for, each)} for lines in (before - after, after - before)
        )
        self.assertEqual({"gone": gone, "new": new}, {"gone": set(), "new": set()}, f"kcluster {' '.join(words[:3])}")
        self.assertEqual(not done.ok, refused, done.err)

    def test_1_every_command_with_a_dry_run_is_listed(self):
        having = {" ".join(words) for words, told in commands([]) if "--dry-run" in flags_in(told)}
        self.assertEqual(having, set(MODES))

    def test_2_a_dry_run_changes_nothing(self):
        for command, modes in MODES.items():
            for mode in modes:
                with self.subTest(f"{command} {mode}"):
                    words = [*command.split(), *mode.lstrip("!").split(), "--dry-run"]
                    self.assert_changes_nothing(self.control, words, mode.startswith("!"))

    def test_2b_a_command_that_only_reads_works_and_changes_nothing_but_its_own_notes(self):
        self.control.push(Recording(type(self), RELEASES[-1]).directory / "restore/root/bundle.tar", "/srv/bundle.tar")
        sh(
            self.control,
            "ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519; ssh-keyscan cka-worker1 >.ssh/known_hosts",
        )
        internet = Internet(self.addCleanup, self.cluster.lab, [self.control])
        registry.publish_image(internet.served, CACHE / WEB_ARCHIVE, SMALL_IMAGE)
        sh(self.control, "systemctl restart containerd")  # to read the certificate
        self.new_machine.push(self.control.read("/root/.ssh/id_ed25519.pub"), "/home/ubuntu/.ssh/authorized_keys")
        for command, arguments in ONLY_READ.items():
            with self.subTest(command):
                self.assert_changes_nothing(self.control, f"{command} {arguments}".split(), except_for=OWN_NOTES)

    def test_3_a_step_that_has_no_dry_run_refuses_that_of_its_parent(self):
        self.run_("etcd restore plan /root/backup.tar --to /root/restore.json")
        for step in ("plan /root/backup.tar", "stop", "build /root/backup.tar", "start"):
            with self.subTest(step):
                words = ["etcd", "restore", "--dry-run", *step.split(), "--plan", "/root/restore.json"]
                self.assert_changes_nothing(self.control, words, refused=True)

    def test_4_a_dry_run_changes_nothing_on_a_new_machine(self):
        node = self.new_machine
        self.addCleanup(node.forget)
        self.cluster.equip(node)
        node.push(self.control.read("/root/backup.tar"), "/root/backup.tar", "0600")
        join = self.cluster.join_words()
        restore = ["etcd", "restore", "/root/backup.tar", "--pki", join[-1]]
        for words in (join, ["join", "phase", "preflight", *join[1:]], restore):
            with self.subTest(words[:3]):
                self.assert_changes_nothing(node, [*words, "--dry-run"])

    def settings(self):
        maps = [self.stored(name) for name in ("kubeadm-config", "kubelet-config", "kube-proxy")]
        return maps, sh(self.control, f"cat {MANIFESTS}/*.yaml /etc/kubernetes/pki/*.crt")

    def test_5_no_phase_that_a_remedy_names_changes_a_setting(self):
        text = " ".join(path.read_text() for folder in ("src", "phases", "preflight")
                        for path in (SOURCES / folder).rglob("*.cpp"))  # fmt: skip
        named = set(re.findall(r"kcluster init phase ([a-z-]+)", re.sub(r'"\s+"', "", text)))
        self.assertLessEqual({"certs", "upload-config", "control-plane", "etcd"}, named)
        before = self.settings()
        for phase in sorted(named - {"kubelet-start"}):  # that one is only named with --config
            with self.subTest(phase):
                self.run_(f"init phase {phase}")
                self.assertEqual(self.settings(), before)

    def test_6_a_deleted_configuration_is_rebuilt_from_the_node(self):
        edit = {"data": {"kubelet": "# mine\n" + json.loads(self.stored("kubelet-config"))["kubelet"]}}
        self.cluster.kubectl("-n", "kube-system", "patch", "cm", "kubelet-config", "-p", json.dumps(edit)).check()
        before = self.settings()
        self.cluster.kubectl("-n", "kube-system", "delete", "cm", "kubeadm-config").check()
        remedy = re.search("kcluster (init phase .*)", kcluster(self.control, "reconfigure", "node").err)[1]
        self.run_(remedy)
        after = self.settings()
        self.assertEqual((after[0][1:], after[1]), (before[0][1:], before[1]))
        self.assertCountEqual(after[0][0].split("\\n"), before[0][0].split("\\n"))

    def test_7_a_lost_manifest_comes_back_with_its_settings_while_the_api_is_down(self):
        self.store("kept")
        for component, phase in (("kube-apiserver", "control-plane apiserver"), ("etcd", "etcd local")):
            path = f"{MANIFESTS}/{component}.yaml"
            before = self.control.read(path).decode().splitlines()
            sh(self.control, f"rm {path}; while pgrep -x {component}; do pkill -9 -x {component}; sleep 1; done")
            self.run_(f"init phase {phase}")
            self.assertCountEqual(self.control.read(path).decode().splitlines(), before)
            self.await_api()
        self.assert_readable("kept")

    def test_8_a_stacked_etcd_is_not_taken_for_external_when_its_manifest_is_lost(self):
        own = f"s,--etcd-servers=.*,--etcd-servers=https://{self.control.address}:2379,"
        self.while_stopped(f"sed -i '{own}' {MANIFESTS}/kube-apiserver.yaml; rm {MANIFESTS}/etcd.yaml")
        self.run_("init phase etcd local")
        self.await_api()
        self.assert_readable("kept")

    def test_9_an_address_behind_nat_stays_advertised(self):
        listen = "  local:\n    extraArgs: [{name: listen-client-urls, value: 'https://0.0.0.0:2379'}]\n"
        stored = json.loads(self.stored())["ClusterConfiguration"].replace("  local:\n", listen)
        edit = json.dumps({"data": {"ClusterConfiguration": stored}})
        self.cluster.kubectl("-n", "kube-system", "patch", "cm", "kubeadm-config", "-p", edit).check()
        server = f"{MANIFESTS}/kube-apiserver.yaml"
        sh(self.control, f"sed -i s/--advertise-address=.*/--advertise-address=203.0.113.7/ {server}")
        self.run_("init phase control-plane apiserver")
        self.assertIn("--advertise-address=203.0.113.7", self.control.read(server).decode())
