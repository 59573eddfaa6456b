"""Finds out whether a pipeline uses polars, and builds the frames of a model that takes them."""

from __future__ import annotations

import sys
import types
from collections.abc import Iterator

from .columns import Column, Kind, is_null
from .errors import BadInput
from .rows import Values, as_list
from .specs import Foreign

PYTHON_TYPES = {Kind.NUMBER: float, Kind.BOOLEAN: bool, Kind.STRING: str}


def steps_in(value: Foreign, depth: int = 0) -> Iterator[Foreign]:
    """An estimator and all that it holds, down to the functions of its transformers."""
    if isinstance(value, types.FunctionType):
        yield value
    elif depth < 20 and isinstance(value, (list, tuple)):
        for item in value[:100]:
            yield from steps_in(item, depth + 1)
    elif depth < 20 and (hasattr(value, "transform") or hasattr(value, "predict")):
        yield value
        for part in getattr(value, "__dict__", {}).values():
            yield from steps_in(part, depth + 1)


def imports_polars(step: Foreign) -> bool:
    """Whether the module of a step of the user's own has polars, or a name from it."""
    home = getattr(step, "__module__", None) or ""
    if home.partition(".")[0] in ("sklearn", "xgboost", "lightgbm", "catboost"):
        return False
    names = getattr(step, "__globals__", None) or getattr(sys.modules.get(home), "__dict__", {})
    return any(
        (value.__name__ if isinstance(value, types.ModuleType) else value.__module__ or "").split(
            "."
        )[0]
        == "polars"
        for value in names.values()
        if isinstance(value, (types.ModuleType, types.FunctionType, type))
    )


def choices_for(estimator: Foreign) -> list[bool]:
    """Whether its frames are polars', the likelier choice first. A pickle does not record that."""
    steps = list(steps_in(estimator))
    if "polars" in sys.modules and any(map(imports_polars, steps)):
        return [True, False]
    outputs = (getattr(step, "_sklearn_output_config", {}).get("transform") for step in steps)
    return [False, True] if "polars" in outputs else [False]


def dtype_of(column: Column, values: list[Foreign]) -> Foreign:
    """None leaves it to the values."""
    import polars

    if column.shape:
        return None
    if column.categorical is not None and column.kind is Kind.STRING:
        return polars.Enum(column.categories)
    if column.kind is Kind.DATETIME:
        is_date = column.dtype == "date"
        return polars.Date if is_date else polars.Datetime("us", column.time_zone or None)
    if column.dtype.lower().startswith(("int", "uint", "float")):
        return getattr(polars, column.dtype.capitalize().replace("Uint", "UInt"))
    is_empty = values.count(None) == len(values)
    return PYTHON_TYPES.get(column.kind, int if is_empty and column.kind is Kind.INTEGER else None)


def frame_of(names: list[str], columns: list[Column], table: list[Values]) -> Foreign:
    """A missing value is a null in every column, as polars reads it from a file."""
    import polars

    data, dtypes = {}, {}
    for index, (column, values) in enumerate(zip(columns, table)):
        name = names[index] if names else f"column_{index}"
        cells = [None if is_null(value) else value for value in as_list(values)]
        if column.categorical is not None:
            cells = [value if value in column.categories else None for value in cells]
        if column.kind is Kind.DATETIME and not column.dtype and not column.shape:
            cells = [cell and cell.to_pydatetime() for cell in cells]
        data[name] = cells
        if (dtype := dtype_of(column, cells)) is not None:
            dtypes[name] = dtype
    try:
        return polars.DataFrame(data, schema_overrides=dtypes)
    except (TypeError, ValueError, OverflowError) as error:
        raise BadInput(f"the rows do not form a polars DataFrame: {error}"[:400]) from None
