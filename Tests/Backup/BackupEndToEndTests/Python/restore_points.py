"""Usage: restore_points.py KEELSON COUNT, in a scratch directory, with the AWS variables of a
service that has a bucket named `bucket`.

Restores COUNT random revisions of a continuous backup, starts a store on each and compares it with
a model. Then damages a segment in each way that a bucket can.
"""

import base64
import copy
import hashlib
import hmac
import json
import os
import random
import re
import shutil
import subprocess
import sys
import time
import urllib.request

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../../../Scenarios/Harness")
from harness import Process, free_port, until

KEELSON, COUNT = sys.argv[1], int(sys.argv[2])
LOCATION, KEY = "s3://bucket/points", "--encryption-key-file=key"
CLIENT_URL, PEER_URL = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
rng = random.Random(22)


def snapshot(*words):
    done = subprocess.run([KEELSON, "snapshot", *words], capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def s3(method, key="", query="", body=b""):
    """A signed request. Key and query must be in their canonical form."""
    endpoint, now = os.environ["AWS_ENDPOINT_URL"], time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    path, scope = f"/bucket/{key}".rstrip("/"), now[:8] + "/us-east-1/s3/aws4_request"
    headers = {
        "content-md5": base64.b64encode(hashlib.md5(body).digest()).decode(),
        "content-type": "application/octet-stream", "host": endpoint.partition("//")[2],
        "x-amz-content-sha256": hashlib.sha256(body).hexdigest(), "x-amz-date": now}
    names, lines = ";".join(headers), "".join(f"{k}:{v}\n" for k, v in headers.items())
    request = "\n".join([method, path, query, lines, names, headers["x-amz-content-sha256"]])
    text = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
    code = b"AWS4" + os.environ["AWS_SECRET_ACCESS_KEY"].encode()
    for step in scope.split("/") + [text]:
        code = hmac.digest(code, step.encode(), "sha256")
    headers["authorization"] = (
        f"AWS4-HMAC-SHA256 Credential={os.environ['AWS_ACCESS_KEY_ID']}/{scope}, "
        f"SignedHeaders={names}, Signature={code.hex()}")
    url = f"{endpoint}{path}?{query}".rstrip("?")
    return urllib.request.urlopen(urllib.request.Request(url, body, headers, method=method)).read()


def b64(text):
    return base64.b64encode(text.encode()).decode()


class Store:
    def __init__(self, directory, *flags):
        self.url = CLIENT_URL
        self.command = [
            "setpriv", "--pdeathsig", "KILL", KEELSON, "store", "--data-dir", directory,
            "--wal-segment-bytes=1048576", *flags]

    def __enter__(self):
        self.process = Process(self.command + [
            "--listen-client-urls", self.url, "--advertise-client-urls", self.url,
            "--listen-peer-urls", PEER_URL], "store.log").await_log("ready to serve")
        return self

    def __exit__(self, *outcome):
        self.process.stop()
        self.process.__exit__(*outcome)

    def __call__(self, path, **fields):
        return json.load(urllib.request.urlopen(
            f"{self.url}/v3/{path}", json.dumps(fields).encode()))

    def metric(self, name):
        page = urllib.request.urlopen(self.url + "/metrics").read().decode()
        return int((re.findall(rf"(?m)^keelson_backup_{name} (\d+)", page) or [0])[0])

    def state(self):
        found = self("kv/range", key=b64("\0"), range_end=b64("\0"))
        keys = {
            base64.b64decode(one["key"]).decode(): [one["value"]] + [
                int(one.get(name, 0))
                for name in ("create_revision", "mod_revision", "version", "lease")]
            for one in found.get("kvs", [])}
        leases = {
            int(one["ID"]): int(self("lease/timetolive", ID=one["ID"])["grantedTTL"])
            for one in self("lease/leases").get("leases", [])}
        return int(found["header"]["revision"]), keys, leases


class Model:
    def __init__(self):
        self.revision, self.keys, self.leases = 1, {}, {}
        # Granting a lease, or revoking an unused one, makes no revision: one has several states.
        self.states = {}
        self.record()

    def record(self):
        state = copy.deepcopy((self.revision, self.keys, self.leases))
        self.states.setdefault(self.revision, []).append(state)

    def put(self, store, keys, lease=0):
        self.revision += 1
        value = b64(str(rng.random()))
        store("kv/txn", success=[
            {"request_put": {"key": b64(key), "value": value, "lease": lease}} for key in keys])
        for key in keys:
            _, created, _, version, _ = self.keys.get(key, [0, self.revision, 0, 0, 0])
            self.keys[key] = [value, created, self.revision, version + 1, lease]
        self.record()

    def drop(self, is_gone):
        kept = {key: one for key, one in self.keys.items() if not is_gone(key, one[4])}
        self.revision += len(kept) < len(self.keys)
        self.keys = kept

    def step(self, store):
        key, choice = f"k{rng.randrange(10, 50)}", rng.randrange(20)
        lease = rng.choice([0, *self.leases])
        if choice < 3:
            lease, ttl = rng.randrange(1, 1 << 62), rng.randrange(10_000, 20_000)
            store("lease/grant", ID=lease, TTL=ttl)
            self.leases[lease] = ttl
        elif choice < 5 and lease:
            store("lease/revoke", ID=lease)
            del self.leases[lease]
            self.drop(lambda _, held: held == lease)
        elif choice < 8:
            store("kv/deleterange", key=b64(key), range_end=b64(key + "~"))
            self.drop(lambda name, _: name.startswith(key))
        else:
            return self.put(store, [key, key + "/x"][:rng.randrange(1, 3)], lease)
        self.record()


def write(model, rounds, interval):
    flags = [f"--backup-dir={LOCATION}", "--backup-continuous", KEY, "--backup-keep=1000",
             f"--backup-interval={interval}", "--backup-segment-interval=20ms"]
    with Store("data", *flags) as store:
        until("a snapshot", lambda: store.metric("last_success_timestamp_seconds"))
        for _ in range(rounds):
            for _ in range(20):
                model.step(store)
            model.put(store, ["round"])
            until("the archive", lambda: store.metric("archived_revision") == model.revision)
            store("kv/compaction", revision=model.revision)
        if interval == "1s":
            taken = store.metric("last_success_timestamp_seconds")
            until("a snapshot", lambda: store.metric("last_success_timestamp_seconds") > taken)


def check(model, revision):
    code, text = snapshot("restore", LOCATION, KEY, f"--to-revision={revision}",
                          "--data-dir=restored", "--bump-revision=0")
    assert code == 0, text
    with Store("restored") as store:
        state = store.state()
    assert state in model.states[revision], f"{state} is none of {model.states[revision]}"
    shutil.rmtree("restored")


def segments():
    """Key, first and last revision of each."""
    query, found = "list-type=2&prefix=points%2Fsegments%2F", []
    while page := re.findall(r"<Key>([^<]*/(\d+)-from-(\d+)-\d+\.segment)<", s3(
            "GET", query=query + ("&start-after=" + found[-1][0].replace("/", "%2F") if found else "")
            ).decode()):
        found += [(key, int(first), int(last)) for key, last, first in page]
    return found


def damage(model):
    listed = segments()
    assert all(a[2] + 1 == b[1] for a, b in zip(listed, listed[1:])), f"gap or overlap: {listed}"
    (before, _, restorable), (key, first, last), _ = listed[-3:]
    good = s3("GET", key)
    altered = bytearray(good)
    altered[len(good) // 2 + 30] ^= 1
    for content, problem in [
            (bytes(altered), "fails its checksum"), (good[:-7], "cut off"),
            (s3("GET", before), "repeats another segment"), (None, "are missing")]:
        s3("PUT" if content else "DELETE", key, body=content or b"")
        subject = key if content else f"revisions {first} to {last}"
        code, text = snapshot("restore", LOCATION, KEY, "--data-dir=never")
        assert code == 1 and subject in text and problem in text, text
        assert f"the last revision that can be restored is {restorable} " in text, text
        assert not os.path.exists("never")
        code, text = snapshot("verify", LOCATION, KEY)
        assert code == 1 and subject in text and f" to {restorable}, " in text, text
    check(model, restorable)
    s3("PUT", key, body=good)


def consume(model):
    """A consumer that resumes gets every change, or is told which ones are gone."""
    log = ["log", LOCATION, KEY, "-o", "json", "--from-revision"]
    assert snapshot("prune", LOCATION, "--keep=1")[0] == 0
    oldest = segments()[0][1]
    code, text = snapshot(*log, "2")
    assert code == 3 and f"revisions 2 to {oldest - 1} were removed by retention" in text, text
    with subprocess.Popen(["setpriv", "--pdeathsig", "KILL", KEELSON, "snapshot", *log,
                           str(oldest), "-f"], stdout=subprocess.PIPE) as follower:
        try:
            write(model, 1, "1h")
            seen = []
            while model.revision not in seen:
                seen.append(json.loads(follower.stdout.readline())["revision"])
        finally:
            follower.kill()
    assert seen == sorted(seen) and set(seen) == set(range(oldest, model.revision + 1)), seen
    check(model, model.revision)


def main():
    with open("key", "wb") as file:
        file.write(os.urandom(32))
    model = Model()
    write(model, 2 + COUNT // 10, "1s")
    write(model, 4, "1h")
    for revision in rng.sample(sorted(model.states), COUNT):
        check(model, revision)
    damage(model)
    consume(model)
    print(f"{COUNT} revisions equal the model")


main()
