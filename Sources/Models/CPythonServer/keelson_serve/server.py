"""Loads and verifies the model, and then serves it with uvicorn and grpcio."""

from __future__ import annotations

import asyncio
import concurrent.futures
import json
import os
import re
import time
import traceback
import urllib.parse
from pathlib import Path
from typing import Any, Callable

import orjson
import prometheus_client
import uvicorn

from . import grpc_service, models, protocols
from .errors import LOAD_FAILED, BadInput, Refusal, fail
from .protocols import NAME, VERSION
from .verification import Verification

BODY_BYTES_MAX = 64 << 20
HOST = os.environ["POD_IP"]
LIBRARIES = "scikit-learn|xgboost|xgboost-cpu|lightgbm|onnxruntime|mlflow|torch|sentence-transformers"


def parse(content: bytes) -> Any:
    try:
        return orjson.loads(content)
    except ValueError:
        try:
            # Python's clients write NaN, and Windows a byte order mark.
            return json.loads(content)
        except (ValueError, RecursionError) as error:
            raise BadInput(f"the body is not valid JSON: {error}") from None


class Application:
    """For ASGI. Predictions run one at a time on a second thread, so a model need not be thread-safe and probes never wait."""

    def __init__(self, model: models.Model, verification: Verification) -> None:
        self.model, self.verification = model, verification
        self.worker = concurrent.futures.ThreadPoolExecutor(1)
        self.successes, self.failures, self.seconds = (
            kind("model_infer_request_" + name, text, ["model", "version"]).labels(NAME, VERSION) for kind, name, text in (
                (prometheus_client.Counter, "success", "Requests that the model answered"),
                (prometheus_client.Counter, "failure", "Requests that failed"), (prometheus_client.Summary, "duration", "Their seconds")))
        self.pages: dict[str, Any] = dict.fromkeys(["/v2/health/live", "/v2/health/ready", "/ping", "/health"], {})
        self.pages["/v2"] = {"name": "keelson", "version": "1", "extensions": []}
        self.pages["/v1/models"] = {"object": "list", "data": [{"id": NAME, "object": "model"}], "models": [NAME]}
        self.pages[f"/v1/models/{NAME}"] = {"name": NAME, "ready": True}
        self.calls = {f"/v1/models/{NAME}:predict", "/invocations", "/keelson/baseline"}
        for base in (f"/v2/models/{NAME}", f"/v2/models/{NAME}/versions/{VERSION}"):
            self.pages.update({base: protocols.metadata(model), base + "/ready": {"name": NAME, "ready": True}})
            self.calls.add(base + "/infer")
        self.path = "/v1/embeddings" if model.encoder is not None else "/invocations" if model.pyfunc is not None else f"/v2/models/{NAME}/infer"
        self.calls.add(self.path)
        self.pages["/keelson/example"] = {"path": self.path, "request": verification.request(), "notes": verification.notes, "version": VERSION}

    async def run(self, work: Callable[..., Any], *arguments: Any) -> Any:
        start = time.monotonic()
        try:
            result = await asyncio.get_running_loop().run_in_executor(self.worker, work, *arguments)
        except Exception as error:
            self.failures.inc()
            if not isinstance(error, BadInput):
                traceback.print_exc()
            raise
        self.successes.inc()
        self.seconds.observe(time.monotonic() - start)
        return result

    def post(self, scope: dict[str, Any], content: bytes) -> tuple[int, bytes]:
        path = scope["path"]
        flag = urllib.parse.parse_qs(scope["query_string"].decode("latin-1"), keep_blank_values=True).get("probabilities", ["false"])
        wants_probabilities = flag[0].lower() not in ("false", "0")
        content_type = dict(scope["headers"]).get(b"content-type", b"application/json").decode("latin-1")
        is_mlflow = path == "/invocations" and self.model.pyfunc is not None and not wants_probabilities
        body = {} if is_mlflow and "csv" in content_type else parse(content)
        if is_mlflow and isinstance(body, dict) and not protocols.has_tensors(body):
            is_plain = body.keys() & {"probabilities", "rows", *self.model.inputs.order} - {"inputs", "input", "messages", "prompt"}
            # Without a signature MLflow would pass the columns on in the client's order.
            is_unordered = body and self.model.inputs.is_named and self.model.pyfunc.metadata.signature is None
            if not is_plain and not is_unordered and (response := protocols.invoke(self.model, content, content_type)):
                return response
        if path == "/keelson/baseline":
            if not isinstance(body, dict) or not all(isinstance(value, str) for value in body.values()):
                raise BadInput("the body must be an object of strings")
            return 200, orjson.dumps(self.verification.baseline(body))
        if path == "/v1/embeddings":
            return 200, orjson.dumps(protocols.embed(self.model, body))
        return 200, orjson.dumps(protocols.predict(self.model, body, wants_probabilities))

    def error(self, status: int, message: str) -> tuple[int, bytes]:
        # OpenAI's clients expect an object.
        return status, json.dumps({"error": message if self.model.encoder is None else {"message": message}}).encode()

    async def respond(self, scope: dict[str, Any], receive: Any) -> tuple[int, bytes]:
        path, method = scope["path"], scope["method"]
        if method in ("GET", "HEAD") and path in self.pages:
            return 200, orjson.dumps(self.pages[path])
        if method != "POST" or path not in self.calls:
            return self.error(405 if path in self.calls or path in self.pages else 404, f"no route for {method} {path}; the model takes POST {self.path}")
        content, size, message = [], 0, {"more_body": True}
        while message.get("more_body"):
            message = await receive()
            piece: Any = message.get("body", b"")
            size += len(piece)
            if size <= BODY_BYTES_MAX:
                content.append(piece)
        if size > BODY_BYTES_MAX:
            return self.error(413, f"the body has more than {BODY_BYTES_MAX >> 20} MiB")
        try:
            response: tuple[int, bytes] = await self.run(self.post, scope, b"".join(content))
            return response
        except BadInput as error:
            return self.error(400, str(error))
        except Exception as error:
            return self.error(500, f"{type(error).__name__}: {error}"[:1000])

    async def __call__(self, scope: dict[str, Any], receive: Any, send: Any) -> None:
        if scope["type"] == "lifespan":
            await receive()
            server = await grpc_service.Service(self.model, self.run).start(f"[{HOST}]:8081" if ":" in HOST else f"{HOST}:8081", BODY_BYTES_MAX)
            await send({"type": "lifespan.startup.complete"})
            await receive()
            await server.stop(grace=3600)
            await send({"type": "lifespan.shutdown.complete"})
            return
        status, body = await self.respond(scope, receive)
        await send({"type": "http.response.start", "status": status,
                    "headers": [(b"content-type", b"application/json"), (b"content-length", b"%d" % len(body))]})
        await send({"type": "http.response.body", "body": body})


def start(versions: str) -> Application:
    spec = "".join(os.environ.pop(name) for name in sorted(os.environ) if name.startswith("KEELSON_EXAMPLE_"))
    model = None
    try:
        model = models.load(Path(os.environ["MODEL_PATH"]), os.environ["KEELSON_FORMAT"])
        verification = Verification(model, json.loads(spec or "{}"))
        verification.notes.insert(0, f"It runs on {versions}.")
        return Application(model, verification)
    except Refusal as error:
        fail(str(error))
    except Exception as error:
        traceback.print_exc()
        what = "does not load" if model is None else "fails its example" if '"data"' in spec else "fails"
        message = f"the model {what} with {versions}: {type(error).__name__}: {str(error).split('Stack trace')[0].strip()[:800]}"
        for frame in [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(os.environ["MODEL_PATH"])][-1:]:
            message += f"\n  at line {frame.lineno} of {os.path.basename(frame.filename)}: {frame.line}"
        if isinstance(error, AttributeError) and (name := re.search(r"(?:get attribute|'(?:__main__|predict)' has no attribute) '([\w.]+)'", str(error))):
            if re.search(r"module '(__main__|predict|keelson_serve.server)'", str(error)):
                fail(f"the pickle needs {name[1]} from the script or notebook that saved it. Move that into a module beside the file and "
                     "save the model again, or define it in a predict.py before that loads the file")
        if isinstance(error, ModuleNotFoundError) and "." not in (error.name or "."):
            message += f"\nPut {error.name}.py beside the model, or name its package in a requirements.txt there."
        elif model is None:
            message += "\nIf it needs other versions, name them in a requirements.txt beside it."
        fail(message, LOAD_FAILED)


def main() -> None:
    lock = os.environ.pop("KEELSON_LOCK")
    found = re.findall(rf"^(?:# )?(python|{LIBRARIES})(?: |==)(\S+)", lock, re.M)
    application = start(", ".join(f"{name.replace('python', 'Python')} {version}" for name, version in found))
    # The controller takes the lock from the log of the revision's first ready pod.
    print("\n".join(["", "--- lock", *("| " + line for line in lock.splitlines()), "--- end of lock", *application.verification.notes]), flush=True)
    prometheus_client.start_http_server(8082, HOST)
    uvicorn.run(application, host=HOST, port=8080, lifespan="on", ws="none", log_level="warning", access_log=False,
                proxy_headers=False, timeout_keep_alive=3600)


if __name__ == "__main__":
    main()
