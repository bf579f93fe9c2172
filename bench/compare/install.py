"""Installs the other servers into folders, and leaves the system unchanged."""

import re
import subprocess
import sys
from pathlib import Path


def pip_install(venv: Path, requirement: str) -> None:
    pip = venv / "bin/pip"
    if not pip.exists():
        subprocess.run([sys.executable, "-m", "venv", venv], check=True)
    options = ["--quiet", "--disable-pip-version-check", "--no-compile"]
    subprocess.run([pip, "install", *options, requirement], check=True)


class DebianPackage:
    """A package that runs from `root`, together with its dependencies."""

    def __init__(self, work: Path, name: str) -> None:
        self.name = name
        self.downloads = work / name / "debs"
        self.root = work / name / "root"

    def unpack(self, *extras: str) -> None:
        done = self.root / "unpacked"
        if done.exists():
            return
        self.downloads.mkdir(parents=True, exist_ok=True)
        names = _with_dependencies(self.name, *extras)
        subprocess.run(["apt-get", "-qq", "download", *names], cwd=self.downloads, check=True)
        for deb in self.downloads.glob("*.deb"):
            subprocess.run(["dpkg-deb", "--extract", deb, self.root], check=True)
        done.touch()

    def libraries(self) -> Path:
        return next(self.root.glob("usr/lib/*-linux-gnu"))

    def version(self) -> str:
        deb = next(self.downloads.glob(f"{self.name}_*"))
        return deb.name.split("_")[1].split("-")[0]


def _with_dependencies(*names: str) -> set[str]:
    plan = subprocess.check_output(
        ["apt-get", "--simulate", "--no-install-recommends", "install", *names], text=True
    )
    tree = subprocess.check_output(
        ["apt-cache", "depends", "--recurse", "--important", *names], text=True
    )
    missing = re.findall(r"^Inst (\S+)", plan, re.MULTILINE)
    # Erlang looks for its libraries under one root, so it cannot use those of the system.
    erlang = re.findall(r"^erlang-\S+", tree, re.MULTILINE)
    return {*names, *missing, *erlang}
