"""Seeded edits of the file and of the cluster: `apply` writes what its plan shows, and nothing else."""

import json
import os
import random

import real_servers
from live.changes import sh
from live.lived_in import HELMS, LivedIn, claim, item, settings, workload

SEED = int(os.environ.get("KCLUSTER_SEED", "1"))
ROUNDS = 14
LOG = "/var/log/kubernetes/audit.log"
RULE = {"level": "Metadata", "users": ["kubernetes-admin"], "verbs": ["create", "update", "patch", "delete"]}
POLICY = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"], "rules": [RULE]}
AUDITED = f"""apiServer:
  extraArgs: [{{name: audit-policy-file, value: /etc/audit.yaml}}, {{name: audit-log-path, value: {LOG}}}]
  extraVolumes:
  - {{name: audit, hostPath: /var/log/kubernetes, mountPath: /var/log/kubernetes, pathType: DirectoryOrCreate}}"""
# By name, how to make each version of an object.
MAKERS = {
    **{f"map{n}": lambda name, version: settings(name, **{f"key{version % 2}": str(version)}) for n in range(4)},
    "login": lambda name, version: item("Secret", name, stringData={f"key{version % 2}": str(version)}),
    "app": lambda name, version: workload(name, minReadySeconds=version),
    **{f"data{n}": lambda name, version: claim(name, labels={"version": str(version)}) for n in range(2)},
}
KINDS = "configmaps,secrets,deployments,persistentvolumeclaims"
ADDONS = ("early", "chart", "late")


@real_servers.required
class RandomEdits(LivedIn):
    @classmethod
    def setUpClass(cls):
        cls.begin("liveaddonedits")
        cls.site.document["files"] = [{"path": "/etc/audit.yaml", "content": json.dumps(POLICY)}]
        cls.site.settings = AUDITED
        cls.settle()

    def stored(self):
        """The UID and the content of each object, by name."""
        found = {}
        for each in json.loads(self.kubectl("get", KINDS, "-o", "json"))["items"]:
            if (metadata := each["metadata"])["name"] in MAKERS and "deletionTimestamp" not in metadata:
                found[metadata["name"]] = (metadata["uid"], each.get("data"), each.get("spec"), metadata.get("labels"))
        return found

    def edit_file(self, draw, versions):
        name = draw.choice(list(MAKERS))
        if draw.random() < 0.4:
            versions[name] += 1
        else:
            # Helm refuses an object that it has not made, unless an add-on hands it over.
            free = name not in self.stored() or name in self.last_places
            self.places[name] = draw.choice([each for each in (*ADDONS, None) if each != "chart" or free])

    def edit_cluster(self, draw):
        stored = self.stored()
        name = draw.choice([each for each in MAKERS if not each.startswith("data")])
        kind = MAKERS[name](name, 0)["kind"]
        if name not in stored:
            if name not in self.ever_listed and self.places[name] != "chart":
                self.by_hand(MAKERS[name](name, 9))
                self.foreign.add(name)
        elif draw.random() < 0.5 and name not in self.foreign:
            self.kubectl("delete", kind, name)
        else:
            patch = {"spec": {"minReadySeconds": 99}} if name == "app" else {"data": {"key0": "ZWRpdGVk"}}
            self.kubectl("patch", kind, name, "-p", json.dumps(patch))

    def write_addons(self, versions):
        self.addons.clear()
        for addon in ADDONS:
            objects = [MAKERS[name](name, versions[name]) for name, place in self.places.items() if place == addon]
            if addon == "chart":
                self.chart(addon, settings("always"), *objects)
            elif objects:
                self.manifests(addon, *objects)

    def writes_in_the_log(self):
        """(name, verb, whether Helm sent it), without dry runs."""
        events = map(json.loads, sh(self.control, f"cat {LOG}").replace("\0", "").splitlines())
        return {
            (each["objectRef"]["name"], each["verb"], each["userAgent"].lower().startswith("helm"))
            for each in events
            if each.get("objectRef", {}).get("name") in MAKERS and "dryRun" not in each["requestURI"]
        }

    def apply_and_check(self, flags):
        before = self.stored()
        sh(self.control, f": >{LOG}")
        shown = self.run_apply("--dry-run", *flags)
        self.assertEqual(self.writes_in_the_log(), set())
        done = self.run_apply(*flags)
        self.assertEqual(done["addons"], shown["addons"])
        writes, after = self.writes_in_the_log(), self.stored()
        planned = {(each["name"], each["action"]) for addon in done["addons"] for each in addon["objects"]}
        deleted = {name for name, action in planned if action == "delete"}
        written = {name for name, action in planned if action != "keep" and name in MAKERS}
        self.assertEqual({name for name, verb, _ in writes if verb == "delete"}, deleted)
        # Helm 4 sends every object of its release, also those that stay the same.
        self.assertLessEqual({name for name, _, by_helm in writes if not by_helm}, {name for name, _ in planned})
        changed = {name for name in MAKERS if before.get(name) != after.get(name)}
        self.assertLessEqual(changed, written)
        self.assertLessEqual({name for name, action in planned if action in ("add", "change")} & set(MAKERS), changed)
        for name in before:
            if name.startswith("data") or name in self.foreign or self.places[name]:
                self.assertEqual(after.get(name, [None])[0], before[name][0], name)
        self.assertLessEqual({name for name, place in self.places.items() if place}, set(after))
        self.assertEqual(self.run_apply("--dry-run", *flags)["plan"], [])

    def test_the_writes_are_those_of_the_plan_and_no_guarded_object_is_gone(self):
        for major in HELMS:
            self.start_over(major)
            draw = random.Random(f"{SEED} {major}")
            self.places = {name: draw.choice((*ADDONS, None)) for name in MAKERS}
            versions = dict.fromkeys(MAKERS, 1)
            self.foreign, self.ever_listed, self.last_places = set(), set(), set()
            for number in range(ROUNDS):
                for _ in range(3):
                    self.edit_file(draw, versions)
                self.edit_cluster(draw)
                self.write_addons(versions)
                flags = ["--prune"] * (draw.random() < 0.5)
                print(f"seed {SEED}, Helm {major}, round {number}: {self.places} {flags}")
                self.apply_and_check(flags)
                self.last_places = {name for name, place in self.places.items() if place}
                self.ever_listed |= self.last_places
