"""The HTTP protocols: plain rows, Open Inference, OpenAI's embeddings and MLflow's invocations."""

from __future__ import annotations

import base64
import json
import urllib.parse
import uuid

import numpy

from . import bodies, csv_requests, images, scoring, tensor_codec
from .answers import plain
from .bodies import ROW_KEYS, dump_json
from .endpoint import Endpoint
from .errors import BadInput, listed, shown
from .inputs import Argument
from .messages import Request, Response
from .mlflow_models import MLflowModel, SignatureTable, Unsigned
from .models import PROBABILITIES, Encoder, Network, Parameters
from .rows import Rows, Values, as_list, names_in
from .specs import Json
from .tensors import Tensors


def checked(endpoint: Endpoint, parameters: Json) -> Parameters:
    """Returns a request's parameters, if the model takes them all."""
    if not isinstance(parameters, dict):
        raise BadInput("the request's parameters must be an object")
    known = endpoint.model.parameters
    given = {
        name: value
        for name, value in parameters.items()
        if value is not None and name not in tensor_codec.ENCODING_HINTS
    }
    if known is not None and (unknown := given.keys() - known):
        raise BadInput(
            f"unknown parameter {listed(sorted(unknown))}; the model takes"
            f" {listed(known) or 'none'}"
        )
    return given


def by_field(name: str, values: Values | dict[str, Json], fields: list[str]) -> dict[str, Values]:
    """Each field of the answers is a tensor, in the contract's order."""
    if (
        isinstance(values, list)
        and (fields or any(values))
        and set(map(type, values)) <= {dict, type(None)}
    ):
        records = [record or {} for record in values]
        return {
            field: [record.get(field) for record in records]
            for field in dict.fromkeys(fields + names_in(records))
        }
    return values if isinstance(values, dict) else {name: values}


def infer(
    endpoint: Endpoint, body: dict[str, Json], parameters: Parameters, binary: bytes = b""
) -> dict[str, Values]:
    """Answers a request of Open Inference with the outputs that it asks for."""
    model, inputs, asked = endpoint.model, endpoint.model.inputs, body.get("outputs") or []
    if not isinstance(asked, list) or not all(
        isinstance(output, dict) and isinstance(output.get("name"), str) for output in asked
    ):
        raise BadInput("`outputs` must be a list of objects with a name")
    wanted = list({output["name"]: tensor_codec.parameters_of(output) for output in asked})
    tensors = tensor_codec.tensors_in(
        body, binary, inputs.binary_names if isinstance(inputs, SignatureTable) else ()
    )
    feed = None
    if isinstance(inputs, Tensors):
        feed = (
            inputs.feed(tensors)
            if endpoint.passes_through
            else inputs.batches(endpoint.adapted(endpoint.rows_of(tensors)))[0].data
        )
    found: dict[str, dict[str, Values]] = {}

    def run(method: str) -> dict[str, Values]:
        if method not in found:
            if feed is None:
                values = endpoint.answer(endpoint.rows_of(tensors), method, parameters).values
            elif isinstance(model, Network) and not method:
                values = model.run(feed)
            else:
                values = model.call(method, feed, parameters)
                values = values if isinstance(values, numpy.ndarray) else plain(values)
            found[method] = by_field(
                method or next(iter(model.methods)),
                values,
                endpoint.fields if method in ("", "predict") else [],
            )
        return found[method]

    outputs = {} if wanted else run("")
    for name in wanted:
        if name in model.methods:
            outputs.update(run(name))
        elif name in run(""):
            outputs[name] = run("")[name]
        else:
            raise BadInput(
                f"the model has no output {shown(name)}, only"
                f" {listed(sorted({*run(''), *model.methods}))}"
            )
    return outputs


def tensor_response(
    endpoint: Endpoint, body: dict[str, Json], outputs: dict[str, Values], is_binary: bool
) -> Response:
    choices = {
        output["name"]: tensor_codec.parameters_of(output).get("binary_data")
        for output in body.get("outputs") or []
    }
    tensors, buffers = [], []
    for name, values in outputs.items():
        wants_binary = is_binary if choices.get(name) is None else bool(choices[name])
        tensors.append(tensor_codec.encode(name, values, wants_binary, is_json=not wants_binary))
        if wants_binary:
            buffers.append(tensors[-1].pop("data"))
            tensors[-1]["parameters"]["binary_data_size"] = len(buffers[-1])
    head = dump_json(
        {
            **endpoint.identity.fields,
            "id": body.get("id") or str(uuid.uuid4()),
            "parameters": {},
            "outputs": tensors,
        }
    )
    return (
        Response(200, b"".join([head, *buffers]), b"application/octet-stream", len(head))
        if buffers
        else Response(200, head)
    )


def predictions(
    endpoint: Endpoint, rows: Rows, parameters: Parameters, has_probabilities: bool
) -> dict[str, Json]:
    if not len(rows):
        raise BadInput("the request has no rows")
    response: dict[str, Json] = {
        **endpoint.identity.fields,
        "predictions": endpoint.answer(rows, "", parameters).json(),
    }
    if has_probabilities:
        response["probabilities"] = endpoint.answer(rows, PROBABILITIES, parameters).json()
        if endpoint.classes is not None:
            response["classes"] = endpoint.classes
    return response


def respond_to_json(
    endpoint: Endpoint, body: Json, binary: bytes, has_probabilities: bool
) -> Response:
    inputs, parameters, is_binary = endpoint.model.inputs, {}, False
    if isinstance(body, dict):
        if "probabilities" not in endpoint.names:
            has_probabilities = body.pop("probabilities", has_probabilities)
            if not isinstance(has_probabilities, bool):
                raise BadInput("`probabilities` must be true or false")
        # In a bare record for the user's code, these would be the names of columns.
        for name in ("parameters", "params"):
            if (
                name in body
                and name not in endpoint.names
                and (inputs.width or body.keys() & ROW_KEYS)
            ):
                given = body.pop(name) or {}
                parameters.update(checked(endpoint, given))
                is_binary = is_binary or bool(given.get("binary_data_output"))
    if tensor_codec.has_tensors(body):
        if (
            has_probabilities
            and not body.get("outputs")
            and not isinstance(endpoint.model, Network)
        ):
            body["outputs"] = [{"name": "predict"}, {"name": PROBABILITIES}]
        return tensor_response(endpoint, body, infer(endpoint, body, parameters, binary), is_binary)
    if binary:
        raise BadInput("binary data follows the JSON, but that has no tensors")
    rows = bodies.rows_in(body, inputs)
    if (
        endpoint.maps_inputs
        and len(rows) == len(endpoint.names) > 1
        and not isinstance(rows[0], (list, dict))
    ):
        rows = [rows]
    return Response(200, dump_json(predictions(endpoint, rows, parameters, has_probabilities)))


def embed(endpoint: Endpoint, encoder: Encoder, body: Json) -> dict[str, Json]:
    # `keelson model call -d '["a text"]'` sends its rows to this route.
    body = {"input": body} if isinstance(body, list) else body
    given = body.get("input") if isinstance(body, dict) else None
    if not given or not isinstance(given, (str, list)):
        raise BadInput("`input` must be a text or a list of texts")
    checked(
        endpoint,
        {
            name: body[name]
            for name in body.keys() - {"input", "model", "user", "encoding_format", "dimensions"}
        },
    )
    encoding = body.get("encoding_format") or "float"
    if encoding not in ("float", "base64"):
        raise BadInput("`encoding_format` must be float or base64")
    texts = encoder.inputs.batches([given] if isinstance(given, str) else given)[0].data
    vectors = numpy.asarray(endpoint.answer(texts).values, "<f4")
    if body.get("dimensions") not in (None, vectors.shape[1]):
        raise BadInput(f"`dimensions` must be the model's {vectors.shape[1]}")
    tokens = encoder.count_tokens(texts)
    data = [
        {
            "object": "embedding",
            "index": index,
            "embedding": (
                vector.tolist() if encoding == "float" else base64.b64encode(vector).decode()
            ),
        }
        for index, vector in enumerate(vectors)
    ]
    return {
        "object": "list",
        "data": data,
        "model": endpoint.identity.name,
        "usage": {"prompt_tokens": tokens, "total_tokens": tokens},
    }


def invoke(
    endpoint: Endpoint, request: Request, body: Json, rows: Rows | None = None
) -> Response | None:
    """Leaves MLflow's own formats to MLflow. `rows` are those of a CSV request."""
    model = endpoint.model
    if (
        request.path != "/invocations"
        or not isinstance(model, MLflowModel)
        or not isinstance(body, dict)
        or tensor_codec.has_tensors(body)
    ):
        return None
    # Without a signature MLflow infers the types from each request, so a schema comes first.
    if model.signature is None and not isinstance(model.inputs, Unsigned):
        return None
    if body.keys() & {"probabilities", "parameters", "rows", *endpoint.names} - {
        "inputs",
        "input",
        "messages",
        "prompt",
    }:
        return None
    checked(endpoint, body.get("params") or {})
    if rows is None and not endpoint.passes_through and body.keys() & ROW_KEYS:
        rows = bodies.rows_in({name: body[name] for name in body.keys() & ROW_KEYS}, model.inputs)
    if rows is None:
        text = bodies.text_of(request.content, bodies.media_type(request.content_type).charset)
    elif model.inputs.argument is Argument.FRAME:
        text = json.dumps(
            {
                "dataframe_records": as_list(endpoint.adapted(rows)),
                **{name: body[name] for name in body.keys() & {"params"}},
            }
        )
    else:
        return None
    found = model.invoke(text)
    return Response(*found) if found else None


def respond(endpoint: Endpoint, request: Request) -> Response:
    if request.content_encoding:
        request = request._replace(
            content=bodies.decompressed(request.content, request.content_encoding),
            content_encoding="",
        )
    if request.path.endswith("/score"):
        return scoring.respond(endpoint, request)
    flag = (
        urllib.parse.parse_qs(request.query, keep_blank_values=True).get(
            "probabilities", ["false"]
        )[0]
        if request.query
        else "false"
    )
    has_probabilities = flag.lower() not in ("false", "0")
    media, content, more = bodies.media_type(request.content_type), request.content, {}
    rows: Rows
    if media.name == "multipart/form-data":
        files = bodies.form_files(content, request.content_type)
        if len(files) == 1:
            return respond(
                endpoint, request._replace(content_type=files[0][0], content=files[0][1])
            )
        rows = [file for _, file in files]
        if not all(map(images.is_image, rows)):
            raise BadInput("an upload must be one file, or several images")
    elif images.is_image(content) or media.name.startswith("image/"):
        rows = [content]
    elif media.name in bodies.JSON_LINES:
        rows = bodies.parse_json_lines(content, media.charset)
    elif "csv" in media.name:
        cells, others = csv_requests.split(
            csv_requests.parse(bodies.text_of(content, media.charset), media.header, endpoint),
            [],
            endpoint,
        )
        rows = csv_requests.typed(cells, {}, endpoint)
        if (
            len(rows)
            and not has_probabilities
            and (response := invoke(endpoint, request, {}, rows))
        ):
            return response
        if ignored := [name for name in others.names if name and name not in cells.names]:
            more["ignored_columns"] = ignored
    else:
        length = request.json_length or str(len(content))
        if not length.isdecimal() or int(length[:12]) > len(content):
            raise BadInput(
                f"Inference-Header-Content-Length is {shown(length)}, but the body has"
                f" {len(content)} bytes"
            )
        body = bodies.parse_json(content[: int(length)], media.charset)
        if request.path == "/v1/embeddings" and isinstance(endpoint.model, Encoder):
            return Response(200, dump_json(embed(endpoint, endpoint.model, body)))
        native = None if has_probabilities else invoke(endpoint, request, body)
        return native or respond_to_json(endpoint, body, content[int(length) :], has_probabilities)
    return Response(200, dump_json({**predictions(endpoint, rows, {}, has_probabilities), **more}))
