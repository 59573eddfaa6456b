"""Resolves a model's requirements into a lock."""

from __future__ import annotations

import datetime
import hashlib
import os
import platform
import re
import sys
from pathlib import Path

from .errors import Refusal
from .package_tools import PackageTools, without_credentials
from .requirements import CUDA, name_of

# An environment variable, which carries a lock into its pods, holds 128 KiB.
LOCK_BYTES_MAX = 120_000
# They break each other across releases without saying so in their metadata.
STACK = ("numpy", "scipy", "pandas", "scikit-learn", "joblib", "setuptools")
# Building one of these takes longer than trying another Python.
COMPILED = (
    "numpy",
    "scipy",
    "pandas",
    "scikit-learn",
    "xgboost",
    "xgboost-cpu",
    "lightgbm",
    "pyarrow",
    "grpcio",
    "uvloop",
    "httptools",
    "orjson",
)
TORCH_CPU_INDEX = "https://download.pytorch.org/whl/cpu"


def address(url: str) -> str:
    return without_credentials(url).partition("?")[0].rstrip("/")


class Resolver(PackageTools):
    def compile(self, lines: list[str], python: str, *options: str) -> str:
        return self.uv(
            "pip",
            "compile",
            "-",
            "--no-header",
            "--no-annotate",
            "--generate-hashes",
            "--python-version",
            python,
            "--python",
            sys.executable,
            *self.sources,
            *options,
            given="\n".join(lines),
        )

    def resolve(self, python: str, slim: bool, date: str = "") -> str:
        """With a date, the scientific packages are those of that day."""
        options = [f"--only-binary={name}" for name in COMPILED] + [
            "--constraints",
            self.write("constraints.txt", self.needs.constraints),
        ]
        options += [
            f"--exclude-newer-package={name}={date}"
            for name in STACK
            if date and name not in self.needs.pinned
        ]
        if re.search(r"^\[project\]", self.needs.project, re.M):
            options.append("pyproject.toml")
        options.append("--emit-index-annotation")
        text = self.compile(self.needs.lines(slim), python, *options)
        allows_cuda = "KEELSON_GPUS" in os.environ or "UV_TORCH_BACKEND" in self.variables
        if (
            re.search("^torch==", text, re.M)
            and re.search("^nvidia-cudnn", text, re.M)
            and not allows_cuda
        ):
            text = self.without_cuda(self.needs.lines(slim), python, options) or text
        entries = [
            line.partition(" # from ")
            for line in re.sub(r"\s*\\\n\s*|\n\s+(?=# from)", " ", text).splitlines()
        ]
        pins = [pin for pin, _, url in entries if self.is_default(url)]
        usable = (
            set(
                re.findall(
                    r"[0-9a-f]{64}",
                    self.files(pins, python, "x86_64") + self.files(pins, python, "aarch64"),
                )
            )
            if pins
            else set()
        )
        lines = [f"# python {python}", f"# requirements {self.needs.digest}"]
        for pin, _, url in entries:
            requirement, *hashes = pin.split(" --hash=sha256:")
            if re.search(r"://[^/\s]*:[^/\s]*@", requirement) and "${" not in requirement:
                raise Refusal(
                    f"the URL of {requirement.split()[0]} has a password: write ${{NAME}}, and put"
                    " NAME in the Secret python-index"
                )
            hashes = (
                [digest for digest in hashes if digest in usable]
                or hashes
                or self.local_hashes(requirement, url)
            )
            lines.append(" --hash=sha256:".join([requirement, *hashes]) + self.origin(url))
        if len("\n".join(lines)) > LOCK_BYTES_MAX:
            raise Refusal(
                f"the lock of {len(pins)} packages has more than {LOCK_BYTES_MAX} bytes: list only"
                " what the model needs to predict"
            )
        return "\n".join(lines) + "\n"

    def without_cuda(self, lines: list[str], python: str, options: list[str]) -> str:
        """Looks for PyTorch's CPU build in the configured indexes, and then in PyTorch's own.

        Empty if the user accepts CUDA instead.
        """
        options = [
            *options,
            "--constraints",
            self.write("cpu.txt", [f"nvidia-cudnn-cu{number}<0" for number in range(11, 20)]),
        ]
        problem, accepts_cuda = "", self.variables.get("TORCH_CPU_INDEX") == "none"
        for links in ([], self.torch_pages)[
            : 1 if accepts_cuda or "--no-index" in self.sources else 2
        ]:
            try:
                text = self.compile(
                    [line for line in lines if not re.match(CUDA, line)],
                    python,
                    *options,
                    *("--find-links=" + link for link in links),
                )
                if re.search(r"^torch==\S+\+cpu", text, re.M):
                    return text
            except Refusal as error:
                problem = "" if "No solution found" in str(error) else "\n" + str(error)[-400:]
        if accepts_cuda:
            return ""
        raise Refusal(
            "no CPU build of this PyTorch was found, and the other build brings 3 GB of CUDA to a"
            " pod without a GPU. In the Secret python-index, set TORCH_CPU_INDEX to a mirror of"
            f" {TORCH_CPU_INDEX}, or to `none` to accept that download{problem}"
        )

    @property
    def torch_pages(self) -> list[str]:
        return [
            f"{self.variables.get('TORCH_CPU_INDEX', TORCH_CPU_INDEX).rstrip('/')}/{name}/"
            for name in ("torch", "torchvision", "torchaudio")
        ]

    @staticmethod
    def local_hashes(requirement: str, url: str) -> list[str]:
        """uv gives none for the wheels of a directory."""
        files = (
            sorted(Path(url[7:]).glob(f"*-{requirement.partition('==')[2]}-*.whl"))
            if url.startswith("file://")
            else []
        )
        hashes = []
        for path in (
            file for file in files if name_of(file.name.split("-")[0]) == name_of(requirement)
        ):
            digest = hashlib.sha256()
            with open(path, "rb") as file:
                while piece := file.read(1 << 20):
                    digest.update(piece)
            hashes.append(digest.hexdigest())
        return hashes

    @property
    def named_urls(self) -> list[str]:
        known = [
            *self.sources,
            *self.torch_pages,
            *self.needs.options,
            self.needs.project,
            *(value for name, value in self.variables.items() if "INDEX" in name),
        ]
        return re.findall(r"https?://[^\s\"']+", " ".join(known))

    def is_default(self, url: str) -> bool:
        """Without a setting, the default index is the one that uv has used although nothing names
        it."""
        if self.default_index:
            return address(url) == address(self.default_index)
        return url.startswith("http") and address(url) not in map(address, self.named_urls)

    def origin(self, url: str) -> str:
        """The comment of a line of the lock."""
        if url.startswith("file:"):
            return " # links " + url.replace(self.needs.directory.as_uri(), "file:.")
        links = " ".join(
            [
                *self.sources,
                *self.torch_pages,
                *(line for line in self.needs.options if re.match("-f|--find", line)),
            ]
        )
        kind = (
            "links" if address(url) in map(address, re.findall(r"https?://\S+", links)) else "index"
        )
        return f" # {'default' if self.is_default(url) else kind} {address(url)}" if url else ""

    def files(self, pins: list[str], python: str, machine: str) -> str:
        """The files of those versions for one architecture, as a pylock.toml; empty if a package
        has none."""
        try:
            return self.compile(
                self.needs.options + [re.split(" --hash| #", pin)[0] for pin in pins],
                python,
                "--no-deps",
                "--format=pylock.toml",
                f"--python-platform={machine}-manylinux_2_40",
            )
        except Refusal:
            return ""

    def release_date(self, lock: str, python: str) -> str:
        """The day after the release of the newest library that wrote the model; empty if the index
        has no dates."""
        names = {*self.needs.saved, *self.needs.ranges} - {"numpy"}
        pins = [
            line for line in lock.splitlines() if line.split("==")[0].replace("-cpu", "") in names
        ]
        days = re.findall(
            r"upload-time = (\d{4}-\d\d-\d\d)",
            self.files(pins, python, platform.machine()) if pins else "",
        )
        return (
            str(datetime.date.fromisoformat(max(days)) + datetime.timedelta(days=1)) if days else ""
        )
