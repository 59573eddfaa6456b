"""Builds and runs the suites of Tests/suites.txt that the arguments choose, and ends with a line that counts their tests."""

import argparse
import os
import random
import re
import signal
import subprocess
import sys
import time
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from dataclasses import replace
from pathlib import Path

import suite_results
import suite_table
from affected import MODULE
from suite_results import Result
from suite_table import Suite

ROOT: Path = Path(__file__).resolve().parent.parent
TOOLS: Path = ROOT / ".build/tools"
LOGS: Path = ROOT / ".build/test-logs"
TABLE: list[Suite] = suite_table.parse((ROOT / "Tests/suites.txt").read_text())
TEST_MODULES: list[str] = [
    name for _, name, kind, _ in MODULE.findall((ROOT / "Package.swift").read_text()) if kind in ("tests", "endToEndTests")
]
# The builds that are make targets. Any other is a module of the development build, or of the planted one.
TARGETS: dict[str, str] = {"previous": "previous", "earlier": "earlier", "shipped": "shipped", "arm64": "dist-arm64"}
# These come from conda-forge, which needs micromamba.
CONDA_NEEDS: set[str] = {"peers", "applications", "model-servers", "containerd2"}
SEED: int = int(os.environ.get("KEELSON_SEED") or random.randrange(1, 1_000_000_000))
SEED_SECONDS: int = int(os.environ.get("SEED_SECONDS") or 120)
PROCESSES: set[subprocess.Popen[bytes]] = set()


def make(*words: str) -> list[str]:
    return ["make", "--no-print-directory", *words]


def is_optimised(suite: Suite) -> bool:
    """Whether the suite drives the optimised binary."""
    return suite.level.isdigit() and "planted" not in suite.builds


def prepare(suites: list[Suite], fetched: list[str]) -> None:
    """Downloads wait and builds compute, so they run side by side."""
    needed: list[str] = sorted({suite_table.NEEDS[need] for suite in suites for need in suite.needs} - {""} | set(fetched))
    # Both would install Debian's packages.
    subprocess.run(make("test-deps" if set(needed) - {"clients", "python-server"} else "unit-deps"), check=True)
    with subprocess.Popen(make("unit-deps", *needed), stdin=subprocess.DEVNULL) as downloads:
        targets: set[str] = {TARGETS[name] for suite in suites for name in suite.builds if name in TARGETS}
        if not os.environ.get("KEELSON") and any(is_optimised(suite) and {"keelson"} & set(suite.builds) for suite in suites):
            targets.add("keelson")
        for target in sorted(targets, key=lambda name: (name != "keelson", name)):
            subprocess.run(make(target), check=True)
        for is_planted in (False, True):
            names: set[str] = set()
            for suite in suites:
                if ("planted" in suite.builds) == is_planted:
                    names |= set(suite_table.modules(suite, TABLE, TEST_MODULES))
                    names |= set(suite.builds) - {*TARGETS, "planted"} - ({"keelson"} if is_optimised(suite) else set())
            if names:
                subprocess.run(make("test-build", "MODULES=" + " ".join(sorted(names)), "PLANTED=" + "yes" * is_planted), check=True)
    if downloads.returncode:
        raise subprocess.CalledProcessError(downloads.returncode, downloads.args)


def environment(suite: Suite, seed: int, events: Path) -> dict[str, str]:
    is_planted: bool = "planted" in suite.builds
    built: Path = ROOT / (".build-planted" if is_planted else ".build-test") / "release"
    drives_release: bool = is_optimised(suite) and bool({"keelson", "shipped"} & set(suite.builds))
    own: Path = ROOT / ".build/release/keelson" if drives_release else built / "keelson"
    variables: dict[str, str] = {
        "KEELSON": (not is_planted and os.environ.get("KEELSON")) or str(own),
        "BUILT": str(built),
        "TOOLS": str(TOOLS),
        "CONTAINERD2": str(TOOLS / "containerd2/usr/bin"),
        "SEED": str(seed),
        "EVENTS": str(events),
    }
    # The seeds of the first two levels are fixed.
    if suite.level not in ("test", "integration"):
        variables["KEELSON_SEED"] = str(seed)
    return {**os.environ, **variables}


def run_once(suite: Suite, seed: int, log: Path) -> Result:
    events: Path = log.with_suffix(".events")
    events.write_text("")
    # Linux shares the processor between sessions, and each machine of a scenario has one. So each suite gets one too.
    # Swift's threads choose their priority themselves, but that of their session outranks it.
    lower: str = "echo 19 2> /dev/null > /proc/self/autogroup; renice -n 19 $$ > /dev/null; " if "cpu" in suite.needs else ""
    with log.open("wb") as output:
        process: subprocess.Popen[bytes] = subprocess.Popen(
            ["env", "--default-signal", "bash", "-uc", lower + suite_table.command(suite, TABLE, TEST_MODULES)],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            env=environment(suite, seed, events),
            start_new_session=True,
        )
    PROCESSES.add(process)
    try:
        process.wait(None if suite.seconds is None else 1_200 + 5 * suite.seconds)
    except subprocess.TimeoutExpired:
        # Swift then prints the stack of each thread.
        process.send_signal(signal.SIGABRT)
        time.sleep(30)
        os.killpg(process.pid, signal.SIGKILL)
    status: int = process.wait()
    PROCESSES.discard(process)
    if suite.is_swift:
        result: Result = suite_results.of_swift(events.read_text(errors="replace"), status)
        if status < 0:
            result.issues.append("\n".join(log.read_text(errors="replace").splitlines()[-60:]))
    else:
        result = suite_results.of_output(suite, log.read_text(errors="replace"), status)
    events.unlink()
    if result.failed:
        result.issues.append(f"its output is in {log.relative_to(ROOT)}; its seed was {seed}")
    return result


def run(suite: Suite) -> tuple[Result, float]:
    began: float = time.monotonic()
    if "root" in suite.needs and os.geteuid() != 0:
        return Result(skipped=[f"{suite.name}: needs root"]), 0
    if CONDA_NEEDS & set(suite.needs) and not (TOOLS / "kubernetes/bin").exists():
        return Result(skipped=[f"{suite.name}: needs programs that micromamba installs"]), 0
    number: int = TABLE.index(suite) if suite in TABLE else len(TABLE)
    log: Path = LOGS / f"{number}-{re.sub(r'[^A-Za-z0-9]+', '-', suite.name)[:80].strip('-')}.log"
    seed: int = SEED
    result: Result = run_once(suite, seed, log)
    while suite.seed_step and not result.failed and time.monotonic() - began < SEED_SECONDS:
        seed += suite.seed_step
        result = run_once(suite, seed, log)
    return result, time.monotonic() - began


def idle_seconds() -> float:
    """Of all processors since the boot. Niced work is not idle time, because it yields only to its own session."""
    return int(Path("/proc/stat").read_text().split()[4]) / os.sysconf("SC_CLK_TCK")


def run_all(suites: list[Suite]) -> list[tuple[Suite, Result]]:
    """The longest begin first, or they would end alone."""
    pending: list[Suite] = sorted(suites, key=lambda suite: ("turns" not in suite.needs, -(suite.seconds or 600)))
    running: dict[Future[tuple[Result, float]], Suite] = {}
    results: list[tuple[Suite, Result]] = []
    processors: int = len(os.sched_getaffinity(0))
    idle: float = 0
    since: tuple[float, float] = (time.monotonic(), idle_seconds())
    with ThreadPoolExecutor(4 * processors + 1) as pool:
        try:
            while pending or running:
                for suite in list(pending):
                    if suite_table.may_start(suite, list(running.values()), processors, idle):
                        pending.remove(suite)
                        running[pool.submit(run, suite)] = suite
                        # The next measurement includes it.
                        idle = 0
                        since = (time.monotonic(), idle_seconds())
                for future in wait(running, timeout=0.5, return_when=FIRST_COMPLETED).done:
                    result, seconds = future.result()
                    results.append((running.pop(future), result))
                    verdict: str = "FAILED" if result.failed else "skipped" if result.skipped else "passed"
                    print(f"{verdict:<7} {seconds:5.0f} s  {results[-1][0].name[:120]}", flush=True)
                if (elapsed := time.monotonic() - since[0]) >= 2:
                    idle = (idle_seconds() - since[1]) / elapsed
                    since = (time.monotonic(), idle_seconds())
        finally:
            for process in list(PROCESSES):
                os.killpg(process.pid, signal.SIGKILL)
    return results


def report(results: list[tuple[Suite, Result]]) -> bool:
    for suite, result in results:
        if result.failed:
            print(f"\n== FAILED: {suite.name}", *result.issues[:20], *result.issues[20:][-1:], sep="\n")
    skipped: list[str] = [reason for _, result in results for reason in result.skipped]
    failed: int = sum(result.failed for _, result in results)
    if skipped:
        print("\n== skipped", *skipped, sep="\n")
    if skipped and os.environ.get("FAIL_ON_SKIP"):
        print("error: this run must skip no test")
        failed += len(skipped)
        skipped = []
    print(f"\n{sum(result.passed for _, result in results)} passed, {failed} failed, {len(skipped)} skipped")
    return failed == 0


def chosen(options: argparse.Namespace) -> list[list[Suite]]:
    """In groups that are built and run one after the other."""
    if options.modules:
        # What is left of these modules without the suites that belong to a shard.
        quick: list[Suite] = [suite for suite in TABLE if suite.kind == "swift" and suite.level in ("test", "integration")]
        narrowed: list[Suite] = []
        for suite in quick:
            names: list[str] = suite_table.modules(suite, TABLE, TEST_MODULES) if suite.rest == "*" else suite.swift_names
            if names := [name for name in names if name.partition(".")[0] in options.modules]:
                narrowed.append(replace(suite, name="swift " + " ".join(names), rest=" ".join([*names, f"'--within={options.only}'"])))
        return [narrowed]
    suites: list[Suite] = [suite for suite in TABLE if re.search(options.only, suite.name)]
    shards: list[str] = sorted({suite.level for suite in suites if suite.level.isdigit()}, key=int)
    if not options.level:
        return [suites]
    return [[suite for suite in suites if suite.level == level] for level in (shards if options.level == "shards" else [options.level])]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--level", help="test, integration, manual, a shard's number, or shards for all in turn")
    parser.add_argument("--only", default="", help="a pattern for the last column; with --modules, for the tests")
    parser.add_argument("--modules", type=str.split, help="the quick suites of these test modules")
    parser.add_argument("--fetch", type=str.split, default=[], help="further make targets for the time of the build")
    parser.add_argument("--list", action="store_true", help="prints the suites, and runs nothing")
    options: argparse.Namespace = parser.parse_args()
    os.chdir(ROOT)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    groups: list[list[Suite]] = chosen(options)
    if not groups or not all(groups):
        print("error: no suite matches; `make test-list` shows them all", file=sys.stderr)
        return 1
    if options.list:
        for suite in (suite for group in groups for suite in group):
            print(f"{suite.level:<11} {suite.seconds or '?':>5} s  {suite.name}")
        return 0
    if any("$CORPUS" in suite.name for group in groups for suite in group) and not os.environ.get("CORPUS"):
        print("error: a chosen suite needs CORPUS=DIRECTORY", file=sys.stderr)
        return 1
    LOGS.mkdir(parents=True, exist_ok=True)
    if any(suite.level not in ("test", "integration") for group in groups for suite in group):
        print(f"to repeat this run, give KEELSON_SEED={SEED}", flush=True)
    results: list[tuple[Suite, Result]] = []
    for group in groups:
        began: float = time.monotonic()
        try:
            prepare(group, options.fetch)
        except subprocess.CalledProcessError as error:
            print(f"error: {' '.join(error.cmd)[:200]} has failed\n\n0 passed, 1 failed, 0 skipped")
            return 1
        built: float = time.monotonic()
        results += run_all(group)
        print(f"== the builds took {built - began:.0f} s, and the suites {time.monotonic() - built:.0f} s", flush=True)
    return 0 if report(results) else 1


if __name__ == "__main__":
    sys.exit(main())
