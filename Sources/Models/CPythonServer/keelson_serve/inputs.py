"""What a model takes: checks a client's rows or tensors, and converts them to what the library expects."""

from __future__ import annotations

import dataclasses
import math
import random
from collections.abc import Iterable
from typing import Any

import numpy

from .errors import BadInput, listed, shown

# By kind of column: the JSON types, their name in messages, and the datatype in Open Inference.
KINDS: dict[str, tuple[tuple[type, ...], str, str]] = {
    "number": ((float, int), "a number", "FP64"), "integer": ((float, int), "an integer", "INT64"), "boolean": ((int,), "true or false", "BOOL"),
    "string": ((str,), "a string", "BYTES"), "datetime": ((str,), "a date", "BYTES"), "any": ((object,), "", "BYTES"),
}


@dataclasses.dataclass
class Column:
    name: str
    kind: str = "any"
    categories: list[Any] = dataclasses.field(default_factory=list)
    # Whether the model refuses other categories.
    is_closed: bool = False
    is_required: bool = True
    # Of pandas, where the library insists on one.
    dtype: Any = None
    missing: Any = math.nan
    # The range of generated values.
    span: tuple[float, float] = (0, 5)
    # Why no value can be converted.
    defect: str = ""

    def check(self, value: Any, row: int) -> Any:
        if self.defect:
            raise BadInput(self.defect)
        if value is None or value != value:
            return self.missing
        types, expected, _ = KINDS[self.kind]
        fits = isinstance(value, types)
        fits = fits and (self.kind != "integer" or value % 1 == 0) and (self.kind != "boolean" or value in (0, 1))
        if fits and self.is_closed and value not in self.categories:
            fits, expected = False, "one of " + listed(self.categories)
        if not fits:
            raise BadInput(f"column {shown(self.name)} of row {row + 1} must be {expected}, not {shown(value)}")
        return value

    def sample(self, source: random.Random) -> Any:
        if self.categories:
            return source.choice(self.categories)
        number = float(f"{source.uniform(*self.span):.4g}")
        return {"string": "text", "boolean": source.random() < 0.5, "datetime": "2024-01-01", "integer": round(number)}.get(self.kind, number)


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


class Inputs:
    """Of a model that does not say what it takes. `wanted` is list, DataFrame, ndarray, or empty for what fits the rows."""

    def __init__(self, wanted: str = "", hints: Iterable[Column] = ()) -> None:
        self.wanted = wanted
        self.columns = list(hints)
        # Whether the columns have the model's own names, and whether the model takes exactly that many.
        self.is_named = self.is_fixed = False
        self.order = [column.name for column in self.columns]

    def adopt(self, names: list[str]) -> None:
        """Takes the names and the order of columns from an example."""
        if not self.is_named and (not self.is_fixed or len(names) == len(self.columns)):
            self.order = names
            for column, name in zip(self.columns if self.is_fixed else [], names):
                column.name = name

    def positional(self, rows: list[Any]) -> list[Any]:
        for index, row in enumerate(rows):
            if isinstance(row, dict):
                if not self.order:
                    count = f"{len(self.columns)} " if self.columns else ""
                    raise BadInput(f"the model has no column names: send each row as a list of {count}values, or name them in an --example")
                check_names(row, self.order, self.order, "column", f"row {index + 1}: ")
        return [[row[name] for name in self.order] if isinstance(row, dict) else row for row in rows]

    def from_rows(self, rows: list[Any]) -> Any:
        are_records = all(isinstance(row, dict) for row in rows)
        if self.wanted == "ndarray" or not self.wanted and (isinstance(rows[0], list) or are_records and not self.order):
            return numpy.asarray(self.positional(rows))
        if are_records:
            rows = [{**{name: row[name] for name in self.order if name in row}, **row} for row in rows]
        if self.wanted == "list" or not self.wanted and not are_records:
            return rows
        import pandas

        frame = pandas.DataFrame([{name: math.nan if value is None else value for name, value in row.items()} for row in rows] if are_records else rows)
        for index, row in enumerate(rows if are_records else []):
            check_names(row, list(frame), list(frame), "column", f"row {index + 1}: ")
        return frame

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        (name, array), *others = tensors.items()
        return self.from_rows(rows_of(tensors) if others or name in self.order else numpy.atleast_1d(array).tolist())

    def sample(self, source: random.Random) -> Any:
        """None if there is nothing to go by."""
        return {column.name: column.sample(source) for column in self.columns} or None

    def describe(self) -> list[dict[str, Any]]:
        return []


class Table(Inputs):
    def __init__(self, columns: list[Column], is_named: bool, takes_codes: bool = False) -> None:
        super().__init__(hints=columns)
        self.is_named, self.is_fixed, self.takes_codes = is_named, True, takes_codes
        self.order = self.order if is_named else []
        self.dtype: Any = None
        self.required = [column.name for column in columns if column.is_required]
        self.is_numeric = all(column.kind == "number" and column.dtype is None and not column.categories for column in columns)

    def values(self, row: Any, index: int) -> list[Any]:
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
        return [column.check(value, index) for column, value in zip(self.columns, row)]

    def from_rows(self, rows: list[Any]) -> Any:
        if len(self.columns) > 1 and not isinstance(rows[0], (list, dict)):
            rows = [rows]
        table = [self.values(row, index) for index, row in enumerate(rows if self.is_named else self.positional(rows))]
        if self.is_numeric or not self.is_named:
            has_text = not self.is_numeric and any(isinstance(value, str) for row in table for value in row)
            return self.framed(numpy.array(table, dtype=object if has_text else float))
        import pandas

        series = {}
        for column, values in zip(self.columns, zip(*table)):
            if isinstance(column.dtype, pandas.CategoricalDtype):
                values = tuple(value if value in column.categories else None for value in values)
            elif column.dtype is not None and any(absent := [value is None or value != value for value in values]):
                if not column.is_required and all(absent):
                    continue
                if column.kind in ("integer", "boolean"):
                    raise BadInput(f"column {shown(column.name)} cannot be null")
            try:
                series[column.name] = pandas.Series(values, dtype=object if column.kind == "string" and column.dtype is None else column.dtype)
            except (ValueError, TypeError, OverflowError) as error:
                raise BadInput(f"column {shown(column.name)}: {error}") from None
        return pandas.DataFrame(series)

    def framed(self, array: Any) -> Any:
        if self.is_numeric and self.dtype is not None:
            array = array.astype(self.dtype)
        if not self.is_named:
            return array
        import pandas

        return pandas.DataFrame(array, columns=self.order)

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        (name, array), *others = tensors.items()
        if others or name in self.order and array.shape[1:] in ((), (1,)):
            rows = rows_of(tensors)
            return self.from_rows(rows if self.order else [list(row.values()) for row in rows])
        if array.shape[1:] != (len(self.columns),):
            raise BadInput(f"input {shown(name)} has the shape {list(array.shape)}, but the model takes [-1, {len(self.columns)}]")
        if array.dtype.kind == "O" or not (self.is_numeric or self.takes_codes):
            return self.from_rows(array.tolist())
        return self.framed(array) if self.is_numeric else array

    def sample(self, source: random.Random) -> Any:
        return super().sample(source) if self.order else [column.sample(source) for column in self.columns]

    def describe(self) -> list[dict[str, Any]]:
        if self.is_numeric or not self.order:
            return [{"name": "input", "datatype": "FP64", "shape": [-1, len(self.columns)], "parameters": {"columns": self.order} if self.order else {}}]
        return [{"name": column.name, "datatype": KINDS[column.kind][2], "shape": [-1, 1],
                 "parameters": {"categories": column.categories} if column.categories else {}} for column in self.columns]


class Texts(Inputs):
    def __init__(self, words: Iterable[str] = ()) -> None:
        super().__init__(hints=[Column("text", "string")])
        self.is_fixed, self.words = True, list(words) or "the a model reads this short text today".split()

    def from_rows(self, rows: list[Any]) -> Any:
        texts = [row[0] if isinstance(row, list) and len(row) == 1 else row for row in self.positional(rows)]
        for index, text in enumerate(texts):
            if not isinstance(text, str):
                raise BadInput(f"row {index + 1} must be one text, not {shown(text)}")
        return texts

    def sample(self, source: random.Random) -> Any:
        return " ".join(source.choices(self.words, k=4))

    def describe(self) -> list[dict[str, Any]]:
        return [{"name": "text", "datatype": "BYTES", "shape": [-1]}]


class Tensors(Inputs):
    """By name, each one's dtype and shape. The first dimension counts the rows, and -1 is any size."""

    def __init__(self, specs: dict[str, tuple[Any, list[int]]]) -> None:
        super().__init__()
        self.specs, self.is_fixed, self.is_named = specs, True, len(specs) > 1
        for name, (dtype, shape) in specs.items():
            kind = "string" if dtype.kind in "OU" else "number"
            count = shape[1] if not self.is_named and len(shape) == 2 else 1
            self.columns += [Column(name, kind) for _ in range(count)]
        self.order = list(specs) if self.is_named else []

    def from_rows(self, rows: list[Any]) -> Any:
        names = list(self.specs)
        if self.is_named or isinstance(rows[0], dict) and list(rows[0]) == names:
            for index, row in enumerate(rows):
                check_names(row if isinstance(row, dict) else [], names, names, "input", f"row {index + 1}: ")
            given = {name: [row[name] for row in rows] for name in names}
        else:
            given = {names[0]: self.positional(rows)}
        arrays = {}
        for name, (dtype, shape) in self.specs.items():
            array = as_array(given[name], dtype, f"input {shown(name)}")
            if array.ndim == len(shape) - 1:
                array = array[..., None] if array.ndim == 1 and shape[1] == 1 else array[None]
            arrays[name] = array[:, 0] if len(shape) == 1 and array.shape[1:] == (1,) else array
        return self.from_tensors(arrays)

    def from_tensors(self, tensors: dict[str, Any]) -> Any:
        names = list(self.specs)
        if len(tensors) == len(names) == 1:
            tensors = dict(zip(names, tensors.values()))
        check_names(tensors, names, names, "input")
        for name, (_, shape) in self.specs.items():
            found = list(tensors[name].shape)
            if shape and (len(found) != len(shape) or any(size not in (-1, other) for size, other in zip(shape[1:], found[1:]))):
                raise BadInput(f"input {shown(name)} has the shape {found}, but the model takes {shape}")
        return {name: as_array(tensors[name], dtype, f"input {shown(name)}") for name, (dtype, _) in self.specs.items()}

    def sample(self, source: random.Random) -> Any:
        row = {}
        for name, (dtype, shape) in self.specs.items():
            sizes = [size if size > 0 else 32 if len(shape) > 3 else 1 for size in shape[1:]]
            values = numpy.full(sizes, {"O": "text", "U": "text", "b": True}.get(dtype.kind, 1))
            if dtype.kind == "f":
                values = numpy.random.RandomState(source.getrandbits(31)).randint(0, 6, sizes)
            row[name] = values.tolist()
        return row if self.is_named else row.popitem()[1]

    def describe(self) -> list[dict[str, Any]]:
        return [{"name": name, "datatype": datatype(dtype), "shape": shape} for name, (dtype, shape) in self.specs.items()]
