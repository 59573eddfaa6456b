"""Inputs with a fixed set of columns, which the model gets as a DataFrame or a matrix."""

from __future__ import annotations

import copy
import functools
import random
from collections.abc import Sequence
from typing import TYPE_CHECKING

import numpy

from . import polars_frames
from .columns import NUMERIC, OPEN, Column, Kind, is_null
from .errors import BadInput, BadRow, listed, shown
from .inputs import Argument, Batch, Inputs, as_array
from .rows import Columns, Rows, Values, are_records, as_list, check_names, select
from .specs import Json, Schema

if TYPE_CHECKING:
    import pandas

# A wider matrix without names is one input in the schema.
LISTED_COLUMNS_MAX = 100
PANDAS_DTYPES: dict[type, str] = {int: "int64", float: "float64", bool: "bool"}


@functools.cache
def text_dtype() -> object:
    """What the installed pandas gives a column of text when it reads a file."""
    import pandas

    return pandas.Series(["text"]).dtype


@functools.cache
def time_dtype(zone: str) -> object:
    import pandas

    return pandas.to_datetime(["2024-01-01"]).tz_localize(zone or None).dtype


def has_varying_dtype(column: Column) -> bool:
    """Whether a value decides the dtype, as a null does among integers."""
    if (
        column.categorical is not None
        or column.shape
        or column.dtype.startswith(("Int", "UInt", "boolean"))
    ):
        return False
    return column.kind in (Kind.INTEGER, Kind.BOOLEAN) or column.kind in OPEN and column.is_opaque


def series_of(column: Column, values: Values) -> pandas.Series:
    import pandas

    dtype: object = object
    if column.categorical is not None:
        known = set(column.categories)
        values, dtype = [value if value in known else None for value in values], column.categorical
    elif has_varying_dtype(column):
        first = next((type(value) for value in values if not is_null(value)), float)
        if column.kind is not Kind.BOOLEAN or first is bool:
            dtype = (
                text_dtype()
                if first is str
                else first is int and column.dtype or PANDAS_DTYPES.get(first, object)
            )
    elif column.shape:
        values = as_list(values)
    elif column.kind in NUMERIC:
        dtype = column.dtype or "float64"
        values = (
            [None if is_null(value) else value for value in values]
            if isinstance(values, list)
            else values
        )
    elif column.kind is Kind.DATETIME and not column.dtype:
        dtype = time_dtype(column.time_zone)
    elif column.kind is Kind.STRING and column.is_opaque:
        dtype = text_dtype()
    try:
        if isinstance(dtype, str) and dtype.startswith(("int", "uint")):
            values = as_array(values, numpy.dtype(dtype), f"column {shown(column.name)}")
        return pandas.Series(values, dtype=dtype)
    except (ValueError, TypeError, OverflowError) as error:
        raise BadInput(f"column {shown(column.name)}: {error}") from None


def groups_by(keys: Sequence[Sequence[object]]) -> list[list[int]]:
    """The positions of the rows that are equal in all of these columns."""
    groups: dict[tuple[object, ...], list[int]] = {}
    for index, key in enumerate(zip(*keys)):
        groups.setdefault(key, []).append(index)
    return list(groups.values())


class Table(Inputs):
    def __init__(
        self, columns: list[Column], is_named: bool, argument: Argument | None = None
    ) -> None:
        super().__init__(argument or (Argument.FRAME if is_named else Argument.ARRAY))
        # A booster also takes a matrix with the codes of its categories.
        self.takes_codes = False
        self.float_dtype = numpy.dtype(float)
        # By column name, a string that the model is known to take.
        self.padding: dict[str, str] = {}
        self.set_columns(columns, is_named)

    def set_columns(self, columns: list[Column], is_named: bool) -> None:
        for column in columns:
            # Without names the model was fitted on one array, which usually holds numbers.
            if column.kind is Kind.UNKNOWN and not (is_named and column.is_required):
                column.kind, column.is_opaque = (
                    Kind.ANY if is_named else Kind.NUMBER,
                    column.is_required,
                )
        self.columns, self.names = columns, [column.name for column in columns if is_named]
        self._required = [column.name for column in columns if column.is_required]
        self.is_numeric = all(
            column.kind is Kind.NUMBER
            and column.dtype in ("", "float64")
            and not column.categories
            and not column.shape
            for column in columns
        )

    @property
    def fixed_names(self) -> list[str]:
        return self.names

    @property
    def width(self) -> int:
        return len(self.columns)

    @property
    def unknown(self) -> str:
        names = [column.name for column in self.columns if column.kind is Kind.UNKNOWN]
        return f"the type of column {listed(names)}" if names else ""

    def schema(self) -> Schema:
        if self.is_numeric and not self.names and self.width > LISTED_COLUMNS_MAX:
            return {
                "layout": "Values",
                "inputs": [{"name": "input", "type": "number", "shape": [self.width]}],
            }
        return {**super().schema(), "layout": "Records" if self.names else "Lists"}

    def with_schema(self, schema: Schema) -> Inputs:
        specs, is_named = (
            schema["inputs"],
            bool(self.names) or schema.get("layout", "Records") == "Records",
        )
        if not self.names and [spec.get("shape") for spec in specs] == [[self.width]]:
            specs, is_named = (
                [{**specs[0], "name": column.name, "shape": []} for column in self.columns],
                False,
            )
        typed = copy.copy(self)
        typed.set_columns(self._overlaid(specs), is_named)
        return typed

    def rows_of(self, tensors: dict[str, numpy.ndarray]) -> Rows:
        rows = super().rows_of(tensors)
        if isinstance(rows, numpy.ndarray) and rows.shape[1:] != (self.width,):
            raise BadInput(
                f"input {listed(tensors)} has the shape {list(rows.shape)}, but the model takes"
                f" [-1, {self.width}]"
            )
        return rows

    def batches(self, rows: Rows) -> list[Batch]:
        if isinstance(rows, numpy.ndarray) and rows.dtype.kind != "O":
            if self.is_numeric and not numpy.isnan(rows).any():
                return [self._matrix(rows)]
            # No code must be mistaken for a category that is a number.
            kinds = {
                Kind.STRING if column.defect else column.kind
                for column in self.columns
                if column.categorical is not None or column.defect
            }
            if self.takes_codes and kinds == {Kind.STRING}:
                return [Batch(rows.astype(float), len(rows))]
        if self.is_numeric and isinstance(rows, list) and len(rows) == 1:
            row = [
                column.convert(value, 0)
                for column, value in zip(self.columns, self._line(rows[0], 0))
            ]
            return [self._matrix(numpy.array([row]))]
        table = [
            column.convert_all(values) for column, values in zip(self.columns, self._arranged(rows))
        ]
        if self.is_numeric:
            return [self._matrix(numpy.array(table, dtype=float).T)]
        return self._frames(table) if self.argument is Argument.FRAME else [self._array(table)]

    def _own_record(self, record: dict[str, Json], row: int | None) -> dict[str, Json]:
        if unknown := record.keys() - self.names:
            # LightGBM has replaced the spaces in its names.
            renamed = {
                name: other for name in unknown if (other := name.replace(" ", "_")) in self.names
            }
            record = {renamed.get(name, name): value for name, value in record.items()}
        check_names(record, self.names, self._required, "column", row)
        return record

    def _line(self, row: Json, index: int) -> list[Json]:
        if isinstance(row, dict) and self.names:
            return list(map(self._own_record(row, index).get, self.names))
        line = row if isinstance(row, list) else [self._positional(row, index)]
        if len(line) != self.width:
            names = f": {listed(self.names)}" if self.names else ""
            raise BadRow(
                index,
                f" has {len(line)} values, but the model takes the shape [-1, {self.width}]{names}",
            )
        return line

    def _arranged(self, rows: Rows) -> list[Values]:
        """The values of each column, in the model's order."""
        if isinstance(rows, Columns):
            if rows.names and self.names:
                given = self._own_record(dict(zip(rows.names, rows.values)), None)
                return [given[name] if name in given else [None] * len(rows) for name in self.names]
            if not rows.names and len(rows.values) == self.width:
                return rows.values
        lines = as_list(rows)
        if (
            self.names
            and are_records(lines)
            and set(map(frozenset, lines)) == {frozenset(self.names)}
        ):
            return [[record[name] for record in lines] for name in self.names]
        return [
            list(values)
            for values in zip(*(self._line(row, index) for index, row in enumerate(lines)))
        ]

    def _matrix(self, numbers: numpy.ndarray) -> Batch:
        # This copies them, since a transformer may change its batch in place.
        matrix = numbers.astype(self.float_dtype, order="C")
        if self.argument is Argument.ARRAY:
            return Batch(matrix, len(matrix))
        if self.takes_polars:
            return self._frame(list(matrix.T), None)
        import pandas

        return Batch(pandas.DataFrame(matrix, columns=self.names or None), len(matrix))

    def _array(self, table: list[Values]) -> Batch:
        lines, kinds = as_list(Columns([], table)), {column.kind for column in self.columns}
        if kinds == {Kind.INTEGER} and any(column.is_opaque for column in self.columns):
            return Batch(as_array(lines, numpy.dtype(int), "the rows"), len(lines))
        return Batch(
            numpy.array(lines, dtype=self.float_dtype if kinds <= set(NUMERIC) else object),
            len(lines),
        )

    def _frames(self, table: list[Values]) -> list[Batch]:
        """A null turns a column of integers into floats.

        That must not happen to the rows beside it.
        """
        keys = []
        for column, values in zip(self.columns, table):
            if has_varying_dtype(column) and len(types := set(map(type, values))) > 1:
                null: type = str if str in types else float
                if self.takes_polars:
                    # A column of polars has nulls in any dtype.
                    null = next((type(value) for value in values if not is_null(value)), null)
                keys.append([null if is_null(value) else type(value) for value in values])
        if not keys:
            return [self._frame(table, None)]
        return [
            self._frame([select(values, group) for values in table], group)
            for group in groups_by(keys)
        ]

    def _frame(self, table: list[Values], positions: list[int] | None) -> Batch:
        if self.takes_polars:
            frame = polars_frames.frame_of(self.names, self.columns, table)
            return Batch(frame, len(table[0]), positions)
        import pandas

        # Before pandas 3, a column is one of strings only if it holds a string.
        if any(
            name in self.padding and all(map(is_null, values))
            for name, values in zip(self.names, table)
        ):
            positions = positions or list(range(len(table[0])))
            table = [
                [*values, self.padding.get(name, values[0])]
                for name, values in zip(self.names, table)
            ]
        labels = self.names or range(self.width)
        frame = pandas.DataFrame(dict(zip(labels, map(series_of, self.columns, table))))
        return Batch(frame, len(frame), positions)

    def learn_padding(self, rows: list[Json]) -> None:
        takes_pandas = self.argument is Argument.FRAME and not self.takes_polars
        if takes_pandas and text_dtype() == "object" and are_records(rows):
            names = [
                column.name
                for column in self.columns
                if column.is_opaque and column.kind is Kind.STRING
            ]
            self.padding = {
                name: row[name] for row in rows for name in names if isinstance(row.get(name), str)
            }

    def sample(self, source: random.Random) -> Json:
        return (
            super().sample(source)
            if self.names
            else [column.sample(source) for column in self.columns]
        )

    def metadata(self) -> list[dict[str, Json]]:
        if not self.is_numeric:
            return super().metadata()
        return [
            {
                "name": "input",
                "datatype": "FP64",
                "shape": [-1, self.width],
                "parameters": {"columns": self.names} if self.names else {},
            }
        ]
