"""Serves a model with the packages of the current Python, without a cluster."""

from __future__ import annotations

import argparse
import json
import os
import platform
import re
import sys
from pathlib import Path

from . import bodies, server, worker
from .errors import BadInput, Refusal
from .messages import Request
from .requirements import SUFFIXES, files_of, text_of
from .settings import Identity, Settings
from .specs import ColumnSpec, Json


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


def example_text(text: str) -> str:
    content = existing(text).read_bytes() if os.path.isfile(text) else None
    if content is None:
        raise argparse.ArgumentTypeError(f"{text} is not a file")
    try:
        return bodies.text_of(content, "")
    except BadInput:
        raise argparse.ArgumentTypeError(f"{text} is not CSV or JSON in UTF-8 or UTF-16") from None


def column_type(text: str) -> ColumnSpec:
    found = re.fullmatch(r"(.+)=(?:(string|integer|number|boolean)|datetime(?::(.+))?)", text)
    if not found:
        raise argparse.ArgumentTypeError(
            "expected COLUMN=TYPE with string, integer, number, boolean, datetime or datetime:ZONE"
        )
    return {"name": found[1], "type": found[2] or "datetime", "timeZone": found[3] or ""}


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m keelson_serve", description=__doc__)
    parser.add_argument("model", type=existing, help="the model's directory or file")
    parser.add_argument("--format", choices=sorted(SUFFIXES), help="default: from the files' names")
    parser.add_argument("--name", default="model", help="the model's name in its routes")
    parser.add_argument("--example", type=example_text, help="a CSV or JSON file with rows")
    parser.add_argument(
        "--type",
        type=column_type,
        action="append",
        default=[],
        metavar="COLUMN=TYPE",
        help="the type that a column had in training; can be repeated",
    )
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
    if options.type and (options.schema or options.example is None):
        # The entries of a schema keep their places, as with `keelson model serve`.
        specs = {spec["name"]: spec for spec in options.schema.get("inputs", []) + options.type}
        settings.schema = {**settings.schema, "inputs": list(specs.values())}
    if options.example is not None:
        settings.example = {
            "data": options.example,
            "expectedColumn": options.expected,
            "types": options.type,
        }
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
