"""Turns what a model returns into one answer for each row."""

from __future__ import annotations

import base64
import dataclasses
import decimal
import enum
from collections.abc import Iterator

import numpy

from .errors import BadAnswer, shown
from .rows import Columns, Values, as_list
from .settings import checks_rows
from .specs import Foreign, Json

SCALARS = {str, int, float, bool, type(None)}


@dataclasses.dataclass
class Answers:
    # An array holds numbers or strings, and a list holds JSON values.
    values: Values
    # If the model has returned one dict for all rows, JSON clients get that.
    document: Json = None

    def json(self) -> Json:
        return as_list(self.values) if self.document is None else self.document


def plain(value: Foreign) -> Json:
    """Converts to JSON's types.

    The missing values of pandas and NumPy become None, except a float's NaN.
    """
    if type(value) in SCALARS:
        return value
    if isinstance(value, dict):
        return {str(name): plain(item) for name, item in value.items()}
    if isinstance(value, (list, tuple, range, Iterator)):
        return [item if type(item) in SCALARS else plain(item) for item in value]
    if type(value).__name__ in ("NAType", "NaTType"):
        return None
    if hasattr(value, "columns") and hasattr(value, "iloc"):
        columns: dict[str, Values] = {}
        for name, series in value.items():
            cells = plain(series)
            # Comparing the texts treats NaN as equal to itself.
            if (first := columns.setdefault(str(name), cells)) is not cells and str(first) != str(
                cells
            ):
                raise BadAnswer(f"the model returned two different columns named {shown(name)}")
        return as_list(Columns(list(columns), list(columns.values())))
    if isinstance(value, (numpy.ndarray, numpy.generic)):
        if value.dtype.kind in "Mm" and numpy.datetime_data(value.dtype)[0] == "ns":
            # NumPy would give nanoseconds as integers.
            value = value.astype(value.dtype.kind + "8[us]")
        return value.tolist() if value.dtype.kind in "fiubU" else plain(value.tolist())
    if hasattr(value, "isna") and value.dtype.kind != "f":
        return plain(
            [None if is_missing else item for item, is_missing in zip(value.tolist(), value.isna())]
        )
    for method in (
        "toarray",
        "tolist",
        "to_dicts",
        "collect",
        "to_list",
        "model_dump",
        "isoformat",
        "total_seconds",
    ):
        if hasattr(value, method):
            return plain(getattr(value, method)())
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return plain(dataclasses.asdict(value))
    if isinstance(value, enum.Enum):
        return plain(value.value)
    if isinstance(value, (float, decimal.Decimal)):
        return float(value)
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    if isinstance(value, (str, int)):
        return value
    raise BadAnswer(f"the model returned a {type(value).__name__}, which JSON cannot hold")


def by_row(result: Foreign) -> Foreign:
    """Turns a dict of arrays of one length into records."""
    if isinstance(result, dict) and all(getattr(array, "ndim", 0) for array in result.values()):
        if len(set(map(len, result.values()))) == 1:
            return [dict(zip(result, row)) for row in zip(*result.values())]
    return result


def answers_to(count: int, result: Foreign) -> Answers:
    """Raises BadAnswer unless the result has one answer for each of `count` rows."""
    values = (
        result
        if type(result) is numpy.ndarray and result.dtype.kind in "fiubU" and result.ndim
        else plain(result)
    )
    if isinstance(values, dict):
        if values and all(
            isinstance(column, list) and len(column) == count for column in values.values()
        ):
            return Answers(as_list(Columns(list(values), list(values.values()))), values)
        if count == 1:
            return Answers([values], values)
    elif isinstance(values, (list, numpy.ndarray)):
        if len(values) == count:
            return Answers(values)
        # `squeeze` has removed the dimension of a single row from an array or a tensor.
        if (
            count == 1
            and len(values)
            and hasattr(result, "squeeze")
            and not hasattr(result, "iloc")
        ):
            return Answers(numpy.asarray(values)[None] if values is result else [values])
    elif count == 1:
        return Answers([values])
    is_sequence = isinstance(values, (list, numpy.ndarray))
    if not checks_rows():
        return Answers(values) if is_sequence else Answers([values], values)
    raise BadAnswer(
        "the model must give one answer for each row, but gave"
        f" {len(values) if is_sequence else shown(values)} for {count}. It may answer None for a"
        " row that it cannot score. If its answers do not belong to rows, set"
        " KEELSON_CHECK_ROWS=false in the deployment's env"
    )


def leaves(value: Json) -> Iterator[Json]:
    if isinstance(value, (list, dict)):
        for item in value if isinstance(value, list) else value.values():
            yield from leaves(item)
    else:
        yield value
