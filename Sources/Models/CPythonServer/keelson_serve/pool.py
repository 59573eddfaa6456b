"""The queue of requests, and the worker processes that take them one at a time."""

from __future__ import annotations

import asyncio
import collections
import dataclasses
import os
import pickle
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path
from typing import cast

from .messages import Findings, LastResponse, Request, Response, framed
from .requirements import first, text_of
from .settings import Settings

QUEUED_REQUESTS_MAX = 10_000
QUEUED_BYTES_MAX = 256 << 20
# The least time for which a prediction may go on after its client has left.
GRACE_SECONDS = 10
# The pause before each replacement of a series, so that bad requests cannot keep a replica loading.
PAUSES_SECONDS = (0, 0, 0, 10, 20, 30)
# A series ends after so long without a replacement.
SERIES_SECONDS = 300
PAUSED = Response(503, "the model's workers keep failing, and the next one has not started yet")


def memory_kills() -> int | None:
    """How many processes of this cgroup the kernel has killed for memory; None if that cannot be
    read."""
    for line in text_of(Path("/proc/self/cgroup")).splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers in ("", "memory"):
            root, name = (
                Path("/sys/fs/cgroup", controllers),
                "memory.oom_control" if controllers else "memory.events",
            )
            # A container has its own cgroup mounted as the root.
            for file in (root / path.lstrip("/") / name, root / name):
                if os.access(file, os.R_OK) and (count := first(r"^oom_kill (\d+)", text_of(file))):
                    return int(count)
    return None


class WorkerEnded(Exception):
    def __init__(self, status: int, earlier_kills: int | None) -> None:
        self.code = status if status >= 0 else 128 - status
        self.was_killed = status == -signal.SIGKILL
        cause = f"ended with exit code {self.code}"
        if self.was_killed and (earlier_kills is None or memory_kills() != earlier_kills):
            cause = (
                f"was killed, {'probably ' if earlier_kills is None else ''}because it ran out of"
                " memory. Raise --memory (spec.resources), or use fewer workers or smaller"
                " requests"
            )
        super().__init__("the model's process " + cause)


class Worker(asyncio.Protocol):
    def __init__(self) -> None:
        self.earlier_kills = memory_kills()
        self.socket, theirs = socket.socketpair()
        with theirs:
            self.process = subprocess.Popen(
                [sys.executable, "-u", "-m", "keelson_serve.worker", str(theirs.fileno())],
                pass_fds=[theirs.fileno()],
            )
        self.buffer = bytearray()
        self.reply: asyncio.Future[object] = asyncio.Future()

    async def start(self, settings: Settings) -> Findings:
        """Returns once the model is loaded and proven."""
        self.transport, _ = await asyncio.get_running_loop().create_unix_connection(
            lambda: self, sock=self.socket
        )
        return cast(Findings, await self.ask(settings))

    def ask(self, message: Settings | Request) -> asyncio.Future[object]:
        if self.transport.is_closing():
            raise WorkerEnded(self.process.wait(), self.earlier_kills)
        self.reply = asyncio.Future()
        self.transport.write(framed(message))
        return self.reply

    def data_received(self, data: bytes) -> None:
        self.buffer += data
        if len(self.buffer) >= 8 + int.from_bytes(self.buffer[:8], "big") and not self.reply.done():
            self.reply.set_result(pickle.loads(self.buffer[8:]))
            self.buffer.clear()

    def kill(self) -> None:
        # A child of the worker may hold the socket open.
        self.process.kill()
        self.transport.abort()

    async def stop(self) -> None:
        """Returns once its memory, also that on a GPU, is free for the next worker."""
        self.kill()
        await asyncio.to_thread(self.process.wait)

    def connection_lost(self, exc: Exception | None) -> None:
        self.process.kill()
        if not self.reply.done():
            self.reply.set_exception(WorkerEnded(self.process.wait(), self.earlier_kills))


class Pool:
    """A client that leaves, or whose deadline passes, cancels the future that `submit` has
    returned."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.queue: collections.OrderedDict[asyncio.Future[Response], Request] = (
            collections.OrderedDict()
        )
        self.queued_bytes = 0
        self.has_work = asyncio.Event()
        self.running: dict[asyncio.Future[Response], Worker] = {}
        self.overdue: set[Worker] = set()
        self.tasks: list[asyncio.Task[None]] = []
        self.ready = 0
        self.grace: float = GRACE_SECONDS
        self.replacements = 0
        self.series = 0
        self.paused = 0
        self.last_replacement: tuple[float, str] | None = None

    async def start(self, count: int) -> Findings:
        """The first worker finds the schema, and all later ones get it.

        Returns what that worker has found.
        """
        workers = [Worker()]
        found = await workers[0].start(self.settings)
        self.settings = dataclasses.replace(
            self.settings, schema=found.report.get("schema", {}), is_proven=True
        )
        workers += [Worker() for _ in range(count - 1)]
        await asyncio.gather(*(worker.start(self.settings) for worker in workers[1:]))
        self.ready, self.tasks = (
            count,
            [asyncio.ensure_future(self.feed(worker)) for worker in workers],
        )
        return found

    @property
    def is_paused(self) -> bool:
        return 0 < self.paused == len(self.tasks)

    def submit(self, request: Request) -> asyncio.Future[Response]:
        future: asyncio.Future[Response] = asyncio.Future()
        if self.is_paused:
            future.set_result(PAUSED)
            return future
        if len(self.queue) >= QUEUED_REQUESTS_MAX or self.queued_bytes > QUEUED_BYTES_MAX:
            future.set_result(Response(503, "the replica's queue is full: try again later"))
            return future
        self.queue[future] = request
        self.queued_bytes += len(request.content)
        future.add_done_callback(self.forget)
        self.has_work.set()
        return future

    def forget(self, future: asyncio.Future[Response]) -> None:
        if future in self.queue:
            self.queued_bytes -= len(self.queue.pop(future).content)
        elif future in self.running:
            asyncio.get_running_loop().call_later(self.grace, self.interrupt, future)

    def interrupt(self, future: asyncio.Future[Response]) -> None:
        if worker := self.running.get(future):
            self.overdue.add(worker)
            worker.kill()

    async def feed(self, worker: Worker) -> None:
        while True:
            while not self.queue:
                self.has_work.clear()
                await self.has_work.wait()
            future, request = self.queue.popitem(last=False)
            self.queued_bytes -= len(request.content)
            self.running[future], start, problem = worker, time.monotonic(), ""
            has_ended = False
            try:
                reply = cast("Response | LastResponse", await worker.ask(request))
                response, problem = reply if isinstance(reply, LastResponse) else (reply, "")
                # An impatient client must not cost a slow model its worker.
                self.grace = max(self.grace, 2 * (time.monotonic() - start))
            except WorkerEnded as end:
                problem = (
                    f"a prediction still ran {self.grace:.0f} s after its request had timed out or"
                    " its client had left"
                    if worker in self.overdue
                    else str(end)
                )
                response = Response(500, problem)
                has_ended = True
            del self.running[future]
            if not future.done():
                future.set_result(response)
            if problem:
                self.overdue.discard(worker)
                await worker.stop()
                worker = await self.replacement(problem, retries=not has_ended)

    async def replacement(self, problem: str, retries: bool) -> Worker:
        """`retries` is for a worker that failed its example. The cause may be a service that the
        model calls, and the container's back-off would outlast that service's outage."""
        print("replacing a worker, because", problem, file=sys.stderr)
        if self.last_replacement and time.monotonic() - self.last_replacement[0] > SERIES_SECONDS:
            self.series = 0
        self.replacements += 1
        self.ready -= 1
        while True:
            self.last_replacement = (time.monotonic(), problem)
            await self.pause()
            try:
                worker = Worker()
                await worker.start(self.settings)
            except (WorkerEnded, OSError) as error:
                if retries:
                    continue
                # The node restarts the container, and reports why.
                os._exit(getattr(error, "code", 1) or 1)
            self.ready += 1
            return worker

    async def pause(self) -> None:
        """Requests do not wait through it, unless another worker can take them."""
        seconds = PAUSES_SECONDS[min(self.series, len(PAUSES_SECONDS) - 1)]
        self.series += 1
        if not seconds:
            return
        self.paused += 1
        for future in list(self.queue) if self.is_paused else []:
            if not future.done():
                future.set_result(PAUSED)
        await asyncio.sleep(seconds)
        self.paused -= 1
