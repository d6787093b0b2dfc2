"""A Site whose file sends backups to a real store, and what can happen to its machines."""

import base64
import json
import subprocess
from contextlib import contextmanager

import real_servers
from kclab import web
from kclab.cluster import Cluster
from kclab.shell import run, wait
from kclab.systems import System
from live.changes import kcluster, result, sh
from live.clusters import booted
from live.ssh_site import FILE, Site

PREFIX = "site"
SPARE_FILE = "/root/spare.yaml"
FROM_FILE = ["--file", FILE, "--accept-new-host-keys"]
RESTORE = ["etcd", "restore", *FROM_FILE, "--yes"]
WRITER = """for n in $(seq 9999); do [ -e enough ] && break
printf '{"metadata": {"name": "%s"}, "data": {"n": "%s"}}' "$1-$n" $n |
  curl -sfm3 -o /dev/null --cacert ca.pem --cert user.pem --json @- "$0/api/v1/namespaces/default/configmaps" &&
  echo "$1-$n $n"; sleep 0.3; done"""


class ProtectedSite(Site):
    """Its nodes get only the public key."""

    def protect(self, stack, changes=False):
        """Without `changes`, a lost cluster comes back as its newest backup has it, whatever the time."""
        self.store = stack(real_servers.minio(self.lab, tls=True))
        self.laptop.push(real_servers.CREDENTIALS.encode(), "/root/.aws/credentials", "0600")
        self.laptop.push(self.store.ca, "/root/store.crt")
        private = run(["openssl", "genpkey", "-algorithm", "X25519"]).check().raw
        self.laptop.push(private, "/root/backup.key", "0600")
        self.laptop.push(run(["openssl", "pkey", "-pubout"], private).check().raw, "/root/backup.pub")
        self.document["backup"] = {
            "destination": f"s3://{real_servers.BUCKET}/{PREFIX}",
            "s3": {"endpoint": self.store.url, "caFile": "store.crt"},
            "publicKey": "backup.pub",
            "keyFile": "backup.key",
            "changes": changes,
        }

    def named(self, role):
        return [self.lab.node(name) for name, line in self.machines.items() if line["role"] == role]

    @property
    def first(self):
        """The cluster, through the first control plane of the file that runs."""
        return Cluster(self.lab, next(node for node in self.named("control-plane") if node.leader()))

    def drive(self, *words):
        self.write()
        return result(self.laptop, *words)

    def write_spare_file(self, *lines):
        """The same file, with its virtual IP and its bucket, but other machines."""
        self.write()
        own, separator, rest = self.laptop.read(FILE).decode().partition("\n---\n")
        own = json.dumps(json.loads(own) | {"machines": list(lines)})
        self.laptop.push((own + separator + rest).encode(), SPARE_FILE)

    def destroy(self, *names):
        """Their disks go with them; their lines stay in the file."""
        for name in names:
            self.lab.node(name).forget()

    def reinstall(self, name, address=None):
        address = address or self.machines[name]["address"]
        self.lab.node(name, address).up(self.version, System(ssh=True))
        node = self.enlist(booted(self.lab, name, self.version, System(ssh=True)))
        sh(self.laptop, f"ssh-keygen -R {address} 2>/dev/null || true")
        self.forget_neighbours()
        return node

    def forget_neighbours(self):
        """In the lab a machine comes back with another MAC address."""
        for node in self.lab.nodes():
            if node.leader():
                node.exec(["ip", "neighbour", "flush", "all"])

    def kubectl(self, *words):
        """As the user does it, with their own kubeconfig."""
        config = self.laptop.read("/root/.kube/config")
        node = self.first.control
        node.push(config, "/root/users.conf", "0600")
        return node.exec(["kubectl", "--kubeconfig=/root/users.conf", *words]).check().out

    def data(self):
        """Every ConfigMap and Secret of the user's, with its UID."""
        items = json.loads(self.kubectl("get", "configmaps,secrets", "-o", "json"))["items"]
        return {
            each["metadata"]["name"]: (each["metadata"]["uid"], each.get("data"))
            for each in items
            if each["metadata"]["name"] != "kube-root-ca.crt"
        }

    def run_workload(self, node):
        web.bring(node)
        web.serve(self.first, f"web-{node.name}", node)
        return sh(node, "pgrep -x web")

    @contextmanager
    def writing(self, label):
        """Yields a dict that afterwards has the data of each ConfigMap whose creation was acknowledged."""
        config = json.loads(self.kubectl("config", "view", "--raw", "-o", "json"))
        cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
        self.laptop.push(base64.b64decode(cluster["certificate-authority-data"]), "/root/ca.pem")
        pair = b"".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key"))
        self.laptop.push(pair, "/root/user.pem", "0600")
        argv = self.laptop.command(["sh", "-c", f"cd /root; rm -f enough; {WRITER}", cluster["server"], label])
        acknowledged = {}
        with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as writer:
            try:
                lines = [writer.stdout.readline() for _ in range(5)]
                assert all(lines), "no write was acknowledged"
                yield acknowledged
            finally:
                sh(self.laptop, "touch /root/enough")
            acknowledged |= {name: {"n": number} for name, number in map(str.split, lines + writer.stdout.readlines())}

    def await_health(self):
        wait("a healthy cluster", 180, lambda: kcluster(self.first.control, "status", "--exit-code").ok, 2)
