"""The front process. It speaks HTTP with uvicorn and gRPC with grpcio, and never loads the model, so probes do not wait for it."""

from __future__ import annotations

import asyncio
import hmac
import json
import os
import re
import signal
import sys
import time
import urllib.parse
from typing import Any

import orjson
import prometheus_client
import uvicorn
import uvloop

from . import grpc_service, settings
from .pool import Pool, Request, Response, WorkerEnded
from .settings import NAME, VERSION

BODY_BYTES_MAX = 64 << 20
HOST = os.environ["POD_IP"]
LIBRARIES = "scikit-learn|xgboost|xgboost-cpu|lightgbm|catboost|onnxruntime|mlflow|torch|sentence-transformers|transformers"
# How long the replacement of a worker is reported to the controller.
REPORTED_SECONDS = 600
# Watching for a client's departure takes a task, which a quick request does without.
UNWATCHED_SECONDS = 0.05


class Application:
    """For ASGI."""

    def __init__(self, pool: Pool, found: dict[str, Any], token: str) -> None:
        self.pool, self.token = pool, token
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
            self.pages.update({base: found["metadata"], base + "/openapi.json": found["openapi"], base + "/ready": {"name": NAME, "ready": True}})
            self.calls.add(base + "/infer")
        self.path = found["example"]["path"]
        self.calls.add(self.path)
        # The lock names packages and indexes, which the model's clients need not know.
        self.pages.update({"/openapi.json": found["openapi"], "/keelson/example": found["example"], "/keelson/report/" + token: found["report"]})

    async def run(self, request: Request, receive: Any = None) -> Response:
        start, future, watchers = time.monotonic(), self.pool.submit(request), []

        def watch() -> None:
            # After the body, the only message is that of a disconnect.
            watchers.append(asyncio.ensure_future(receive()))
            watchers[0].add_done_callback(lambda _: future.cancel())

        if receive:
            timer = asyncio.get_running_loop().call_later(UNWATCHED_SECONDS, watch)
        try:
            response = await future
        except asyncio.CancelledError:
            response = (499, "the client has left")
        if receive:
            timer.cancel()
        (self.successes if response[0] == 200 else self.failures).inc()
        if response[0] == 200:
            self.seconds.observe(time.monotonic() - start)
        return response

    def health(self) -> dict[str, str]:
        last = self.pool.last_replacement
        if last is None or time.monotonic() - last[0] > REPORTED_SECONDS:
            return {}
        return {"problem": f"a worker was replaced, because {last[1]} ({self.pool.replacements} so far)"}

    def has_token(self, scope: dict[str, Any]) -> bool:
        given = urllib.parse.parse_qs(scope["query_string"].decode("latin-1")).get("token", [""])[0]
        return bool(given) and hmac.compare_digest(given.encode(), self.token.encode())

    async def respond(self, scope: dict[str, Any], receive: Any) -> Response:
        path, method = scope["path"], scope["method"]
        # These two give rows of the example, which are training data. The first note has only the libraries' versions.
        if path == "/keelson/baseline" and not self.has_token(scope):
            return 403, "this route is not for the model's clients"
        if path == "/keelson/example" and not self.has_token(scope):
            return 200, orjson.dumps({**self.pages[path], "request": None, "notes": self.pages[path]["notes"][:1]})
        if method in ("GET", "HEAD") and path in self.pages:
            return (503, "the worker is being replaced") if path.endswith("/ready") and not self.pool.ready else (200, orjson.dumps(self.pages[path]))
        if path == "/keelson/health":
            return 200, orjson.dumps(self.health())
        if method != "POST" or path not in self.calls:
            return 405 if path in self.calls or path in self.pages else 404, f"no route for {method} {path}; the model takes POST {self.path}"
        content, size, message = [], 0, {"more_body": True}
        while message.get("more_body"):
            message = await receive()
            piece: Any = message.get("body", b"")
            size += len(piece)
            if size <= BODY_BYTES_MAX:
                content.append(piece)
        if size > BODY_BYTES_MAX:
            return 413, f"the body has more than {BODY_BYTES_MAX >> 20} MiB"
        if "body" not in message:
            return 499, "the client has left"
        content_type = dict(scope["headers"]).get(b"content-type", b"application/json").decode("latin-1")
        return await self.run(Request(path, b"".join(content), scope["query_string"].decode("latin-1"), content_type), receive)

    async def __call__(self, scope: dict[str, Any], receive: Any, send: Any) -> None:
        if scope["type"] == "lifespan":
            await receive()
            service = grpc_service.Service(self.pages[f"/v2/models/{NAME}"], self.run)
            server = await service.start(f"[{HOST}]:8081" if ":" in HOST else f"{HOST}:8081", settings.grpc_bytes_max() or BODY_BYTES_MAX)
            await send({"type": "lifespan.startup.complete"})
            await receive()
            await server.stop(grace=3600)
            await send({"type": "lifespan.shutdown.complete"})
            return
        status, body = await self.respond(scope, receive)
        if isinstance(body, str):
            # OpenAI's clients expect an object.
            body = json.dumps({"error": {"message": body} if self.path == "/v1/embeddings" else body}).encode()
        await send({"type": "http.response.start", "status": status,
                    "headers": [(b"content-type", b"application/json"), (b"content-length", b"%d" % len(body))]})
        await send({"type": "http.response.body", "body": body})


async def serve() -> int:
    lock, token = os.environ.pop("KEELSON_LOCK"), os.environ.pop("KEELSON_TOKEN", "")
    pins = re.findall(rf"^(?:# )?(python|{LIBRARIES})(?: |==)(\S+)", lock, re.M)
    pool = Pool({**{name: settings.document(name.upper()) for name in ("example", "schema", "baseline")},
                 "is_proven": bool(os.environ.pop("KEELSON_COMPARISON", "")),
                 "versions": ", ".join(f"{name.replace('python', 'Python')} {version}" for name, version in pins)})
    if settings.workers() > 1:
        # Each worker's numerical libraries would otherwise start a thread for every core.
        os.environ.setdefault("OMP_NUM_THREADS", str(max(1, len(os.sched_getaffinity(0)) // settings.workers())))
    try:
        found = await pool.start(settings.workers())
    except WorkerEnded as end:
        return end.code or 1
    found["report"]["lock"] = lock
    print("\n".join(found["example"]["notes"]))
    prometheus_client.start_http_server(8082, HOST)
    server = uvicorn.Server(uvicorn.Config(
        Application(pool, found, token), host=HOST, port=8080, lifespan="on", ws="none", log_level="info" if settings.logs_requests() else "warning",
        access_log=settings.logs_requests(), proxy_headers=False, timeout_keep_alive=3600))
    await server.serve()
    return 0 if server.started else 1


if __name__ == "__main__":
    # As the first process of a container it has no default action for the signal.
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    sys.exit(uvloop.new_event_loop().run_until_complete(serve()))
