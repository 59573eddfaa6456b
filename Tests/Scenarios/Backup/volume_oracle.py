"""Each seed damages a volume, restores it in a disturbed way, and compares the files by checksum. A first backup costs seconds of CPU, so
the seeds of a lane share one application and its backup, and each begins where the last one has ended."""
import collections
import concurrent.futures
import datetime
import hashlib
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import time

from oracle_apps import DISKS, Ledger, call, until

PATIENCE = os.environ["PATIENCE"]
LANES = 10 if DISKS else 5
COUNTS = collections.Counter()


class Lane(Ledger):
    def __init__(self, number):
        super().__init__(f"lane-{number}", "ledger", random.Random(number), number)
        self.log = []
        call("POST", "Namespace", body={"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}})
        # The checksums of what the application has written on top of its own data.
        self.own, self.is_own = set(), True
        self.build(backs_up=False)
        assert self.end(self.start("volume", "backup", self.name, "-n", self.namespace)) == 0, self.log
        self.saved, self.volume = self.checksum(), self.directory()
        time.sleep(2)
        self.moment = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
        time.sleep(1)

    def directory(self):
        claim = self.get("PersistentVolumeClaim")
        return self.file(claim).parent if claim and claim["spec"].get("volumeName") else None

    def checksum(self):
        """None if there are no files. A download that was cut off does not count."""
        root = self.directory()
        files = [(str(path.relative_to(root)), path.read_bytes()) for path in sorted(root.rglob("*") if root else [])
                 if ".keelson-restore" not in path.parts and path.is_file()]
        return hashlib.sha256(repr(files).encode()).hexdigest()[:12] if files else None

    def mistake_write(self):
        for _ in range(3):
            path = self.directory() / self.random.choice("ab") / self.random.choice("cdef")
            path.parent.mkdir(exist_ok=True)
            path.write_bytes(self.random.randbytes(self.random.randint(1, 50_000)))
        if self.is_own:
            self.own.add(self.checksum())

    def mistake_recreate(self):
        self.is_own = False
        super().mistake_recreate()
        if self.random.random() < 0.5:
            self.mistake_wipe()

    def mistake_wipe(self):
        for path in self.directory().iterdir():
            shutil.rmtree(path)

    def mistake_lose_disk(self):
        self.patch("Deployment", spec={"replicas": 0})
        until("the pod to end", lambda: not self.pods(), pause=0.3)
        self.mistake_wipe() if DISKS else shutil.rmtree(self.directory())

    def pods(self):
        return call("GET", "Pod", self.namespace, query="?labelSelector=app")["items"]

    def start(self, *words):
        return subprocess.Popen([os.environ["KEELSON"], *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def restore(self, overwrites):
        return self.start("restore", "-n", self.namespace, "--to", self.moment, "--yes", "--timeout", f"{PATIENCE}s", *["--overwrite-volumes"] * overwrites)

    def end(self, process):
        self.log += [*process.stdout.read().splitlines(), f"exit code {process.wait()} of {shlex.join(process.args[1:])}"]
        assert not any("timed out" in line for line in self.log), "a command has waited in vain"
        return process.returncode

    def abort(self, overwrites):
        process = self.restore(overwrites)
        for line in process.stdout:
            self.log.append(line.rstrip())
            if line.startswith("To undo"):
                break
        time.sleep(self.random.uniform(0, 10 if DISKS else 1))
        process.send_signal(self.random.choice([signal.SIGKILL, signal.SIGINT]))
        COUNTS["cut off"] += self.end(process) not in (0, 1)
        until("the scale-down to be taken back", lambda: "paused-replicas" not in str((self.get("Deployment") or {}).get("metadata", {}).get("annotations")), pause=1)

    def settle(self):
        until("one running pod", lambda: [(pod["status"]["phase"], pod["metadata"].get("deletionTimestamp")) for pod in self.pods()] == [("Running", None)], pause=0.3)

    def play(self, seed):
        self.random = random.Random(seed)
        mistake = self.random.choice(["write", "write", "delete", "recreate", "wipe", "lose_disk"])
        way = self.random.choice(["plain", "aborted", "concurrent"])
        overwrites, other_overwrites = self.random.random() < 0.35, way != "plain" and self.random.random() < 0.5
        self.log = [f"seed {seed}: {mistake}, {way}"]
        COUNTS.update([mistake, way])
        getattr(self, "mistake_" + mistake)()
        before, is_original = self.checksum(), self.directory() == self.volume
        if way == "aborted":
            self.abort(other_overwrites)
        runs = [(flag, self.restore(flag)) for flag in [overwrites] + [other_overwrites] * (way == "concurrent")]
        succeeded = [flag for flag, process in runs if self.end(process) == 0]
        if way != "concurrent" and (overwrites or mistake == "delete" or is_original and mistake in ("write", "lose_disk")):
            assert succeeded, "the restore has failed"
        if before or succeeded:
            self.settle()
            after = self.checksum()
            assert not succeeded or after in ({self.saved} if any(succeeded) else self.own), f"exit code 0, and the files are {after}"
            assert not before or after == before or after == self.saved and (overwrites or other_overwrites), "files were replaced without the flag"
            if before and after != before:
                self.undo(before, way)
        if not self.checksum() or not self.pods():
            assert self.end(self.restore(True)) == 0 and self.checksum() == self.saved, "the flag does not bring the files back"
        self.settle()
        self.is_own = self.is_own or self.checksum() in self.own

    def undo(self, before, way):
        """Of two runs, the one that came first has saved the files."""
        for line in [line for line in self.log if line.startswith("To undo")]:
            assert self.end(self.start(*shlex.split(line.split("run: keelson ")[1]), "--yes")) == 0, "the undo has failed"
            if self.checksum() == before:
                COUNTS["undone"] += 1
                # The user has chosen these files, whichever claim had written them.
                self.own.add(before)
                return
        raise AssertionError(f"no undo brings back what the {way} restore has replaced")


def play(seeds):
    """Returns how many seeds have passed."""
    lane, passed = None, 0
    for seed in seeds:
        lane = lane or Lane(seed)
        try:
            start = time.monotonic()
            lane.play(seed)
            print(f"{lane.log[0]}: {time.monotonic() - start:.0f} s", flush=True)
            passed += 1
        except (AssertionError, OSError) as error:
            print(repr(error), *lane.log, sep="\n    ", flush=True)
            lane = None
    return passed


SEEDS = range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[1]))
with concurrent.futures.ThreadPoolExecutor(LANES) as pool:
    total = sum(pool.map(play, [SEEDS[index::LANES] for index in range(LANES)]))
print(f"{total} of {len(SEEDS)} seeds passed:", dict(COUNTS))
sys.exit(total < len(SEEDS))
