"""A dual-stack cluster of one machine, which kcluster has created under the name kubeadm."""

import base64
import json
import re
import time

from kclab.cluster import Cluster, configured
from kclab.settings import KUBERNETES, REPOSITORY
from kclab.shell import run, wait
from live.changes import kcluster, move, result, sh
from live.clusters import unmade
from live.internet import Internet
from live.remedies import await_health
from live.shared_cluster import SharedCluster

RANGES = "podSubnet: 10.244.0.0/16,fd00:10:244::/56\n  serviceSubnet: 10.96.0.0/16,fd00:10:96::/112"
ISSUER, NEW_ADDRESS = "https://login.example.org", "192.168.1.30"


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class IdentityProvider:
    """Publishes its key as an OIDC provider does, and signs tokens."""

    def __init__(self, internet):
        self.key = internet.served.with_name("provider.key")
        run(["openssl", "genrsa", "-out", str(self.key), "2048"]).check()
        modulus = run(["openssl", "rsa", "-in", str(self.key), "-noout", "-modulus"]).check().out.partition("=")[2]
        public = {"kty": "RSA", "alg": "RS256", "e": "AQAB", "n": base64url(bytes.fromhex(modulus))}
        internet.publish(f"{ISSUER}/keys", json.dumps({"keys": [public]}).encode())
        discovery = {"issuer": ISSUER, "jwks_uri": f"{ISSUER}/keys"}
        internet.publish(f"{ISSUER}/.well-known/openid-configuration", json.dumps(discovery).encode())

    def token(self, **claims):
        claims |= {"iss": ISSUER, "aud": "kubernetes", "exp": int(time.time()) + 3600}
        signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        signature = run(["openssl", "dgst", "-sha256", "-sign", str(self.key)], signed.encode()).check().raw
        return f"{signed}.{base64url(signature)}"


class OneMachine(SharedCluster):
    @classmethod
    def setUpClass(cls):
        equipped = unmade(cls, "liveonemachine")
        cls.node = equipped.control
        cls.cluster = Cluster(equipped.lab, cls.node, "kubeadm")
        sh(cls.node, "ln -sf kcluster /usr/bin/kubeadm; sysctl net.ipv6.conf.all.forwarding=1")
        config = equipped.lab.folder / "dual-stack.yaml"
        config.write_text(configured(cls.node, KUBERNETES).decode().replace("podSubnet: 10.244.0.0/16", RANGES))
        if code := cls.cluster.init(KUBERNETES, config):
            raise AssertionError(f"init ended with {code}")
        cls.cluster.connect()
        cls.cluster.wait_settled()

    def test_called_as_kubeadm_it_answers_as_kubeadm(self):
        self.assertIn("kcluster init", sh(self.node, "kcluster history"))
        self.assertEqual(sh(self.node, "kubeadm version -o short"), f"{KUBERNETES}\n")
        line = sh(self.node, "kubeadm token create --print-join-command")
        self.assertRegex(line, rf"\Akubeadm join {self.node.address}:6443 --token ")

    def test_the_node_and_a_service_get_addresses_of_both_families(self):
        (node,) = self.cluster.objects("nodes")
        self.assertEqual(node["spec"]["podCIDRs"], ["10.244.0.0/24", "fd00:10:244::/64"])
        both = "--overrides=" + json.dumps({"spec": {"ipFamilyPolicy": "RequireDualStack"}})
        expose = ("expose", "service/kube-dns", "-n", "kube-system", "--name=both", both)
        addresses = self.cluster.read(*expose, "-o", "jsonpath={.spec.clusterIPs[*]}")
        self.assertRegex(addresses, r"\A10\.96\.\S+ fd00:10:96:\S+\Z")

    def test_the_manuals_commands_let_in_the_administrators_of_an_identity_provider(self):
        provider = IdentityProvider(Internet(self.addCleanup, self.cluster.lab, [self.node]))
        page = (REPOSITORY / "docs/security.md").read_text()
        recipe = re.search(r"(?s)## Single sign-on.*?```sh\n(.*?)```", page)[1]
        sh(self.node, recipe.replace("reconfigure apply", "reconfigure apply --yes"))

        def list_nodes(group):
            token = provider.token(email="ana@example.org", groups=[group])
            server = (
                f"--server=https://{self.node.address}:6443",
                "--certificate-authority=/etc/kubernetes/pki/ca.crt",
            )
            return self.node.exec(["kubectl", "--kubeconfig=/dev/null", *server, f"--token={token}", "get", "nodes"])

        wait("the API server to know the provider", 60, lambda: list_nodes("admins").ok, 1)
        self.assertIn('User "ana@example.org" cannot list', list_nodes("guests").err)

    def test_the_machine_moves_to_another_address(self):
        move(self.node, NEW_ADDRESS)
        self.assertIn("kcluster reconfigure address", kcluster(self.node, "doctor").out)
        kcluster(self.node, "reconfigure", "address", NEW_ADDRESS, "--yes").check()
        await_health(self.node)
        wait("its Node", 60, lambda: result(self.node, "status")["nodes"][0]["address"] == NEW_ADDRESS, 1)
        (member,) = result(self.node, "etcd", "members")["members"]
        self.assertEqual(member["peerURLs"], [f"https://{NEW_ADDRESS}:2380"])
