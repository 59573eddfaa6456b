"""Runs uv and pip with the settings of the user's indexes, and finds a Python."""

from __future__ import annotations

import configparser
import contextlib
import fcntl
import os
import platform
import re
import shutil
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Callable

from .errors import Refusal, announce
from .requirements import Requirements, first

TESTED_UV, ANY_UV = "uv>=0.13,<0.14", "uv>=0.13"
PROGRESS_SECONDS = 3
PIP_SETTINGS = {
    "index-url": "UV_INDEX_URL",
    "extra-index-url": "UV_EXTRA_INDEX_URL",
    "find-links": "UV_FIND_LINKS",
    "trusted-host": "UV_INSECURE_HOST",
    "cert": "SSL_CERT_FILE",
    "no-index": "PIP_NO_INDEX",
}


def obtain_uv(action: Callable[[str], None]) -> None:
    """Asks for a tested release first.

    A mirror or a directory of wheels often has only the newest one.
    """
    try:
        action(TESTED_UV)
    except Refusal as error:
        if "from versions: none" in str(error):
            raise
        action(ANY_UV)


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
    files.read(
        [
            "/etc/pip.conf",
            os.path.expanduser("~/.config/pip/pip.conf"),
            variables.get("PIP_CONFIG_FILE", ""),
        ]
    )
    result = dict(variables)
    for setting, name in PIP_SETTINGS.items():
        if value := variables.get("PIP_" + setting.upper().replace("-", "_")) or files.get(
            "global", setting, fallback=""
        ):
            result.setdefault(name, ("," if setting == "find-links" else " ").join(value.split()))
    return result


def without_credentials(text: str) -> str:
    return re.sub(r"(?<=://)[^/\s]*@", "", text)


class PackageTools:
    def __init__(
        self, cache: Path, scratch: Path, needs: Requirements, variables: dict[str, str]
    ) -> None:
        self.cache, self.scratch, self.needs = cache, scratch, needs
        self.variables = {
            "UV_CACHE_DIR": str(cache / "wheels"),
            "UV_PYTHON_INSTALL_DIR": str(cache / "interpreters"),
            "UV_SYSTEM_CERTS": "1",
            "NO_COLOR": "1",
            "UV_NO_WRAP": "1",
            **with_pip_settings(variables),
        }
        if "CA_BUNDLE" in variables:
            self.variables["SSL_CERT_FILE"] = self.variables["PIP_CERT"] = self.write(
                "ca.crt", [variables["CA_BUNDLE"]]
            )
        links = [
            *self.variables.pop("UV_FIND_LINKS", "").split(","),
            *sorted({str(file.parent) for file in needs.wheels}),
        ]
        self.sources = [
            "--find-links=" + link for link in links if "://" in link or os.path.exists(link)
        ]
        if (
            self.variables.get("PIP_NO_INDEX", "").lower() in ("1", "true", "yes", "on")
            or "--no-index" in needs.options
        ):
            self.sources.append("--no-index")
        # pip takes any version from any index. This looks further only if the first index has no
        # version that fits.
        if (
            "UV_EXTRA_INDEX_URL" in self.variables
            and "UV_EXTRA_INDEX_URL" not in variables
            or "--extra-index-url" in " ".join(needs.options)
        ):
            self.variables.setdefault("UV_INDEX_STRATEGY", "unsafe-first-match")
        self.default_index = (
            self.variables.get("UV_DEFAULT_INDEX") or self.variables.get("UV_INDEX_URL") or ""
        )

    def write(self, name: str, lines: list[str]) -> str:
        (self.scratch / name).write_text("\n".join(lines) + "\n")
        return str(self.scratch / name)

    def run(self, *command: str, given: str = "") -> str:
        done = subprocess.run(
            command,
            input=given,
            env=self.variables,
            cwd=self.needs.directory,
            text=True,
            capture_output=True,
        )
        if done.returncode != 0:
            message = without_credentials(done.stderr.strip() or done.stdout.strip())
            raise Refusal(
                re.sub(
                    r"`--(index-strategy|prerelease)[ =]([\w-]+)`",
                    lambda hint: (
                        f"UV_{hint[1].upper().replace('-', '_')}={hint[2]} in the Secret"
                        " python-index"
                    ),
                    message,
                )[-1800:]
            )
        return done.stdout

    @contextlib.contextmanager
    def step(self, text: str) -> Iterator[None]:
        """Names a step in the log, and every few seconds how much its downloads have unpacked."""

        def size() -> int:
            total = 0
            for directory, _, names in os.walk(self.cache / "wheels"):
                for name in names:
                    # uv moves its files while they are counted.
                    with contextlib.suppress(OSError):
                        total += os.lstat(os.path.join(directory, name)).st_size
            return total

        def report() -> None:
            start, before = time.monotonic(), None
            while not done.wait(PROGRESS_SECONDS):
                now = size()
                before = now if before is None else before
                mebibytes = (now - before) >> 20
                more = f", {mebibytes} MiB unpacked" if mebibytes > 0 else ""
                announce(f"{text} ({time.monotonic() - start:.0f} s{more})")

        announce(text)
        done = threading.Event()
        reporter = threading.Thread(target=report, daemon=True)
        reporter.start()
        try:
            yield
        finally:
            done.set()
            reporter.join()

    def uv(self, *arguments: str, given: str = "") -> str:
        program = shutil.which("uv")
        if not program or [
            int(part) for part in re.findall(r"\d+", self.run(program, "--version"))[:2]
        ] < [0, 13]:
            program = self.install_uv()
        return self.run(program, *arguments, given=given)

    def pip(self, *arguments: str) -> None:
        python = sys.executable
        if subprocess.call([python, "-c", "import pip"], stderr=subprocess.DEVNULL) != 0:
            python = str(self.scratch / "pip/bin/python")
            create = (
                ["uv", "venv", "--seed", "--no-project", "--python", sys.executable, *self.sources]
                if shutil.which("uv")
                else [sys.executable, "-m", "venv"]
            )
            if not os.path.exists(python):
                self.run(*create, str(self.scratch / "pip"))
        if self.default_index:
            self.variables.setdefault("PIP_INDEX_URL", self.default_index)
        # Unlike uv, pip ignores an index without TLS.
        plain = re.findall(
            r"http://(?:[^/\s]*@)?([^/\s]+)",
            " ".join([self.default_index, *self.sources, *self.needs.options, *arguments]),
        )
        self.run(
            python,
            "-m",
            "pip",
            *arguments,
            "--quiet",
            "--no-cache-dir",
            "--disable-pip-version-check",
            "--retries=2",
            *self.sources,
            *("--trusted-host=" + host for host in plain),
        )

    def install_uv(self) -> str:
        target = self.cache / ("uv-" + first(r"([\d.]+)", TESTED_UV) + "-" + platform.machine())
        with locked(self.cache / "uv.install"):
            if not (target / "complete").exists():
                shutil.rmtree(target, ignore_errors=True)
                offline = ["--no-index"] * any(
                    file.name.startswith("uv-") for file in self.needs.wheels
                )
                try:
                    obtain_uv(
                        lambda uv: self.pip(
                            "install",
                            "--target",
                            str(target),
                            "-r",
                            self.write("uv.txt", [*self.needs.options, uv]),
                            *offline,
                        )
                    )
                except Refusal as error:
                    raise OSError(
                        f"cannot install {ANY_UV}. The node needs uv, or pip (python3-venv) and a"
                        f" package index:\n{error}"
                    ) from None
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
                raise Refusal(
                    f"the model needs Python {request}, which is not installed and cannot be"
                    " downloaded. Install it on the node, or give the container an image that has"
                    f" it:\n{error}"
                ) from None
            return self.uv(*find).strip()

    def version_of(self, request: str) -> str:
        return self.run(
            self.interpreter(request), "-Ic", "import sys; print(*sys.version_info[:2], sep='.')"
        ).strip()
