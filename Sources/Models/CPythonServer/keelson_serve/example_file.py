"""Reads the rows and the expected answers of an example: CSV, JSON or JSON Lines, as people save them."""

from __future__ import annotations

import collections
import csv
import dataclasses
import io
import json
import re
import unicodedata
from typing import Any

from .errors import BadInput, listed, shown
from .inputs import Inputs, Tensors, Texts
from .protocols import ROW_KEYS, rows_in

ANSWER = re.compile(r"(expected|predictions?|predicted|pred|y_pred)(_\d+|_(answer|output|label|value|prediction)s?)?")
# What pandas writes for its index.
INDEX = re.compile(r"|unnamed:_0")
NULLS = ("", "na", "n/a", "nan", "null", "none", "#n/a", "<na>")
NUMBER = re.compile(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?", re.ASCII)


@dataclasses.dataclass
class Example:
    rows: list[Any]
    expected: list[Any] | None = None
    ignored: list[str] = dataclasses.field(default_factory=list)
    is_csv: bool = False


def key(name: str) -> str:
    return "_".join(unicodedata.normalize("NFC", name).lower().split())


def read(text: str, answer_column: str, inputs: Inputs, has_text_labels: bool = False) -> Example:
    text = re.sub(r"\A(\ufeff|\s*(```|//).*\n)+|```\s*\Z", "", text)
    is_json = text.lstrip()[:1] in ("[", "{")
    example = read_json(text, inputs) if is_json else Example(read_csv(text, answer_column, inputs), is_csv=True)
    if not example.rows:
        raise BadInput("it has no rows")
    if all(isinstance(row, dict) for row in example.rows):
        split_columns(example, answer_column, inputs)
    elif answer_column not in ("", "none"):
        raise BadInput(f"it has no column names, so none is {shown(answer_column)}")
    if not is_json:
        convert_cells(example, inputs, has_text_labels)
    if example.expected is not None and len(example.expected) != len(example.rows):
        raise BadInput(f"it has {len(example.rows)} rows, but {len(example.expected)} expected answers")
    if answer_column == "none":
        example.expected = None
    return example


def read_json(text: str, inputs: Inputs) -> Example:
    try:
        body = json.loads(text)
    except json.JSONDecodeError as error:
        try:
            body = [json.loads(line) for line in re.split(r"[\r\n]", text) if line.strip()]
        except json.JSONDecodeError:
            raise BadInput(f"it is not valid JSON: {error}") from None
    expected = None
    if isinstance(body, dict) and any(isinstance(body.get(name), (list, dict)) for name in ROW_KEYS):
        name = next((name for name in body if ANSWER.fullmatch(key(name)) or name == "outputs"), "")
        expected = body.pop(name, None)
        if expected is not None and not isinstance(expected, list):
            expected = [expected]
    return Example(rows_in(body, inputs), expected)


def read_csv(text: str, answer_column: str, inputs: Inputs) -> list[Any]:
    csv.field_size_limit(1 << 24)
    text = re.sub(r"\Asep=.\r?\n", "", text)
    known = {key(name) for name in [*inputs.order, *inputs.hints, answer_column] if name}

    def parse(delimiter: str) -> tuple[tuple[int, int], list[list[str]], int]:
        lines = [line for line in csv.reader(io.StringIO(text, newline=""), delimiter=delimiter, skipinitialspace=True) if "".join(line).strip()]
        names = [sum(key(cell) in known or bool(ANSWER.fullmatch(key(cell))) for cell in line) for line in lines[:20]] or [0]
        width, count = (collections.Counter(map(len, lines)).most_common(1) or [(0, 0)])[0]
        # A title may stand above the header.
        start = names.index(max(names)) if max(names) else next(
            (index for index, line in enumerate(lines) if len(line) == width and 2 * sum(map(bool, line)) >= width), 0)
        return (max(names), count * (width > 1)), lines[start:], max(names)

    _, lines, matches = max(map(parse, "\t;,|"), key=lambda found: found[0])
    if isinstance(inputs, Texts) and not matches:
        return [[line] for line in text.splitlines() if line.strip()]
    if not lines:
        return []
    header = [cell.strip() for cell in lines[0]]
    is_numbered = [cell for cell in header if cell] == [str(index) for index in range(sum(map(bool, header)))] and len(header) > 2
    if not matches and not is_numbered and any(NUMBER.fullmatch(cell.replace(",", ".")) for cell in header):
        return list(lines)
    if repeated := [name for name in header if name and header.count(name) > 1]:
        raise BadInput(f"it has the column {shown(repeated[0])} twice")
    while not header[-1]:
        header.pop()
    for index, line in enumerate(lines[1:]):
        if len(line) < len(header) or "".join(line[len(header):]).strip():
            raise BadInput(f"row {index + 1} has {len(line)} values, but the header has {len(header)}: {shown(line)}")
    return [dict(zip(header, line)) for line in lines[1:] if line != lines[0]]


def split_columns(example: Example, answer_column: str, inputs: Inputs) -> None:
    """Leaves only the model's inputs in the rows, under the model's names."""
    names = list(dict.fromkeys(name for row in example.rows for name in row))
    own = {key(name): name for name in inputs.order} if inputs.is_named else {}
    answers = [name for name in names if ANSWER.fullmatch(key(name)) and key(name) not in own]
    if answer_column not in ("", "none"):
        answers = [name for name in names if key(name) == key(answer_column)]
        if not answers:
            raise BadInput(f"it has no column {shown(answer_column)}, only {listed(names)}")
    rest = [name for name in names if name not in answers and (key(name) in own or not INDEX.fullmatch(key(name)))]
    if isinstance(inputs, Texts) and "text" in map(key, rest):
        own = {"text": "text"}
    kept = {name: name if name in inputs.order else own.get(key(name), name) for name in rest if not own or key(name) in own}
    example.ignored = [name for name in rest if name not in kept]
    if absent := [column.name for column in inputs.columns if inputs.is_named and column.is_required and column.name not in kept.values()]:
        raise BadInput(f"it lacks the model's column {listed(absent)}; it has {listed(names)}")
    if example.ignored and not answers and not answer_column and example.expected is None:
        raise BadInput(f"the model does not take the column {listed(example.ignored)}. If that has the expected answers, "
                       "add --expected COLUMN; otherwise --expected none")
    if answers:
        example.expected = [[row.get(name) for name in answers] if len(answers) > 1 else row.get(answers[0]) for row in example.rows]
    example.rows = [{new: row[name] for name, new in kept.items() if name in row} for row in example.rows]
    if not inputs.is_named and len(kept) == 1 and (inputs.is_fixed and isinstance(example.rows[0].get(rest[0]), list) or rest == ["input"]):
        example.rows = [row.get(rest[0]) for row in example.rows]
    elif inputs.is_fixed and not inputs.is_named and list(kept) != ["b64"] and (width := width_of(inputs)) not in (-1, len(kept)):
        raise BadInput(f"the model takes {width} columns, but it has {len(kept)}: {listed(kept)}. "
                       "If one has the expected answers, add --expected COLUMN")


def width_of(inputs: Inputs) -> int:
    return (inputs.columns[0].shape or [-1])[0] if isinstance(inputs, Tensors) else len(inputs.columns)


def convert_cells(example: Example, inputs: Inputs, has_text_labels: bool) -> None:
    """CSV has only text. A column's type is the model's, or else the one that fits all its cells."""
    def convert(name: object, cells: list[str], kind: str, categories: list[Any]) -> list[Any]:
        if kind in ("string", "datetime") or categories and all(isinstance(value, str) for value in categories):
            if not categories:
                return list(cells) if isinstance(inputs, Texts) else [cell or None for cell in cells]
            spelled = [cell if cell in categories else unicodedata.normalize("NFC", cell.strip()) for cell in cells]
            return [None if cell not in categories and cell.lower() in NULLS else cell for cell in spelled]
        texts = [cell.strip().replace("\u2212", "-") for cell in cells]
        if commas := [text for text in texts if re.fullmatch(r"[-+]?\d+,\d+([eE][-+]?\d+)?", text)]:
            if any("." in text for text in texts) or all(re.fullmatch(r"[-+]?[1-9]\d{0,2},\d{3}", text) for text in commas):
                raise BadInput(f"{shown(commas[0])} in column {shown(name)} is ambiguous: save it with a decimal point and no thousands separator")
            texts = [text.replace(",", ".") for text in texts]
        words: dict[str, Any] = {"true": True, "false": False, **dict.fromkeys(NULLS)}
        values = [(int if text.lstrip("+-").isdigit() else float)(text) if NUMBER.fullmatch(text) else words.get(text.lower(), text) for text in texts]
        is_text = any(isinstance(value, str) for value in values) or any(re.fullmatch(r"0\d+", text) for text in texts)
        return [cell or None for cell in cells] if kind == "any" and is_text else values

    rows = [row if isinstance(row, (dict, list)) else [row] for row in example.rows]
    if len({len(row) for row in rows}) > 1:
        raise BadInput("its rows differ in their number of values: " + listed(sorted({len(row) for row in rows})))
    places: list[Any] = list(rows[0]) if isinstance(rows[0], dict) else list(range(len(rows[0])))
    by_place = dict(zip(places, inputs.columns)) if len(inputs.columns) != 1 else dict.fromkeys(places, inputs.columns[0])
    if isinstance(rows[0], dict) and (inputs.is_named or not inputs.is_fixed and inputs.order):
        by_place = {column.name: column for column in inputs.columns}
    for place in places:
        column = by_place.get(place)
        kind = column.kind or "any" if column and (inputs.is_named or column.kind != "number" or not column.is_opaque) else "any"
        for row, value in zip(rows, convert(place, [row[place] for row in rows], kind, column.categories if column and not column.is_opaque else [])):
            row[place] = value
    if isinstance(example.rows[0], str):
        example.rows = [row[0] for row in rows]
    if example.expected and isinstance(example.expected[0], list):
        example.expected = [list(row) for row in zip(*(convert("expected", list(cells), "any", []) for cells in zip(*example.expected)))]
    elif example.expected:
        cells = [cell.strip() for cell in example.expected]
        example.expected = [cell or None for cell in cells] if has_text_labels else convert("expected", cells, "any", [])
