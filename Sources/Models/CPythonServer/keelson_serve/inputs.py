"""What a model takes.

Each subclass converts a client's rows to the argument of its kind of model.
"""

from __future__ import annotations

import abc
import copy
import dataclasses
import enum
import random
from collections.abc import Iterable

import numpy

from .columns import Column, Kind
from .errors import BadInput, BadRow, Refusal, listed, shown
from .rows import Columns, Rows, as_list, check_names
from .specs import ColumnSpec, Foreign, Json, Schema

DATATYPES = {"number": "FP64", "integer": "INT64", "integerOrString": "INT64", "boolean": "BOOL"}


class Argument(enum.Enum):
    """The container in which a model gets its rows."""

    UNKNOWN = ""
    ARRAY = "Array"
    FRAME = "DataFrame"
    LIST = "List"
    SERIES = "Series"


@dataclasses.dataclass
class Batch:
    """The argument of one call of a model."""

    data: Foreign
    size: int
    # The positions of its rows in the request, if it has only some. Further rows are padding.
    positions: list[int] | None = None


def as_array(values: object, dtype: numpy.dtype, name: str) -> numpy.ndarray:
    """Refuses conversions that lose something, such as 1.5 to an integer."""
    try:
        array = numpy.asarray(values, dtype=object if dtype.kind in "OU" else None)
        if dtype.kind in "iu" and array.dtype.kind == "f" and isinstance(values, list):
            # NumPy has rounded large integers to hold them beside a float or across signedness.
            array = numpy.asarray(values, dtype=object)
        if dtype.kind in "OU":
            if all(isinstance(value, str) for value in array.flat):
                return array
        elif array.dtype.kind in "fiub" or not any(
            isinstance(value, (str, bytes)) for value in array.flat
        ):
            converted = array.astype(dtype)
            if dtype.kind == "f" or (converted == array).all():
                return converted
    except (ValueError, TypeError, OverflowError):
        pass
    raise BadInput(
        f"{name} must be a rectangular array of {'strings' if dtype.kind in 'OU' else dtype.name},"
        f" not {shown(values)}"
    )


def datatype(dtype: numpy.dtype) -> str:
    return "BYTES" if dtype.kind not in "fiub" else str(dtype.name).upper().replace("FLOAT", "FP")


def tensor_metadata(spec: ColumnSpec, is_alone: bool = False) -> dict[str, Json]:
    """A column as Open Inference describes it."""
    return {
        "name": spec["name"],
        "datatype": DATATYPES.get(spec["type"], "BYTES"),
        "shape": [-1, *spec.get("shape", [] if is_alone else [1])],
        "parameters": {
            name: value for name, value in spec.items() if name not in ("name", "shape")
        },
    }


class Inputs(abc.ABC):
    def __init__(
        self, argument: Argument, columns: Iterable[Column] = (), names: Iterable[str] = ()
    ) -> None:
        self.argument = argument
        self.columns = list(columns)
        # The names by which clients may send columns, in the model's order.
        self.names = list(names)
        # Whether a DataFrame is one of polars.
        self.takes_polars = False

    @abc.abstractmethod
    def with_schema(self, schema: Schema) -> Inputs:
        """Returns these inputs with the names and types of a schema."""

    @abc.abstractmethod
    def batches(self, rows: Rows) -> list[Batch]:
        """Converts the rows. Rows that need different dtypes go into different batches."""

    @property
    def fixed_names(self) -> list[str]:
        """The names, if the model takes no others and an example cannot rename them."""
        return []

    @property
    def width(self) -> int | None:
        """The number of values in a row, if the model fixes it."""
        return None

    @property
    def unknown(self) -> str:
        """What only an example or a schema can tell; empty if the model can be served as it is."""
        return ""

    def column(self, place: str | int) -> Column | None:
        """The column that converts the values of this name or position."""
        if isinstance(place, str):
            if place not in self.names:
                return None
            place = self.names.index(place)
        return self.columns[min(place, len(self.columns) - 1)] if self.columns else None

    def schema(self) -> Schema:
        layout = "Records" if self.names else "Lists" if len(self.columns) > 1 else "Values"
        return (
            {"layout": layout, "inputs": [column.spec() for column in self.columns]}
            if self.columns
            else {}
        )

    def rows_of(self, tensors: dict[str, numpy.ndarray]) -> Rows:
        """Takes one tensor for each column, or one for all."""
        (name, array), *others = tensors.items()
        if others or name in self.names and (len(self.names) == 1 or array.shape[1:] in ((), (1,))):
            table = Columns.of_tensors(tensors)
            return table if self.names or not self.columns else Columns([], table.values)
        return numpy.atleast_1d(array)

    def sample(self, source: random.Random) -> Json:
        """Generates a row. Returns None if there is nothing to go by."""
        return (
            {column.name: column.sample(source) for column in self.columns} if self.names else None
        )

    def metadata(self) -> list[dict[str, Json]]:
        tensors = [
            tensor_metadata(column.spec(), len(self.columns) == 1) for column in self.columns
        ]
        for tensor, column in zip(tensors, self.columns):
            if column.categories and not column.is_opaque:
                tensor["parameters"]["categories"] = column.categories
        return tensors

    def _overlaid(self, specs: list[ColumnSpec]) -> list[Column]:
        """The model's columns with a schema's entries: by name if it has names, else by
        position."""
        if not self.fixed_names:
            if len(specs) != len(self.columns):
                raise Refusal(
                    f"the schema has {len(specs)} inputs, but the model takes {len(self.columns)}"
                )
            return [column.with_spec(spec) for column, spec in zip(self.columns, specs)]
        by_name = {spec["name"]: spec for spec in specs}
        if unknown := by_name.keys() - self.names:
            raise Refusal(
                f"the schema has the input {listed(sorted(unknown))}, but the model takes"
                f" {listed(self.names)}"
            )
        return [
            column.with_spec(by_name[column.name]) if column.name in by_name else column
            for column in self.columns
        ]

    def _positional(self, row: Json, index: int) -> Json:
        if not isinstance(row, dict) or row.keys() == {"b64"}:
            return row
        if not self.names:
            raise BadInput(
                "the model has no column names: send each row as a list of values, or name them in"
                " an example"
            )
        check_names(row, self.names, self.names, "column", index)
        return [row[name] for name in self.names]


class SingleValues(Inputs):
    """Inputs that are one value for each row."""

    def __init__(self, name: str, kind: Kind) -> None:
        super().__init__(Argument.LIST, [Column(name, kind, is_nullable=False)], [name])

    @property
    def width(self) -> int | None:
        return 1

    def with_schema(self, schema: Schema) -> Inputs:
        typed = copy.copy(self)
        typed.columns = self._overlaid(schema["inputs"])
        typed.names = [typed.columns[0].name]
        return typed

    def _values(self, rows: Rows) -> list[Json]:
        found = (self._positional(row, index) for index, row in enumerate(as_list(rows)))
        return [row[0] if isinstance(row, list) and len(row) == 1 else row for row in found]


class Texts(SingleValues):
    def __init__(self, words: Iterable[str] = (), takes_pairs: bool = False) -> None:
        super().__init__("text", Kind.STRING)
        self.takes_pairs = takes_pairs
        self.words = list(words) or "the a model reads this short text today".split()

    def batches(self, rows: Rows) -> list[Batch]:
        texts = self._values(rows)
        for index, row in enumerate(texts):
            is_pair = (
                self.takes_pairs and isinstance(row, list) and list(map(type, row)) == [str, str]
            )
            if not is_pair and not isinstance(row, str):
                raise BadRow(index, f" must be one text, not {shown(row)}", self.names[0])
        if self.argument is Argument.LIST:
            return [Batch(texts, len(texts))]
        import pandas

        return [Batch(pandas.Series(texts), len(texts))]

    def sample(self, source: random.Random) -> Json:
        return " ".join(source.choices(self.words, k=4))
