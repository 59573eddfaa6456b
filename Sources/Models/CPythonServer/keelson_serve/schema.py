"""Finds a version's schema from its example, once, and writes a schema as OpenAPI."""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterator
from typing import Any

from . import images
from .columns import CATEGORIES_MAX, DATE, Column, is_null
from .example_file import Example
from .inputs import Inputs, Table, Tensors, Texts

Spec = dict[str, Any]


def flatten(values: list[Any]) -> tuple[list[Any], list[int]]:
    """The innermost values without nulls, and a shape of any size with as many dimensions as one of the given values has."""
    values = [value for value in values if not is_null(value)]
    if not values or not all(isinstance(value, list) for value in values):
        return values, []
    inner, shape = flatten([item for value in values for item in value])
    return inner, [-1, *shape]


def readings(column: Column, values: list[Any], example: Example, wanted: str, hint: Column | None) -> list[Spec]:
    """The types that a column with these values may have had in training, the likeliest first."""
    if column.kind and not (column.is_opaque and column.kind == "number"):
        return [column.spec()]
    present, shape = flatten(values)
    types = set(map(type, present))
    number, string = {"type": "number"}, {"type": "string"}
    integer = {"type": "integer", "allowFractions": wanted != "ndarray"}
    found: list[Spec] = [{"type": "any"}]
    if not types and wanted != "list":
        found = [number, string]
    elif types == {bool}:
        found = [{"type": "boolean"}] + [string] * example.is_csv
    elif types and types <= {int, float}:
        # pandas reads integers with gaps as floats.
        is_float = float in types or wanted == "ndarray" or wanted == "DataFrame" and any(map(is_null, values))
        found = [number] if any(value % 1 for value in present) else [number, integer] if is_float else [integer, number]
        found += [string] * example.is_csv
    elif types == {str}:
        found = [string]
        if wanted == "DataFrame" and all(dates := [DATE.fullmatch(value) for value in present]):
            zones = {(date[1] or "").replace("Z", "UTC").replace("+00:00", "UTC") for date in dates if date}
            # Several offsets do not name a zone, so the user must.
            times = [{"type": "datetime", "timeZone": zone} for zone in [*zones] * (len(zones) == 1) + [""] * (zones == {"UTC"})]
            # Only expected answers show that dates are not meant as labels.
            found = times + found if example.expected else found + times
    if wanted == "DataFrame" and types in ({str}, {int}) and not shape:
        # Of categories that only the example names, the model may know more.
        known = hint.categories if hint and set(present) <= set(hint.categories) else []
        if len(categories := known or sorted(set(present))) <= CATEGORIES_MAX:
            found.append({"type": "string" if str in types else "integer", "categorical": True, "closed": not known,
                          "categories": [value if isinstance(value, str) else json.dumps(value) for value in categories]})
    return [{"name": column.name, **({"shape": shape} if shape else {}), **spec} for spec in found]


def options(inputs: Inputs, example: Example) -> tuple[str, list[list[Spec]]]:
    """The layout of a row, and the readings of each input."""
    rows = example.rows
    wanted = ("DataFrame" if inputs.is_frame else "ndarray") if isinstance(inputs, Table) else "ndarray" if inputs.is_fixed else inputs.wanted
    if all(isinstance(row, dict) for row in rows):
        layout, wanted = "Records", wanted or "DataFrame"
        names = list(dict.fromkeys(name for row in rows for name in row))
        if not inputs.is_fixed:
            names = list(dict.fromkeys([name for name in inputs.hints if name in names] + inputs.order + names))
        values = {name: [row.get(name) for row in rows] for name in names}
    elif isinstance(inputs, Table) or wanted == "DataFrame" or not inputs.is_fixed and is_mixed(rows):
        layout, wanted = "Lists", wanted or "ndarray"
        values = {str(index): list(cells) for index, cells in enumerate(zip(*(row if isinstance(row, list) else [row] for row in rows)))}
    else:
        layout, wanted, values = "Values", wanted or "ndarray", {"input": rows}
    if inputs.is_named:
        pairs = [(column.name, column, values.get(column.name, values.get(str(index), []))) for index, column in enumerate(inputs.columns)]
    else:
        own = inputs.columns * (len(values) if isinstance(inputs, Tensors) else inputs.is_fixed)
        pairs = [(name, column, cells) for (name, cells), column in zip(values.items(), own or map(Column, values))]
    return layout, [[{**spec, "name": name} for spec in readings(column, cells, example, wanted, inputs.hints.get(name, column))]
                    for name, column, cells in pairs]


def is_mixed(rows: list[Any]) -> bool:
    """Whether the rows are lists of one length, with both strings and other values."""
    return (all(isinstance(row, list) and len(row) == len(rows[0]) for row in rows)
            and len({isinstance(value, str) for row in rows for value in row if not is_null(value)}) == 2)


def candidates(inputs: Inputs, example: Example) -> Iterator[Inputs]:
    """The model's inputs under each schema that fits the example, the likeliest first."""
    row = example.rows[0]
    has_nothing_to_add = not isinstance(row, dict) and not any(column.is_opaque or not column.kind for column in inputs.columns)
    if inputs.is_fixed and (has_nothing_to_add or images.is_image(row)) or row == {}:
        yield inputs
        return
    layout, choices = options(inputs, example)
    changes = [(index, spec) for index, specs in enumerate(choices) for spec in specs[1:]]
    # A way of saving misleads about all columns of a type at once.
    alike: dict[tuple[str, bool], list[tuple[int, Spec]]] = {}
    for index, spec in changes:
        alike.setdefault((spec["type"], "categorical" in spec), []).append((index, spec))
    moves = [group for group in alike.values() if len(group) > 1]
    moves = [[change] for change in changes] + moves if len(changes) < 40 else moves + [[change] for change in changes]
    for count in range(min(len(choices), 4) + 1):
        for chosen in itertools.combinations(moves[:60], count):
            changed = dict(itertools.chain(*chosen))
            if len(changed) == sum(map(len, chosen)):
                yield inputs.with_schema({"layout": layout, "inputs": [changed.get(index, specs[0]) for index, specs in enumerate(choices)]})
        if count == 0 and not inputs.is_fixed and not inputs.wanted:
            yield from (inputs.with_schema({"layout": layout, **other}) for other in other_arguments(layout, [specs[0] for specs in choices]))


def other_arguments(layout: str, specs: list[Spec]) -> Iterator[Spec]:
    """The header of a CSV file does not show that the user's transformer takes a DataFrame."""
    if [(spec["type"], spec.get("shape")) for spec in specs] == [("string", None)]:
        yield from ({"argument": argument, "inputs": specs} for argument in ("List", "Series"))
    if layout == "Records":
        yield {"argument": "Array", "inputs": [{"name": spec["name"], "type": "number"} if spec["type"] == "integer" else spec for spec in specs]}


def json_schema(spec: Spec) -> Spec:
    kind = "number" if spec.get("allowFractions") else spec["type"]
    picture = {"type": "object", "properties": {"b64": {"type": "string", "contentEncoding": "base64"}}, "required": ["b64"]}
    special: dict[str, Spec] = {"any": {}, "datetime": {"type": "string", "pattern": f"^{DATE.pattern}$"}, "image": picture}
    result = special.get(kind, {"type": kind})
    takes_null = spec.get("nullable", not spec.get("shape"))
    if categories := [text if kind == "string" else json.loads(text) for text in spec.get("categories", [])]:
        result.update({"enum": categories + [None] * takes_null} if spec.get("closed") else {"examples": categories})
    if result and takes_null:
        result["type"] = [result["type"], "null"]
    for size in reversed(spec.get("shape", [])):
        result = {"type": "array", "items": result, **({"minItems": size, "maxItems": size} if size > 0 else {})}
    return {"anyOf": [result, picture]} if "image" in spec else result


def openapi(inputs: Inputs, parameters: list[str] | None, name: str, version: str) -> Spec:
    specs = inputs.schema().get("inputs", [])
    row: Spec = {}
    if inputs.order and not isinstance(inputs, Texts):
        row = {"type": "object", "properties": {spec["name"]: json_schema(spec) for spec in specs}, "additionalProperties": not inputs.is_fixed,
               "required": [spec["name"] for spec in specs if inputs.is_fixed and not spec.get("optional")]}
    elif len(specs) > 1:
        row = {"type": "array", "prefixItems": list(map(json_schema, specs)), "minItems": len(specs), "maxItems": len(specs)}
    elif specs:
        row = json_schema(specs[0])

    def content(required: str, **properties: Spec) -> Spec:
        return {"application/json": {"schema": {"type": "object", "required": [required], "properties": properties}}}

    request = content("instances", instances={"type": "array", "minItems": 1, "items": {"$ref": "#/components/schemas/Row"}}, probabilities={"type": "boolean"},
                      parameters={"type": "object", "properties": dict.fromkeys(parameters or [], {}), "additionalProperties": parameters is None})
    if len(specs) == 1 and (specs[0]["type"] == "image" or "image" in specs[0]):
        request["image/*"] = {}
    responses = {"200": {"description": "One answer for each row.", "content": content("predictions", predictions={}, probabilities={"type": "array"})},
                 "400": {"description": "The request does not fit the schema.", "content": content("error", error={})}}
    operation = {"operationId": "predict", "requestBody": {"required": True, "content": request}, "responses": responses}
    return {"openapi": "3.1.0", "info": {"title": name, "version": version or "1"}, "paths": {f"/v1/models/{name}:predict": {"post": operation}},
            "components": {"schemas": {"Row": row}}}
