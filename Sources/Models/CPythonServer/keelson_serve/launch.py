"""Starts the server in the revision's environment.

Where the Model has no lock yet, the first pod looks for one that loads it.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from . import bundle, bytecode, devices, settings
from .environment import Installer
from .errors import LOAD_FAILED, REFUSED, Refusal, fail
from .requirements import PYTHONS, Requirements, first

# The keys of the Secret python-index have it, so that the model's own code does not get them.
INDEX_PREFIX = "KEELSON_INDEX_"


def check_bytecode(needs: Requirements, python: str) -> None:
    """`python` is empty if the model names no release."""
    if needs.runs_on and (
        python not in needs.runs_on
        and python in PYTHONS
        or not python
        and needs.runs_on & bytecode.EARLY
    ):
        fail(
            f"the model holds functions as bytecode of Python {' or '.join(sorted(needs.runs_on))}"
            + (f", which Python {python} cannot run" if python else ", and does not record which")
            + ". Name the release that saved it in a .python-version file beside it, or in the"
            " Model's spec.python.version",
            REFUSED,
        )


def deployment_mark() -> str:
    """A line of the lock for what a deployment adds to its Model's requirements; empty if it adds
    nothing."""
    added = [
        os.environ.get("MODEL_REQUIREMENTS"),
        os.environ.get("MODEL_PYTHON"),
        "KEELSON_GPUS" in os.environ,
    ]
    return (
        f"# deployment {hashlib.sha256(repr(added).encode()).hexdigest()[:24]}\n"
        if any(added)
        else ""
    )


def lock_of_model(needs: Requirements) -> str:
    """Empty if the Model has none, or if it was resolved without what this deployment adds."""
    lock: str = needs.spec.get("lock", "")
    digest = first(r"^# requirements (\S+)", lock)
    is_overridden = digest or os.environ.keys() & {"MODEL_REQUIREMENTS", "MODEL_PYTHON"}
    if lock and is_overridden and deployment_mark() not in lock:
        # An earlier release wrote no mark.
        if (
            digest
            == Requirements(Path(os.environ["MODEL_PATH"]), os.environ["KEELSON_FORMAT"]).digest
        ):
            return lock
        os.environ["KEELSON_WARNINGS"] = (
            "the Model's lock is not used, because it lacks this deployment's GPUs,"
            " MODEL_REQUIREMENTS or MODEL_PYTHON\n"
        )
        return ""
    return (
        lock
        if not lock or first(r"^# python (\S+)", lock) == needs.spec["version"]
        else f"# python {needs.spec['version']}\n{lock}"
    )


def pythons(installer: Installer) -> list[str]:
    runs_on = installer.needs.runs_on
    # Bytecode says more than a range of releases does.
    if runs_on and not installer.needs.python[:1].isdigit():
        check_bytecode(installer.needs, "")
        python = next(
            python for python in ["{}.{}".format(*sys.version_info), *PYTHONS] if python in runs_on
        )
        try:
            return [installer.version_of(python)]
        except Refusal as error:
            raise Refusal(f"the pickle holds functions as bytecode, so {error}") from None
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
        for slim in (
            (True, False)
            if needs.lines(True) != needs.lines(False) and "KEELSON_GPUS" not in os.environ
            else (False,)
        ):
            try:
                lock = installer.resolve(python, slim)
            except Refusal as error:
                saved = "".join(
                    f"\nThe model was saved with {name} {version}."
                    for name, version in needs.saved.items()
                )
                saved += (
                    f"\nIt holds bytecode of Python {python}, so it needs that release and packages"
                    " for it."
                    if needs.runs_on
                    else ""
                )
                problem = (
                    f"cannot resolve the model's packages for Python {python}:\n{error}{saved}"
                )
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
    with installer.step("choosing the versions of the model's packages"):
        newest, python, slim = newest_lock(installer)
    # A library alone works best with the packages of its time. The user's code was more likely
    # written for today's.
    if installer.needs.has_own_code:
        yield newest
    with contextlib.suppress(Refusal):
        if date := installer.release_date(newest, python):
            yield installer.resolve(python, slim, date)
    yield newest


def prepare(installer: Installer, lock: str) -> tuple[list[str], dict[str, str], int]:
    needs, release = installer.needs, first(r"^# python (\S+)", lock)
    check_bytecode(needs, release)
    python, use = installer.install(lock)
    os.set_inheritable(use, True)
    variables = {
        "MLFLOW_DISABLE_TELEMETRY": "true",
        "USER": "model",
        "PYTHONUTF8": "1",
        **os.environ,
        "KEELSON_LOCK": lock,
        "KEELSON_OVERRIDES": "; ".join(installer.needs.overrides),
        "PYTHONPATH": str(Path(__file__).parent.parent),
        "PATH": f"{python.parent}:{os.environ.get('PATH', os.defpath)}",
    }
    if not needs.needs_that_python and needs.python not in ("", release):
        warning = (
            f"the model was saved with Python {needs.python}, which is not available; it runs on"
            f" {release}"
        )
        variables["KEELSON_WARNINGS"] = variables.get("KEELSON_WARNINGS", "") + warning
    return [str(python), "-u", "-m", "keelson_serve.server"], variables, use


def main(cache: Path, of_node: dict[str, str]) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    is_bundling = sys.argv[1:] == ["--bundle"]
    lock, previous = os.environ.pop("KEELSON_LOCK", ""), os.environ.pop("KEELSON_PREVIOUS_LOCK", "")
    index = {
        name[len(INDEX_PREFIX) :]: os.environ.pop(name).strip()
        for name in list(os.environ)
        if name.startswith(INDEX_PREFIX)
    }
    try:
        settings.check([] if is_bundling else sys.argv[1:])
        devices.check_format(os.environ["KEELSON_FORMAT"])
        if "MODEL_PATH" not in os.environ:
            raise Refusal("this runtime needs a model: give spec.model a name or a uri")
        needs = Requirements(
            Path(os.environ["MODEL_PATH"]),
            os.environ["KEELSON_FORMAT"],
            settings.document("PYTHON"),
        )
        # pandas converts a column that is stated to be a datetime.
        documents = ("KEELSON_EXAMPLE_", "KEELSON_SCHEMA_", "KEELSON_CONTRACT_")
        if '"type":"datetime"' in "".join(
            os.environ[name] for name in sorted(os.environ) if name.startswith(documents)
        ):
            needs.packages.add("pandas")
    except (Refusal, OSError) as error:
        fail(str(error), REFUSED)
    try:
        with tempfile.TemporaryDirectory(dir=cache) as scratch:
            installer = Installer(cache, Path(scratch), needs, {**of_node, **index, **os.environ})
            if is_bundling:
                return bundle.write(installer)
            lock = lock or lock_of_model(needs)
            if not lock:
                sys.exit(try_each(installer, previous))
            command, variables, _ = prepare(installer, lock)
        os.execve(command[0], command, variables)
    except (Refusal, OSError) as error:
        fail(str(error))


def try_each(installer: Installer, previous: str) -> int:
    """Returns the exit code of the first server that has loaded the model, or of the last that has
    not."""
    tried: set[str] = set()
    code = 0
    try:
        for lock in candidates(installer, previous):
            if lock in tried:
                continue
            command, variables, use = prepare(
                installer, lock if deployment_mark() in lock else lock + deployment_mark()
            )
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
