"""Serves a model with the packages of the current Python, without a cluster."""

from __future__ import annotations

import argparse
import json
import os
import platform
import sys
from pathlib import Path

from . import server, worker
from .errors import Refusal
from .messages import Request
from .requirements import SUFFIXES, files_of, text_of
from .settings import Identity, Settings
from .specs import Json


def format_of(path: Path) -> str:
    names = [file.name for file in files_of(path) if file.name != "requirements.txt"]
    if "config.json" in names and not {"MLmodel", "predict.py"} & set(names):
        return "classifier" if "Classification" in text_of(path / "config.json") else "embeddings"
    for form in (
        "mlflow",
        "python",
        "onnx",
        "sklearn",
        "catboost",
        "torchscript",
        "xgboost",
        "lightgbm",
    ):
        # joblib adds the suffix of its compression.
        if any(part.endswith(SUFFIXES[form]) for name in names for part in (name, Path(name).stem)):
            return form
    raise Refusal(f"cannot tell the format of {path}: give --format")


def existing(text: str) -> Path:
    if not os.path.exists(text):
        raise argparse.ArgumentTypeError(f"{text} does not exist")
    return Path(text).resolve()


def json_file(text: str) -> Json:
    return json.loads(text_of(existing(text)))


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m keelson_serve", description=__doc__)
    parser.add_argument("model", type=existing, help="the model's directory or file")
    parser.add_argument("--format", choices=sorted(SUFFIXES), help="default: from the files' names")
    parser.add_argument("--name", default="model", help="the model's name in its routes")
    parser.add_argument("--example", type=existing, help="a CSV or JSON file with rows")
    parser.add_argument("--expected", default="", help="the example's column of answers, or none")
    parser.add_argument("--schema", type=json_file, default={}, help="a Model's schema, as JSON")
    parser.add_argument("--contract", type=json_file, default={}, help="a contract, as JSON")
    parser.add_argument("--host", default="127.0.0.1")
    parser.add_argument(
        "--port", type=int, default=8080, help="for HTTP; gRPC and metrics take the next two"
    )
    parser.add_argument(
        "--data", help="answer this JSON request in this process, as a debugger needs, and exit"
    )
    options = parser.parse_args()
    try:
        identity = Identity(options.name, "", options.format or format_of(options.model))
    except Refusal as error:
        parser.error(str(error))
    settings = Settings(
        options.model,
        identity,
        schema=options.schema,
        contract=options.contract,
        is_contract_stated=bool(options.contract),
        versions=f"Python {platform.python_version()}",
    )
    if options.example:
        settings.example = {"data": text_of(options.example), "expectedColumn": options.expected}
    if options.data is None:
        print(
            f"Starting on http://{options.host}:{options.port}/v2/models/{options.name}/infer",
            flush=True,
        )
        return server.run(settings, options.host, options.port)
    replica, found = worker.start(settings)
    print("\n".join(found.notes), file=sys.stderr)
    response = worker.respond(replica, Request(found.path, options.data.encode()))
    if isinstance(response.body, str):
        sys.exit(f"status {response.status}: {response.body}")
    print(response.body.decode(errors="replace"))
    return int(response.status != 200)


if __name__ == "__main__":
    sys.exit(main())
