"""Reads the categories and the ranges of the columns of XGBoost and LightGBM."""

from __future__ import annotations

import json
import re
from pathlib import Path

from .columns import Column, Kind
from .errors import Refusal, listed
from .requirements import first, text_of
from .specs import Foreign

# The element types of XGBoost's stored categories.
XGBOOST_TYPES = dict(
    enumerate("float32 float64 int8 uint8 int16 uint16 int32 uint32 int64 uint64".split(), 7)
)


def set_categorical(
    column: Column, categories: list[Foreign], is_closed: bool, dtype: str | None = None
) -> None:
    import pandas

    column.set_categories(categories, is_closed)
    column.categorical = pandas.CategoricalDtype(pandas.Index(categories, dtype=dtype))


def stated_categories(columns: list[Column]) -> dict[str, list[Foreign]]:
    names = [column.name for column in columns]
    try:
        stated = json.loads(text_of(Path("categories.json")) or "{}")
        found = {
            name if name in names else name.replace(" ", "_"): values
            for name, values in stated.items()
        }
        if all(name in names and isinstance(values, list) for name, values in found.items()):
            return found
    except (ValueError, AttributeError):
        pass
    raise Refusal(
        f"categories.json must be an object with a list for some of the columns {listed(names)}"
    )


def unknown_categories(what: str) -> str:
    return (
        f'the file does not record {what}. List them in a categories.json beside it, as {{"COLUMN":'
        ' ["FIRST", "SECOND"]}, in the order of the training data\'s `.cat.categories`'
    )


def describe_xgboost(booster: Foreign, columns: list[Column]) -> None:
    types = booster.feature_types or []
    stored = (
        json.loads(booster.save_raw("json"))["learner"]["gradient_booster"] if "c" in types else {}
    )
    encodings = stored.get("gbtree", stored).get("model", {}).get("cats", {}).get("enc", [])
    stated = stated_categories(columns) if stored else {}
    splits: dict[str, list[float]] = {}
    for name, value in re.findall(r"\[(.+?)<([-\d.e+]+)\]", "".join(booster.get_dump()[:20])):
        splits.setdefault(name, []).append(float(value))
    for index, column in enumerate(columns):
        column.kind = Kind.NUMBER
        column.set_span(splits.get(column.name) or splits.get(f"f{index}", []))
        if types[index : index + 1] != ["c"] or not booster.feature_names:
            continue
        encoding = encodings[index] if encodings else {}
        if column.name in stated:
            set_categorical(
                column, stated[column.name], True, XGBOOST_TYPES.get(encoding.get("type", 0))
            )
        elif "type" in encoding:
            set_categorical(column, encoding["values"], True, XGBOOST_TYPES[encoding["type"]])
        # XGBoost counts characters where it stores bytes, and so cuts names short that are not
        # ASCII.
        elif encoding.get("values") and all(0 <= byte < 128 for byte in encoding["values"]):
            text, offsets = bytes(encoding["values"]).decode(), encoding["offsets"]
            set_categorical(
                column, [text[start:end] for start, end in zip(offsets, offsets[1:])], True
            )
        else:
            column.kind, column.defect = (
                Kind.ANY,
                unknown_categories(f"the categories of column {column.name!r}"),
            )


def describe_lightgbm(booster: Foreign, columns: list[Column]) -> None:
    text = booster.model_to_string(num_iteration=1)
    for column, values in zip(columns, first(r"^feature_infos=(.*)", text).split()):
        column.kind = Kind.NUMBER
        if values[0] == "[":
            low, high = map(float, values[1:-1].split(":"))
            column.span = (low, high)
    if not booster.pandas_categorical:
        return
    stated = stated_categories(columns)
    indices = [index for index, column in enumerate(columns) if column.name in stated]
    if len(indices) != len(booster.pandas_categorical):
        indices = sorted(
            {
                *indices,
                *map(int, re.findall(r"\d+", first(r"^\[categorical_feature: (.*)\]", text))),
            }
        )
    if len(indices) != len(booster.pandas_categorical):
        columns[0].kind, columns[0].defect = (
            Kind.ANY,
            unknown_categories(
                f"which columns have the categories {listed(booster.pandas_categorical)}"
            ),
        )
        return
    for index, categories in zip(indices, booster.pandas_categorical):
        set_categorical(columns[index], categories, False)
