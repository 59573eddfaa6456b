"""Debian's releases, from the mirror that this machine's apt uses.

As a program, `debian.py CODENAME PACKAGE DIRECTORY` unpacks one package of any release, and
`debian.py CODENAME SOURCE_PACKAGE FILE PATTERN` takes one file out of a source package.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

CODENAMES: dict[str, str] = {"11": "bullseye", "12": "bookworm", "13": "trixie"}
KEYRING: Path = Path("/usr/share/keyrings/debian-archive-keyring.gpg")


def mirror() -> str:
    """The first of apt's sources that is Debian's main archive."""
    query: list[str] = ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian"]
    found: list[str] = subprocess.check_output(query, text=True).split()
    if not found and os.geteuid() == 0:
        subprocess.check_call(["apt-get", "-qq", "update"])
        found = subprocess.check_output(query, text=True).split()
    if not found:
        raise SystemExit("apt knows no Debian mirror: run apt-get update")
    return found[0]


def source(codename: str) -> str:
    return f"deb [signed-by={KEYRING}] {mirror()} {codename} main"


def private_apt(work: Path, line: str) -> list[str]:
    """An apt-get with one source, which leaves the machine's sources and lists as they are."""
    (work / "sources.list").write_text(line + "\n")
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
    return apt


def unpack(codename: str, package: str, directory: Path) -> None:
    with tempfile.TemporaryDirectory(dir=directory.parent) as name:
        work: Path = Path(name)
        apt: list[str] = private_apt(work, source(codename))
        subprocess.check_call([*apt, "download", package], cwd=work)
        subprocess.check_call(["dpkg-deb", "-x", next(work.glob("*.deb")), work / "files"])
        (work / "files").rename(directory)


def extract(codename: str, package: str, file: Path, pattern: str) -> None:
    with tempfile.TemporaryDirectory(dir=file.parent) as name:
        work: Path = Path(name)
        apt: list[str] = private_apt(work, source(codename).replace("deb ", "deb-src ", 1))
        # apt-get source would also fetch the packaging, which is not needed.
        uris: str = subprocess.check_output(
            [*apt, "source", "--only-source", "--print-uris", package], cwd=work, text=True
        )
        uri, base, _, digest = next(
            line.split() for line in uris.splitlines() if ".orig.tar." in line and ".asc" not in line
        )
        archive: Path = work / base
        subprocess.check_call(
            ["/usr/lib/apt/apt-helper", *apt[1:], "download-file", uri.strip("'"), archive, digest]
        )
        file.write_bytes(subprocess.check_output(["tar", "-xOf", archive, "--wildcards", pattern]))


if __name__ == "__main__":
    if len(sys.argv) > 4:
        extract(sys.argv[1], sys.argv[2], Path(sys.argv[3]).resolve(), sys.argv[4])
    else:
        unpack(sys.argv[1], sys.argv[2], Path(sys.argv[3]).resolve())
