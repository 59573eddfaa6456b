"""The Open Inference Protocol over gRPC."""

from __future__ import annotations

from collections.abc import Awaitable
from typing import Any, Callable

import grpc
from open_inference.grpc import protocol, service

from .pool import Request, Response
from .settings import NAME, VERSION

CODES = {400: grpc.StatusCode.INVALID_ARGUMENT, 499: grpc.StatusCode.CANCELLED, 503: grpc.StatusCode.UNAVAILABLE}


class Service:
    def __init__(self, metadata: dict[str, Any], run: Callable[[Request], Awaitable[Response]]) -> None:
        self.metadata, self.run = metadata, run

    async def start(self, address: str, bytes_max: int) -> Any:
        server = grpc.aio.server(options=[("grpc.max_receive_message_length", bytes_max), ("grpc.so_reuseport", 0)])
        service.add_GRPCInferenceServiceServicer_to_server(self, server)
        server.add_insecure_port(address)
        await server.start()
        return server

    @staticmethod
    async def find(name: str, version: str, context: Any) -> None:
        if name != NAME or version not in ("", VERSION):
            await context.abort(grpc.StatusCode.NOT_FOUND, f"Model {name} not found")

    async def ServerLive(self, request: Any, context: Any) -> Any:
        return protocol.ServerLiveResponse(live=True)

    async def ServerReady(self, request: Any, context: Any) -> Any:
        return protocol.ServerReadyResponse(ready=True)

    async def ServerMetadata(self, request: Any, context: Any) -> Any:
        return protocol.ServerMetadataResponse(name="keelson", version="1")

    async def ModelReady(self, request: Any, context: Any) -> Any:
        await self.find(request.name, request.version, context)
        return protocol.ModelReadyResponse(ready=True)

    async def ModelMetadata(self, request: Any, context: Any) -> Any:
        await self.find(request.name, request.version, context)
        found = self.metadata
        inputs = [{name: tensor[name] for name in ("name", "datatype", "shape")} for tensor in found["inputs"]]
        return protocol.ModelMetadataResponse(name=found["name"], versions=found["versions"], platform=found["platform"], inputs=inputs)

    async def ModelInfer(self, request: Any, context: Any) -> Any:
        await self.find(request.model_name, request.model_version, context)
        status, body = await self.run(Request("", request.SerializeToString(), content_type="application/grpc"))
        if status != 200:
            await context.abort(CODES.get(status, grpc.StatusCode.INTERNAL), body)
        return protocol.ModelInferResponse.FromString(body)
