"""order.py LLVM-PROFDATA PROFILE BINARY: prints the functions of the instrumented binary that have run, for the linker's order.

Functions that the same processes start with come together, so that a process maps few pages of code.
"""

import collections
import re
import subprocess
import sys

# The compiler splits an async function and merges similar ones after it has added the counters, so the profile has no such names.
PART: re.Pattern[str] = re.compile(r"(T[QY]\d+_|Tm)+$")


def lines(*command: str) -> list[str]:
    return subprocess.check_output(command, text=True).splitlines()


def main(profdata: str, profile: str, binary: str) -> None:
    parts: dict[str, list[str]] = collections.defaultdict(list)
    for name in lines("nm", "--defined-only", "--just-symbols", "--numeric-sort", binary):
        if match := PART.search(name):
            parts[name[:match.start()]].append(name)
    functions: list[str] = [line for line in lines(profdata, "order", profile) if not line.startswith("#")]
    if not functions:
        sys.exit(f"{profile} names no function that has run")
    print("\n".join(dict.fromkeys(name for function in functions for name in (function, *parts[function]))))


if __name__ == "__main__":
    main(*sys.argv[1:])
