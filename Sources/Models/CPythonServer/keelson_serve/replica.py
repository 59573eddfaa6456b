"""A verified model under its deployment's contract, and its comparison with the serving version."""

from __future__ import annotations

import contextlib
import json

import numpy

from . import contract, protocols, tensor_codec
from .answers import leaves
from .bodies import dump_json
from .comparison import Difference, side_by_side
from .endpoint import Endpoint
from .errors import BadAnswer, BadInput, Refusal, listed
from .inputs import SingleValues
from .messages import Findings
from .mlflow_models import MLflowModel
from .models import PROBABILITIES, Encoder, Network
from .objects import Objects
from .openapi import openapi
from .rows import Values, are_records, as_list
from .specs import Baseline, ColumnSpec, Comparison, Contract, Json, Report
from .tables import Table
from .tensors import Tensors
from .verification import Verification, finite

# A revision's ConfigMap holds 1 MiB, so a baseline beside an example must be smaller.
BASELINE_BYTES_MAX, BASELINE_BYTES_BESIDE_EXAMPLE = 200_000, 140_000
SCHEMA_BYTES_MAX = 80_000
# The rows whose answers show what the outputs are.
OBSERVED_ROWS_MAX = 200
# A model that fails now and then does not need a new worker.
EXAMPLE_ATTEMPTS = 3


class Replica:
    def __init__(self, verified: Verification) -> None:
        self.verified, self.model, self.settings = verified, verified.model, verified.settings
        self.notes, self.is_generated = verified.notes, verified.is_generated
        self.comparison: Comparison = {}
        self.stated: Contract = self.settings.contract if self.settings.is_contract_stated else {}
        self.rows = verified.rows
        kept = self._kept_inputs()
        self.endpoint = Endpoint(self.model, self.settings.identity, kept, {})
        if self.endpoint.maps_inputs:
            self.rows = self._named(self.rows)
            self.notes.append(
                "Clients send the contract's columns, in this order:"
                f" {listed(self.endpoint.names)}."
            )
        if outputs := self._kept_outputs():
            kept["outputs"] = outputs
        self.endpoint = Endpoint(self.model, self.settings.identity, kept, self.stated)
        if self.endpoint.is_adapted:
            self.comparison["adapted"] = True
        if self.stated and self.rows and not self.is_generated:
            try:
                self.endpoint.answer(self.rows)
            except (BadInput, BadAnswer) as error:
                if "data" in self.settings.example:
                    raise Refusal(
                        f"the example does not fit the deployment's spec.contract: {error}"
                    ) from None
        self._compare(self.settings.baseline)
        self.working_row = self._find_working_row()

    def _named(self, rows: list[Json]) -> list[Json]:
        """Rows in the model's order must not be taken to be in the contract's."""
        names = self.model.inputs.names
        return [
            dict(zip(names, row)) if isinstance(row, list) and len(row) == len(names) > 1 else row
            for row in rows
        ]

    def _breach(self, error: Exception, is_stated: bool) -> None:
        """The controller decides whether an inherited contract may change."""
        if is_stated:
            raise Refusal(
                f"it breaks the deployment's contract: {error}\nTo change that, give --contract"
                " FILE, or edit or remove spec.contract."
            )
        self.comparison.setdefault("breach", str(error)[:1500])
        self.notes.append(f"Warning: the contract with clients changes: {error}")

    def _kept_inputs(self) -> Contract:
        inputs, required = self.model.inputs, self.settings.contract
        own = contract.inputs_of(self.verified.schema)
        needed = {spec["name"] for spec in required.get("inputs", []) if not spec.get("optional")}
        if (
            isinstance(inputs, Objects)
            and contract.names_of(required)
            and are_records(self.rows)
            and set(inputs.names) - needed
        ):
            # The user's code need not read every column of its example.
            with contextlib.suppress(Exception):
                self.verified.answers(
                    [{name: row[name] for name in row if name in needed} for row in self.rows]
                )
                own["inputs"] = [
                    spec if spec["name"] in needed else {**spec, "optional": True}
                    for spec in own["inputs"]
                ]
        try:
            return contract.kept_inputs(
                required, own, by_name=bool(inputs.names) and not isinstance(inputs, SingleValues)
            )
        except contract.Breach as error:
            self._breach(error, bool(self.stated))
            return contract.in_known_order(own, required)

    def _kept_outputs(self) -> list[ColumnSpec]:
        baseline = self.settings.baseline
        own: list[ColumnSpec] = []
        answers: Values = []
        for rows in filter(None, (baseline.get("rows"), self.rows)):
            with contextlib.suppress(Exception):
                answers = self.endpoint.answer(rows[:OBSERVED_ROWS_MAX]).values
                own = contract.outputs_of(
                    answers, PROBABILITIES in self.model.methods, self.model.classes
                )
                break
        observed = contract.outputs_of(
            baseline.get("answers", [])[:OBSERVED_ROWS_MAX],
            "probabilities" in baseline,
            baseline.get("classes"),
        )
        required = self.settings.contract.get("outputs") or observed
        if "outputs" not in self.stated:
            # An earlier release has not recorded whether `predict` gives labels.
            required = contract.with_meanings(required, observed)
        try:
            contract.check_labels(required, answers)
            return contract.kept_outputs(
                required if own or self.stated or "answers" in baseline else [], own
            )
        except contract.Breach as error:
            self._breach(error, "outputs" in self.stated)
            return own

    def _answers(self, rows: list[Json], method: str = "") -> list[Json]:
        return as_list(self.endpoint.answer(rows, method).values)

    def _compare(self, baseline: Baseline) -> None:
        """Counts the answers that differ. The controller decides by the deployment's limit."""
        if "problem" in baseline:
            self.comparison["message"] = baseline["problem"]
            self.notes.append(
                "Warning: it was not compared with the serving version: " + baseline["problem"]
            )
        if "answers" not in baseline:
            return
        before, other = (
            baseline["answers"],
            f"version {baseline['version']}" if baseline.get("version") else "the previous version",
        )
        rows, is_generated = (
            baseline.get("rows") or self.rows[: len(before)],
            bool(baseline.get("generated")),
        )
        self.comparison.update({"rows": len(rows), "changed": len(rows), "generated": is_generated})
        has_probabilities, takes_them = PROBABILITIES in self.model.methods, False
        try:
            takes_them = bool(self._answers(rows[:1]))
            now = finite(self._answers(rows))
            probabilities = (
                self._answers(rows, PROBABILITIES)
                if has_probabilities and "probabilities" in baseline
                else []
            )
        except Exception as error:
            message = f"it fails rows that {other} answers: {error}"[:1000]
            # A user who states a contract or a type has chosen to refuse what does not fit it.
            is_chosen = (
                isinstance(error, BadInput)
                and bool(self.stated or self.settings.example.get("types"))
                and bool(self.rows)
            )
            self.comparison.update(
                {
                    "message": message,
                    "fails": not takes_them and not is_chosen or isinstance(error, BadAnswer),
                }
            )
            if not takes_them and not is_generated and not self.verified.schema:
                self.comparison.setdefault("breach", message)
            self.notes.append("Warning: " + message)
            return
        earlier = baseline.get("probabilities", [])
        difference = Difference.between(
            (before, earlier),
            (now, probabilities),
            bool(self.model.classes),
            self.settings.tolerance_percent,
        )
        summary = (
            f"{difference.count} of {len(rows)} answers"
            f"{' to generated rows' if is_generated else ''} differ from those of {other}"
        )
        table = side_by_side(difference.answers, rows, before=before, now=now) or side_by_side(
            difference.probabilities, rows, before=earlier, now=probabilities
        )
        table += difference.details
        self.comparison.update({"changed": difference.count, "message": summary, "table": table})
        self.notes.append(summary + (":" + table if table else "."))
        if has_probabilities and not probabilities:
            self.notes.append(
                f"Warning: probabilities were not compared, because {other} did not report any."
            )
        if not is_generated and (self.is_generated or not self.rows):
            self.rows, self.is_generated = rows, False

    def baseline(self, spec: Json) -> Baseline:
        """This version's answers for the next one: to the rows of that one's example, or else to
        its own."""
        if not isinstance(spec, dict) or not all(isinstance(value, str) for value in spec.values()):
            raise BadInput("the body must be an object of strings")
        has_example = "data" in spec
        rows = (
            self.verified.read(
                {"data": spec["data"], "expectedColumn": spec.get("expectedColumn", "")}
            ).rows
            if has_example
            else self.rows
        )
        if not rows:
            raise BadInput("it has no example")
        if (
            isinstance(self.model.inputs, (Table, Tensors))
            and not self.endpoint.names
            and are_records(rows)
            and "b64" not in rows[0]
        ):
            rows = [list(row.values()) for row in rows]
        answers, probabilities = finite(self._answers(rows)), []
        # A model whose probabilities fail can still be compared by its answers.
        with contextlib.suppress(Exception):
            probabilities = self._answers(rows, PROBABILITIES)
        count, most = (
            len(rows),
            BASELINE_BYTES_BESIDE_EXAMPLE if has_example else BASELINE_BYTES_MAX,
        )
        while count:
            result: Baseline = {
                "version": self.settings.identity.version,
                "answers": answers[:count],
            }
            if probabilities:
                result.update(
                    {"probabilities": probabilities[:count], "classes": self.endpoint.classes}
                )
            if not has_example:
                result.update(
                    {"rows": rows[:count], "generated": "true" if self.is_generated else ""}
                )
            if len(dump_json(result)) <= most:
                return result
            count = count * 3 // 4
        raise BadInput(f"one row with its answer has more than {most} bytes")

    def _find_working_row(self) -> list[Json]:
        """The gateway takes a null answer for a failure, so the test request avoids one."""
        for row in self.rows[:OBSERVED_ROWS_MAX]:
            with contextlib.suppress(Exception):
                finite(self._answers([row]))
                return [row]
        return []

    def example_failure(self) -> str:
        """Why it fails a row that it answered at its start; empty if it does not, or has none."""
        problem = ""
        for _ in range(EXAMPLE_ATTEMPTS if self.working_row else 0):
            try:
                finite(self._answers(self.working_row))
                return ""
            except Exception as error:
                problem = f"{type(error).__name__}: {error}".strip().partition("\n")[0][:200]
        return problem

    def _request(self, rows: list[Json], tensors: list[dict[str, Json]]) -> Json:
        model, row = self.model, rows[0]
        if isinstance(model, Encoder):
            return {
                "model": self.settings.identity.name,
                "input": model.inputs.batches(self.endpoint.adapted(rows))[0].data[0],
            }
        is_matrix = (
            isinstance(model.inputs, Tensors)
            or isinstance(model.inputs, Table)
            and model.inputs.is_numeric
        )
        if (
            is_matrix
            and not isinstance(model, MLflowModel)
            and isinstance(row, list)
            and len(tensors) == 1
            and numpy.ndim(row) + 1 == len(tensors[0]["shape"])
        ):
            return {
                "inputs": [
                    {
                        "name": tensors[0]["name"],
                        "shape": [1, *numpy.shape(row)],
                        "datatype": tensors[0]["datatype"],
                        "data": list(leaves(row)),
                    }
                ]
            }
        return rows

    def _output_metadata(self, rows: list[Json]) -> list[dict[str, Json]]:
        """The tensors with which it answers a row."""
        model, endpoint, outputs = self.model, self.endpoint, {}
        with contextlib.suppress(Exception):
            if isinstance(model, Network):
                outputs = model.run(model.inputs.batches(endpoint.adapted(rows))[0].data)
            else:
                outputs = protocols.by_field(
                    next(iter(model.methods)), endpoint.answer(rows).values, endpoint.fields
                )
                outputs.update(
                    protocols.by_field(
                        PROBABILITIES, endpoint.answer(rows, PROBABILITIES).values, []
                    )
                )
        tensors = [tensor_codec.encode(name, values, False) for name, values in outputs.items()]
        return [
            {
                "name": tensor["name"],
                "datatype": tensor["datatype"],
                "shape": [-1, *tensor["shape"][1:]],
            }
            for tensor in tensors
        ]

    def findings(self) -> Findings:
        model, report = self.model, Report()
        schema, kept = self.verified.schema, self.stated or self.endpoint.contract
        if schema and len(json.dumps(schema)) <= SCHEMA_BYTES_MAX:
            report["schema"] = schema
        if len(dump_json(kept)) > SCHEMA_BYTES_MAX:
            if self.endpoint.is_adapted:
                raise Refusal(
                    f"the contract has more than {SCHEMA_BYTES_MAX} bytes: give a shorter one with"
                    " --contract FILE"
                )
            self.notes.append(
                f"Warning: the contract has more than {SCHEMA_BYTES_MAX} bytes, so it is not"
                " recorded, and the next version is not adapted to it."
            )
        elif kept:
            report["contract"] = kept
        if self.comparison:
            report["comparison"] = self.comparison
        metadata = self.endpoint.metadata()
        rows = self.working_row or ([] if self.stated else self.rows[:1])
        metadata["outputs"] = self._output_metadata(rows) if rows else []
        path = (
            "/v1/embeddings"
            if isinstance(model, Encoder)
            else (
                "/invocations"
                if isinstance(model, MLflowModel)
                else f"/v2/models/{self.settings.identity.name}/infer"
            )
        )
        notes = [f"It runs on {self.settings.versions}.", *self.notes]
        return Findings(
            metadata,
            openapi(self.endpoint),
            report,
            path,
            self._request(rows, metadata["inputs"]) if rows else None,
            notes,
        )
