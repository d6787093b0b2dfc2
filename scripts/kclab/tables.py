"""Compares two releases of Kubernetes or etcd, and writes what the newer one changed into src/kubernetes.

Image tags, feature gates and APIs are read from the Go modules; flags are tried on the built binaries.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

from kclab.parts import cache, kubernetes, others
from kclab.parts.part import Part, ensure
from kclab.parts.versions import DOWNLOADED

TABLES = Path(__file__).resolve().parents[2] / "src" / "kubernetes"
COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet")
Row = tuple[object, ...]


def minor_of(version: str) -> int:
    return int(version.split(".")[1])


def module(name: str, version: str) -> Path:
    """The sources of k8s.io/NAME for that version of Kubernetes."""
    own = version if name == "kubernetes" else version.replace("v1.", "v0.", 1)
    argv = ["go", "mod", "download", "-json", f"k8s.io/{name}@{own}"]
    return Path(json.loads(subprocess.check_output(argv, cwd="/", env={**os.environ, "GOTOOLCHAIN": "auto"}))["Dir"])


def image_tags(version: str) -> Row:
    text = (module("kubernetes", version) / "cmd/kubeadm/app/constants/constants.go").read_text()
    return tuple(re.findall(rf'\t{name}Version = "(.+)"', text)[0] for name in ("DefaultEtcd", "CoreDNS", "Pause"))


def gate_names(text: str) -> dict[str, str]:
    """By their constants in Go, a few of which are spelled differently."""
    return dict(re.findall(r'^\t(\w+) +(?:featuregate\.)?(?:Feature +)?= "(\w+)"', text, re.M))


def declared_gates(text: str) -> dict[str, bool | None]:
    names, found = gate_names(text), {}
    for name, stages in re.findall(r"^\t+(?:\w+\.)?(\w+): +\{((?:\n\t\t.*)+|.*)", text, re.M):
        if "PreRelease" in stages and name in names:
            last = [line for line in stages.splitlines() if "PreRelease" in line][-1]
            found[names[name]] = bool(re.search(r"\bDefault: true", last)) if "LockToDefault: true" in last else None
    return found


def gates(version: str) -> dict[str, bool | None]:
    """Each feature gate with the value that it is locked to, if it is."""

    def sources(pattern: str, *modules: str) -> str:
        return "".join(path.read_text() for name in modules for path in module(name, version).glob(pattern))

    found = declared_gates(sources("features/known_features.go", "client-go"))  # which the list below lacks
    listed = sources("test/compatibility_lifecycle/reference/versioned_feature_list.yaml", "kubernetes")
    if not listed:  # before v1.33
        owners = ("apiserver", "apiextensions-apiserver", "controller-manager", "kubernetes")
        return found | declared_gates(sources("pkg/features/*_features.go", *owners))
    names = gate_names(sources("pkg/features/kube_features.go", "kubernetes"))
    for name, stages in re.findall(r"^- name: (\w+)\n((?:  .*\n)+)", listed, re.M):
        last = stages.rpartition("  - ")[2]
        found.setdefault(names.get(name, name), "default: true" in last if "lockToDefault: true" in last else None)
    return found


def plural(kind: str) -> str:
    if kind.endswith("Parameters"):
        return kind.lower()
    return re.sub(r"ys$", "ies", re.sub(r"s$", "se", kind.lower()) + "s")


def group_of(folder: Path) -> str:
    return str(re.findall(r'GroupName = "(.*)"', (folder / "register.go").read_text())[0])


def api_versions(version: str) -> set[str]:
    """The alpha and beta versions that its API server knows, whether or not it can serve them."""
    return {f"{group_of(folder)}/{folder.name}" for folder in module("api", version).glob("*/v*[ab]*")}


def apis(version: str) -> set[Row]:
    """Group, version and resource of the alpha and beta APIs that it can serve."""
    found: set[Row] = set()
    for folder in module("api", version).glob("*/v*[ab]*"):
        text = "".join(path.read_text() for path in folder.glob("*.go"))
        ends = dict(re.findall(r"\*(\w+)\) APILifecycleRemoved.*\n\treturn 1, (\d+)", text))
        for kind in re.findall(r"^// \+genclient$.*?^type (\w+) struct", text, re.M | re.S):
            if kind not in ends or int(ends[kind]) > minor_of(version):
                found.add((group_of(folder), folder.name, plural(kind)))
    return found


def built(part: Part) -> Path:
    ensure(part, cache.root())
    return (cache.root() / part.outputs[0]).parent


def at_hand(version: str) -> str:
    """A release of that minor that needs no compiling, if there is one."""
    return next((each for each in reversed(DOWNLOADED) if minor_of(each) == minor_of(version)), version)


def help_of(program: Path, *flags: str) -> str:
    done = subprocess.run([str(program), *flags, "--help"], capture_output=True, text=True, check=False)
    return done.stdout + done.stderr


def hidden_flags(version: str) -> set[str]:
    """Of all components. Their help leaves out deprecated flags, which are the next to be removed."""
    folders = [module("kubernetes", version) / name for name in ("cmd", "pkg/kubeapiserver", "pkg/controlplane")]
    folders += [module(name, version) for name in ("apiserver", "controller-manager", "cloud-provider")]
    text = "".join(path.read_text() for folder in folders for path in folder.rglob("*.go"))
    return set(re.findall(r'(?:Mark(?:Deprecated|Hidden)|egister\w*)\((?:\w+, )*"([a-z]+(?:-\w+)+)"', text))


def flags_in_help(program: Path) -> set[str]:
    return set(re.findall(r"^ +(?:-\w, )?--([\w-]+)", help_of(program), re.M))


def admission_plugins(folder: Path) -> set[str]:
    return set(re.findall(r"list of admission plugins: ([\w, ]+)", help_of(folder / "kube-apiserver"))[0].split(", "))


def removed_flags(old: Path, new: Path, hidden: Iterable[str] = ()) -> list[str]:
    """Each is tried, as the new help may hide or still list it."""
    code = old.read_bytes()
    listed = flags_in_help(old) | {flag for flag in hidden if flag.encode() in code}

    def unknown(program: Path, flag: str) -> bool:
        return bool(re.search(r"unknown flag|provided but not defined", help_of(program, f"--{flag}=1")))

    return [flag for flag in listed if unknown(new, flag) and not unknown(old, flag)]


def with_rows(source: str, table: str, minor: int, origin: str, rows: Iterable[Row]) -> str:
    """The C++ source with that minor's rows of a table replaced, under a comment that says where they are from."""

    def minor_in(line: str) -> int:
        return int(re.findall(r"[{ ](\d+)[:,}]", line)[0])

    head, opening, rest = source.partition(f" {table}[] = {{\n")
    if not opening:
        raise SystemExit(f"error: there is no table {table} in {TABLES}")
    body, closing, tail = rest.partition("};\n")
    lines = [line for line in body.splitlines(keepends=True) if minor_in(line) != minor]
    lines += [f"    // {minor}: {origin}\n", *sorted(f"    {{{json.dumps(row)[1:-1]}}},\n" for row in rows)]
    return head + opening + "".join(sorted(lines, key=minor_in)) + closing + tail


def tables(old: str, new: str, flags: bool) -> dict[str, list[Row]]:
    minor = minor_of(new)
    if not new.startswith("v1."):
        older, newer = (built(others.etcd_server(version)) / "etcd" for version in (old, new))
        return {"kEtcdFlags": [("etcd", flag, minor) for flag in removed_flags(older, newer)]}
    before, now = gates(old), gates(new)
    found: dict[str, list[Row]] = {
        "kMinors": [(minor, *image_tags(new), int(re.split("[.-]", new)[2]))],
        "kApis": [(*api, minor) for api in apis(old) - apis(new)],
        "kApiVersions": [(name, minor) for name in api_versions(old) - api_versions(new)],
        "kRemovedGates": [(name, minor) for name in before.keys() - now.keys()],
        "kLockedGates": [(name, minor, value) for name, value in now.items() if value not in (None, before.get(name))],
    }
    if flags:
        older, newer = (built(kubernetes.commands(at_hand(version))) for version in (old, new))
        hidden = hidden_flags(at_hand(old))
        found["kFlags"] = [
            (name, flag, minor) for name in COMPONENTS for flag in removed_flags(older / name, newer / name, hidden)
        ]
        found["kAdmissionPlugins"] = [(name, minor) for name in admission_plugins(older) - admission_plugins(newer)]
    return found


def main() -> None:
    parser = argparse.ArgumentParser(prog="scripts/kubernetes-tables", description=__doc__)
    parser.add_argument("old", help="a release of the minor before: v1.36.8, or for etcd 3.6.16")
    parser.add_argument("new", help="v1.37.3, or 3.7.3")
    parser.add_argument("--no-flags", action="store_true", help="do not build Kubernetes; keep the rows of flags")
    chosen = parser.parse_args()
    for table, rows in tables(chosen.old, chosen.new, not chosen.no_flags).items():
        path = TABLES / ("versions.cpp" if table == "kMinors" else "removals.cpp")
        origin = chosen.new if table == "kMinors" else f"{chosen.old} against {chosen.new}"
        path.write_text(with_rows(path.read_text(), table, minor_of(chosen.new), origin, rows))
        print(f"{table}: {len(rows)} rows")


if __name__ == "__main__":
    main()
