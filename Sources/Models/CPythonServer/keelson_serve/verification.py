"""What a replica proves before it listens: that the model has types, and reproduces its example."""

from __future__ import annotations

import json
import math
import random
import time

from . import example_file, images
from .answers import leaves
from .columns import OPEN, Kind, is_null
from .comparison import BATCH_TOLERANCE, differing, not_reproduced, side_by_side
from .csv_cells import NULL_TEXTS
from .errors import BadAnswer, BadInput, Refusal, listed
from .example_file import Example
from .example_types import ExampleTypes
from .inputs import Argument
from .mlflow_models import MLflowModel, Unsigned
from .models import PROBABILITIES, Model
from .objects import Objects, Undeclared
from .rows import as_list
from .settings import Settings
from .specs import ExampleSpec, Json, Schema
from .tables import Table

GENERATED_ROWS = 50
GENERATED_BYTES_MAX = 200_000
NULL_PROBES_MAX = 100
# How long a revision's first replica, and a later one, predict the example's rows one by one.
FIRST_SECONDS, LATER_SECONDS = 30, 0.5


def finite(answers: list[Json]) -> list[Json]:
    """None is an answer, and so is a gap in a record. NaN, or nothing but nulls, is a failure."""

    def is_broken(value: Json) -> bool:
        return any(isinstance(leaf, float) and not math.isfinite(leaf) for leaf in leaves(value))

    broken = [index for index, answer in enumerate(answers) if is_broken(answer)]
    if len(broken) < len(answers):
        broken = [index for index in broken if not isinstance(answers[index], dict)]
    if broken or all(answer is None for answer in answers):
        raise BadAnswer(f"the answer to row {(broken or [0])[0] + 1} is NaN, infinite or null")
    return answers


class Verification:
    def __init__(self, model: Model, settings: Settings) -> None:
        self.model, self.settings = model, settings
        # The lines that `model serve` prints.
        self.notes = ["Warning: " + text for text in settings.warnings]
        # Rows that the model answers.
        self.rows: list[Json] = []
        self.is_generated = False
        # What may help if the example fails.
        self.advice = ""
        self.schema: Schema = {}
        # Whether the example has cells such as NA, and whether they are text.
        self.has_null_texts = self.keeps_null_texts = False

    def run(self) -> None:
        """Two things are recorded nowhere: whether NA in a CSV example is text, and whether a
        pipeline takes polars. The less likely choice applies if the model fails with the other."""
        inputs, notes, failures = self.model.inputs, self.notes, []
        for takes_polars in self.model.polars_choices:
            for self.keeps_null_texts in (False, True):
                if self.keeps_null_texts and not self.has_null_texts:
                    continue
                inputs.takes_polars = takes_polars
                self.model.inputs, self.notes, self.rows = inputs, list(notes), []
                try:
                    return self._prove()
                except Exception as error:
                    failures.append((error, self.advice))
                    self.advice = ""
        first, self.advice = failures[0]
        raise first

    def _prove(self) -> None:
        model, settings = self.model, self.settings
        given = self._set_types()
        is_proven = "data" in settings.example and self._reproduce(settings.example)
        if settings.overrides:
            if not is_proven:
                raise Refusal(
                    f"{settings.overrides}, which may predict wrongly. Correct the requirement, or"
                    " prove it with an --example that has expected answers"
                )
            self.notes.append("Warning: " + settings.overrides)
        if not self.rows:
            self._find_rows()
        if isinstance(model.inputs, Table):
            model.inputs.learn_padding(self.rows)
            if not settings.schema:
                self._probe_nulls(model.inputs)
        self._learn_null_texts()
        self.schema = model.inputs.schema()
        if "argument" in given:
            self.schema["argument"] = given["argument"]
        if isinstance(model.inputs, Unsigned):
            self.notes.append(
                "Warning: the model has no signature, so its inputs are not checked, and their"
                " types are inferred from each request. To fix the types, serve it with --example"
                " FILE."
            )
        elif not self.schema:
            self.notes.append(
                "Warning: the model has no schema, so rows are not checked or converted. To give it"
                " one, serve it with --example FILE."
            )

    def answers(self, rows: list[Json], method: str = "") -> list[Json]:
        return finite(as_list(self.model.answer(rows, method).values))

    def read(self, spec: ExampleSpec) -> Example:
        has_text_labels = any(isinstance(label, str) for label in self.model.classes or [])
        example = example_file.read(
            spec["data"], spec.get("expectedColumn", ""), self.model.inputs, has_text_labels
        )
        if not self.keeps_null_texts:
            example_file.clear_null_texts(example, self.model.inputs)
            self.has_null_texts |= example.has_null_texts
        return example

    def _learn_null_texts(self) -> None:
        for row in self.rows:
            cells = row if isinstance(row, list) else [row]
            for place, value in row.items() if isinstance(row, dict) else enumerate(cells):
                if isinstance(value, str) and value in NULL_TEXTS:
                    if column := self.model.inputs.column(place):
                        column.null_texts |= {value}

    def _set_types(self) -> Schema:
        model, schema = self.model, self.settings.schema
        if "argument" in schema and model.inputs.argument is not Argument.UNKNOWN:
            raise Refusal(
                "the model itself says what its argument is: remove `argument` from the schema"
            )
        if schema:
            model.inputs = model.inputs.with_schema(schema)
        if (not schema or model.inputs.unknown) and (schema := self._schema_from_rows()):
            model.inputs = model.inputs.with_schema(schema)
        inputs = model.inputs
        if (
            isinstance(model, MLflowModel)
            and not schema
            and (inputs.unknown or isinstance(inputs, Undeclared))
        ):
            model.inputs = Unsigned(inputs.argument, inputs.columns)
        elif inputs.unknown:
            raise Refusal(
                f"{inputs.unknown} cannot be read from its files. Give some rows of the training"
                " data with --example FILE (the Model's spec.example), or the types with --type"
                " COLUMN=TYPE or --schema FILE (spec.schema)"
            )
        return schema

    def _schema_from_rows(self) -> Schema:
        """Without an example, the rows that were saved with the model or the serving version's
        stand in."""
        own, settings = self.model.inputs, self.settings
        spec, contract = settings.example, settings.contract
        needs_types = isinstance(own, Undeclared) or bool(own.unknown)
        earlier = contract.get("inputs", [])
        if "data" in spec:
            try:
                example = self.read(spec)
            except BadInput as error:
                raise Refusal(f"the example fails: {error}") from None
            if unknown := {entry["name"] for entry in spec.get("types", [])} - {
                *example.header,
                *own.names,
            }:
                raise Refusal(
                    f"a type is given for {listed(sorted(unknown))}, but the example has the"
                    f" columns {listed(example.header)}"
                )
            # An earlier release, whose contracts have no outputs, may have guessed its types.
            is_binding = "outputs" in contract
            agreed = [
                entry
                for entry in earlier
                if settings.is_contract_stated
                or is_binding
                and not entry.keys() & {"allowFractions", "categorical"}
                and Kind(entry["type"]) not in OPEN
            ]
        elif settings.is_contract_stated and needs_types:
            return {
                "layout": contract.get("layout", "Records"),
                "inputs": [
                    entry for entry in earlier if not own.names or entry["name"] in own.names
                ],
            }
        else:
            is_real = not settings.baseline.get("generated")
            rows = self.model.example or (
                settings.baseline.get("rows", []) if is_real or not own.unknown else []
            )
            spec, agreed = {"data": json.dumps(rows), "expectedColumn": "none"}, earlier
            try:
                example = self.read(spec)
            except BadInput:
                return {}
        row = example.rows[0]
        is_typed = not needs_types and (
            isinstance(own, Objects) or not any(column.is_opaque for column in own.columns)
        )
        if (
            row == {}
            or own.columns
            and images.is_image(row)
            or is_typed
            and not isinstance(row, dict)
        ):
            return {}
        # A column that the serving version ignores is optional in the contract, but this one may
        # need it.
        if not settings.is_contract_stated:
            agreed = [{**entry, "optional": False} for entry in agreed]
            earlier = [{**entry, "optional": False} for entry in earlier]
        types = ExampleTypes(own, example, spec.get("types", []))
        if (
            "data" in settings.example
            and not types.open_names
            and own.argument is not Argument.UNKNOWN
        ):
            return types.written
        answering: list[Schema] = []

        def trial(schema: Schema) -> list[Json] | None:
            try:
                self.model.inputs = own.with_schema(schema)
                read = self.read(spec)
                found, method = self._batch(read)
                answering.append(schema)
                is_wrong = read.expected and (
                    self._wrong(read, found)[0] or self._alone(read.rows[:5], found, method)[0]
                )
                return None if is_wrong else found
            except Exception:
                return None
            finally:
                self.model.inputs = own

        schema = types.settle(trial, agreed, earlier)
        self.model.orders.clear()
        if schema is None:
            self.advice = types.advice
            # A schema with which the model answers at all gives the more useful error.
            return [*answering, types.written][0] if "data" in settings.example else {}
        if described := [
            f"{entry['name']}: {entry['type']}"
            for entry in schema["inputs"]
            if entry["name"] in types.open_names
        ]:
            self.notes.append(f"Types that --type overrides: {listed(described)}.")
        if (
            "data" not in settings.example
            and not self.model.example
            and schema["layout"] == "Records"
            and not own.names
        ):
            self.notes.append(
                "Its columns are taken to be those of the previous version:"
                f" {listed(entry['name'] for entry in schema['inputs'])}."
            )
        return schema

    def _batch(self, example: Example) -> tuple[list[Json], str]:
        """The answers to all rows, and the method that the expected ones are from."""
        if isinstance(self.model.inputs, Table):
            self.model.inputs.learn_padding(example.rows)
        found = self.answers(example.rows)
        if PROBABILITIES in self.model.methods and not isinstance(next(leaves(found), None), float):
            if any(
                isinstance(value, float) and 0 < value < 1 for value in leaves(example.expected)
            ):
                return self.answers(example.rows, PROBABILITIES), PROBABILITIES
        return found, ""

    def _wrong(self, example: Example, found: list[Json]) -> tuple[list[int], list[Json]]:
        """The rows that are not reproduced, and the answers in the form of the expected ones."""
        expected = example.expected or []
        if PROBABILITIES in self.model.methods and expected and not isinstance(expected[0], list):
            found = [row[1] if isinstance(row, list) and len(row) == 2 else row for row in found]
        return not_reproduced(expected, found), found

    def _alone(
        self, rows: list[Json], found: list[Json], method: str
    ) -> tuple[list[int], list[Json]]:
        """The rows that get another answer alone than in the batch, and the answers.

        Rows with nulls go first.
        """
        single = list(found)
        deadline = time.monotonic() + (LATER_SECONDS if self.settings.is_proven else FIRST_SECONDS)
        for index in sorted(range(len(rows)), key=lambda index: None not in leaves(rows[index])):
            if time.monotonic() > deadline:
                break
            try:
                single[index] = as_list(self.model.answer([rows[index]], method).values)[0]
            except Exception as error:
                single[index] = f"error: {error}"
        return differing(found, single, BATCH_TOLERANCE), single

    def _reproduce(self, spec: ExampleSpec) -> bool:
        """Returns whether the example has expected answers."""
        try:
            example = self.read(spec)
            found, method = self._batch(example)
        except (BadInput, BadAnswer) as error:
            raise Refusal(f"the example fails: {error}{self.advice}") from None
        self.rows, expected = example.rows, example.expected or []
        for column in self.model.inputs.columns:
            column.allows_quotes = example.is_csv and column.allows_fractions
        if example.ignored:
            self.notes.append(
                f"The model does not take the example's column {listed(example.ignored)}."
            )
        count = sum(answer is not None for answer in expected)
        wrong, got = self._wrong(example, found)
        if wrong:
            raise Refusal(
                f"{len(wrong)} of the example's {count} answers are not reproduced:"
                + side_by_side(wrong, self.rows, expected=expected, got=got)
                + self.advice
            )
        changed, single = self._alone(self.rows, found, method)
        if changed:
            problem = (
                f"{len(changed)} of the example's rows get another answer alone than in a batch:"
                + side_by_side(changed, self.rows, batch=found, alone=single)
            )
            if count:
                raise Refusal(
                    problem
                    + "\nIf the model is random or meant to compare rows, add --expected none"
                    " (spec.example.expectedColumn)."
                )
            self.notes.append("Warning: " + problem)
        self.notes.append(
            f"It reproduces the example's {count} answers."
            if count
            else f"It answers the example's {len(found)} rows. They have no expected answers."
        )
        return count > 0

    @property
    def _is_library(self) -> bool:
        return not isinstance(self.model, MLflowModel) and not any(
            column.is_opaque for column in self.model.inputs.columns
        )

    def _probe_nulls(self, inputs: Table) -> None:
        """Finds the columns that take a null.

        The user's code is not probed, since it may have side effects.
        """
        if (
            not self.rows
            or inputs.width > NULL_PROBES_MAX
            or not isinstance(self.rows[0], (list, dict))
        ):
            return
        rows = [
            row if isinstance(row, list) else [row.get(name) for name in inputs.names]
            for row in self.rows
        ]
        for index, column in enumerate(inputs.columns):
            if column.is_nullable is None and any(is_null(row[index]) for row in rows):
                column.is_nullable = True
            elif column.is_nullable is None and self._is_library:
                try:
                    column.is_nullable = bool(
                        self.answers([[*rows[0][:index], None, *rows[0][index + 1 :]]])
                    )
                except Exception:
                    column.is_nullable = False

    def _find_rows(self) -> None:
        inputs, source, baseline = self.model.inputs, random.Random(0), self.settings.baseline
        row = inputs.sample(source)
        count = min(GENERATED_ROWS, GENERATED_BYTES_MAX // len(json.dumps(row)))
        generated = [] if row is None else [row, *(inputs.sample(source) for _ in range(count - 1))]
        inherited = [] if baseline.get("generated") else baseline.get("rows", [])
        problem: Exception | None = None
        for rows in filter(None, (inherited, self.model.example, generated, generated[:1])):
            try:
                self.answers(rows)
                self.rows, self.is_generated = (
                    rows,
                    rows is not self.model.example and rows is not inherited,
                )
                return
            except ImportError:
                raise
            except Exception as error:
                problem = None if rows is inherited else error
        # If every column's type is known, the rows are no guess.
        if (
            problem
            and isinstance(inputs, Table)
            and self._is_library
            and not any(column.kind in OPEN and column.is_required for column in inputs.columns)
        ):
            raise RuntimeError(
                f"no generated row is answered, and no --example shows that others are: {problem}"
            ) from problem
        if problem:
            self.notes.append(f"Warning: it fails a generated request: {problem}")
