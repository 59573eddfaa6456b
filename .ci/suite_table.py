"""Reads Tests/suites.txt, and makes a shell command of each row (docs/internals/TESTING.md)."""

import re
from dataclasses import dataclass

# What a suite can need, with the make target that installs it. `cpu` and `turns` tell the scheduler.
NEEDS: dict[str, str] = {
    "root": "",
    "cpu": "",
    "turns": "",
    "clients": "clients",
    "python-server": "python-server",
    "tools": "tools",
    "peers": "tools",
    "applications": "application-tools",
    "model-servers": "model-servers",
    "mlserver-wheels": "mlserver-wheels",
    "containerd2": "containerd2",
}
ROW: re.Pattern[str] = re.compile(
    r"(?P<level>test|integration|manual|\d+) +(?P<seconds>\d+|\?) +(?P<needs>\S+) +(?P<builds>\S+) +"
    r"(?P<name>(?P<variables>(?:[A-Z][A-Z0-9_]*=\S+ )*)(?:every (?P<step>\d+) )?"
    r"(?P<kind>swift|again|unittest|conformance|run|[A-Z]\w*/[\w-]+)(?: (?P<rest>.*))?)"
)
SWIFT_OPTION: re.Pattern[str] = re.compile(r"'--[^']*'|--\S+")


@dataclass(frozen=True)
class Suite:
    level: str
    # None if it has not been measured.
    seconds: int | None
    needs: tuple[str, ...]
    builds: tuple[str, ...]
    # The row's last column.
    name: str
    variables: str
    # The suite is repeated with a seed that grows by this, for a time.
    seed_step: int | None
    kind: str
    rest: str

    @property
    def is_swift(self) -> bool:
        return self.kind in ("swift", "again")

    @property
    def is_scenario(self) -> bool:
        return "/" in self.kind

    @property
    def swift_names(self) -> list[str]:
        """Modules, and suites as `Module.Suite`."""
        return SWIFT_OPTION.sub("", self.rest).split() if self.is_swift else []


def parse(text: str) -> list[Suite]:
    suites: list[Suite] = []
    for line in re.sub(r" *\\\n *", " ", text).splitlines():
        if not line.strip() or line.startswith("#"):
            continue
        row: re.Match[str] | None = ROW.fullmatch(line.rstrip())
        if not row:
            raise ValueError(f"expected a level, seconds, needs, builds and a suite: {line}")
        needs, builds = (() if row[name] == "-" else tuple(row[name].split(",")) for name in ("needs", "builds"))
        if unknown := set(needs) - set(NEEDS):
            raise ValueError(f"unknown need {min(unknown)}: {line}")
        seconds: int | None = None if row["seconds"] == "?" else int(row["seconds"])
        step: int | None = int(row["step"]) if row["step"] else None
        suites.append(Suite(row["level"], seconds, needs, builds, row["name"], row["variables"], step, row["kind"], row["rest"] or ""))
    return suites


def claimed(table: list[Suite]) -> set[str]:
    """The modules and Swift suites that have a row. A row with `again` repeats them, and claims nothing."""
    return {name for suite in table if suite.kind == "swift" for name in suite.swift_names} - {"*"}


def modules(suite: Suite, table: list[Suite], test_modules: list[str]) -> list[str]:
    """The test modules in which a row has tests."""
    if suite.swift_names == ["*"]:
        return [name for name in test_modules if name not in claimed(table)]
    return [name.partition(".")[0] for name in suite.swift_names]


def pattern(names: list[str]) -> str:
    """Matches the identifiers of the tests in these modules and suites."""
    return "^(" + "|".join(re.escape(name) + ("/" if "." in name else r"\.") for name in names) + ")"


def swift_arguments(suite: Suite, table: list[Suite], test_modules: list[str]) -> str:
    """A Swift test belongs to the row that names its suite, or else its module, or else to `*`."""
    names: list[str] = modules(suite, table, test_modules) if suite.swift_names == ["*"] else suite.swift_names
    others: list[str] = sorted(name for name in claimed(table) if "." in name and name.partition(".")[0] in names)
    words: list[str] = ["--filter", f"'{pattern(names)}'"]
    if others:
        words += ["--skip", f"'{pattern(others)}'"]
    # Tests with real clocks run a few at a time, since a processor that is busy with a thousand others makes them late.
    width: str | None = None if "cpu" in suite.needs else "4"
    for option in SWIFT_OPTION.findall(suite.rest):
        name, _, value = option.strip("'").partition("=")
        if name == "--width":
            width = value
        elif name == "--within":
            words[1] = f"'{pattern(names)}.*{value}'"
        else:
            words += [name, f"'{value}'"]
    if width:
        words += ["--experimental-maximum-parallelization-width", width]
    return " ".join(words)


def command(suite: Suite, table: list[Suite], test_modules: list[str]) -> str:
    """For bash, in the root of the package."""
    if suite.is_swift:
        program: str = "$BUILT/keelsonPackageTests.xctest --testing-library swift-testing"
        events: str = "--event-stream-output-path $EVENTS --event-stream-version 0"
        text: str = f"{program} {events} {swift_arguments(suite, table, test_modules)}"
    elif suite.is_scenario:
        text = f"bash Tests/Scenarios/{suite.kind}.sh $KEELSON {suite.rest}"
    elif suite.kind == "unittest":
        script, _, arguments = suite.rest.partition(" ")
        text = f"${{PYTHON:-/usr/bin/python3}} -B Tests/Scenarios/{script}.py {arguments}"
    elif suite.kind == "conformance":
        script, _, arguments = suite.rest.partition(" ")
        variables: str = "PATH=/usr/bin:/bin PYTHONPATH=$TOOLS/python ETCD_WAL_SEGMENT_BYTES=4194304 GOGC=400"
        text = f"env -i {variables} /usr/bin/python3 -B Tests/API/APIEndToEndTests/Python/conformance/{script}.py $KEELSON {arguments}"
    else:
        text = suite.rest
    exports: str = f"export {suite.variables.strip()}; " if suite.variables else ""
    return f"{exports}exec {text}".rstrip()


def may_start(suite: Suite, running: list[Suite], processors: int, idle_processors: float) -> bool:
    """Whether a suite starts now. With too many at once, a cluster gets so little CPU that its own timeouts expire."""
    if "cpu" in suite.needs:
        return not any("cpu" in other.needs for other in running)
    if "turns" in suite.needs and any("turns" in other.needs for other in running):
        return False
    waiting: int = sum("cpu" not in other.needs for other in running)
    return waiting <= processors or (waiting < 4 * processors and idle_processors >= 0.25)
