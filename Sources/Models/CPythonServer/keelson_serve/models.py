"""Loads a model of each format, behind one interface."""

from __future__ import annotations

import dataclasses
import importlib.machinery
import importlib.util
import inspect
import json
import os
import pickle
import re
import struct
import sys
import traceback
from pathlib import Path
from typing import Any, Callable

import numpy

from . import estimators
from .columns import Column
from .errors import BadInput, Refusal, listed, shown
from .inputs import Images, Inputs, Parts, Table, Tensors, Texts
from .requirements import SKOPS_MARK, main_file, pieces

METHODS = ("predict", "predict_proba", "transform", "decision_function")


@dataclasses.dataclass
class Model:
    inputs: Inputs
    # The first gives the predictions.
    methods: dict[str, Callable[..., Any]]
    classes: Any = None
    # Rows that were saved with it.
    example: list[Any] = dataclasses.field(default_factory=list)
    # Gives all outputs by their own names.
    tensors: Callable[[Any], dict[str, Any]] | None = None
    # The library's object, for the routes of its own protocol.
    pyfunc: Any = None
    encoder: Any = None
    # The names of those that a request may have; None for any.
    parameters: list[str] | None = dataclasses.field(default_factory=list)

    def call(self, method: str, batch: Any, parameters: dict[str, Any]) -> Any:
        if method and method not in self.methods:
            raise BadInput(f"the model has no {'probabilities' if method == 'predict_proba' else 'output ' + shown(method)}, "
                           f"only {listed(self.methods)}")
        if isinstance(batch, Parts):
            return self.call_each(method, batch, parameters)
        try:
            return self.methods[method or next(iter(self.methods))](batch, **parameters)
        except KeyError as error:
            raise BadInput(f"missing column or unknown value {error}") from error
        except ValueError as error:
            raise BadInput(" ".join(str(error).split("Stack trace")[0].split())[:400]) from error

    def call_each(self, method: str, parts: Parts, parameters: dict[str, Any]) -> Any:
        answers: dict[int, Any] = {}
        for indices, batch in parts.batches:
            count, result = len(batch), self.call(method, batch, parameters)
            result = numpy.atleast_1d(result) if isinstance(result, numpy.ndarray) else plain(result)
            if not isinstance(result, (list, numpy.ndarray)) or len(result) != count:
                raise TypeError(f"the model must give one answer for each of {count} rows, but gave {shown(result)}")
            answers.update(zip(indices, result))
        ordered = [answers[index] for index in range(len(answers))]
        return numpy.array(ordered) if isinstance(result, numpy.ndarray) and result.dtype.kind != "O" else ordered

    def answer(self, rows: list[Any], method: str = "", parameters: dict[str, Any] | None = None) -> Any:
        return plain(self.call(method, self.inputs.from_rows(rows), parameters or {}))


def plain(value: Any) -> Any:
    """As JSON has it, with one item for each row."""
    if hasattr(value, "columns") and hasattr(value, "to_dict"):
        value = value.to_dict("records")
    elif hasattr(value, "toarray"):
        value = value.toarray()
    if hasattr(value, "tolist"):
        if getattr(getattr(value, "dtype", None), "kind", "f") in "fiubU":
            return value.tolist()
        value = value.tolist()
    if isinstance(value, dict):
        return {str(name): plain(item) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if value is None or isinstance(value, (str, int, float)):
        return value
    if hasattr(value, "isoformat"):
        return value.isoformat()
    raise TypeError(f"the model returned a {type(value).__name__}, which JSON cannot hold")


def by_row(result: Any) -> Any:
    if isinstance(result, dict) and len({len(array) if getattr(array, "ndim", 0) else -1 - index for index, array in enumerate(result.values())}) == 1:
        if all(getattr(array, "ndim", 0) for array in result.values()):
            return [dict(zip(result, row)) for row in zip(*result.values())]
    return result


def load(path: Path, form: str) -> Model:
    main = main_file(path, form)
    os.chdir(main.parent)
    sys.path[1:1] = [str(main.parent), str(path), str(path / "src")]
    loaders = {"onnx": load_onnx, "mlflow": load_mlflow, "python": load_python, "embeddings": load_encoder,
               "torchscript": load_torchscript, "classifier": load_classifier}
    return loaders[form](main) if form in loaders else of_estimator(read_estimator(main, form))


def read_estimator(file: Path, form: str) -> Any:
    start = next(pieces(file), b"")
    if start.startswith(b"CBM1"):
        import catboost

        is_classifier = len(catboost.CatBoost().load_model(str(file)).classes_) > 0
        # The base class gives raw scores, which are logarithms under a loss such as Poisson.
        return (catboost.CatBoostClassifier if is_classifier else catboost.CatBoostRegressor)().load_model(str(file))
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
        kind = {"classifier": xgboost.XGBClassifier, "regressor": xgboost.XGBRegressor}.get(saved.get("_estimator_type"), xgboost.XGBRanker)
        wrapper = kind(enable_categorical=True) if "c" in (booster.feature_types or []) else kind()
        wrapper.load_model(content)
        return wrapper
    import joblib

    try:
        return joblib.load(file)
    except Exception as error:
        raised_in = traceback.extract_tb(error.__traceback__)[-1].filename
        is_decoding = raised_in.endswith("/pickle.py") and isinstance(error, (KeyError, IndexError, struct.error, pickle.UnpicklingError))
        if is_decoding or isinstance(error, EOFError) or str(error).startswith("EOF"):
            raise Refusal(f"the file is cut short or damaged: {error!r}") from None
        raise


def of_estimator(estimator: Any) -> Model:
    methods = {name: getattr(estimator, name) for name in METHODS if hasattr(estimator, name)}
    if not methods:
        raise Refusal(f"the file holds a {type(estimator).__name__}, which cannot predict: serve a predict.py that loads it")
    if type(estimator).__name__ == "Booster":
        if estimators.library(estimator) == "xgboost":
            import xgboost

            objective = json.loads(estimator.save_config())["learner"]["objective"]["name"]
            methods["predict"] = lambda batch: estimator.predict(xgboost.DMatrix(
                batch, feature_names=estimator.feature_names, feature_types=estimator.feature_types, enable_categorical=True))
        else:
            objective = estimator.dump_model(num_iteration=1).get("objective", "")

        def probabilities(batch: Any) -> Any:
            scores = methods["predict"](batch)
            return numpy.stack([1 - scores, scores], axis=1) if scores.ndim == 1 else scores

        if objective.startswith(("binary:logistic", "multi:softprob", "binary ", "multiclass")):
            methods["predict_proba"] = probabilities
    return Model(estimators.inputs_of(estimator), methods, plain(getattr(estimator, "classes_", None)))


def load_onnx(file: Path) -> Model:
    import onnxruntime

    onnxruntime.disable_telemetry_events()
    session = onnxruntime.InferenceSession(str(file), providers=["CPUExecutionProvider"])
    specs = {}
    for given in session.get_inputs():
        if not given.type.startswith("tensor("):
            raise Refusal(f"input {shown(given.name)} is a {given.type}, not a tensor: serve a predict.py that runs the model")
        dtype = numpy.dtype({"float": "float32", "string": "object"}.get(given.type[7:-1], given.type[7:-1]))
        specs[given.name] = (dtype, [size if isinstance(size, int) and size > 0 else -1 for size in given.shape])
    names = [output.name for output in session.get_outputs()]

    def run(feed: dict[str, Any]) -> dict[str, Any]:
        counts = {len(array) if specs[name][1][:1] == [1] else 1 for name, array in feed.items()}
        if len(counts) == 1 and max(counts) > 1:
            # It was exported for one row at a time.
            parts = [run({name: array[index:index + 1] for name, array in feed.items()}) for index in range(max(counts))]
            return {name: numpy.concatenate([part[name] for part in parts]) for name in names}
        try:
            outputs = dict(zip(names, session.run(names, feed)))
        except onnxruntime.capi.onnxruntime_pybind11_state.InvalidArgument as error:
            raise BadInput(str(error)) from None
        for name, value in outputs.items():
            # A classifier's probabilities come as one map for each row.
            if isinstance(value, list) and value and isinstance(value[0], dict):
                model.classes, outputs[name] = list(value[0]), numpy.array([list(row.values()) for row in value])
        return outputs

    model = Model(Tensors(specs), {"predict": lambda feed: run(feed)[names[0]]}, tensors=run)
    if len(names) == 2 and "prob" in names[1]:
        model.methods["predict_proba"] = lambda feed: run(feed)[names[1]]
    elif len(names) > 1:
        model.methods["predict"] = lambda feed: by_row(run(feed))
    return model


def load_mlflow(file: Path) -> Model:
    import mlflow.exceptions
    import mlflow.pyfunc

    pyfunc = mlflow.pyfunc.load_model(str(file.parent))
    wrapper, schema = pyfunc._model_impl, pyfunc.metadata.get_input_schema()
    raw = next((getattr(wrapper, name) for name in ("sklearn_model", "xgb_model", "lgb_model") if hasattr(wrapper, name)), wrapper)
    model = of_estimator(raw) if raw is not wrapper or estimators.library(raw) == "sklearn" else Model(Inputs("DataFrame"), {})
    kinds = {"double": "number", "float": "number", "long": "integer", **{name: name for name in ("integer", "boolean", "string", "datetime")}}
    if schema is not None and schema.is_tensor_spec():
        if not isinstance(model.inputs, Texts):
            model.inputs = Tensors({spec.name or "input": (spec.type, list(spec.shape)) for spec in schema.inputs})
    elif schema is not None and schema.has_input_names():
        known = {column.name: column for column in model.inputs.columns}
        columns = [known.get(spec.name, Column(spec.name)) for spec in schema.inputs]
        for column, spec in zip(columns, schema.inputs):
            column.kind, column.is_required = kinds.get(getattr(spec.type, "name", ""), "any"), getattr(spec, "required", True)
            column.dtype = object if column.kind in ("any", "string") else spec.type.to_numpy()
            column.is_opaque, column.is_nullable = False, False if column.kind in ("integer", "boolean") and column.is_required else None
        model.inputs = Table(columns, True)
    elif schema is not None and model.inputs.unknown:
        model.inputs = Table([Column(str(index), kinds.get(getattr(spec.type, "name", ""), "any")) for index, spec in enumerate(schema.inputs)],
                             False, is_frame=True)
    declared = {spec.name: spec for spec in getattr(getattr(pyfunc.metadata.signature, "params", None), "params", [])}
    model.parameters = list(declared)

    def predict(batch: Any, **given: Any) -> Any:
        for name, value in given.items():
            given[name] = Column(name, kinds.get(getattr(declared[name].dtype, "name", ""), "any"), shape=[-1]).convert(value, 0)
        return pyfunc.predict(batch, **({"params": given} if given else {}))

    def guarded(method: Callable[..., Any]) -> Callable[..., Any]:
        def call(batch: Any, **given: Any) -> Any:
            try:
                return by_row(method(batch["input"] if isinstance(batch, dict) and schema is not None and not schema.has_input_names() else batch, **given))
            except mlflow.exceptions.MlflowException as error:
                raise BadInput(error.message[-400:]) if error.get_http_status_code() == 400 else error

        return call

    model.methods["predict"] = predict
    model.methods = {name: guarded(method) for name, method in model.methods.items()}
    if pyfunc.metadata.saved_input_example_info:
        saved = plain(by_row(pyfunc.metadata.load_input_example(str(file.parent))))
        model.example = saved if isinstance(saved, list) else [saved]
    model.pyfunc = pyfunc
    return model


def load_python(file: Path) -> Model:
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
    try:
        signature = inspect.signature(module.predict)
        signature.bind([])
        if inspect.iscoroutinefunction(module.predict):
            raise TypeError
    except (AttributeError, TypeError):
        raise Refusal("predict.py must load the model at its top level, and have `def predict(rows)`, which returns one answer for each row") from None
    annotation = str(next(iter(signature.parameters.values())).annotation).lower()
    wanted = next((name for name in ("DataFrame", "ndarray") if name.lower() in annotation), "list")
    keywords = list(signature.parameters.values())[1:]
    return Model(Images() if re.search(r"\bimage\b", annotation) else Inputs(wanted), {name: getattr(module, name) for name in METHODS[:2] if hasattr(module, name)},
                 parameters=None if any(word.kind == word.VAR_KEYWORD for word in keywords) else [word.name for word in keywords])


def load_encoder(file: Path) -> Model:
    os.environ["HF_HUB_OFFLINE"] = "1"
    import sentence_transformers

    encoder = sentence_transformers.SentenceTransformer(str(file.parent))
    return Model(Texts(), {"predict": lambda texts: encoder.encode(texts, show_progress_bar=False)}, encoder=encoder)


def load_torchscript(file: Path) -> Model:
    import torch

    try:
        # PyTorch 2.16 has this function, but no longer exports it as torch.jit.load.
        from torch.jit._serialization import load
    except ImportError:
        raise Refusal(f"PyTorch {torch.__version__} cannot load TorchScript. Put torch<2.17 in a requirements.txt beside the model") from None
    torch.set_grad_enabled(False)
    device = "cuda" if torch.cuda.is_available() else "cpu"
    module = load(str(file), map_location=device).eval()
    arguments = [argument for argument in module.forward.schema.arguments[1:] if not argument.has_default_value()]
    if not arguments or any(str(argument.type) != "Tensor" for argument in arguments):
        raise Refusal("the module's `forward` takes more than tensors: serve a predict.py that calls it")
    dtype = next((weights.flatten()[:1].cpu().numpy().dtype for weights in module.parameters()), numpy.dtype("float32"))

    def run(feed: dict[str, Any]) -> dict[str, Any]:
        try:
            result = module(*(torch.tensor(array, device=device) for array in feed.values()))
        except (RuntimeError, torch.jit.Error) as error:
            # The file records no shapes, so only the module can refuse one.
            raise BadInput(str(error).strip().splitlines()[-1]) from error
        if isinstance(result, (list, tuple)):
            result = {f"output_{index}": tensor for index, tensor in enumerate(result)}
        return {name: tensor.cpu().numpy() for name, tensor in (result if isinstance(result, dict) else {"predict": result}).items()}

    def predict(feed: dict[str, Any]) -> Any:
        outputs = run(feed)
        return by_row(outputs) if len(outputs) > 1 else outputs.popitem()[1]

    return Model(Tensors({argument.name: (dtype, []) for argument in arguments}, is_opaque=True), {"predict": predict}, tensors=run)


def load_classifier(file: Path) -> Model:
    """Rows go through the pipeline one by one, since padding to a common length changes the last digits."""
    os.environ["HF_HUB_OFFLINE"] = "1"
    import transformers

    architecture = (json.loads(file.read_bytes()).get("architectures") or [""])[0]
    task = next((task for part, task in (("Sequence", "text"), ("Image", "image"), ("Token", "token")) if f"For{part}Classification" in architecture), "")
    if not task:
        raise Refusal(f"{architecture or 'the model'} classifies neither texts, tokens nor images: serve a predict.py that loads it")
    pipeline = transformers.pipeline(task + "-classification", str(file.parent))
    if task == "token":
        return Model(Texts(), {"predict": lambda texts, **given: [pipeline(text, **given) for text in texts]}, parameters=["aggregation_strategy"])
    config = pipeline.model.config
    labels = [label for _, label in sorted(config.id2label.items())]
    limits = {"truncation": True, "max_length": min(pipeline.tokenizer.model_max_length, getattr(config, "max_position_embeddings", 512))} if task == "text" else {}

    def scores(rows: list[Any]) -> Any:
        found = pipeline([dict(zip(("text", "text_pair"), row)) if isinstance(row, list) else row for row in rows], top_k=len(labels), **limits)
        # Where two classes share a label, the higher score counts.
        by_label = [{item["label"]: item["score"] for item in reversed(items)} for items in found]
        return numpy.array([[row[label] for label in labels] for row in by_label])

    inputs = Texts(takes_pairs=True) if task == "text" else Images()
    if len(labels) == 1:
        return Model(inputs, {"predict": lambda rows: scores(rows)[:, 0]})
    return Model(inputs, {"predict": lambda rows: [labels[index] for index in scores(rows).argmax(axis=1)], "predict_proba": scores}, labels)
