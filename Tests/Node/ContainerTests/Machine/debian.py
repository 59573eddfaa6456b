"""Debian's releases, from the mirror that this machine's apt uses.

As a program, `debian.py CODENAME PACKAGE DIRECTORY` unpacks one package of any release.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

CODENAMES: dict[str, str] = {"12": "bookworm", "13": "trixie"}
KEYRING: Path = Path("/usr/share/keyrings/debian-archive-keyring.gpg")


def mirror() -> str:
    """The first of apt's sources that is Debian's main archive."""
    found: list[str] = subprocess.check_output(
        ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"], text=True
    ).split()
    if not found:
        raise SystemExit("apt knows no Debian mirror: run apt-get update")
    return found[0]


def source(codename: str) -> str:
    return f"deb [signed-by={KEYRING}] {mirror()} {codename} main"


def unpack(codename: str, package: str, directory: Path) -> None:
    """Leaves the machine's own sources and lists of packages as they are."""
    with tempfile.TemporaryDirectory(dir=directory.parent) as name:
        work: Path = Path(name)
        (work / "sources.list").write_text(source(codename) + "\n")
        (work / "lists/partial").mkdir(parents=True)
        apt: list[str] = ["apt-get", "-qq"]
        for option in (
            f"Dir::Etc::SourceList={work}/sources.list",
            "Dir::Etc::SourceParts=/nonexistent",
            f"Dir::State::Lists={work}/lists",
            "Dir::State::status=/dev/null",
            f"Dir::Cache={work}",
            "Acquire::Languages=none",
            "APT::Sandbox::User=root",
        ):
            apt += ["-o", option]
        subprocess.check_call([*apt, "update", "--error-on=any"])
        subprocess.check_call([*apt, "download", package], cwd=work)
        subprocess.check_call(["dpkg-deb", "-x", next(work.glob("*.deb")), work / "files"])
        (work / "files").rename(directory)


if __name__ == "__main__":
    unpack(sys.argv[1], sys.argv[2], Path(sys.argv[3]).resolve())
