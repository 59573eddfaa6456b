"""The measurements of recording.sh, which has started the API server."""

import concurrent.futures
import http.client
import json
import os
import re
import ssl
import statistics
import subprocess
import sys
import time

KEELSON, SCRATCH = os.environ["KEELSON"], os.environ["T"]
HEADERS = {"Authorization": "Bearer admin", "Content-Type": "application/json"}
ROUNDS = 3


def connect():
    return http.client.HTTPSConnection("127.0.0.1", 7443, context=ssl._create_unverified_context())


def call(method, path, body=None, connection=None):
    connection = connection or connect()
    connection.request(method, path, body and json.dumps(body), HEADERS)
    response = connection.getresponse()
    text = response.read()
    assert response.status < 300, text
    return text.decode()


def config_map(number):
    """About 1 KiB as the server lists it."""
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"o{number}", "labels": {"app": f"a{number % 100}"}},
            "data": {f"key{key}": os.urandom(60).hex() for key in range(5)}}


def fill(numbers):
    connection = connect()
    for number in numbers:
        call("POST", "/api/v1/namespaces/default/configmaps", config_map(number), connection)


def timed(*command):
    """Seconds and peak MiB."""
    start = time.monotonic()
    process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, command
    return time.monotonic() - start, usage.ru_maxrss / 1024


def recorded_paths():
    versions = ["/api/v1"] + ["/apis/" + group["preferredVersion"]["groupVersion"] for group in json.loads(call("GET", "/apis"))["groups"]]
    return [f"{version}/{resource['name']}" for version in versions for resource in json.loads(call("GET", version))["resources"]
            if "watch" in resource["verbs"] and resource["name"] not in ("events", "leases")]


def page_with_curl(paths):
    """One curl for all first pages, and one for each further page, whose token it cannot read itself."""
    def curl(*targets):
        return subprocess.check_output(["curl", "-skf", "-H", "Authorization: Bearer admin", "-H", "Accept: application/json",
                                        *(f"https://127.0.0.1:7443{target}" for target in targets)], env={})

    start = time.monotonic()
    large = "/api/v1/configmaps"
    curl(*(path + "?limit=500&pretty=false" for path in paths if path != large))
    token = b""
    while token is not None:
        found = re.search(rb'"continue":"([^"]+)"', curl(f"{large}?limit=500&pretty=false&continue={token.decode()}")[:2000])
        token = found and found[1]
    return time.monotonic() - start


def watches():
    return sum(float(count) for count in re.findall(r'^apiserver_longrunning_requests\{.*verb="WATCH".*\} (\S+)$', call("GET", "/metrics"), re.M))


def measure_restore(count):
    manifest, location = SCRATCH + "/objects.json", SCRATCH + "/restored"
    with open(manifest, "w") as file:
        json.dump({"apiVersion": "v1", "kind": "List", "items": [config_map(number) for number in range(count)]}, file)
    call("POST", "/api/v1/namespaces", {"metadata": {"name": "applied"}})
    applied, _ = timed("kubectl", "apply", "-n", "applied", "-f", manifest)
    key = ["--encryption-key-file", SCRATCH + "/key"]
    timed(KEELSON, "backup", "run", "--once", "--to", location, *key)

    def clear():
        subprocess.run(["etcdctl", "del", "--prefix", "/registry/configmaps/applied/"], check=True, stdout=subprocess.DEVNULL)
        time.sleep(2)

    clear()
    restored, _ = timed(KEELSON, "restore", "-n", "applied", "--from", location, "--yes", *key)
    assert len(json.loads(call("GET", "/api/v1/namespaces/applied/configmaps"))["items"]) == count
    clear()
    print(f"| restore of {count} objects; kubectl apply | {restored:.1f} s | {applied:.1f} s | {restored / applied:.2f} |", flush=True)


def measure_backup(count, paths):
    ours, theirs = [], []
    for number in range(ROUNDS):
        theirs.append(page_with_curl(paths))
        ours.append(timed(KEELSON, "backup", "run", "--once", "--to", f"{SCRATCH}/{count}-{number}", "--encryption-key-file", SCRATCH + "/key"))
    seconds, curl = statistics.median(one[0] for one in ours), statistics.median(theirs)
    print(f"{count} objects: first backup {seconds:.2f} s in {max(one[1] for one in ours):.0f} MiB, curl {curl:.2f} s, "
          f"ratio {seconds / curl:.2f} (median of {ROUNDS})", flush=True)


def measure_check(count: int, resources: int) -> None:
    """A recorder that continues a backup compares it with the cluster."""
    command = [KEELSON, "backup", "run", "--to", f"{SCRATCH}/{count}-0", "--encryption-key-file", SCRATCH + "/key"]
    milliseconds = 0
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as recorder:
        for line in recorder.stderr or []:
            if "compared the recording" in line:
                figures = dict(re.findall(r"(milliseconds|resources)\W+(\d+)", line))
                milliseconds += int(figures["milliseconds"])
                resources -= int(figures["resources"])
            if resources <= 0:
                break
        with open(f"/proc/{recorder.pid}/status") as status:
            peak = int(re.findall(r"VmHWM:\s+(\d+)", status.read())[0]) // 1024
        recorder.terminate()
    print(f"{count} objects: check {milliseconds / 1000:.2f} s in {peak} MiB", flush=True)


def measure_watches(paths):
    before = watches()
    recorder = subprocess.Popen([KEELSON, "backup", "run", "--to", SCRATCH + "/watched", "--encryption-key-file", SCRATCH + "/key"], stderr=subprocess.PIPE)
    recorder.stderr.readline()
    time.sleep(3)
    print(f"recording: {watches() - before:.0f} watches for {len(paths)} resources", flush=True)
    recorder.terminate()
    recorder.wait()


def main(restored, *counts):
    with open(SCRATCH + "/key", "w") as file:
        file.write(os.urandom(32).hex())
    paths = recorded_paths()
    measure_watches(paths)
    measure_restore(restored)
    for done, count in zip((0, *counts), counts):
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(fill, (range(done + lane, count, 8) for lane in range(8))))
        measure_backup(count, paths)
        measure_check(count, len(paths))


main(*map(int, sys.argv[1:]))
