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
from typing import Callable

from .errors import Refusal
from .requirements import CUDA, Requirements, first, name_of

TESTED_UV, ANY_UV = "uv>=0.13,<0.14", "uv>=0.13"
# An environment variable, which carries a lock into its pods, holds 128 KiB.
LOCK_BYTES_MAX = 120_000
UNUSED_SECONDS_MAX = 30 * 86400
ENVIRONMENTS_MAX = 20
# They break each other across releases without saying so in their metadata.
STACK = ("numpy", "scipy", "pandas", "scikit-learn", "joblib", "setuptools")
# Building one of these takes longer than trying another Python.
COMPILED = ("numpy", "scipy", "pandas", "scikit-learn", "xgboost", "xgboost-cpu", "lightgbm", "pyarrow", "grpcio", "uvloop", "httptools", "orjson")
TORCH_CPU_INDEX = "https://download.pytorch.org/whl/cpu"
PIP_SETTINGS = {"index-url": "UV_INDEX_URL", "extra-index-url": "UV_EXTRA_INDEX_URL", "find-links": "UV_FIND_LINKS",
                "trusted-host": "UV_INSECURE_HOST", "cert": "SSL_CERT_FILE", "no-index": "PIP_NO_INDEX"}


def obtain_uv(action: Callable[[str], None]) -> None:
    """Asks for a tested release first. A mirror or a directory of wheels often has only the newest one."""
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
    files.read(["/etc/pip.conf", os.path.expanduser("~/.config/pip/pip.conf"), variables.get("PIP_CONFIG_FILE", "")])
    result = dict(variables)
    for setting, name in PIP_SETTINGS.items():
        if value := variables.get("PIP_" + setting.upper().replace("-", "_")) or files.get("global", setting, fallback=""):
            result.setdefault(name, ("," if setting == "find-links" else " ").join(value.split()))
    return result


def without_credentials(text: str) -> str:
    return re.sub(r"(?<=://)[^/\s]*@", "", text)


def address(url: str) -> str:
    return without_credentials(url).partition("?")[0].rstrip("/")


def pins_of(lock: str) -> dict[str, list[str]]:
    """By the comment that says where they are from: `default URL`, `index URL`, `links URL`, or nothing."""
    groups: dict[str, list[str]] = {}
    for line in re.sub(r"\s*\\\r?\n\s*", " ", lock).splitlines():
        pin, _, comment = (" " + line).partition(" #")
        if pin.strip():
            groups.setdefault(first(r"^ ((?:default|index|links) \S+)", comment), []).append(pin.strip())
    return groups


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
        # pip takes any version from any index. This looks further only if the first index has no version that fits.
        if "UV_EXTRA_INDEX_URL" in self.variables and "UV_EXTRA_INDEX_URL" not in variables or "--extra-index-url" in " ".join(needs.options):
            self.variables.setdefault("UV_INDEX_STRATEGY", "unsafe-first-match")
        self.default_index = self.variables.get("UV_DEFAULT_INDEX") or self.variables.get("UV_INDEX_URL") or ""

    def write(self, name: str, lines: list[str]) -> str:
        (self.scratch / name).write_text("\n".join(lines) + "\n")
        return str(self.scratch / name)

    def run(self, *command: str, given: str = "") -> str:
        done = subprocess.run(command, input=given, env=self.variables, cwd=self.needs.directory, text=True, capture_output=True)
        if done.returncode != 0:
            message = without_credentials(done.stderr.strip() or done.stdout.strip())
            raise Refusal(re.sub(r"`--(index-strategy|prerelease)[ =]([\w-]+)`",
                                 lambda hint: f"UV_{hint[1].upper().replace('-', '_')}={hint[2]} in the Secret python-index", message)[-1800:])
        return done.stdout

    def uv(self, *arguments: str, given: str = "") -> str:
        program = shutil.which("uv")
        if not program or [int(part) for part in re.findall(r"\d+", self.run(program, "--version"))[:2]] < [0, 13]:
            program = self.install_uv()
        return self.run(program, *arguments, given=given)

    def pip(self, *arguments: str) -> None:
        python = sys.executable
        if subprocess.call([python, "-c", "import pip"], stderr=subprocess.DEVNULL) != 0:
            python = str(self.scratch / "pip/bin/python")
            create = ["uv", "venv", "--seed", "--no-project", "--python", sys.executable, *self.sources] if shutil.which("uv") else [sys.executable, "-m", "venv"]
            if not os.path.exists(python):
                self.run(*create, str(self.scratch / "pip"))
        if self.default_index:
            self.variables.setdefault("PIP_INDEX_URL", self.default_index)
        # Unlike uv, pip ignores an index without TLS.
        plain = re.findall(r"http://(?:[^/\s]*@)?([^/\s]+)", " ".join([self.default_index, *self.sources, *self.needs.options, *arguments]))
        self.run(python, "-m", "pip", *arguments, "--quiet", "--no-cache-dir", "--disable-pip-version-check", "--retries=2",
                 *self.sources, *("--trusted-host=" + host for host in plain))

    def install_uv(self) -> str:
        target = self.cache / ("uv-" + first(r"([\d.]+)", TESTED_UV) + "-" + platform.machine())
        with locked(self.cache / "uv.install"):
            if not (target / "complete").exists():
                shutil.rmtree(target, ignore_errors=True)
                offline = ["--no-index"] * any(file.name.startswith("uv-") for file in self.needs.wheels)
                try:
                    obtain_uv(lambda uv: self.pip("install", "--target", str(target), "-r", self.write("uv.txt", [*self.needs.options, uv]), *offline))
                except Refusal as error:
                    raise OSError(f"cannot install {ANY_UV}. The node needs uv, or pip (python3-venv) and a package index:\n{error}") from None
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
        options.append("--emit-index-annotation")
        text = self.compile(self.needs.lines(slim), python, *options)
        allows_cuda = "KEELSON_GPUS" in os.environ or "UV_TORCH_BACKEND" in self.variables
        if re.search("^torch==", text, re.M) and re.search("^nvidia-cudnn", text, re.M) and not allows_cuda:
            text = self.without_cuda(self.needs.lines(slim), python, options) or text
        entries = [line.partition(" # from ") for line in re.sub(r"\s*\\\n\s*|\n\s+(?=# from)", " ", text).splitlines()]
        pins = [pin for pin, _, url in entries if self.is_default(url)]
        usable = set(re.findall(r"[0-9a-f]{64}", self.files(pins, python, "x86_64") + self.files(pins, python, "aarch64"))) if pins else set()
        lines = [f"# python {python}", f"# requirements {self.needs.digest}"]
        for pin, _, url in entries:
            requirement, *hashes = pin.split(" --hash=sha256:")
            if re.search(r"://[^/\s]*:[^/\s]*@", requirement) and "${" not in requirement:
                raise Refusal(f"the URL of {requirement.split()[0]} has a password: write ${{NAME}}, and put NAME in the Secret python-index")
            hashes = [digest for digest in hashes if digest in usable] or hashes or self.local_hashes(requirement, url)
            lines.append(" --hash=sha256:".join([requirement, *hashes]) + self.origin(url))
        if len("\n".join(lines)) > LOCK_BYTES_MAX:
            raise Refusal(f"the lock of {len(pins)} packages has more than {LOCK_BYTES_MAX} bytes: list only what the model needs to predict")
        return "\n".join(lines) + "\n"

    def without_cuda(self, lines: list[str], python: str, options: list[str]) -> str:
        """Looks for PyTorch's CPU build in the configured indexes, and then in PyTorch's own. Empty if the user accepts CUDA instead."""
        options = [*options, "--constraints", self.write("cpu.txt", [f"nvidia-cudnn-cu{number}<0" for number in range(11, 20)])]
        problem, accepts_cuda = "", self.variables.get("TORCH_CPU_INDEX") == "none"
        for links in ([], self.torch_pages)[:1 if accepts_cuda or "--no-index" in self.sources else 2]:
            try:
                text = self.compile([line for line in lines if not re.match(CUDA, line)], python, *options, *("--find-links=" + link for link in links))
                if re.search(r"^torch==\S+\+cpu", text, re.M):
                    return text
            except Refusal as error:
                problem = "" if "No solution found" in str(error) else "\n" + str(error)[-400:]
        if accepts_cuda:
            return ""
        raise Refusal("no CPU build of this PyTorch was found, and the other build brings 3 GB of CUDA to a pod without a GPU. In the Secret python-index, "
                      f"set TORCH_CPU_INDEX to a mirror of {TORCH_CPU_INDEX}, or to `none` to accept that download{problem}")

    @property
    def torch_pages(self) -> list[str]:
        return [f"{self.variables.get('TORCH_CPU_INDEX', TORCH_CPU_INDEX).rstrip('/')}/{name}/" for name in ("torch", "torchvision", "torchaudio")]

    @staticmethod
    def local_hashes(requirement: str, url: str) -> list[str]:
        """uv gives none for the wheels of a directory."""
        files = sorted(Path(url[7:]).glob(f"*-{requirement.partition('==')[2]}-*.whl")) if url.startswith("file://") else []
        hashes = []
        for path in (file for file in files if name_of(file.name.split("-")[0]) == name_of(requirement)):
            digest = hashlib.sha256()
            with open(path, "rb") as file:
                while piece := file.read(1 << 20):
                    digest.update(piece)
            hashes.append(digest.hexdigest())
        return hashes

    @property
    def named_urls(self) -> list[str]:
        known = [*self.sources, *self.torch_pages, *self.needs.options, self.needs.project, *(value for name, value in self.variables.items() if "INDEX" in name)]
        return re.findall(r"https?://[^\s\"']+", " ".join(known))

    def is_default(self, url: str) -> bool:
        """Without a setting, the default index is the one that uv has used although nothing names it."""
        if self.default_index:
            return address(url) == address(self.default_index)
        return url.startswith("http") and address(url) not in map(address, self.named_urls)

    def origin(self, url: str) -> str:
        """The comment of a line of the lock."""
        if url.startswith("file:"):
            return " # links " + url.replace(self.needs.directory.as_uri(), "file:.")
        links = " ".join([*self.sources, *self.torch_pages, *(line for line in self.needs.options if re.match("-f|--find", line))])
        kind = "links" if address(url) in map(address, re.findall(r"https?://\S+", links)) else "index"
        return f" # {'default' if self.is_default(url) else kind} {address(url)}" if url else ""

    def ways(self, origin: str) -> list[list[str]]:
        """uv's options for each place at which to look for locked packages. Their hashes make any mirror as good as their origin."""
        kind, _, url = origin.partition(" ")
        own = [["--no-index"]] if self.needs.wheels and "--no-index" not in self.sources else []
        if not url.startswith("http") or "--no-index" in self.sources and kind != "links" or url == address(self.default_index):
            return [*own, []]
        # The lock has no credentials. They are in the URLs of the settings, or under an index's name.
        given = next((other for other in self.named_urls if address(other) == url), url)
        given = re.sub(r"\$\{(\w+)\}", lambda variable: self.variables.get(variable[1], ""), given)
        name = next((first(r"^name\s*=\s*.([\w.-]+)", part) for part in self.needs.project.split("[[tool.uv.index]]")[1:] if url in part), "")
        named = ["--find-links=" + given] if kind == "links" else [f"--index={name}={given}" if name else "--index=" + given]
        if mirror := [page for page in self.torch_pages if kind == "links" and page.split("/")[-2] == url.split("/")[-1] and "://" in self.variables.get("TORCH_CPU_INDEX", "")]:
            own.append(["--find-links=" + mirror[0]])
        return [*own, [], named] if kind == "default" else [*own, named, []]

    def fetch(self, lock: str, attempt: Callable[[str, list[str]], object]) -> None:
        """Calls `attempt` with a requirements file and a way, for the packages of each origin, until it succeeds."""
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

    def files(self, pins: list[str], python: str, machine: str) -> str:
        """The files of those versions for one architecture, as a pylock.toml; empty if a package has none."""
        try:
            return self.compile(self.needs.options + [re.split(" --hash| #", pin)[0] for pin in pins], python, "--no-deps", "--format=pylock.toml",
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
        pins = [pin for group in pins_of(lock).values() for pin in group]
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
                self.fetch(lock, lambda file, way: self.uv("pip", "install", "--quiet", "--no-deps", "--python", str(home / "bin/python"),
                                                           *options, *way, "-r", "-", given=Path(file).read_text()))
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
