"""Inputs of the user's own code, which may take more than a schema lists."""

from __future__ import annotations

import copy
import pickle
from collections.abc import Callable, Iterable

import numpy

from .columns import Column, Kind
from .errors import BadInput, BadRow, listed, shown
from .images import Images
from .inputs import Argument, Batch, Inputs, Texts, as_array
from .rows import Columns, Rows, are_records, as_list
from .specs import Json, Schema
from .tables import Table

ARRAY_DTYPES = {Kind.NUMBER: float, Kind.INTEGER: int, Kind.BOOLEAN: bool}


class Objects(Inputs):
    """A list or an array of rows.

    Fields that have no column reach the model as the client sent them.
    """

    def __init__(
        self, columns: Iterable[Column], is_named: bool, argument: Argument = Argument.LIST
    ) -> None:
        super().__init__(argument, columns)
        self.names = [column.name for column in self.columns if is_named]
        # Makes a record into an instance of the class that annotates the rows.
        self.factory: Callable[..., object] | None = None

    def with_schema(self, schema: Schema) -> Inputs:
        typed, is_named = copy.copy(self), schema.get("layout", "Records") == "Records"
        own = {column.name: column for column in self.columns if is_named and self.names}
        for spec in schema["inputs"]:
            own[spec["name"]] = own.get(
                spec["name"], Column("", is_opaque=True, missing=None)
            ).with_spec(spec)
        typed.columns, typed.names = list(own.values()), list(own) if is_named else []
        return typed

    def batches(self, rows: Rows) -> list[Batch]:
        if isinstance(rows, Columns) and rows.names and set(rows.names) == set(self.names):
            given = dict(zip(rows.names, rows.values))
            values = as_list(
                Columns(
                    self.names, [column.convert_all(given[column.name]) for column in self.columns]
                )
            )
        else:
            values = [self._convert(row, index) for index, row in enumerate(as_list(rows))]
        if self.argument is Argument.ARRAY:
            dtype = numpy.dtype(ARRAY_DTYPES.get(self.columns[0].kind, object))
            return [Batch(as_array(values, dtype, "the rows"), len(values))]
        if self.factory:
            for index, record in enumerate(values):
                try:
                    values[index] = self.factory(**record)
                except (TypeError, ValueError) as error:
                    raise BadRow(index, ": " + " ".join(str(error).split())[:400]) from None
        return [Batch(values, len(values))]

    def _convert(self, row: Json, index: int) -> object:
        if isinstance(row, bytes):
            return row
        if not self.names and len(self.columns) == 1:
            column = self.columns[0]
            is_wrapped = (
                isinstance(row, list)
                and len(row) == 1
                and not column.shape
                and column.kind is not Kind.ANY
            )
            return column.convert(row[0] if is_wrapped else row, index)
        if isinstance(row, dict) and self.names:
            typed = {
                column.name: column.convert(row[column.name], index)
                for column in self.columns
                if column.name in row
            }
            return {**typed, **{name: value for name, value in row.items() if name not in typed}}
        if not isinstance(row, list) or len(row) != len(self.columns):
            raise BadRow(
                index,
                f" must have the columns {listed(column.name for column in self.columns)}, but is"
                f" {shown(row)}",
            )
        values = [column.convert(value, index) for column, value in zip(self.columns, row)]
        return dict(zip(self.names, values)) if self.names else values


class Undeclared(Inputs):
    """The inputs of a model that names no columns.

    Without a schema, each value keeps its JSON type.
    """

    def __init__(self, argument: Argument = Argument.UNKNOWN, hints: Iterable[Column] = ()) -> None:
        super().__init__(argument)
        # The columns that later steps of a pipeline have seen.
        self.hints = {column.name: column for column in hints}

    @property
    def unknown(self) -> str:
        return "the model's inputs" if self.argument is Argument.UNKNOWN else ""

    def column(self, place: str | int) -> Column | None:
        return Column(str(place), Kind.NUMBER) if self.argument is Argument.ARRAY else None

    def with_schema(self, schema: Schema) -> Inputs:
        layout, stated = schema.get("layout", "Records"), Argument(schema.get("argument", ""))
        columns = []
        for spec in schema["inputs"]:
            hint = self.hints.get(spec["name"], Column(""))
            columns.append(
                Column("", categories=hint.categories, span=hint.span, is_opaque=True).with_spec(
                    spec
                )
            )
        if columns[0].kind is Kind.IMAGE:
            return Images().with_schema(schema)
        if stated in (Argument.LIST, Argument.SERIES):
            texts = Texts().with_schema(schema)
            texts.argument = stated
            return texts
        argument = self.argument if stated is Argument.UNKNOWN else stated
        if argument is not Argument.LIST and layout != "Values":
            return self._table(
                columns, layout == "Records", None if argument is Argument.UNKNOWN else argument
            )
        holds_arrays = (
            argument is Argument.UNKNOWN and columns[0].shape and columns[0].kind is not Kind.STRING
        )
        if holds_arrays or argument in (Argument.ARRAY, Argument.FRAME):
            return Objects(columns, False, Argument.ARRAY)
        for column in columns:
            column.missing = None
        return Objects(columns, layout == "Records")

    def batches(self, rows: Rows) -> list[Batch]:
        if self.argument is Argument.ARRAY:
            lines = (
                rows
                if isinstance(rows, numpy.ndarray)
                else [self._positional(row, 0) for row in as_list(rows)]
            )
            return [Batch(as_array(lines, numpy.dtype(float), "the rows"), len(rows))]
        if self.argument is not Argument.FRAME:
            # The model may change its rows in place. Pickling is much faster than `copy.deepcopy`.
            return [
                Batch(
                    pickle.loads(pickle.dumps(rows)) if isinstance(rows, list) else as_list(rows),
                    len(rows),
                )
            ]
        if are_records(rows):
            rows = Columns.of_records(as_list(rows))
        if not isinstance(rows, Columns) or not rows.names:
            raise BadInput(
                "the model takes a DataFrame and has no schema, so each row must name its columns"
            )
        columns = [Column(name, Kind.ANY, is_opaque=True) for name in rows.names]
        return self._table(columns, True, None).batches(rows)

    def _table(self, columns: list[Column], is_named: bool, argument: Argument | None) -> Table:
        table = Table(columns, is_named, argument)
        table.takes_polars = self.takes_polars
        return table
