"""The JSON documents that the server exchanges with the controller."""

from __future__ import annotations

from typing import Any, TypedDict

# A value as `json.loads` returns it.
Json = Any
# An object of a model's library or of the user's code, which is known only by its attributes.
Foreign = Any


class ColumnSpec(TypedDict, total=False):
    """`keelson explain model.spec.schema.inputs` describes the fields."""

    name: str
    type: str
    shape: list[int]
    categories: list[str]
    categorical: bool
    closed: bool
    nullable: bool
    optional: bool
    allowFractions: bool
    timeZone: str
    image: dict[str, Json]
    dtype: str


class Schema(TypedDict, total=False):
    layout: str
    inputs: list[ColumnSpec]
    argument: str


class Contract(TypedDict, total=False):
    layout: str
    inputs: list[ColumnSpec]
    outputs: list[ColumnSpec]


class ExampleSpec(TypedDict, total=False):
    data: str
    expectedColumn: str
    types: list[ColumnSpec]


class Baseline(TypedDict, total=False):
    """The serving version's answers. Without `rows`, they belong to the new version's example."""

    version: str
    rows: list[Json]
    generated: str
    answers: list[Json]
    probabilities: list[Json]
    classes: Json
    problem: str


class Comparison(TypedDict, total=False):
    rows: int
    changed: int
    generated: bool
    fails: bool
    message: str
    table: str
    breach: str
    adapted: bool


class Report(TypedDict, total=False):
    lock: str
    schema: Schema
    contract: Contract
    comparison: Comparison
