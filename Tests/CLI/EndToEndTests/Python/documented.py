"""documented.py KEELSON ROOT [COMMIT]: prints the commands and flags that the user docs show and the binary lacks.

With COMMIT it reads the docs of that release, and leaves out what docs/CHANGELOG.md names in a code span.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

PAGES = ["README.md", "docs/guides", "docs/reference"]
# These parse their flags themselves.
OWN_PARSERS = ["server", "store", "agent", "up"]
# The docs name these processes, which only Keelson starts.
CHILDREN = ["controller-process", "dns-server", "node-process"]
FLAG = re.compile(r"(?<![\w-])--[a-z][a-z0-9-]*")


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def commands(keelson):
    """The flags and the subcommands of each command, by its words."""
    found = {}

    def walk(command, parent):
        flags = {"--" + name["name"] for argument in command.get("arguments", []) for name in argument.get("names", [])}
        for name in [command["commandName"], *command.get("aliases", [])]:
            found[(*parent, name)] = flags
            for child in command.get("subcommands", []):
                walk(child, (*parent, name))

    walk(json.loads(run(keelson, "--experimental-dump-help"))["command"], ())
    for name in OWN_PARSERS:
        found["keelson", name] = set(FLAG.findall(run(keelson, name, "--help")))
    found.update({("keelson", name): set() for name in CHILDREN})
    # A server passes the store's flags on, and `up` all flags to a server or an agent.
    found["keelson", "server"] |= found["keelson", "store"]
    found["keelson", "up"] |= found["keelson", "server"] | found["keelson", "agent"]
    return found


def pages(root, commit):
    names = run("git", "-C", root, "ls-tree", "-r", "--name-only", commit or "HEAD", *PAGES).split()
    if commit:
        return [run("git", "-C", root, "show", f"{commit}:{name}") for name in names if name.endswith(".md")]
    return [path.read_text() for page in PAGES for path in [Path(root, page), *Path(root, page).rglob("*")] if path.suffix == ".md"]


def shown(page):
    """Each command line of a page, as its words and its flags. The command reference has its flags in tables."""
    page = page.replace("\\\n", " ")
    page = re.sub(r"(?ms)^```console$.*?^```$", lambda block: "\n".join(re.findall(r"(?m)^\$ .*", block[0])), page)
    for line in re.findall(r"(?m)(?:^ *(?:\$ )?|`|sudo |\$\(|\| |&& )(keelson [a-z].*)", page):
        line = re.split(r"`| -- |[|;)#]|&&|  ", re.sub(r"'[^']*'|\"[^\"]*\"", "TEXT", re.sub(r"(?<=\S) {2,}(?=-)", " ", line)))[0]
        yield line.split(), FLAG.findall(line)
    for name, body in re.findall(r"(?ms)^###? (keelson [a-z -]+)$(.*?)(?=^##|\Z)", page):
        yield name.split(), [flag for cell in re.findall(r"(?m)^\| `(-[^`]*)`|^ +(--[a-z-]+)", body) for flag in FLAG.findall("".join(cell))]


def missing(words, flags, known):
    if words[:2] == ["keelson", "store"] and ("keelson", *words[2:3]) in known and len(words) > 2:
        words = ["keelson", *words[2:]]
    command = max((name for name in known if tuple(words[:len(name)]) == name), key=len)
    rest = words[len(command):]
    has_children = any(name[:-1] == command for name in known)
    if has_children and rest and re.fullmatch(r"[a-z][a-z-]*", rest[0]):
        return [" ".join([*command, rest[0]])]
    # A command passes flags on to its default subcommand.
    accepted = set().union(*(known[name] for name in known if name[:len(command)] == command))
    return [" ".join([*command, flag]) for flag in flags if flag not in accepted]


def main(keelson, root, commit=None):
    known = commands(keelson)
    lines = [line for page in pages(root, commit) for line in shown(page)]
    assert len(lines) > 500, f"only {len(lines)} command lines were found"
    assert missing(["keelson", "backup", "later"], [], known) and missing(["keelson", "get"], ["--later"], known)
    steps = Path(root, "docs/CHANGELOG.md").read_text() if commit else ""
    lacking = {name for words, flags in lines for name in missing(words, flags, known)}
    print(*sorted(name for name in lacking if f"`{name}`" not in steps), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
