"""Writes docs/reference/CLI.md from a keelson binary's help, or checks that it is current."""

import argparse
import difflib
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

# A command or an argument, as in the output of --experimental-dump-help.
Node = dict[str, Any]

PAGE: Path = Path(__file__).resolve().parent.parent / "docs/reference/CLI.md"
INTRODUCTION: str = """\
# Command reference

`make reference` generates this page from the help of `keelson`; to change it, change the help.
Every command takes `--help`. [Using the CLI](../guides/APPLICATIONS.md) covers kubeconfigs and the differences
from kubectl."""
# Flags that many commands share are listed once. Each set is that of a command with no others.
SHARED_FLAGS: dict[str, str] = {
    "Connection flags": "keelson token list",
    "Store client flags": "keelson alarm list",
}


def output(keelson: Path, *arguments: str) -> str:
    """Runs without an environment or a terminal, so that the text is the same everywhere."""
    return subprocess.run(
        [keelson, *arguments],
        env={},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        encoding="utf-8",
        check=True,
    ).stdout


def walk(command: Node, name: str) -> Iterator[tuple[str, Node]]:
    for child in command.get("subcommands", []):
        if child["shouldDisplay"] and child["commandName"] != "help":
            path: str = f"{name} {child['commandName']}"
            yield path, child
            yield from walk(child, path)


def prose(text: str) -> str:
    """Escapes what Markdown would take for markup, outside code spans."""
    parts: list[str] = text.split("`")
    parts[::2] = [re.sub(r"([*<\[\\]|^[+-](?= ))", r"\\\1", part) for part in parts[::2]]
    return "`".join(parts)


def link(text: str, heading: str) -> str:
    return f"[{text}](#{heading.lower().replace(' ', '-')})"


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", "\\|").replace("\n", " ") for cell in cells) + " |"


def table(first: str, rows: list[str]) -> str:
    return "\n".join([row(first, "description"), "|---|---|", *rows])


def spelling(argument: Node) -> str:
    value: str = "|".join(argument.get("allValues", [])) or argument["valueName"].upper()
    if argument["kind"] == "positional":
        value += "..." if argument["isRepeating"] else ""
        value = f"-- {value}" if argument["parsingStrategy"] == "postTerminator" else value
        return f"[{value}]" if argument["isOptional"] else value
    names: list[str] = [
        ("--" if name["kind"] == "long" else "-") + name["name"] for name in argument["names"]
    ]
    names.sort(key=lambda name: name.startswith("--"))
    return ", ".join(names) + (f" {value}" if argument["kind"] == "option" else "")


def arguments(command: Node) -> list[Node]:
    return [
        argument
        for argument in command["arguments"]
        if argument["shouldDisplay"] and spelling(argument) not in ("--version", "-h, --help")
    ]


def argument_rows(command: Node) -> list[str]:
    rows: list[str] = []
    previous: Node = {}
    for argument in arguments(command):
        text: str = prose(argument.get("abstract", ""))
        # The two forms of a flag such as --wait/--no-wait come with one description.
        if argument["kind"] == "flag" and argument.get("abstract") == previous.get("abstract", ""):
            text = f"The opposite of `{spelling(previous)}`."
        elif "defaultValue" in argument:
            text += f" Default: `{argument['defaultValue']}`."
        previous = argument
        if argument["kind"] == "option" and not argument["isOptional"]:
            text += " Required."
        rows.append(row(f"`{spelling(argument)}`", text.strip()))
    return rows


def discussion(command: Node) -> Iterator[str]:
    for paragraph in filter(None, command.get("discussion", "").split("\n\n")):
        is_example: bool = paragraph.startswith(("keelson ", "sudo ", "source "))
        yield f"```text\n{paragraph}\n```" if is_example else prose(paragraph)


def section(keelson: Path, name: str, command: Node, shared: dict[str, list[str]]) -> Iterator[str]:
    yield f"{'##' if name.count(' ') == 1 else '###'} {name}"
    if any(argument["parsingStrategy"] == "allRemainingInput" for argument in arguments(command)):
        # It parses its flags itself, so only its own help has them.
        yield f"```text\n{output(keelson, *name.split()[1:], '--help').rstrip()}\n```"
        return
    aliases: str = ", ".join(f"`{alias}`" for alias in command.get("aliases", []))
    yield prose(command["abstract"]) + (f" Also spelled {aliases}." if aliases else "")
    yield from discussion(command)
    if "subcommands" in command:
        yield index(command, name)
    rows: list[str] = argument_rows(command)
    references: list[str] = []
    for title, common in shared.items():
        if set(common) <= set(rows):
            rows = [line for line in rows if line not in common]
            references.append(f"Takes the {link(title.lower(), title)}.")
    if rows:
        yield table("argument", rows)
    yield from references


def index(command: Node, name: str) -> str:
    rows: list[str] = [
        row(link(f"`{child['commandName']}`", path), prose(child["abstract"]))
        for path, child in walk(command, name)
        if path == f"{name} {child['commandName']}"
    ]
    return table("command", rows)


def page(keelson: Path) -> str:
    root: Node = json.loads(output(keelson, "--experimental-dump-help"))["command"]
    commands: dict[str, Node] = dict(walk(root, "keelson"))
    shared: dict[str, list[str]] = {
        title: argument_rows(commands[name]) for title, name in SHARED_FLAGS.items()
    }
    blocks: list[str] = [INTRODUCTION, index(root, "keelson")]
    for title, rows in shared.items():
        blocks += [f"## {title}", table("flag", rows)]
    for name, command in commands.items():
        blocks += section(keelson, name, command, shared)
    return "\n\n".join(blocks) + "\n"


def main() -> int:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", type=Path, help="the binary")
    parser.add_argument("--check", action="store_true", help="fail if the page is stale")
    options: argparse.Namespace = parser.parse_args()
    try:
        wanted: str = page(options.keelson.resolve())
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"error: cannot read the help: {error}", file=sys.stderr)
        return 1
    if not options.check:
        PAGE.write_text(wanted, encoding="utf-8")
        return 0
    present: str = PAGE.read_text(encoding="utf-8") if PAGE.exists() else ""
    if present == wanted:
        return 0
    lines: Iterator[str] = difflib.unified_diff(
        present.splitlines(), wanted.splitlines(), PAGE.name, "the help", n=1, lineterm=""
    )
    print(*lines, f"error: {PAGE.name} differs from the help; run `make reference`", sep="\n")
    return 1


if __name__ == "__main__":
    sys.exit(main())
