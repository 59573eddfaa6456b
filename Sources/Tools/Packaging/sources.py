"""The copyright files of Debian's source packages, from this machine's mirror.

Go programs carry their libraries inside, and no other package has those libraries' notices.
"""

import re
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

from sysroot import ROOT, Sysroot, run

CACHE: Path = ROOT / ".build/tools/notices"


def built_with(fields: dict[str, str]) -> list[str]:
    """The source packages inside a package, with their versions."""
    return sorted({each for name in ("Built-Using", "Static-Built-Using") for each in fields.get(name, "").split(", ") if each})


def go_libraries(root: Sysroot, packages: Iterable[str]) -> set[str]:
    """The source packages inside those that are written in Go."""
    lists: list[list[str]] = [[each.split()[0] for each in built_with(root.packages[name])] for name in packages]
    return {source for names in lists if any(each.startswith("golang-1.") for each in names) for source in names}


def smallest_packages(root: Sysroot) -> dict[str, str]:
    """For each source package, the smallest package that is built from it."""
    found: dict[str, tuple[int, str]] = {}
    names: set[str] = set()
    for stanza in run("apt-cache", *root.apt[2:], "dumpavail").strip().split("\n\n"):
        fields: dict[str, str] = dict(re.findall(r"^(Package|Source|Size): (\S+)", stanza, re.MULTILINE))
        if "Package" in fields and "Size" in fields:
            source: str = fields.get("Source", fields["Package"])
            candidate: tuple[int, str] = (int(fields["Size"]), fields["Package"])
            found[source] = min(found.get(source, candidate), candidate)
            names.add(fields["Package"])
    # A source that was renamed leaves a package of its old name.
    renamed: dict[str, str] = {each.removesuffix("-dev"): each for each in names if each.endswith("-dev")}
    return renamed | {source: package for source, (_, package) in found.items()}


def copyrights(root: Sysroot, sources: set[str]) -> list[Path]:
    """A file for each, named after it. Those that are not in the cache are downloaded."""
    files: dict[str, Path] = {each: CACHE / f"{each}.copyright" for each in sorted(sources)}
    missing: list[str] = [each for each, file in files.items() if not file.exists()]
    if missing:
        CACHE.mkdir(parents=True, exist_ok=True)
        packages: dict[str, str] = smallest_packages(root)
        if unknown := [each for each in missing if each not in packages]:
            raise SystemExit(f"error: apt knows no package of {', '.join(unknown)}")
        with tempfile.TemporaryDirectory(dir=CACHE) as directory:
            work: Path = Path(directory)
            if subprocess.call([*root.apt, "download", *(packages[each] for each in missing)], cwd=work):
                raise SystemExit("error: the licence notices of Go's libraries could not be downloaded")
            for each in missing:
                member: str = f"./usr/share/doc/{packages[each]}/copyright"
                archive: Path = next(work.glob(f"{packages[each]}_*.deb"))
                unpack: str = 'dpkg-deb --fsys-tarfile "$0" | tar -x "$1"'
                subprocess.check_call(["sh", "-c", unpack, archive, member], cwd=work)
                (work / member).replace(files[each])
    return list(files.values())
