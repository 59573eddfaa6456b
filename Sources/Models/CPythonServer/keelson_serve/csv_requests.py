"""Reads the CSV of a request strictly: each line after the header is one row."""

from __future__ import annotations

import csv
import dataclasses
import io
import itertools
import re

from . import csv_cells
from .columns import OPEN, Column, Kind
from .comparison import conflict
from .csv_cells import header_key, is_number
from .endpoint import Endpoint
from .errors import BadInput, BadRow, listed, shown, type_flag
from .inputs import Argument, Texts
from .messages import BODY_BYTES_MAX
from .mlflow_models import Unsigned
from .objects import Objects
from .rows import Columns, Rows, as_list, check_unique, take
from .specs import Json

# A reading that the model cannot take usually fails on the first rows.
TRIAL_ROWS = 20
# The header of a file whose rows are single values.
VALUE_COLUMN = "input"


def dialect_of(text: str, known: set[str]) -> tuple[str, bool, list[str]]:
    """The delimiter, whether a space follows it, and the cells of the first line."""

    def cells(delimiter: str) -> list[str]:
        return next(csv.reader(start, delimiter=delimiter, skipinitialspace=True), []) or [""]

    def rank(delimiter: str) -> tuple[int, bool, int]:
        found = cells(delimiter)
        return (
            sum(header_key(cell) in known for cell in found),
            len(found) > 1 and all(map(is_number, found)),
            len(found),
        )

    start = [line[0] for line in itertools.islice(re.finditer(r"[^\r\n]*(\r\n?|\n|$)", text), 20)]
    delimiter = max(",;\t|", key=rank)
    first = cells(delimiter)
    return delimiter, 0 < len(first) - 1 == start[0].count(delimiter + " "), first


def has_header(first: list[str], declared: str, known: set[str], endpoint: Endpoint) -> bool:
    if declared not in ("", "present", "absent"):
        raise BadInput(
            f"the Content-Type's header must be present or absent, not {shown(declared)}"
        )
    filled = [cell.strip() for cell in first if cell.strip()]
    is_numbered = bool(filled) and filled == [str(index) for index in range(len(filled))]
    if declared == "absent" or known & set(map(header_key, first)):
        return declared != "absent"
    if all(map(is_number, filled)) and not is_numbered:
        if declared:
            raise BadInput(
                "the first line has no column names. If it is a row, add --no-header"
                " (`header=absent` in the Content-Type)"
            )
        return False
    columns = [endpoint.column(index) for index in range(len(first))]
    takes_text = all(column and column.kind is Kind.STRING for column in columns)
    if (
        declared
        or is_numbered
        and len(first) > 2
        or not takes_text
        and not any(map(is_number, filled))
    ):
        return True
    if not takes_text and not is_numbered and all(columns):
        return False
    raise BadInput(
        f"the first line {shown(first)} could be a header or a row. Name the columns"
        f" {listed(endpoint.names) or 'with words'}, or add `; header=present` or `; header=absent`"
        " to the Content-Type"
    )


def parse(
    text: str, declared_header: str, endpoint: Endpoint, skips_blank_lines: bool = False
) -> Columns:
    """The cells, under the names of the header if there is one."""
    csv.field_size_limit(BODY_BYTES_MAX)
    text, known = (
        re.sub(r"\Asep=.\r?\n", "", text[:8]) + text[8:],
        set(map(header_key, endpoint.names or [VALUE_COLUMN])),
    )
    if skips_blank_lines and (blank := re.match(r"[ \r\n]*[\r\n]", text)):
        # A batch without a header may begin with blank lines, or hold nothing else.
        rest = text[blank.end() :]
        if not rest and (len(endpoint.names) or endpoint.model.inputs.width or 0) != 1:
            return Columns([], [[]])
        if declared_header == "present" or len(dialect_of(rest, known)[2]) > 1:
            text = rest
    if not text:
        raise BadInput("the request has no rows")
    delimiter, has_spaces, first = dialect_of(text, known)
    width, skipped = len(first), int(has_header(first, declared_header, known, endpoint))
    names = [cell.strip() for cell in first] if skipped else []
    check_unique([name for name in names if name])
    # With one column, a blank line is a row with an empty cell.
    text = text.rstrip("\r\n") if width > 1 else text
    cells: list[str] = []
    if '"' not in text and width > 1 and not has_spaces:
        lines = (text.replace("\r\n", "\n").replace("\r", "\n") if "\r" in text else text).split(
            "\n"
        )
        if set(map(str.count, lines, itertools.repeat(delimiter))) == {width - 1}:
            cells = delimiter.join(lines).split(delimiter)
    try:
        for line in (
            []
            if cells
            else csv.reader(
                io.StringIO(text, newline=""),
                delimiter=delimiter,
                skipinitialspace=has_spaces,
                strict=True,
            )
        ):
            if max(1, len(line)) != width:
                if skips_blank_lines and not "".join(line).strip():
                    continue
                raise BadRow(
                    len(cells) // width - skipped,
                    f" has {len(line)} values, but the first line has {width}: {listed(first)}",
                )
            cells += line or [""]
    except csv.Error as error:
        raise BadRow(len(cells) // width - skipped, f" is not valid CSV: {error}") from None
    return Columns(names, [cells[skipped * width + index :: width] for index in range(width)])


def split(table: Columns, keep: list[str], endpoint: Endpoint) -> tuple[Columns, Columns]:
    """The model's inputs under its names, and the other columns.

    `keep` names those in place of the default.
    """
    if absent := [name for name in keep if name not in table.names]:
        raise BadInput(f"there is no column {listed(absent)} to keep, only {listed(table.names)}")
    if not table.names:
        return table, Columns([], [])
    inputs, given = endpoint.model.inputs, dict(zip(table.names, table.values))
    known = {header_key(name): name for name in endpoint.names if name not in given}
    taken = {
        name: name if name in endpoint.names else known[header_key(name)]
        for name in given
        if name in endpoint.names or header_key(name) in known
    }
    others = [name for name in given if name not in taken]
    rest = [name for name in others if name and name not in keep]
    if (
        inputs.width is None
        and inputs.argument is not Argument.ARRAY
        and (inputs.names or not inputs.columns)
    ):
        # The user's code may read more columns than its schema has, unless a class holds its rows.
        if not (isinstance(inputs, Objects) and inputs.factory):
            taken.update(zip(rest, rest))
    elif not taken and not inputs.fixed_names:
        if (
            not rest
            or len(rest) != (inputs.width or len(rest))
            and not (isinstance(inputs, Texts) and inputs.takes_pairs and keep and len(rest) == 2)
        ):
            raise BadInput(
                f"the model takes {inputs.width} columns by their position, but there are"
                f" {len(rest)}: {listed(rest)}. Name the others with --keep"
            )
        kept = [name for name in others if name not in rest]
        return Columns([], [given[name] for name in rest]), columns_named(table, kept)
    if not taken:
        raise BadInput(f"missing column {listed(endpoint.names)}; there are only {listed(given)}")
    check_unique(list(taken.values()))
    return Columns(list(taken.values()), [given[name] for name in taken]), (
        Columns(keep, [given[name] for name in keep]) if keep else columns_named(table, others)
    )


def columns_named(table: Columns, names: list[str]) -> Columns:
    """Several columns may lack a name, as those of a pandas MultiIndex do.

    All but the first get the name that pandas gives them.
    """
    found = Columns([], [])
    for index, (name, values) in enumerate(zip(table.names, table.values)):
        if name in names:
            found.names.append(f"Unnamed: {index}" if name in found.names else name)
            found.values.append(values)
    return found


def typed(
    cells: Columns, stated: dict[str, Kind], endpoint: Endpoint, is_file: bool = False
) -> Rows:
    """Reads each column by its type.

    One without a type is refused if its reading changes an answer. In a file, NA is a missing value.
    """
    labels = cells.names or [str(index) for index in range(len(cells.values))]
    if unknown := stated.keys() - labels:
        raise BadInput(
            f"a type is given for {listed(sorted(unknown))}, but the inputs are {listed(labels)}"
        )
    if isinstance(endpoint.model.inputs, Texts):
        return cells
    table, doubtful = Columns(cells.names, []), {}
    for index, (name, texts) in enumerate(zip(labels, map(as_list, cells.values))):
        own = endpoint.column(name if cells.names else index) or Column(name, is_opaque=True)
        column = Column(name, stated[name], missing=None) if name in stated else own
        if is_file:
            texts = csv_cells.without_null_texts(texts, own)
        values = csv_cells.read(texts, dataclasses.replace(column, name=name))
        table.values.append(column.convert_all(values) if name in stated else values)
        if (
            column.kind in OPEN
            and column.is_opaque
            and values != (other := csv_cells.as_texts(texts))
        ):
            doubtful[index] = other
    if (
        cells.names == [VALUE_COLUMN]
        and not endpoint.names
        and endpoint.model.inputs.argument is Argument.LIST
    ):
        return table.values[0]
    if doubtful and not isinstance(endpoint.model.inputs, Unsigned):
        check_readings(table, doubtful, labels, endpoint)
    return table


def check_readings(
    table: Columns, texts: dict[int, list[Json]], labels: list[str], endpoint: Endpoint
) -> None:
    def answers(as_text: list[int]) -> list[Json] | None:
        rows = Columns(
            table.names,
            [
                texts[index] if index in as_text else values
                for index, values in enumerate(table.values)
            ],
        )
        try:
            if len(rows) > TRIAL_ROWS:
                endpoint.answer(take(rows, range(TRIAL_ROWS)))
            return as_list(endpoint.answer(rows).values)
        except Exception:
            return None

    as_numbers, all_text = answers([]), answers(list(texts))
    if as_numbers is not None and all_text == as_numbers:
        return
    for index in texts:
        other = answers([index]) if len(texts) > 1 else all_text
        if other is not None and (
            as_numbers is None
            or conflict(as_numbers, other)
            and not conflict(as_numbers, answers([]) or [])
        ):
            name = labels[index]
            kind = {int: "integer", bool: "boolean"}.get(type(table.values[index][0]), "number")
            raise BadInput(
                f"CSV does not say whether column {shown(name)} holds text, and the answers depend"
                f" on that. Add {type_flag(name, 'string')} or {type_flag(name, kind)} to `model"
                " serve` or `model call`, or send JSON"
            )
