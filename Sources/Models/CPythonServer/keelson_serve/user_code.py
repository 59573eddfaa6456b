"""Loads a predict.py, and reads its inputs from the annotation of `predict`."""

from __future__ import annotations

import asyncio
import collections.abc
import dataclasses
import datetime
import functools
import importlib.machinery
import importlib.util
import inspect
import re
import sys
import types
import typing
from collections.abc import Callable
from pathlib import Path

import numpy

from .columns import Column, Kind
from .errors import Refusal
from .images import Images
from .inputs import Argument, Inputs, Texts, as_array
from .models import PROBABILITIES, Model
from .objects import Objects, Undeclared
from .specs import Foreign

KINDS = {
    str: Kind.STRING,
    int: Kind.INTEGER,
    float: Kind.NUMBER,
    bool: Kind.BOOLEAN,
    datetime.datetime: Kind.DATETIME,
    datetime.date: Kind.DATETIME,
}
SEQUENCES: tuple[object, ...] = (list, collections.abc.Sequence, collections.abc.Iterable)


def column_of(name: str, hint: Foreign) -> Column:
    origin: object = typing.get_origin(hint)
    arguments = typing.get_args(hint)
    others = [argument for argument in arguments if argument is not type(None)]
    if origin in (typing.Union, getattr(types, "UnionType", typing.Union)) and len(others) == 1:
        return dataclasses.replace(column_of(name, others[0]), is_nullable=True)
    if origin in SEQUENCES and arguments:
        item = column_of(name, arguments[0])
        return dataclasses.replace(item, shape=[-1, *item.shape], checks_shape=True)
    column = Column(name, KINDS.get(hint, Kind.ANY), is_opaque=True, missing=None)
    if origin is typing.Literal and len(set(map(type, others))) == 1:
        column.kind, column.categories, column.is_closed = (
            KINDS.get(type(others[0]), Kind.ANY),
            others,
            True,
        )
    if column.kind is Kind.DATETIME:
        column.dtype = hint.__name__
    return column


def records_of(record: Foreign) -> Inputs:
    """Takes a TypedDict, a dataclass, a NamedTuple or a model of pydantic."""
    hints = typing.get_type_hints(record)
    if issubclass(record, dict):
        required = {name: name not in getattr(record, "__optional_keys__", ()) for name in hints}
    else:
        required = {
            name: field.default is field.empty
            for name, field in inspect.signature(record).parameters.items()
            if field.kind is not field.VAR_KEYWORD
        }
    inputs = Objects(
        [
            dataclasses.replace(column_of(name, hints.get(name)), is_required=required[name])
            for name in required
        ],
        True,
    )
    inputs.factory = None if issubclass(record, dict) else record
    return inputs


def inputs_of(hint: Foreign) -> Inputs:
    row = next(iter(typing.get_args(hint)), None) if typing.get_origin(hint) in SEQUENCES else None
    if (
        dataclasses.is_dataclass(row)
        or hasattr(row, "model_fields")
        or inspect.isclass(row)
        and getattr(row, "__annotations__", None)
        and issubclass(row, (dict, tuple))
    ):
        return records_of(row)
    # The text also covers a class that is imported only for type checkers.
    text = str(hint).lower()
    if re.search(r"\bimage\b", text):
        return Images()
    if "dataframe" in text or "lazyframe" in text:
        return Undeclared(Argument.FRAME)
    if "ndarray" in text:
        return Undeclared(Argument.ARRAY)
    if row is str:
        return Texts()
    # An example of one column has single values where the rows are annotated as lists.
    column = dataclasses.replace(column_of("input", row), checks_shape=False)
    return Undeclared(Argument.LIST) if column.kind is Kind.ANY else Objects([column], False)


def import_file(file: Path) -> types.ModuleType:
    # In the node's cache a single file has no suffix.
    loader = importlib.machinery.SourceFileLoader("predict", str(file))
    spec = importlib.util.spec_from_file_location("predict", file, loader=loader)
    assert spec is not None
    module = sys.modules["predict"] = importlib.util.module_from_spec(spec)
    # A pickle from a script or a notebook looks for its classes in __main__.
    main, sys.modules["__main__"] = sys.modules["__main__"], module
    try:
        loader.exec_module(module)
    finally:
        sys.modules["__main__"] = main
    return module


@functools.cache
def event_loop() -> asyncio.AbstractEventLoop:
    """All calls share one loop, since an asynchronous client belongs to the first that it uses."""
    return asyncio.new_event_loop()


def load(file: Path) -> Model:
    asyncio.set_event_loop(loop := event_loop())
    module = import_file(file)
    try:
        signature = inspect.signature(module.predict)
        signature.bind([])
    except (AttributeError, TypeError):
        raise Refusal(
            "predict.py must load the model at its top level, and have `def predict(rows)`, which"
            " returns one answer for each row"
        ) from None
    first, *keywords = signature.parameters.values()
    try:
        hint = typing.get_type_hints(module.predict).get(first.name, first.annotation)
    except (NameError, TypeError, SyntaxError, AttributeError):
        hint = first.annotation
    dtype = re.search(r"(?i)ndarray\[.*\b((?:float|u?int)\d+)", str(hint))
    # A function that names both libraries gets pandas.
    libraries = set(re.findall(r"\b(polars|pl|pandas|pd)\.", str(hint)))
    takes_polars = bool(libraries) and libraries <= {"polars", "pl"}
    is_lazy = takes_polars and "DataFrame" not in str(hint) and "LazyFrame" in str(hint)

    def method(function: Callable[..., Foreign]) -> Callable[..., Foreign]:
        def call(rows: Foreign, /, **parameters: object) -> Foreign:
            rows = rows.lazy() if is_lazy else rows
            result = function(
                as_array(rows, numpy.dtype(dtype[1]), "the rows") if dtype else rows, **parameters
            )
            return loop.run_until_complete(result) if inspect.isawaitable(result) else result

        return call

    methods = {
        name: method(getattr(module, name))
        for name in ("predict", PROBABILITIES)
        if hasattr(module, name)
    }
    takes_any = any(word.kind is word.VAR_KEYWORD for word in keywords)
    return Model(
        inputs_of(hint),
        methods,
        parameters=None if takes_any else [word.name for word in keywords],
        checks_order=True,
        polars_choices=[takes_polars],
    )
