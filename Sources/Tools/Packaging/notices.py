"""Writes the versions and licence notices of what a package carries.

As a program, `notices.py BINARY DIRECTORY` writes those of what is linked into the binary.
"""

import json
import shutil
import subprocess
import sys
from collections.abc import Collection, Iterable
from pathlib import Path

import sources

ROOT: Path = Path(__file__).resolve().parents[3]
FIELDS: str = "${Package}\t${Version}\t${source:Package} ${source:Version}\t${Built-Using}\n"


def add_versions(directory: Path, lines: Iterable[str]) -> None:
    with (directory / "VERSIONS").open("a") as file:
        file.writelines(f"{line}\n" for line in lines)


def add_debian(directory: Path, packages: Collection[str]) -> None:
    """Debian's copyright files refer to the common licences."""
    shutil.copytree("/usr/share/common-licenses", directory / "common-licenses", dirs_exist_ok=True)
    query: list[str] = ["dpkg-query", "-W", "-f", FIELDS, *sorted(packages)]
    for line in subprocess.check_output(query, text=True).splitlines():
        name, version, source, inside = line.split("\t")
        shutil.copy(f"/usr/share/doc/{name}/copyright", directory / f"{name}.copyright")
        add_versions(directory, [f"{name} {version} (Debian's source package {source})"])
        add_versions(directory, [f"    built with {each}" for each in inside.split(", ") if each])
    for file in sources.copyrights(sources.go_libraries(packages)):
        shutil.copy(file, directory)


def swift_workspace() -> Path:
    """A build directory in which the package manager has checked out the dependencies."""
    if not any(ROOT.glob(".build*/workspace-state.json")):
        subprocess.check_call(["swift", "package", "resolve"], cwd=ROOT, stdout=sys.stderr)
    return min(ROOT.glob(".build*/workspace-state.json")).parent


def add_linked(binary: Path, directory: Path) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    workspace: Path = swift_workspace()
    state: str = (workspace / "workspace-state.json").read_text()
    for dependency in json.loads(state)["object"]["dependencies"]:
        name: str = dependency["subpath"]
        for pattern in ("LICENSE*", "NOTICE*"):
            for file in (workspace / "checkouts" / name).glob(pattern):
                shutil.copyfile(file, directory / f"{name}.{file.name}")
        add_versions(directory, [f"{name} {dependency['state']['checkoutState']['version']}"])
    comments: str = subprocess.check_output(["readelf", "-p", ".comment", binary], text=True)
    compiler: str = next((line for line in comments.splitlines() if "swiftlang" in line), "]")
    add_versions(
        directory,
        [
            "Swift's runtime, Dispatch and Foundation (Apache-2.0 with the Runtime Library Exception,"
            " as in swift-argument-parser.LICENSE.txt)",
            f"    of the toolchain with {compiler.split(']', 1)[1].strip()}",
        ],
    )
    add_debian(directory, ["libre2-dev"])


if __name__ == "__main__":
    add_linked(Path(sys.argv[1]), Path(sys.argv[2]))
