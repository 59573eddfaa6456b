"""Errors whose message is meant for the user, without a traceback."""

from __future__ import annotations

import contextlib
import shlex
import sys
from collections.abc import Iterable
from typing import NoReturn

# The server's exit code when other package versions might load the model.
LOAD_FAILED = 3
# Its exit code when another attempt would fail too. The controller rolls a new revision back after
# either.
REFUSED = 4


class Refusal(Exception):
    """The model cannot be served. The message has the remedy."""


class BadInput(Exception):
    """The client's fault: status 400."""


class BadRow(BadInput):
    """A fault in one row, which is counted from 0."""

    def __init__(self, row: int, problem: str, column: str | None = None) -> None:
        super().__init__(row, problem, column)
        self.row, self.problem, self.column = row, problem, column

    def __str__(self) -> str:
        place = "" if self.column is None else f"column {shown(self.column)} of "
        return f"{place}row {self.row + 1}{self.problem}"


class BadAnswer(Exception):
    """The model's fault: status 500."""


def type_flag(column: str, kind: str) -> str:
    return "--type " + shlex.quote(f"{column}={kind}")


def shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= 80 else text[:77] + "..."


def listed(values: Iterable[object]) -> str:
    texts = [shown(value) for value in values]
    return ", ".join(texts[:20]) + (f" and {len(texts) - 20} more" if len(texts) > 20 else "")


def announce(step: str) -> None:
    """`keelson model serve` shows the last line of the log that has this prefix."""
    print("Starting:", step, file=sys.stderr, flush=True)


def fail(message: str, code: int = 1) -> NoReturn:
    """The termination message becomes the deployment's status.

    Where there is no such file, the log's end does.
    """
    print(message, file=sys.stderr, flush=True)
    with contextlib.suppress(OSError), open("/dev/termination-log", "r+", errors="replace") as file:
        file.write(message[:3000])
        file.truncate()
    sys.exit(code)
