"""`manual.py BINARY DIRECTORY` writes a man page for each command, from its help."""

import gzip
import json
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / ".ci"))
from reference import Node, arguments, output, spelling, walk


def escaped(text: str) -> str:
    plain: str = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return "\n".join(f"\\&{line}" for line in plain.splitlines())


def verbatim(text: str) -> str:
    return f".PP\n.nf\n{escaped(text)}\n.fi"


def item(term: str, text: str) -> str:
    return f".TP\n\\fB{escaped(term)}\\fR\n{escaped(text or ' ')}"


def body(keelson: Path, name: str, command: Node) -> Iterator[str]:
    own: list[Node] = arguments(command) if "arguments" in command else []
    if any(argument["parsingStrategy"] == "allRemainingInput" for argument in own):
        # It parses its flags itself, so only its own help has them.
        yield from (".SH DESCRIPTION", verbatim(output(keelson, *name.split()[1:], "--help")))
        return
    children: list[tuple[str, Node]] = [
        (path, child) for path, child in walk(command, name) if path.rpartition(" ")[0] == name
    ]
    operands: list[str] = [spelling(each) for each in own if each["kind"] == "positional"]
    words: list[str] = ["COMMAND"] if children else ["[OPTIONS]", *operands]
    yield from (".SH SYNOPSIS", f"\\fB{escaped(name)}\\fR {escaped(' '.join(words))}")
    if command.get("discussion"):
        yield ".SH DESCRIPTION"
        for paragraph in command["discussion"].split("\n\n"):
            is_example: bool = paragraph.startswith(("keelson ", "sudo ", "source "))
            yield verbatim(paragraph) if is_example else f".PP\n{escaped(paragraph)}"
    if children:
        yield ".SH COMMANDS"
        yield from (item(f"{path.replace(' ', '-')}(1)", each["abstract"]) for path, each in children)
    if own:
        yield ".SH OPTIONS"
    for argument in own:
        default: str = f" Default: {argument['defaultValue']}." if "defaultValue" in argument else ""
        yield item(spelling(argument), argument.get("abstract", "") + default)


def main(keelson: Path, directory: Path) -> None:
    root: Node = json.loads(output(keelson, "--experimental-dump-help"))["command"]
    version: str = output(keelson, "--version").splitlines()[0]
    directory.mkdir(parents=True, exist_ok=True)
    for name, command in [("keelson", root), *walk(root, "keelson")]:
        title: str = name.replace(" ", "-")
        lines: list[str] = [
            f'.TH {title.upper()} 1 "" "{version}" "Keelson Manual"',
            *(".SH NAME", f"{title} \\- {escaped(command['abstract'])}"),
            *body(keelson, name, command),
        ]
        text: bytes = "".join(f"{line}\n" for line in lines).encode()
        (directory / f"{title}.1.gz").write_bytes(gzip.compress(text, mtime=0))


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
