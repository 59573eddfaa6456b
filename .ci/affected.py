"""Prints the test modules that the arguments name, or without any those that the working tree's changes can affect.

An argument is a module or a subject. A module of the level `integration` drives the binary, and is chosen only if
a file of its own subject has changed, since nearly every change reaches the binary.
"""

import re
import subprocess
import sys
from pathlib import Path

import suite_table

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


def named(manifest: str, words: list[str]) -> list[str]:
    """A subject leaves out its end-to-end module, except for the CLI's."""
    return [
        name
        for subject, name, kind, _ in MODULE.findall(manifest)
        if name in words or (subject in words and (kind == "tests" or (kind, subject) == ("endToEndTests", "cli")))
    ]


def main(words: list[str]) -> None:
    manifest: str = Path("Package.swift").read_text()
    table: list[suite_table.Suite] = suite_table.parse(Path("Tests/suites.txt").read_text())
    slow: set[str] = {name for suite in table if suite.level == "integration" for name in suite.swift_names}
    modules: list[str] = named(manifest, words) if words else affected(manifest, changed_paths(), slow)
    if not modules:
        sys.exit(f"error: no test module or subject is named {' '.join(words)}")
    print(*modules)


if __name__ == "__main__":
    main(sys.argv[1:])
