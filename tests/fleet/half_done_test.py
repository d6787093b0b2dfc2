"""Clusters that people have left half way: apply names the cause, and its remedy works."""

from extent import slow
from fleet import inherited_test
from fleet.cases import versions
from fleet.simulation import APPLY, NEW, OLD, small_fleet

SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml"
NEWEST = "v1.37.3"


class HalfDone(inherited_test.Inherited):
    start = staticmethod(small_fleet)

    def apply_version(self, version):
        self.fleet.cluster["kubernetesVersion"] = version
        return self.fleet.run(*APPLY)

    def test_an_api_server_that_is_ahead_is_not_downgraded(self):
        self.edit(["c1"], SERVER, f"kube-apiserver:{OLD}", f"kube-apiserver:{NEW}")
        self.assertRegex(self.refused(*APPLY, "--dry-run"), f"(?s){OLD} would be a downgrade.*set {NEW}")
        self.apply_version(NEW).check()
        self.assertEqual(versions(self.fleet), {NEW})

    def raise_kubelet(self, name, version):
        self.fleet.request(do="set", on=name, kubelet=version)
        for state in ("off", "on"):
            self.fleet.power(name, state)
        self.fleet.wait(60)
        self.fleet.run("status", on="c1")  # which collects the simulator's complaints about that

    @slow
    def test_the_control_plane_catches_up_with_a_kubelet_that_is_two_minor_versions_ahead(self):
        for name in ("w1", "c1"):
            with self.subTest(name), self.fleet.scenario():
                self.raise_kubelet(name, NEWEST)
                run = self.apply_version(NEWEST)
                self.assertEqual((run.exit, versions(self.fleet)), (0, {NEWEST}), run.error)
                self.assertEqual([each for each in run.incidents if f"beside {NEWEST}" not in each], [])
                self.assertEqual([each for each in run.actions() if each.startswith(f"{name}: drain")], [])

    def test_one_that_is_ahead_of_the_file_too_is_refused(self):
        self.raise_kubelet("w1", "v1.38.0")
        self.fleet.cluster["kubernetesVersion"] = NEWEST
        self.assertIn(f"or install the kubelet {OLD} there", self.refused(*APPLY))
