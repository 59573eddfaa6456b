"""The messages of Open Inference's ModelInfer, which a worker decodes and encodes."""

from __future__ import annotations

from open_inference.grpc import protocol

from . import protocols, tensor_codec
from .endpoint import Endpoint
from .errors import BadInput
from .specs import Foreign, Json


def contents_field(datatype: str) -> str:
    name = datatype.lower()
    return (
        name if name in ("int64", "uint64") or "int" not in name else name.rstrip("0123456789")
    ) + "_contents"


def parameters_of(message: Foreign) -> dict[str, Json]:
    return {
        name: value
        for name, choice in message.parameters.items()
        for _, value in choice.ListFields()
    }


def infer(endpoint: Endpoint, content: bytes) -> bytes:
    request = protocol.ModelInferRequest.FromString(content)
    raw = list(request.raw_input_contents)
    typed = [
        list(getattr(tensor.contents, contents_field(tensor.datatype), []))
        for tensor in request.inputs
    ]
    if not request.inputs or raw and len(raw) != typed.count([]):
        raise BadInput(f"the request has {len(request.inputs)} inputs and {len(raw)} raw contents")
    rest = iter(raw)
    inputs = [
        {
            "name": tensor.name,
            "datatype": tensor.datatype,
            "shape": list(tensor.shape),
            "parameters": parameters_of(tensor),
            "data": values or next(rest, []),
        }
        for tensor, values in zip(request.inputs, typed)
    ]
    asked = [
        {"name": output.name, "parameters": parameters_of(output)} for output in request.outputs
    ]
    outputs = protocols.infer(
        endpoint,
        {"inputs": inputs, "outputs": asked},
        protocols.checked(endpoint, parameters_of(request)),
    )
    response = protocol.ModelInferResponse(id=request.id, **endpoint.identity.fields)
    is_raw = bool(raw) or any(
        getattr(values, "dtype", None) == "float16" for values in outputs.values()
    )
    for name, values in outputs.items():
        tensor = tensor_codec.encode(name, values, is_raw)
        output = response.outputs.add(name=name, datatype=tensor["datatype"], shape=tensor["shape"])
        for key, text in tensor["parameters"].items():
            output.parameters[key].string_param = text
        if is_raw:
            response.raw_output_contents.append(tensor["data"])
        else:
            items = (
                map(str.encode, tensor["data"]) if output.datatype == "BYTES" else tensor["data"]
            )
            getattr(output.contents, contents_field(output.datatype)).extend(items)
    return bytes(response.SerializeToString())
