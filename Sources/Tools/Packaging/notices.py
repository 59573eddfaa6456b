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
from sysroot import ROOT, Sysroot, run


def add_versions(directory: Path, lines: Iterable[str]) -> None:
    with (directory / "VERSIONS").open("a") as file:
        file.writelines(f"{line}\n" for line in lines)


def add_debian(directory: Path, root: Sysroot, packages: Collection[str]) -> None:
    for name in sorted(packages):
        fields: dict[str, str] = root.packages[name]
        shutil.copy(root.path / f"usr/share/doc/{name}/copyright", directory / f"{name}.copyright")
        add_versions(directory, [f"{name} {fields['Version']} (Debian's source package {fields.get('Source', name)})"])
        add_versions(directory, [f"    built with {each}" for each in sources.built_with(fields)])
    for file in sources.copyrights(root, sources.go_libraries(root, packages)):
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
    compiler: str = next((line for line in comments.splitlines() if "clang version" in line), "]")
    add_versions(
        directory,
        [
            "Swift's runtime, Dispatch and Foundation (Apache-2.0 with the Runtime Library Exception,"
            " as in swift-argument-parser.LICENSE.txt)",
            f"    of the toolchain with {compiler.split(']', 1)[1].strip()}",
        ],
    )
    # Debian's copyright files refer to them.
    shutil.copytree("/usr/share/common-licenses", directory / "common-licenses", dirs_exist_ok=True)
    if "[libre2" not in run("readelf", "-d", binary):
        shutil.copy("/usr/share/doc/libre2-dev/copyright", directory / "libre2-dev.copyright")
        add_versions(directory, [run("dpkg-query", "-W", "-f", "${Package} ${Version}", "libre2-dev")])


if __name__ == "__main__":
    add_linked(Path(sys.argv[1]), Path(sys.argv[2]))
