"""A worker process. It loads the model, proves it and answers requests, all on its main thread."""

from __future__ import annotations

import ctypes
import os
import pickle
import re
import signal
import socket
import sys
import traceback
from pathlib import Path
from typing import Any

import orjson

from . import models, protocols, schema
from .errors import LOAD_FAILED, REFUSED, BadInput, Refusal, fail
from .pool import Request, Response, framed
from .settings import NAME, VERSION
from .verification import Verification

PR_SET_PDEATHSIG = 1


def start(settings: dict[str, Any]) -> Verification:
    model, versions = None, settings["versions"]
    try:
        model = models.load(Path(os.environ["MODEL_PATH"]), os.environ["KEELSON_FORMAT"])
        verification = Verification(model, settings)
        verification.notes.insert(0, f"It runs on {versions}.")
        return verification
    except Refusal as error:
        fail(str(error), REFUSED)
    except Exception as error:
        traceback.print_exc()
        what = "does not load" if model is None else "fails its example" if settings["example"] else "fails"
        message = f"the model {what} with {versions}: {type(error).__name__}: {str(error).split('Stack trace')[0].strip()[:800]}"
        for frame in [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(os.environ["MODEL_PATH"])][-1:]:
            message += f"\n  at line {frame.lineno} of {os.path.basename(frame.filename)}: {frame.line}"
        if isinstance(error, AttributeError) and (name := re.search(r"(?:get attribute|'(?:__main__|predict)' has no attribute) '([\w.]+)'", str(error))):
            if re.search(r"module '(__main__|predict|keelson_serve.worker)'", str(error)):
                fail(f"the pickle needs {name[1]} from the script or notebook that saved it. Move that into a module beside the file and "
                     "save the model again, or define it in a predict.py before that loads the file", REFUSED)
        if isinstance(error, ModuleNotFoundError) and "." not in (error.name or "."):
            message += f"\nPut {error.name}.py beside the model, or name its package in a requirements.txt there."
        elif model is None:
            message += "\nIf it needs other versions, name them in a requirements.txt beside it."
        elif any(column.is_opaque for column in model.inputs.columns):
            message += "\nIf the example does not show a column's type or time zone, give that with --schema FILE (the Model's spec.schema)."
        fail(message, LOAD_FAILED)


def findings(verification: Verification) -> dict[str, Any]:
    """What the front process serves without asking a worker."""
    model = verification.model
    path = "/v1/embeddings" if model.encoder is not None else "/invocations" if model.pyfunc is not None else f"/v2/models/{NAME}/infer"
    return {"metadata": protocols.metadata(model), "openapi": schema.openapi(model.inputs, model.parameters, NAME, VERSION), "report": verification.report,
            "example": {"path": path, "request": verification.request(), "notes": verification.notes, "version": VERSION}}


def respond(verification: Verification, request: Request) -> Response:
    try:
        if request.path == "/keelson/baseline":
            return 200, orjson.dumps(verification.baseline(protocols.parse(request.content)))
        if request.content_type == "application/grpc":
            from . import grpc_tensors

            return 200, grpc_tensors.infer(verification.model, request.content)
        return protocols.respond(verification.model, request)
    except BadInput as error:
        return 400, str(error)
    except Exception as error:
        traceback.print_exc()
        return 500, f"{type(error).__name__}: {error}"[:1000]


def serve(front: socket.socket) -> None:
    reader = front.makefile("rb")

    def receive() -> Any:
        size = int.from_bytes(reader.read(8), "big")
        return pickle.loads(reader.read(size)) if size else sys.exit(0)

    verification = start(receive())
    front.sendall(framed(findings(verification)))
    while True:
        front.sendall(framed(respond(verification, receive())))


def main() -> None:
    # It ends with the front process, which first lets the requests finish.
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    signal.signal(signal.SIGTERM, lambda *_: None)
    front = socket.socket(fileno=int(sys.argv.pop()))
    front.set_inheritable(False)

    def detach() -> None:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if front.fileno() >= 0:
            os.close(front.detach())

    os.register_at_fork(after_in_child=detach)
    # The threads that a model has started must not keep the process alive.
    try:
        serve(front)
    except SystemExit as end:
        os._exit(end.code if isinstance(end.code, int) else 1)
    except Exception:
        traceback.print_exc()
        os._exit(1)


if __name__ == "__main__":
    main()
