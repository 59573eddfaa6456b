"""A worker process. It loads the model, proves it and answers requests, all on its main thread."""

from __future__ import annotations

import ctypes
import gc
import os
import pickle
import re
import signal
import socket
import sys
import traceback
from collections.abc import Callable
from pathlib import Path

from . import bodies, devices, estimator_files, networks, protocols, user_code
from .errors import LOAD_FAILED, REFUSED, BadAnswer, BadInput, Refusal, fail
from .messages import Findings, LastResponse, Request, Response, framed
from .mlflow_models import MLflowModel
from .models import Model
from .replica import Replica
from .requirements import main_file
from .settings import Settings, checks_rows
from .verification import Verification

PR_SET_PDEATHSIG = 1
LOADERS: dict[str, Callable[[Path], Model]] = {
    "onnx": networks.load_onnx,
    "mlflow": MLflowModel,
    "python": user_code.load,
    "embeddings": networks.load_encoder,
    "torchscript": networks.load_torchscript,
    "classifier": networks.load_classifier,
}


def load(path: Path, form: str) -> Model:
    main = main_file(path, form)
    os.chdir(main.parent)
    sys.path[1:1] = [str(main.parent), str(path), str(path / "src")]
    model = (
        LOADERS[form](main)
        if form in LOADERS
        else estimator_files.model_of(estimator_files.read(main, form))
    )
    model.checks_order &= checks_rows()
    return model


def start(settings: Settings) -> tuple[Replica, Findings]:
    """Exits with the cause if the model cannot be served."""
    verification, versions = None, settings.versions
    try:
        verification = Verification(load(settings.path, settings.identity.format), settings)
        verification.run()
        replica = Replica(verification)
        devices.check_use(has_predicted=bool(replica.rows))
        return replica, replica.findings()
    except Refusal as error:
        fail(str(error), REFUSED)
    except Exception as error:
        traceback.print_exc()
        what = (
            "does not load"
            if verification is None
            else "fails its example"
            if settings.example
            else "fails"
        )
        message = (
            f"the model {what} with {versions}: {type(error).__name__}:"
            f" {str(error).split('Stack trace')[0].strip()[:800]}"
        )
        for frame in [
            frame
            for frame in traceback.extract_tb(error.__traceback__)
            if frame.filename.startswith(str(settings.path))
        ][-1:]:
            message += (
                f"\n  at line {frame.lineno} of {os.path.basename(frame.filename)}: {frame.line}"
            )
        if isinstance(error, AttributeError) and (
            name := re.search(
                r"(?:get attribute|'(?:__main__|predict)' has no attribute) '([\w.]+)'", str(error)
            )
        ):
            if re.search(r"module '(__main__|predict|keelson_serve.worker)'", str(error)):
                fail(
                    f"the pickle needs {name[1]} from the script or notebook that saved it. Move"
                    " that into a module beside the file and save the model again, or define it in"
                    " a predict.py before that loads the file",
                    REFUSED,
                )
        if isinstance(error, ModuleNotFoundError) and "." not in (error.name or "."):
            message += (
                f"\nPut {error.name}.py beside the model, or name its package in a requirements.txt"
                " there."
            )
        elif verification is None:
            message += "\nIf it needs other versions, name them in a requirements.txt beside it."
        else:
            message += verification.advice
        fail(message, LOAD_FAILED)


def respond(replica: Replica, request: Request) -> Response:
    try:
        if request.path == "/keelson/baseline":
            return Response(
                200, bodies.dump_json(replica.baseline(bodies.parse_json(request.content)))
            )
        if not request.path:
            from . import grpc_tensors

            return Response(200, grpc_tensors.infer(replica.endpoint, request.content))
        return protocols.respond(replica.endpoint, request)
    except BadInput as error:
        return Response(400, str(error))
    except BadAnswer as error:
        print(error, file=sys.stderr)
        return Response(500, str(error))
    except Exception as error:
        traceback.print_exc()
        return Response(500, f"{type(error).__name__}: {error}"[:1000])


def reply(replica: Replica, request: Request) -> Response | LastResponse:
    """A failure inside the model may have spoilt the process, as an index out of range does on a GPU."""
    earlier_calls = replica.model.calls
    response = respond(replica, request)
    if response.status == 200:
        return response
    if fault := devices.fault():
        return LastResponse(response, f"a request left its GPU unusable ({fault})")
    has_run = response.status >= 500 or replica.model.calls != earlier_calls
    if has_run and (failure := replica.example_failure()):
        return LastResponse(response, f"it no longer answered its example ({failure})")
    return response


def serve(front: socket.socket) -> None:
    reader = front.makefile("rb")

    def receive() -> bytes:
        size = int.from_bytes(reader.read(8), "big")
        return reader.read(size) if size else sys.exit(0)

    replica, found = start(pickle.loads(receive()))
    # A large request starts many collections, which need not visit the libraries' objects.
    gc.collect()
    gc.freeze()
    front.sendall(framed(found))
    while True:
        front.sendall(framed(reply(replica, pickle.loads(receive()))))


def main() -> None:
    # It ends with the front process, which first lets the requests finish.
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    signal.signal(signal.SIGTERM, lambda *_: None)
    signal.signal(signal.SIGINT, lambda *_: None)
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
