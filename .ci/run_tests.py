"""Runs Swift tests, and takes their results from Swift Testing's event stream.

With KEELSON_RESULTS, a path, it appends a line for each test to that file, and the recorded issues to the same path
with `.issues`. With KEELSON_PASSED, a directory, `--each-test` notes there which tests have passed, and does not run
those again. Any argument that this program does not know goes to the tests.
"""

import argparse
import hashlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO, Any

NO_TEST_MATCHES: int = 69
# The tests themselves run make, whose results are not ours.
RESULTS: str | None = os.environ.pop("KEELSON_RESULTS", None)
PASSED: str | None = os.environ.pop("KEELSON_PASSED", None)
if PASSED:
    # A test may run dozens of scenarios, so each of those is noted too.
    os.environ["KEELSON_PASSED_SCENARIOS"] = PASSED
PRINTING = threading.Lock()


@dataclass
class Run:
    """What one test process has reported."""

    status: int
    # For the name of each test: started, passed, failed or skipped.
    outcomes: dict[str, str] = field(default_factory=dict)
    issues: list[str] = field(default_factory=list)

    @property
    def has_passed(self) -> bool:
        return self.status == 0 and bool(self.outcomes) and not self.issues


def read_events(path: Path, status: int) -> Run:
    run = Run(status)
    functions: set[str] = set()
    # A process that is killed may leave half of its last line.
    for line in path.read_text(errors="replace").split("\n")[:-1]:
        record: dict[str, Any] = json.loads(line)
        payload: dict[str, Any] = record["payload"]
        if record["kind"] == "test":
            if payload["kind"] == "function":
                functions.add(payload["id"])
            continue
        name: str = payload.get("testID", "outside of a test")
        texts: list[str] = [message["text"] for message in payload.get("messages", [])]
        if payload["kind"] == "issueRecorded" and not payload["issue"]["isKnown"]:
            lines: list[str] = "\n".join(texts).splitlines()
            run.issues.append(f"{name}: " + "\n".join(excerpt(lines)))
            run.outcomes[name] = "failed"
        elif name not in functions:
            continue
        elif payload["kind"] == "testSkipped":
            run.outcomes[f"{name}: {' '.join(texts)}".replace("\n", " ")] = "skipped"
        elif payload["kind"] == "testStarted":
            run.outcomes[name] = "started"
        elif payload["kind"] == "testEnded" and run.outcomes.get(name) == "started":
            run.outcomes[name] = "passed"
    run.issues += [f"{name} did not end" for name, outcome in run.outcomes.items() if outcome == "started"]
    if status not in (0, NO_TEST_MATCHES) and not run.issues:
        run.issues.append(f"the tests exited with {status}")
    return run


def excerpt(lines: list[str]) -> list[str]:
    """The start of an issue, and the place where a scenario says why it failed."""
    reasons: list[int] = [index for index, line in enumerate(lines) if line.startswith("FAILED") and index >= 12]
    return [line[:1000] for line in lines[:12] + (lines[reasons[0] :][:5] if reasons else [])]


def wait(process: subprocess.Popen[bytes], events: Path, silence: int | None) -> int:
    """Aborts tests that report nothing for `silence` seconds, which prints the stack of each thread."""
    while silence:
        try:
            return process.wait(1)
        except subprocess.TimeoutExpired:
            if time.time() - events.stat().st_mtime > silence:
                process.send_signal(signal.SIGABRT)
                break
    return process.wait()


def run_process(command: list[str], silence: int | None, is_alone: bool) -> Run:
    with tempfile.TemporaryDirectory(prefix="keelson-tests-") as directory:
        events: Path = Path(directory, "events")
        events.touch()
        log: Path = Path(directory, "output")
        with log.open("wb") as file:
            output: IO[bytes] | None = None if is_alone else file
            process: subprocess.Popen[bytes] = subprocess.Popen(
                ["env", "--default-signal=INT,QUIT", *command, "--event-stream-output-path", str(events), "--event-stream-version", "0"],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )
        run: Run = read_events(events, wait(process, events, silence))
        with PRINTING:
            sys.stdout.buffer.write(log.read_bytes())
            sys.stdout.flush()
            report(run)
    return run


def report(run: Run) -> None:
    if RESULTS:
        with open(RESULTS, "a") as results, open(RESULTS + ".issues", "a") as issues:
            results.writelines(f"{outcome.replace('started', 'failed')} {name}\n" for name, outcome in run.outcomes.items())
            issues.writelines(issue + "\n" for issue in run.issues)
    elif run.status < 0:
        print(*("error: " + issue for issue in run.issues), sep="\n")


def run_once(command: list[str], name: str) -> Run:
    note: Path | None = Path(PASSED, hashlib.sha256(name.encode()).hexdigest()[:16]) if PASSED else None
    if note and note.exists():
        print(f"passed in an earlier run: {name}", flush=True)
        earlier = Run(0, {name: "passed"})
        with PRINTING:
            report(earlier)
        return earlier
    run: Run = run_process([*command, "--filter", f"^\\Q{name}\\E"], None, False)
    if note and run.has_passed and "skipped" not in run.outcomes.values():
        note.touch()
    return run


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    # In one process, a descriptor that one module closes late can be another module's socket.
    parser.add_argument("--each-module", type=str.split, help="gives each of these modules a process of its own")
    parser.add_argument("--within", default="", help="a pattern for the tests of those modules")
    parser.add_argument("--each-test", help="gives each test that matches this pattern a process of its own")
    parser.add_argument("--processes", type=int, default=3, help="how many run at a time")
    parser.add_argument("--silence", type=int, help="seconds without an event after which a process is aborted")
    options, command = parser.parse_known_args()
    runs: list[Run]
    with ThreadPoolExecutor(options.processes) as pool:
        if options.each_module:
            commands: list[list[str]] = [[*command, "--filter", f"^{name}\\.{options.within}"] for name in options.each_module]
            runs = list(pool.map(lambda each: run_process(each, options.silence, False), commands))
            # A pattern may match nothing in most modules.
            runs = [run for run in runs if run.status != NO_TEST_MATCHES or not options.within]
        elif options.each_test:
            names: list[str] = subprocess.check_output([*command, "--list-tests"], text=True).splitlines()
            # The other tests are few and long. If they began last, they would end alone.
            names.sort(key=lambda name: name.startswith("ScenarioTests."))
            runs = list(pool.map(lambda name: run_once(command, name), filter(re.compile(options.each_test).search, names)))
        else:
            runs = [run_process(command, options.silence, True)]
    if not runs or any(run.status == NO_TEST_MATCHES for run in runs):
        print("error: no test matches")
    return 0 if runs and all(run.has_passed for run in runs) else 1


if __name__ == "__main__":
    sys.exit(main())
