"""python3 releases.py [LIBRARY-RELEASE... | PACKAGE==VERSION...]: trains the models of training.py, by default with all three
releases of each library, into .build/tools/trained. For what is named it also downloads the wheels, for scenarios with no route out.

python3 releases.py ENVIRONMENT: installs one of ENVIRONMENTS into .build/tools."""

import hashlib
import os
import pathlib
import shutil
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
TOOLS = (HERE / "../../../.build/tools").resolve()
UV, CACHE = TOOLS / "uv/bin/uv", TOOLS / "uv-cache"
# A date gives the other packages as they were then. Without one, they are as of PINNED, so that a new release changes no test.
PINNED = "--exclude-newer=2027-01-01"
SKLEARN = ["scikit-learn==1.3.2 --exclude-newer=2024-01-01", "scikit-learn==1.5.2", "scikit-learn==1.9.1"]
FLAVOURS = " lightgbm onnx onnxruntime "
RELEASES = {
    "sklearn": SKLEARN,
    "xgboost": ["xgboost==1.7.6 scikit-learn --exclude-newer=2023-08-01", "xgboost-cpu==2.1.4 scikit-learn --exclude-newer=2025-03-01",
                "xgboost-cpu==3.2.0 scikit-learn --exclude-newer=2027-01-01"],
    "lightgbm": ["lightgbm==3.3.5 --exclude-newer=2023-06-01", "lightgbm==4.3.0 scikit-learn --exclude-newer=2024-04-01",
                 "lightgbm==4.7.0 scikit-learn"],
    "onnx": ["onnxruntime==1.17.3 onnx --exclude-newer=2024-05-01", "onnxruntime==1.22.1 onnx", "onnxruntime==1.32.0 onnx"],
    "mlflow": [f"mlflow==2.17.2{FLAVOURS}xgboost-cpu --exclude-newer=2024-11-15", f"mlflow==3.3.2{FLAVOURS}xgboost-cpu --exclude-newer=2025-09-15",
               f"mlflow==3.18.0{FLAVOURS}xgboost-cpu"],
    "own": SKLEARN,
    "others": ["catboost cloudpickle skops statsmodels " + SKLEARN[2]],
    "torch": [f"torch=={torch} sentence-transformers=={encoders} pillow" for torch, encoders in (("2.12.1", "4.1.0"), ("2.13.0", "5.7.0"), ("2.16.0", "6.3.0"))],
}
TRAINED = TOOLS / "trained" / hashlib.sha256((HERE / "training.py").read_bytes() + repr(RELEASES).encode()).hexdigest()[:12]
WHEELS = TRAINED / "wheels"
SERVER = "uv~=0.13.0 grpcio httptools open-inference-grpc orjson pandas pillow pip setuptools wheel prometheus-client protobuf uvicorn uvloop"
ENVIRONMENTS = {
    "python-server": "orjson pandas pillow pip scikit-learn",
    "stock-clients": "hypothesis kserve pyarrow tritonclient[http,grpc]",
    "model-libraries": "catboost lightgbm mlflow orjson pandas pillow polars prophet pyarrow scikit-learn==1.9.1 sentence-transformers statsmodels xgboost-cpu",
}


def install(name):
    """Scenarios write no bytecode, so without it each of their Python processes would compile its imports."""
    home = TOOLS / name
    if not (home / "complete").exists() or (home / "complete").read_text() != ENVIRONMENTS[name]:
        for words in (["venv", "--clear", "--no-project", "--python=/usr/bin/python3", home], ["pip", "install", "--compile-bytecode", "--python", home, PINNED, *ENVIRONMENTS[name].split()]):
            subprocess.run([UV, *words, "--quiet"], check=True, env={**os.environ, "UV_CACHE_DIR": str(CACHE)})
        (home / "complete").write_text(ENVIRONMENTS[name])


def trained(patterns):
    """The notes of those models, by their names."""
    found = {}
    for library, *rest in [pattern.split("-") for pattern in patterns or RELEASES]:
        for release in rest[:1] or "123"[:len(RELEASES[library])]:
            target = TRAINED / f"{library}-{release}"
            if not target.exists():
                draft = target.with_suffix(".draft")
                shutil.rmtree(draft, ignore_errors=True)
                words = [word if word[0] == "-" else "--with=" + word for word in ["pandas", *RELEASES[library][int(release) - 1].split()]]
                words += [PINNED] * (not any(word.startswith("--exclude-newer") for word in words))
                words += ["--find-links=" + link for link in os.environ.get("PIP_FIND_LINKS", "").split()]
                subprocess.run([UV, "run", "--quiet", "--no-project", "--isolated", "--python=/usr/bin/python3", *words, "python", "-P",
                                HERE / "training.py", library, draft], check=True,
                               env={**os.environ, "UV_CACHE_DIR": str(CACHE), "MLFLOW_DISABLE_TELEMETRY": "true", "HF_HUB_OFFLINE": "1"})
                draft.rename(target)
            notes = sorted(target.glob((rest[1:] or "*")[0] + ".json"))
            assert notes, f"{target.name} has no such form"
            found.update({f"{target.name}-{note.stem}": note for note in notes})
    return found


def download(requirements):
    if not (mark := TRAINED / hashlib.sha256(requirements.encode()).hexdigest()[:12]).exists():
        words = [word for word in requirements.split() if word[0] != "-"]
        pins = mark.with_suffix(".txt")
        TRAINED.mkdir(parents=True, exist_ok=True)
        subprocess.run([UV, "pip", "compile", "--quiet", "--python=/usr/bin/python3", PINNED, "--output-file", pins, "-"], check=True,
                       input="\n".join(words), text=True, env={**os.environ, "UV_CACHE_DIR": str(CACHE)})
        subprocess.run(["/usr/bin/python3", "-m", "pip", "download", "--quiet", "--no-deps", "--dest", WHEELS, "--requirement", pins], check=True)
        mark.touch()


if __name__ == "__main__":
    if "".join(sys.argv[1:]) in ENVIRONMENTS:
        sys.exit(install(sys.argv[1]))
    if "==" in "".join(sys.argv[1:]):
        sys.exit(download(" ".join(sys.argv[1:])))
    trained(sys.argv[1:])
    for name, number in (given.split("-") for given in sys.argv[1:]):
        download(f"{SERVER} {RELEASES[name][int(number) - 1]}")
