"""The copyright files of Debian's source packages, from this machine's mirror.

Go programs carry their libraries inside, and no installed package has those libraries' notices.
As a program, `sources.py PACKAGE...` downloads those of these packages' libraries ahead of time.
"""

import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

CACHE: Path = Path(__file__).resolve().parents[3] / ".build/tools/notices"


def go_libraries(packages: Iterable[str]) -> set[str]:
    """The source packages inside those that are installed, and written in Go."""
    names: set[str] = {each.partition(":")[0] for each in packages}
    query: list[str] = ["dpkg-query", "-W", "-f", "${Package} ${Built-Using}\n"]
    return {
        source
        for line in subprocess.check_output(query, text=True).splitlines()
        if line.split()[0] in names and " golang-1." in line
        for source in re.findall(r"(\S+) \(= ", line)
    }


def smallest_packages() -> dict[str, str]:
    """For each source package, the smallest package that is built from it."""
    found: dict[str, tuple[int, str]] = {}
    for stanza in subprocess.check_output(["apt-cache", "dumpavail"], text=True).strip().split("\n\n"):
        fields: dict[str, str] = dict(re.findall(r"^(Package|Source|Size): (\S+)", stanza, re.MULTILINE))
        if "Package" in fields and "Size" in fields:
            source: str = fields.get("Source", fields["Package"])
            candidate: tuple[int, str] = (int(fields["Size"]), fields["Package"])
            found[source] = min(found.get(source, candidate), candidate)
    return {source: package for source, (_, package) in found.items()}


def copyrights(sources: set[str]) -> list[Path]:
    """A file for each, named after it. Those that are not in the cache are downloaded."""
    files: dict[str, Path] = {each: CACHE / f"{each}.copyright" for each in sorted(sources)}
    missing: list[str] = [each for each, file in files.items() if not file.exists()]
    if missing:
        CACHE.mkdir(parents=True, exist_ok=True)
        packages: dict[str, str] = smallest_packages()
        if unknown := [each for each in missing if each not in packages]:
            raise SystemExit(f"error: apt knows no package of {', '.join(unknown)}: run apt-get update")
        with tempfile.TemporaryDirectory(dir=CACHE) as directory:
            work: Path = Path(directory)
            apt: list[str] = ["apt-get", "-qq", "-oAPT::Sandbox::User=root", "-oAcquire::Retries=3"]
            if subprocess.call([*apt, "download", *(packages[each] for each in missing)], cwd=work):
                raise SystemExit("error: the licence notices of Go's libraries could not be downloaded")
            for each in missing:
                member: str = f"./usr/share/doc/{packages[each]}/copyright"
                archive: Path = next(work.glob(f"{packages[each]}_*.deb"))
                unpack: str = 'dpkg-deb --fsys-tarfile "$0" | tar -x "$1"'
                subprocess.check_call(["sh", "-c", unpack, archive, member], cwd=work)
                (work / member).replace(files[each])
    return list(files.values())


if __name__ == "__main__":
    copyrights(go_libraries(sys.argv[1:]))
