"""Installs a lock into a cached virtual environment."""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import platform
import re
import shutil
import time
from pathlib import Path
from typing import Callable

from .errors import Refusal
from .package_tools import lock_file, locked
from .requirements import first
from .resolver import Resolver, address

UNUSED_SECONDS_MAX = 30 * 86400
ENVIRONMENTS_MAX = 20


def pins_of(lock: str) -> dict[str, list[str]]:
    """By the comment that says where they are from: `default URL`, `index URL`, `links URL`, or
    nothing."""
    groups: dict[str, list[str]] = {}
    for line in re.sub(r"\s*\\\r?\n\s*", " ", lock).splitlines():
        pin, _, comment = (" " + line).partition(" #")
        if pin.strip():
            groups.setdefault(first(r"^ ((?:default|index|links) \S+)", comment), []).append(
                pin.strip()
            )
    return groups


class Installer(Resolver):
    def ways(self, origin: str) -> list[list[str]]:
        """uv's options for each place at which to look for locked packages.

        Their hashes make any mirror as good as their origin.
        """
        kind, _, url = origin.partition(" ")
        own = [["--no-index"]] if self.needs.wheels and "--no-index" not in self.sources else []
        if (
            not url.startswith("http")
            or "--no-index" in self.sources
            and kind != "links"
            or url == address(self.default_index)
        ):
            return [*own, []]
        # The lock has no credentials. They are in the URLs of the settings, or under an index's
        # name.
        given = next((other for other in self.named_urls if address(other) == url), url)
        given = re.sub(r"\$\{(\w+)\}", lambda variable: self.variables.get(variable[1], ""), given)
        name = next(
            (
                first(r"^name\s*=\s*.([\w.-]+)", part)
                for part in self.needs.project.split("[[tool.uv.index]]")[1:]
                if url in part
            ),
            "",
        )
        named = (
            ["--find-links=" + given]
            if kind == "links"
            else [f"--index={name}={given}" if name else "--index=" + given]
        )
        if mirror := [
            page
            for page in self.torch_pages
            if kind == "links"
            and page.split("/")[-2] == url.split("/")[-1]
            and "://" in self.variables.get("TORCH_CPU_INDEX", "")
        ]:
            own.append(["--find-links=" + mirror[0]])
        return [*own, [], named] if kind == "default" else [*own, named, []]

    def fetch(self, lock: str, attempt: Callable[[str, list[str]], object]) -> None:
        """Calls `attempt` with a requirements file and a way, for the packages of each origin,
        until it succeeds."""
        for origin, pins in pins_of(lock).items():
            problems = []
            for way in self.ways(origin):
                try:
                    attempt(self.write("pins.txt", pins if way else self.needs.options + pins), way)
                    break
                except Refusal as error:
                    problems += [] if way == ["--no-index"] else [error]
            else:
                raise problems[0]

    def install(self, lock: str) -> tuple[Path, int]:
        """Returns the environment's Python, and a descriptor that keeps the environment from
        eviction while it is open."""
        python = self.interpreter(first(r"^# python (\S+)", lock))
        pins = [pin for group in pins_of(lock).values() for pin in group]
        facts = [
            pins,
            os.path.realpath(python),
            platform.machine(),
            os.confstr("CS_GNU_LIBC_VERSION"),
        ]
        home = self.cache / hashlib.sha256(repr(facts).encode()).hexdigest()[:24]
        use = lock_file(home.with_suffix(".use"), fcntl.LOCK_SH)
        os.utime(use)
        with locked(home.with_suffix(".install")):
            if (home / "complete").exists():
                print("using the cached environment", home.name, flush=True)
                return home / "bin/python", use
            self.evict()
            # If a power cut ended an earlier attempt, files in uv's own cache may be incomplete.
            options = [*self.sources, "--no-cache"] if home.exists() else self.sources
            shutil.rmtree(home, ignore_errors=True)
            print("creating the environment", home.name, flush=True)
            try:
                with self.step(f"downloading and installing {len(pins)} packages"):
                    self.uv("venv", "--quiet", "--no-project", "--python", python, str(home))
                    self.fetch(
                        lock,
                        lambda file, way: self.uv(
                            "pip",
                            "install",
                            "--quiet",
                            "--no-deps",
                            "--python",
                            str(home / "bin/python"),
                            *options,
                            *way,
                            "-r",
                            "-",
                            given=Path(file).read_text(),
                        ),
                    )
            except Refusal as error:
                shutil.rmtree(home, ignore_errors=True)
                raise Refusal(f"cannot install the model's packages:\n{error}") from None
            self.complete(home)
        return home / "bin/python", use

    def evict(self) -> None:
        marks = [mark for mark in self.cache.glob("*.use") if mark.with_suffix("").exists()]
        for index, mark in enumerate(sorted(marks, key=os.path.getmtime, reverse=True)):
            if (
                index < ENVIRONMENTS_MAX
                and time.time() - os.path.getmtime(mark) < UNUSED_SECONDS_MAX
            ):
                continue
            with contextlib.suppress(BlockingIOError), locked(mark, fcntl.LOCK_EX | fcntl.LOCK_NB):
                (mark.with_suffix("") / "complete").unlink(missing_ok=True)
                shutil.rmtree(mark.with_suffix(""), ignore_errors=True)
                # The other environments have hard links to their files.
                self.uv("cache", "clean", "--cache-dir", str(self.cache / "wheels"))
