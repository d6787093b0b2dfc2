"""kube-router as the firewall runs it: its own command, flags and policy controller, without the other two controllers.

As published, it takes ten CPU minutes: its router needs GoBGP and the AWS SDK, and it shares no compiled package with
another part. So it is built with CoreDNS's versions of the libraries that both use, such as client-go.
"""

import re
import shutil
from pathlib import Path

from . import modules, others, toolchain
from .part import Part
from .step import Step
from .versions import COREDNS, KUBE_ROUTER, KUBE_ROUTER_GO

RECIPE = "1"  # raise it when the code below builds something else
MODULE = "github.com/cloudnativelabs/kube-router/v2"
OUTPUT = f"bin/kube-router-{KUBE_ROUTER}-firewall/kube-router"
# Those that the policy controller needs, and CoreDNS does not.
_OWN_LIBRARIES = ("go-iptables", "go-yaml", "vishvananda/netlink", "go-version", "backoff/v5")
# kube-router's versions of these would raise some of CoreDNS's. Only its nftables mode uses knftables.
_OLDER_LIBRARIES = {"sigs.k8s.io/knftables": "v0.0.18", "github.com/stretchr/testify": "v1.11.1"}
# By package: the name of each controller that is left out, and of its field that the command waits on.
_LEFT_OUT = {
    "routing": ("NetworkRoutingController", "CNIFirewallSetup"),
    "proxy": ("NetworkServicesController", "ProxyFirewallSetup"),
}
_ABSENT = """package {package}

import (
	"errors"
	"sync"
)

type {name} struct{{ {field} *sync.Cond }}

func New{name}(...any) (*{name}, error) {{ return nil, errors.New("the lab does not build it") }}
func (*{name}) Run(...any) {{}}
func (*{name}) Cleanup() {{}}
"""


def _go_mod(published: Path) -> str:
    listed = re.findall(r"(?m)^\t(\S+) (v\S+)", published.read_text(encoding="utf-8"))
    required = {path: version for path, version in listed if path.endswith(_OWN_LIBRARIES)}
    required |= _OLDER_LIBRARIES | {"github.com/coredns/coredns": f"v{COREDNS}"}
    lines = [f"module {MODULE}", "go 1.26.0", *(f"require {path} {version}" for path, version in required.items())]
    return "\n".join(lines) + "\n"


def _build(step: Step) -> None:
    go = toolchain.provide(step)
    step.env["GOTOOLCHAIN"] = KUBE_ROUTER_GO  # an older Go refuses even to download it
    own = modules.fetch(step, go, MODULE, f"v{KUBE_ROUTER}")
    step.env["GOTOOLCHAIN"] = "auto"
    source = step.workspace / "source"
    for folder in ("cmd", "internal", "pkg"):
        for path in (own.folder / folder).rglob("*.go"):
            if path.parent.name not in _LEFT_OUT:
                target = source / path.relative_to(own.folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(path, target)
    for package, (name, field) in _LEFT_OUT.items():
        absent = source / "pkg/controllers" / package / "absent.go"
        absent.parent.mkdir(exist_ok=True)
        absent.write_text(_ABSENT.format(package=package, name=name, field=field), encoding="utf-8")
    (source / "go.mod").write_text(_go_mod(own.go_mod), encoding="utf-8")
    # Most of what is left to compile is one of these for each kind of object, and it uses only six.
    flags = [f"-gcflags=k8s.io/client-go/{name}/...=-dwarf=false -N -l" for name in ("informers", "listers")]
    flags += [f"-ldflags=-s -w -X {MODULE}/pkg/version.Version=v{KUBE_ROUTER}"]
    modules.run_go(step, go, source, ("build",), (*flags, "-o", str(step.output(OUTPUT)), "./cmd/kube-router"))


def program() -> Part:
    return Part(f"kube-router-{KUBE_ROUTER}-firewall", (OUTPUT,), (RECIPE,), _build, (others.coredns(),))
