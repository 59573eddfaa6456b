"""Inputs that are arrays with a dtype and a shape."""

from __future__ import annotations

import copy
import random
from typing import NamedTuple

import numpy

from . import images
from .columns import Column, Kind
from .errors import BadInput, Refusal, shown
from .inputs import Argument, Batch, Inputs, as_array, datatype
from .rows import Columns, Rows, as_list, check_names
from .specs import Json, Schema

KINDS = {"f": Kind.NUMBER, "i": Kind.INTEGER, "u": Kind.INTEGER, "b": Kind.BOOLEAN}
Feed = dict[str, numpy.ndarray]


class TensorType(NamedTuple):
    dtype: numpy.dtype
    # The first dimension counts the rows, -1 is any size, and an empty shape is unknown.
    shape: list[int]

    def fits(self, found: list[int]) -> bool:
        sizes = zip(self.shape[1:], found[1:])
        return (
            not self.shape
            or len(found) == len(self.shape)
            and all(size in (-1, other) for size, other in sizes)
        )


class Tensors(Inputs):
    """With several tensors, the names are theirs. With one, a schema may name its columns."""

    def __init__(self, types: dict[str, TensorType], is_opaque: bool = False) -> None:
        columns = [
            Column(name, KINDS.get(dtype.kind, Kind.STRING), shape=shape[1:], is_opaque=is_opaque)
            for name, (dtype, shape) in types.items()
        ]
        super().__init__(Argument.ARRAY, columns, types if len(types) > 1 else ())
        self.types = types

    @property
    def fixed_names(self) -> list[str]:
        return self.names if len(self.types) > 1 else []

    @property
    def width(self) -> int | None:
        size = len(self.fixed_names) or (self.columns[0].shape or [-1])[0]
        return size if size > 0 else None

    def schema(self) -> Schema:
        if self.names and not self.fixed_names:
            return {
                "layout": "Records",
                "inputs": [
                    {"name": name, "type": self.columns[0].kind.value} for name in self.names
                ],
            }
        return super().schema()

    def with_schema(self, schema: Schema) -> Inputs:
        typed, (first, *others), specs = copy.copy(self), self.columns, schema["inputs"]
        if not others and (
            len(specs) > 1 or schema.get("layout") == "Records" and specs[0]["name"] != first.name
        ):
            typed.names = [spec["name"] for spec in specs]
            kind = "number" if any(spec["type"] == "number" for spec in specs) else specs[0]["type"]
            specs = [
                {
                    "name": first.name,
                    "type": kind,
                    "shape": [len(specs)] if self.types[first.name].shape != [-1] else [],
                }
            ]
        typed.columns, typed.types = self._overlaid(specs), {}
        for column, (name, own) in zip(typed.columns, self.types.items()):
            if not own.fits([-1, *column.shape]):
                raise Refusal(
                    f"the schema gives each row of input {shown(name)} the shape {column.shape},"
                    f" but the model takes {own.shape[1:]}"
                )
            stated = column.dtype.lower() or {Kind.INTEGER: "int64", Kind.BOOLEAN: "bool"}.get(
                column.kind
            )
            dtype = numpy.dtype(stated) if column.is_opaque and stated else own.dtype
            column.name, typed.types[name] = (
                name,
                TensorType(dtype, [-1, *column.shape] if column.shape else own.shape),
            )
        return typed

    def batches(self, rows: Rows) -> list[Batch]:
        arrays = {}
        for column, (dtype, shape), values in zip(
            self.columns, self.types.values(), self._arranged(rows)
        ):
            if isinstance(values, list):
                values = [
                    images.pixels(value, index, column, dtype) if images.is_image(value) else value
                    for index, value in enumerate(values)
                ]
            array = as_array(values, dtype, f"input {shown(column.name)}")
            if array.ndim == len(shape) - 1:
                array = array[..., None] if array.ndim == 1 and shape[1] == 1 else array[None]
            arrays[column.name] = (
                array[:, 0] if len(shape) == 1 and array.shape[1:] == (1,) else array
            )
        return [Batch(self._checked(arrays), len(arrays[self.columns[0].name]))]

    def _arranged(self, rows: Rows) -> list[object]:
        """The values of each tensor."""
        names = list(self.types)
        if (
            isinstance(rows, Columns)
            and len(names) == 1 < len(rows.values)
            and rows.names in ([], self.names)
        ):
            if (matrix := numpy.array(rows.values)).dtype.kind in "fiub" and matrix.ndim == 2:
                return [numpy.ascontiguousarray(matrix.T)]
        lines = as_list(rows)
        if len(names) == 1 and not (isinstance(lines[0], dict) and list(lines[0]) == names):
            return [[self._positional(row, index) for index, row in enumerate(lines)]]
        for index, row in enumerate(lines):
            check_names(row if isinstance(row, dict) else [], names, names, "input", index)
        return [[row[name] for row in lines] for name in names]

    def feed(self, tensors: Feed) -> Feed:
        """Converts the tensors of Open Inference, whose first dimensions need not count rows."""
        if len(tensors) == len(self.types) == 1:
            tensors = dict(zip(self.types, tensors.values()))
        if (
            self.names
            and len(tensors) > len(self.types) == 1
            or any(images.is_image(array.flat[0]) for array in tensors.values())
        ):
            return dict(self.batches(Columns.of_tensors(tensors))[0].data)
        check_names(tensors, list(self.types), list(self.types), "input")
        return self._checked(
            {
                name: as_array(tensors[name], own.dtype, f"input {shown(name)}")
                for name, own in self.types.items()
            }
        )

    def _checked(self, feed: Feed) -> Feed:
        for name, own in self.types.items():
            if not own.fits(list(feed[name].shape)):
                raise BadInput(
                    f"input {shown(name)} has the shape {list(feed[name].shape)}, but the model"
                    f" takes {own.shape}"
                )
        return feed

    def sample(self, source: random.Random) -> Json:
        row = {}
        for name, (dtype, shape) in self.types.items():
            if self.columns[0].is_opaque and (not shape or -1 in shape[1:]):
                return None
            sizes = [size if size > 0 else 32 if len(shape) > 3 else 1 for size in shape[1:]]
            values = numpy.full(sizes, {"O": "text", "U": "text", "b": True}.get(dtype.kind, 1))
            if dtype.kind == "f":
                values = numpy.random.RandomState(source.getrandbits(31)).randint(0, 6, sizes)
            row[name] = values.tolist()
        return row if self.fixed_names else row.popitem()[1]

    def metadata(self) -> list[dict[str, Json]]:
        return [
            {"name": name, "datatype": datatype(dtype), "shape": shape}
            for name, (dtype, shape) in self.types.items()
        ]
