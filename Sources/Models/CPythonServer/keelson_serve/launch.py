"""Starts the server in the revision's environment. A revision's first pod has no lock yet, and looks for one that loads the model."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from .environment import Installer
from .errors import LOAD_FAILED, Refusal, fail
from .requirements import Requirements, first

PYTHONS = ("3.12", "3.11", "3.13", "3.10", "3.14", "3.9")
# The keys of the Secret python-index have it, so that the model's own code does not get them.
INDEX_PREFIX = "KEELSON_INDEX_"


def pythons(installer: Installer) -> list[str]:
    if installer.needs.python:
        try:
            return [installer.version_of(installer.needs.python)]
        except Refusal:
            if installer.needs.needs_that_python:
                raise
    return list(dict.fromkeys(["{}.{}".format(*sys.version_info), *PYTHONS]))


def newest_lock(installer: Installer) -> tuple[str, str, bool]:
    needs, problems = installer.needs, []
    for python in pythons(installer):
        for slim in (True, False) if needs.lines(True) != needs.lines(False) and "KEELSON_GPUS" not in os.environ else (False,):
            try:
                lock = installer.resolve(python, slim)
            except Refusal as error:
                saved = "".join(f"\nThe model was saved with {name} {version}." for name, version in needs.saved.items())
                problem = f"cannot resolve the model's packages for Python {python}:\n{error}{saved}"
                if "No solution found" not in problem:
                    raise Refusal(problem) from None
                problems += [] if slim else [problem]
                continue
            try:
                installer.interpreter(python)
                return lock, python, slim
            except Refusal as error:
                problems.insert(0, str(error))
    raise Refusal(problems[0])


def candidates(installer: Installer, previous: str) -> Iterator[str]:
    if first(r"^# requirements (\S+)", previous) == installer.needs.digest:
        yield previous
    newest, python, slim = newest_lock(installer)
    # A library alone works best with the packages of its time. The user's code was more likely written for today's.
    if installer.needs.has_own_code:
        yield newest
    with contextlib.suppress(Refusal):
        if date := installer.release_date(newest, python):
            yield installer.resolve(python, slim, date)
    yield newest


def prepare(installer: Installer, lock: str) -> tuple[list[str], dict[str, str], int]:
    python, use = installer.install(lock)
    os.set_inheritable(use, True)
    variables = {
        "MLFLOW_DISABLE_TELEMETRY": "true", "USER": "model", "PYTHONUTF8": "1", **os.environ, "KEELSON_LOCK": lock,
        "KEELSON_OVERRIDES": "; ".join(installer.needs.overrides), "PYTHONPATH": str(Path(__file__).parent.parent),
        "PATH": f"{python.parent}:{os.environ.get('PATH', os.defpath)}"}
    if not installer.needs.needs_that_python:
        variables["KEELSON_SAVED_PYTHON"] = installer.needs.python
    return [str(python), "-u", "-m", "keelson_serve.server"], variables, use


def main(cache: Path, of_node: dict[str, str]) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    if unused := sys.argv[1:]:
        fail(f"this runtime takes no arguments, but got {' '.join(unused)}")
    lock, previous = os.environ.pop("KEELSON_LOCK", ""), os.environ.pop("KEELSON_PREVIOUS_LOCK", "")
    index = {name[len(INDEX_PREFIX):]: os.environ.pop(name).strip() for name in list(os.environ) if name.startswith(INDEX_PREFIX)}
    try:
        if "MODEL_PATH" not in os.environ:
            raise Refusal("this runtime needs a model: give spec.model a name or a uri")
        needs = Requirements(Path(os.environ["MODEL_PATH"]), os.environ["KEELSON_FORMAT"])
        with tempfile.TemporaryDirectory(dir=cache) as scratch:
            installer = Installer(cache, Path(scratch), needs, {**of_node, **index, **os.environ})
            if not lock:
                sys.exit(try_each(installer, previous))
            command, variables, _ = prepare(installer, lock)
        os.execve(command[0], command, variables)
    except (Refusal, OSError) as error:
        fail(str(error))


def try_each(installer: Installer, previous: str) -> int:
    """Returns the exit code of the first server that has loaded the model, or of the last that has not."""
    tried: set[str] = set()
    code = 0
    try:
        for lock in candidates(installer, previous):
            if lock in tried:
                continue
            command, variables, use = prepare(installer, lock)
            tried.add(lock)
            server = subprocess.Popen(command, env=variables, pass_fds=[use])
            before = signal.signal(signal.SIGTERM, lambda *_: server.terminate())
            code = server.wait()
            signal.signal(signal.SIGTERM, before)
            os.close(use)
            if code != LOAD_FAILED:
                break
    except Refusal:
        # Why the model did not load matters more than why there was no other environment to try.
        if not tried:
            raise
    return code if code >= 0 else 128 - code
