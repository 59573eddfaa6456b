"""The tensors of Open Inference, as JSON and in the binary form that HTTP and gRPC share."""

from __future__ import annotations

import json
from collections.abc import Collection

import numpy

from . import images
from .answers import plain
from .columns import is_null
from .errors import BadInput, listed, shown
from .inputs import as_array, datatype
from .rows import Values, check_unique
from .specs import Json
from .tensors import Feed

DTYPES = {
    datatype(dtype): dtype
    for dtype in map(
        numpy.dtype,
        "bool uint8 uint16 uint32 uint64 int8 int16 int32 int64 float16 float32 float64 object".split(),
    )
}
# Stock clients describe their encoding with these parameters.
ENCODING_HINTS = ("content_type", "binary_data", "binary_data_output", "binary_data_size")
# Only JSON has a null. In other encodings this parameter lists the positions of the nulls, as in
# "0,3".
NULLS = "null_indices"


def parameters_of(tensor: dict[str, Json]) -> dict[str, Json]:
    given, known = tensor.get("parameters") or {}, (*ENCODING_HINTS, NULLS)
    if not isinstance(given, dict) or any(
        value is not None and name not in known for name, value in given.items()
    ):
        raise BadInput(
            f"tensor {shown(tensor.get('name'))} has the parameters {shown(given)}, but only"
            f" {listed(known)} are supported"
        )
    return given


def has_tensors(body: Json) -> bool:
    given = body.get("inputs") if isinstance(body, dict) else None
    first = given[0] if isinstance(given, list) and given else None
    return isinstance(first, dict) and "shape" in first and ("data" in first or "datatype" in first)


def split_strings(raw: bytes) -> list[bytes]:
    items, start = [], 0
    while start < len(raw):
        end = start + 4 + int.from_bytes(raw[start : start + 4], "little")
        if end > len(raw):
            raise ValueError("its last string is cut short")
        items.append(raw[start + 4 : end])
        start = end
    return items


def decode(tensor: dict[str, Json], binary_names: Collection[str] = ()) -> numpy.ndarray:
    """`data` holds a list of values or their bytes.

    Strings are UTF-8, except in images and `binary_names`.
    """
    what, kind, shape, data = (
        f"input {shown(tensor.get('name'))}",
        tensor.get("datatype"),
        tensor.get("shape"),
        tensor.get("data"),
    )
    if not isinstance(kind, str) or kind not in DTYPES:
        raise BadInput(f"{what} has the datatype {shown(kind)}, not one of {listed(DTYPES)}")
    if not isinstance(shape, list) or data is None:
        raise BadInput(f"{what} needs a shape and data")
    try:
        positions = parameters_of(tensor).get(NULLS)
        nulls = [int(text) for text in str(positions).split(",") if positions is not None and text]
        if kind == "BYTES":
            items = (
                split_strings(data)
                if isinstance(data, bytes)
                else data
                if isinstance(data, list)
                else [data]
            )
            if items and isinstance(items[0], bytes) and tensor["name"] not in binary_names:
                items = [item if images.is_image(item) else item.decode() for item in items]
            array = numpy.array(items, dtype=object)
            # In a batch of a Parquet file, a value may be a list.
            if shape == [len(items)] and array.ndim > 1:
                shape = list(array.shape)
        elif isinstance(data, bytes):
            array = numpy.frombuffer(data, DTYPES[kind])
        else:
            if DTYPES[kind].kind != "f" and isinstance(data, list) and None in data:
                nulls, data = (
                    nulls + [index for index, value in enumerate(data) if value is None],
                    [0 if value is None else value for value in data],
                )
            array = as_array(data, DTYPES[kind], what)
        if nulls:
            array = array.astype(object)
            array.flat[nulls] = None
        if not array.size:
            raise ValueError("it has no values")
        return array.reshape(shape)
    except (ValueError, TypeError, IndexError) as error:
        raise BadInput(f"{what} with the shape {shown(shape)}: {error}") from None


def tensors_in(
    body: dict[str, Json], binary: bytes = b"", binary_names: Collection[str] = ()
) -> Feed:
    """`binary` is what follows the JSON in an HTTP request."""
    if not all(isinstance(tensor, dict) for tensor in body["inputs"]):
        raise BadInput("each input must be an object with a name, a shape, a datatype and data")
    names, start = [str(tensor.get("name")) for tensor in body["inputs"]], 0
    check_unique(names)
    for name, tensor in zip(names, body["inputs"]):
        if (
            tensor.get("data") is None
            and (size := parameters_of(tensor).get("binary_data_size")) is not None
        ):
            if not isinstance(size, int) or not 0 <= size <= len(binary) - start:
                raise BadInput(
                    f"input {shown(name)} has the binary_data_size {shown(size)}, but"
                    f" {len(binary) - start} bytes are left"
                )
            tensor["data"], start = binary[start : start + size], start + size
    if start < len(binary):
        raise BadInput(f"the last {len(binary) - start} bytes of the body belong to no input")
    return {name: decode(tensor, binary_names) for name, tensor in zip(names, body["inputs"])}


def array_of(values: Values) -> tuple[numpy.ndarray, list[int]]:
    """An array of one datatype, and the positions of its nulls.

    What fits no datatype becomes JSON text.
    """
    if isinstance(values, numpy.ndarray) and values.dtype.kind in "fiubU":
        return values, []
    cells = numpy.array(plain(values), dtype=object)
    items = cells.ravel().tolist()
    nulls = [index for index, item in enumerate(items) if is_null(item)]
    types = {type(item) for item in items if not is_null(item)}
    if types <= {int, float, bool}:
        # A client that does not know the parameter must not take a null for 0, so it gets NaN.
        array = numpy.array(items, dtype=float if nulls else None)
        if array.dtype.kind != "O" and (
            types != {int}
            or all(
                item is None or item == held or item != item
                for item, held in zip(items, array.tolist())
            )
        ):
            return array.reshape(cells.shape), nulls
    texts = [
        "" if is_null(item) else item if isinstance(item, str) else json.dumps(item)
        for item in items
    ]
    return numpy.array(texts, dtype=object).reshape(cells.shape), nulls


def encode(name: str, values: Values, is_binary: bool, is_json: bool = False) -> dict[str, Json]:
    """An output of at least two dimensions. Only in JSON can its data hold nulls and objects."""
    array, nulls = array_of(values)
    kind = datatype(array.dtype)
    parameters = {"content_type": "str" if kind == "BYTES" else "np"}
    data: Json
    if not is_binary:
        data = array.ravel().tolist()
    elif kind == "BYTES":
        data = b"".join(
            len(item).to_bytes(4, "little") + item
            for item in map(str.encode, array.ravel().tolist())
        )
    else:
        data = array.astype(array.dtype.newbyteorder("<"), copy=False).tobytes()
    if is_json and array.dtype.kind == "O":
        originals = numpy.array(plain(values), dtype=object).flat
        data = [
            item if is_null(item) or isinstance(item, dict) else text
            for item, text in zip(originals, data)
        ]
    elif nulls and not is_json:
        parameters[NULLS] = ",".join(map(str, nulls))
    return {
        "name": name,
        "shape": list(array.shape) if array.ndim > 1 else [array.size, 1],
        "datatype": kind,
        "parameters": parameters,
        "data": data,
    }
