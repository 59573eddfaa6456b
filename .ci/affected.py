"""Prints the test modules that the working tree's changes can affect.

The arguments are the slow modules, which drive the binary. One of those is chosen only if a file of
its own subject has changed, since nearly every change reaches the binary.
"""

import re
import subprocess
import sys
from pathlib import Path

MODULE: re.Pattern[str] = re.compile(r'module\(\s*\.(\w+),\s*"(\w+)",\s*\.(\w+)(?:,\s*"([^"]*)")?')


def changed_paths() -> list[str]:
    command: list[str] = ["git", "status", "--porcelain", "--no-renames", "--untracked-files=all", "-z"]
    return [entry[3:] for entry in subprocess.check_output(command, text=True).split("\0") if entry]


def affected(manifest: str, paths: list[str], slow: set[str]) -> list[str]:
    modules: list[tuple[str, str, str, str]] = MODULE.findall(manifest)
    parts: list[list[str]] = [path.split("/") for path in paths if re.match("(Sources|Tests)/.*/", path)]
    subjects: set[str] = {part[1].lower() for part in parts if not part[-1].endswith(".md")}
    reached: set[str] = {part[2] for part in parts} | {"TidyTests"}
    # Every test module imports these three without naming them.
    if "Package.swift" in paths or reached & {"CDescriptors", "TestSupport", "TestThreads"}:
        reached |= {name for _, name, _, _ in modules}
    while users := {name for _, name, _, imports in modules if reached & set(imports.split())} - reached:
        reached |= users
    return sorted(
        name
        for subject, name, kind, _ in modules
        if kind in ("tests", "endToEndTests") and (subject in subjects if name in slow else name in reached)
    )


if __name__ == "__main__":
    print(*affected(Path("Package.swift").read_text(), changed_paths(), set(sys.argv[1:])))
