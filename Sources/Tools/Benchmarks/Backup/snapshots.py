"""Times `keelson snapshot save` and `restore` beside etcdctl and etcdutl, on the same objects,
and the restore of one namespace beside `snapshot verify`."""

import argparse
import json
import os
import random
import shutil
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.request

TRANSACTION_BYTES = 5_000_000
WORDS = "auth billing cart catalog export gateway index ledger mail media orders search".split()


def pod_template(rng):
    """A pod as an API server stores it. What differs between replicas is a %(field)s."""
    app = f"{rng.choice(WORDS)}-{rng.choice(WORDS)}-{rng.randrange(1000)}"
    replica_set = f"{app}-{rng.randbytes(5).hex()}"
    image = f"registry.example/{app}:{rng.randrange(9)}.{rng.randrange(40)}.{rng.randrange(20)}"
    env = [{"name": f"{word.upper()}_{rng.choice(['URL', 'TOKEN', 'ID'])}",
            "value": rng.randbytes(rng.randrange(4, 20)).hex()}
           for word in rng.sample(WORDS, rng.randrange(2, 9))]
    conditions = ["Initialized", "Ready", "ContainersReady", "PodScheduled"]
    spec = {
        "containers": [{
            "name": app, "image": image, "env": env, "imagePullPolicy": "IfNotPresent",
            "ports": [{"containerPort": rng.randrange(1024, 9999), "protocol": "TCP"}],
            "resources": {"requests": {"cpu": f"{rng.randrange(1, 20) * 50}m",
                                       "memory": f"{rng.randrange(1, 32) * 64}Mi"}},
            "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
            "volumeMounts": [{"name": "kube-api-access-%(token)s", "readOnly": True,
                              "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}]}],
        "dnsPolicy": "ClusterFirst", "nodeName": "node-%(node)d", "restartPolicy": "Always",
        "schedulerName": "default-scheduler", "serviceAccountName": "default",
        "terminationGracePeriodSeconds": 30,
        "volumes": [{"name": "kube-api-access-%(token)s", "projected": {"sources": [
            {"serviceAccountToken": {"expirationSeconds": 3607, "path": "token"}},
            {"configMap": {"name": "kube-root-ca.crt"}}]}}]}
    status = {
        "conditions": [{"type": kind, "status": "True", "lastTransitionTime": "%(time)s"}
                       for kind in conditions],
        "containerStatuses": [{
            "name": app, "containerID": "containerd://%(container)s", "image": image,
            "imageID": f"{image}@sha256:{rng.randbytes(32).hex()}", "ready": True,
            "restartCount": 0, "state": {"running": {"startedAt": "%(time)s"}}}],
        "hostIP": "10.0.0.%(node)d", "podIP": "%(ip)s", "podIPs": [{"ip": "%(ip)s"}],
        "phase": "Running", "qosClass": "Burstable", "startTime": "%(time)s"}

    def fields(value):
        if isinstance(value, list):
            return {f"k:{index}": fields(item) for index, item in enumerate(value)}
        return {f"f:{k}": fields(v) for k, v in value.items()} if isinstance(value, dict) else {}

    metadata = {
        "name": replica_set + "-%(name)s", "namespace": rng.choice(WORDS), "uid": "%(uid)s",
        "creationTimestamp": "%(time)s", "labels": {"app": app},
        "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": replica_set,
                             "uid": rng.randbytes(16).hex(), "controller": True}],
        "managedFields": [{"manager": "kube-controller-manager", "operation": "Update",
                           "time": "%(time)s", "fieldsV1": fields({"spec": spec})}]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec, "status": status}
    key = f"/registry/pods/{metadata['namespace']}/{metadata['name']}"
    return key, json.dumps(pod, separators=(",", ":"))


def field(number, data):
    """A length-delimited protobuf field."""
    head, size = bytearray([number << 3 | 2]), len(data)
    while size >= 128:
        head.append(size & 127 | 128)
        size >>= 7
    return bytes(head) + bytes([size]) + data


def transactions(megabytes):
    """gRPC messages that put pods of 2,000 Deployments, in random order."""
    rng = random.Random(1)
    templates = [pod_template(rng) for _ in range(2000)]
    for _ in range(megabytes * 1_000_000 // TRANSACTION_BYTES):
        message = bytearray()
        while len(message) < TRANSACTION_BYTES:
            key, value = rng.choice(templates)
            noise = rng.randbytes(56).hex()
            own = {
                "name": noise[:10], "token": noise[10:15], "uid": noise[16:48],
                "container": noise[48:], "node": rng.randrange(250),
                "ip": socket.inet_ntoa(b"\x0a" + rng.randbytes(3)),
                "time": time.strftime("%FT%TZ", time.gmtime(1.7e9 + rng.randrange(10**7)))}
            put = field(1, (key % own).encode()) + field(2, (value % own).encode())
            message += field(2, field(2, put))
        yield b"\0" + len(message).to_bytes(4, "big") + message


def heap_megabytes(pid):
    """Resident memory without mapped files, which are page cache."""
    with open(f"/proc/{pid}/status") as status:
        return sum(int(line.split()[1]) for line in status if line.startswith("RssAnon")) / 1000


def measure(command):
    """Seconds and peak memory of a command, which starts with no writes pending."""
    os.sync()
    with tempfile.TemporaryFile() as output:
        start, peak = time.monotonic(), 0
        process = subprocess.Popen(command, stdout=output, stderr=output)
        while process.poll() is None:
            peak = max(peak, heap_megabytes(process.pid))
            time.sleep(0.005)
        seconds = time.monotonic() - start
        output.seek(0)
        if process.returncode:
            raise SystemExit(f"{' '.join(command)}: {output.read().decode()}")
    return seconds, peak


class Store:
    def __init__(self, command, directory):
        with socket.socket() as client, socket.socket() as peer:
            for listener in client, peer:
                listener.bind(("127.0.0.1", 0))
            self.url, peer_url = (f"http://127.0.0.1:{s.getsockname()[1]}" for s in (client, peer))
        self.process = subprocess.Popen(command + [
            "--data-dir", directory, "--listen-client-urls", self.url,
            "--advertise-client-urls", self.url, "--listen-peer-urls", peer_url,
            "--initial-advertise-peer-urls", peer_url, "--initial-cluster", f"default={peer_url}",
            "--quota-backend-bytes", str(8 << 30), "--max-txn-ops", "10000",
            "--max-request-bytes", str(2 * TRANSACTION_BYTES), "--log-level", "fatal"])

    def wait(self):
        while self.process.poll() is None:
            try:
                return urllib.request.urlopen(self.url + "/health").close()
            except OSError:
                time.sleep(0.05)
        raise SystemExit(f"{self.process.args[0]} did not start")

    def send(self, path):
        """Starts a transaction; the returned process prints the gRPC status."""
        return subprocess.Popen([
            "curl", "-sS", "--http2-prior-knowledge", "-H", "content-type: application/grpc",
            "--data-binary", "@" + path, "-o", "/dev/null", "-D", "-",
            self.url + "/etcdserverpb.KV/Txn"], stdout=subprocess.PIPE)

    def stop(self):
        self.process.terminate()
        self.process.wait()


def fill(stores, messages, path):
    pending = []

    def finish():
        for request in pending:
            if b"grpc-status: 0" not in (headers := request.communicate()[0]):
                raise SystemExit(f"a transaction failed: {headers.decode()}")

    for message in messages:
        finish()
        with open(path, "wb") as file:
            file.write(message)
        pending = [store.send(path) for store in stores]
    finish()


def compare(options, megabytes, root):
    keelson, etcd = options.keelson, options.etcd
    stores = [Store([etcd + "/etcd"], root + "/etcd"), Store([keelson, "store"], root + "/keelson")]
    save = [keelson, "snapshot", "save", "--endpoints", stores[1].url]
    restore = [keelson, "snapshot", "restore"]
    with open(root + "/key", "wb") as file:
        file.write(os.urandom(32))
    key = ["--encryption-key-file", root + "/key"]
    rows = {
        "etcd": ([etcd + "/etcdctl", "--endpoints", stores[0].url, "snapshot", "save"],
                 [etcd + "/etcdutl", "snapshot", "restore"]),
        "keelson, zstd": (save + ["--compression", "zstd"], restore),
        "keelson, zstd, encrypted": (save + key, restore + key),
        "keelson, uncompressed": (save, restore)}
    results = {name: [] for name in rows}
    try:
        for store in stores:
            store.wait()
        if not os.path.exists(root + "/filled"):
            fill(stores, transactions(megabytes), root + "/message")
            os.rename(root + "/message", root + "/filled")
        for _ in range(options.rounds):
            for name, (saving, restoring) in rows.items():
                snapshot, restored = root + "/snapshot", root + "/restored"
                results[name].append((
                    *measure(saving + [snapshot]),
                    *measure(restoring + [snapshot, "--data-dir", restored]),
                    os.path.getsize(snapshot) / 1e6))
                os.remove(snapshot)
                shutil.rmtree(restored)
    finally:
        for store in stores:
            store.stop()
    medians = {name: list(map(statistics.median, zip(*runs))) for name, runs in results.items()}
    base = medians["etcd"]
    print(f"{megabytes} MB of pods, median of {options.rounds}")
    for name, (save, save_peak, restore, restore_peak, size) in medians.items():
        print(f"  {name:24} save {save:5.2f} s ({save / base[0]:.2f}x) {save_peak:4.0f} MB"
              f"   restore {restore:5.2f} s ({restore / base[2]:.2f}x) {restore_peak:4.0f} MB"
              f"   file {size:5.0f} MB ({size / base[4]:.2f}x)", flush=True)


def cluster(count):
    """gRPC messages that put a Keelson cluster of pods, and the 100 objects of the namespace shop."""
    def thing(kind, name, **metadata):
        return json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "uid": name, **metadata}})

    owner = [{"apiVersion": "v1", "kind": "ConfigMap", "name": "c0", "uid": "c0"}]
    objects = [("namespaces/shop", thing("Namespace", "shop"))]
    objects += [(f"configmaps/shop/c{n}", thing("ConfigMap", f"c{n}", namespace="shop")) for n in range(50)]
    objects += [(f"secrets/shop/s{n}", thing("Secret", f"s{n}", namespace="shop", ownerReferences=owner)) for n in range(49)]
    rng = random.Random(1)
    templates = [pod_template(rng) for _ in range(2000)]
    for number in range(count - len(objects)):
        key, value = rng.choice(templates)
        own = {"name": number, "token": "abcde", "uid": number, "container": number, "node": number % 250,
               "ip": "10.0.0.1", "time": "2026-01-31T12:00:00Z"}
        objects.append((key.removeprefix("/registry/") % own, value % own))
    for start in range(0, count, 1000):
        message = b"".join(field(2, field(2, field(1, f"/registry/core/{key}".encode()) + field(2, value.encode())))
                           for key, value in objects[start:start + 1000])
        yield b"\0" + len(message).to_bytes(4, "big") + message


def restore_namespace(options, root):
    store, snapshot = Store([options.keelson, "store"], root + "/keelson"), root + "/snapshot"
    command, endpoint = [options.keelson, "snapshot"], ["--endpoints", store.url]
    runs = []
    try:
        store.wait()
        fill([store], cluster(options.objects), root + "/message")
        measure(command + ["save", snapshot, "--compression", "zstd"] + endpoint)
        for _ in range(options.rounds):
            for prefix in "namespaces/shop", "configmaps/shop/", "secrets/shop/":
                measure([options.etcd + "/etcdctl", "del", "--prefix", "/registry/core/" + prefix] + endpoint)
            runs.append((measure(command + ["apply", snapshot, "-n", "shop"] + endpoint)[0],
                         measure(command + ["verify", snapshot])[0]))
    finally:
        store.stop()
    restore, verify = map(statistics.median, zip(*runs))
    print(f"one namespace of 100 objects out of {options.objects}: restore {restore:.2f} s,"
          f" verify {verify:.2f} s ({restore / verify:.2f}x; the goal is 1.5)", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keelson", default=".build/release/keelson")
    parser.add_argument("--etcd", required=True, help="directory of etcd, etcdctl and etcdutl")
    parser.add_argument("--megabytes", type=int, nargs="*", default=[200, 2000])
    parser.add_argument("--objects", type=int, default=100_000, help="around the namespace that is restored")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--directory", default=".", help="a directory on the disk to measure")
    parser.add_argument("--keep", action="store_true", help="keep the stores for the next run")
    options = parser.parse_args()
    for program in options.keelson, options.etcd + "/etcd":
        print(subprocess.check_output([program, "--version"], text=True).splitlines()[0])
    with tempfile.TemporaryDirectory(prefix=".benchmark-namespace-", dir=options.directory) as root:
        restore_namespace(options, root)
    for megabytes in options.megabytes:
        root = f"{options.directory}/.benchmark-snapshots-{megabytes}"
        os.makedirs(root, exist_ok=True)
        try:
            compare(options, megabytes, root)
        finally:
            if not options.keep:
                shutil.rmtree(root)


main()
