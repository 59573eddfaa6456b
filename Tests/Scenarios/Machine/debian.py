"""Debian's releases, from the mirror that this machine's apt uses.

As a program, `debian.py CODENAME PACKAGE DIRECTORY` unpacks one package of any release, with its dependencies
if a plus follows its name, and
`debian.py CODENAME SOURCE_PACKAGE FILE PATTERN` takes one file out of a source package.
With a PATTERN that ends in a slash, it takes a directory.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "Sources/Tools/Packaging"))
import sysroot
from sysroot import source

CODENAMES: dict[str, str] = {"11": "bullseye", "12": "bookworm", "13": "trixie"}


def private_apt(work: Path, line: str) -> list[str]:
    apt: list[str] = sysroot.private_apt(work, line, sysroot.native())
    subprocess.check_call([*apt, "update", "--error-on=any"])
    return apt


def unpack(codename: str, package: str, directory: Path) -> None:
    with tempfile.TemporaryDirectory(dir=directory.parent) as name:
        work: Path = Path(name)
        apt: list[str] = private_apt(work, source(codename))
        if package.endswith("+"):
            subprocess.check_call([*apt, "install", "--download-only", "--no-install-recommends", package[:-1]])
        else:
            subprocess.check_call([*apt, "download", package], cwd=work)
        for archive in sorted(work.rglob("*.deb")):
            subprocess.check_call(["dpkg-deb", "-x", archive, work / "files"])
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
        if pattern.endswith("/"):
            subprocess.check_call(["tar", "-xf", archive, "--wildcards", pattern], cwd=work)
            next(work.glob(pattern)).rename(file)
        else:
            file.write_bytes(subprocess.check_output(["tar", "-xOf", archive, "--wildcards", pattern]))


if __name__ == "__main__":
    if len(sys.argv) > 4:
        extract(sys.argv[1], sys.argv[2], Path(sys.argv[3]).resolve(), sys.argv[4])
    else:
        unpack(sys.argv[1], sys.argv[2], Path(sys.argv[3]).resolve())
