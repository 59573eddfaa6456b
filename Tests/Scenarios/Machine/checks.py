"""Assertions, and waiting by polling."""

import http.client
import os
import sys
from collections.abc import Callable
from typing import TypeVar

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from harness import Failure, until

# An emulated machine on a busy host is slow. Only a failing test spends this.
PATIENCE_SECONDS: int = int(os.environ.get("PATIENCE", "600"))

Value = TypeVar("Value")

# What a machine that is starting, stopping or broken causes.
ERRORS: tuple[type[Exception], ...] = (Failure, OSError, http.client.HTTPException)


def expect(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def expect_equal(what: str, found: object, wanted: object) -> None:
    expect(found == wanted, f"{what} is {found!r}, not {wanted!r}")


# What `compare` has found in the current step.
mismatches: list[str] = []


def compare(what: str, found: object, wanted: object) -> None:
    """Like `expect_equal`, but the step goes on, and leaves its machine fit for the next."""
    if found != wanted:
        mismatches.append(f"error: {what} is {found!r}, not {wanted!r}")


def expect_in(wanted: str, text: str) -> None:
    expect(wanted in text, f"{wanted!r} is not in:\n{text}")


def eventually(what: str, attempt: Callable[[], Value | None], pause: float = 1) -> Value:
    """Repeats the attempt until it returns something true."""
    return until(what, attempt, pause, ignoring=ERRORS, patience=PATIENCE_SECONDS)
