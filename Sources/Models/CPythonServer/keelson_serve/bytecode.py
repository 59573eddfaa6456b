"""Tells which Python releases can run the functions that cloudpickle or dill has stored in a pickle. Another release would
run them wrongly or crash, and the pickle does not name its own."""

from __future__ import annotations

import re

# The arguments of a code object begin with six counts, and then the bytecode as a string of bytes.
CODE = re.compile(rb"(?:K.){5}(?:K.|M..|J....)(?:\x95.{8})?(?:C(.)|B(..)\0\0)", re.S)
# Since 3.11 a function begins with RESUME, after at most the instructions that set up cells and a
# generator.
RELEASES = (
    ({"3.11", "3.12"}, rb"(?:[\x87\x95].)*(?:K\0\x01\0)?\x97\0"),
    ({"3.13"}, rb"(?:[\x3e\x5e].)*(?:#\0 \0)?\x95\0"),
    ({"3.14"}, rb"(?:[\x3c\x61].)*(?:\"\0\x1f\0)?\x80\0"),
)
# Their bytecode cannot be told apart.
EARLY = {"3.9", "3.10"}
# By opcode: the CACHE entries that follow it in 3.11 and in 3.12. None where that release lacks it.
CACHES = {
    25: (4, 1),
    26: (None, 0),
    93: (0, 1),
    106: (4, 9),
    107: (2, 1),
    116: (5, 4),
    121: (None, 0),
    160: (10, None),
    166: (1, None),
    171: (4, 3),
    111: (0, None),
    112: (0, None),
}


def releases_of(code: bytes) -> set[str]:
    found = set(next((names for names, start in RELEASES if re.match(start, code, re.S)), EARLY))
    # The end may have been cut off.
    for match in re.finditer(rb"[^\0]\0*(?=[^\0])|\x79", code[::2]) if "3.11" in found else ():
        found -= {
            name
            for name, count in zip(("3.11", "3.12"), CACHES.get(match[0][0], ()))
            if count != len(match[0]) - 1
        }
    return found


def releases(piece: bytes) -> list[set[str]]:
    """For each function in a piece of a pickle."""
    functions = [
        piece[match.end() : match.end() + int.from_bytes(match[1] or match[2], "little")]
        for match in CODE.finditer(piece[:-2])
    ]
    return [found for code in functions if len(code) >= 4 and (found := releases_of(code))]
