"""Reads the inputs of a fitted estimator of scikit-learn, XGBoost, LightGBM, CatBoost or statsmodels from its attributes."""

from __future__ import annotations

import itertools
import json
import re
from pathlib import Path
from typing import Any

import numpy

from .columns import Column
from .errors import Refusal, listed
from .inputs import Inputs, Table, Texts
from .requirements import first, text_of

# The element types of XGBoost's stored categories.
XGBOOST_TYPES = dict(enumerate("float32 float64 int8 uint8 int16 uint16 int32 uint32 int64 uint64".split(), 7))


def library(estimator: Any) -> str:
    return type(estimator).__module__.split(".")[0]


def booster_of(estimator: Any) -> Any:
    return estimator.get_booster() if hasattr(estimator, "get_booster") else getattr(estimator, "booster_", estimator)


def steps_of(estimator: Any) -> list[Any]:
    """The estimators that the input passes in turn, without those that only wrap others."""
    if estimator is None or isinstance(estimator, str):
        return []
    if hasattr(estimator, "steps"):
        return [inner for _, step in estimator.steps if not hasattr(step, "fit_resample") for inner in steps_of(step)]
    name = type(estimator).__name__
    if name.startswith(("Voting", "Stacking", "MultiOutput", "OneVsRest")):
        # The boosters are the strictest about dtypes.
        return max(map(steps_of, estimator.estimators_), key=lambda steps: {"xgboost": 2, "lightgbm": 1}.get(library(steps[0]), 0))
    if name == "FrozenEstimator":
        return steps_of(estimator.estimator)
    if name == "CalibratedClassifierCV":
        return steps_of(getattr(estimator.calibrated_classifiers_[0], "estimator", None)) or [estimator]
    for attribute in ("best_estimator_", "regressor_", "estimator_" if "ThresholdClassifier" in name else ""):
        if hasattr(estimator, attribute):
            return steps_of(getattr(estimator, attribute))
    return [estimator]


def columns_of(step: Any) -> tuple[list[Column], bool]:
    """Also tells whether they have names."""
    if library(step) == "xgboost":
        names, count = booster_of(step).feature_names, booster_of(step).num_features()
    elif library(step) == "lightgbm":
        names, count = booster_of(step).feature_name(), booster_of(step).num_feature()
        names = None if names[0] == "Column_0" else names
    elif library(step) == "catboost":
        names, count = None if step.feature_names_[0] == "0" else step.feature_names_, len(step.feature_names_)
    else:
        names, count = getattr(step, "feature_names_in_", getattr(step, "feature_names_", None)), getattr(step, "n_features_in_", 0)
    return [Column(str(name)) for name in (range(count) if names is None else names)], names is not None


def inputs_of(estimator: Any) -> Inputs:
    if library(estimator) == "statsmodels":
        return inputs_of_statsmodels(estimator.model)
    steps = steps_of(estimator)
    head = steps[0]
    if library(steps[-1]) == "sklearn" and hasattr(steps[-1], "predict"):
        if not any(name.endswith("_") for name in vars(steps[-1])):
            raise Refusal(f"the {type(steps[-1]).__name__} was saved before it was fitted")
    while hasattr(head, "transformer_list"):
        head = (steps_of(head.transformer_list[0][1]) or [None])[0]
    if hasattr(head, "build_analyzer"):
        return Texts(itertools.islice(getattr(head, "vocabulary_", ()), 200))
    if type(head).__name__ == "DictVectorizer":
        pairs = [name.partition(head.separator) for name in head.feature_names_]
        return Inputs("list", {name: Column(name, "any", missing=None, categories=[value] if value else []) for name, _, value in pairs}.values())
    columns, is_named = columns_of(head)
    if not columns:
        # The user's own transformer comes first. What a later step has seen helps to read the example.
        for index, step in enumerate(steps):
            columns, is_named = columns_of(step)
            if is_named:
                describe(steps[index:], columns)
                return Inputs(hints=columns)
        return Inputs()
    describe(steps, columns)
    for column in columns:
        # A scaler takes integers and floats alike, but the user's code beside it may not.
        column.kind = "" if column.is_opaque and column.kind == "number" else column.kind
    table = Table(columns, is_named, takes_codes=library(head) in ("xgboost", "lightgbm"))
    # K-means takes only the precision that it was fitted with.
    table.dtype = next((step.cluster_centers_.dtype for step in steps if hasattr(step, "cluster_centers_")), None)
    return table


def inputs_of_statsmodels(model: Any) -> Inputs:
    if formula := getattr(model, "formula", ""):
        frame: Any = getattr(model.data, "frame", None)
        if not hasattr(frame, "dtypes"):
            return Inputs("DataFrame")
        kinds = {"f": "number", "i": "number", "u": "number", "b": "boolean", "M": "datetime"}
        columns = [Column(name, kinds.get(dtype.kind, ""), is_nullable=False) for name, dtype in frame.dtypes.items()
                   if re.search(rf"(?<![\w.]){re.escape(name)}(?![\w(])", formula.partition("~")[2])]
        for column in columns:
            if not column.kind or re.search(rf"\bC\({re.escape(column.name)}\b", formula):
                set_categories(column, frame[column.name].drop_duplicates().tolist(), True)
        return Table(columns, True)
    if not getattr(model, "exog_names", None):
        raise Refusal(f"a {type(model).__name__} takes no rows: serve a predict.py that loads it")
    names = model.exog_names[:len(model.exog_names) - getattr(model, "k_extra", 0)]
    # `add_constant` has added the column const, which clients need not send.
    return Table([Column(name, "number", is_required=False, missing=1.0) if name == "const" else Column(name, "number") for name in names],
                 type(model.data).__name__ == "PandasData")


def describe(steps: list[Any], columns: list[Column]) -> None:
    """Fills in what the steps know about the columns."""
    if not steps:
        return
    step, rest = steps[0], steps[1:]
    if hasattr(step, "transformers_") and library(step) == "sklearn":
        describe_selection(step, rest, columns)
    elif hasattr(step, "transformer_list"):
        for _, branch in step.transformer_list:
            describe(steps_of(branch), columns)
    elif hasattr(step, "build_analyzer"):
        columns[0].kind, columns[0].missing = "string", ""
    elif library(step) == "xgboost":
        describe_xgboost(booster_of(step), columns)
    elif library(step) == "lightgbm":
        describe_lightgbm(booster_of(step), columns)
    elif library(step) == "catboost":
        texts = {*step.get_cat_feature_indices(), *step.get_text_feature_indices()}
        for index, column in enumerate(columns):
            column.kind, column.categories = ("any", ["text"]) if index in texts else ("number", [])
    elif library(step) == "sklearn" and getattr(step, "func", "") is None:
        describe(rest, columns)
    elif library(step) == "sklearn" and isinstance(getattr(step, "func", None), numpy.ufunc):
        describe_numbers(step, columns)
    elif library(step) != "sklearn" or type(step).__name__ == "FunctionTransformer":
        # It may turn anything into anything, so later steps only suggest values.
        for column in columns:
            column.is_opaque = True
        for column, later in later_columns(rest, columns):
            column.categories, column.span = later.categories, later.span
    elif hasattr(step, "categories_"):
        for column, categories in zip(columns, step.categories_):
            set_categories(column, categories.tolist(), getattr(step, "handle_unknown", "") == "error")
            if categories.dtype.kind == "M":
                column.kind, column.categories, column.is_closed, column.is_opaque = "datetime", [], False, True
    elif hasattr(step, "statistics_"):
        were_opaque = [column.is_opaque for column in columns]
        if all(value == value for value in step.statistics_):
            describe(rest, columns)
        # Later steps get floats, whatever a client has sent.
        for column, was_opaque in zip(columns, were_opaque if step.strategy in ("mean", "median") else []):
            column.is_opaque = was_opaque
        for column, value in zip(columns, step.statistics_):
            # An encoder has learned None if that was what the data had, and the imputer let it pass.
            column.missing = None if column.missing is None else step.missing_values
            column.is_closed = column.is_closed and not isinstance(step.missing_values, (str, int))
            if not column.kind and step.statistics_.dtype.kind == "f":
                column.kind, column.span = "number", (0, 2 * value if value == value else 1)
            elif not column.kind and isinstance(value, str):
                column.kind, column.categories = "string", column.categories or [value]
    else:
        describe_numbers(step, columns)


def later_columns(steps: list[Any], columns: list[Column]) -> list[tuple[Column, Column]]:
    later, is_named = columns_of(steps[0]) if steps else ([], False)
    if is_named:
        describe(steps, later)
    by_name = {column.name.split("__")[-1]: column for column in later if is_named}
    return [(column, by_name[column.name]) for column in columns if column.name in by_name]


def takes_numbers(step: Any) -> bool:
    if hasattr(step, "statistics_"):
        return bool(step.statistics_.dtype.kind == "f")
    return library(step) in ("sklearn", "xgboost", "lightgbm") and not any(hasattr(step, name) for name in ("func", "categories_", "transformers_"))


def describe_selection(step: Any, rest: list[Any], columns: list[Column]) -> None:
    by_name, used = {column.name: column for column in columns}, set()
    for name, transformer, selection in step.transformers_:
        indices = getattr(step, "_transformer_to_input_indices", {}).get(name)
        if indices is None:
            indices = [selection] if isinstance(selection, (str, int)) else selection
        chosen = [by_name[key] if isinstance(key, str) else columns[key] for key in indices]
        if transformer == "drop" or not chosen:
            continue
        used |= {column.name for column in chosen}
        describe(steps_of(transformer), chosen)
        if transformer == "passthrough" or getattr(transformer, "func", "") is None:
            for column in chosen if rest and not columns_of(rest[0])[1] and takes_numbers(rest[0]) else []:
                column.kind = column.kind or "number"
            for column, later in later_columns(rest, chosen):
                vars(column).update(vars(later), name=column.name)
    for column in columns:
        column.is_required = column.name in used


def describe_numbers(step: Any, columns: list[Column]) -> None:
    trees = getattr(step, "estimators_", [step])
    tree = getattr(trees.flat[0] if isinstance(trees, numpy.ndarray) else trees[0], "tree_", None)
    for index, column in enumerate(columns):
        column.kind = "number"
        if getattr(step, "mean_", None) is not None and getattr(step, "scale_", None) is not None:
            column.span = (step.mean_[index] - step.scale_[index], step.mean_[index] + step.scale_[index])
        elif hasattr(step, "data_min_"):
            column.span = (step.data_min_[index], step.data_max_[index])
        elif tree is not None:
            set_span(column, tree.threshold[tree.feature == index].tolist())
    # Histogram gradient boosting encodes categories by itself.
    if getattr(step, "_preprocessor", None) is not None:
        describe([step._preprocessor.named_transformers_["encoder"]], list(itertools.compress(columns, step.is_categorical_)))


def set_span(column: Column, thresholds: list[float]) -> None:
    if finite := [value for value in thresholds if abs(value) < 1e30]:
        margin = (max(finite) - min(finite)) / 4 or 0.5
        column.span = (min(finite) - margin, max(finite) + margin)


def set_categories(column: Column, categories: list[Any], is_closed: bool) -> None:
    column.categories = [value for value in categories if isinstance(value, (str, int, float)) and value == value]
    types = {type(value) for value in column.categories}
    column.kind = "string" if types == {str} else "boolean" if types == {bool} else "number" if types and str not in types else "any"
    if types == {int}:
        column.kind = "integer"
    column.is_closed = is_closed and bool(types)
    if any(value is None for value in categories):
        column.missing = None


def set_categorical(column: Column, categories: list[Any], is_closed: bool, dtype: str | None = None) -> None:
    import pandas

    set_categories(column, categories, is_closed)
    column.dtype = pandas.CategoricalDtype(pandas.Index(categories, dtype=dtype))


def stated_categories(columns: list[Column]) -> dict[str, list[Any]]:
    names = [column.name for column in columns]
    try:
        stated = json.loads(text_of(Path("categories.json")) or "{}")
        found = {name if name in names else name.replace(" ", "_"): values for name, values in stated.items()}
        if all(name in names and isinstance(values, list) for name, values in found.items()):
            return found
    except (ValueError, AttributeError):
        pass
    raise Refusal(f"categories.json must be an object with a list for some of the columns {listed(names)}")


def unknown_categories(what: str) -> str:
    return (f'the file does not record {what}. List them in a categories.json beside it, as {{"COLUMN": ["FIRST", "SECOND"]}}, '
            "in the order of the training data's `.cat.categories`")


def describe_xgboost(booster: Any, columns: list[Column]) -> None:
    types = booster.feature_types or []
    stored = json.loads(booster.save_raw("json"))["learner"]["gradient_booster"] if "c" in types else {}
    encodings = stored.get("gbtree", stored).get("model", {}).get("cats", {}).get("enc", [])
    stated = stated_categories(columns) if stored else {}
    splits: dict[str, list[float]] = {}
    for name, value in re.findall(r"\[(.+?)<([-\d.e+]+)\]", "".join(booster.get_dump()[:20])):
        splits.setdefault(name, []).append(float(value))
    for index, column in enumerate(columns):
        column.kind = "number"
        set_span(column, splits.get(column.name) or splits.get(f"f{index}", []))
        if types[index:index + 1] != ["c"] or not booster.feature_names:
            continue
        encoding = encodings[index] if encodings else {}
        if column.name in stated:
            set_categorical(column, stated[column.name], True, XGBOOST_TYPES.get(encoding.get("type", 0)))
        elif "type" in encoding:
            set_categorical(column, encoding["values"], True, XGBOOST_TYPES[encoding["type"]])
        # XGBoost counts characters where it stores bytes, and so cuts names short that are not ASCII.
        elif encoding.get("values") and all(0 <= byte < 128 for byte in encoding["values"]):
            text, offsets = bytes(encoding["values"]).decode(), encoding["offsets"]
            set_categorical(column, [text[start:end] for start, end in zip(offsets, offsets[1:])], True)
        else:
            column.kind, column.defect = "any", unknown_categories(f"the categories of column {column.name!r}")


def describe_lightgbm(booster: Any, columns: list[Column]) -> None:
    text = booster.model_to_string(num_iteration=1)
    for column, values in zip(columns, first(r"^feature_infos=(.*)", text).split()):
        column.kind = "number"
        if values[0] == "[":
            low, high = map(float, values[1:-1].split(":"))
            column.span = (low, high)
    if not booster.pandas_categorical:
        return
    stated = stated_categories(columns)
    indices = [index for index, column in enumerate(columns) if column.name in stated]
    if len(indices) != len(booster.pandas_categorical):
        indices = sorted({*indices, *map(int, re.findall(r"\d+", first(r"^\[categorical_feature: (.*)\]", text)))})
    if len(indices) != len(booster.pandas_categorical):
        columns[0].kind, columns[0].defect = "any", unknown_categories(f"which columns have the categories {listed(booster.pandas_categorical)}")
        return
    for index, categories in zip(indices, booster.pandas_categorical):
        set_categorical(columns[index], categories, False)
