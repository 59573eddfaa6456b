"""The gateway beside nginx with one worker, in turns. Arguments select parts; `quick` shortens them."""

import os
import re
import socket
import statistics
import subprocess
import sys
import time

from serving import HERE, SCRATCH, Served, apply, k, runtime, same, thing, until

QUICK = "quick" in sys.argv
ROUNDS, SECONDS, BYTES = (1, 2, 1 << 27) if QUICK else (3, 3, 1 << 30)
CORES = sorted(os.sched_getaffinity(0))
REQUEST = '{"inputs":[{"name":"x","shape":[1,4],"datatype":"FP64","data":[5.1,3.5,1.4,0.2]}]}'
RESPONSE = '{"model_name":"iris","outputs":[{"name":"predict","shape":[1,1],"datatype":"INT64","data":[0]}]}'


def write(name, text):
    with open(f"{SCRATCH}/{name}", "w") as file:
        file.write(text)
    return file.name


def nginx(name, http):
    """The command of one nginx worker without a master, so that its process does all the work."""
    paths = "".join(f"{kind}_temp_path {SCRATCH}/{name}-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    return ["nginx", "-e", "stderr", "-c", write(name + ".conf", f"""
        daemon off; master_process off; user root; pid {SCRATCH}/{name}.pid; events {{ worker_connections 4096; }}
        http {{ access_log off; keepalive_requests 100000000; client_max_body_size 0; {paths} {http} }}""")]


def cpu_seconds(pid):
    return sum(int(open(f"/proc/{pid}/task/{task}/schedstat").read().split()[0]) for task in os.listdir(f"/proc/{pid}/task")) / 1e9


def peak_mib(pid):
    return int(open(f"/proc/{pid}/status").read().split("VmHWM:")[1].split()[0]) / 1024


def timed(work):
    start = time.monotonic()
    work()
    return time.monotonic() - start


def shell(command):
    return subprocess.run(command, shell=True, check=True, text=True, stdout=subprocess.PIPE).stdout


def row(name, ours, theirs, unit):
    ours, theirs = statistics.median(ours), statistics.median(theirs)
    print(f"{name:<44} {ours:>9.1f} {theirs:>9.1f} {unit:<5} {ours / theirs:.2f}x", flush=True)


def requests():
    script = write("post.lua", f"""
        wrk.method, wrk.body, wrk.headers["Content-Type"] = "POST", '{REQUEST}', "application/json"
        function done(summary, latency)
            local e = summary.errors
            print("result", summary.requests, latency:percentile(99), e.connect + e.read + e.write + e.status + e.timeout)
        end""")
    for connections in (1, 64):
        seen = {name: [] for name in PROXIES}
        for _ in range(ROUNDS):
            for name, (pid, address) in PROXIES.items():
                before = cpu_seconds(pid)
                text = shell(f"taskset -c {CORES[0]} wrk -t1 -c{connections} -d{SECONDS}s -s {script} http://{address}/v2/models/iris/infer")
                count, p99, errors = map(float, re.search(r"result\s+(.*)", text)[1].split())
                assert not errors, text
                seen[name].append(((cpu_seconds(pid) - before) / count * 1e6, p99, count / SECONDS))
        for index, (what, unit) in enumerate((("CPU per request", "us"), ("p99", "us"), ("requests", "/s"))):
            row(f"{connections} connections: {what}", *([one[index] for one in seen[name]] for name in PROXIES), unit)


def bodies():
    pid, address = PROXIES["keelson"]
    before = peak_mib(pid)
    same(shell(f"curl -sSf -o /dev/null -w '%{{size_download}}' http://{address}/files/large"), str(BYTES))
    shell(f"curl -sSf -T {LARGE} http://{address}/files/copy")
    same(os.path.getsize(SCRATCH + "/files/copy"), BYTES)
    os.remove(SCRATCH + "/files/copy")
    print(f"gateway's peak memory before and after {BYTES >> 20} MiB each way: {before:.1f} and {peak_mib(pid):.1f} MiB", flush=True)


def waking():
    def alone():
        variables = {"MODEL_PATH": write("model", "one"), "MODEL_VERSION": "1", "POD_IP": "127.0.0.3"}
        start = time.monotonic()
        process = subprocess.Popen(["/usr/bin/python3", "-u", HERE + "/stand_in.py"], env=variables)
        until(lambda: socket.create_connection(("127.0.0.3", 8080)), 0.002).close()
        elapsed = time.monotonic() - start
        process.kill()
        process.wait()
        return elapsed

    model = Served("sleeper", "one", minReplicas=0, maxReplicas=1, scaleDownDelaySeconds=1).ready()
    ours, theirs = [], []
    for _ in range(ROUNDS):
        until(lambda: not model.pods())
        theirs.append(alone() * 1e3)
        ours.append(timed(lambda: same(model.ask()[0], 200)) * 1e3)
    row("first response from zero; server's own start", ours, theirs, "ms")


def download():
    url, ours, theirs = f"http://{BACKEND}:8080/files/large", [], []
    for round in range(ROUNDS):
        theirs.append(timed(lambda: shell(f"curl -sSf -o {SCRATCH}/got {url} && sha256sum {SCRATCH}/got")) * 1e3)
        os.remove(SCRATCH + "/got")
        pod = thing("Pod", f"download-{round}", {
            "containers": [{"name": "main", "image": "host", "command": ["sleep", "3600"]}],
            "volumes": [{"name": "model", "csi": {"driver": "models.keelson.dev", "volumeAttributes": {"uri": f"{url}?{round}"}}}]}, "v1")
        ours.append(timed(lambda: (apply(pod), k("wait", "--for=condition=Ready", f"pod/download-{round}", "--timeout=600s"))) * 1e3)
    row(f"pod with {BYTES >> 20} MiB Ready; curl, sha256sum", ours, theirs, "ms")


LARGE = SCRATCH + "/files/large"
os.mkdir(SCRATCH + "/files")
with open(LARGE, "wb") as large:
    block = os.urandom(1 << 20)
    for _ in range(BYTES >> 20):
        large.write(block)
    os.fsync(large.fileno())
# The one replica is an nginx too. Its address is known only when the pod starts.
server = nginx("replica", f"""server {{ listen ADDRESS:8080; location / {{ default_type application/json; return 200 '{RESPONSE}'; }}
    location /files/ {{ root {SCRATCH}; sendfile on; dav_methods PUT; }} }}""")
start = f"sed -i s/ADDRESS/$POD_IP/ {server[-1]}; exec taskset -c {CORES[0]} /usr/sbin/{' '.join(server)}"
apply(runtime("stub"), runtime("nginx", command=["sh", "-c", start]))
iris = Served("iris", "one", format="nginx").ready()
BACKEND = iris.pods()[0]["status"]["podIP"]
peer = subprocess.Popen(nginx("proxy", f"""
    upstream replica {{ least_conn; server {BACKEND}:8080; keepalive 256; keepalive_requests 100000000; }}
    server {{ listen 127.0.0.2:80; location / {{ proxy_pass http://replica; proxy_http_version 1.1; proxy_set_header Connection ""; }} }}"""))
until(lambda: socket.create_connection(("127.0.0.2", 80))).close()
PROXIES = {"keelson": (int(open(os.environ["DATA"] + "/node/gateway/pid").read()), iris.address), "nginx": (peer.pid, "127.0.0.2")}
for pid, _ in PROXIES.values():
    os.sched_setaffinity(pid, CORES[-1:])
print(f"{f'medians of {ROUNDS}':<44} {'keelson':>9} {'peer':>9}", flush=True)
parts = [requests, bodies, waking, download]
for part in [part for part in parts if part.__name__ in sys.argv] or parts:
    part()
peer.kill()
