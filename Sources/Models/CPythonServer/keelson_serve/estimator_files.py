"""Loads the files of scikit-learn and the boosting libraries, with the classes that saved them."""

from __future__ import annotations

import json
import pickle
import re
import struct
import traceback
from pathlib import Path

import numpy

from . import estimators, polars_frames
from .answers import plain
from .errors import Refusal
from .models import PROBABILITIES, Model
from .requirements import SKOPS_MARK, pieces
from .specs import Foreign

METHODS = ("predict", "predict_proba", "transform", "decision_function")


def read_catboost(file: Path) -> Foreign:
    """The base class gives raw scores, which are logarithms under a loss such as Poisson."""
    import catboost

    base = catboost.CatBoost().load_model(str(file))
    loss = (
        json.loads(base.get_metadata().get("params", "{}")).get("loss_function", {}).get("type", "")
    )
    if re.match("Pair|Query|Yeti|Stochastic|Lambda|Group", loss):
        return catboost.CatBoostRanker().load_model(str(file))
    is_classifier = len(base.classes_) > 0 or "CrossEntropy" in loss
    return (
        catboost.CatBoostClassifier if is_classifier else catboost.CatBoostRegressor
    )().load_model(str(file))


def read(file: Path, form: str) -> Foreign:
    start = next(pieces(file), b"")
    if start.startswith(b"CBM1"):
        return read_catboost(file)
    if start.startswith(SKOPS_MARK):
        import skops.io

        # The pod runs its owner's code anyway, as it does for a pickle.
        return skops.io.load(file, trusted=skops.io.get_untrusted_types(file=file))
    if start.startswith(b"tree"):
        import lightgbm

        return lightgbm.Booster(model_str=b"".join(pieces(file)).decode().replace("\r\n", "\n"))
    if form == "xgboost" and not re.match(rb"\x80[\2-\5]|c[\w.]+\n", start):
        import xgboost

        content = bytearray(b"".join(pieces(file)))
        booster = xgboost.Booster(model_file=content)
        saved = json.loads(booster.attr("scikit_learn") or "null")
        if saved is None:
            return booster
        # The wrapper gives labels, and stops at the best iteration.
        kind = {"classifier": xgboost.XGBClassifier, "regressor": xgboost.XGBRegressor}.get(
            saved.get("_estimator_type"), xgboost.XGBRanker
        )
        wrapper = kind(enable_categorical=True) if "c" in (booster.feature_types or []) else kind()
        wrapper.load_model(content)
        return wrapper
    import joblib

    try:
        return joblib.load(file)
    except Exception as error:
        raised_in = traceback.extract_tb(error.__traceback__)[-1].filename
        is_decoding = raised_in.endswith("/pickle.py") and isinstance(
            error, (KeyError, IndexError, struct.error, pickle.UnpicklingError)
        )
        if is_decoding or isinstance(error, EOFError) or str(error).startswith("EOF"):
            raise Refusal(f"the file is cut short or damaged: {error!r}") from None
        raise


def model_of(estimator: Foreign) -> Model:
    methods = {name: getattr(estimator, name) for name in METHODS if hasattr(estimator, name)}
    if not methods:
        raise Refusal(
            f"the file holds a {type(estimator).__name__}, which cannot predict: serve a predict.py"
            " that loads it"
        )
    if type(estimator).__name__ == "Booster":
        if estimators.library(estimator) == "xgboost":
            import xgboost

            objective = json.loads(estimator.save_config())["learner"]["objective"]["name"]
            methods["predict"] = lambda batch: estimator.predict(
                xgboost.DMatrix(
                    batch,
                    feature_names=estimator.feature_names,
                    feature_types=estimator.feature_types,
                    enable_categorical=True,
                )
            )
        else:
            objective = estimator.dump_model(num_iteration=1).get("objective", "")

        def probabilities(batch: Foreign) -> Foreign:
            scores = methods["predict"](batch)
            return numpy.stack([1 - scores, scores], axis=1) if scores.ndim == 1 else scores

        if objective.startswith(("binary:logistic", "multi:softprob", "binary ", "multiclass")):
            methods["predict_proba"] = probabilities
    inputs, classes = estimators.inputs_of(estimator), plain(getattr(estimator, "classes_", None))
    if PROBABILITIES in methods and classes and isinstance(classes[0], list):
        # With several targets, scikit-learn gives one array for each target, not for each row.
        def by_row(batch: Foreign) -> Foreign:
            found = estimator.predict_proba(batch)
            return list(zip(*found)) if isinstance(found, list) else found

        methods[PROBABILITIES] = by_row
    has_own_code = not inputs.columns or any(column.is_opaque for column in inputs.columns)
    return Model(
        inputs,
        methods,
        classes or None,
        checks_order=has_own_code,
        polars_choices=polars_frames.choices_for(estimator),
    )
