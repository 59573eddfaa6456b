"""Measures the first `make keelson` of one or more checkouts.

It reports the CPU time of the whole build, and of the longest chain of modules that wait for each
other. A machine with many cores waits for that chain. A module counts with its longest compiler job.
"""

import argparse
import functools
import json
import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

SAMPLE_SECONDS: float = 0.2


@dataclass
class Build:
    cpu_seconds: float
    # The CPU seconds of each compiler job, by module and process ID.
    jobs: dict[str, dict[int, float]]
    dependencies: dict[str, list[str]]

    def seconds(self, modules: list[str]) -> float:
        return sum(max(self.jobs[module].values()) for module in modules)

    def longest_chain(self) -> list[str]:
        @functools.cache
        def ending_with(module: str) -> list[str]:
            chains = [ending_with(other) for other in self.dependencies[module] if other in self.jobs]
            return max(chains, key=self.seconds, default=[]) + [module]

        return ending_with("keelson")


def sample(checkout: Path, jobs: dict[str, dict[int, float]]) -> None:
    """Records the CPU time so far of each compiler that works for this checkout."""
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/stat") as file:
                name, _, fields = file.read().rpartition(") ")
            if not name.endswith("(swift-frontend"):
                continue
            command = Path(f"/proc/{pid}/cmdline").read_text()
        except OSError:
            continue  # The process has just ended.
        module = command.partition("\0-module-name\0")[2].partition("\0")[0]
        if module and f"{checkout}/.build/" in command:
            ticks = sum(map(int, fields.split()[11:13]))
            jobs.setdefault(module, {})[int(pid)] = ticks / os.sysconf("SC_CLK_TCK")


def measure(checkout: Path) -> Build:
    if (checkout / ".build/release").exists():
        sys.exit(f"{checkout} has been built before; name a new checkout")
    jobs: dict[str, dict[int, float]] = {}
    make = subprocess.Popen(["make", "-C", str(checkout), "keelson"], stdout=sys.stderr)
    while True:
        ended, status, usage = os.wait4(make.pid, os.WNOHANG)
        if ended:
            break
        sample(checkout, jobs)
        time.sleep(SAMPLE_SECONDS)
    if status != 0:
        sys.exit(f"the build of {checkout} failed")
    description = json.loads((checkout / ".build/release/description.json").read_text())
    return Build(usage.ru_utime + usage.ru_stime, jobs, description["targetDependencyMap"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkouts", nargs="+", type=Path, help="the ratios are to the first")
    parser.add_argument("--modules", action="store_true", help="print the CPU seconds of each module's jobs")
    arguments = parser.parse_args()
    first: Build | None = None
    for checkout in arguments.checkouts:
        build = measure(checkout.resolve())
        first = first or build
        if arguments.modules:
            for module, jobs in sorted(build.jobs.items(), key=lambda item: -sum(item[1].values())):
                print(module, *(f"{seconds:.1f}" for seconds in jobs.values()))
        chain = build.longest_chain()
        print(f"{checkout}: {build.cpu_seconds:.0f} s of CPU ({build.cpu_seconds / first.cpu_seconds:.2f})")
        ratio = build.seconds(chain) / first.seconds(first.longest_chain())
        print(f"  longest chain: {build.seconds(chain):.0f} s ({ratio:.2f})")
        print("  " + ", ".join(f"{module} {build.seconds([module]):.0f}" for module in chain))


if __name__ == "__main__":
    main()
