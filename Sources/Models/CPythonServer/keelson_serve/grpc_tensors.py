"""The messages of Open Inference's ModelInfer, which a worker decodes and encodes."""

from __future__ import annotations

from typing import Any

import numpy
from open_inference.grpc import protocol

from . import images, protocols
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
    return [text if images.is_image(text) else text.decode() for text in texts]


def infer(model: Model, content: bytes) -> bytes:
    request = protocol.ModelInferRequest.FromString(content)
    parameters = {name: value for name, choice in request.parameters.items() for _, value in choice.ListFields()}
    raw = list(request.raw_input_contents)
    if not request.inputs or raw and len(raw) != len(request.inputs):
        raise BadInput(f"the request has {len(request.inputs)} inputs and {len(raw)} raw contents")
    tensors = {}
    for index, tensor in enumerate(request.inputs):
        protocols.check_encoding(tensor.name, {name: choice.string_param for name, choice in tensor.parameters.items()})
        try:
            tensors[tensor.name] = protocols.decode(tensor.name, tensor.datatype, list(tensor.shape), values(tensor, raw[index] if raw else None))
        except ValueError as error:
            raise BadInput(f"input {shown(tensor.name)}: {error}") from None
    for output in request.outputs:
        protocols.check_encoding(output.name, {name: choice.string_param for name, choice in output.parameters.items()})
    outputs = protocols.infer(model, tensors, [output.name for output in request.outputs], protocols.checked(model, parameters))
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
    return bytes(response.SerializeToString())
