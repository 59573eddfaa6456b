"""Loads models of ONNX, TorchScript and Hugging Face."""

from __future__ import annotations

import importlib
import json
import os
from pathlib import Path

import numpy

from .devices import torch_device
from .errors import BadInput, Refusal, shown
from .images import Images
from .inputs import Texts
from .models import PROBABILITIES, Encoder, Model, Network
from .requirements import text_of
from .specs import Foreign
from .tensors import Feed, Tensors, TensorType


def load_onnx(file: Path) -> Model:
    import onnxruntime

    onnxruntime.disable_telemetry_events()
    session = onnxruntime.InferenceSession(str(file), providers=["CPUExecutionProvider"])
    specs = {}
    for given in session.get_inputs():
        if not given.type.startswith("tensor("):
            raise Refusal(
                f"input {shown(given.name)} is a {given.type}, not a tensor: serve a predict.py"
                " that runs the model"
            )
        dtype = numpy.dtype(
            {"float": "float32", "string": "object"}.get(given.type[7:-1], given.type[7:-1])
        )
        specs[given.name] = TensorType(
            dtype, [size if isinstance(size, int) and size > 0 else -1 for size in given.shape]
        )
    names = [output.name for output in session.get_outputs()]

    def run(feed: Feed) -> Feed:
        counts = {len(array) if specs[name].shape[:1] == [1] else 1 for name, array in feed.items()}
        if len(counts) == 1 and max(counts) > 1:
            # It was exported for one row at a time.
            parts = [
                run({name: array[index : index + 1] for name, array in feed.items()})
                for index in range(max(counts))
            ]
            return {name: numpy.concatenate([part[name] for part in parts]) for name in names}
        try:
            outputs = dict(zip(names, session.run(names, feed)))
        except Exception as error:
            # ONNX Runtime does not export its exception classes.
            if "INVALID_ARGUMENT" not in str(error):
                raise
            raise BadInput(str(error)) from None
        for name, value in outputs.items():
            # A classifier's probabilities come as one map for each row.
            if isinstance(value, list) and value and isinstance(value[0], dict):
                model.classes, outputs[name] = (
                    list(value[0]),
                    numpy.array([list(row.values()) for row in value]),
                )
        return outputs

    model = Network(Tensors(specs), run)
    if len(names) == 2 and "prob" in names[1]:
        model.methods = {
            "predict": lambda feed: run(feed)[names[0]],
            PROBABILITIES: lambda feed: run(feed)[names[1]],
        }
    return model


def load_encoder(file: Path) -> Model:
    os.environ["HF_HUB_OFFLINE"] = "1"
    import sentence_transformers

    return Encoder(
        sentence_transformers.SentenceTransformer(str(file.parent), device=torch_device())
    )


def load_torchscript(file: Path) -> Model:
    import torch

    try:
        # PyTorch 2.16 has no public loader, and existing Models are locked to that release.
        load = (
            getattr(torch.jit, "load", None)
            or importlib.import_module("torch.jit._serialization").load
        )
    except ImportError:
        raise Refusal(
            f"PyTorch {torch.__version__} cannot load TorchScript. Put torch<2.17 in a"
            " requirements.txt beside the model"
        ) from None
    torch.set_grad_enabled(False)
    device = torch_device()
    module = load(str(file), map_location=device).eval()
    arguments = [
        argument
        for argument in module.forward.schema.arguments[1:]
        if not argument.has_default_value()
    ]
    if not arguments or any(str(argument.type) != "Tensor" for argument in arguments):
        raise Refusal(
            "the module's `forward` takes more than tensors: serve a predict.py that calls it"
        )
    dtype = next(
        (weights.flatten()[:1].cpu().numpy().dtype for weights in module.parameters()),
        numpy.dtype("float32"),
    )

    def run(feed: Feed) -> Feed:
        try:
            result = module(*(torch.tensor(array, device=device) for array in feed.values()))
        except (RuntimeError, torch.jit.Error) as error:
            # The file records no shapes, so only the module can refuse one.
            raise BadInput(str(error).strip().splitlines()[-1]) from error
        if isinstance(result, (list, tuple)):
            result = {f"output_{index}": tensor for index, tensor in enumerate(result)}
        return {
            name: tensor.cpu().numpy()
            for name, tensor in (
                result if isinstance(result, dict) else {"predict": result}
            ).items()
        }

    return Network(
        Tensors({argument.name: TensorType(dtype, []) for argument in arguments}, is_opaque=True),
        run,
    )


def cross_encoder_activation(file: Path) -> Foreign:
    """What sentence-transformers applies to the logits of a model that it has saved; None for
    another."""
    import torch

    config, own = (
        json.loads(text_of(file)),
        json.loads(text_of(file.with_name("config_sentence_transformers.json")) or "{}"),
    )
    path = (
        own.get("activation_fn")
        or config.get("sentence_transformers", {}).get("activation_fn")
        or config.get("sbert_ce_default_activation_function")
    )
    return (
        getattr(torch.nn, path.rpartition(".")[2])()
        if path and path.startswith("torch.nn.")
        else None
    )


def load_classifier(file: Path) -> Model:
    """Rows go through the pipeline one by one, since padding to a common length changes the last
    digits."""
    os.environ["HF_HUB_OFFLINE"] = "1"
    import torch
    import transformers

    architecture = (json.loads(file.read_bytes()).get("architectures") or [""])[0]
    task = next(
        (
            task
            for part, task in (("Sequence", "text"), ("Image", "image"), ("Token", "token"))
            if f"For{part}Classification" in architecture
        ),
        "",
    )
    if not task:
        raise Refusal(
            f"{architecture or 'the model'} classifies neither texts, tokens nor images: serve a"
            " predict.py that loads it"
        )
    pipeline = transformers.pipeline(
        task + "-classification", str(file.parent), device=torch_device()
    )
    if task == "token":
        return Model(
            Texts(),
            {"predict": lambda texts, **given: [pipeline(text, **given) for text in texts]},
            parameters=["aggregation_strategy"],
        )
    config = pipeline.model.config
    labels = [label for _, label in sorted(config.id2label.items())]
    limits = (
        {
            "truncation": True,
            "max_length": min(
                pipeline.tokenizer.model_max_length, getattr(config, "max_position_embeddings", 512)
            ),
        }
        if task == "text"
        else {}
    )

    def scores(rows: list[Foreign], **options: str) -> numpy.ndarray:
        found = pipeline(
            [
                dict(zip(("text", "text_pair"), row)) if isinstance(row, list) else row
                for row in rows
            ],
            top_k=len(labels),
            **limits,
            **options,
        )
        # Where two classes share a label, the higher score counts.
        by_label = [{item["label"]: item["score"] for item in reversed(items)} for items in found]
        return numpy.array([[row[label] for label in labels] for row in by_label])

    inputs = Texts(takes_pairs=True) if task == "text" else Images()
    activation = cross_encoder_activation(file)

    def activated(rows: list[Foreign]) -> numpy.ndarray:
        return activation(torch.tensor(scores(rows, function_to_apply="none"))).numpy()

    if len(labels) == 1:
        return Model(
            inputs,
            {"predict": lambda rows: (activated(rows) if activation else scores(rows))[:, 0]},
        )
    model = Model(
        inputs,
        {
            "predict": lambda rows: [labels[index] for index in scores(rows).argmax(axis=1)],
            PROBABILITIES: scores,
        },
        labels,
    )
    if activation:
        model.methods["decision_function"] = activated
    return model
