"""What the front process and a worker send each other."""

from __future__ import annotations

import pickle
from typing import NamedTuple

from .specs import Json, Report

BODY_BYTES_MAX = 64 << 20


class Request(NamedTuple):
    # Empty for gRPC.
    path: str
    content: bytes
    query: str = ""
    content_type: str = "application/json"
    content_encoding: str = ""
    # The header Inference-Header-Content-Length: the bytes of JSON before the binary tensors.
    json_length: str = ""


class Response(NamedTuple):
    status: int
    # A string is the message of an error.
    body: bytes | str
    content_type: bytes = b"application/json"
    json_length: int = 0


class LastResponse(NamedTuple):
    """From a worker that can answer no further request."""

    response: Response
    problem: str


class Findings(NamedTuple):
    """What a worker has found at its start. The front process serves it without asking again."""

    metadata: dict[str, Json]
    openapi: dict[str, Json]
    report: Report
    # The route and the body of a request that works.
    path: str
    request: Json
    notes: list[str]


def framed(message: object) -> bytes:
    content = pickle.dumps(message)
    return len(content).to_bytes(8, "big") + content
