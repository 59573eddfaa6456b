"""Reads the rows and the expected answers of an example: CSV, JSON or JSON Lines, as people save
them."""

from __future__ import annotations

import collections
import csv
import dataclasses
import io
import json
import re

from . import csv_cells
from .bodies import ROW_KEYS, rows_in
from .columns import Column
from .csv_cells import NUMBER, header_key
from .errors import BadInput, listed, shown
from .inputs import Argument, Inputs, Texts
from .objects import Objects, Undeclared
from .specs import Json

ANSWER = re.compile(
    r"(expected|predictions?|predicted|pred|y_pred)(_\d+|_(answer|output|label|value|prediction)s?)?"
)
# What pandas writes for its index.
INDEX = re.compile(r"|unnamed:_0")


@dataclasses.dataclass
class Example:
    rows: list[Json]
    expected: list[Json] | None = None
    ignored: list[str] = dataclasses.field(default_factory=list)
    is_csv: bool = False
    header: list[str] = dataclasses.field(default_factory=list)
    # Whether a cell such as NA has become a null in a column of text.
    has_null_texts: bool = False


def read(text: str, answer_column: str, inputs: Inputs, has_text_labels: bool = False) -> Example:
    text = re.sub(r"\A(\ufeff|\s*(```|//).*\n)+|```\s*\Z", "", text)
    is_json = text.lstrip()[:1] in ("[", "{")
    example = (
        read_json(text, inputs)
        if is_json
        else Example(read_csv(text, answer_column, inputs), is_csv=True)
    )
    if not example.rows:
        raise BadInput("it has no rows")
    if all(isinstance(row, dict) for row in example.rows):
        split_columns(example, answer_column, inputs)
    elif answer_column not in ("", "none"):
        raise BadInput(f"it has no column names, so none is {shown(answer_column)}")
    if not is_json:
        convert_cells(example, inputs, has_text_labels)
    if example.expected is not None and len(example.expected) != len(example.rows):
        raise BadInput(
            f"it has {len(example.rows)} rows, but {len(example.expected)} expected answers"
        )
    if answer_column == "none":
        example.expected = None
    return example


def clear_null_texts(example: Example, inputs: Inputs) -> None:
    """Reads NA in a CSV example as it is read in a scored file."""
    for row in example.rows if example.is_csv else []:
        for place in (
            row if isinstance(row, dict) else range(len(row) if isinstance(row, list) else 0)
        ):
            if isinstance(row[place], str) and row[place] in csv_cells.NULL_TEXTS:
                hints = inputs.hints if isinstance(inputs, Undeclared) else {}
                column = hints.get(str(place)) or inputs.column(place) or Column("")
                if csv_cells.without_null_texts([row[place]], column) == [""]:
                    row[place], example.has_null_texts = None, True


def read_json(text: str, inputs: Inputs) -> Example:
    try:
        body = json.loads(text)
    except json.JSONDecodeError as error:
        try:
            body = [json.loads(line) for line in re.split(r"[\r\n]", text) if line.strip()]
        except json.JSONDecodeError:
            raise BadInput(f"it is not valid JSON: {error}") from None
    expected = None
    if isinstance(body, dict) and any(
        isinstance(body.get(name), (list, dict)) for name in ROW_KEYS
    ):
        name = next(
            (name for name in body if ANSWER.fullmatch(header_key(name)) or name == "outputs"), ""
        )
        expected = body.pop(name, None)
        if expected is not None and not isinstance(expected, list):
            expected = [expected]
    return Example(rows_in(body, inputs), expected)


def read_csv(text: str, answer_column: str, inputs: Inputs) -> list[Json]:
    csv.field_size_limit(1 << 24)
    text = re.sub(r"\Asep=.\r?\n", "", text)
    known = {
        header_key(name)
        for name in [
            *inputs.names,
            *(inputs.hints if isinstance(inputs, Undeclared) else ()),
            answer_column,
        ]
        if name
    }

    def parse(delimiter: str) -> tuple[tuple[int, int], list[list[str]], int]:
        lines = [
            line
            for line in csv.reader(
                io.StringIO(text, newline=""), delimiter=delimiter, skipinitialspace=True
            )
            if "".join(line).strip()
        ]
        names = [
            sum(
                header_key(cell) in known or bool(ANSWER.fullmatch(header_key(cell)))
                for cell in line
            )
            for line in lines[:20]
        ] or [0]
        width, count = (collections.Counter(map(len, lines)).most_common(1) or [(0, 0)])[0]
        # A title may stand above the header.
        start = (
            names.index(max(names))
            if max(names)
            else next(
                (
                    index
                    for index, line in enumerate(lines)
                    if len(line) == width and 2 * sum(map(bool, line)) >= width
                ),
                0,
            )
        )
        return (max(names), count * (width > 1)), lines[start:], max(names)

    _, lines, matches = max(map(parse, "\t;,|"), key=lambda found: found[0])
    if isinstance(inputs, Texts) and not matches:
        return [[line] for line in text.splitlines() if line.strip()]
    if not lines:
        return []
    header = [cell.strip() for cell in lines[0]]
    is_numbered = [cell for cell in header if cell] == [
        str(index) for index in range(sum(map(bool, header)))
    ] and len(header) > 2
    if (
        not matches
        and not is_numbered
        and any(NUMBER.fullmatch(cell.replace(",", ".")) for cell in header)
    ):
        return list(lines)
    if repeated := [name for name in header if name and header.count(name) > 1]:
        raise BadInput(f"it has the column {shown(repeated[0])} twice")
    while not header[-1]:
        header.pop()
    for index, line in enumerate(lines[1:]):
        if len(line) < len(header) or "".join(line[len(header) :]).strip():
            raise BadInput(
                f"row {index + 1} has {len(line)} values, but the header has {len(header)}:"
                f" {shown(line)}"
            )
    return [dict(zip(header, line)) for line in lines[1:] if line != lines[0]]


def split_columns(example: Example, answer_column: str, inputs: Inputs) -> None:
    """Leaves only the model's inputs in the rows, under the model's names."""
    names = example.header = list(dict.fromkeys(name for row in example.rows for name in row))
    own = {header_key(name): name for name in inputs.names} if inputs.fixed_names else {}
    answers = [
        name for name in names if ANSWER.fullmatch(header_key(name)) and header_key(name) not in own
    ]
    if answer_column not in ("", "none"):
        answers = [name for name in names if header_key(name) == header_key(answer_column)]
        if not answers:
            raise BadInput(f"it has no column {shown(answer_column)}, only {listed(names)}")
    rest = [
        name
        for name in names
        if name not in answers
        and (header_key(name) in own or not INDEX.fullmatch(header_key(name)))
    ]
    if isinstance(inputs, Texts) and "text" in map(header_key, rest):
        own = {"text": "text"}
    kept = {
        name: name if name in inputs.names else own.get(header_key(name), name)
        for name in rest
        if not own or header_key(name) in own
    }
    example.ignored = [name for name in rest if name not in kept]
    if absent := [
        column.name
        for column in inputs.columns
        if inputs.fixed_names and column.is_required and column.name not in kept.values()
    ]:
        raise BadInput(f"it lacks the model's column {listed(absent)}; it has {listed(names)}")
    if example.ignored and not answers and not answer_column and example.expected is None:
        raise BadInput(
            f"the model does not take the column {listed(example.ignored)}. If that has the"
            " expected answers, add --expected COLUMN; otherwise --expected none"
        )
    if answers:
        example.expected = [
            [row.get(name) for name in answers] if len(answers) > 1 else row.get(answers[0])
            for row in example.rows
        ]
    example.rows = [
        {new: row[name] for name, new in kept.items() if name in row} for row in example.rows
    ]
    if inputs.fixed_names or list(kept) == ["b64"]:
        return
    # These rows are lists or single values, whatever the header calls them.
    is_positional = bool(inputs.columns) and not inputs.names and inputs.argument is Argument.LIST
    holds_rows = (
        len(kept) == 1
        and isinstance(example.rows[0].get(rest[0]), list)
        and not isinstance(inputs, (Objects, Undeclared))
    )
    if (
        rest == ["input"]
        and "input" not in inputs.names
        or holds_rows
        or is_positional
        and len(kept) == 1
    ):
        example.rows = [row.get(rest[0]) for row in example.rows]
    elif is_positional or isinstance(inputs, Texts) and inputs.takes_pairs and len(kept) == 2:
        example.rows = [list(row.values()) for row in example.rows]
    elif (width := inputs.width) not in (None, len(kept)):
        raise BadInput(
            f"the model takes {width} columns, but it has {len(kept)}: {listed(kept)}. "
            "If one has the expected answers, add --expected COLUMN"
        )


def convert_cells(example: Example, inputs: Inputs, has_text_labels: bool) -> None:
    """CSV has only text.

    A column's type is the model's, or else the one that fits all its cells.
    """
    rows = [row if isinstance(row, (dict, list)) else [row] for row in example.rows]
    if len({len(row) for row in rows}) > 1:
        raise BadInput(
            "its rows differ in their number of values: "
            + listed(sorted({len(row) for row in rows}))
        )
    places: list[Json] = list(rows[0]) if isinstance(rows[0], dict) else list(range(len(rows[0])))
    for index, place in enumerate([] if isinstance(inputs, Texts) else places):
        column = inputs.column(
            place if inputs.fixed_names or isinstance(inputs, Objects) and inputs.names else index
        ) or Column("")
        for row, value in zip(
            rows,
            csv_cells.read(
                [row[place] for row in rows], dataclasses.replace(column, name=str(place))
            ),
        ):
            row[place] = value
    if isinstance(example.rows[0], str):
        example.rows = [row[0] for row in rows]
    if example.expected and isinstance(example.expected[0], list):
        example.expected = [
            list(row)
            for row in zip(
                *(
                    csv_cells.read(list(cells), Column("expected"))
                    for cells in zip(*example.expected)
                )
            )
        ]
    elif example.expected:
        cells = [cell.strip() for cell in example.expected]
        example.expected = (
            [cell or None for cell in cells]
            if has_text_labels
            else csv_cells.read(cells, Column("expected"))
        )
