"""Resolves requirements into a lock, and installs a lock into a cached virtual environment. uv does both."""

from __future__ import annotations

import configparser
import contextlib
import datetime
import fcntl
import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from .errors import Refusal
from .requirements import Requirements, first

UV = "uv>=0.13,<0.14"
# An environment variable, which carries a lock into its pods, holds 128 KiB.
LOCK_BYTES_MAX = 120_000
UNUSED_SECONDS_MAX = 30 * 86400
ENVIRONMENTS_MAX = 20
# They break each other across releases without saying so in their metadata.
STACK = ("numpy", "scipy", "pandas", "scikit-learn", "joblib", "setuptools")
# Building one of these takes longer than trying another Python.
COMPILED = ("numpy", "scipy", "pandas", "scikit-learn", "xgboost", "xgboost-cpu", "lightgbm", "pyarrow", "grpcio", "uvloop", "httptools", "orjson")
PIP_SETTINGS = {"index-url": "UV_INDEX_URL", "extra-index-url": "UV_EXTRA_INDEX_URL", "find-links": "UV_FIND_LINKS",
                "trusted-host": "UV_INSECURE_HOST", "cert": "SSL_CERT_FILE", "no-index": "PIP_NO_INDEX"}


def lock_file(path: Path, mode: int) -> int:
    file = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
    try:
        fcntl.flock(file, mode)
    except OSError:
        os.close(file)
        raise
    return file


@contextlib.contextmanager
def locked(path: Path, mode: int = fcntl.LOCK_EX) -> Iterator[None]:
    file = lock_file(path, mode)
    try:
        yield
    finally:
        os.close(file)


def with_pip_settings(variables: dict[str, str]) -> dict[str, str]:
    """uv does not read pip's variables and files."""
    files = configparser.RawConfigParser(strict=False)
    files.read(["/etc/pip.conf", os.path.expanduser("~/.config/pip/pip.conf"), variables.get("PIP_CONFIG_FILE", "")])
    result = dict(variables)
    for setting, name in PIP_SETTINGS.items():
        if value := variables.get("PIP_" + setting.upper().replace("-", "_")) or files.get("global", setting, fallback=""):
            result.setdefault(name, ("," if setting == "find-links" else " ").join(value.split()))
    return result


class Installer:
    def __init__(self, cache: Path, scratch: Path, needs: Requirements, variables: dict[str, str]) -> None:
        self.cache, self.scratch, self.needs = cache, scratch, needs
        self.variables = {"UV_CACHE_DIR": str(cache / "wheels"), "UV_PYTHON_INSTALL_DIR": str(cache / "interpreters"),
                          "UV_SYSTEM_CERTS": "1", "NO_COLOR": "1", "UV_NO_WRAP": "1", **with_pip_settings(variables)}
        if "CA_BUNDLE" in variables:
            self.variables["SSL_CERT_FILE"] = self.variables["PIP_CERT"] = self.write("ca.crt", [variables["CA_BUNDLE"]])
        links = [*self.variables.pop("UV_FIND_LINKS", "").split(","), *sorted({str(file.parent) for file in needs.wheels})]
        self.sources = ["--find-links=" + link for link in links if "://" in link or os.path.exists(link)]
        if self.variables.get("PIP_NO_INDEX", "").lower() in ("1", "true", "yes", "on") or "--no-index" in needs.options:
            self.sources.append("--no-index")

    def write(self, name: str, lines: list[str]) -> str:
        (self.scratch / name).write_text("\n".join(lines) + "\n")
        return str(self.scratch / name)

    def run(self, *command: str, given: str = "") -> str:
        done = subprocess.run(command, input=given, env=self.variables, cwd=self.needs.directory, text=True, capture_output=True)
        if done.returncode != 0:
            raise Refusal(re.sub(r"(?<=://)[^/\s]*@", "", done.stderr.strip() or done.stdout.strip())[-1800:])
        return done.stdout

    def uv(self, *arguments: str, given: str = "") -> str:
        program = shutil.which("uv")
        if not program or [int(part) for part in re.findall(r"\d+", self.run(program, "--version"))[:2]] < [0, 13]:
            program = self.install_uv()
        return self.run(program, *arguments, given=given)

    def install_uv(self) -> str:
        target = self.cache / ("uv-" + first(r"([\d.]+)", UV) + "-" + platform.machine())
        with locked(self.cache / "uv.install"):
            if not (target / "complete").exists():
                shutil.rmtree(target, ignore_errors=True)
                python = sys.executable
                index = self.variables.get("UV_DEFAULT_INDEX") or self.variables.get("UV_INDEX_URL")
                if index:
                    self.variables.setdefault("PIP_INDEX_URL", index)
                # Unlike uv, pip ignores an index without TLS.
                plain = re.findall(r"http://(?:[^/\s]*@)?([^/\s]+)", " ".join([index or "", *self.sources, *self.needs.options]))
                try:
                    if subprocess.call([python, "-c", "import pip"], stderr=subprocess.DEVNULL) != 0:
                        self.run(python, "-m", "venv", str(self.scratch / "pip"))
                        python = str(self.scratch / "pip/bin/python")
                    self.run(python, "-m", "pip", "install", "--quiet", "--no-cache-dir", "--disable-pip-version-check", "--retries=2",
                             "--target", str(target), *self.sources, *("--trusted-host=" + host for host in plain),
                             "-r", self.write("uv.txt", [*self.needs.options, UV]))
                except Refusal as error:
                    raise OSError(f"cannot install {UV}. The node needs uv, or pip (python3-venv) and a package index:\n{error}") from None
                self.complete(target)
        return str(target / "bin/uv")

    @staticmethod
    def complete(directory: Path) -> None:
        """The mark must not reach the disk before the files do."""
        if not shutil.which("sync") or subprocess.call(["sync", "-f", str(directory)]) != 0:
            os.sync()
        (directory / "complete").touch()

    def interpreter(self, request: str) -> str:
        if request == "{}.{}".format(*sys.version_info):
            return sys.executable
        find = ("python", "find", "--no-project", "--system", request)
        try:
            return self.uv(*find).strip()
        except Refusal:
            try:
                self.uv("python", "install", "--no-bin", request)
            except Refusal as error:
                raise Refusal(f"the model needs Python {request}, which is not installed and cannot be downloaded. Install it on the node, "
                              f"or give the container an image that has it:\n{error}") from None
            return self.uv(*find).strip()

    def version_of(self, request: str) -> str:
        return self.run(self.interpreter(request), "-Ic", "import sys; print(*sys.version_info[:2], sep='.')").strip()

    def compile(self, lines: list[str], python: str, *options: str) -> str:
        return self.uv("pip", "compile", "-", "--no-header", "--no-annotate", "--generate-hashes", "--python-version", python, "--python", sys.executable,
                       *self.sources, *options, given="\n".join(lines))

    def resolve(self, python: str, slim: bool, date: str = "") -> str:
        """With a date, the scientific packages are those of that day."""
        options = [f"--only-binary={name}" for name in COMPILED] + ["--constraints", self.write("constraints.txt", self.needs.constraints)]
        options += [f"--exclude-newer-package={name}={date}" for name in STACK if date and name not in self.needs.pinned]
        if re.search(r"^\[project\]", self.needs.project, re.M):
            options.append("pyproject.toml")
        pins = re.sub(r"\s*\\\n\s*", " ", self.compile(self.needs.lines(slim), python, *options)).splitlines()
        usable = set(re.findall(r"[0-9a-f]{64}", self.files(pins, python, "x86_64") + self.files(pins, python, "aarch64")))
        lines = [f"# python {python}", f"# requirements {self.needs.digest}"]
        for pin in pins:
            requirement, *hashes = pin.split(" --hash=sha256:")
            if re.search(r"://[^/\s]*:[^/\s]*@", requirement) and "${" not in requirement:
                raise Refusal(f"the URL of {requirement.split()[0]} has a password: write ${{NAME}}, and put NAME in the Secret python-index")
            lines.append(" --hash=sha256:".join([requirement, *([digest for digest in hashes if digest in usable] or hashes)]))
        if len("\n".join(lines)) > LOCK_BYTES_MAX:
            raise Refusal(f"the lock of {len(pins)} packages has more than {LOCK_BYTES_MAX} bytes: list only what the model needs to predict")
        return "\n".join(lines) + "\n"

    def files(self, pins: list[str], python: str, machine: str) -> str:
        """The files of those versions for one architecture, as a pylock.toml; empty if a package has none."""
        try:
            return self.compile(self.needs.options + [pin.split(" --hash")[0] for pin in pins], python, "--no-deps", "--format=pylock.toml",
                                f"--python-platform={machine}-manylinux_2_40")
        except Refusal:
            return ""

    def release_date(self, lock: str, python: str) -> str:
        """The day after the release of the newest library that wrote the model; empty if the index has no dates."""
        names = {*self.needs.saved, *self.needs.ranges} - {"numpy"}
        pins = [line for line in lock.splitlines() if line.split("==")[0].replace("-cpu", "") in names]
        days = re.findall(r"upload-time = (\d{4}-\d\d-\d\d)", self.files(pins, python, platform.machine()) if pins else "")
        return str(datetime.date.fromisoformat(max(days)) + datetime.timedelta(days=1)) if days else ""

    def install(self, lock: str) -> tuple[Path, int]:
        """Returns the environment's Python, and a descriptor that keeps the environment from eviction while it is open."""
        python = self.interpreter(first(r"^# python (\S+)", lock))
        pins = [line for line in lock.splitlines() if not line.startswith("#")]
        facts = [pins, os.path.realpath(python), platform.machine(), os.confstr("CS_GNU_LIBC_VERSION")]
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
            print(f"installing {len(pins)} packages into the environment", home.name, flush=True)
            try:
                self.uv("venv", "--quiet", "--no-project", "--python", python, str(home))
                self.uv("pip", "install", "--quiet", "--no-deps", "--python", str(home / "bin/python"), *options, "-r", "-",
                        given="\n".join(self.needs.options + pins))
            except Refusal as error:
                shutil.rmtree(home, ignore_errors=True)
                raise Refusal(f"cannot install the model's packages:\n{error}") from None
            self.complete(home)
        return home / "bin/python", use

    def evict(self) -> None:
        marks = [mark for mark in self.cache.glob("*.use") if mark.with_suffix("").exists()]
        for index, mark in enumerate(sorted(marks, key=os.path.getmtime, reverse=True)):
            if index < ENVIRONMENTS_MAX and time.time() - os.path.getmtime(mark) < UNUSED_SECONDS_MAX:
                continue
            with contextlib.suppress(BlockingIOError), locked(mark, fcntl.LOCK_EX | fcntl.LOCK_NB):
                (mark.with_suffix("") / "complete").unlink(missing_ok=True)
                shutil.rmtree(mark.with_suffix(""), ignore_errors=True)
                # The other environments have hard links to their files.
                self.uv("cache", "clean", "--cache-dir", str(self.cache / "wheels"))
