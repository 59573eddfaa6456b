"""Decides whether a version can keep its deployment's contract. `endpoint` then adapts it."""

from __future__ import annotations

import numpy

from .answers import leaves
from .columns import is_null, label
from .errors import listed, shown
from .models import PROBABILITIES
from .rows import Values, are_records, as_list, names_in
from .specs import ColumnSpec, Contract, Json, Schema

# By type, what a client writes. The other types take numbers and strings alike.
JSON_TYPES = {
    "number": "number",
    "integer": "number",
    "boolean": "number",
    "string": "string",
    "datetime": "string",
    "image": "image",
}
ANSWER_TYPES: dict[type, str] = {int: "number", float: "number", bool: "boolean", str: "string"}
CLASSES_MAX = 1_000


class Breach(Exception):
    """The version cannot be adapted to the contract."""


def key(name: str) -> str:
    """LightGBM replaces the spaces in the names of its columns."""
    return name.replace(" ", "_")


def names_of(contract: Contract) -> list[str]:
    return [
        spec["name"]
        for spec in contract.get("inputs", [])
        if contract.get("layout", "Records") == "Records"
    ]


def inputs_of(schema: Schema) -> Contract:
    """Leaves out the categories that a version has learned, since the next one learns its own."""
    specs = [spec.copy() for spec in schema.get("inputs", [])]
    for spec in specs:
        spec.pop("nullable", None)
        if not spec.get("categorical") and spec["type"] != "datetime":
            spec.pop("categories", None)
            spec.pop("closed", None)
    return {"layout": schema.get("layout", "Records"), "inputs": specs} if specs else {}


def output_of(name: str, values: Values) -> ColumnSpec:
    present = [value for value in as_list(values) if not is_null(value)]
    kinds = {ANSWER_TYPES.get(type(leaf), "any") for leaf in leaves(present) if not is_null(leaf)}
    forms = {type(value) if isinstance(value, (list, dict)) else None for value in present}
    spec: ColumnSpec = {
        "name": name,
        "type": kinds.pop() if len(kinds) == 1 and forms in ({None}, {list}) else "any",
    }
    if forms == {list}:
        # Only a matrix shows that all answers have one length.
        shape = values.shape[1:] if isinstance(values, numpy.ndarray) else [-1]
        spec["shape"] = list(shape) if len(shape) == 1 else [-1] * len(shape)
    return spec


def meaning_of(
    kind: str, answers: list[Json], has_probabilities: bool, classes: Json
) -> ColumnSpec:
    """Whether `predict` gives labels or scores, where the model or its answers show that."""
    present = [answer for answer in answers if not is_null(answer)]
    if kind != "any" and classes and all(answer in classes for answer in present):
        if len(classes) <= CLASSES_MAX:
            return {"categories": list(map(class_label, classes))}
    if set(map(type, present)) == {int} and (has_probabilities or set(present) == {0, 1}):
        return {"type": "integer"}
    has_fractions = kind == "number" and any(answer % 1 > 0 for answer in present)
    return {"dtype": "float64"} if has_fractions else {}


def meaning(spec: ColumnSpec) -> str:
    """Empty if the entry does not say."""
    if spec["name"] != "predict" or spec.get("shape"):
        return ""
    if "categories" in spec or spec["type"] == "integer":
        return "labels"
    return "scores" if spec.get("dtype") == "float64" else ""


def with_meanings(specs: list[ColumnSpec], observed: list[ColumnSpec]) -> list[ColumnSpec]:
    known = next((spec for spec in observed if meaning(spec)), None)
    return [
        known
        if known
        and spec["name"] == "predict"
        and not meaning(spec)
        and JSON_TYPES.get(spec["type"]) == JSON_TYPES[known["type"]]
        and not spec.get("shape")
        else spec
        for spec in specs
    ]


def check_labels(specs: list[ColumnSpec], answers: Values) -> None:
    """The user's code has no list of classes, so its answers must show them."""
    for spec in specs:
        if meaning(spec) == "labels" and "categories" in spec:
            labels = [
                answer
                for answer in as_list(answers)
                if isinstance(answer, str if spec["type"] == "string" else int)
            ]
            if others := sorted(set(map(class_label, labels)) - set(spec["categories"])):
                raise Breach(
                    f"the classes are {listed(spec['categories'])} in the contract, but this"
                    f" version answers {listed(others)}"
                )


def outputs_of(answers: Values, has_probabilities: bool, classes: Json) -> list[ColumnSpec]:
    records = [answer for answer in as_list(answers) if answer is not None]
    specs = [output_of("predict", answers)] if records else []
    if specs and not are_records(records) and "shape" not in specs[0]:
        specs[0].update(meaning_of(specs[0]["type"], records, has_probabilities, classes))
    if are_records(records):
        specs = [
            output_of(name, [record.get(name) for record in records]) for name in names_in(records)
        ]
        for spec in specs:
            if not all(spec["name"] in record for record in records):
                spec["optional"] = True
    if has_probabilities and specs:
        specs.append({"name": PROBABILITIES, "type": "number", "shape": [-1]})
        if classes and len(classes) <= CLASSES_MAX and not isinstance(classes[0], list):
            specs[-1].update(
                {"categories": list(map(class_label, classes)), "shape": [len(classes)]}
            )
    return specs


def class_label(value: Json) -> str:
    return label(int(value) if isinstance(value, float) and value.is_integer() else value)


def check_input(old: ColumnSpec, new: ColumnSpec) -> None:
    if (
        "image" in old
        and (new["type"] == "image" or "image" in new)
        or old["type"] == "image"
        and "image" in new
    ):
        return
    if len({JSON_TYPES.get(spec["type"]) for spec in (old, new)} - {None}) > 1:
        raise Breach(
            f"input {shown(old['name'])} has the type {old['type']} in the contract, and"
            f" {new['type']} in this version"
        )
    check_sizes("input", old, new)


def check_sizes(what: str, old: ColumnSpec, new: ColumnSpec) -> None:
    if any(
        -1 != before != now != -1 for before, now in zip(old.get("shape", []), new.get("shape", []))
    ):
        raise Breach(
            f"{what} {shown(old['name'])} has the shape {old['shape']} in the contract, and"
            f" {new['shape']} in this version"
        )


def spread(specs: list[ColumnSpec], count: int) -> list[ColumnSpec]:
    """The columns of one input that holds a vector, which may be of any size."""
    if len(specs) == 1 and len(shape := specs[0].get("shape", [])) == 1:
        return [{**specs[0], "shape": []}] * (shape[0] if shape[0] > 0 else count)
    return specs


def kept_inputs(contract: Contract, own: Contract, by_name: bool) -> Contract:
    """The contract after this version has taken over: in its old order, with this version's
    types."""
    old, new = contract.get("inputs", []), own.get("inputs", [])
    if not old or not new:
        return own
    if not by_name or not names_of(contract):
        if len(old) != len(new):
            old, new = spread(old, len(new)), spread(new, len(old))
        if len(old) != len(new):
            raise Breach(
                f"a row has {len(old)} values in the contract, and {len(new)} in this version"
            )
        for pair in zip(old, new):
            check_input(*pair)
        return {"layout": "Records", "inputs": contract["inputs"]} if names_of(contract) else own
    added, specs = {spec["name"]: spec for spec in new}, list[ColumnSpec]()
    respelt = {key(name): name for name in added}
    for spec in old:
        if match := added.pop(spec["name"], None) or added.pop(
            respelt.get(key(spec["name"]), ""), None
        ):
            check_input(spec, match)
            if spec.get("optional") and not match.get("optional"):
                raise Breach(
                    f"this version needs the input {shown(spec['name'])}, which clients may"
                    " leave out"
                )
        specs.append({**match, "name": spec["name"]} if match else {**spec, "optional": True})
    if needed := [name for name, spec in added.items() if not spec.get("optional")]:
        raise Breach(
            f"this version needs the input {listed(needed)}, but clients send"
            f" {listed(names_of(contract))}"
        )
    return {"layout": "Records", "inputs": [*specs, *added.values()]}


def in_known_order(own: Contract, contract: Contract) -> Contract:
    """A version that may change the contract keeps its order, unless it has other columns."""
    specs = {spec["name"]: spec for spec in own.get("inputs", [])}
    if not names_of(own) or set(specs) != set(names_of(contract)):
        return own
    return {**own, "inputs": [specs[name] for name in names_of(contract)]}


def kept_outputs(old: list[ColumnSpec], new: list[ColumnSpec]) -> list[ColumnSpec]:
    """A version may add fields to its answers, or probabilities."""
    if not new:
        return old
    added = {spec["name"]: spec for spec in new}
    for spec in old:
        name, match = shown(spec["name"]), added.pop(spec["name"], None)
        if match is None:
            if spec.get("optional"):
                continue
            raise Breach(
                f"clients get the output {name}, but this version gives"
                f" {listed(other['name'] for other in new)}"
            )
        before, now = (
            ("a list of " if side.get("shape") else "") + side["type"].replace("integer", "number")
            for side in (spec, match)
        )
        if (
            before != now
            and "any" not in (spec["type"], match["type"])
            and spec["name"] != PROBABILITIES
        ):
            raise Breach(
                f"output {name} has the type {before} in the contract, and {now} in this version"
            )
        if {meaning(spec), meaning(match)} == {"labels", "scores"}:
            raise Breach(
                f"output {name} holds {meaning(spec)} in the contract, and {meaning(match)} in this"
                " version"
            )
        if "categories" in spec and set(spec["categories"]) != set(
            match.get("categories", spec["categories"])
        ):
            raise Breach(
                f"the classes are {listed(spec['categories'])} in the contract, and"
                f" {listed(match['categories'])} in this version"
            )
        check_sizes("output", spec, match)
    details = {spec["name"]: spec for spec in new if spec["name"] == PROBABILITIES}
    kept = with_meanings(old, new)
    return [
        *(spec if "categories" in spec else details.get(spec["name"], spec) for spec in kept),
        *added.values(),
    ]
