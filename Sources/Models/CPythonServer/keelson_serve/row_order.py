"""Gives each row its own answer when the user's code sorts its rows.

A batch is repeated with its rows rearranged. If the answers do not move with the rows, they are
matched by their pandas index or by the columns that they repeat, or the rows are predicted singly.
"""

from __future__ import annotations

import collections
import dataclasses
import math
import random
import re
from collections.abc import Callable, Sequence
from typing import Optional

import numpy

from .answers import Answers
from .columns import DATE
from .comparison import TOLERANCE, changed
from .errors import BadAnswer
from .rows import Columns, Rows, are_records, as_list, select
from .specs import Json

# How many batches in which a column varies must be in order before the code is taken not to sort by
# that column.
CHECKS = 3
# A row with more values counts as one column.
COLUMNS_MAX = 100
SINGLE_ROWS_MAX = 1_000
# How many repeated answers show which fields are random, and by how much.
NOISE_SAMPLES = 24
# How often a batch is repeated before it is refused, to tell random answers from sorted ones.
RANDOM_CHECKS = 20
# Answers the rows at some positions, or all. It gives the answers as they were returned, and also
# by their pandas index if that has another order.
Predict = Callable[[Optional[Sequence[int]]], tuple[Answers, Optional[Answers]]]
Fields = dict[tuple[object, ...], list[Json]]


def are_equal(left: list[Json], right: list[Json]) -> bool:
    return left == right or not changed(left, right, TOLERANCE)


def is_number(value: Json) -> bool:
    return isinstance(value, (int, float)) and math.isfinite(value)


def rank(value: Json) -> tuple[str, float]:
    return ("", value) if is_number(value) else (repr(value), 0)


def ranked(values: list[Json]) -> list[Json]:
    return sorted(values, key=rank)


def fields_of(answers: list[Json], path: tuple[object, ...] = ()) -> Fields:
    """Splits records, and lists of one length, into columns."""
    kinds, parts = set(map(type, answers)) - {type(None)}, Fields()
    if kinds == {dict}:
        for name in {name: None for answer in answers for name in answer or {}}:
            parts.update(fields_of([(answer or {}).get(name) for answer in answers], (*path, name)))
    elif kinds == {list} and None not in answers and len(set(map(len, answers))) == 1:
        for index, values in enumerate(zip(*answers)):
            parts.update(fields_of(list(values), (*path, index)))
    return parts or {path: answers}


def distances(left: list[Json], right: list[Json]) -> list[float]:
    """Infinite where two values differ and are not both numbers."""
    return [
        abs(one - other)
        if is_number(one) and is_number(other)
        else (0 if repr(one) == repr(other) else math.inf)
        for one, other in zip(left, right)
    ]


def may_have_moved(left: Fields, right: Fields) -> bool:
    """Whether some field agrees much better once its values are sorted."""
    return any(
        sum(distances(left[name], right[name]))
        > 2 * sum(distances(ranked(left[name]), ranked(right[name])))
        for name in left.keys() & right.keys()
    )


class Repeatable:
    """Compares other answers with a batch's, by the fields that repeat when the batch does.

    A random number counts within its noise, and any other random value does not count.
    """

    def __init__(self, answers: list[Json], repeat: Callable[[], list[Json]]) -> None:
        self.fields = fields_of(answers)
        # By field that does not repeat exactly, the largest difference.
        self.noise: dict[tuple[object, ...], float] = {}
        repeats = 0
        while True:
            again, repeats, is_shuffled = fields_of(repeat()), repeats + 1, False
            for name, values in self.fields.items():
                other = again.get(name, [None] * len(values))
                if name in self.noise or not are_equal(ranked(values), ranked(other)):
                    self.noise[name] = max(self.noise.get(name, 0), *distances(values, other))
                elif not are_equal(values, other):
                    is_shuffled = True
            # Random labels can look like the same ones in another order.
            if repeats * len(answers) >= NOISE_SAMPLES and (not is_shuffled or repeats > 8):
                break
            if not self.noise and not is_shuffled and repeats > 1:
                break

    def ignore_changes(self, others: list[list[Json]]) -> bool:
        """Leaves out the fields that have other values in a rearranged batch: they are rarely
        random, or depend on the rows before. Returns whether there are any."""
        names = {
            name
            for other in map(fields_of, others)
            for name, values in self.fields.items()
            if name not in self.noise and not are_equal(ranked(values), ranked(other.get(name, [])))
        }
        self.noise.update(dict.fromkeys(names, math.inf))
        return bool(names)

    def agrees(self, answers: list[Json], in_any_order: bool = False) -> bool:
        other, exact = fields_of(answers), [name for name in self.fields if name not in self.noise]
        if not other.keys() >= set(exact):
            return False
        left, right = (
            [list(row) for row in zip(*(side[name] for name in exact))]
            for side in (self.fields, other)
        )
        arranged = ranked if in_any_order else list
        if in_any_order:
            left, right = (
                sorted(rows, key=lambda row: list(map(rank, row))) for rows in (left, right)
            )
        return all(
            are_equal(list(one), list(two)) for one, two in zip(zip(*left), zip(*right))
        ) and all(
            max(distances(arranged(self.fields[name]), arranged(other[name]))) <= 3 * noise
            for name, noise in self.noise.items()
            if name in other
        )


def spelling(value: Json) -> Json:
    """An answer may write a row's date with a time, and its integer as a float."""
    if isinstance(value, str) and DATE.fullmatch(value):
        return re.sub(r"(T00)?(:00)*$", "", value.replace(" ", "T"))
    return value if is_number(value) else repr(value)


def by_repeated_columns(rows: list[Json], answers: list[Json]) -> list[Json] | None:
    """The answers in the rows' order, if they repeat columns that tell the rows apart."""
    if not are_records(rows) or not are_records(answers):
        return None
    pairs = [
        [[spelling(record.get(name)) for record in side] for side in (rows, answers)]
        for name in rows[0]
        if name in answers[0]
    ]
    pairs = [pair for pair in pairs if collections.Counter(pair[0]) == collections.Counter(pair[1])]
    asked, answered = (list(zip(*(pair[side] for pair in pairs))) for side in (0, 1))
    if not pairs or collections.Counter(asked) != collections.Counter(answered):
        return None
    owners = dict(zip(asked, rows))
    if any(repr(owners[key]) != repr(row) for key, row in zip(asked, rows)):
        return None
    found = collections.defaultdict(list)
    for key, answer in zip(reversed(answered), reversed(answers)):
        found[key].append(answer)
    return [found[key].pop() for key in asked]


def shuffled(count: int) -> list[int]:
    """An order in which no row keeps its place (Sattolo's algorithm)."""
    order, source = list(range(count)), random.Random(0)
    for index in range(count - 1, 0, -1):
        other = source.randrange(index)
        order[index], order[other] = order[other], order[index]
    return order


def column_names(rows: Rows) -> Sequence[str | int | None]:
    """None stands for the whole row."""
    if isinstance(rows, Columns):
        return rows.names or range(len(rows.values))
    if isinstance(rows[0], dict):
        return list(rows[0])
    is_line = isinstance(rows[0], list) or isinstance(rows, numpy.ndarray) and rows.ndim == 2
    return range(len(rows[0])) if is_line and 0 < len(rows[0]) <= COLUMNS_MAX else [None]


def varies(rows: Rows, name: str | int | None) -> bool:
    if name is None:
        return True
    if isinstance(rows, Columns):
        values = as_list(rows.values[rows.names.index(name) if isinstance(name, str) else name])
    elif isinstance(rows, numpy.ndarray):
        values = rows[:, int(name)].tolist()
    else:
        try:
            values = [row[name] for row in rows]
        except (LookupError, TypeError):
            return True
    return values.count(values[0]) < len(values)


def groups_rows(found: list[Json], predict: Predict) -> bool:
    """Code that only groups its rows keeps their order until a group is interrupted by another."""
    order = [0, next(index for index, answer in enumerate(found) if answer != found[0])] * 2
    expected = [found[index] for index in order]
    try:
        answers = as_list(predict(order)[0].values)
    except Exception:
        return False
    return not are_equal(expected, answers) and are_equal(ranked(expected), ranked(answers))


@dataclasses.dataclass
class RowOrder:
    """What is known of the order in which one method of a model answers."""

    # By column, the batches in which it varied and that were in order.
    checks: collections.Counter[object] = dataclasses.field(default_factory=collections.Counter)
    sorts: bool = False

    def answers(self, rows: Rows, predict: Predict) -> Answers:
        (returned, indexed), count = predict(None), len(rows)
        if count < 2 or len(returned.values) != count:
            return returned
        unproven = [
            name for name in column_names(rows) if self.checks[name] < CHECKS and varies(rows, name)
        ]
        if not unproven and indexed is None and not self.sorts:
            return returned
        found = as_list(returned.values)
        if found.count(found[0]) == count:
            return returned
        answers = self._checked(rows, predict, returned, indexed)
        # Clients choose the names, so only a bounded number is remembered.
        if len(self.checks) < 100 * COLUMNS_MAX:
            self.checks.update(unproven)
        if not self.sorts and any(self.checks[name] == CHECKS for name in unproven):
            self.sorts = groups_rows(found, predict)
        return answers

    def _checked(
        self, rows: Rows, predict: Predict, returned: Answers, indexed: Answers | None
    ) -> Answers:
        found, count = as_list(returned.values), len(rows)
        best = as_list((indexed or returned).values)
        arrangements = [shuffled(count)]
        # Equal answers can hide a sort from one arrangement.
        if count > 2 and len(set(map(repr, found))) < count:
            arrangements.append(list(reversed(range(count))))
        try:
            results = [(numpy.argsort(order).tolist(), predict(order)) for order in arrangements]
            plain = [as_list(select(again.values, back)) for back, (again, _) in results]
            by_index = [as_list(select((two or one).values, back)) for back, (one, two) in results]
        except Exception:
            # A model of a time series may refuse rows that go back in time.
            return indexed or returned
        if not self.sorts and all(are_equal(found, other) for other in plain):
            return returned
        has_index = indexed or any(again for _, (_, again) in results)
        if has_index and all(are_equal(best, other) for other in by_index):
            self.sorts = True
            return indexed or returned
        fields = fields_of(found)
        if not self.sorts and not any(may_have_moved(fields, fields_of(other)) for other in plain):
            # The answers are random or depend on the rows before them, so they show no order.
            return indexed or returned
        repeatable = Repeatable(found, lambda: as_list(predict(None)[0].values))
        has_changes = repeatable.ignore_changes(plain)
        if not self.sorts and all(map(repeatable.agrees, plain)):
            return returned
        if not self.sorts and not all(
            repeatable.agrees(other, in_any_order=True) for other in plain
        ):
            return indexed or returned
        if has_index:
            by_row = Repeatable(best, lambda: as_list(indexed_first(predict(None)).values))
            if all(map(by_row.agrees, by_index)):
                self.sorts = True
                return indexed or returned
        return self._matched(rows, predict, returned, repeatable, plain, has_changes)

    def _matched(
        self,
        rows: Rows,
        predict: Predict,
        returned: Answers,
        repeatable: Repeatable,
        rearranged: list[list[Json]],
        has_changes: bool,
    ) -> Answers:
        found, count = as_list(returned.values), len(rows)
        matched = by_repeated_columns(as_list(rows), found)
        if matched is None and count <= SINGLE_ROWS_MAX:
            matched = [as_list(predict([index])[0].values)[0] for index in range(count)]
        if matched is not None and repeatable.agrees(matched, in_any_order=True):
            self.sorts = True
            return Answers(matched)
        if has_changes and not self.sorts or all(map(repeatable.agrees, rearranged)):
            return returned
        repeats = (as_list(predict(None)[0].values) for _ in range(RANDOM_CHECKS))
        if not all(repeatable.agrees(again, in_any_order=True) for again in repeats):
            if matched is not None:
                return Answers(matched)
            if not self.sorts:
                return returned
        self.sorts = True
        raise BadAnswer(
            "the model's answers do not follow the order of its rows. Return them in that order,"
            " with the rows' pandas index, or with columns of the rows that tell them apart. If the"
            " order is intended, set KEELSON_CHECK_ROWS=false in the deployment's env"
        )


def indexed_first(result: tuple[Answers, Answers | None]) -> Answers:
    return result[1] or result[0]
