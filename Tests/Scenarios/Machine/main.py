"""Follows docs/guides/INSTALLING.md on virtual machines; docs/internals/TESTING.md lists the steps."""

import argparse
import os
import random
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

import checks
import debian
import image
import manual
import network
import steps_archive
import steps_diagnosis
import steps_install
import steps_node
import steps_pods
import steps_power
import steps_recovery
import steps_volumes
from lab import Lab
from manual import ROOT

PREVIOUS_COMMIT: str = "99854a74"
STEPS: dict[str, Callable[[Lab], None]] = {
    "install": steps_install.install,
    "deployment": steps_pods.deployment,
    "model": steps_pods.model,
    "diagnosis": steps_diagnosis.diagnosis,
    "nfs": steps_volumes.nfs,
    "volume-backup": steps_volumes.backup,
    "limits": steps_pods.limits,
    "host": steps_pods.host,
    "protection": steps_node.protection,
    "doctor": steps_node.doctor,
    "backup": steps_install.backup,
    "reboot": steps_power.reboot,
    "power-cuts": steps_power.power_cuts,
    "firewall": steps_node.firewall,
    "identity": steps_node.identity,
    "join": steps_install.join,
    "removal": steps_install.removal,
    "upgrade": steps_install.upgrade,
    "rolling": steps_install.rolling,
    "recovery": steps_recovery.recovery,
    "archive": steps_archive.archive,
    "wireguard": steps_archive.wireguard,
    "selinux": steps_archive.selinux,
}
BARE_STEPS: list[str] = ["archive", "wireguard"]
OF_ARCHIVE: set[str] = {*BARE_STEPS, "selinux"}
# The others get the machine that the step before them left, or else a new one with a server.
BRING_THEIR_MACHINE: set[str] = {"install", "upgrade", "rolling", "recovery", *OF_ARCHIVE}
# The releases run side by side, except in these steps, whose four machines need all processors.
RUN_ALONE: set[str] = {"recovery"}


def parse() -> argparse.Namespace:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keelson", type=Path, required=True)
    parser.add_argument("--previous", type=Path, help=f"the binary of commit {PREVIOUS_COMMIT}")
    parser.add_argument("--cache", type=Path, default=ROOT / ".build/machine")
    parser.add_argument("--releases", nargs="+", choices=debian.CODENAMES, default=list(debian.CODENAMES))
    parser.add_argument("--steps", nargs="+", choices=STEPS, default=list(STEPS))
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    options: argparse.Namespace = parser.parse_args()
    if list(options.releases) == [image.BARE_RELEASE]:
        options.steps = [step for step in options.steps if step in BARE_STEPS] or BARE_STEPS
    if "upgrade" in options.steps and options.previous is None:
        parser.error("the step upgrade needs --previous")
    if os.geteuid() != 0:
        parser.error("the machines' images and network need root")
    return options


def make_packages(options: argparse.Namespace, work: Path) -> None:
    def package(scripts: Path, binary: Path, name: str, **environment: str) -> None:
        subprocess.run(
            [scripts / "package", binary.resolve(), work / "files" / name],
            env=os.environ | environment,
            stdout=subprocess.DEVNULL,
            check=True,
        )

    if OF_ARCHIVE & set(options.steps):
        places: list[str] = [f"KEELSON={options.keelson.resolve()}", f"DESTDIR={work}/files/dist"]
        subprocess.run(["make", "-C", ROOT, "dist", *places], stdout=subprocess.DEVNULL, check=True)
    if set(options.steps) - OF_ARCHIVE:
        package(ROOT / "Sources/Tools/Packaging", options.keelson, "current")
    if "rolling" in options.steps:
        # Another binary, in a package of a later version.
        unpacked: Path = work / "next"
        current: Path = next((work / "files/current").glob("*.deb"))
        subprocess.run(["dpkg-deb", "--raw-extract", current, unpacked], check=True)
        with (unpacked / "usr/bin/keelson").open("a") as binary:
            binary.write("next\n")
        subprocess.run(["sed", "-i", "s/^Version: .*/&.next/", unpacked / "DEBIAN/control"], check=True)
        (work / "files/next").mkdir()
        subprocess.run(["dpkg-deb", "-Zzstd", "--build", unpacked, work / "files/next"], stdout=subprocess.DEVNULL, check=True)
    if "upgrade" in options.steps:
        # With that commit's own units and scripts. Without git its version is the lower one.
        tree: Path = work / "previous"
        tree.mkdir()
        archive: bytes = subprocess.check_output(
            ["git", "archive", PREVIOUS_COMMIT, ".ci", "Sources/Tools/Packaging", "manifests", "docs", "README.md"], cwd=ROOT
        )
        subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
        # The package takes its dependencies' licenses from there.
        (tree / ".build").symlink_to(ROOT / ".build")
        package(tree / "Sources/Tools/Packaging", options.previous, "previous", GIT_DIR=str(tree / "none"))


def cpu_seconds(lab: Lab) -> float:
    """Of this process's children: those that have ended, and the machines that run."""
    ended: resource.struct_rusage = resource.getrusage(resource.RUSAGE_CHILDREN)
    ticks: int = 0
    for machine in lab.machines.values():
        if machine.is_running:
            fields: list[str] = Path(f"/proc/{machine.qemu.pid}/stat").read_text().split()
            ticks += int(fields[13]) + int(fields[14])
    return ended.ru_utime + ended.ru_stime + ticks / os.sysconf("SC_CLK_TCK")


def run_step(lab: Lab, name: str) -> bool:
    start, cpu = time.monotonic(), cpu_seconds(lab)
    checks.mismatches.clear()
    manual.followed.clear()
    ended_early: list[str] = []
    try:
        if name not in BRING_THEIR_MACHINE and lab.client is None:
            lab.install()
        STEPS[name](lab)
    except Exception:  # noqa: BLE001 - a fault of the test itself also needs the journal
        ended_early.append(traceback.format_exc(limit=-4))
    passed: bool = not checks.mismatches and not ended_early
    if not passed:
        print(*lab.logs(), *checks.mismatches, *ended_early, sep="\n")
        print(f"error: repeat with make test-machine DEBIAN={lab.release}", end=" ")
        print(f"STEPS={name} SEED={lab.seed}")
    if ended_early:
        # What it left would fail the next step too.
        lab.close()
    print(
        f"Debian {lab.release} {name:<11} {'passed' if passed else 'FAILED'}"
        f" {time.monotonic() - start:4.0f} s, {cpu_seconds(lab) - cpu:4.0f} s of CPU"
    )
    return passed


def run_release(options: argparse.Namespace, work: Path, steps: list[str], release: str) -> list[set[str] | None]:
    """Moves this process into a network of its own. Returns the blocks that each step has followed, or None if it failed."""
    results: list[set[str] | None] = []
    with tempfile.TemporaryDirectory(dir=work) as name:
        files: Path = shutil.copytree(work / "files", Path(name, "files"), copy_function=os.link)
        network.isolate()
        peer = network.Peer(files, files / "hello.tar")
        lab = Lab(release, image.cached(release, options.cache), options.keelson.resolve(), peer, Path(name), options.seed)
        try:
            for step in steps:
                if release == image.BARE_RELEASE and step not in BARE_STEPS:
                    continue
                results.append(set(manual.followed) if run_step(lab, step) else None)
        finally:
            lab.close()
    return results


def main() -> int:
    sys.stdout.reconfigure(line_buffering=True)
    options: argparse.Namespace = parse()
    options.cache = options.cache.resolve()
    options.cache.mkdir(parents=True, exist_ok=True)
    for release in options.releases:
        image.cached(release, options.cache)
    results: list[set[str] | None] = []
    with tempfile.TemporaryDirectory(prefix="run-", dir=options.cache) as name:
        work = Path(name)
        make_packages(options, work)
        subprocess.check_call([ROOT / "manifests/quickstart/containers/build-image", work / "files/hello.tar"])
        for is_alone in False, True:
            steps: list[str] = [step for step in options.steps if (step in RUN_ALONE) == is_alone]
            with ProcessPoolExecutor(1 if is_alone else len(os.sched_getaffinity(0))) as pool:
                for each in pool.map(partial(run_release, options, work, steps), options.releases if steps else []):
                    results += each
    passed: list[set[str]] = [blocks for blocks in results if blocks is not None]
    failures: int = len(results) - len(passed)
    untested: set[str] = set(manual.BLOCKS).difference(*passed)
    if untested and not failures and set(options.steps) == set(STEPS):
        print(f"error: no step follows these blocks of docs/guides/INSTALLING.md: {sorted(untested)}")
        failures += 1
    print(f"{len(passed)} passed, {failures} failed")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
