"""Compares two lists of answers, and shows where they differ."""

from __future__ import annotations

import dataclasses
import itertools
import json
import math
import unicodedata

from .answers import leaves
from .columns import is_null
from .specs import Json

TOLERANCE = 1e-5
# A library adds float32 numbers in another order for another number of rows.
BATCH_TOLERANCE = 1e-3
# How far a new version may move a number, in percent of its value, and a probability, in points.
NUMBER_PERCENT, PROBABILITY_POINTS = 1, 25


def magnitudes(answers: list[Json]) -> list[float]:
    return sorted(
        abs(value)
        for value in leaves(answers)
        if isinstance(value, (int, float)) and math.isfinite(value)
    ) or [0]


def agree(left: Json, right: Json, relative: float, absolute: float) -> bool:
    """Integers are labels or counts, and must be equal."""
    if isinstance(left, dict) and isinstance(right, dict):
        return all(agree(left[name], right.get(name), relative, absolute) for name in left)
    if isinstance(left, (list, dict)) or isinstance(right, (list, dict)):
        first, second = (
            (
                side
                if isinstance(side, list)
                else list(side.values())
                if isinstance(side, dict)
                else [side]
            )
            for side in (left, right)
        )
        return len(first) == len(second) and all(
            agree(one, other, relative, absolute) for one, other in zip(first, second)
        )
    if left == right or is_null(left) and is_null(right):
        return True
    if isinstance(right, float) and isinstance(left, (int, float)):
        return abs(left - right) <= absolute + relative * abs(left)
    return isinstance(right, str) and unicodedata.normalize("NFC", str(left)) == right


def differing(
    before: list[Json], now: list[Json], relative: float, absolute: float | None = None
) -> list[int]:
    """The rows that differ.

    By default, a number near zero may have the rounding error of a typical one.
    """
    if absolute is None:
        numbers = magnitudes(before)
        absolute = min(relative, BATCH_TOLERANCE) * numbers[len(numbers) // 2] + 1e-9
    return [
        index
        for index, (left, right) in enumerate(zip(before, now))
        if not agree(left, right, relative, absolute)
    ]


def not_reproduced(expected: list[Json], found: list[Json]) -> list[int]:
    """Expected answers may be missing, or rounded by at most 1 % of the largest."""
    numbers = magnitudes(expected)
    digits = next(
        (count for count in range(9) if all(round(value, count) == value for value in numbers)), 9
    )
    slack = (
        TOLERANCE * numbers[len(numbers) // 2] + 1e-9 + min(0.5 * 10.0**-digits, numbers[-1] / 100)
    )
    return [
        index
        for index in differing(expected, found, TOLERANCE, slack)
        if expected[index] is not None
    ]


def changed(before: list[Json], now: list[Json], tolerance: float) -> list[int]:
    """Compares two versions. Each field of a record has its own scale."""
    if all(isinstance(answer, dict) for answer in before + now):
        fields = {name for answer in before for name in answer}
        return sorted(
            {
                index
                for name in fields
                for index in changed(
                    [row.get(name) for row in before], [row.get(name) for row in now], tolerance
                )
            }
        )
    numbers = magnitudes(before)
    return differing(before, now, tolerance, min(tolerance, TOLERANCE) * numbers[len(numbers) // 2])


@dataclasses.dataclass
class Difference:
    """The rows in which a new version differs from the serving one."""

    answers: list[int]
    # Those in which only a probability has moved.
    probabilities: list[int]
    # Lines that count the two apart, and name the tolerance.
    details: str = ""

    @property
    def count(self) -> int:
        return len(self.answers) + len(self.probabilities)

    @classmethod
    def between(
        cls,
        old: tuple[list[Json], list[Json]],
        new: tuple[list[Json], list[Json]],
        has_classes: bool,
        percent: float | None,
    ) -> Difference:
        """Each version has its answers and any probabilities. `percent` is a stated tolerance."""
        (before, earlier), (now, shares) = old, new
        relative, points = (
            (NUMBER_PERCENT, PROBABILITY_POINTS) if percent is None else [percent] * 2
        )
        # A booster's answers are its probabilities, and a class that is a float is still a label.
        last = [row[-1] for row in shares if isinstance(row, list)]
        if shares and not has_classes and now in (shares, last):
            answers = changed(winners(earlier), winners(shares), 0) if percent is None else []
        else:
            answers = changed(before, now, 0 if has_classes else relative / 100)
        found = cls(answers, sorted(set(differing(earlier, shares, 0, points / 100)) - {*answers}))
        if shares and found.count:
            found.details = (
                f"\nLabels that changed: {len(answers)}. Other rows with a probability that moved"
                f" by more than {points:g} points: {len(found.probabilities)}."
            )
        if found.probabilities or answers and float in map(type, leaves(now)):
            found.details += (
                f"\nThe tolerance is {points if shares else relative:g}%; --tolerance"
                " (spec.rollout.tolerancePercent) sets it."
            )
        return found


def winners(probabilities: list[Json]) -> list[Json]:
    """The most probable class of each row. A single number is that of the second class."""
    return [
        row > 0.5
        if isinstance(row, float)
        else row.index(max(row))
        if isinstance(row, list) and set(map(type, row)) == {float}
        else None
        for row in probabilities
    ]


def conflict(one: list[Json], other: list[Json]) -> bool:
    """Whether two readings of a column give different answers that could both be meant.

    Python repeats or joins text where the code multiplies or adds, which does not count.
    """

    def is_arithmetic(left: Json, right: Json) -> bool:
        return (
            isinstance(left, (int, float))
            and isinstance(right, str)
            and not right.strip("0123456789.-")
        )

    for index in [] if one == other else differing(one, other, TOLERANCE):
        pairs = itertools.zip_longest(leaves(one[index]), leaves(other[index]))
        if not all(
            agree(left, right, TOLERANCE, 0) or is_arithmetic(left, right) for left, right in pairs
        ):
            return True
    return False


def brief(value: Json, width: int = 60) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= width else text[: width - 3] + "..."


def side_by_side(indices: list[int], rows: list[Json], **answers: list[Json]) -> str:
    table = [["ROW", *map(str.upper, answers), "INPUT"]]
    table += [
        [
            str(index + 1),
            *(brief(values[index], 30) for values in answers.values()),
            brief(rows[index]),
        ]
        for index in indices[:5]
    ]
    widths = [max(map(len, column)) for column in zip(*table)]
    return (
        "".join("\n  " + "  ".join(map(str.ljust, line, widths)).rstrip() for line in table)
        if indices
        else ""
    )
