"""Checks a store whose members are the machines m1 to m3 of links.sh.

one_way                    nobody can connect to m3's peer port, and it serves and leads all the same
join MB MBIT MILLISECONDS  m2 joins a store of so many MB under load, over a link of that rate and one-way delay
steady SECONDS MILLISECONDS  requests run for so long with that delay between members: none fails, with at most one election
"""

import asyncio
import base64
import contextlib
import itertools
import json
import os
import re
import subprocess
import sys
import threading
import time
import urllib.request

from harness import Process, until

T = os.environ["T"]
KEELSON = os.environ["KEELSON"]
HOSTS = [1, 2, 3]


def encoded(data):
    return base64.b64encode(data if isinstance(data, bytes) else data.encode()).decode()


def call(host, method, **body):
    with urllib.request.urlopen(f"http://10.9.0.{host}:2379/v3/{method}", json.dumps(body).encode(), timeout=30) as answer:
        return json.load(answer)


def put(host, key, value="v"):
    return call(host, "kv/put", key=encoded(key), value=encoded(value))


def value(host, key):
    return base64.b64decode(call(host, "kv/range", key=encoded(key))["kvs"][0]["value"]).decode()


def on(host, *command):
    return ["nsenter", f"--net=/run/netns/m{host}", *command]


class Relay:
    """Forwards the peer ports of all members with a delay, since not every kernel has netem."""

    def __init__(self, milliseconds):
        self.delay = milliseconds / 1e3
        self.bytes = 0
        threading.Thread(target=asyncio.run, args=(self.serve(),), daemon=True).start()

    @staticmethod
    def url(host):
        return f"http://10.9.0.254:{2380 + host}"

    async def serve(self):
        servers = [await asyncio.start_server(lambda *ends, host=host: self.connect(host, *ends), "10.9.0.254", 2380 + host) for host in HOSTS]
        await asyncio.gather(*(server.serve_forever() for server in servers))

    async def connect(self, host, reader, writer):
        with contextlib.suppress(OSError), contextlib.closing(writer):
            far_reader, far_writer = await asyncio.open_connection(f"10.9.0.{host}", 2380)
            with contextlib.closing(far_writer):
                await asyncio.gather(self.carry(reader, far_writer), self.carry(far_reader, writer))

    async def carry(self, reader, writer):
        parts = asyncio.Queue(256)

        async def read():
            with contextlib.suppress(OSError):
                while data := await reader.read(1 << 16):
                    await parts.put((time.monotonic() + self.delay, data))
            await parts.put(None)

        reading = asyncio.create_task(read())
        while part := await parts.get():
            await asyncio.sleep(part[0] - time.monotonic())
            self.bytes += len(part[1])
            writer.write(part[1])
            await writer.drain()
        writer.close()
        await reading


def start(host, hosts, url=lambda host: f"http://10.9.0.{host}:2380", flags=()):
    client = f"http://10.9.0.{host}:2379"
    return Process(on(
        host, KEELSON, "store", f"--name=m{host}", f"--data-dir={T}/store{host}", f"--listen-client-urls={client}",
        f"--advertise-client-urls={client}", f"--listen-peer-urls=http://10.9.0.{host}:2380", f"--initial-advertise-peer-urls={url(host)}",
        "--initial-cluster=" + ",".join(f"m{each}={url(each)}" for each in hosts), *flags), f"{T}/m{host}.log")


def await_writes(hosts):
    for host in hosts:
        until(f"a write at m{host}", lambda host=host: put(host, "ready"), ignoring=OSError)


def status(host):
    return call(host, "maintenance/status")


def one_way():
    for verdict in "drop", "reject with tcp reset":
        rules = f"flush ruleset; add table ip t; add chain ip t c {{ type filter hook input priority 0; }}; add rule ip t c tcp dport 2380 {verdict}"
        subprocess.run(on(3, "nft", rules), check=True)
        with start(1, HOSTS), start(2, HOSTS), start(3, HOSTS):
            await_writes(HOSTS)
            for leader in 1, 3:
                wanted = status(leader)["header"]["member_id"]

                def transfer(wanted=wanted):
                    current = next(host for host in HOSTS if status(host)["header"]["member_id"] == status(host).get("leader"))
                    call(current, "maintenance/transfer-leadership", targetID=wanted)
                    return all(status(host).get("leader") == wanted for host in HOSTS)

                until(f"m{leader} to lead", transfer, ignoring=(OSError, StopIteration))
                for writer, reader in itertools.permutations(HOSTS, 2):
                    text = f"{verdict} {leader} {writer} {reader}"
                    until("a write", lambda writer=writer, text=text: put(writer, "key", text), ignoring=OSError)
                    assert until("a read", lambda reader=reader: value(reader, "key"), ignoring=OSError) == text


@contextlib.contextmanager
def repeating(request):
    """Calls `request` with 0, 1, 2 and so on during the block. Yields the errors."""
    errors, done = [], threading.Event()

    def run():
        for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
            try:
                request(number)
            except OSError as error:
                errors.append(error)

    thread = threading.Thread(target=run)
    thread.start()
    try:
        yield errors
    finally:
        done.set()
        thread.join()


def join(megabytes, megabits, milliseconds):
    relay = Relay(milliseconds)
    flags = ["--snapshot-catchup-entries=100", "--quota-backend-bytes=8000000000"]
    with start(1, [1], relay.url, flags) as first:
        await_writes([1])
        for number in range(10 * megabytes):
            put(1, f"bulk/{number}", os.urandom(100_000))
        subprocess.run(f"tc qdisc add dev to-m2 root tbf rate {megabits}mbit burst 256k latency 100ms".split(), check=True)

        def write(number):
            put(1, f"busy/{number % 100}", os.urandom(20_000))
            # The clients write at a fifth of the link's rate.
            time.sleep(5 * 20_000 * 8 / (megabits * 1e6))

        with repeating(write) as errors:
            # The log must have forgotten the first entries, or no image is needed.
            time.sleep(12)
            member = call(1, "cluster/member/add", peerURLs=[relay.url(2)], isLearner=True)["member"]["ID"]
            began = time.monotonic()
            with start(2, [1, 2], relay.url, [*flags, "--initial-cluster-state=existing"]):
                until("the promotion", lambda: call(1, "cluster/member/promote", ID=member), ignoring=OSError, pause=0.5)
                await_writes([2])
                seconds = time.monotonic() - began
                put(2, "last", "joined")
                assert value(1, "last") == "joined"
                assert not errors, errors
                images = first.log().count("sending snapshot to follower")
                first.crash()
    print(f"joined in {seconds:.0f} s, with {images} image; the link carried {relay.bytes / 1e6:.0f} MB, {relay.bytes * 8 / seconds / 1e6:.0f} Mbit/s")
    assert images == 1


def steady(seconds, milliseconds):
    options = {"url": Relay(milliseconds).url} if milliseconds else {}
    with start(1, HOSTS, **options) as a, start(2, HOSTS, **options) as b, start(3, HOSTS, **options) as c:
        await_writes(HOSTS)

        def elections():
            return sum(len(re.findall("became leader", member.log())) for member in (a, b, c))

        before, count = elections(), itertools.count()

        def request(number):
            put(1 + number % 3, "key", str(number))
            if value(1 + (number + 1) % 3, "key") != str(number):
                raise OSError("a stale read")
            next(count)
            time.sleep(0.05)

        with repeating(request) as errors:
            time.sleep(seconds)
        print(f"{2 * next(count)} requests, {len(errors)} failed; {elections() - before} elections")
        assert not errors and elections() - before <= 1, errors


if __name__ == "__main__":
    {"one_way": one_way, "join": join, "steady": steady}[sys.argv[1]](*map(int, sys.argv[2:]))
