"""What all Python test scripts share: polling, ports, and processes with their logs."""

import functools
import glob
import os
import shutil
import socket
import subprocess
import tempfile
import time
import types
import unittest

# Seconds that a wait may take. Only a failing test spends them.
PATIENCE = int(os.environ.get("PATIENCE", "180"))
# Apart from TestPorts.swift, node ports and the kernel's ephemeral ports.
PORTS = range(21_000, 30_000)
# On a busy disk an fsync can outlast etcd's request timeout, or a leader's term.
IN_MEMORY = "/dev/shm" if os.access("/dev/shm", os.W_OK) and shutil.disk_usage("/dev/shm").free > 4 << 30 else None


class Failure(AssertionError):
    pass


def until(what, condition, pause=0.05, ignoring=(), patience=PATIENCE):
    """Polls until the condition returns something true, and returns that. `ignoring` are the errors that mean "not yet"."""
    deadline = time.monotonic() + patience
    while True:
        try:
            if last := condition():
                return last
        except ignoring as error:
            last = error
        if time.monotonic() > deadline:
            raise Failure(f"timed out waiting for {what}; the last attempt gave: {last!r}")
        time.sleep(pause)


def free_port():
    """A port that no other script gets while this one runs, whether or not it is bound."""
    for offset in range(len(PORTS)):
        port = PORTS[(os.getpid() * 97 + offset) % len(PORTS)]
        claim = socket.socket(socket.AF_UNIX)
        try:
            # An abstract address is exclusive in its network namespace, and ends with its process.
            claim.bind(f"\0keelson-test-port-{port}")
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", port))
        except OSError:
            claim.close()
            continue
        claim.detach()
        return port
    raise OSError("no free port")


def read_log(path):
    with open(path, errors="replace") as log:
        return log.read()


def add_logs(error, *paths):
    """Has the end of each log printed with the error."""
    for path in paths:
        error.add_note(f"-- {os.path.basename(path)}\n" + "\n".join(read_log(path).splitlines()[-40:]))


class Process(subprocess.Popen):
    """A server whose output is appended to a file. A `with` block kills it, and adds that log to any error."""

    def __init__(self, command, log, **options):
        self.log_path = log
        with open(log, "ab") as output:
            self.log_start = output.tell()
            super().__init__([str(word) for word in command], stdout=output, stderr=output, **options)

    def log(self):
        """What this process has written, without earlier ones that had the same file."""
        with open(self.log_path, "rb") as log:
            log.seek(self.log_start)
            return log.read().decode(errors="replace")

    def until(self, what, condition, **options):
        """Like `until`, but fails at once if the process exits."""
        found = until(what, lambda: self.poll() is not None or condition(), **options)
        if self.returncode is not None:
            raise Failure(f"{self.args[0]} exited with {self.returncode} before {what}:\n{self.log()[-4000:]}")
        return found

    def await_log(self, text):
        self.until(f'"{text}" in the log', lambda: text in self.log())
        return self

    def stop(self):
        self.terminate()
        self.wait(PATIENCE)

    def crash(self):
        self.kill()
        self.wait()

    def __exit__(self, kind, error, traceback):
        self.crash()
        if isinstance(error, Exception):
            add_logs(error, self.log_path)


class Case(unittest.TestCase):
    """Has the scratch directory `root`. A failure prints the logs in it."""

    def __init__(self, name):
        super().__init__(name)
        for method in "setUp", name:
            setattr(self, method, self.with_logs(getattr(self, method)))

    def with_logs(self, method):
        @functools.wraps(method)
        def logged(_):
            try:
                method()
            except Exception as error:
                add_logs(error, *sorted(glob.glob(self.root + "/*.log")))
                raise

        return types.MethodType(logged, self)

    @functools.cached_property
    def root(self):
        path = tempfile.mkdtemp(prefix="keelson-test-", dir=IN_MEMORY)
        self.addCleanup(shutil.rmtree, path)
        return path

    def spawn(self, name, command, **options):
        """A process with the log NAME.log, which is killed at the end of the test."""
        process = Process(command, f"{self.root}/{name}.log", **options)
        self.addCleanup(process.crash)
        return process
