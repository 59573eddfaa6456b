"""Reads from an example the types that neither the model nor the user has stated.

An example can prove a type wrong, but never right. So digits in a CSV file become numbers only if
the model fails the example with them as text. If it passes both ways, the client's type is kept.
"""

from __future__ import annotations

import dataclasses
import itertools
import time
from collections.abc import Callable, Iterator

from .columns import CATEGORIES_MAX, DATE, Kind, is_null, label
from .comparison import TOLERANCE, conflict, differing
from .errors import Refusal, listed, shown, type_flag
from .example_file import Example
from .inputs import Argument, Inputs
from .objects import Objects, Undeclared
from .rows import are_records, names_in
from .specs import ColumnSpec, Json, Schema
from .tables import Table
from .tensors import Tensors

SECONDS_MAX = 30
# With more readings than this, only all columns of a kind are repaired, and no single one.
READINGS_MAX = 300
# Gives the answers to the example under a schema, or None if the example proves that schema wrong.
Trial = Callable[[Schema], "list[Json] | None"]


@dataclasses.dataclass
class Readings:
    """The ways in which one column of an example can be read."""

    written: ColumnSpec
    # What the file writes in the same way: text for digits, and a datetime for a date.
    rival: ColumnSpec | None = None
    # What saving the file may have lost. These count only if the model fails the written type.
    lost: list[ColumnSpec] = dataclasses.field(default_factory=list)

    @property
    def others(self) -> list[ColumnSpec]:
        return [self.rival, *self.lost] if self.rival else self.lost

    @property
    def as_sent(self) -> ColumnSpec:
        kind = {"integer": "integerOrString", "number": "any"}.get(self.written["type"])
        return {**self.written, "type": kind, "allowFractions": False} if kind else self.written


def flatten(values: list[Json]) -> tuple[list[Json], list[int]]:
    """The innermost values without nulls, and a shape with as many dimensions as the values
    have."""
    values = [value for value in values if not is_null(value)]
    if not values or not all(isinstance(value, list) for value in values):
        return values, []
    inner, shape = flatten([item for value in values for item in value])
    return inner, [-1, *shape]


def datetimes(name: str, texts: list[str]) -> list[ColumnSpec]:
    """An offset does not name a time zone, so a column with one refuses other offsets."""
    dates = list(map(DATE.fullmatch, texts))
    zones = {(date[1] or "").replace("Z", "UTC").replace("+00:00", "UTC") for date in dates if date}
    if not all(dates) or len(zones) != 1:
        return []
    # pandas used to write a Z after times without a zone.
    return [
        {"name": name, "type": "datetime", "timeZone": zone, "closed": zone not in ("", "UTC")}
        for zone in [*zones, *[""] * ("UTC" in zones)]
    ]


def readings_of(
    name: str,
    values: list[Json],
    is_csv: bool,
    argument: Argument,
    known: list[Json],
    takes_polars: bool,
) -> Readings:
    """`known` are the categories that a later step of a pipeline has seen in the column."""
    present, shape = flatten(values)
    types = set(map(type, present))

    def spec(kind: str) -> ColumnSpec:
        return {
            "name": name,
            "type": kind,
            "shape": shape,
            "allowFractions": kind == "integer" and argument is not Argument.ARRAY,
        }

    found = Readings(spec("any"))
    if not types and argument is not Argument.LIST:
        found = Readings(
            spec("number" if argument is Argument.ARRAY else "any"), lost=[spec("string")]
        )
    elif types == {bool}:
        found = Readings(spec("boolean"), lost=[spec("string")] * is_csv)
    elif types and types <= {int, float}:
        # pandas reads integers with gaps as floats.
        is_float = (
            float in types
            or argument is Argument.ARRAY
            or argument is Argument.FRAME
            and not takes_polars
            and any(map(is_null, values))
        )
        found = Readings(spec("number" if is_float else "integer"))
        if not any(value % 1 for value in present):
            found.lost.append(spec("integer" if is_float else "number"))
        if is_csv and types == {int} and argument is not Argument.ARRAY:
            found.rival = spec("string")
        elif is_csv:
            found.lost.append(spec("string"))
    elif types == {str}:
        found = Readings(
            spec("string"),
            lost=datetimes(name, present) if argument is Argument.FRAME and not shape else [],
        )
        found.rival = found.lost.pop(0) if found.lost and is_csv else None
    if argument is Argument.FRAME and types in ({str}, {int}) and not shape:
        is_known = set(present) <= set(known)
        if len(categories := known if is_known else sorted(set(present))) <= CATEGORIES_MAX:
            found.lost.append(
                {
                    "name": name,
                    "type": "string" if str in types else "integer",
                    "categorical": True,
                    "closed": not is_known,
                    "categories": list(map(label, categories)),
                }
            )
    return found


def columns_of(inputs: Inputs, rows: list[Json]) -> tuple[str, dict[str, list[Json]]]:
    """The layout of the rows, and the values of each input."""
    if are_records(rows):
        names = names_in(rows)
        first = (
            [name for name in inputs.hints if name in names]
            if isinstance(inputs, Undeclared)
            else inputs.names
            if isinstance(inputs, Objects)
            else []
        )
        return "Records", {
            name: [row.get(name) for row in rows] for name in inputs.fixed_names or first + names
        }
    lines = [row if isinstance(row, list) else [row] for row in rows]
    is_mixed = (
        isinstance(inputs, Undeclared)
        and lines == rows
        and len(set(map(len, lines))) == 1
        and len({isinstance(value, str) for line in lines for value in line if not is_null(value)})
        == 2
    )
    if is_mixed or isinstance(inputs, Table) or inputs.argument is Argument.FRAME:
        return "Lists", dict(
            zip(inputs.fixed_names or map(str, range(len(lines[0]))), map(list, zip(*lines)))
        )
    return "Values", {"input": rows}


def flag_for(spec: ColumnSpec) -> str:
    if "categorical" in spec:
        return f"--schema FILE, with {shown(spec['name'])} as categorical"
    zone = spec.get("timeZone")
    return type_flag(spec["name"], spec["type"] + (":" + zone if zone else ""))


def refuse_rivals(schemas: list[Schema], base: Schema) -> None:
    """If repairing either of two columns passes the example, that does not show which is right."""
    rivals: dict[str, ColumnSpec] = {}
    for written, *specs in zip(base["inputs"], *(schema["inputs"] for schema in schemas)):
        if written in specs and (repaired := [spec for spec in specs if spec != written]):
            rivals[written["name"]] = repaired[0]
    if len(rivals) > 1:
        raise Refusal(
            f"the model passes the example if any one of the columns {listed(rivals)} has another"
            " type than the file shows. State the types that they had in training (the Model's"
            f" spec.example.types): {' or '.join(map(flag_for, rivals.values()))}"
        )


class ExampleTypes:
    def __init__(self, inputs: Inputs, example: Example, stated: list[ColumnSpec]) -> None:
        self.inputs = inputs
        self.layout, values = columns_of(inputs, example.rows)
        argument = inputs.argument
        if argument is Argument.UNKNOWN:
            argument = Argument.FRAME if self.layout == "Records" else Argument.ARRAY
        given = {spec["name"]: spec for spec in stated}
        self.columns: list[Readings] = []
        # The columns whose types come from the example's values.
        self.open_names: list[str] = []
        for index, (name, cells) in enumerate(values.items()):
            own = (
                None
                if isinstance(inputs, Undeclared)
                else inputs.column(name if isinstance(inputs, Objects) else index)
            )
            is_assumed = (
                own is not None
                and own.is_opaque
                and own.kind is Kind.NUMBER
                and argument is Argument.ARRAY
            )
            if (
                name in given
                and not isinstance(inputs, Tensors)
                and (own is None or own.is_opaque or own.defect or own.kind is Kind.UNKNOWN)
            ):
                self.columns.append(Readings(given[name]))
            elif own and own.kind is not Kind.UNKNOWN and not is_assumed:
                if name in given and own.kind is not Kind.STRING:
                    # This refuses a type that contradicts the model's.
                    own.with_spec({"name": name, "type": given[name]["type"]})
                self.columns.append(Readings({**own.spec(), "name": name}))
            else:
                hint = inputs.hints.get(name) if isinstance(inputs, Undeclared) else own
                self.columns.append(
                    readings_of(
                        name,
                        cells,
                        example.is_csv,
                        argument,
                        hint.categories if hint else [],
                        inputs.takes_polars,
                    )
                )
                self.open_names.append(name)

    @property
    def written(self) -> Schema:
        return {"layout": self.layout, "inputs": [column.written for column in self.columns]}

    def _with(self, schema: Schema, changes: list[ColumnSpec]) -> Schema:
        by_name = {spec["name"]: spec for spec in changes if spec["name"] in self.open_names}
        return {**schema, "inputs": [by_name.get(spec["name"], spec) for spec in schema["inputs"]]}

    def _repairs(self, base: Schema) -> Iterator[list[Schema]]:
        """The rules for a model that fails its example as written, in their order. Each gives the
        schemas that it allows; docs/reference/PYTHON-MODELS.md states them."""
        others = [(column, spec) for column in self.columns for spec in column.others]
        dates = [spec for _, spec in reversed(others) if spec["type"] == "datetime"]
        dated = [self._with(base, dates)] if dates else []
        if self.inputs.argument is Argument.UNKNOWN:
            if [(spec["type"], spec.get("shape") or []) for spec in base["inputs"]] == [
                ("string", [])
            ]:
                yield [{**base, "argument": "List"}]
                yield [{**base, "argument": "Series"}]
            numbers = [spec for _, spec in others if spec["type"] == "number"]
            yield [{**self._with(base, numbers), "argument": "Array"}]
        yield dated
        alike: dict[tuple[str, str], list[ColumnSpec]] = {}
        for column, spec in others:
            if "categorical" in spec:
                alike.setdefault((column.written["type"], "category"), []).append(spec)
            loss = (
                ("", "category")
                if "categorical" in spec
                else (column.written["type"], spec["type"])
            )
            alike.setdefault(loss, []).append(spec)
        for start in [base, *dated] if len(others) <= READINGS_MAX else []:
            yield [self._with(start, [spec]) for _, spec in others]
        for loss in sorted(alike, key=lambda loss: loss != ("string", "category")):
            for start in [base, *dated]:
                yield [self._with(start, alike[loss])]

    def settle(
        self, trial: Trial, agreed: list[ColumnSpec], earlier: list[ColumnSpec]
    ) -> Schema | None:
        """Returns None if the model fails the example.

        `agreed` are the types that the contract fixes, and `earlier` all those of the serving version.
        """
        deadline = time.monotonic() + SECONDS_MAX
        base = self._with(self.written, agreed)
        tried: list[Schema] = []
        for rule in itertools.chain(
            [[base], [self.written], [self._with(base, earlier)]], self._repairs(base)
        ):
            passed: list[tuple[Schema, list[Json]]] = []
            for schema in rule:
                if schema not in tried and (not tried or time.monotonic() < deadline):
                    tried.append(schema)
                    if (answers := trial(schema)) is not None:
                        passed.append((schema, answers))
            if passed:
                refuse_rivals([schema for schema, _ in passed], base)
                return self._without_guesses(*passed[0], trial, agreed, earlier)
        return None

    def _without_guesses(
        self,
        schema: Schema,
        answers: list[Json],
        trial: Trial,
        agreed: list[ColumnSpec],
        earlier: list[ColumnSpec],
    ) -> Schema:
        deadline, flags = time.monotonic() + SECONDS_MAX, {}
        served = {(spec["name"], spec["type"]) for spec in earlier}
        for column, chosen in zip(self.columns, schema["inputs"]):
            other = column.rival if chosen == column.written else column.written
            if other is None or chosen in agreed or schema.get("argument"):
                continue
            if time.monotonic() < deadline:
                found = trial(self._with(schema, [other]))
            else:
                found = answers if chosen == column.written else None
            if found is None:
                continue
            name = chosen["name"]
            # A random model also gives other answers under the same schema.
            if not differing(answers, found, TOLERANCE) or differing(
                answers, trial(schema) or [], TOLERANCE
            ):
                schema = self._with(schema, [column.as_sent if column.rival else column.written])
            elif conflict(answers, found) and (name, chosen["type"]) not in served:
                flags[name] = (
                    f"{type_flag(name, chosen['type'])} or {type_flag(name, other['type'])}"
                )
        if flags:
            raise Refusal(
                f"column {listed(flags)} of the example can be read in two ways that give different"
                " answers. State the type that it had in training (the Model's"
                f" spec.example.types): {'; '.join(flags.values())}"
            )
        return schema

    @property
    def advice(self) -> str:
        """What to add to the message of a failed example."""
        columns = [column for column in self.columns if column.others]
        flags = [
            flag_for(column.others[0])
            for column in columns
            if "categorical" not in column.others[0]
        ]
        if not self.open_names:
            return ""
        names = [column.written["name"] for column in columns] or self.open_names
        return (
            f"\nThe example does not record the type or time zone of column {listed(names)}. If one"
            f" had another in training, add {', '.join(flags[:10]) or '--type COLUMN=TYPE'} or"
            " --type COLUMN=datetime:ZONE, or give the example as Parquet."
        )
