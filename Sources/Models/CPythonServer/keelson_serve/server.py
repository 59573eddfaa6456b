"""The front process.

It speaks HTTP with uvicorn and gRPC with grpcio, and never loads the model, so probes do not wait
for it.
"""

from __future__ import annotations

import asyncio
import hmac
import ipaddress
import json
import os
import re
import signal
import socket
import sys
import time
import urllib.parse
from collections.abc import Awaitable, Callable
from typing import Any

import orjson
import prometheus_client
import uvicorn
import uvloop

from . import grpc_service, settings
from .errors import announce, fail
from .messages import BODY_BYTES_MAX, Findings, Request, Response
from .pool import Pool, WorkerEnded
from .settings import Settings
from .specs import Json

# The messages of ASGI.
Message = dict[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]

LIBRARIES = "scikit-learn|xgboost|xgboost-cpu|lightgbm|catboost|onnxruntime|mlflow|torch|sentence-transformers|transformers"
# How long the replacement of a worker is reported to the controller.
REPORTED_SECONDS = 600
# Watching for a client's departure takes a task, which a quick request does without.
UNWATCHED_SECONDS = 0.05


def triton_config(metadata: dict[str, Json]) -> dict[str, Json]:
    """What Triton's `get_model_config` reads. Without a batch size, the dimensions include the rows."""

    def tensors(side: str) -> list[dict[str, Json]]:
        return [
            {
                "name": tensor["name"],
                "data_type": "TYPE_" + tensor["datatype"].replace("BYTES", "STRING"),
                "dims": tensor["shape"],
            }
            for tensor in metadata[side]
        ]

    return {
        "name": metadata["name"],
        "platform": metadata["platform"],
        "max_batch_size": 0,
        "input": tensors("inputs"),
        "output": tensors("outputs"),
    }


class Application:
    """For ASGI."""

    def __init__(self, pool: Pool, found: Findings, token: str, grpc_addresses: list[str]) -> None:
        self.pool, self.token = pool, token
        self.metadata, self.grpc_addresses = found.metadata, grpc_addresses
        name, version = pool.settings.identity.name, pool.settings.identity.version
        self.successes, self.failures, self.seconds = (
            kind("model_infer_request_" + suffix, text, ["model", "version"]).labels(name, version)
            for kind, suffix, text in (
                (prometheus_client.Counter, "success", "Requests that the model answered"),
                (prometheus_client.Counter, "failure", "Requests that failed"),
                (prometheus_client.Summary, "duration", "Their seconds"),
            )
        )
        self.pages: dict[str, Json] = dict.fromkeys(
            ["/v2/health/live", "/v2/health/ready", "/ping", "/health"], {}
        )
        self.pages["/v2"] = {
            "name": "keelson",
            "version": "1",
            "extensions": ["binary_tensor_data"],
        }
        self.pages["/v1/models"] = {
            "object": "list",
            "data": [{"id": name, "object": "model"}],
            "models": [name],
        }
        self.pages[f"/v1/models/{name}"] = {"name": name, "ready": True}
        self.calls = {f"/v1/models/{name}:predict", "/invocations", "/keelson/baseline"}
        for base in (f"/v2/models/{name}", f"/v2/models/{name}/versions/{version}"):
            self.pages.update(
                {
                    base: found.metadata,
                    base + "/config": triton_config(found.metadata),
                    base + "/openapi.json": found.openapi,
                    base + "/ready": {"name": name, "ready": True},
                }
            )
            self.calls.update([base + "/infer", base + "/score"])
        self.path = found.path
        self.calls.add(self.path)
        # The lock names packages and indexes, which the model's clients need not know.
        self.pages.update(
            {
                "/openapi.json": found.openapi,
                "/keelson/example": {
                    "path": found.path,
                    "request": found.request,
                    "notes": found.notes,
                    "version": version,
                },
                "/keelson/report/" + token: found.report,
            }
        )

    async def run(self, request: Request, receive: Receive | None = None) -> Response:
        start, future, watchers = time.monotonic(), self.pool.submit(request), []

        def watch(receive: Receive) -> None:
            # After the body, the only message is that of a disconnect.
            watchers.append(asyncio.ensure_future(receive()))
            watchers[0].add_done_callback(lambda _: future.cancel())

        if receive:
            timer = asyncio.get_running_loop().call_later(UNWATCHED_SECONDS, watch, receive)
        try:
            response = await future
        except asyncio.CancelledError:
            response = Response(499, "the client has left")
        if receive:
            timer.cancel()
        (self.successes if response.status == 200 else self.failures).inc()
        if response.status == 200:
            self.seconds.observe(time.monotonic() - start)
        return response

    def health(self) -> dict[str, str]:
        last = self.pool.last_replacement
        if last is None or time.monotonic() - last[0] > REPORTED_SECONDS:
            return {}
        return {
            "problem": f"a worker was replaced, because {last[1]} ({self.pool.replacements} so far)"
        }

    def has_token(self, scope: Message) -> bool:
        given = urllib.parse.parse_qs(scope["query_string"].decode("latin-1")).get("token", [""])[0]
        return bool(given) and hmac.compare_digest(given.encode(), self.token.encode())

    async def respond(self, scope: Message, receive: Receive) -> Response:
        path, method = scope["path"], scope["method"]
        # These two give rows of the example, which are training data. The first note has only the
        # libraries' versions.
        if path == "/keelson/baseline" and not self.has_token(scope):
            return Response(403, "this route is not for the model's clients")
        if path == "/keelson/example" and not self.has_token(scope):
            return Response(
                200,
                orjson.dumps(
                    {**self.pages[path], "request": None, "notes": self.pages[path]["notes"][:1]}
                ),
            )
        if method in ("GET", "HEAD") and path in self.pages:
            return (
                Response(503, "the worker is being replaced")
                if path.endswith("/ready") and not self.pool.ready
                else Response(200, orjson.dumps(self.pages[path]))
            )
        if path == "/keelson/health":
            return Response(200, orjson.dumps(self.health()))
        if method != "POST" or path not in self.calls:
            return Response(
                405 if path in self.calls or path in self.pages else 404,
                f"no route for {method} {path}; the model takes POST {self.path}",
            )
        content, size = [], 0
        message: Message = {"more_body": True}
        while message.get("more_body"):
            message = await receive()
            piece = message.get("body", b"")
            size += len(piece)
            if size <= BODY_BYTES_MAX:
                content.append(piece)
        if size > BODY_BYTES_MAX:
            return Response(413, f"the body has more than {BODY_BYTES_MAX >> 20} MiB")
        if "body" not in message:
            return Response(499, "the client has left")
        headers = dict(scope["headers"])
        described = (
            headers.get(name, b"").decode("latin-1")
            for name in (b"content-type", b"content-encoding", b"inference-header-content-length")
        )
        return await self.run(
            Request(path, b"".join(content), scope["query_string"].decode("latin-1"), *described),
            receive,
        )

    async def __call__(self, scope: Message, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            await receive()
            service = grpc_service.Service(self.metadata, self.run)
            server = await service.start(
                self.grpc_addresses, settings.grpc_bytes_max() or BODY_BYTES_MAX
            )
            await send({"type": "lifespan.startup.complete"})
            await receive()
            await server.stop(grace=3600)
            await send({"type": "lifespan.shutdown.complete"})
            return
        status, body, content_type, json_length = await self.respond(scope, receive)
        if isinstance(body, str):
            # OpenAI's clients expect an object.
            body = json.dumps(
                {"error": {"message": body} if self.path == "/v1/embeddings" else body}
            ).encode()
        headers = [(b"content-type", content_type), (b"content-length", b"%d" % len(body))]
        if json_length:
            headers.append((b"inference-header-content-length", b"%d" % json_length))
        await send({"type": "http.response.start", "status": status, "headers": headers})
        await send({"type": "http.response.body", "body": body})


def with_localhost(host: str, port: int) -> list[str]:
    """Adds localhost to a pod's address, because containerd forwards ports to there.

    A pod with a loopback address shares localhost with its node, so it gets only its own address.
    """
    if host != os.environ.get("POD_IP") or ipaddress.ip_address(host).is_loopback:
        return [host]
    try:
        for number in range(port, port + 3):
            socket.create_server(("127.0.0.1", number)).close()
    except OSError as error:
        print(f"a port-forward to this pod may not reach the model: {error}", flush=True)
        return [host]
    return [host, "127.0.0.1"]


def listener(host: str, port: int) -> socket.socket:
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    return socket.create_server((host, port), family=family)


async def serve(given: Settings, host: str, port: int, lock: str, token: str) -> int:
    pool = Pool(given)
    if settings.workers() > 1:
        # Each worker's numerical libraries would otherwise start a thread for every core.
        os.environ.setdefault(
            "OMP_NUM_THREADS", str(max(1, len(os.sched_getaffinity(0)) // settings.workers()))
        )
    announce("loading the model, and checking its answers")
    try:
        found = await pool.start(settings.workers())
    except WorkerEnded as end:
        # In other cases the worker has reported the cause itself.
        if end.was_killed:
            fail(f"while it was loading, {end}", end.code)
        return end.code or 1
    found.report["lock"] = lock
    print("\n".join(found.notes), flush=True)
    hosts = with_localhost(host, port)
    for each in hosts:
        prometheus_client.start_http_server(port + 2, each)
    names = [f"[{each}]" if ":" in each else each for each in hosts]
    application = Application(pool, found, token, [f"{name}:{port + 1}" for name in names])
    server = uvicorn.Server(
        uvicorn.Config(
            application,
            host=host,
            port=port,
            lifespan="on",
            ws="none",
            log_level="info" if settings.logs_requests() else "warning",
            access_log=settings.logs_requests(),
            proxy_headers=False,
            timeout_keep_alive=3600,
        )
    )
    await server.serve([listener(each, port) for each in hosts] if len(hosts) > 1 else None)
    return 0 if server.started else 1


def run(given: Settings, host: str, port: int, lock: str = "", token: str = "") -> int:
    # As the first process of a container it has no default action for these signals.
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: os._exit(0))
    return int(uvloop.new_event_loop().run_until_complete(serve(given, host, port, lock, token)))


def main() -> int:
    """Starts the server of a pod."""
    lock, token = os.environ.pop("KEELSON_LOCK"), os.environ.pop("KEELSON_TOKEN", "")
    pins = re.findall(rf"^(?:# )?(python|{LIBRARIES})(?: |==)(\S+)", lock, re.M)
    versions = ", ".join(f"{name.replace('python', 'Python')} {version}" for name, version in pins)
    return run(Settings.from_environment(versions), os.environ["POD_IP"], 8080, lock, token)


if __name__ == "__main__":
    sys.exit(main())
