"""What a replica is told through its environment."""

from __future__ import annotations

import dataclasses
import json
import os
from pathlib import Path

from .errors import Refusal
from .specs import Baseline, Contract, ExampleSpec, Json, Schema

WORKERS_MAX = 64
# Earlier releases ran MLServer. These settings of it are honoured, and the others only with the
# value that holds here anyway.
MLSERVER_HONOURED = (
    "MODEL_NAME",
    "MODEL_VERSION",
    "PARALLEL_WORKERS",
    "GRPC_MAX_MESSAGE_LENGTH",
    "DEBUG",
)
MLSERVER_FIXED = {
    "HTTP_PORT": "8080",
    "GRPC_PORT": "8081",
    "METRICS_PORT": "8082",
    "METRICS_ENDPOINT": "/metrics",
}


@dataclasses.dataclass(frozen=True)
class Identity:
    name: str
    version: str
    format: str

    @property
    def fields(self) -> dict[str, str]:
        """How a response names its model."""
        return {
            "model_name": self.name,
            **({"model_version": self.version} if self.version else {}),
        }


@dataclasses.dataclass
class Settings:
    path: Path
    identity: Identity
    example: ExampleSpec = dataclasses.field(default_factory=lambda: ExampleSpec())
    schema: Schema = dataclasses.field(default_factory=lambda: Schema())
    baseline: Baseline = dataclasses.field(default_factory=lambda: Baseline())
    contract: Contract = dataclasses.field(default_factory=lambda: Contract())
    # Whether the user has written the contract. Otherwise it is the serving version's.
    is_contract_stated: bool = False
    # None gives numbers and probabilities their defaults.
    tolerance_percent: float | None = None
    # Whether another worker of this revision has passed its checks.
    is_proven: bool = False
    # The releases of Python and of the model's libraries, for messages.
    versions: str = ""
    # The requirements that contradict the versions in the model's file.
    overrides: str = ""
    warnings: list[str] = dataclasses.field(default_factory=list)

    @classmethod
    def from_environment(cls, versions: str) -> Settings:
        name, version = (
            os.environ.get("MLSERVER_" + key) or os.environ.get(key, "")
            for key in ("MODEL_NAME", "MODEL_VERSION")
        )
        return cls(
            Path(os.environ["MODEL_PATH"]),
            Identity(name, version, os.environ["KEELSON_FORMAT"]),
            example=document("EXAMPLE"),
            schema=document("SCHEMA"),
            baseline=document("BASELINE"),
            contract=document("CONTRACT"),
            is_contract_stated="KEELSON_STATED_CONTRACT" in os.environ,
            tolerance_percent=None
            if os.environ.get("KEELSON_DEFAULT_TOLERANCE", "true") == "true"
            else float(os.environ["KEELSON_TOLERANCE_PERCENT"]),
            is_proven=bool(os.environ.pop("KEELSON_COMPARISON", "")),
            versions=versions,
            overrides=os.environ.get("KEELSON_OVERRIDES", ""),
            warnings=os.environ.get("KEELSON_WARNINGS", "").splitlines(),
        )


def checks_rows() -> bool:
    return os.environ.get("KEELSON_CHECK_ROWS", "").lower() not in ("0", "false", "no", "off")


def document(name: str) -> Json:
    """Removes a JSON value from the environment, where it is in numbered pieces."""
    return json.loads(
        "".join(
            os.environ.pop(key) for key in sorted(os.environ) if key.startswith(f"KEELSON_{name}_1")
        )
        or "{}"
    )


def number(name: str, most: int) -> int:
    text = os.environ.get(name, "0")
    if not text.isdecimal() or int(text) > most:
        raise Refusal(f"{name} must be a whole number up to {most}, not {text!r}")
    return int(text)


def workers() -> int:
    return (
        number("KEELSON_WORKERS", WORKERS_MAX)
        or number("MLSERVER_PARALLEL_WORKERS", WORKERS_MAX)
        or 1
    )


def grpc_bytes_max() -> int:
    return number("MLSERVER_GRPC_MAX_MESSAGE_LENGTH", 2**31 - 1)


def logs_requests() -> bool:
    return os.environ.get("MLSERVER_DEBUG", "").lower() in ("1", "true", "yes", "on")


def check(arguments: list[str]) -> None:
    """A Service named mlserver also sets variables with that prefix, which are no settings."""
    services = tuple(
        name.removesuffix("SERVICE_HOST") + part
        for name in os.environ
        if name.endswith("_SERVICE_HOST")
        for part in ("SERVICE_", "PORT")
    )
    refused = [
        name
        for name, value in sorted(os.environ.items())
        if (key := name.removeprefix("MLSERVER_")) != name
        and key not in MLSERVER_HONOURED
        and MLSERVER_FIXED.get(key) != value
        and not name.startswith(services)
    ]
    if refused or arguments:
        raise Refusal(
            f"this runtime is not MLServer, and does not support {', '.join(refused + arguments)}."
            " Remove that from the deployment's env and args, or use a ServingRuntime with"
            " MLServer's image"
        )
    workers()
    grpc_bytes_max()
