"""Describes a model's contract as OpenAPI."""

from __future__ import annotations

import json

from .columns import DATE
from .endpoint import Endpoint
from .inputs import SingleValues
from .specs import ColumnSpec, Json

Spec = dict[str, Json]


def json_schema(spec: ColumnSpec) -> Spec:
    kind = "number" if spec.get("allowFractions") else spec["type"]
    picture = {
        "type": "object",
        "properties": {"b64": {"type": "string", "contentEncoding": "base64"}},
        "required": ["b64"],
    }
    special: dict[str, Spec] = {
        "any": {},
        "integerOrString": {},
        "datetime": {"type": "string", "pattern": f"^{DATE.pattern}$"},
        "image": picture,
    }
    result = special.get(kind, {"type": kind})
    takes_null = spec.get("nullable", not spec.get("shape"))
    if categories := [
        text if kind == "string" else json.loads(text) for text in spec.get("categories", [])
    ]:
        result.update(
            {"enum": categories + [None] * takes_null}
            if spec.get("closed")
            else {"examples": categories}
        )
    if result and takes_null:
        result["type"] = [result["type"], "null"]
    for size in reversed(spec.get("shape", [])):
        result = {
            "type": "array",
            "items": result,
            **({"minItems": size, "maxItems": size} if size > 0 else {}),
        }
    return {"anyOf": [result, picture]} if "image" in spec else result


def openapi(endpoint: Endpoint) -> Spec:
    inputs, parameters = endpoint.model.inputs, endpoint.model.parameters
    name, version = endpoint.identity.name, endpoint.identity.version
    specs = (
        endpoint.contract["inputs"] if endpoint.maps_inputs else inputs.schema().get("inputs", [])
    )
    row: Spec = {}
    if endpoint.names and not isinstance(inputs, SingleValues):
        row = {
            "type": "object",
            "properties": {spec["name"]: json_schema(spec) for spec in specs},
            "additionalProperties": not inputs.width,
            "required": [
                spec["name"] for spec in specs if inputs.width and not spec.get("optional")
            ],
        }
    elif len(specs) > 1:
        row = {
            "type": "array",
            "prefixItems": list(map(json_schema, specs)),
            "minItems": len(specs),
            "maxItems": len(specs),
        }
    elif specs:
        row = json_schema(specs[0])

    def content(required: str, **properties: Spec) -> Spec:
        return {
            "application/json": {
                "schema": {"type": "object", "required": [required], "properties": properties}
            }
        }

    request = content(
        "instances",
        instances={"type": "array", "minItems": 1, "items": {"$ref": "#/components/schemas/Row"}},
        probabilities={"type": "boolean"},
        parameters={
            "type": "object",
            "properties": dict.fromkeys(parameters or [], {}),
            "additionalProperties": parameters is None,
        },
    )
    if len(specs) == 1 and (specs[0]["type"] == "image" or "image" in specs[0]):
        request["image/*"] = {}
    responses = {
        "200": {
            "description": "One answer for each row.",
            "content": content("predictions", predictions={}, probabilities={"type": "array"}),
        },
        "400": {
            "description": "The request does not fit the schema.",
            "content": content("error", error={}),
        },
    }
    operation = {
        "operationId": "predict",
        "requestBody": {"required": True, "content": request},
        "responses": responses,
    }
    return {
        "openapi": "3.1.0",
        "info": {"title": name, "version": version or "1"},
        "paths": {f"/v1/models/{name}:predict": {"post": operation}},
        "components": {"schemas": {"Row": row}},
    }
