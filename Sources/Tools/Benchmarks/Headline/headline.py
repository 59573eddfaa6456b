"""Measures the headline rows on one binary, and rewrites the table and the chart of docs/reference/BENCHMARKS.md.

The benchmarks' outputs are kept until all have passed, so a second start with the same programs goes on where the first stopped.
"""

import argparse
import hashlib
import os
import re
import shutil
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from chart import Bar, draw
from rows import ROOT, Benchmark, Row, benchmarks

PAGE: Path = ROOT / "docs/reference/BENCHMARKS.md"
GENERATED: re.Pattern[str] = re.compile(r"(?<=<!-- make benchmark-headline writes from here\. -->\n).*(?=<!-- It writes to here\. -->)", re.DOTALL)


@dataclass(frozen=True)
class Result:
    name: str
    peer: str
    row: Row
    ours: float
    theirs: float


def figures(output: str, row: Row) -> tuple[float, float]:
    number: str = r"\| +(\d[\d,]*(?:\.\d+)?)[^|]*"
    found: list[tuple[str, str]] = re.findall(rf"^\| {re.escape(row.source)} +{number}{number}\|", output, re.MULTILINE)
    if len(found) != 1:
        sys.exit(f'the benchmark printed the row "{row.source}" {len(found)} times')
    ours, theirs = (float(text.replace(",", "")) for text in found[0])
    return ours, theirs


def run(benchmark: Benchmark, turn: int, directory: Path, environment: dict[str, str]) -> str:
    command: list[str] = benchmark.command
    kept: Path = directory / f"{hashlib.sha256(repr(command).encode()).hexdigest()[:12]}-{turn}"
    if not kept.exists():
        print("+", *command, flush=True)
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=False)
        print(done.stdout, flush=True)
        if done.returncode != 0:
            sys.exit(f"the benchmark failed with status {done.returncode}")
        for row in benchmark.rows:
            figures(done.stdout, row)
        kept.write_text(done.stdout)
    return kept.read_text()


def results(benchmark: Benchmark, peer: str, outputs: list[str]) -> list[Result]:
    return [
        Result(f"{benchmark.subject}: {row.title}", peer, row,
               *(statistics.median(figures(output, row)[side] for output in outputs) for side in (0, 1)))
        for row in benchmark.rows]


def version(*command: str) -> str:
    return str(re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(command, text=True, stderr=subprocess.STDOUT))[0])


def machine() -> str:
    processors: list[str] = re.findall(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    memory: float = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return f"{len(os.sched_getaffinity(0))} cores ({processors[0] if processors else os.uname().machine}) and {memory:.0f} GiB"


def rounded(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def table(measured: list[Result]) -> str:
    return "| measurement | Keelson | peer | | ratio |\n|---|--:|--:|---|--:|\n" + "".join(
        f"| {each.name} | {rounded(each.ours)} {each.row.unit} | {rounded(each.theirs)} {each.row.unit} | {each.peer} "
        f"| {each.ours / each.theirs:.2f} |\n" for each in measured)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("keelson", "etcd", "generator", "tools"):
        parser.add_argument(f"--{name}", required=True, type=os.path.abspath)
    options: argparse.Namespace = parser.parse_args()
    if "development" in subprocess.check_output([options.keelson, "--version"], text=True):
        parser.error(f"{options.keelson} is a development build")
    if os.geteuid() != 0:
        parser.error("the benchmarks that start pods need root")
    if not Path(options.tools, "kubernetes/bin").is_dir():
        parser.error("Kubernetes is missing; `make tools` installs it if micromamba is on the PATH")
    if not GENERATED.search(PAGE.read_text()):
        parser.error(f"{PAGE} lacks the comments around its table")
    peers: dict[str, str] = {
        "etcd": "etcd " + version(options.etcd, "--version"),
        "Kubernetes": "Kubernetes " + version(options.tools + "/kubernetes/bin/kube-apiserver", "--version"),
        "nginx": "nginx " + version(options.tools + "/nginx/usr/sbin/nginx", "-v"),
    }
    environment: dict[str, str] = os.environ | {
        "ETCD": options.etcd, "PYTHONPATH": f"{options.tools}/python:{ROOT}/Tests/API/APIEndToEndTests/Python/conformance"}
    programs: bytes = Path(options.keelson).read_bytes() + Path(options.etcd).read_bytes()
    kept: Path = ROOT / ".build/headline" / hashlib.sha256(programs).hexdigest()[:12]
    kept.mkdir(parents=True, exist_ok=True)
    measured: list[Result] = []
    for benchmark in benchmarks(options.keelson, options.etcd, options.generator, options.tools):
        outputs: list[str] = [run(benchmark, turn, kept, environment) for turn in range(benchmark.runs)]
        measured += results(benchmark, peers.get(benchmark.peer, benchmark.peer), outputs)
    text: str = f"\nKeelson {version(options.keelson, '--version')} on {machine()}:\n\n{table(measured)}\n"
    PAGE.write_text(GENERATED.sub(lambda _: text, PAGE.read_text()))
    PAGE.with_name("benchmarks.svg").write_text(
        draw([Bar(each.name, each.peer, each.ours / each.theirs) for each in measured if each.row.is_charted]))
    shutil.rmtree(kept)
    print(text)


if __name__ == "__main__":
    main()
