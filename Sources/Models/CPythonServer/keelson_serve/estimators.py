"""Reads the inputs of a fitted estimator of scikit-learn, XGBoost, LightGBM, CatBoost or
statsmodels from its attributes."""

from __future__ import annotations

import itertools
import re

import numpy

from .boosters import describe_lightgbm, describe_xgboost
from .columns import Column, Kind
from .errors import Refusal
from .inputs import Inputs, Texts
from .objects import Objects, Undeclared
from .specs import Foreign
from .tables import Table


def library(estimator: Foreign) -> str:
    return type(estimator).__module__.split(".")[0]


def booster_of(estimator: Foreign) -> Foreign:
    return (
        estimator.get_booster()
        if hasattr(estimator, "get_booster")
        else getattr(estimator, "booster_", estimator)
    )


def steps_of(estimator: Foreign) -> list[Foreign]:
    """The estimators that the input passes in turn, without those that only wrap others."""
    if estimator is None or isinstance(estimator, str):
        return []
    if hasattr(estimator, "steps"):
        return [
            inner
            for _, step in estimator.steps
            if not hasattr(step, "fit_resample")
            for inner in steps_of(step)
        ]
    name = type(estimator).__name__
    if name.startswith(("Voting", "Stacking", "MultiOutput", "OneVsRest")):
        # The boosters are the strictest about dtypes.
        return max(
            map(steps_of, estimator.estimators_),
            key=lambda steps: {"xgboost": 2, "lightgbm": 1}.get(library(steps[0]), 0),
        )
    if name == "FrozenEstimator":
        return steps_of(estimator.estimator)
    if name == "CalibratedClassifierCV":
        return steps_of(getattr(estimator.calibrated_classifiers_[0], "estimator", None)) or [
            estimator
        ]
    for attribute in (
        "best_estimator_",
        "regressor_",
        "estimator_" if "ThresholdClassifier" in name else "",
    ):
        if hasattr(estimator, attribute):
            return steps_of(getattr(estimator, attribute))
    return [estimator]


def columns_of(step: Foreign) -> tuple[list[Column], bool]:
    """Also tells whether they have names."""
    if library(step) == "xgboost":
        names, count = booster_of(step).feature_names, booster_of(step).num_features()
    elif library(step) == "lightgbm":
        names, count = booster_of(step).feature_name(), booster_of(step).num_feature()
        names = None if names[0] == "Column_0" else names
    elif library(step) == "catboost":
        names, count = (
            None if step.feature_names_[0] == "0" else step.feature_names_,
            len(step.feature_names_),
        )
    else:
        names, count = (
            getattr(step, "feature_names_in_", getattr(step, "feature_names_", None)),
            getattr(step, "n_features_in_", 0),
        )
    return [
        Column(str(name)) for name in (range(count) if names is None else names)
    ], names is not None


def inputs_of(estimator: Foreign) -> Inputs:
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
        return inputs_of_dictionaries(head)
    columns, is_named = columns_of(head)
    if not columns:
        # The user's own transformer comes first. What a later step has seen helps to read the
        # example.
        for index, step in enumerate(steps):
            columns, is_named = columns_of(step)
            if is_named:
                describe(steps[index:], columns)
                return Undeclared(hints=columns)
        return Undeclared()
    describe(steps, columns)
    for column in columns:
        # A scaler takes integers and floats alike, but the user's code beside it may not.
        column.kind = (
            Kind.UNKNOWN if column.is_opaque and column.kind is Kind.NUMBER else column.kind
        )
    table = Table(columns, is_named)
    table.takes_codes = library(head) in ("xgboost", "lightgbm")
    # K-means takes only the precision that it was fitted with.
    table.float_dtype = next(
        (step.cluster_centers_.dtype for step in steps if hasattr(step, "cluster_centers_")),
        table.float_dtype,
    )
    return table


def inputs_of_dictionaries(vectorizer: Foreign) -> Inputs:
    """A DictVectorizer names a feature KEY=VALUE for text, which may come in a list, and KEY for a
    number."""
    columns: dict[str, Column] = {}
    for name, separator, value in (
        feature.partition(vectorizer.separator) for feature in vectorizer.feature_names_
    ):
        column = columns.setdefault(
            name, Column(name, Kind.NUMBER, is_required=False, missing=None)
        )
        if separator:
            column.kind, column.categories = Kind.ANY, [value]
    return Objects(columns.values(), True)


def inputs_of_statsmodels(model: Foreign) -> Inputs:
    if formula := getattr(model, "formula", ""):
        frame: Foreign = getattr(model.data, "frame", None)
        if not hasattr(frame, "dtypes"):
            return Undeclared()
        kinds = {
            "f": Kind.NUMBER,
            "i": Kind.NUMBER,
            "u": Kind.NUMBER,
            "b": Kind.BOOLEAN,
            "M": Kind.DATETIME,
        }
        columns = [
            Column(name, kinds.get(dtype.kind, Kind.UNKNOWN), is_nullable=False)
            for name, dtype in frame.dtypes.items()
            if re.search(rf"(?<![\w.]){re.escape(name)}(?![\w(])", formula.partition("~")[2])
        ]
        for column in columns:
            if column.kind is Kind.UNKNOWN or re.search(
                rf"\bC\({re.escape(column.name)}\b", formula
            ):
                column.set_categories(frame[column.name].drop_duplicates().tolist(), True)
        return Table(columns, True)
    if not getattr(model, "exog_names", None):
        raise Refusal(f"a {type(model).__name__} takes no rows: serve a predict.py that loads it")
    names = model.exog_names[: len(model.exog_names) - getattr(model, "k_extra", 0)]
    # `add_constant` has added the column const, which clients need not send.
    return Table(
        [
            (
                Column(name, Kind.NUMBER, is_required=False, missing=1.0)
                if name == "const"
                else Column(name, Kind.NUMBER)
            )
            for name in names
        ],
        type(model.data).__name__ == "PandasData",
    )


def describe(steps: list[Foreign], columns: list[Column]) -> None:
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
        columns[0].kind, columns[0].missing = Kind.STRING, ""
    elif library(step) == "xgboost":
        describe_xgboost(booster_of(step), columns)
    elif library(step) == "lightgbm":
        describe_lightgbm(booster_of(step), columns)
    elif library(step) == "catboost":
        texts = {*step.get_cat_feature_indices(), *step.get_text_feature_indices()}
        for index, column in enumerate(columns):
            column.kind, column.categories = (
                (Kind.INTEGER_OR_STRING, ["text"]) if index in texts else (Kind.NUMBER, [])
            )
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
            column.set_categories(
                categories.tolist(), getattr(step, "handle_unknown", "") == "error"
            )
            if categories.dtype.kind == "M":
                column.kind, column.categories, column.is_closed, column.is_opaque = (
                    Kind.DATETIME,
                    [],
                    False,
                    True,
                )
    elif hasattr(step, "statistics_"):
        were_opaque = [column.is_opaque for column in columns]
        if all(value == value for value in step.statistics_):
            describe(rest, columns)
        # Later steps get floats, whatever a client has sent.
        for column, was_opaque in zip(
            columns, were_opaque if step.strategy in ("mean", "median") else []
        ):
            column.is_opaque = was_opaque
        for column, value in zip(columns, step.statistics_):
            # An encoder has learned None if that was what the data had, and the imputer let it
            # pass.
            column.missing = None if column.missing is None else step.missing_values
            column.is_closed = column.is_closed and not isinstance(step.missing_values, (str, int))
            if column.kind is Kind.UNKNOWN and step.statistics_.dtype.kind == "f":
                column.kind, column.span = Kind.NUMBER, (0, 2 * value if value == value else 1)
            elif column.kind is Kind.UNKNOWN and isinstance(value, str):
                column.kind, column.categories = Kind.STRING, column.categories or [value]
    else:
        describe_numbers(step, columns)


def later_columns(steps: list[Foreign], columns: list[Column]) -> list[tuple[Column, Column]]:
    later, is_named = columns_of(steps[0]) if steps else ([], False)
    if is_named:
        describe(steps, later)
    by_name = {column.name.split("__")[-1]: column for column in later if is_named}
    return [(column, by_name[column.name]) for column in columns if column.name in by_name]


def takes_numbers(step: Foreign) -> bool:
    if hasattr(step, "statistics_"):
        return bool(step.statistics_.dtype.kind == "f")
    return library(step) in ("sklearn", "xgboost", "lightgbm") and not any(
        hasattr(step, name) for name in ("func", "categories_", "transformers_")
    )


def selected(selection: Foreign, names: list[str]) -> list[int]:
    """The positions of the columns that a ColumnTransformer selects by names, positions, a slice or
    a mask."""
    if isinstance(selection, slice):
        start, stop = selection.start, selection.stop
        # A slice of names includes its end.
        return list(range(len(names)))[
            names.index(start) if isinstance(start, str) else start : (
                names.index(stop) + 1 if isinstance(stop, str) else stop
            ) : selection.step
        ]
    keys = numpy.atleast_1d([] if selection is None else selection)
    return [
        names.index(key) if isinstance(key, str) else key
        for key in (numpy.flatnonzero(keys) if keys.dtype == bool else keys).tolist()
    ]


def describe_selection(step: Foreign, rest: list[Foreign], columns: list[Column]) -> None:
    used: set[str] = set()
    for _, transformer, selection in step.transformers_:
        chosen = [
            columns[index] for index in selected(selection, [column.name for column in columns])
        ]
        if transformer == "drop" or not chosen:
            continue
        used |= {column.name for column in chosen}
        describe(steps_of(transformer), chosen)
        if transformer == "passthrough" or getattr(transformer, "func", "") is None:
            for column in (
                chosen if rest and not columns_of(rest[0])[1] and takes_numbers(rest[0]) else []
            ):
                column.kind = Kind.NUMBER if column.kind is Kind.UNKNOWN else column.kind
            for column, later in later_columns(rest, chosen):
                vars(column).update(vars(later), name=column.name)
    for column in columns:
        column.is_required = column.name in used


def describe_numbers(step: Foreign, columns: list[Column]) -> None:
    trees = getattr(step, "estimators_", [step])
    tree = getattr(trees.flat[0] if isinstance(trees, numpy.ndarray) else trees[0], "tree_", None)
    for index, column in enumerate(columns):
        column.kind = Kind.NUMBER
        if getattr(step, "mean_", None) is not None and getattr(step, "scale_", None) is not None:
            column.span = (
                step.mean_[index] - step.scale_[index],
                step.mean_[index] + step.scale_[index],
            )
        elif hasattr(step, "data_min_"):
            column.span = (step.data_min_[index], step.data_max_[index])
        elif tree is not None:
            column.set_span(tree.threshold[tree.feature == index].tolist())
    # Histogram gradient boosting encodes categories by itself, and does not publish them.
    if getattr(step, "is_categorical_", None) is not None:
        encoded = list(itertools.compress(columns, step.is_categorical_))
        for column in encoded:
            column.kind = Kind.ANY if hasattr(step, "feature_names_in_") else Kind.NUMBER
        for part in vars(step).values():
            for _, encoder, _ in getattr(part, "transformers_", []):
                if hasattr(encoder, "categories_"):
                    describe([encoder], encoded)
