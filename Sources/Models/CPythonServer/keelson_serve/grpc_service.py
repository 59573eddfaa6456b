"""The Open Inference Protocol over gRPC."""

from __future__ import annotations

from collections.abc import Awaitable
from typing import Any, Callable

import grpc
import numpy
from open_inference.grpc import protocol, service

from . import protocols
from .errors import BadInput, shown
from .inputs import datatype
from .models import Model


def field(kind: str) -> str:
    name = kind.lower()
    return (name if name in ("int64", "uint64") or "int" not in name else name.rstrip("0123456789")) + "_contents"


def values(tensor: Any, raw: bytes | None) -> Any:
    if tensor.datatype != "BYTES":
        if raw is not None:
            return numpy.frombuffer(raw, protocols.DTYPES.get(tensor.datatype, "uint8")).copy()
        return list(getattr(tensor.contents, field(tensor.datatype), []))
    texts, start = list(tensor.contents.bytes_contents), 0
    while raw is not None and start < len(raw):
        end = start + 4 + int.from_bytes(raw[start:start + 4], "little")
        texts.append(raw[start + 4:end])
        start = end
    return [text.decode() for text in texts]


def infer(model: Model, request: Any) -> Any:
    raw = list(request.raw_input_contents)
    if not request.inputs or raw and len(raw) != len(request.inputs):
        raise BadInput(f"the request has {len(request.inputs)} inputs and {len(raw)} raw contents")
    tensors = {}
    for index, tensor in enumerate(request.inputs):
        try:
            tensors[tensor.name] = protocols.decode(tensor.name, tensor.datatype, list(tensor.shape), values(tensor, raw[index] if raw else None))
        except ValueError as error:
            raise BadInput(f"input {shown(tensor.name)}: {error}") from None
    outputs = protocols.infer(model, tensors, [output.name for output in request.outputs])
    response = protocol.ModelInferResponse(id=request.id, **protocols.IDENTITY)
    is_raw = raw or any(array.dtype == "float16" for array in outputs.values())
    for name, array in outputs.items():
        output = response.outputs.add(name=name, datatype=datatype(array.dtype), shape=array.shape)
        is_text = output.datatype == "BYTES"
        output.parameters["content_type"].string_param = "str" if is_text else "np"
        items = [str(item).encode() for item in array.flat] if is_text else array.ravel().tolist()
        if is_raw:
            response.raw_output_contents.append(b"".join(len(item).to_bytes(4, "little") + item for item in items) if is_text else array.tobytes())
        else:
            getattr(output.contents, field(output.datatype)).extend(items)
    return response


class Service:
    def __init__(self, model: Model, run: Callable[..., Awaitable[Any]]) -> None:
        self.model, self.run = model, run

    async def start(self, address: str, bytes_max: int) -> Any:
        server = grpc.aio.server(options=[("grpc.max_receive_message_length", bytes_max), ("grpc.so_reuseport", 0)])
        service.add_GRPCInferenceServiceServicer_to_server(self, server)
        server.add_insecure_port(address)
        await server.start()
        return server

    @staticmethod
    async def find(name: str, version: str, context: Any) -> None:
        if name != protocols.NAME or version not in ("", protocols.VERSION):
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
        found = protocols.metadata(self.model)
        inputs = [{name: tensor[name] for name in ("name", "datatype", "shape")} for tensor in found["inputs"]]
        return protocol.ModelMetadataResponse(name=found["name"], versions=found["versions"], platform=found["platform"], inputs=inputs)

    async def ModelInfer(self, request: Any, context: Any) -> Any:
        await self.find(request.model_name, request.model_version, context)
        try:
            return await self.run(infer, self.model, request)
        except BadInput as error:
            await context.abort(grpc.StatusCode.INVALID_ARGUMENT, str(error))
        except Exception as error:
            await context.abort(grpc.StatusCode.INTERNAL, f"{type(error).__name__}: {error}"[:1000])
