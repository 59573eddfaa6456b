"""The bodies of requests and responses: plain JSON rows, Open Inference tensors, OpenAI's embeddings and MLflow's invocations."""

from __future__ import annotations

import base64
import importlib
import json
import math
import os
import urllib.parse
import uuid
from typing import Any

import numpy
import orjson

from . import images
from .errors import BadInput, listed, shown
from .inputs import Inputs, Tensors, Untyped, as_array, datatype, rows_of
from .models import Model, plain
from .pool import Request, Response
from .settings import NAME, VERSION

IDENTITY = {"model_name": NAME, **({"model_version": VERSION} if VERSION else {})}
ROW_KEYS = ("instances", "rows", "records", "dataframe_records", "dataframe_split", "inputs", "texts", "data")
DTYPES = {datatype(dtype): dtype for dtype in map(numpy.dtype, "bool uint8 uint16 uint32 uint64 int8 int16 int32 int64 float16 float32 float64 object".split())}
# Parameters with which the clients of MLServer and Triton describe their encoding. The schema decides that here.
ENCODING_HINTS = ("content_type", "binary_data", "binary_data_output")


def parse(content: bytes) -> Any:
    try:
        return orjson.loads(content)
    except ValueError:
        try:
            # Python's clients write NaN, and Windows a byte order mark.
            return json.loads(content)
        except (ValueError, RecursionError) as error:
            raise BadInput(f"the body is not valid JSON: {error}") from None


def checked(model: Model, parameters: Any) -> dict[str, Any]:
    """A request's parameters, if the model takes them all."""
    if not isinstance(parameters, dict):
        raise BadInput("the request's parameters must be an object")
    given = {name: value for name, value in parameters.items() if value is not None and name not in ENCODING_HINTS}
    if model.parameters is not None and (unknown := given.keys() - model.parameters):
        raise BadInput(f"unknown parameter {listed(sorted(unknown))}; the model takes {listed(model.parameters) or 'none'}")
    return given


def check_encoding(tensor: Any, parameters: Any) -> None:
    if not isinstance(parameters, dict) or any(value is not None and name not in ENCODING_HINTS for name, value in parameters.items()):
        raise BadInput(f"tensor {shown(tensor)} has the parameters {shown(parameters)}, but only {listed(ENCODING_HINTS)} are supported")


def has_tensors(body: Any) -> bool:
    given = body.get("inputs") if isinstance(body, dict) else None
    return isinstance(given, list) and any(isinstance(tensor, dict) and "data" in tensor and "shape" in tensor for tensor in given[:1])


def decode(name: Any, kind: Any, shape: Any, values: Any) -> Any:
    what = f"input {shown(name)}"
    if not isinstance(kind, str) or kind not in DTYPES:
        raise BadInput(f"{what} has the datatype {shown(kind)}, not one of {listed(DTYPES)}")
    array = numpy.array(values, dtype=object) if kind == "BYTES" else as_array(values, DTYPES[kind], what)
    try:
        if array.size and isinstance(shape, list):
            return array.reshape(shape)
    except (ValueError, TypeError):
        pass
    raise BadInput(f"{what} has the shape {shown(shape)}, but {array.size} values")


def tensors_in(body: dict[str, Any]) -> dict[str, Any]:
    if not all(isinstance(tensor, dict) for tensor in body["inputs"]):
        raise BadInput("each input must be an object with a name, a shape, a datatype and data")
    for tensor in body["inputs"]:
        check_encoding(tensor.get("name"), tensor.get("parameters") or {})
    return {str(tensor.get("name")): decode(*map(tensor.get, ("name", "datatype", "shape", "data"))) for tensor in body["inputs"]}


def rows_in(body: Any, inputs: Inputs) -> list[Any]:
    """Takes a list of rows, one record, and the forms that KServe, MLflow and pandas write."""
    if has_tensors(body):
        tensors = tensors_in(body)
        return rows_of(tensors) if len(tensors) > 1 else list(numpy.atleast_1d(tensors.popitem()[1]).tolist())
    if not isinstance(body, dict):
        return body if isinstance(body, list) else [body]
    if isinstance(body.get("columns"), list) and isinstance(body.get("data"), list):
        if not all(isinstance(row, list) and len(row) == len(body["columns"]) for row in body["data"]):
            raise BadInput(f"each row of `data` must be a list of {len(body['columns'])} values")
        return [dict(zip(map(str, body["columns"]), row)) for row in body["data"]]
    for name in ROW_KEYS:
        if isinstance(body.get(name), (list, dict)) and name not in inputs.order:
            if unknown := body.keys() - {name, "id", "schema"}:
                raise BadInput(f"unknown field {listed(sorted(unknown))} beside `{name}`")
            return rows_in(body[name], inputs)
    if body and all(isinstance(column, dict) and column and all(map(str.isdigit, column)) for column in body.values()):
        return [{name: column.get(index) for name, column in body.items()} for index in next(iter(body.values()))]
    if inputs.is_fixed and not isinstance(inputs, Tensors) and all(isinstance(column, list) for column in body.values()):
        if len({len(column) for column in body.values()}) == 1:
            return [dict(zip(body, row)) for row in zip(*body.values())]
    return [body]


def infer(model: Model, tensors: dict[str, Any], wanted: list[str], parameters: dict[str, Any]) -> dict[str, Any]:
    """Arrays of at least two dimensions, by name."""
    if model.tensors:
        outputs = model.tensors(model.inputs.from_tensors(tensors))
        if unknown := [name for name in wanted if name not in outputs]:
            raise BadInput(f"the model has no output {listed(unknown)}, only {listed(outputs)}")
        outputs = {name: outputs[name] for name in wanted or outputs}
    else:
        outputs = {}
        for name in wanted or list(model.methods)[:1]:
            # A transformer may change its batch in place.
            own = {key: array.copy() for key, array in tensors.items()} if len(wanted) > 1 else tensors
            result = model.call(name, model.inputs.from_tensors(own), parameters)
            result = result if isinstance(result, numpy.ndarray) and result.dtype.kind != "O" else plain(result)
            if isinstance(result, list) and result and isinstance(result[0], dict):
                result = {column: [row[column] for row in result] for column in result[0]}
            outputs.update(result if isinstance(result, dict) else {name: result})
    arrays = {name: numpy.asarray(value) for name, value in outputs.items()}
    return {name: array.reshape(-1, 1) if array.ndim < 2 else array for name, array in arrays.items()}


def predict(model: Model, body: Any, wants_probabilities: bool) -> dict[str, Any]:
    if isinstance(body, dict) and "probabilities" not in model.inputs.order:
        wants_probabilities = body.pop("probabilities", wants_probabilities)
        if not isinstance(wants_probabilities, bool):
            raise BadInput("`probabilities` must be true or false")
    parameters = {}
    # In a bare record these would be the names of columns.
    if isinstance(body, dict) and (model.inputs.is_fixed or body.keys() & ROW_KEYS):
        for name in ("parameters", "params"):
            if name in body and name not in model.inputs.order:
                parameters.update(checked(model, body.pop(name) or {}))
    if has_tensors(body):
        asked = body.get("outputs") or []
        if not isinstance(asked, list) or not all(isinstance(output, dict) and isinstance(output.get("name"), str) for output in asked):
            raise BadInput("`outputs` must be a list of objects with a name")
        for output in asked:
            check_encoding(output["name"], output.get("parameters") or {})
        default = ["predict", "predict_proba"] if wants_probabilities and not model.tensors else []
        outputs = infer(model, tensors_in(body), [output["name"] for output in asked] or default, parameters)
        return {**IDENTITY, "id": body.get("id") or str(uuid.uuid4()), "parameters": {}, "outputs": [
            {"name": name, "shape": list(array.shape), "datatype": datatype(array.dtype),
             "parameters": {"content_type": "np" if array.dtype.kind in "fiub" else "str"}, "data": array.ravel().tolist()}
            for name, array in outputs.items()]}
    rows = rows_in(body, model.inputs)
    if not rows:
        raise BadInput("the request has no rows")
    response: dict[str, Any] = {**IDENTITY, "predictions": model.answer(rows, "", parameters)}
    if wants_probabilities:
        # The rows are converted again, since a transformer may have changed the batch in place.
        response["probabilities"] = model.answer(rows, "predict_proba", parameters)
        if model.classes is not None:
            response["classes"] = model.classes
    return response


def metadata(model: Model) -> dict[str, Any]:
    return {"name": NAME, "versions": [VERSION] if VERSION else [], "platform": os.environ["KEELSON_FORMAT"],
            "inputs": model.inputs.describe(), "outputs": [], "parameters": {}}


def embed(model: Model, body: Any) -> dict[str, Any]:
    given = body.get("input") if isinstance(body, dict) else None
    if not given or not isinstance(given, (str, list)):
        raise BadInput("`input` must be a text or a list of texts")
    checked(model, {name: body[name] for name in body.keys() - {"input", "model", "user", "encoding_format", "dimensions"}})
    encoding = body.get("encoding_format") or "float"
    if encoding not in ("float", "base64"):
        raise BadInput("`encoding_format` must be float or base64")
    texts = model.inputs.from_rows([given] if isinstance(given, str) else given)
    vectors = model.call("", texts, {}).astype("<f4")
    if body.get("dimensions") not in (None, vectors.shape[1]):
        raise BadInput(f"`dimensions` must be the model's {vectors.shape[1]}")
    tokens = sum(min(len(ids), model.encoder.max_seq_length or math.inf) for ids in model.encoder.tokenizer(texts)["input_ids"])
    data = [{"object": "embedding", "index": index, "embedding": vector.tolist() if encoding == "float" else base64.b64encode(vector).decode()}
            for index, vector in enumerate(vectors)]
    return {"object": "list", "data": data, "model": NAME, "usage": {"prompt_tokens": tokens, "total_tokens": tokens}}


def invoke(model: Model, content: bytes, content_type: str) -> tuple[int, bytes] | None:
    """By MLflow's own code. None for a release that has it only inside its server."""
    from mlflow.exceptions import MlflowException

    scoring = importlib.import_module("mlflow.pyfunc.scoring_server")
    if not hasattr(scoring, "invocations"):
        return None
    try:
        result = scoring.invocations(content.decode(), content_type, model.pyfunc, model.pyfunc.metadata.get_input_schema())
        return result.status, result.response.encode()
    except MlflowException as error:
        return error.get_http_status_code(), error.serialize_as_json().encode()


def respond(model: Model, request: Request) -> Response:
    """Every HTTP request to the model takes this path, and so does its example."""
    flag = urllib.parse.parse_qs(request.query, keep_blank_values=True).get("probabilities", ["false"])[0] if request.query else "false"
    wants_probabilities = flag.lower() not in ("false", "0")
    # MLflow converts its own formats by the signature. Without one it guesses types from the request, so a schema comes first.
    is_mlflow = (request.path == "/invocations" and model.pyfunc is not None and not wants_probabilities
                 and (model.pyfunc.metadata.signature is not None or isinstance(model.inputs, Untyped)))
    body: Any = {}
    if images.is_image(request.content) or request.content_type.startswith("image/"):
        body = [request.content]
    elif "csv" not in request.content_type:
        body = parse(request.content)
    elif not is_mlflow:
        from . import example_file

        body = example_file.read(request.content.decode(errors="replace"), "none", model.inputs).rows
    if is_mlflow and isinstance(body, dict) and not has_tensors(body):
        if not body.keys() & {"probabilities", "parameters", "rows", *model.inputs.order} - {"inputs", "input", "messages", "prompt"}:
            checked(model, body.get("params") or {})
            if response := invoke(model, request.content, request.content_type):
                return response
    return 200, orjson.dumps(embed(model, body) if request.path == "/v1/embeddings" else predict(model, body, wants_probabilities))
