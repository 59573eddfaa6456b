"""One input of a model: its entry in the Model's schema, and the conversion of a client's value by it."""

from __future__ import annotations

import dataclasses
import datetime
import json
import math
import random
import re
from typing import Any

from .errors import BadInput, Refusal, listed, shown

# By type: its name in messages, and its datatype in Open Inference.
TYPES = {
    "number": ("a number", "FP64"), "integer": ("an integer", "INT64"), "boolean": ("true or false", "BOOL"), "string": ("a string", "BYTES"),
    "datetime": ("a date in ISO 8601", "BYTES"), "image": ("an image", "BYTES"), "any": ("a value", "BYTES"),
}
DATE = re.compile(r"\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[-+]\d\d:?\d\d)?)?")
# More of them are read from the model at each start, and are not listed in the schema.
CATEGORIES_MAX = 200


def is_null(value: Any) -> bool:
    return value is None or isinstance(value, float) and math.isnan(value)


@dataclasses.dataclass
class Column:
    name: str
    # One of TYPES, or empty while it is unknown.
    kind: str = ""
    categories: list[Any] = dataclasses.field(default_factory=list)
    # Whether the model refuses other categories.
    is_closed: bool = False
    is_required: bool = True
    # None leaves it to the model.
    is_nullable: bool | None = None
    allows_fractions: bool = False
    time_zone: str = ""
    # Of one row's value, where that is an array. -1 is any size.
    shape: list[int] = dataclasses.field(default_factory=list)
    # How pixels become numbers.
    image: dict[str, Any] | None = None
    # Whether it reaches code that Keelson cannot look into, so that only an example shows its type.
    is_opaque: bool = False
    # Of NumPy or pandas, where the library insists on one.
    dtype: Any = None
    missing: Any = math.nan
    # The range of generated values.
    span: tuple[float, float] = (0, 5)
    # Why no value can be converted.
    defect: str = ""

    @property
    def is_categorical(self) -> bool:
        return hasattr(self.dtype, "categories")

    def convert(self, value: Any, row: int) -> Any:
        """The result depends on this column and this value alone, and is the same for 2 and 2.0."""
        if self.defect:
            raise BadInput(self.defect)
        if is_null(value):
            if self.is_nullable is False:
                raise BadInput(f"column {shown(self.name)} of row {row + 1} must not be null")
            return self.missing
        if self.shape and isinstance(value, list):
            return [self.convert(item, row) for item in value]
        expected = TYPES[self.kind][0]
        try:
            result = self.typed(value)
        except (ValueError, OverflowError) as error:
            result, expected = None, f"{expected} ({error})"
        if result is not None and self.is_closed and result not in self.categories:
            result, expected = None, "one of " + listed(self.categories)
        if result is None:
            raise BadInput(f"column {shown(self.name)} of row {row + 1} must be {expected}, not {shown(value)}")
        return result

    def typed(self, value: Any) -> Any:
        """None if the value is of another type."""
        is_number = isinstance(value, (int, float))
        if self.kind == "number":
            return float(value) if is_number else None
        if self.kind == "integer" and is_number:
            return int(value) if value % 1 == 0 else value if self.allows_fractions else None
        if self.kind == "integer":
            # A CSV example does not show whether clients write an identifier with quotes.
            return int(value) if self.is_opaque and isinstance(value, str) and re.fullmatch("[1-9][0-9]*", value) else None
        if self.kind == "boolean":
            return bool(value) if is_number and value in (0, 1) else None
        if self.kind == "string":
            return value if isinstance(value, str) else None
        if self.kind == "datetime":
            return self.timestamp(value) if isinstance(value, str) and DATE.fullmatch(value) else None
        return int(value) if isinstance(value, float) and value.is_integer() else value

    def timestamp(self, text: str) -> Any:
        import pandas

        time = pandas.Timestamp(text)
        if not self.time_zone and time.utcoffset() not in (None, datetime.timedelta()):
            raise ValueError("without an offset, since the column has no time zone")
        return time.tz_convert(self.time_zone or None) if time.tzinfo else time.tz_localize(self.time_zone or None)

    def sample(self, source: random.Random) -> Any:
        if self.categories:
            return source.choice(self.categories)
        number = float(f"{source.uniform(*self.span):.4g}")
        fixed = {"string": "text", "boolean": source.random() < 0.5, "datetime": "2024-01-01", "integer": round(number), "any": round(number)}
        return fixed.get(self.kind, number)

    def spec(self) -> dict[str, Any]:
        """As an entry of `schema.inputs`, without the empty fields that the API would drop."""
        is_listed = self.kind != "any" and (self.is_categorical if self.is_opaque else len(self.categories) <= CATEGORIES_MAX)
        fields = {
            "name": self.name, "type": self.kind, "shape": self.shape, "categorical": self.is_categorical, "closed": self.is_closed,
            "categories": [value if isinstance(value, str) else json.dumps(value) for value in self.categories if is_listed],
            "optional": not self.is_required, "allowFractions": self.allows_fractions, "timeZone": self.time_zone, "image": self.image}
        return {**{name: value for name, value in fields.items() if value}, **({} if self.is_nullable is None else {"nullable": self.is_nullable})}

    def with_spec(self, spec: dict[str, Any]) -> Column:
        """What an entry of the schema leaves out stays as the model's file has it."""
        new = dataclasses.replace(
            self, name=spec["name"], kind=spec["type"], shape=spec.get("shape", self.shape), image=spec.get("image"),
            is_closed=self.is_closed or spec.get("closed", False), is_required=self.is_required and not spec.get("optional"),
            is_nullable=spec.get("nullable", self.is_nullable), allows_fractions=spec.get("allowFractions", False), time_zone=spec.get("timeZone", ""))
        if self.kind not in ("", "any", new.kind) and not self.is_opaque and not {self.kind, new.kind} <= {"number", "integer", "boolean"}:
            raise Refusal(f"the schema gives input {shown(new.name)} the type {new.kind}, but the model takes {TYPES[self.kind][0]}")
        if self.is_opaque and not self.is_closed:
            new.categories = [value for value in self.categories if isinstance(value, str) == (new.kind == "string")]
        try:
            new.categories = [text if new.kind == "string" else json.loads(text) for text in spec.get("categories", [])] or new.categories
        except ValueError:
            raise Refusal(f"each category of input {shown(new.name)} in the schema must be {TYPES[new.kind][0]}") from None
        if not new.categories and (new.is_closed or spec.get("categorical")):
            raise Refusal(f"input {shown(new.name)} of the schema is closed or categorical, so it needs its categories")
        if spec.get("categorical") and not self.is_categorical:
            import pandas

            new.dtype, new.defect = pandas.CategoricalDtype(new.categories), ""
        return new
