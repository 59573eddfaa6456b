"""The rows of a request, in the form in which its protocol has delivered them."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Sequence
from typing import Union

import numpy

from .errors import BadInput, BadRow, listed
from .specs import Json

Values = Union[list[Json], numpy.ndarray]


@dataclasses.dataclass
class Columns:
    """A table by its columns, which are of equal length. Without names they count by position."""

    names: list[str]
    values: list[Values]

    def __len__(self) -> int:
        return len(self.values[0])

    @classmethod
    def of_tensors(cls, tensors: dict[str, numpy.ndarray]) -> Columns:
        values = [
            array[:, 0] if array.shape[1:] == (1,) else numpy.atleast_1d(array)
            for array in tensors.values()
        ]
        if len(set(map(len, values))) != 1:
            shapes = listed((name, list(array.shape)) for name, array in tensors.items())
            raise BadInput(f"the inputs differ in their number of rows: {shapes}")
        return cls(list(tensors), values)

    @classmethod
    def of_records(cls, records: list[dict[str, Json]]) -> Columns:
        """A field that a record lacks is null."""
        names = names_in(records)
        return cls(names, [[record.get(name) for record in records] for name in names])


# In an array, the first dimension counts the rows.
Rows = Union[list[Json], Columns, numpy.ndarray]


def as_list(rows: Rows) -> list[Json]:
    if isinstance(rows, Columns):
        lines = zip(*map(as_list, rows.values))
        return (
            [dict(zip(rows.names, line)) for line in lines]
            if rows.names
            else list(map(list, lines))
        )
    return rows if isinstance(rows, list) else list(rows.tolist())


def select(values: Values, positions: Sequence[int]) -> Values:
    return (
        [values[index] for index in positions]
        if isinstance(values, list)
        else values[list(positions)]
    )


def take(rows: Rows, positions: Sequence[int]) -> Rows:
    if isinstance(rows, Columns):
        return Columns(rows.names, [select(values, positions) for values in rows.values])
    return select(rows, positions)


def are_records(rows: Rows) -> bool:
    return isinstance(rows, list) and set(map(type, rows)) == {dict}


def names_in(records: list[dict[str, Json]]) -> list[str]:
    return list(dict.fromkeys(name for keys in dict.fromkeys(map(tuple, records)) for name in keys))


def check_names(
    given: Iterable[str], known: list[str], required: list[str], what: str, row: int | None = None
) -> None:
    names = set(given)
    faults = {
        "missing": [name for name in required if name not in names],
        "unknown": sorted(names.difference(known)),
    }
    if problems := [f"{label} {what} {listed(found)}" for label, found in faults.items() if found]:
        message = f"{' and '.join(problems)}; the model takes {listed(known)}"
        raise BadInput(message) if row is None else BadRow(row, ": " + message)


def check_unique(names: list[str]) -> None:
    if len(set(names)) < len(names):
        raise BadInput(
            f"the column {listed(sorted({name for name in names if names.count(name) > 1}))} is"
            " given twice"
        )
