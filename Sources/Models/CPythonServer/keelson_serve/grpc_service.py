"""The Open Inference Protocol over gRPC."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

import grpc
from open_inference.grpc import protocol, service

from .messages import Request, Response
from .specs import Json

CODES = {
    400: grpc.StatusCode.INVALID_ARGUMENT,
    499: grpc.StatusCode.CANCELLED,
    503: grpc.StatusCode.UNAVAILABLE,
}


class Service:
    def __init__(
        self, metadata: dict[str, Json], run: Callable[[Request], Awaitable[Response]]
    ) -> None:
        self.metadata, self.run = metadata, run

    async def start(self, addresses: list[str], bytes_max: int) -> grpc.aio.Server:
        server = grpc.aio.server(
            options=[("grpc.max_receive_message_length", bytes_max), ("grpc.so_reuseport", 0)]
        )
        service.add_GRPCInferenceServiceServicer_to_server(self, server)
        for address in addresses:
            server.add_insecure_port(address)
        await server.start()
        return server

    async def find(self, name: str, version: str, context: grpc.aio.ServicerContext) -> None:
        if name != self.metadata["name"] or version not in ("", *self.metadata["versions"]):
            await context.abort(grpc.StatusCode.NOT_FOUND, f"Model {name} not found")

    async def ServerLive(
        self, request: protocol.ServerLiveRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ServerLiveResponse:
        return protocol.ServerLiveResponse(live=True)

    async def ServerReady(
        self, request: protocol.ServerReadyRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ServerReadyResponse:
        return protocol.ServerReadyResponse(ready=True)

    async def ServerMetadata(
        self, request: protocol.ServerMetadataRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ServerMetadataResponse:
        return protocol.ServerMetadataResponse(
            name="keelson", version="1", extensions=["binary_tensor_data"]
        )

    async def ModelReady(
        self, request: protocol.ModelReadyRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ModelReadyResponse:
        await self.find(request.name, request.version, context)
        return protocol.ModelReadyResponse(ready=True)

    async def ModelMetadata(
        self, request: protocol.ModelMetadataRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ModelMetadataResponse:
        await self.find(request.name, request.version, context)
        found = self.metadata
        inputs = [
            {name: tensor[name] for name in ("name", "datatype", "shape")}
            for tensor in found["inputs"]
        ]
        return protocol.ModelMetadataResponse(
            name=found["name"],
            versions=found["versions"],
            platform=found["platform"],
            inputs=inputs,
            outputs=found["outputs"],
        )

    async def ModelInfer(
        self, request: protocol.ModelInferRequest, context: grpc.aio.ServicerContext
    ) -> protocol.ModelInferResponse:
        await self.find(request.model_name, request.model_version, context)
        status, body, *_ = await self.run(Request("", request.SerializeToString()))
        if status != 200:
            await context.abort(CODES.get(status, grpc.StatusCode.INTERNAL), body)
        return protocol.ModelInferResponse.FromString(body)
