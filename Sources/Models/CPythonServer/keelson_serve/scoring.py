"""Answers one batch of the file that `keelson model call --file` scores."""

from __future__ import annotations

import re
import urllib.parse

import numpy

from . import bodies, csv_requests, tensor_codec
from .bodies import dump_json
from .columns import Kind, is_null, label
from .endpoint import Endpoint
from .errors import BadInput, BadRow
from .messages import Request, Response
from .models import PROBABILITIES
from .rows import Columns, Rows, Values, are_records, as_list, names_in
from .specs import Json

NEEDS_QUOTES = re.compile(r'[",\r\n]')


def read(
    request: Request, keep: list[str], types: dict[str, Kind], endpoint: Endpoint
) -> tuple[Rows, Columns]:
    """The model's rows, and the columns that stay beside their answers."""
    media = bodies.media_type(request.content_type)
    if media.name == "text/csv":
        cells, kept = csv_requests.split(
            csv_requests.parse(
                bodies.text_of(request.content, media.charset),
                media.header,
                endpoint,
                skips_blank_lines=True,
            ),
            keep,
            endpoint,
        )
        return csv_requests.typed(cells, types, endpoint, is_file=True), kept
    if media.name not in bodies.JSON_LINES:
        head, _, binary = request.content.partition(b"\n")
        if not tensor_codec.has_tensors(body := bodies.parse_json(head)):
            raise BadInput("the body must be CSV, JSON Lines or binary tensors")
        tensors = tensor_codec.tensors_in(body, binary)
        return split(Columns(list(tensors), list(tensors.values())), keep, endpoint)
    rows = bodies.parse_json_lines(request.content, media.charset)
    if not are_records(rows) or not any(rows):
        if keep and rows:
            raise BadInput("--keep needs rows that are objects")
        return rows, Columns([], [])
    table = Columns.of_records(rows)
    inputs, kept = split(table, keep, endpoint)
    if isinstance(inputs, Columns) and inputs.names and min(map(len, rows)) < len(table.names):
        # A field that a record lacks is not a null.
        return [{name: row[name] for name in inputs.names if name in row} for row in rows], kept
    return inputs, kept


def split(table: Columns, keep: list[str], endpoint: Endpoint) -> tuple[Rows, Columns]:
    """Unlike CSV, JSON and Parquet can hold a whole row in one column."""
    given = dict(zip(table.names, table.values))
    rest = [name for name in given if name not in keep]
    if (
        len(rest) == 1 == len(given) - len(keep)
        and endpoint.model.inputs.columns
        and not endpoint.names
    ):
        return as_list(given[rest[0]]), Columns(keep, [given[name] for name in keep])
    return csv_requests.split(table, keep, endpoint)


def spread(name: str, values: Values, labels: Json = None) -> dict[str, Values]:
    """Gives each column of a matrix a name."""
    if not isinstance(values, numpy.ndarray) or values.ndim != 2:
        return {name: values}
    if values.shape[1] == 1:
        return {name: values[:, 0]}
    suffixes = labels if len(labels or []) == values.shape[1] else range(values.shape[1])
    return {f"{name}_{label(suffix)}": column for suffix, column in zip(suffixes, values.T)}


def answer_columns(
    rows: Rows, endpoint: Endpoint, is_csv: bool, has_probabilities: bool
) -> dict[str, Values]:
    values = endpoint.answer(rows).values
    columns = spread("prediction", values) if is_csv else {"prediction": values}
    if (
        is_csv
        and isinstance(values, list)
        and (endpoint.fields or any(values))
        and set(map(type, values)) <= {dict, type(None)}
    ):
        records = [record or {} for record in values]
        columns = {
            name: [record.get(name) for record in records]
            for name in dict.fromkeys(endpoint.fields + names_in(records))
        }
    if has_probabilities:
        values = endpoint.answer(rows, PROBABILITIES).values
        columns.update(spread("probability", values, endpoint.classes))
    return columns


def csv_cells(values: Values) -> list[str]:
    items = as_list(values)
    types = set(map(type, items))
    if types <= {int, float, bool, type(None)}:
        return dump_json(items)[1:-1].replace(b"null", b"").replace(b" ", b"").decode().split(",")
    if types != {str}:
        items = [
            item if isinstance(item, str) else "" if is_null(item) else dump_json(item).decode()
            for item in items
        ]
    if not NEEDS_QUOTES.search("".join(items)):
        return items
    return [
        '"' + item.replace('"', '""') + '"' if NEEDS_QUOTES.search(item) else item for item in items
    ]


def respond(endpoint: Endpoint, request: Request) -> Response:
    """The first line of the response describes the batch, and the rest is a piece of the output
    file."""
    query = urllib.parse.parse_qs(request.query)
    try:
        first = int(query.get("first", ["0"])[0])
        types = {
            name: Kind(kind)
            for name, _, kind in (text.rpartition("=") for text in query.get("type", []))
        }
    except ValueError as error:
        raise BadInput(f"invalid query: {error}") from None
    is_csv = query.get("output") != ["jsonl"]
    try:
        rows, kept = read(request, query.get("keep", []), types, endpoint)
        if not len(rows):
            return Response(200, b'{"rows":0}\n', b"text/plain")
        answers = answer_columns(rows, endpoint, is_csv, query.get("probabilities") == ["true"])
    except BadRow as error:
        error.row += first
        raise
    except BadInput as error:
        raise BadInput(f"after row {first}: {error}" if first else str(error)) from None
    if any(len(values) != len(rows) for values in answers.values()):
        raise BadInput("each line must hold a whole row of the model")
    names = list(kept.names)
    for name in answers:
        while name in names:
            name = "model_" + name
        names.append(name)
    table, header = Columns(names, [*kept.values, *answers.values()]), ""
    if is_csv:
        header = ",".join(csv_cells(names)) + "\n"
        lines = map(",".join, zip(*map(csv_cells, table.values)))
        # Readers skip a blank line.
        content = "\n".join(lines if len(names) > 1 else (line or '""' for line in lines)).encode()
    else:
        content = b"\n".join(map(dump_json, as_list(table)))
    summary = dump_json({"rows": len(rows), "header": header, "version": endpoint.identity.version})
    return Response(200, b"\n".join([summary, content, b""]), b"text/plain; charset=utf-8")
