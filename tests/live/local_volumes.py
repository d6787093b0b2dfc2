"""What the tests of local-path do with its volumes. They have a `site`, its `cluster`, and the node `worker`."""

from kclab import web
from kclab.parts.versions import BUSYBOX
from kclab.shell import wait
from live.changes import result, sh
from live.lived_in import claim, item, workload

DIRECTORY = "/opt/local-path-provisioner"
TIMER = "kcluster-expire-volumes"


class LocalVolumes:
    def give_volumes_a_small_disk(self):
        """The lab's disk is the host's, whose free space no test controls."""
        sh(self.worker, f"mkdir -p {DIRECTORY}; mount -t tmpfs -o size=10m volumes {DIRECTORY}")

    def write_notes(self, space, *names):
        """A new namespace with an application that has written each claim's name into it. Returns the volumes."""
        mounts = [{"name": name, "mountPath": f"/{name}"} for name in names]
        container = {"image": f"busybox:{BUSYBOX}", "command": ["sleep", "9999"], "volumeMounts": mounts}
        pod = {"volumes": [{"name": name, "persistentVolumeClaim": {"claimName": name}} for name in names]}
        objects = [*map(claim, names), workload("notes", pod=pod, container=container, replicas=1)]
        for each in objects:
            each["metadata"]["namespace"] = space
        web.apply(self.cluster, {"apiVersion": "v1", "kind": "List", "items": [item("Namespace", space), *objects]})
        self.cluster.kubectl("-n", space, "rollout", "status", "deployment/notes", "--timeout=180s").check()
        self.in_notes(space, "; ".join(f"echo {name} >/{name}/note" for name in names))
        claims = self.cluster.objects("persistentvolumeclaims", "-n", space)
        volumes = {each["metadata"]["name"]: each["spec"]["volumeName"] for each in claims}
        return [volumes[name] for name in names]

    def in_notes(self, space, script):
        return self.cluster.kubectl("-n", space, "exec", "deployment/notes", "--", "sh", "-ec", script).check().out

    def of_volume(self, name, path):
        return self.cluster.read("get", "pv", name, "-o", f"jsonpath={{{path}}}")

    def delete_claims(self, space, *volumes):
        """In that order, each in a second of its own."""
        self.cluster.kubectl("-n", space, "delete", "deployment/notes", "--ignore-not-found").check()
        for name in volumes:
            self.cluster.kubectl("-n", space, "delete", "pvc", self.of_volume(name, ".spec.claimRef.name")).check()
            self.await_release(name)
            sh(self.worker, "sleep 1")

    def await_release(self, name):
        self.cluster.kubectl("wait", f"pv/{name}", "--for=jsonpath={.status.phase}=Released").check()

    def await_removal(self, name):
        wait(f"the removal of {name}", 120, lambda: name not in self.cluster.read("get", "pv", "-o", "name"), 1)
        self.assertNotIn(name, sh(self.worker, f"ls {DIRECTORY}"))

    def run_timers(self):
        """The control plane's comes last, so that it sees what the others have measured."""
        for node in reversed(self.site.nodes):
            sh(node, f"systemctl is-active {TIMER}.timer; systemctl start {TIMER}.service")

    def volume_status(self):
        """What `status` has on local-path, and its warnings."""
        status = result(self.cluster.control, "status")
        return status["localPath"], "\n".join(status["warnings"])

    def paste_kubectl(self, text):
        """The last command of a message, as it was printed."""
        command = "kubectl " + text.rpartition(": kubectl ")[2].splitlines()[0]
        return sh(self.cluster.control, f"export KUBECONFIG=/etc/kubernetes/admin.conf; {command}")
