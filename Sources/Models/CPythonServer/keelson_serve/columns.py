"""One input of a model: its entry in the schema, and the conversion of a client's values by it."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import enum
import json
import math
import random
import re
from typing import cast

import numpy

from .errors import BadInput, BadRow, Refusal, listed, shown, type_flag
from .rows import Values, as_list
from .specs import ColumnSpec, Foreign, Json


class Kind(enum.Enum):
    UNKNOWN = ""
    ANY = "any"
    BOOLEAN = "boolean"
    DATETIME = "datetime"
    IMAGE = "image"
    INTEGER = "integer"
    INTEGER_OR_STRING = "integerOrString"
    NUMBER = "number"
    STRING = "string"


NUMERIC = (Kind.NUMBER, Kind.INTEGER, Kind.BOOLEAN)
# In these columns, the client decides whether a value is a number or text.
OPEN = (Kind.UNKNOWN, Kind.ANY, Kind.INTEGER_OR_STRING)
NOUNS = {
    Kind.NUMBER: "a number",
    Kind.INTEGER: "an integer",
    Kind.BOOLEAN: "true or false",
    Kind.STRING: "a string",
    Kind.DATETIME: "a date in ISO 8601",
    Kind.IMAGE: "an image",
    Kind.INTEGER_OR_STRING: "a number or a string",
    Kind.ANY: "a value",
}
# Values of these types need no conversion.
NATIVE: dict[Kind, set[type]] = {
    Kind.INTEGER: {int},
    Kind.BOOLEAN: {bool},
    Kind.STRING: {str},
    Kind.INTEGER_OR_STRING: {int, str},
    Kind.ANY: {int, str, bool},
}
DATE = re.compile(r"\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[-+]\d\d:?\d\d)?)?")
DTYPES = {
    Kind.INTEGER: "(u?int|U?Int)(8|16|32|64)",
    Kind.NUMBER: "float16|[fF]loat(32|64)",
    Kind.BOOLEAN: "boolean",
    Kind.DATETIME: "date|datetime",
}
# More of them are read from the model at each start, and are not listed in the schema.
CATEGORIES_MAX = 200


def is_null(value: object) -> bool:
    return value is None or isinstance(value, float) and math.isnan(value)


def has_shape(value: Json, shape: list[int]) -> bool:
    """A null fits any shape, and the innermost values may be lists themselves."""
    if not shape or is_null(value):
        return True
    return (
        isinstance(value, list)
        and shape[0] in (-1, len(value))
        and (len(shape) == 1 or all(has_shape(item, shape[1:]) for item in value))
    )


def label(value: Json) -> str:
    """A category or a class, as a schema lists it."""
    return value if isinstance(value, str) else json.dumps(value)


@dataclasses.dataclass
class Column:
    name: str
    kind: Kind = Kind.UNKNOWN
    categories: list[Json] = dataclasses.field(default_factory=list)
    # Whether other categories are refused, or for a datetime, other offsets from UTC.
    is_closed: bool = False
    is_required: bool = True
    # None leaves it to the model.
    is_nullable: bool | None = None
    allows_fractions: bool = False
    # Whether "7" is read as 7. A CSV example does not show whether clients write the quotes.
    allows_quotes: bool = False
    time_zone: str = ""
    # The shape of one row's value, where that is an array. -1 is any size.
    shape: list[int] = dataclasses.field(default_factory=list)
    # Whether a value must have that shape. An example's shape only shows what is possible.
    checks_shape: bool = False
    # How pixels become numbers.
    image: dict[str, Json] | None = None
    # Whether it reaches the user's own code, whose types the model's file does not record.
    is_opaque: bool = False
    dtype: str = ""
    # The CategoricalDtype of pandas, if the model needs one.
    categorical: Foreign = None
    # What the model gets for a null.
    missing: object = math.nan
    # The range of generated values.
    span: tuple[float, float] = (0, 5)
    # The spellings of a missing value, such as NA, that the example has as text.
    null_texts: frozenset[str] = frozenset()
    # Why no value can be converted.
    defect: str = ""

    def convert_all(self, values: Values) -> Values:
        """Equals `convert` on each value, but checks a column that needs no conversion as a
        whole."""
        if not self.defect and not self.shape:
            is_vector = (
                isinstance(values, numpy.ndarray)
                and values.dtype.kind in "fiu"
                and values.ndim == 1
            )
            if (
                self.kind is Kind.NUMBER
                and not self.is_closed
                and (is_vector or set(map(type, values)) <= {int, float})
            ):
                # `convert` names the row of an integer that is too large.
                with contextlib.suppress(OverflowError):
                    numbers = numpy.array(values, dtype=float)
                    if not numpy.isnan(numbers).any():
                        return numbers
            values = as_list(values)
            types = set(map(type, values))
            if types <= NATIVE.get(self.kind, set()) and (
                not self.is_closed or set(values) <= set(self.categories)
            ):
                return values
            if types <= {str, type(None)}:
                known: dict[str, object] = {}
                return [
                    (
                        known[text]
                        if text in known
                        else known.setdefault(text, self.convert(text, row))
                    )
                    for row, text in enumerate(values)
                ]
        return [self.convert(value, row) for row, value in enumerate(as_list(values))]

    def convert(self, value: Json, row: int) -> object:
        """The result depends on this column and this value alone."""
        if self.defect:
            raise BadInput(self.defect)
        if is_null(value):
            if self.is_nullable is False:
                raise BadRow(row, " must not be null", self.name)
            return self.missing
        if self.checks_shape and not has_shape(value, self.shape):
            raise BadRow(
                row, f" must be a list of the shape {self.shape}, not {shown(value)}", self.name
            )
        return self._converted(value, row)

    def _converted(self, value: Json, row: int) -> object:
        if self.shape and isinstance(value, list):
            return [
                self.convert(item, row) if is_null(item) else self._converted(item, row)
                for item in value
            ]
        try:
            result = self._typed(value)
        except (ValueError, OverflowError) as error:
            raise BadRow(row, f" cannot be {shown(value)}: {error}", self.name) from None
        if result is None:
            raise BadRow(row, f" must be {NOUNS[self.kind]}, not {shown(value)}", self.name)
        if self.is_closed and self.categories and result not in self.categories:
            raise BadRow(
                row, f" must be one of {listed(self.categories)}, not {shown(value)}", self.name
            )
        return result

    def _typed(self, value: object) -> object:
        """Returns None if the value is of another type."""
        kind = self.kind
        if isinstance(value, (int, float)):
            if kind is Kind.NUMBER:
                return float(value)
            if kind is Kind.BOOLEAN and value in (0, 1):
                return bool(value)
            if kind is Kind.INTEGER and value % 1 == 0:
                return int(value)
            if kind is Kind.INTEGER_OR_STRING or self.allows_fractions:
                return int(value) if isinstance(value, float) and value.is_integer() else value
        elif isinstance(value, str):
            if kind in (Kind.STRING, Kind.INTEGER_OR_STRING):
                return value
            if kind is Kind.DATETIME and DATE.fullmatch(value):
                return self.parse_time(value)
            if self.allows_quotes and re.fullmatch("[1-9][0-9]*", value):
                return int(value)
        return value if kind in (Kind.ANY, Kind.UNKNOWN, Kind.IMAGE) else None

    def parse_time(self, text: str) -> object:
        if self.dtype == "date":
            return datetime.date.fromisoformat(text)
        if self.dtype == "datetime":
            return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))
        import pandas

        time, zone = pandas.Timestamp(text), self.time_zone or None
        if time.tzinfo is None:
            local = time.tz_localize(zone, ambiguous="NaT", nonexistent="NaT")
            if local is pandas.NaT:
                raise ValueError(f"clocks in {zone} change at that time, so it needs an offset")
            return local
        local = time.tz_convert(zone)
        if (self.is_closed or not zone) and time.utcoffset() != (
            local.utcoffset() or datetime.timedelta()
        ):
            known = f"only the offset {zone}" if zone else "no time zone"
            raise ValueError(
                f"the column has {known}. To convert other offsets, serve the model with"
                f" {type_flag(self.name, 'datetime:ZONE')}"
            )
        return local

    def set_span(self, thresholds: list[float]) -> None:
        if finite := [value for value in thresholds if abs(value) < 1e30]:
            margin = (max(finite) - min(finite)) / 4 or 0.5
            self.span = (min(finite) - margin, max(finite) + margin)

    def set_categories(self, categories: list[Json], is_closed: bool) -> None:
        self.categories = [
            value for value in categories if isinstance(value, (str, int, float)) and value == value
        ]
        types = {type(value) for value in self.categories}
        self.kind = (
            Kind.STRING
            if types == {str}
            else (
                Kind.BOOLEAN
                if types == {bool}
                else Kind.NUMBER
                if types and str not in types
                else Kind.ANY
            )
        )
        if types == {int}:
            self.kind = Kind.INTEGER
        self.is_closed = is_closed and bool(types)
        if any(value is None for value in categories):
            self.missing = None

    def sample(self, source: random.Random) -> Json:
        if self.categories:
            return source.choice(self.categories)
        number = float(f"{source.uniform(*self.span):.4g}")
        others = {
            Kind.STRING: "text",
            Kind.BOOLEAN: source.random() < 0.5,
            Kind.DATETIME: "2024-01-01",
            Kind.NUMBER: number,
        }
        return others.get(self.kind, round(number))

    def spec(self) -> ColumnSpec:
        """Leaves out the empty fields, which the API would drop."""
        is_categorical = self.categorical is not None
        is_listed = self.kind not in OPEN and (
            is_categorical or self.is_closed
            if self.is_opaque
            else len(self.categories) <= CATEGORIES_MAX
        )
        fields = {
            "name": self.name,
            "type": self.kind.value,
            "shape": self.shape,
            "categorical": is_categorical,
            "closed": self.is_closed,
            "categories": list(map(label, self.categories)) if is_listed else [],
            "optional": not self.is_required,
            "allowFractions": self.allows_fractions,
            "timeZone": self.time_zone,
            "image": self.image,
            "dtype": self.dtype,
        }
        spec = cast(ColumnSpec, {name: value for name, value in fields.items() if value})
        if self.is_nullable is not None:
            spec["nullable"] = self.is_nullable
        return spec

    def with_spec(self, spec: ColumnSpec) -> Column:
        """What the entry leaves out stays as the model's file has it."""
        kind, name = Kind(spec["type"]), shown(spec["name"])
        if kind is Kind.ANY and self.kind is not Kind.UNKNOWN and not self.is_opaque:
            kind = self.kind
        if (
            self.kind not in (*OPEN, kind)
            and not self.is_opaque
            and not {self.kind, kind} <= set(NUMERIC)
        ):
            raise Refusal(
                f"input {name} is given the type {kind.value}, but the model takes"
                f" {NOUNS[self.kind]}"
            )
        new = dataclasses.replace(
            self,
            name=spec["name"],
            kind=kind,
            shape=spec.get("shape", self.shape),
            checks_shape=self.checks_shape and spec.get("shape", self.shape) == self.shape,
            image=spec.get("image"),
            dtype=spec.get("dtype", ""),
            is_closed=self.is_closed or spec.get("closed", False),
            is_required=self.is_required and not spec.get("optional"),
            is_nullable=spec.get("nullable", self.is_nullable),
            allows_fractions=spec.get("allowFractions", False),
            time_zone=spec.get("timeZone", ""),
        )
        if new.dtype and not re.fullmatch(DTYPES.get(kind, ""), new.dtype):
            raise Refusal(
                f"input {name} of the type {kind.value} cannot have the dtype {shown(new.dtype)}"
            )
        try:
            if new.time_zone:
                new.parse_time("2024-01-01")
        except (KeyError, ValueError):
            raise Refusal(
                f"input {name} has the unknown time zone {shown(new.time_zone)}; expected one like"
                " Europe/Berlin"
            ) from None
        if self.is_opaque and not self.is_closed:
            new.categories = [
                value
                for value in self.categories
                if kind is not Kind.DATETIME and isinstance(value, str) == (kind is Kind.STRING)
            ]
        try:
            new.categories = [
                text if kind is Kind.STRING else json.loads(text)
                for text in spec.get("categories", [])
            ] or new.categories
        except ValueError:
            raise Refusal(
                f"each category of input {name} in the schema must be {NOUNS[kind]}"
            ) from None
        if (
            not new.categories
            and kind is not Kind.DATETIME
            and (new.is_closed or spec.get("categorical"))
        ):
            raise Refusal(
                f"input {name} of the schema is closed or categorical, so it needs its categories"
            )
        if spec.get("categorical") and self.categorical is None:
            import pandas

            new.categorical, new.defect = pandas.CategoricalDtype(new.categories), ""
        return new
