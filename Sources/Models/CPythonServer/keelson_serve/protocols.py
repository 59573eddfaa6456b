"""The bodies of requests and responses: plain JSON rows, Open Inference tensors, OpenAI's embeddings and MLflow's invocations."""

from __future__ import annotations

import base64
import importlib
import math
import os
import uuid
from typing import Any

import numpy

from .errors import BadInput, listed, shown
from .inputs import Inputs, Tensors, as_array, datatype, rows_of
from .models import Model, plain

NAME, VERSION = os.environ.get("MODEL_NAME", ""), os.environ.get("MODEL_VERSION", "")
IDENTITY = {"model_name": NAME, **({"model_version": VERSION} if VERSION else {})}
ROW_KEYS = ("instances", "rows", "records", "dataframe_records", "dataframe_split", "inputs", "texts", "data")
DTYPES = {datatype(dtype): dtype for dtype in map(numpy.dtype, "bool uint8 uint16 uint32 uint64 int8 int16 int32 int64 float16 float32 float64 object".split())}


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


def infer(model: Model, tensors: dict[str, Any], wanted: list[str]) -> dict[str, Any]:
    """Arrays of at least two dimensions, by name."""
    batch = model.inputs.from_tensors(tensors)
    if model.tensors:
        outputs = model.tensors(batch)
        if unknown := [name for name in wanted if name not in outputs]:
            raise BadInput(f"the model has no output {listed(unknown)}, only {listed(outputs)}")
        outputs = {name: outputs[name] for name in wanted or outputs}
    else:
        outputs = {}
        for name in wanted or list(model.methods)[:1]:
            result = model.call(name, batch)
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
    if has_tensors(body):
        asked = body.get("outputs") or []
        if not isinstance(asked, list) or not all(isinstance(output, dict) and isinstance(output.get("name"), str) for output in asked):
            raise BadInput("`outputs` must be a list of objects with a name")
        default = ["predict", "predict_proba"] if wants_probabilities and not model.tensors else []
        outputs = infer(model, tensors_in(body), [output["name"] for output in asked] or default)
        return {**IDENTITY, "id": body.get("id") or str(uuid.uuid4()), "parameters": {}, "outputs": [
            {"name": name, "shape": list(array.shape), "datatype": datatype(array.dtype),
             "parameters": {"content_type": "np" if array.dtype.kind in "fiub" else "str"}, "data": array.ravel().tolist()}
            for name, array in outputs.items()]}
    rows = rows_in(body, model.inputs)
    if not rows:
        raise BadInput("the request has no rows")
    response: dict[str, Any] = {**IDENTITY, "predictions": model.answer(rows)}
    if wants_probabilities:
        # The rows are converted again, since a transformer may have changed the batch in place.
        response["probabilities"] = model.answer(rows, "predict_proba")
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
    encoding = body.get("encoding_format") or "float"
    if encoding not in ("float", "base64"):
        raise BadInput("`encoding_format` must be float or base64")
    texts = model.inputs.from_rows([given] if isinstance(given, str) else given)
    vectors = model.call("", texts).astype("<f4")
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
