"""What a replica proves before it listens: that it reproduces its example, and how far it is from the version that serves."""

from __future__ import annotations

import json
import math
import os
import random
import sys
import unicodedata
from collections.abc import Iterator
from typing import Any

import numpy

from . import example_file
from .errors import BadInput, Refusal, listed
from .inputs import Table, Tensors
from .models import Model

TOLERANCE = 1e-5
GENERATED_ROWS = 50
BASELINE_BYTES_MAX = 200_000


def leaves(value: Any) -> Iterator[Any]:
    if isinstance(value, (list, dict)):
        for item in value if isinstance(value, list) else value.values():
            yield from leaves(item)
    else:
        yield value


def brief(value: Any, width: int = 60) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= width else text[:width - 3] + "..."


def differing(expected: list[Any], found: list[Any], is_rounded: bool) -> list[int]:
    """The rows in which they differ. Expected numbers may have been rounded, by at most 1 % of the largest."""
    numbers = [abs(value) for value in leaves(expected) if isinstance(value, (int, float)) and math.isfinite(value)]
    slack = TOLERANCE * sorted(numbers)[len(numbers) // 2] + 1e-9 if numbers else 0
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
            return abs(left - right) <= slack + TOLERANCE * abs(left)
        return bool(left == right) or is_rounded and unicodedata.normalize("NFC", str(left)) == right

    return [index for index, pair in enumerate(zip(expected, found)) if pair[0] is not None and not agree(*pair)]


def side_by_side(indices: list[int], rows: list[Any], **answers: list[Any]) -> str:
    table = [["ROW", *map(str.upper, answers), "INPUT"]]
    table += [[str(index + 1), *(brief(values[index], 30) for values in answers.values()), brief(rows[index])] for index in indices[:5]]
    widths = [max(map(len, column)) for column in zip(*table)]
    return "".join("\n  " + "  ".join(map(str.ljust, line, widths)).rstrip() for line in table) if indices else ""


class Verification:
    """`spec` is the deployment's `spec.example`. `notes` are the lines that `model serve` prints."""

    def __init__(self, model: Model, spec: dict[str, Any]) -> None:
        self.model = model
        self.notes: list[str] = []
        # Rows that the model answers.
        self.rows: list[Any] = []
        self.is_generated = False
        is_proven = "data" in spec and self.reproduce(spec)
        if overrides := os.environ.get("KEELSON_OVERRIDES"):
            if not is_proven:
                raise Refusal(f"{overrides}, which may predict wrongly. Correct the requirement, or prove it with an --example that has expected answers")
            self.notes.append("Warning: " + overrides)
        python = "{}.{}".format(*sys.version_info)
        if os.environ.get("KEELSON_SAVED_PYTHON", "") not in ("", python):
            self.notes.append(f"Warning: the model was saved with Python {os.environ['KEELSON_SAVED_PYTHON']}, which is not available; it runs on {python}")
        if ignored := sorted(name for name in os.environ if name.startswith("MLSERVER_")):
            self.notes.append(f"Warning: this runtime is not MLServer, so these variables have no effect: {listed(ignored)}")
        if "baseline" in spec:
            self.compare(json.loads(spec["baseline"]), spec.get("maxChangedPercent"))
        if not self.rows:
            self.find_rows()

    def answers(self, rows: list[Any]) -> list[Any]:
        found = self.model.answer(rows)
        if len(rows) == 1 and not (isinstance(found, list) and len(found) == 1):
            found = [found]
        if not isinstance(found, list) or len(found) != len(rows):
            raise BadInput(f"the model must give one answer for each of the {len(rows)} rows, but gave {brief(found)}")
        for index, answer in enumerate(found):
            if answer is None or any(isinstance(value, float) and not math.isfinite(value) for value in leaves(answer)):
                raise ArithmeticError(f"the answer to row {index + 1} is {brief(answer)}")
        return found

    def read(self, spec: dict[str, Any]) -> example_file.Example:
        has_text_labels = any(isinstance(label, str) for label in self.model.classes or [])
        return example_file.read(spec["data"], spec.get("expectedColumn", ""), self.model.inputs, has_text_labels)

    def reproduce(self, spec: dict[str, Any]) -> bool:
        try:
            example = self.read(spec)
            if isinstance(example.rows[0], dict):
                self.model.inputs.adopt(list(example.rows[0]))
            found = self.answers(example.rows)
        except (BadInput, ArithmeticError) as error:
            raise Refusal(f"the example fails: {error}") from None
        self.rows, expected = example.rows, example.expected or []
        if example.ignored:
            self.notes.append(f"The model does not take the example's column {listed(example.ignored)}.")
        count = sum(answer is not None for answer in expected)
        if not count:
            self.notes.append(f"It answers the example's {len(found)} rows. They have no expected answers.")
            return False
        if "predict_proba" in self.model.methods and not isinstance(next(leaves(found)), float):
            if any(isinstance(value, float) and 0 < value < 1 for value in leaves(expected)):
                found = self.model.answer(self.rows, "predict_proba")
                found = [row[1] if len(row) == 2 and not isinstance(expected[0], list) else row for row in found]
        if wrong := differing(expected, found, is_rounded=True):
            raise Refusal(f"{len(wrong)} of the example's {count} answers are not reproduced:" + side_by_side(wrong, self.rows, expected=expected, got=found))
        self.notes.append(f"It reproduces the example's {count} answers.")
        return True

    def compare(self, baseline: dict[str, Any], limit: int | None) -> None:
        before, other = baseline["answers"], f"version {baseline['version']}" if baseline.get("version") else "the previous version"
        rows = baseline.get("rows") or self.rows[:len(before)]
        try:
            if not self.rows and isinstance(rows[0], dict) and not self.model.inputs.order:
                self.model.inputs.adopt(list(rows[0]))
                if self.model.inputs.order:
                    self.notes.append(f"Its columns are taken to be in the order of {other}: {listed(rows[0])}.")
            found = self.answers(rows)
        except Exception as error:
            if limit is not None or isinstance(error, ArithmeticError):
                raise Refusal(f"it fails rows that {other} answers: {error}") from None
            self.notes.append(f"Warning: it fails rows that {other} answers: {error}")
            return
        changed = differing(before, found, is_rounded=False)
        summary = f"{len(changed)} of {len(rows)} answers{' to generated rows' if baseline.get('generated') else ''} differ from those of {other}"
        table = side_by_side(changed, rows, before=before, now=found)
        if limit is not None and 100 * len(changed) > limit * len(rows):
            raise Refusal(f"{summary}, more than the limit of {limit}%:{table}")
        self.notes.append(summary + (":" + table if table else "."))
        if not baseline.get("generated"):
            self.rows = self.rows or rows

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
        if problem and isinstance(inputs, Table) and self.model.pyfunc is None and all(column.kind != "any" for column in inputs.columns):
            raise RuntimeError(f"no generated row is answered, and no --example shows that others are: {problem}") from problem
        if problem:
            self.notes.append(f"Warning: it fails a generated request: {problem}")

    def request(self) -> Any:
        """The body of a request that works; None if there is none."""
        if not self.rows:
            return None
        row, inputs = self.rows[0], self.model.inputs
        if self.model.encoder is not None:
            return {"model": os.environ["MODEL_NAME"], "input": inputs.from_rows([row])[0]}
        if self.model.pyfunc is None and (isinstance(inputs, Tensors) or getattr(inputs, "is_numeric", False)) and isinstance(row, list):
            spec = inputs.describe()[0]
            if numpy.ndim(row) + 1 == len(spec["shape"]):
                return {"inputs": [{"name": spec["name"], "shape": [1, *numpy.shape(row)], "datatype": spec["datatype"], "data": list(leaves(row))}]}
        return [row]

    def baseline(self, spec: dict[str, Any]) -> dict[str, Any]:
        """This version's answers for the next one: to the rows of that one's example, or else to its own."""
        rows, inputs = self.read(spec).rows if "data" in spec else self.rows, self.model.inputs
        if not rows:
            raise BadInput("it has no example")
        if inputs.is_fixed and not inputs.order and isinstance(rows[0], dict):
            rows = [list(row.values()) for row in rows]
        answers = self.answers(rows)
        count = len(rows)
        while count:
            result = {"version": os.environ.get("MODEL_VERSION", ""), "answers": answers[:count]}
            if "data" not in spec:
                result.update({"rows": rows[:count], **({"generated": "true"} if self.is_generated else {})})
            if len(json.dumps(result)) <= BASELINE_BYTES_MAX:
                return result
            count = count * 3 // 4
        raise BadInput(f"one row with its answer has more than {BASELINE_BYTES_MAX} bytes")
