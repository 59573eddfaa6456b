"""Finds out from a model's files which packages and which Python it needs.

No pickle is loaded for that.
"""

from __future__ import annotations

import bz2
import hashlib
import lzma
import os
import re
import zipfile
import zlib
from collections.abc import Iterator
from pathlib import Path

from . import bytecode
from .errors import Refusal, listed
from .specs import Foreign, Json

PYTHONS = ("3.12", "3.11", "3.13", "3.10", "3.14", "3.9")
PIECE_BYTES = 1 << 20
PICKLES = (".joblib", ".pkl", ".pickle", ".sav")
SUFFIXES = {
    "sklearn": (*PICKLES, ".skops"),
    "xgboost": (".ubj", ".bst", ".xgb", *PICKLES, ".json"),
    "lightgbm": (".bst", ".lgb", *PICKLES, ".txt"),
    "onnx": (".onnx",),
    "python": ("predict.py",),
    "mlflow": ("MLmodel",),
    "embeddings": ("config.json",),
    "catboost": (".cbm", *PICKLES),
    "torchscript": (".pt", ".pth", ".ts", ".torchscript"),
    "classifier": ("config.json",),
}
SKOPS_MARK = b"{ skops.io "
# What PyPI's build of PyTorch brings with it on Linux.
CUDA = r"(?:nvidia-(?!ml)|cuda-|triton\b)"
COMPANIONS = ("requirements.txt", "categories.json", "pyproject.toml", "uv.lock", ".python-version")
# Only these are installed for their module's name alone: any other name may belong to a stranger on
# the index.
PACKAGES = {
    "sklearn": "scikit-learn",
    "imblearn": "imbalanced-learn",
    "PIL": "pillow",
    "yaml": "pyyaml",
    **{
        name: name.replace("_", "-")
        for name in """catboost category_encoders cloudpickle dill feature_engine joblib lightgbm
        onnxruntime pandas polars prophet pyarrow safetensors scipy sentence_transformers skops statsmodels torch torchvision transformers xgboost""".split()
    },
}


def files_of(path: Path) -> list[Path]:
    return (
        [path]
        if path.is_file()
        else sorted(
            (file for file in path.rglob("*") if file.is_file()),
            key=lambda file: (len(file.parts), file),
        )
    )


def main_file(path: Path, form: str) -> Path:
    if path.is_file():
        return path
    files = [file for file in files_of(path) if file.name not in COMPANIONS]
    for suffix in SUFFIXES[form]:
        for file in files:
            name = re.sub(r"\.(gz|xz|bz2|lzma|z|lz4)$", "", file.name)
            if name.endswith(suffix) if suffix[0] == "." else name == suffix:
                return file
    others = [file for file in files if file.suffix not in (".py", ".whl", ".txt")]
    if len(others) == 1 and SUFFIXES[form][0][0] == ".":
        return others[0]
    raise Refusal(f"the model has no file that ends in {listed(SUFFIXES[form])}")


def pieces(path: Path) -> Iterator[bytes]:
    """The content, without the compression that joblib applies.

    It ends at damage, which the loader reports.
    """
    with open(path, "rb") as file:
        piece = file.read(PIECE_BYTES)
        decoder: Foreign = None
        if piece.startswith((b"x", b"\x1f\x8b")):
            decoder = zlib.decompressobj(47)
        elif piece.startswith((b"\xfd7z", b"]\0\0")):
            decoder = lzma.LZMADecompressor()
        elif piece.startswith(b"BZh"):
            decoder = bz2.BZ2Decompressor()
        elif piece.startswith(b'\x04"M\x18'):
            raise Refusal(
                "the library versions in an LZ4 file cannot be read: save the model with another"
                " compression, such as compress=3"
            )
        try:
            if piece.startswith(b"PK") and "schema.json" in zipfile.ZipFile(path).namelist():
                yield SKOPS_MARK + zipfile.ZipFile(path).read("schema.json")
                return
            while piece:
                yield decoder.decompress(piece) if decoder else piece
                piece = file.read(PIECE_BYTES)
        except (zlib.error, lzma.LZMAError, OSError, EOFError, zipfile.BadZipFile):
            return


def text_of(path: Path) -> str:
    """Empty if there is no such file. PowerShell's `pip freeze >` writes UTF-16."""
    content = path.read_bytes() if path.is_file() else b""
    return content.decode(
        "utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace"
    )


def name_of(requirement: str) -> str:
    name = re.split(r"[^\w.-]", requirement.strip())[0]
    return re.sub(r"[-_.]+", "-", name).lower().replace("xgboost-cpu", "xgboost")


def first(pattern: str, text: str) -> str:
    match = re.search(pattern, text, re.M)
    return match[1] if match else ""


class Requirements:
    def __init__(self, path: Path, form: str, spec: dict[str, Json] | None = None) -> None:
        """`spec` is the Model's `spec.python`."""
        self.spec = spec or {}
        main = main_file(path, form)
        self.directory = main.parent if path.is_file() or form in ("mlflow", "python") else path
        self.packages = set(os.environ["KEELSON_PACKAGES"].split())
        # The versions that wrote the files, and the ranges that their bytes imply.
        self.saved: dict[str, str] = {}
        self.ranges: dict[str, str] = {}
        # The Python releases that can run the functions in its pickles; None if they have none.
        self.runs_on: set[str] | None = None
        files = files_of(path)
        modules = [
            file for file in files if file.suffix == ".py" or file == main and form == "python"
        ]
        for file in (
            files
            if form in ("python", "mlflow")
            else [main]
            if form not in ("onnx", "embeddings", "classifier", "torchscript")
            else []
        ):
            if file not in modules:
                self.scan(file)
        own = {file.stem for file in modules if file.parent == main.parent}
        for file in modules if form not in ("embeddings", "classifier") else []:
            for line in re.findall(
                r"^\s*(?:from\s+(\w+)|import\s+([\w., ]+))", text_of(file), re.M
            ):
                self.packages.update(
                    PACKAGES[name]
                    for name in re.findall(r"\w+", " ".join(line))
                    if name in PACKAGES and name not in own
                )
        # The server reads dates and categories with pandas.
        if "polars" in self.packages:
            self.packages.add("pandas")
        self.project = text_of(self.directory / "pyproject.toml")
        self.stated = self.read_stated()
        # transformers leaves the choice of a framework to its user.
        if "transformers" in self.packages and not re.search(
            "onnx|tensorflow|jax", " ".join([*self.packages, *self.stated, self.project])
        ):
            self.packages.add("torch")
        if form == "classifier" and (main.parent / "preprocessor_config.json").exists():
            self.packages.add("pillow")
        self.python = (
            os.environ.get("MODEL_PYTHON")
            or self.spec.get("version")
            or first(r"(\d+\.\d+)", text_of(self.directory / ".python-version"))
            or first(r"""^requires-python\s*=\s*["']([^"']+)""", self.project)
        )
        self.needs_that_python = bool(self.python) or self.runs_on is not None
        if form == "mlflow":
            self.python = self.python or first(
                r"""python_version: *["']?(\d+\.\d+)""", text_of(main)
            )
            if version := first(r"""^mlflow_version: *["']?([\d.]+)["']?\s*$""", text_of(main)):
                self.ranges["mlflow"] = "==" + version
        self.has_own_code = bool(modules or self.stated or self.project) and form != "mlflow"
        self.wheels = [file for file in files if file.suffix == ".whl"]

    def scan(self, file: Path) -> None:
        window, is_pickle, is_booster = b"", False, False
        for piece in pieces(file):
            if not window:
                is_pickle = bool(re.match(rb"\x80[\2-\5]|c[\w.]+\n", piece))
                self.packages |= {"catboost"} if piece.startswith(b"CBM1") else set()
                if not is_pickle and not re.match(
                    rb"\s*\{.{0,60}(learner|Config|skops)", piece, re.S
                ):
                    return
            window = window[-400:] + piece
            for module, package in PACKAGES.items():
                # A module's name follows its length, or the opcode GLOBAL.
                if (module + ".").encode() in window and re.search(
                    rb"[\0-\x60c]" + module.encode() + rb"\.[a-z_]{2}", window
                ):
                    self.packages.add(package)
            # `set_output` records only the name of the library.
            if b"_sklearn_output_config" in window and re.search(
                rb'\x06\0{0,3}polars|"polars', window
            ):
                self.packages.add("polars")
            if b"feature_names_in_" in window or b"FunctionTransformer" in window:
                self.packages.add("pandas")
            if match := re.search(
                rb'_sklearn_version(?:.{1,24}?|".{1,200}?\\")(\d\.\d+(?:\.\d+)?(?:(?:\.post|\.dev|rc)\d+)?)[^\d.]',
                window,
                re.S,
            ):
                self.note("scikit-learn", match[1].decode(), file)
            is_booster = is_booster or b"gradient_booster" in window
            if is_booster and (
                match := re.search(rb'"version"\s*:\s*\[\s*(\d+),\s*(\d+),\s*(\d+)\s*\]', window)
            ):
                self.note("xgboost", b".".join(match.groups()).decode(), file)
            if is_booster and (
                match := re.search(rb"\x07version\[#L\0{7}\x03i(.)i(.)i(.)", window, re.S)
            ):
                self.note("xgboost", ".".join(str(part[0]) for part in match.groups()), file)
            if is_pickle:
                if self.runs_on is not None or b"CodeType" in window or b"_create_code" in window:
                    self.runs_on = set(self.runs_on or PYTHONS)
                    for releases in bytecode.releases(window):
                        self.runs_on = self.runs_on & releases or self.runs_on
                for mark, package, versions in (
                    (b"tree\nversion=v3", "lightgbm", "<4"),
                    (b"numpy.core.", "numpy", "<2"),
                    (b"numpy._core.", "numpy", ">=2"),
                ):
                    if mark in window and self.ranges.get(package) != ">=2":
                        self.ranges[package] = versions
        if self.packages & {"xgboost", "lightgbm"}:
            self.packages |= {"scikit-learn", "pandas"}

    def note(self, package: str, version: str, file: Path) -> None:
        if self.saved.setdefault(package, version) != version:
            raise Refusal(
                f"{file.name} was saved with {package} {version}, and another part of the model"
                f" with {self.saved[package]}: save all with one version, or leave a file out with"
                " --include"
            )

    def read_stated(self) -> list[str]:
        def read(text: str, directory: Path, depth: int = 0) -> Iterator[str]:
            for line in re.sub(r"\\\r?\n", " ", text).splitlines():
                # conda's `pip freeze` names the paths at which its packages were built.
                line = re.sub(r"(^|\s)#.*|\s*@ file:///\S+", "", line).strip()
                if included := first(r"^(?:-r|--requirement)[ =]*(\S+)", line):
                    if depth > 8 or not (directory / included).is_file():
                        raise Refusal(
                            f"requirements.txt includes {included}, which is not among the model's"
                            " files, or includes itself"
                        )
                    yield from read(
                        text_of(directory / included), (directory / included).parent, depth + 1
                    )
                elif line not in ("", ".", "-e ."):
                    yield line

        lines: list[str] = []
        for text in (
            os.environ.get("MODEL_REQUIREMENTS", ""),
            "\n".join(self.spec.get("requirements", [])),
            text_of(self.directory / "requirements.txt"),
        ):
            replaced = {name_of(line) for line in lines}
            lines += [line for line in read(text, self.directory) if name_of(line) not in replaced]
        return lines

    @property
    def options(self) -> list[str]:
        """Where packages come from. They may hold credentials, so they stay out of the lock."""
        return [
            line
            for line in self.stated
            if re.match(r"-[if] |--(index-url|extra-index-url|find-links|no-index)", line)
        ]

    @property
    def constraints(self) -> list[str]:
        """The versions in a project's uv.lock, where it has only one."""
        pins = re.findall(
            r'^name = "(.+)"\s+version = "(.+)"\s+source = \{ registry',
            text_of(self.directory / "uv.lock"),
            re.M,
        )
        return [
            f"{name}=={version}"
            for name, version in pins
            if [other for other, _ in pins].count(name) == 1
        ]

    @property
    def pinned(self) -> dict[str, str]:
        lines = (
            self.constraints
            + re.findall(r"""["']([\w.-]+ *==[^"']+)""", self.project)
            + self.stated
        )
        return {
            name_of(line): version
            for line in lines
            if (version := first(r"^[^;]*?==\s*([\w.+]+)(?![\w.*])", line))
        }

    @property
    def overrides(self) -> list[str]:
        def release(version: str) -> str:
            return re.sub(r"(\.0)*(\.post\d+)?$", "", version)

        return [
            f"the model was saved with {name} {version}, but its requirements ask for"
            f" {self.pinned[name]}"
            for name, version in self.saved.items()
            if release(self.pinned.get(name, version)) != release(version)
        ]

    def lines(self, slim: bool) -> list[str]:
        """With `slim`, XGBoost comes without its CUDA code, where there is such a build."""
        found = {
            **dict.fromkeys(self.packages, ""),
            **self.ranges,
            **{name: "==" + version for name, version in self.saved.items()},
        }
        pinned = self.pinned
        lines = self.stated + [
            name + ("" if name in pinned else versions) for name, versions in sorted(found.items())
        ]
        version = [
            int(part)
            for part in re.findall(r"\d+", pinned.get("xgboost") or self.saved.get("xgboost", "9"))
        ]
        if (
            "xgboost-cpu" in " ".join([*self.stated, self.project])
            or slim
            and version >= [2, 1, 1]
            and "xgboost" not in self.project
        ):
            lines = [re.sub(r"^xgboost(?![\w-])", "xgboost-cpu", line) for line in lines]
        return lines

    @property
    def digest(self) -> str:
        wheels = [hashlib.sha256(file.read_bytes()).hexdigest() for file in self.wheels]
        facts = [
            self.lines(False),
            self.project,
            self.constraints,
            self.python,
            wheels,
            os.environ.get("KEELSON_GPUS"),
        ]
        return hashlib.sha256(repr(facts).encode()).hexdigest()[:24]
