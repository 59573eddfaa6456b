"""What a suite has reported: in Swift Testing's event stream, or else in its output."""

import json
import re
from dataclasses import dataclass, field
from typing import Any

from suite_table import Suite


@dataclass
class Result:
    passed: int = 0
    failed: int = 0
    # Each with its reason.
    skipped: list[str] = field(default_factory=list)
    issues: list[str] = field(default_factory=list)


def of_swift(events: str, status: int) -> Result:
    """A test that never ends is named."""
    result = Result()
    # For the name of each test: started, passed or failed.
    outcomes: dict[str, str] = {}
    functions: set[str] = set()
    # A process that is killed may leave half of its last line.
    for line in events.split("\n")[:-1]:
        record: dict[str, Any] = json.loads(line)
        payload: dict[str, Any] = record["payload"]
        if record["kind"] == "test":
            if payload["kind"] == "function":
                functions.add(payload["id"])
            continue
        name: str = payload.get("testID", "outside of a test")
        texts: list[str] = [message["text"] for message in payload.get("messages", [])]
        if payload["kind"] == "issueRecorded" and not payload["issue"]["isKnown"]:
            result.issues.append(f"{name}: " + "\n".join(line[:1000] for line in "\n".join(texts).splitlines()[:12]))
            outcomes[name] = "failed"
        elif name not in functions:
            continue
        elif payload["kind"] == "testSkipped":
            result.skipped.append(f"{name}: {' '.join(texts)}".replace("\n", " "))
        elif payload["kind"] == "testStarted":
            outcomes[name] = "started"
        elif payload["kind"] == "testEnded" and outcomes.get(name) == "started":
            outcomes[name] = "passed"
    result.issues += [f"{name} did not end" for name, outcome in outcomes.items() if outcome == "started"]
    result.passed = sum(outcome == "passed" for outcome in outcomes.values())
    result.failed = len(outcomes) - result.passed
    if not result.failed and (status != 0 or not (outcomes or result.skipped)):
        result.failed = 1
        result.issues.append(f"the tests exited with {status}" if outcomes else "no test has run")
    return result


def of_output(suite: Suite, output: str, status: int) -> Result:
    """A suite that counts nothing is one test."""
    result = Result(passed=1)
    has_run: bool = not suite.is_scenario or "scenario passed" in output
    if suite.kind == "unittest":
        ran: list[str] = re.findall(r"(?m)^Ran (\d+) tests? in", output)
        skipped: int = sum(map(int, re.findall(r"(?m)^(?:OK|FAILED) \(.*skipped=(\d+)", output)))
        has_run = bool(ran) and int(ran[-1]) > 0
        result.passed = int(ran[-1]) - skipped if ran else 0
        result.skipped = [suite.name] * skipped
    elif counts := re.findall(r"(?m)^(\d+) passed, (\d+) failed$", output):
        result.passed, result.failed = (sum(int(count[column]) for count in counts) for column in (0, 1))
    if status == 0 and has_run and not result.failed:
        return result
    lines: list[str] = [line[:1000] for line in output.splitlines()]
    # A scenario says why it failed, and then describes its cluster.
    reason: int | None = next((index for index, line in enumerate(lines) if line.startswith(("FAILED (line", "FAIL:", "ERROR:"))), None)
    shown: list[str] = lines[-40:] if reason is None else lines[max(0, reason - 5) : reason + 35]
    return Result(failed=max(1, result.failed), issues=["\n".join([*shown, f"exit code {status}"])])
