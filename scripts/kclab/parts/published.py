"""Kubernetes' own programs, as the project publishes them: minutes instead of half an hour."""

import hashlib
import http.client
import os
import shutil
import urllib.request
from pathlib import Path

from .step import StepFailed

VARIABLE = "KCLUSTER_LAB_RELEASES"  # the URL of a mirror
RELEASES = "https://dl.k8s.io/release"
TIMEOUT = 15  # seconds without a byte


class UnavailableError(Exception):
    """The server cannot be reached, lacks the program, or has stopped sending it."""


def download(version: str, target: Path) -> None:
    """Writes the program of the target's name. Raises StepFailed if its checksum is wrong."""
    url = f"{os.environ.get(VARIABLE, RELEASES).rstrip('/')}/{version}/bin/linux/amd64/{target.name}"
    try:
        with urllib.request.urlopen(f"{url}.sha256", timeout=TIMEOUT) as response:
            expected = response.read(64).decode(errors="replace")
        if len(expected) != hashlib.sha256().digest_size * 2 or expected.strip("0123456789abcdef"):
            raise UnavailableError(f"{url}.sha256 is not a checksum; a proxy may have answered instead")
        with urllib.request.urlopen(url, timeout=TIMEOUT) as response, target.open("wb") as file:
            shutil.copyfileobj(response, file)
            if response.length:
                raise UnavailableError(f"{url}: the download ended {response.length} bytes early")
    except (OSError, http.client.HTTPException) as error:
        raise UnavailableError(f"{url}: {error}") from error
    with target.open("rb") as file:
        if hashlib.file_digest(file, "sha256").hexdigest() != expected:
            raise StepFailed(f"{url} does not have its published checksum; run this again, or set {VARIABLE}")
    target.chmod(0o755)
