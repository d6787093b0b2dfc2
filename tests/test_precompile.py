"""cmake/precompile.cmake in a small project, whose library is upgraded between two builds."""

import os
import subprocess

import pytest

from kclab.settings import REPOSITORY

PROJECT = f"""cmake_minimum_required(VERSION 3.22)
project(small CXX)
add_library(settings INTERFACE)
include({REPOSITORY}/cmake/precompile.cmake)
precompile(parsed_once library.h)
add_executable(program main.cpp)
reuse_precompiled(program parsed_once)
"""
PACKAGE_BUILT = 10**9  # the time that dpkg gives the header


class Project:
    def __init__(self, root):
        self.root = root
        (root / "cmake").mkdir()
        (root / "cmake/precompile.cpp").touch()
        (root / "CMakeLists.txt").write_text(PROJECT)
        (root / "main.cpp").write_text("int main() { return kVersion; }\n")

    def install(self, version):
        (self.root / "library.h").write_text(f"constexpr int kVersion = {version};\n")
        os.utime(self.root / "library.h", (PACKAGE_BUILT, PACKAGE_BUILT))
        (self.root / "dpkg-query").write_text(f"#!/bin/sh\necho libc6-dev {version}\n")
        (self.root / "dpkg-query").chmod(0o755)

    def build(self):
        variables = os.environ | {"PATH": f"{self.root}:{os.environ['PATH']}"}
        script = "cmake -G Ninja -B build >&2 && ninja -C build program"
        return subprocess.check_output(["sh", "-c", script], cwd=self.root, env=variables, text=True)

    def version(self):
        return subprocess.run([self.root / "build/program"]).returncode


@pytest.fixture
def project(tmp_path):
    made = Project(tmp_path)
    made.install(1)
    made.build()
    return made


def test_an_upgraded_header_is_compiled_again(project):
    project.install(2)
    project.build()
    assert project.version() == 2


def test_nothing_is_compiled_while_the_packages_stay(project):
    assert "no work to do" in project.build()
