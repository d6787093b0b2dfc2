"""Files of other installers are recognized, and the error has the command for their machines."""

from cli.root import RootTest

K0SCTL = """apiVersion: k0sctl.k0sproject.io/v1beta1
kind: Cluster
spec:
  hosts:
  - {role: worker, ssh: {address: 10.0.0.2, user: ana, port: 2222}}
  - {role: controller+worker, ssh: {address: 10.0.0.1, user: ana, port: 22}}
"""
KUBEONE = """apiVersion: kubeone.k8c.io/v1beta2
kind: KubeOneCluster
controlPlane: {hosts: [{privateAddress: 10.0.0.1, sshUsername: ana}]}
staticWorkers: {hosts: [{publicAddress: 10.0.0.2, privateAddress: 172.16.0.2, sshUsername: ana, sshPort: 2222}]}
"""
INVENTORY = """all:
  vars: {ansible_user: ana}
  hosts: {one: {ansible_host: 10.0.0.1}, two: {ansible_host: 10.0.0.2, ansible_port: 2222}}
  children:
    kube_control_plane: {hosts: {one: }}
    kube_node: {hosts: {one: , two: }}
"""
INI = """# by hand\r
[kube_control_plane]\r
one\tansible_host=10.0.0.1  # ip=10.3.0.1\r
[etcd:children]\r
kube_control_plane\r
[kube_node]\r
two ansible_host=10.0.0.2 ansible_port=2222\r
[all:vars]\r
ansible_user=ana\r
"""
COMMANDS = (("config", "validate", "-f"), ("apply", "-f"), ("config", "generate"))


class OtherTools(RootTest):
    def refusal(self, text, words=COMMANDS[0]):
        (self.root / "theirs").write_text(text)
        done = self.run_here(*words, "/theirs", env={"HOME": "/root"})
        self.assertEqual((done.returncode, done.stdout), (3, ""), done.stderr)
        return done.stderr

    def test_each_command_names_the_tool_and_prints_the_command_for_its_machines(self):
        for tool, text in (("k0sctl", K0SCTL), ("KubeOne", KUBEONE), ("kubespray", INVENTORY), ("kubespray", INI)):
            for words in COMMANDS:
                with self.subTest(tool=tool, words=words):
                    said = self.refusal(text, words)
                    self.assertIn(f"of {tool}, which", said)
                    self.assertIn("`kcluster config generate ana@10.0.0.1 ana@10.0.0.2:2222 > cluster.yaml`", said)
                    self.assertEqual("config print machines" in said, tool != "k0sctl")

    def test_what_is_no_address_does_not_reach_the_command(self):
        said = self.refusal(K0SCTL.replace("10.0.0.1", '"$(reboot)"').replace("worker, ssh", "controller, ssh"))
        self.assertIn("generate --control-planes 2 ana@10.0.0.2:2222 USER@HOST >", said)
