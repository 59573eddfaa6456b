# python3 read_parquet.py FILE: reads Parquet for `keelson model call` and `keelson model serve`.
# Each line of standard input is `rows BYTES` or `example BYTES`. The response is one byte with the
# percentage of rows read, a length in four bytes (big-endian), and a body of about BYTES.

from __future__ import annotations

import sys

# With `python3 -c`, a file in the user's directory would take the place of a standard module.
if not sys.path[0]:
    del sys.path[0]

import base64
import decimal
import importlib.util
import json
import os
import shutil
import struct
import subprocess
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pyarrow

DATATYPES = {"double": "FP64", "float": "FP32", "int64": "INT64", "int32": "INT32"}
BATCH_ROWS_MAX = 32_768


def provide_pyarrow() -> None:
    """Installs pyarrow into the user's cache, unless this Python has it."""
    if importlib.util.find_spec("pyarrow"):
        return
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "keelson")
    target = cache / f"pyarrow-{sys.implementation.cache_tag}"
    if not target.exists():
        print(f"Installing pyarrow into {target} to read Parquet.", file=sys.stderr)
        command = [sys.executable, "-Im", "pip", "install", "--disable-pip-version-check"]
        if not importlib.util.find_spec("pip") and shutil.which("uv"):
            command = ["uv", "pip", "install", "--python", sys.executable]
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as draft:
            command += ["--quiet", "--only-binary=:all:", "--target", draft + "/new", "pyarrow"]
            done = subprocess.run(command, input="", capture_output=True, text=True)
            if done.returncode != 0:
                sys.exit(f"{done.stderr}Install pyarrow for {sys.executable}, or use CSV.")
            if not target.exists():
                os.rename(draft + "/new", target)
    sys.path.append(str(target))


def json_value(value: object) -> object:
    if isinstance(value, bytes):
        return {"b64": base64.b64encode(value).decode()}
    if isinstance(value, decimal.Decimal):
        return int(value) if value.as_tuple().exponent == 0 else float(value)
    return value.isoformat() if hasattr(value, "isoformat") else str(value)


def as_tensors(batch: pyarrow.RecordBatch) -> bytes:
    """An Open Inference request with binary tensors, whose JSON is its first line."""
    inputs, buffers = [], []
    for name, column in zip(batch.schema.names, batch.columns):
        tensor: dict[str, object] = {"name": name, "shape": [len(column)]}
        if str(column.type) in DATATYPES and not column.null_count:
            width = column.type.bit_width // 8
            buffers.append(column.buffers()[1].slice(column.offset * width, len(column) * width))
            tensor["datatype"] = DATATYPES[str(column.type)]
            tensor["parameters"] = {"binary_data_size": len(column) * width}
        else:
            tensor.update(datatype="BYTES", data=column.to_pylist())
        inputs.append(tensor)
    return b"".join([json.dumps({"inputs": inputs}, default=json_value).encode(), b"\n", *buffers])


def column_type(column: pyarrow.Array, pandas_dtype: str) -> dict[str, object]:
    """What `pandas.read_parquet` makes of a column, as an input of a schema."""
    from pyarrow import types

    kind = column.type
    is_masked = pandas_dtype.startswith(("Int", "UInt", "Float", "boolean"))
    masked = {"dtype": pandas_dtype} if is_masked else {}
    if types.is_dictionary(kind):
        categories = [str(value) for value in column.dictionary.to_pylist()]
        listed = {"categorical": True, "categories": categories} if categories else {}
        return {**column_type(column.dictionary, ""), **listed}
    if types.is_timestamp(kind):
        return {"type": "datetime", **({"timeZone": kind.tz} if kind.tz else {})}
    if types.is_date(kind):
        return {"type": "datetime", "dtype": "date"}
    if types.is_boolean(kind):
        return {"type": "boolean", **masked}
    if types.is_integer(kind):
        return {"type": "integer", "dtype": str(kind), **masked}
    if types.is_floating(kind):
        return {"type": "number", "dtype": f"float{kind.bit_width}", **masked}
    if types.is_decimal(kind):
        return {"type": "number"}
    return {"type": "string"} if str(kind) in ("string", "large_string", "string_view") else {}


def as_example(batch: pyarrow.RecordBatch) -> bytes:
    metadata = batch.schema.pandas_metadata or {}
    dtypes = {column["field_name"]: column["numpy_type"] for column in metadata.get("columns", [])}
    names = [name for name in batch.schema.names if name not in metadata.get("index_columns", [])]
    types = {name: column_type(batch.column(name), dtypes.get(name, "")) for name in names}
    rows = [{name: row[name] for name in names} for row in batch.to_pylist()]
    example = {
        "data": json.dumps(rows, default=json_value),
        "types": [{"name": name, **found} for name, found in types.items() if found],
    }
    return json.dumps(example).encode()


def serve(path: str) -> None:
    import pyarrow.parquet

    file = pyarrow.parquet.ParquetFile(path, buffer_size=1 << 20, pre_buffer=False)
    total, done = max(1, file.metadata.num_rows), 0
    size = sum(file.metadata.row_group(n).total_byte_size for n in range(file.num_row_groups))
    batch_rows = max(1, min(BATCH_ROWS_MAX, (8 << 20) * total // max(1, size)))
    batches = filter(len, file.iter_batches(batch_rows, use_threads=False))
    rest, row_bytes = None, 1
    for line in sys.stdin:
        verb, wanted = line.split()[0], int(line.split()[1])
        rest, body = rest or next(batches, None), b""
        if rest:
            count = min(len(rest), max(1, wanted // row_bytes))
            encode = as_tensors if verb == "rows" else as_example
            while len(body := encode(rest.slice(0, count))) > wanted and count > 1:
                count = max(1, count * wanted * 9 // (len(body) * 10))
            rest, done, row_bytes = rest.slice(count), done + count, len(body) // count + 1
        sys.stdout.buffer.write(struct.pack(">BI", 100 * done // total, len(body)) + body)
        sys.stdout.buffer.flush()


try:
    provide_pyarrow()
    serve(sys.argv[1])
except (OSError, ValueError, NotImplementedError) as error:
    sys.exit(str(error))
except KeyboardInterrupt:
    sys.exit(130)
