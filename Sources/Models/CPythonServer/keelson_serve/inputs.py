"""What a model takes. Each class converts a client's rows or tensors, by the version's schema, to what the library expects."""

from __future__ import annotations

import copy
import dataclasses
import functools
import random
from collections.abc import Iterable
from typing import Any

import numpy

from . import images
from .columns import TYPES, Column, is_null
from .errors import BadInput, Refusal, listed, shown


def check_names(given: Iterable[str], known: list[str], required: list[str], what: str, place: str = "") -> None:
    names = set(given)
    problems = [f"{label} {what} {listed(found)}" for label, found in (
        ("missing", [name for name in required if name not in names]), ("unknown", sorted(names.difference(known)))) if found]
    if problems:
        raise BadInput(f"{place}{' and '.join(problems)}; the model takes {listed(known)}")


def as_array(values: Any, dtype: Any, name: str) -> Any:
    """Without the conversions that lose something, such as 1.5 to an integer."""
    try:
        array = numpy.asarray(values, dtype=object if dtype.kind in "OU" else None)
        if dtype.kind in "OU":
            if all(isinstance(value, str) for value in array.flat):
                return array
        elif array.dtype.kind not in "US":
            converted = array.astype(dtype, copy=False)
            if dtype.kind == "f" or (converted == array).all():
                return converted
    except (ValueError, TypeError, OverflowError):
        pass
    raise BadInput(f"{name} must be a rectangular array of {'strings' if dtype.kind in 'OU' else dtype.name}, not {shown(values)}")


def datatype(dtype: Any) -> str:
    return "BYTES" if dtype.kind not in "fiub" else str(dtype.name).upper().replace("FLOAT", "FP")


def rows_of(tensors: dict[str, Any]) -> list[Any]:
    """One tensor for each column."""
    columns = [(array[:, 0] if array.shape[1:] == (1,) else numpy.atleast_1d(array)).tolist() for array in tensors.values()]
    if len({len(column) for column in columns}) != 1:
        raise BadInput("the inputs differ in their number of rows: " + listed((name, list(array.shape)) for name, array in tensors.items()))
    return [dict(zip(tensors, row)) for row in zip(*columns)]


@functools.cache
def pandas_dtype(kind: str, time_zone: str) -> Any:
    """What the installed pandas gives such a column when it reads a file."""
    import pandas

    if kind == "datetime":
        return pandas.to_datetime(["2024-01-01"]).tz_localize(time_zone or None).dtype
    return {"number": "float64", "integer": "int64", "boolean": "bool", "string": pandas.Series(["text"]).dtype}.get(kind, object)


@dataclasses.dataclass
class Parts:
    """Rows that cannot share a batch: each batch with the positions of its rows. A batch may end with a row of padding."""

    batches: list[tuple[list[int], Any]]


class Inputs:
    """Of a model that does not say what it takes. `wanted` is list, DataFrame, ndarray, or empty if that is unknown too."""

    def __init__(self, wanted: str = "", columns: Iterable[Column] = (), hints: Iterable[Column] = ()) -> None:
        self.wanted, self.columns = wanted, list(columns)
        # What later steps of a pipeline have seen.
        self.hints = {column.name: column for column in hints}
        # Whether the columns have the model's own names, and whether the model takes exactly that many.
        self.is_named = self.is_fixed = False
        # The names by which clients may send columns.
        self.order = [column.name for column in self.columns]
        # The schema's field of that name.
        self.argument = ""

    @property
    def unknown(self) -> str:
        """What only an example or a schema can tell; empty if the model can be served as it is."""
        return "the model's inputs" if self.wanted in ("", "DataFrame") and not self.columns else ""

    def schema(self) -> dict[str, Any]:
        layout = "Records" if self.order else "Values"
        argument = {"argument": self.argument} if self.argument else {}
        return {"layout": layout, "inputs": [column.spec() for column in self.columns], **argument} if self.columns else {}

    def with_schema(self, schema: dict[str, Any]) -> Inputs:
        layout, known = schema.get("layout", "Records"), {**self.hints, **{column.name: column for column in self.columns}}
        columns = []
        for spec in schema["inputs"]:
            hint = known.get(spec["name"], Column(""))
            columns.append(Column("", categories=hint.categories, span=hint.span, is_opaque=True).with_spec(spec))
        if columns[0].kind == "image":
            return Images().with_schema(schema)
        if argument := schema.get("argument"):
            typed = Table(columns, layout == "Records", is_frame=False) if argument == "Array" else Texts().with_schema(schema)
            typed.argument = argument
            return typed
        if self.wanted != "list" and layout != "Values":
            is_frame = self.wanted == "DataFrame" or not self.wanted and layout == "Records"
            return Table(columns, layout == "Records", is_frame=is_frame)
        typed = Inputs(self.wanted or ("ndarray" if columns[0].shape and columns[0].kind != "string" else "list"), columns)
        typed.order = typed.order if layout == "Records" else []
        for column in columns if typed.wanted == "list" else []:
            column.missing = None
        return typed

    def overlaid(self, schema: dict[str, Any]) -> list[Column]:
        """The model's own columns with a schema's entries: by name if the model has names, and else by position."""
        specs, names = schema["inputs"], [column.name for column in self.columns]
        if not self.is_named:
            if len(specs) != len(names):
                raise Refusal(f"the schema has {len(specs)} inputs, but the model takes {len(names)}")
            return [column.with_spec(spec) for column, spec in zip(self.columns, specs)]
        by_name = {spec["name"]: spec for spec in specs}
        if unknown := by_name.keys() - names:
            raise Refusal(f"the schema has the input {listed(sorted(unknown))}, but the model takes {listed(names)}")
        return [column.with_spec(by_name[column.name]) if column.name in by_name else column for column in self.columns]

    def positional(self, rows: list[Any]) -> list[Any]:
        for index, row in enumerate(rows):
            if isinstance(row, dict):
                if not self.order:
                    raise BadInput("the model has no column names: send each row as a list of values, or name them in an example")
                check_names(row, self.order, self.order, "column", f"row {index + 1}: ")
        return [[row[name] for name in self.order] if isinstance(row, dict) else row for row in rows]

    def convert(self, row: Any, index: int) -> Any:
        if not self.columns or isinstance(row, bytes):
            return row
        if not self.order and len(self.columns) == 1:
            return self.columns[0].convert(row, index)
        if isinstance(row, dict) and self.order:
            # The user's code may take more keys than the example shows, or fewer.
            typed = {column.name: column.convert(row[column.name], index) for column in self.columns if column.name in row}
            return {**typed, **{name: value for name, value in row.items() if name not in typed}}
        if not isinstance(row, list) or len(row) != len(self.columns):
            raise BadInput(f"row {index + 1} must have the columns {listed(column.name for column in self.columns)}, but is {shown(row)}")
        values = [column.convert(value, index) for column, value in zip(self.columns, row)]
        return dict(zip(self.order, values)) if self.order else values

    def from_rows(self, rows: list[Any]) -> Any:
        rows = [self.convert(row, index) for index, row in enumerate(rows)]
        if self.wanted == "list":
            return rows
        kind = self.columns[0].kind if self.columns else "number"
        return as_array(self.positional(rows), numpy.dtype({"number": float, "integer": int, "boolean": bool}.get(kind, object)), "the rows")

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        (name, array), *others = tensors.items()
        if others or name in self.order:
            return self.from_rows(rows_of(tensors) if self.order or not self.columns else [list(row.values()) for row in rows_of(tensors)])
        is_column = len(self.columns) == 1 and not self.order and not self.columns[0].shape and array.shape[1:] == (1,)
        return self.from_rows(numpy.atleast_1d(array[:, 0] if is_column else array).tolist())

    def sample(self, source: random.Random) -> Any:
        """None if there is nothing to go by."""
        return {column.name: column.sample(source) for column in self.columns} if self.order else None

    def describe(self) -> list[dict[str, Any]]:
        """As Open Inference's metadata."""
        return [{"name": column.name, "datatype": TYPES[column.kind][1], "shape": [-1, *(column.shape or [1] * (len(self.columns) > 1))],
                 "parameters": {**{name: value for name, value in column.spec().items() if name not in ("name", "shape")},
                                **({"categories": column.categories} if column.categories and not column.is_opaque else {})}}
                for column in self.columns]


class Untyped(Inputs):
    """Of an MLflow model without a signature or an example. pandas infers the types from each request, as under MLflow's server.

    `hints` are the model's columns, if it names them.
    """

    @property
    def unknown(self) -> str:
        return ""

    def from_rows(self, rows: list[Any]) -> Any:
        import pandas

        for index, row in enumerate(rows):
            if self.hints and isinstance(row, dict):
                check_names(row, list(self.hints), [name for name, column in self.hints.items() if column.is_required], "column", f"row {index + 1}: ")
        try:
            if self.hints or self.wanted == "DataFrame" or isinstance(rows[0], dict):
                return pandas.DataFrame(rows, columns=list(self.hints) or None)
            return numpy.asarray(rows) if isinstance(rows[0], list) else rows
        except (ValueError, TypeError, AttributeError) as error:
            raise BadInput(f"the rows do not form a table: {error}") from None


class Table(Inputs):
    def __init__(self, columns: list[Column], is_named: bool, takes_codes: bool = False, is_frame: bool | None = None) -> None:
        super().__init__(columns=columns)
        self.is_named, self.is_fixed, self.takes_codes = is_named, True, takes_codes
        self.is_frame = is_named if is_frame is None else is_frame
        self.order = self.order if is_named else []
        self.dtype: Any = None
        # By column name: a string that the model is known to take.
        self.padding: dict[str, str] = {}
        for column in columns:
            # Without names the model was fitted on one array, which holds numbers unless a step says otherwise.
            if not column.kind and not (is_named and column.is_required):
                column.kind, column.is_opaque = "any" if is_named else "number", column.is_required
        self.required = [column.name for column in columns if column.is_required]
        self.is_numeric = all(column.kind == "number" and column.dtype is None and not column.categories and not column.shape for column in columns)

    @property
    def unknown(self) -> str:
        names = [column.name for column in self.columns if not column.kind]
        return f"the type of column {listed(names)}" if names else ""

    def schema(self) -> dict[str, Any]:
        if self.is_numeric and not self.order and len(self.columns) > 100:
            return {"layout": "Values", "inputs": [{"name": "input", "type": "number", "shape": [len(self.columns)]}]}
        return {**super().schema(), "layout": "Records" if self.order else "Lists"}

    def with_schema(self, schema: dict[str, Any]) -> Inputs:
        if not self.is_named and [spec.get("shape") for spec in schema["inputs"]] == [[len(self.columns)]]:
            schema = {"layout": "Lists", "inputs": [{**schema["inputs"][0], "name": column.name, "shape": []} for column in self.columns]}
        typed = Table(self.overlaid(schema), self.is_named or schema.get("layout", "Records") == "Records", self.takes_codes, self.is_frame)
        typed.dtype = self.dtype
        return typed

    def convert(self, row: Any, index: int) -> list[Any]:
        if isinstance(row, dict):
            if row.keys() - self.order:
                # LightGBM has replaced the spaces.
                row = {other if name not in self.order and (other := name.replace(" ", "_")) in self.order else name: row[name] for name in row}
            check_names(row, self.order, self.required, "column", f"row {index + 1}: ")
            row = [row.get(name) for name in self.order]
        row = row if isinstance(row, list) else [row]
        if len(row) != len(self.columns):
            raise BadInput(f"row {index + 1} has {len(row)} values, but the model takes the shape [-1, {len(self.columns)}]"
                           + (f": {listed(self.order)}" if self.order else ""))
        return [column.convert(value, index) for column, value in zip(self.columns, row)]

    def from_rows(self, rows: list[Any]) -> Any:
        if len(self.columns) > 1 and not isinstance(rows[0], (list, dict)):
            rows = [rows]
        table = [self.convert(row, index) for index, row in enumerate(rows if self.is_named else self.positional(rows))]
        if self.is_numeric:
            return self.framed(numpy.array(table, dtype=float))
        if not self.is_frame:
            kinds = {column.kind for column in self.columns}
            if kinds == {"integer"} and any(column.is_opaque for column in self.columns):
                return as_array(table, numpy.dtype(int), "the rows")
            return numpy.array(table, dtype=float if kinds <= {"number", "integer", "boolean"} else object)
        # A null turns a column of integers into floats. That must not happen to the rows beside it.
        groups: dict[tuple[bool, ...], list[int]] = {}
        for index, row in enumerate(table):
            groups.setdefault(tuple(map(self.changes_dtype, self.columns, row)), []).append(index)
        batches = [(indices, self.frame([table[index] for index in indices])) for indices in groups.values()]
        return batches[0][1] if len(batches) == 1 and len(batches[0][1]) == len(rows) else Parts(batches)

    @staticmethod
    def changes_dtype(column: Column, value: Any) -> bool:
        if column.is_categorical:
            return False
        return column.kind in ("integer", "boolean") and not isinstance(value, int) or column.dtype is not None and not column.is_required and is_null(value)

    def frame(self, table: list[list[Any]]) -> Any:
        import pandas

        # Before pandas 3, a column is one of strings only if it holds a string.
        if empty := {index: self.padding[column.name] for index, column in enumerate(self.columns)
                     if column.name in self.padding and all(is_null(row[index]) for row in table)}:
            table = [*table, [empty.get(index, value) for index, value in enumerate(table[0])]]
        series = {}
        for index, (column, values) in enumerate(zip(self.columns, zip(*table))):
            dtype = pandas_dtype(column.kind, column.time_zone) if column.dtype is None else column.dtype
            if column.is_categorical:
                values = tuple(value if value in column.categories else None for value in values)
            elif column.shape or column.kind == "string" and not column.is_opaque:
                dtype = object
            if self.changes_dtype(column, values[0]):
                # MLflow expects an optional column to be left out.
                if column.dtype is not None and not column.is_required:
                    continue
                dtype = "float64" if column.kind == "integer" and not column.shape else object
            try:
                series[column.name if self.order else index] = pandas.Series(values, dtype=dtype)
            except (ValueError, TypeError, OverflowError) as error:
                raise BadInput(f"column {shown(column.name)}: {error}") from None
        return pandas.DataFrame(series)

    def framed(self, array: Any) -> Any:
        array = array.astype(self.dtype or float, copy=False)
        if not self.is_frame:
            return array
        import pandas

        return pandas.DataFrame(array, columns=self.order or None)

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        (name, array), *others = tensors.items()
        if others or name in self.order and array.shape[1:] in ((), (1,)):
            rows = rows_of(tensors)
            return self.from_rows(rows if self.order else [list(row.values()) for row in rows])
        if array.shape[1:] != (len(self.columns),):
            raise BadInput(f"input {shown(name)} has the shape {list(array.shape)}, but the model takes [-1, {len(self.columns)}]")
        if array.dtype.kind == "O":
            return self.from_rows(array.tolist())
        if self.is_numeric and not numpy.isnan(array).any():
            return self.framed(array)
        # A booster takes the codes of categories, as long as no code can be mistaken for a category.
        kinds = {"string" if column.defect else column.kind for column in self.columns if column.is_categorical or column.defect}
        return array.astype(float) if self.takes_codes and kinds == {"string"} else self.from_rows(array.tolist())

    def sample(self, source: random.Random) -> Any:
        return super().sample(source) if self.order else [column.sample(source) for column in self.columns]

    def describe(self) -> list[dict[str, Any]]:
        if self.is_numeric:
            return [{"name": "input", "datatype": "FP64", "shape": [-1, len(self.columns)], "parameters": {"columns": self.order} if self.order else {}}]
        return super().describe()


class Texts(Inputs):
    def __init__(self, words: Iterable[str] = (), takes_pairs: bool = False) -> None:
        super().__init__(columns=[Column("text", "string", is_nullable=False)])
        self.is_fixed, self.takes_pairs = True, takes_pairs
        self.words = list(words) or "the a model reads this short text today".split()

    def with_schema(self, schema: dict[str, Any]) -> Inputs:
        typed = copy.copy(self)
        typed.columns = self.overlaid(schema)
        typed.order = [typed.columns[0].name]
        return typed

    def convert(self, row: Any, index: int) -> Any:
        is_pair = self.takes_pairs and isinstance(row, list) and len(row) == 2
        if not all(isinstance(text, str) for text in (row if is_pair else [row])):
            raise BadInput(f"row {index + 1} must be one text, not {shown(row)}")
        return row

    def from_rows(self, rows: list[Any]) -> Any:
        rows = self.positional([[row] if images.is_image(row) else row for row in rows])
        texts = [self.convert(row[0] if isinstance(row, list) and len(row) == 1 else row, index) for index, row in enumerate(rows)]
        if self.argument != "Series":
            return texts
        import pandas

        return pandas.Series(texts)

    def sample(self, source: random.Random) -> Any:
        return " ".join(source.choices(self.words, k=4))


class Images(Texts):
    """Like texts, they are one value for each row."""

    def __init__(self) -> None:
        super().__init__()
        self.columns, self.order = [Column("image", "image", is_nullable=False)], ["image"]

    def convert(self, row: Any, index: int) -> Any:
        return images.decode(row, index)

    def sample(self, source: random.Random) -> Any:
        return images.sample(source.randrange(256))


class Tensors(Inputs):
    """By name, each one's dtype and shape. The first dimension counts the rows, -1 is any size, and an empty shape is unknown."""

    def __init__(self, specs: dict[str, tuple[Any, list[int]]], is_opaque: bool = False) -> None:
        super().__init__()
        self.specs, self.is_fixed, self.is_named = specs, True, len(specs) > 1
        kinds = {"f": "number", "i": "integer", "u": "integer", "b": "boolean"}
        self.columns = [Column(name, kinds.get(dtype.kind, "string"), shape=shape[1:], dtype=dtype, is_opaque=is_opaque)
                        for name, (dtype, shape) in specs.items()]
        self.order = list(specs) if self.is_named else []

    def schema(self) -> dict[str, Any]:
        if self.order and not self.is_named:
            return {"layout": "Records", "inputs": [{"name": name, "type": self.columns[0].kind} for name in self.order]}
        return super().schema()

    def with_schema(self, schema: dict[str, Any]) -> Inputs:
        typed, (first, *others), specs = copy.copy(self), self.columns, schema["inputs"]
        if not others and (len(specs) > 1 or schema.get("layout") == "Records" and specs[0]["name"] != first.name):
            # The schema names the columns of one matrix.
            typed.order = [spec["name"] for spec in specs]
            specs = [{"name": first.name, "type": specs[0]["type"], "shape": [len(specs)] if self.specs[first.name][1] != [-1] else []}]
        typed.columns, typed.specs = self.overlaid({"inputs": specs}), {}
        for column, (name, (dtype, shape)) in zip(typed.columns, self.specs.items()):
            if shape and not self.fits([-1, *column.shape], shape):
                raise Refusal(f"the schema gives each row of input {shown(name)} the shape {column.shape}, but the model takes {shape[1:]}")
            dtype = numpy.dtype({"integer": int, "boolean": bool}.get(column.kind, dtype)) if column.is_opaque else dtype
            column.name, typed.specs[name] = name, (dtype, [-1, *column.shape] if column.shape else shape)
        return typed

    @staticmethod
    def fits(found: list[int], shape: list[int]) -> bool:
        return len(found) == len(shape) and all(size in (-1, other) for size, other in zip(shape[1:], found[1:]))

    def from_rows(self, rows: list[Any]) -> Any:
        names = list(self.specs)
        if self.is_named or isinstance(rows[0], dict) and list(rows[0]) == names:
            for index, row in enumerate(rows):
                check_names(row if isinstance(row, dict) else [], names, names, "input", f"row {index + 1}: ")
            given = {name: [row[name] for row in rows] for name in names}
        else:
            given = {names[0]: rows if images.is_image(rows[0]) else self.positional(rows)}
        arrays = {}
        for column, (name, (dtype, shape)) in zip(self.columns, self.specs.items()):
            values = [images.pixels(value, index, column) if images.is_image(value) else value for index, value in enumerate(given[name])]
            array = as_array(values, dtype, f"input {shown(name)}")
            if array.ndim == len(shape) - 1:
                array = array[..., None] if array.ndim == 1 and shape[1] == 1 else array[None]
            arrays[name] = array[:, 0] if len(shape) == 1 and array.shape[1:] == (1,) else array
        return self.from_tensors(arrays)

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        names = list(self.specs)
        if len(tensors) == len(names) == 1:
            tensors = dict(zip(names, tensors.values()))
        if self.order and len(tensors) > len(names) == 1 or any(images.is_image(array.flat[0]) for array in tensors.values() if array.size):
            return self.from_rows(rows_of(tensors))
        check_names(tensors, names, names, "input")
        for name, (_, shape) in self.specs.items():
            if shape and not self.fits(list(tensors[name].shape), shape):
                raise BadInput(f"input {shown(name)} has the shape {list(tensors[name].shape)}, but the model takes {shape}")
        return {name: as_array(tensors[name], dtype, f"input {shown(name)}") for name, (dtype, _) in self.specs.items()}

    def sample(self, source: random.Random) -> Any:
        row = {}
        for name, (dtype, shape) in self.specs.items():
            if self.columns[0].is_opaque and (not shape or -1 in shape[1:]):
                return None
            sizes = [size if size > 0 else 32 if len(shape) > 3 else 1 for size in shape[1:]]
            values = numpy.full(sizes, {"O": "text", "U": "text", "b": True}.get(dtype.kind, 1))
            if dtype.kind == "f":
                values = numpy.random.RandomState(source.getrandbits(31)).randint(0, 6, sizes)
            row[name] = values.tolist()
        return row if self.is_named else row.popitem()[1]

    def describe(self) -> list[dict[str, Any]]:
        return [{"name": name, "datatype": datatype(dtype), "shape": shape} for name, (dtype, shape) in self.specs.items()]
