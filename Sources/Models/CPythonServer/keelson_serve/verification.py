"""What a replica proves before it listens: that it reproduces its example, and how far it is from the version that serves."""

from __future__ import annotations

import contextlib
import itertools
import json
import math
import os
import random
import time
import unicodedata
from collections.abc import Iterable, Iterator
from typing import Any, TypeVar

import numpy

from . import example_file, protocols, schema
from .columns import is_null
from .errors import BadInput, Refusal, listed
from .inputs import Inputs, Table, Tensors, Untyped, pandas_dtype
from .models import Model
from .pool import Request
from .settings import NAME, VERSION

Item = TypeVar("Item")
TOLERANCE = 1e-5
# A library adds float32 numbers in another order for another number of rows.
BATCH_TOLERANCE = 1e-3
GENERATED_ROWS = 50
BASELINE_BYTES_MAX = 200_000
SCHEMA_BYTES_MAX = 80_000
SCHEMAS_TRIED_MAX = 300
NULL_PROBES_MAX = 100
# The most for each step of a revision's first proof that repeats predictions, and of a later replica's.
FIRST_SECONDS, LATER_SECONDS = 30, 0.5


def leaves(value: Any) -> Iterator[Any]:
    if isinstance(value, (list, dict)):
        for item in value if isinstance(value, list) else value.values():
            yield from leaves(item)
    else:
        yield value


def is_nan(value: Any) -> bool:
    return isinstance(value, float) and not math.isfinite(value)


def within(seconds: float, items: Iterable[Item]) -> Iterator[Item]:
    end = time.monotonic() + seconds
    return itertools.takewhile(lambda _: time.monotonic() < end, items)


def brief(value: Any, width: int = 60) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= width else text[:width - 3] + "..."


def differing(expected: list[Any], found: list[Any], is_rounded: bool, tolerance: float = TOLERANCE) -> list[int]:
    """The rows in which they differ. Expected numbers may have been rounded, by at most 1 % of the largest."""
    numbers = [abs(value) for value in leaves(expected) if isinstance(value, (int, float)) and math.isfinite(value)]
    slack = tolerance * sorted(numbers)[len(numbers) // 2] + 1e-9 if numbers else 0
    if is_rounded and numbers:
        digits = next((count for count in range(9) if all(round(value, count) == value for value in numbers)), 9)
        slack += min(0.5 * 10.0**-digits, max(numbers) / 100)

    def agree(left: Any, right: Any) -> bool:
        if isinstance(left, dict) and isinstance(right, dict):
            return left.keys() == right.keys() and all(agree(left[name], right[name]) for name in left)
        if isinstance(left, (list, dict)) or isinstance(right, (list, dict)):
            sides = [side if isinstance(side, list) else list(side.values()) if isinstance(side, dict) else [side] for side in (left, right)]
            return len(sides[0]) == len(sides[1]) and all(map(agree, *sides))
        if isinstance(right, float) and isinstance(left, (int, float)):
            return abs(left - right) <= slack + tolerance * abs(left)
        return bool(left == right) or is_rounded and unicodedata.normalize("NFC", str(left)) == right

    return [index for index, pair in enumerate(zip(expected, found)) if pair[0] is not None and not agree(*pair)]


def side_by_side(indices: list[int], rows: list[Any], **answers: list[Any]) -> str:
    table = [["ROW", *map(str.upper, answers), "INPUT"]]
    table += [[str(index + 1), *(brief(values[index], 30) for values in answers.values()), brief(rows[index])] for index in indices[:5]]
    widths = [max(map(len, column)) for column in zip(*table)]
    return "".join("\n  " + "  ".join(map(str.ljust, line, widths)).rstrip() for line in table) if indices else ""


class Verification:
    """`notes` are the lines that `model serve` prints, and `report` is what the controller records."""

    def __init__(self, model: Model, settings: dict[str, Any]) -> None:
        self.model, self.seconds = model, LATER_SECONDS if settings["is_proven"] else FIRST_SECONDS
        self.notes = ["Warning: " + text for text in os.environ.get("KEELSON_WARNINGS", "").splitlines()]
        self.report: dict[str, Any] = {}
        # Rows that the model answers.
        self.rows: list[Any] = []
        self.is_generated = False
        spec, baseline = settings["example"], settings["baseline"]
        if "argument" in settings["schema"] and (model.inputs.is_fixed or model.inputs.wanted):
            raise Refusal("the model itself says what its argument is: remove `argument` from the schema")
        if settings["schema"]:
            model.inputs = model.inputs.with_schema(settings["schema"])
        if not settings["schema"] or model.inputs.unknown:
            self.find_schema(spec, baseline, settings["schema"])
        if model.inputs.unknown and model.pyfunc is not None and "data" not in spec and not settings["schema"]:
            model.inputs = Untyped(model.inputs.wanted, hints=model.inputs.columns)
        if model.inputs.unknown:
            raise Refusal(f"{model.inputs.unknown} cannot be read from its files. Give some rows of the training data with --example FILE "
                          "(the Model's spec.example), or the types with --schema FILE (spec.schema)")
        is_proven = "data" in spec and self.reproduce(spec)
        if overrides := os.environ.get("KEELSON_OVERRIDES"):
            if not is_proven:
                raise Refusal(f"{overrides}, which may predict wrongly. Correct the requirement, or prove it with an --example that has expected answers")
            self.notes.append("Warning: " + overrides)
        if "answers" in baseline:
            self.compare(baseline)
        elif "problem" in baseline:
            self.report["comparison"] = {"message": baseline["problem"]}
            self.notes.append("Warning: it was not compared with the serving version: " + baseline["problem"])
        if not self.rows:
            self.find_rows()
        self.learn_padding(self.rows)
        if not settings["schema"]:
            self.probe_nulls()
        self.record_schema()

    def answers(self, rows: list[Any], field: str = "predictions") -> list[Any]:
        """As a client gets them, so NaN has become null."""
        request = Request(f"/v1/models/{NAME}:predict", json.dumps(rows).encode(), "probabilities" if field == "probabilities" else "")
        found = json.loads(protocols.respond(self.model, request)[1])[field]
        if len(rows) == 1 and not (isinstance(found, list) and len(found) == 1):
            found = [found]
        if not isinstance(found, list) or len(found) != len(rows):
            raise BadInput(f"the model must give one answer for each of the {len(rows)} rows, but gave {brief(found)}")
        for index, answer in enumerate(found):
            # A record may have fields that are null on purpose.
            if answer is None or None in leaves(answer) and any(map(is_nan, leaves(self.model.answer([rows[index]])))):
                raise ArithmeticError(f"the answer to row {index + 1} is NaN, infinite or null")
        return found

    def read(self, spec: dict[str, Any]) -> example_file.Example:
        has_text_labels = any(isinstance(label, str) for label in self.model.classes or [])
        return example_file.read(spec["data"], spec.get("expectedColumn", ""), self.model.inputs, has_text_labels)

    def learn_padding(self, rows: list[Any]) -> None:
        inputs = self.model.inputs
        if isinstance(inputs, Table) and inputs.is_frame and pandas_dtype("string", "") == "object":
            names = [column.name for column in inputs.columns if column.is_opaque and column.kind == "string"]
            inputs.padding = {name: row[name] for row in rows if isinstance(row, dict) for name in names if isinstance(row.get(name), str)}

    def find_schema(self, spec: dict[str, Any], baseline: dict[str, Any], given: dict[str, Any]) -> None:
        """Takes the first schema under which the example is reproduced. Without one, saved rows or the last version's stand in."""
        own = self.model.inputs
        stated = {entry["name"] for entry in given.get("inputs", [])}
        for column in own.columns:
            column.is_opaque = column.is_opaque and column.name not in stated
        rows = self.model.example or (not baseline.get("generated") or not own.unknown and own.is_fixed) and baseline.get("rows")
        if "data" not in spec and not rows:
            return
        source = spec if "data" in spec else {"data": json.dumps(rows), "expectedColumn": "none"}
        # If none succeeds, the one that came closest has the most useful error.
        closest: tuple[float, Inputs] | None = None
        try:
            for inputs in within(FIRST_SECONDS, itertools.islice(schema.candidates(own, self.read(source)), SCHEMAS_TRIED_MAX)):
                self.model.inputs, faults = inputs, math.inf
                with contextlib.suppress(Exception):
                    example = self.read(source)
                    found, field = self.batch(example)
                    wrong = self.wrong(example, found)[0]
                    faults = len(wrong) or 0.5 * bool(example.expected and self.alone(example.rows[:5], found, field)[0])
                if closest is None or faults < closest[0] and faults < len(example.rows):
                    closest = (faults, inputs)
                if not faults:
                    break
        except (BadInput, Refusal) as error:
            if "data" in spec:
                raise Refusal(f"the example fails: {error}") from None
        self.model.inputs = closest[1] if closest and ("data" in spec or not closest[0]) else own
        if types := [f"{column.name}: {column.kind}" for column in self.model.inputs.columns if column.is_opaque and column.kind]:
            self.notes.append(f"Types from the example, which --schema overrides: {listed(types)}.")
        if "data" not in spec and not self.model.example and self.model.inputs.order != own.order:
            self.notes.append(f"Its columns are taken to be those of the previous version: {listed(self.model.inputs.order)}.")

    def batch(self, example: example_file.Example) -> tuple[list[Any], str]:
        """The answers to all rows, and the field of a response that the expected ones are from."""
        self.learn_padding(example.rows)
        found = self.answers(example.rows)
        if "predict_proba" in self.model.methods and not isinstance(next(leaves(found), None), float):
            if any(isinstance(value, float) and 0 < value < 1 for value in leaves(example.expected)):
                return self.answers(example.rows, "probabilities"), "probabilities"
        return found, "predictions"

    def wrong(self, example: example_file.Example, found: list[Any]) -> tuple[list[int], list[Any]]:
        """The rows that are not reproduced, and the answers in the form of the expected ones."""
        expected = example.expected or []
        if "predict_proba" in self.model.methods and expected and not isinstance(expected[0], list):
            found = [row[1] if isinstance(row, list) and len(row) == 2 else row for row in found]
        return differing(expected, found, is_rounded=True), found

    def alone(self, rows: list[Any], found: list[Any], field: str) -> tuple[list[int], list[Any]]:
        """The rows that get another answer alone than in the batch, and the answers. Rows with nulls go first."""
        single = list(found)
        for index in within(self.seconds, sorted(range(len(rows)), key=lambda index: None not in leaves(rows[index]))):
            try:
                single[index] = self.answers([rows[index]], field)[0]
            except Exception as error:
                single[index] = f"error: {error}"
        return differing(found, single, is_rounded=False, tolerance=BATCH_TOLERANCE), single

    def reproduce(self, spec: dict[str, Any]) -> bool:
        try:
            example = self.read(spec)
            found, field = self.batch(example)
        except (BadInput, ArithmeticError) as error:
            raise Refusal(f"the example fails: {error}") from None
        self.rows, expected = example.rows, example.expected or []
        if example.ignored:
            self.notes.append(f"The model does not take the example's column {listed(example.ignored)}.")
        count = sum(answer is not None for answer in expected)
        wrong, got = self.wrong(example, found)
        if wrong:
            raise Refusal(f"{len(wrong)} of the example's {count} answers are not reproduced:" + side_by_side(wrong, self.rows, expected=expected, got=got))
        changed, single = self.alone(self.rows, found, field)
        if changed:
            problem = f"{len(changed)} of the example's rows get another answer alone than in a batch:" + side_by_side(changed, self.rows, batch=found, alone=single)
            if count:
                raise Refusal(problem + "\nIf the model is random or meant to compare rows, add --expected none (spec.example.expectedColumn).")
            self.notes.append("Warning: " + problem)
        self.notes.append(f"It reproduces the example's {count} answers." if count else f"It answers the example's {len(found)} rows. They have no expected answers.")
        return count > 0

    def compare(self, baseline: dict[str, Any]) -> None:
        """Only counts. The controller decides by the deployment's limit."""
        before, other = baseline["answers"], f"version {baseline['version']}" if baseline.get("version") else "the previous version"
        rows = baseline.get("rows") or self.rows[:len(before)]
        result = self.report["comparison"] = {"rows": len(rows), "changed": len(rows), "generated": bool(baseline.get("generated"))}
        is_compatible = False
        try:
            self.learn_padding(self.rows or rows)
            is_compatible = bool(self.answers(rows[:1]))
            found = self.answers(rows)
        except Exception as error:
            message = f"it fails rows that {other} answers: {error}"[:1000]
            self.report["comparison"].update(message=message, fails=not is_compatible or isinstance(error, ArithmeticError))
            self.notes.append("Warning: " + message)
            return
        changed = differing(before, found, is_rounded=False)
        summary = f"{len(changed)} of {len(rows)} answers{' to generated rows' if result['generated'] else ''} differ from those of {other}"
        table = side_by_side(changed, rows, before=before, now=found)
        self.report["comparison"].update(changed=len(changed), message=summary, table=table)
        self.notes.append(summary + (":" + table if table else "."))
        if not result["generated"]:
            self.rows = self.rows or rows

    def probe_nulls(self) -> None:
        """Finds the columns that take a null. The user's own code is not probed, since it may have side effects."""
        inputs = self.model.inputs
        if not isinstance(inputs, Table) or not self.rows or len(inputs.columns) > NULL_PROBES_MAX or not isinstance(self.rows[0], (list, dict)):
            return
        rows = [row if isinstance(row, list) else [row.get(name) for name in inputs.order] for row in self.rows]
        is_library = self.model.pyfunc is None and not any(column.is_opaque for column in inputs.columns)
        for index, column in enumerate(inputs.columns):
            if column.is_nullable is None and any(is_null(row[index]) for row in rows):
                column.is_nullable = True
            elif column.is_nullable is None and is_library:
                try:
                    column.is_nullable = bool(self.answers([[*rows[0][:index], None, *rows[0][index + 1:]]]))
                except Exception:
                    column.is_nullable = False

    def record_schema(self) -> None:
        inputs = self.model.inputs
        if isinstance(inputs, Untyped):
            self.notes.append("Warning: the model has no signature, so its inputs are not checked, and their types are inferred from each request. "
                              "To fix the types, serve it with --example FILE.")
        elif not (found := inputs.schema()):
            self.notes.append("Warning: the model has no schema, so rows are not checked or converted. To give it one, serve it with --example FILE.")
        elif len(json.dumps(found)) <= SCHEMA_BYTES_MAX:
            self.report["schema"] = found
        elif any(column.is_opaque for column in inputs.columns):
            self.notes.append(f"Warning: the schema has more than {SCHEMA_BYTES_MAX} bytes, so it is not recorded. Each replica reads it from the example.")

    def find_rows(self) -> None:
        source = random.Random(0)
        row = self.model.inputs.sample(source)
        count = min(GENERATED_ROWS, BASELINE_BYTES_MAX // len(json.dumps(row)))
        generated = [] if row is None else [row, *(self.model.inputs.sample(source) for _ in range(count - 1))]
        problem: Exception | None = None
        for rows in filter(None, (self.model.example, generated, generated[:1])):
            try:
                self.answers(rows)
                self.rows, self.is_generated = rows, rows is not self.model.example
                return
            except ImportError:
                raise
            except Exception as error:
                problem = error
        # If every column's type is known, the rows are no guess.
        inputs = self.model.inputs
        if problem and isinstance(inputs, Table) and self.model.pyfunc is None and not any(column.kind == "any" and column.is_required or column.is_opaque for column in inputs.columns):
            raise RuntimeError(f"no generated row is answered, and no --example shows that others are: {problem}") from problem
        if problem:
            self.notes.append(f"Warning: it fails a generated request: {problem}")

    def request(self) -> Any:
        """The body of a request that works; None if there is none."""
        if not self.rows:
            return None
        row, inputs = self.rows[0], self.model.inputs
        if self.model.encoder is not None:
            return {"model": NAME, "input": inputs.from_rows([row])[0]}
        if self.model.pyfunc is None and (isinstance(inputs, Tensors) or getattr(inputs, "is_numeric", False)) and isinstance(row, list):
            spec = inputs.describe()[0]
            if numpy.ndim(row) + 1 == len(spec["shape"]):
                return {"inputs": [{"name": spec["name"], "shape": [1, *numpy.shape(row)], "datatype": spec["datatype"], "data": list(leaves(row))}]}
        return [row]

    def baseline(self, spec: Any) -> dict[str, Any]:
        """This version's answers for the next one: to the rows of that one's example, or else to its own."""
        if not isinstance(spec, dict) or not all(isinstance(value, str) for value in spec.values()):
            raise BadInput("the body must be an object of strings")
        rows, inputs = self.read(spec).rows if "data" in spec else self.rows, self.model.inputs
        if not rows:
            raise BadInput("it has no example")
        if inputs.is_fixed and not inputs.order and isinstance(rows[0], dict) and "b64" not in rows[0]:
            rows = [list(row.values()) for row in rows]
        answers = self.answers(rows)
        count = len(rows)
        while count:
            result = {"version": VERSION, "answers": answers[:count]}
            if "data" not in spec:
                result.update({"rows": rows[:count], **({"generated": "true"} if self.is_generated else {})})
            if len(json.dumps(result)) <= BASELINE_BYTES_MAX:
                return result
            count = count * 3 // 4
        raise BadInput(f"one row with its answer has more than {BASELINE_BYTES_MAX} bytes")
