"""Kubernetes' programs are downloaded if they can be, and compiled otherwise. A server on loopback stands in."""

import functools
import hashlib
import http.server
import threading
from unittest import mock

import pytest

from . import kubernetes, published
from .part import ensure
from .step import StepFailed
from .versions import CURRENT

PROGRAM = b"#!/bin/sh\necho published\n"


class Handler(http.server.SimpleHTTPRequestHandler):
    def send_header(self, keyword, value):
        is_cut = keyword == "Content-Length" and self.server.cuts_programs and not self.path.endswith(".sha256")
        super().send_header(keyword, str(int(value) + 1) if is_cut else value)


@pytest.fixture
def server(tmp_path, monkeypatch):
    handler = functools.partial(Handler, directory=tmp_path / "served")
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as running:
        running.cuts_programs = False
        running.programs = tmp_path / f"served/{CURRENT}/bin/linux/amd64"
        running.programs.mkdir(parents=True)
        (running.programs / "kubeadm").write_bytes(PROGRAM)
        (running.programs / "kubeadm.sha256").write_text(hashlib.sha256(PROGRAM).hexdigest())
        monkeypatch.setenv(published.VARIABLE, f"http://127.0.0.1:{running.server_port}/")
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        threading.Thread(target=running.serve_forever, args=(0.01,)).start()
        yield running
        running.shutdown()


def kubeadm_in(cache):
    """Compiling takes half an hour, so only that is replaced."""
    part = kubernetes.kubeadm(CURRENT)

    def compile_it(step, *_):
        with step.output(part.outputs[0]).open("xb") as file:
            file.write(b"compiled")

    with mock.patch.object(kubernetes, "_go", compile_it):
        ensure(part, cache)
    return cache / part.outputs[0]


def test_a_published_program_is_taken_and_can_be_run(server, tmp_path):
    program = kubeadm_in(tmp_path / "cache")
    assert (program.read_bytes(), program.stat().st_mode & 0o111) == (PROGRAM, 0o111)


@pytest.mark.parametrize(
    "damage",
    [
        lambda server: (server.programs / "kubeadm").unlink(),
        lambda server: (server.programs / "kubeadm.sha256").write_text("<html>Please log in</html>"),
        lambda server: setattr(server, "cuts_programs", True),
    ],
    ids=["missing", "a proxy's page", "cut off"],
)
def test_what_cannot_be_had_is_compiled_and_the_user_is_told_why(server, tmp_path, capsys, damage):
    damage(server)
    assert kubeadm_in(tmp_path / "cache").read_bytes() == b"compiled"
    assert "half an hour, because of http://127.0.0.1" in capsys.readouterr().out


def test_a_program_with_another_checksum_never_reaches_the_cache(server, tmp_path):
    (server.programs / "kubeadm").write_bytes(PROGRAM + b"#")
    with pytest.raises(StepFailed, match="published checksum"):
        kubeadm_in(tmp_path / "cache")
    assert not (tmp_path / "cache/bin").exists()
