"""A model as its clients see it: with the inputs and outputs of the deployment's contract."""

from __future__ import annotations

import dataclasses

import numpy

from .answers import Answers
from .columns import OPEN, Column
from .contract import class_label, key, names_of
from .errors import BadAnswer, BadInput, BadRow, listed
from .inputs import SingleValues, tensor_metadata
from .models import PROBABILITIES, Model, Parameters
from .rows import Columns, Rows, as_list, check_names
from .settings import Identity
from .specs import ColumnSpec, Contract, Json
from .tensors import Feed


def checker(spec: ColumnSpec) -> Column:
    """Checks values against an entry of a stated contract. The model's own column checks dates."""
    if spec["type"] == "datetime" or "image" in spec:
        spec = {"name": spec["name"], "type": "any", "nullable": spec.get("nullable", True)}
    return Column("").with_spec(
        {**spec, "categorical": False, "closed": spec.get("closed", False) and "categories" in spec}
    )


class Endpoint:
    """`stated` is the part of the contract that the user has written, which holds for every
    value."""

    def __init__(
        self, model: Model, identity: Identity, contract: Contract, stated: Contract
    ) -> None:
        self.model, self.identity, self.contract = model, identity, contract
        inputs = model.inputs
        # The columns, in the order in which clients send them.
        self.names = names_of(contract) or inputs.names
        self.maps_inputs = self.names != inputs.names
        self._by_position = not inputs.names or isinstance(inputs, SingleValues)
        respelt = {key(name): name for name in inputs.names}
        # By a client's name for a column, the model's name, or None if this version does not take
        # it.
        self._own = {
            name: name if name in inputs.names else respelt.get(key(name)) for name in self.names
        }
        self._input_checks = list(map(checker, stated.get("inputs", [])))
        self._output_checks = [
            dataclasses.replace(checker(spec), checks_shape=True)
            for spec in stated.get("outputs", [])
            if spec["name"] != PROBABILITIES
        ]
        outputs = {spec["name"]: spec for spec in contract.get("outputs", [])}
        self.fields = [name for name in outputs if name not in ("predict", PROBABILITIES)]
        labels = list(map(class_label, model.classes or []))
        wanted = outputs.get(PROBABILITIES, {}).get("categories", labels)
        self._class_order = (
            [labels.index(name) for name in wanted] if labels and wanted != labels else []
        )
        self.classes = [model.classes[index] for index in self._class_order] or model.classes
        self.is_adapted = self.maps_inputs or bool(self._class_order)
        self.passes_through = not self.maps_inputs and not stated

    def column(self, place: str | int) -> Column | None:
        """The column that gives the type of a client's column; None if nothing does."""
        name = self.names[place] if isinstance(place, int) and place < len(self.names) else place
        if isinstance(name, str) and name in self._own:
            place = self.names.index(name) if self._by_position else self._own[name] or ""
        own = self.model.inputs.column(place)
        if own and own.kind not in OPEN:
            return own
        return next(
            (
                check
                for check in self._input_checks
                if check.name == name and check.kind not in OPEN
            ),
            Column("") if place == "" else own,
        )

    def rows_of(self, tensors: Feed) -> Rows:
        if not self.maps_inputs:
            return self.model.inputs.rows_of(tensors)
        (name, array), *others = tensors.items()
        return (
            Columns.of_tensors(tensors)
            if others or name in self.names and array.shape[1:] in ((), (1,))
            else numpy.atleast_1d(array)
        )

    def adapted(self, rows: Rows) -> Rows:
        """Converts a client's rows to the model's names and order."""
        for position, check in enumerate(self._input_checks):
            self._check(rows, position, check)
        if not self.maps_inputs:
            return rows
        if isinstance(rows, numpy.ndarray) and rows.ndim == 2:
            rows = Columns([], list(rows.T))
        if not isinstance(rows, Columns):
            return [self._adapted_row(row, index) for index, row in enumerate(as_list(rows))]
        found = self._adapted_row(dict(zip(rows.names, rows.values)) or rows.values, 0)
        if not found:
            raise BadInput(f"missing column {listed(self.model.inputs.names)}")
        return (
            Columns(list(found), list(found.values()))
            if isinstance(found, dict)
            else Columns([], found)
        )

    def _check(self, rows: Rows, position: int, check: Column) -> None:
        if isinstance(rows, Columns):
            given = dict(
                zip(rows.names or [other.name for other in self._input_checks], rows.values)
            )
            check.convert_all(given.get(check.name, []))
            return
        for index, row in enumerate(as_list(rows)):
            if isinstance(row, dict) and check.name in row:
                check.convert(row[check.name], index)
            elif isinstance(row, list) and len(row) == len(self._input_checks):
                check.convert(row[position], index)

    def _adapted_row(self, row: Json, index: int) -> Json:
        if self._by_position:
            if not isinstance(row, dict) or list(row) in (["b64"], self.model.inputs.names):
                return row
            check_names(row, self.names, self.names, "column", index)
            return [row[name] for name in self.names]
        if not isinstance(row, dict):
            values = row if isinstance(row, list) else [row]
            # Optional columns that were added later come last.
            rest = self.contract["inputs"][len(values) :]
            if len(values) > len(self.names) or not all(spec.get("optional") for spec in rest):
                raise BadRow(
                    index,
                    f" has {len(values)} values, but the model takes the shape [-1,"
                    f" {len(self.names)}]: {listed(self.names)}",
                )
            row = dict(zip(self.names, values))
        return {
            own: value
            for name, value in row.items()
            if (own := self._own.get(name, name)) is not None
        }

    def answer(self, rows: Rows, method: str = "", parameters: Parameters | None = None) -> Answers:
        answers = self.model.answer(self.adapted(rows), method, parameters)
        if method == PROBABILITIES and self._class_order:
            return Answers(numpy.asarray(answers.values)[:, self._class_order])
        for check in self._output_checks if method in ("", "predict") else []:
            try:
                check.convert_all(
                    [
                        answer.get(check.name) if isinstance(answer, dict) else answer
                        for answer in as_list(answers.values)
                    ]
                )
            except BadInput as error:
                raise BadAnswer(f"the model's answer breaks the contract: {error}") from None
        return answers

    def metadata(self) -> dict[str, Json]:
        """The model's page in Open Inference."""
        inputs, version = self.model.inputs.metadata(), self.identity.version
        if self.maps_inputs:
            specs = self.contract["inputs"]
            if len(inputs) == 1 and all(spec["type"] == "number" for spec in specs):
                inputs = [
                    {**inputs[0], "shape": [-1, len(specs)], "parameters": {"columns": self.names}}
                ]
            else:
                inputs = [tensor_metadata(spec, len(specs) == 1) for spec in specs]
        return {
            "name": self.identity.name,
            "versions": [version] if version else [],
            "platform": self.identity.format,
            "inputs": inputs,
            "outputs": [],
            "parameters": {},
        }
