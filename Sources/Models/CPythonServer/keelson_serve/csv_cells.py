"""Reads the cells of a CSV column, which are all text, by the column's type."""

from __future__ import annotations

import re
import unicodedata

import orjson

from .columns import NUMERIC, Column, Kind
from .errors import BadInput, shown
from .specs import Json

NULLS = ("", "na", "n/a", "nan", "null", "none", "#n/a", "<na>")
# What `pandas.read_csv` takes for a missing value in a column of text. R writes NA.
NULL_TEXTS = frozenset(
    "#N/A,#N/A N/A,#NA,-1.#IND,-1.#QNAN,-NaN,-nan,1.#IND,1.#QNAN,<NA>,N/A,NA,NULL,NaN,None,n/a,nan,null".split(
        ","
    )
)
WORDS = {"true": True, "false": False, **dict.fromkeys(NULLS)}
INFINITIES = {text: float(text) for text in ("inf", "-inf", "infinity", "-infinity")}
NUMBER = re.compile(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?", re.ASCII)
DECIMAL_COMMA = re.compile(r"[-+]?\d+,\d+([eE][-+]?\d+)?")
THOUSANDS = re.compile(r"[-+]?[1-9]\d{0,2},\d{3}")


def header_key(name: str) -> str:
    """Spreadsheets change the case and the spaces of a column's name."""
    return "_".join(unicodedata.normalize("NFC", name).lower().split())


def is_number(cell: str) -> bool:
    return bool(NUMBER.fullmatch(cell.strip().replace(",", ".")))


def as_texts(cells: list[str]) -> list[Json]:
    return [cell or None for cell in cells] if "" in cells else cells


def without_null_texts(cells: list[str], column: Column) -> list[str]:
    """Empties the cells that spell a missing value, unless the model knows that value or takes no
    nulls."""
    if column.kind in NUMERIC or column.is_nullable is False:
        return cells
    nulls = NULL_TEXTS.intersection(cells).difference(column.categories, column.null_texts)
    return ["" if cell in nulls else cell for cell in cells] if nulls else cells


def json_numbers(cells: list[str], kind: Kind) -> list[Json] | None:
    """Reads a column of plain numbers in one step. Returns None for any other."""
    try:
        values: list[Json] = orjson.loads(
            "[" + ",".join([cell or "null" for cell in cells] if "" in cells else cells) + "]"
        )
    except ValueError:
        return None
    types = set(map(type, values))
    # orjson reads an integer beyond 64 bits as a float.
    is_exact = (
        kind is Kind.NUMBER
        or float not in types
        or not any(len(cell) > 18 and "." not in cell for cell in cells)
    )
    return (
        values
        if len(values) == len(cells) and types <= {int, float, type(None)} and is_exact
        else None
    )


def read(cells: list[str], column: Column) -> list[Json]:
    """A column without a type is text unless all its cells are numbers, booleans or nulls."""
    categories = (
        set() if column.is_opaque or column.kind is not Kind.STRING else set(column.categories)
    )
    if categories:
        spelled = {
            cell: unicodedata.normalize("NFC", cell.strip()) for cell in set(cells) - categories
        }
        others = {
            cell: None if text not in categories and text.lower() in NULLS else text
            for cell, text in spelled.items()
        }
        return [others.get(cell, cell) for cell in cells] if others else cells
    knows_texts = not column.is_opaque and set(map(type, column.categories)) == {str}
    if knows_texts or column.kind in (Kind.STRING, Kind.DATETIME, Kind.IMAGE):
        return as_texts(cells)
    if numbers := json_numbers(cells, column.kind):
        return numbers
    texts = {cell: cell.strip().replace("\u2212", "-") for cell in dict.fromkeys(cells)}
    if column.kind not in NUMERIC and any(
        re.fullmatch(r"0\d+", text) or not is_number(text) and text.lower() not in WORDS
        for text in texts.values()
    ):
        return as_texts(cells)
    if commas := list(filter(DECIMAL_COMMA.fullmatch, texts.values())):
        if any("." in text for text in texts.values()) or all(map(THOUSANDS.fullmatch, commas)):
            raise BadInput(
                f"{shown(commas[0])} in column {shown(column.name)} is ambiguous: save it with a"
                " decimal point and no thousands separator"
            )
    values = {
        cell: (
            (int if text.lstrip("+-").isdigit() else float)(text.replace(",", "."))
            if is_number(text)
            else WORDS.get(text.lower(), INFINITIES.get(text.lower(), cell))
        )
        for cell, text in texts.items()
    }
    return [values[cell] for cell in cells]
