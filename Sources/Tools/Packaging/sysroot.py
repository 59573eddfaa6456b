"""Packages of Debian unstable for any architecture, unpacked but not installed."""

import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[3]
KEYRING: Path = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
MACHINES: dict[str, str] = {"amd64": "x86_64", "arm64": "aarch64"}


def run(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, env=os.environ | {"LC_ALL": "C"})


def native() -> str:
    return run("dpkg", "--print-architecture").strip()


def mirror() -> str:
    """The first of apt's sources that is Debian's main archive."""
    query: list[str] = ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"]
    found: list[str] = run(*query).split()
    if not found and os.geteuid() == 0:
        run("apt-get", "-qq", "update")
        found = run(*query).split()
    if not found:
        raise SystemExit("apt knows no Debian mirror: run apt-get update")
    return found[0]


def source(codename: str) -> str:
    return f"deb [signed-by={KEYRING}] {mirror()} {codename} main"


def private_apt(work: Path, line: str, architecture: str) -> list[str]:
    """An apt-get with one source, which leaves the machine's sources and lists as they are."""
    for directory in ("lists", "archives"):
        (work / directory / "partial").mkdir(parents=True, exist_ok=True)
    (work / "sources.list").write_text(line + "\n")
    options: list[str] = [
        *(f"Dir::Etc::SourceList={work}/sources.list", "Dir::Etc::SourceParts=/nonexistent"),
        *(f"Dir::State={work}", "Dir::State::status=/dev/null", f"Dir::Cache={work}"),
        *(f"APT::Architecture={architecture}", f"APT::Architectures={architecture}"),
        *("Acquire::Languages=none", "APT::Sandbox::User=root", "Debug::NoLocking=1"),
    ]
    return ["apt-get", "-qq", *(f"-o{option}" for option in options)]


class Sysroot:
    """The newest versions of some packages and of all that they depend on, kept in .build/tools."""

    def __init__(self, name: str, architecture: str, packages: Iterable[str]) -> None:
        if architecture not in MACHINES:
            raise SystemExit(f"error: the architecture must be {' or '.join(MACHINES)}, not {architecture}")
        self.architecture: str = architecture
        self.triple: str = f"{MACHINES[architecture]}-linux-gnu"
        self.work: Path = (ROOT / f".build/tools/sysroots/{name}-{architecture}").resolve()
        self.path: Path = self.work / "root"
        self.libraries: Path = self.path / "usr/lib" / self.triple
        self.apt: list[str] = private_apt(self.work, source("sid"), architecture)
        index: Path = self.work / "index.json"
        if subprocess.call([*self.apt, "update", "--error-on=any"]):
            if not index.exists():
                raise SystemExit("error: Debian's mirror cannot be reached")
            print("warning: Debian's mirror cannot be reached; using the packages of the last run", file=sys.stderr)
        install: list[str] = [*self.apt, "install", "--download-only", "--no-install-recommends", *packages]
        wanted: list[str] = sorted(re.findall(r"^Inst (\S+ \S+)", run(*install, "--simulate", "--no-download-only"), re.MULTILINE))
        if not index.exists() or json.loads(index.read_text())["wanted"] != wanted:
            for stale in self.work.glob("archives/*.deb"):
                stale.unlink()
            run(*install)
            index.unlink(missing_ok=True)
            index.write_text(json.dumps({"wanted": wanted, "packages": self.unpack()}))
        # By package, the fields of its control file, and `Files`.
        self.packages: dict[str, dict[str, str]] = json.loads(index.read_text())["packages"]

    def unpack(self) -> dict[str, dict[str, str]]:
        run("rm", "-rf", "--one-file-system", self.path)
        packages: dict[str, dict[str, str]] = {}
        for archive in sorted(self.work.glob("archives/*.deb")):
            fields: dict[str, str] = dict(re.findall(r"^(\S+): (.*)", run("dpkg-deb", "-f", archive), re.MULTILINE))
            packages[fields["Package"]] = fields | {"Files": run("dpkg-deb", "-X", archive, self.path)}
            archive.unlink()
        for name in ("bin", "lib", "lib64", "sbin"):
            if not os.path.lexists(self.path / name):
                (self.path / name).symlink_to(f"usr/{name}")
        # No link may lead to a file of this machine.
        for name in run("find", self.path, "-lname", "/*").splitlines():
            target: str = os.path.relpath(f"{self.path}{os.readlink(name)}", os.path.dirname(name))
            os.unlink(name)
            os.symlink(target, name)
        return packages

    def owners(self, files: Iterable[Path]) -> set[str]:
        names: set[str] = {f"./{each.relative_to(self.path)}" for each in files if each.is_relative_to(self.path)}
        return {name for name, fields in self.packages.items() if not names.isdisjoint(fields["Files"].splitlines())}

    def emulator(self) -> list[str]:
        """What runs its programs on this machine."""
        if self.architecture == native():
            return []
        if path := shutil.which(f"qemu-{MACHINES[self.architecture]}-static"):
            return [path]
        raise SystemExit(f"error: to run programs for {self.architecture}, install the package qemu-user-static")
