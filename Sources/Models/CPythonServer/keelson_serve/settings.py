"""What a replica is told through its environment."""

from __future__ import annotations

import json
import os
from typing import Any

from .errors import Refusal

NAME = os.environ.get("MLSERVER_MODEL_NAME") or os.environ.get("MODEL_NAME", "")
VERSION = os.environ.get("MLSERVER_MODEL_VERSION") or os.environ.get("MODEL_VERSION", "")
WORKERS_MAX = 64
# Earlier releases ran MLServer. These settings of it are honoured, and the others only with the value that holds here anyway.
MLSERVER_HONOURED = ("MODEL_NAME", "MODEL_VERSION", "PARALLEL_WORKERS", "GRPC_MAX_MESSAGE_LENGTH", "DEBUG")
MLSERVER_FIXED = {"HTTP_PORT": "8080", "GRPC_PORT": "8081", "METRICS_PORT": "8082", "METRICS_ENDPOINT": "/metrics"}


def document(name: str) -> Any:
    """Removes a JSON value from the environment, where it is in numbered pieces."""
    return json.loads("".join(os.environ.pop(key) for key in sorted(os.environ) if key.startswith(f"KEELSON_{name}_1")) or "{}")


def number(name: str, most: int) -> int:
    text = os.environ.get(name, "0")
    if not text.isdecimal() or int(text) > most:
        raise Refusal(f"{name} must be a whole number up to {most}, not {text!r}")
    return int(text)


def workers() -> int:
    return number("KEELSON_WORKERS", WORKERS_MAX) or number("MLSERVER_PARALLEL_WORKERS", WORKERS_MAX) or 1


def grpc_bytes_max() -> int:
    return number("MLSERVER_GRPC_MAX_MESSAGE_LENGTH", 2**31 - 1)


def logs_requests() -> bool:
    return os.environ.get("MLSERVER_DEBUG", "").lower() in ("1", "true", "yes", "on")


def check(arguments: list[str]) -> None:
    """A Service named mlserver also sets variables with that prefix, which are no settings."""
    services = tuple(name.removesuffix("SERVICE_HOST") + part for name in os.environ if name.endswith("_SERVICE_HOST") for part in ("SERVICE_", "PORT"))
    refused = [name for name, value in sorted(os.environ.items()) if (key := name.removeprefix("MLSERVER_")) != name
               and key not in MLSERVER_HONOURED and MLSERVER_FIXED.get(key) != value and not name.startswith(services)]
    if refused or arguments:
        raise Refusal(f"this runtime is not MLServer, and does not support {', '.join(refused + arguments)}. "
                      "Remove that from the deployment's env and args, or use a ServingRuntime with MLServer's image")
    workers()
    grpc_bytes_max()
