"""Decodes the body of an HTTP request, and finds the rows in the forms of JSON that clients
write."""

from __future__ import annotations

import codecs
import email.message
import email.parser
import functools
import json
import zlib
from typing import NamedTuple

import numpy
import orjson

from . import tensor_codec
from .errors import BadInput, BadRow, listed, shown
from .inputs import Argument, Inputs, SingleValues
from .messages import BODY_BYTES_MAX
from .rows import Columns, as_list, check_unique, names_in
from .specs import Json
from .tables import Table

ROW_KEYS = (
    "instances",
    "rows",
    "records",
    "dataframe_records",
    "dataframe_split",
    "inputs",
    "texts",
    "data",
)
JSON_LINES = ("application/jsonl", "application/jsonlines", "application/x-ndjson")
# Maps digits to 0 and keeps the decimal point, so that a long integer can be found quickly.
DIGITS = bytes(48 if 48 <= byte <= 57 else byte if byte == 46 else 32 for byte in range(256))


class MediaType(NamedTuple):
    name: str
    charset: str
    # RFC 4180 has `present` or `absent` for CSV.
    header: str


@functools.lru_cache(maxsize=64)
def media_type(content_type: str) -> MediaType:
    message = email.message.Message()
    message["content-type"] = content_type
    return MediaType(
        message.get_content_type(),
        message.get_content_charset(""),
        str(message.get_param("header", "")).lower(),
    )


def decompressed(content: bytes, encoding: str) -> bytes:
    if encoding in ("br", "zstd", "compress"):
        raise BadInput(
            f"the Content-Encoding {shown(encoding)} is not supported; use gzip or deflate"
        )
    if encoding not in ("gzip", "deflate"):
        return content
    decoder = zlib.decompressobj(zlib.MAX_WBITS | 32)
    try:
        content = decoder.decompress(content, BODY_BYTES_MAX)
    except zlib.error as error:
        raise BadInput(f"the body is not valid {encoding}: {error}") from None
    if not decoder.eof or decoder.unused_data:
        raise BadInput(
            f"the body must be one whole {encoding} stream of at most {BODY_BYTES_MAX >> 20} MiB"
        )
    return content


def text_of(content: bytes, charset: str) -> str:
    charset = charset or ("utf-16" if content[:2] in (codecs.BOM_LE, codecs.BOM_BE) else "utf-8")
    try:
        return content.decode(charset).removeprefix("\ufeff")
    except LookupError:
        raise BadInput(f"the charset {shown(charset)} is unknown") from None
    except UnicodeDecodeError as error:
        near = content[max(0, error.start - 20) : error.end + 20]
        raise BadInput(
            f"the text near {shown(near)} is not {charset}. Declare its charset in the"
            " Content-Type, or with --charset, such as windows-1252"
        ) from None


def parse_json(content: bytes, charset: str = "") -> Json:
    # orjson would read an integer beyond 64 bits as a float.
    if charset in ("", "utf-8") and b" 0000000000000000000" not in content.translate(DIGITS):
        try:
            return orjson.loads(content)
        except ValueError:
            pass
    try:
        # Python's clients write NaN, and Windows a byte order mark.
        return json.loads(text_of(content, charset or json.detect_encoding(content)))
    except (ValueError, RecursionError) as error:
        raise BadInput(f"the body is not valid JSON: {error}") from None


def dump_json(value: Json) -> bytes:
    try:
        return bytes(orjson.dumps(value))
    except TypeError:
        # It holds an integer beyond 64 bits, or half of a surrogate pair.
        return json.dumps(json.loads(json.dumps(value), parse_constant=lambda _: None)).encode()


def parse_json_lines(content: bytes, charset: str) -> list[Json]:
    content = text_of(content, charset).encode()
    lines = list(filter(bytes.strip, content.splitlines()))
    if b" 0000000000000000000" not in content.translate(DIGITS):
        try:
            return list(map(orjson.loads, lines))
        except ValueError:
            pass
    rows = []
    for index, line in enumerate(lines):
        try:
            rows.append(json.loads(line))
        except (ValueError, RecursionError):
            raise BadRow(
                index, f" is not one JSON value on one line: {shown(line.decode())}"
            ) from None
    return rows


def form_files(content: bytes, content_type: str) -> list[tuple[str, bytes]]:
    """The content type and the content of each file of a multipart upload."""
    form = email.parser.BytesParser().parsebytes(
        f"Content-Type: {content_type}\r\n\r\n".encode("latin-1") + content
    )
    if form.defects or not form.is_multipart():
        raise BadInput("the multipart body is incomplete, or lacks its boundary")
    files = []
    for part in list(form.walk())[1:]:
        name, payload = part.get_filename(), part.get_payload(decode=True)
        if name is None or not isinstance(payload, bytes):
            raise BadInput(
                f"the form field {shown(part.get_param('name', header='content-disposition'))} is"
                " not a file"
            )
        declared = str(part.get("content-type", ""))
        by_suffix = {"csv": "text/csv", "tsv": "text/csv", "jsonl": JSON_LINES[0]}.get(
            name.lower().rpartition(".")[2]
        )
        files.append(
            (f"{by_suffix};{declared.partition(';')[2]}" if by_suffix else declared, payload)
        )
    return files


def rows_in(body: Json, inputs: Inputs) -> list[Json]:
    """Takes a list of rows, one record, and the forms that KServe, MLflow and pandas write."""
    if tensor_codec.has_tensors(body):
        tensors = tensor_codec.tensors_in(body)
        return as_list(
            Columns.of_tensors(tensors)
            if len(tensors) > 1
            else numpy.atleast_1d(tensors.popitem()[1])
        )
    if isinstance(body, list):
        is_one_row = (
            isinstance(inputs, Table)
            and inputs.width > 1
            and body
            and not any(isinstance(row, (list, dict)) for row in body)
        )
        return [body] if is_one_row else body
    if not isinstance(body, dict):
        return [body]
    if isinstance(body.get("columns"), list) and isinstance(body.get("data"), list):
        names = list(map(str, body["columns"]))
        check_unique(names)
        for index, row in enumerate(body["data"]):
            if not isinstance(row, list) or len(row) != len(names):
                raise BadRow(
                    index, f" of `data` must be a list of {len(names)} values: {listed(names)}"
                )
        return [dict(zip(names, row)) for row in body["data"]]
    for name in ROW_KEYS:
        if isinstance(body.get(name), (list, dict)) and name not in inputs.names:
            if unknown := body.keys() - {name, "id", "schema"}:
                raise BadInput(f"unknown field {listed(sorted(unknown))} beside `{name}`")
            return rows_in(body[name], inputs)
    if body and all(
        isinstance(column, dict) and column and all(map(str.isdigit, column))
        for column in body.values()
    ):
        return [
            {name: column.get(index) for name, column in body.items()}
            for index in names_in(list(body.values()))
        ]
    is_flat = isinstance(inputs, (Table, SingleValues)) or inputs.argument is Argument.FRAME
    if (
        is_flat
        and all(isinstance(column, list) for column in body.values())
        and len(set(map(len, body.values()))) == 1
    ):
        return as_list(Columns(list(body), list(body.values())))
    return [body]
