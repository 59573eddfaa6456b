"""The gateway beside nginx with one worker, in turns. Arguments select parts; `quick` shortens them."""

import os
import socket
import subprocess
import sys
import time

from measuring import CORES, cpu_seconds, gateway_pid, h2load, header, nginx, nginx_runtime, row, shell, write, wrk
from serving import HERE, SCRATCH, Served, apply, get, k, runtime, same, thing, until

QUICK = "quick" in sys.argv
ROUNDS, SECONDS, BYTES = (1, 2, 1 << 27) if QUICK else (3, 3, 1 << 30)
REQUEST = '{"inputs":[{"name":"x","shape":[1,4],"datatype":"FP64","data":[5.1,3.5,1.4,0.2]}]}'
RESPONSE = '{"model_name":"iris","outputs":[{"name":"predict","shape":[1,1],"datatype":"INT64","data":[0]}]}'


def peak_mib(pid):
    return int(open(f"/proc/{pid}/status").read().split("VmHWM:")[1].split()[0]) / 1024


def timed(work):
    start = time.monotonic()
    work()
    return time.monotonic() - start


def compare(name, load):
    """`load` takes a proxy's name, and gives the number of its requests and their p99."""
    seen = {proxy: [] for proxy in PROXIES}
    for _ in range(ROUNDS):
        for proxy, (pid, _) in PROXIES.items():
            before = cpu_seconds(pid)
            count, p99 = load(proxy)
            seen[proxy].append(((cpu_seconds(pid) - before) / count * 1e6, p99, count / SECONDS))
    for index, (what, unit) in enumerate((("CPU per request", "us"), ("p99", "us"), ("requests", "/s"))):
        row(f"{name}: {what}", *([one[index] for one in seen[proxy]] for proxy in PROXIES), unit)


def requests():
    for connections in (1, 64):
        compare(f"HTTP/1.1, {connections} connections", lambda proxy: wrk(f"http://{PROXIES[proxy][1]}{PATH}", REQUEST, connections, SECONDS))


def http2():
    """The replica speaks HTTP/1.1."""
    places = {"keelson": iris.address, "nginx": "127.0.0.2:8080"}
    compare("HTTP/2, 4 x 16 streams", lambda proxy: h2load(f"http://{places[proxy]}{PATH}", REQUEST, SECONDS, "-c4 -m16"))


def grpc():
    message = "\0\0\0\0" + chr(len(REQUEST)) + REQUEST
    flags = "-c4 -m16 -H content-type:application/grpc -H te:trailers"
    # nginx 1.22 fails a call when its upstream sends a late frame of the one before.
    compare("gRPC, 4 x 16 streams", lambda proxy: h2load(
        f"http://{PROXIES[proxy][1]}:8081/inference/ModelInfer", message, SECONDS, flags, may_fail=0.01 * (proxy == "nginx")))


def tls():
    """Through an Ingress, over TLS 1.3."""
    k("create", "secret", "tls", "iris", "--cert", CERTIFICATE, "--key", CERTIFICATE)
    apply(thing("Ingress", "iris", {"tls": [{"hosts": ["iris.test"], "secretName": "iris"}], "rules": [{"host": "iris.test", "http": {"paths": [
        {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "iris", "port": {"number": 80}}}}]}}]}, "networking.k8s.io/v1"))
    places = {"keelson": until(lambda: get("-n", "kube-system", "service/ingress")["spec"]["clusterIP"]), "nginx": "127.0.0.2"}
    until(lambda: "predict" in subprocess.getoutput(f"curl -sk --connect-to ::{places['keelson']}: https://iris.test/"))
    for name, flags in {"TLS, HTTP/1.1, 64 connections": "--h1 -c64", "TLS, HTTP/2, 4 x 16 streams": "-c4 -m16"}.items():
        compare(name, lambda proxy: h2load(f"https://iris.test{PATH}", REQUEST, SECONDS, f"{flags} --connect-to {places[proxy]}:443"))


def make_large_file():
    if os.path.exists(LARGE):
        return
    with open(LARGE, "wb") as large:
        block = os.urandom(1 << 20)
        for _ in range(BYTES >> 20):
            large.write(block)
        os.fsync(large.fileno())


def bodies():
    make_large_file()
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
    make_large_file()
    url, ours, theirs = f"http://{BACKEND}:8080/files/large", [], []
    for round in range(ROUNDS):
        theirs.append(timed(lambda: shell(f"curl -sSf -o {SCRATCH}/got {url} && sha256sum {SCRATCH}/got")) * 1e3)
        os.remove(SCRATCH + "/got")
        pod = thing("Pod", f"download-{round}", {
            "containers": [{"name": "main", "image": "host", "command": ["sleep", "3600"]}],
            "volumes": [{"name": "model", "csi": {"driver": "models.keelson.dev", "volumeAttributes": {"uri": f"{url}?{round}"}}}]}, "v1")
        ours.append(timed(lambda: (apply(pod), k("wait", "--for=condition=Ready", f"pod/download-{round}", "--timeout=600s"))) * 1e3)
    row(f"pod with {BYTES >> 20} MiB Ready; curl, sha256sum", ours, theirs, "ms")


LARGE, CERTIFICATE, PATH = SCRATCH + "/files/large", SCRATCH + "/iris.pem", "/v2/models/iris/infer"
header(f"medians of {ROUNDS}, {'pod network' if os.environ['RUNTIME'] == 'containerd' else 'loopback'}")
os.mkdir(SCRATCH + "/files")
shell(f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=iris.test -keyout {CERTIFICATE} -out {CERTIFICATE} 2>&1")
# The one replica is an nginx too. Proxies do not look into gRPC's messages, so it frames none.
apply(runtime("stub"), nginx_runtime("nginx", f"""
    server {{ listen ADDRESS:8080; location / {{ default_type application/json; return 200 '{RESPONSE}'; }}
              location /files/ {{ root {SCRATCH}; sendfile on; dav_methods PUT; }} }}
    server {{ listen ADDRESS:8081 http2; default_type application/grpc; add_trailer grpc-status 0; return 200 '{RESPONSE}'; }}""",
    ports=[{"name": "http", "containerPort": 8080}, {"name": "grpc", "containerPort": 8081}]))
iris = Served("iris", "one", format="nginx").ready()
BACKEND = iris.pods()[0]["status"]["podIP"]
peer = subprocess.Popen(nginx("proxy", f"""
    upstream replica {{ least_conn; server {BACKEND}:8080; keepalive 256; keepalive_requests 100000000; }}
    upstream calls {{ least_conn; server {BACKEND}:8081; keepalive 256; keepalive_requests 100000000; }}
    proxy_http_version 1.1;
    server {{ listen 127.0.0.2:80; listen 127.0.0.2:8080 http2;
              location / {{ proxy_pass http://replica; proxy_set_header Connection ""; }} }}
    # The headers that an Ingress adds.
    server {{ listen 127.0.0.2:443 ssl http2;
              ssl_certificate {CERTIFICATE}; ssl_certificate_key {CERTIFICATE}; ssl_protocols TLSv1.3;
              location / {{ proxy_pass http://replica; proxy_set_header Connection ""; proxy_set_header Host $host;
                            proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Real-IP $remote_addr;
                            proxy_set_header X-Forwarded-Host $host; proxy_set_header X-Forwarded-Proto $scheme; }} }}
    server {{ listen 127.0.0.2:8081 http2; error_log stderr crit; location / {{ grpc_pass grpc://calls; }} }}"""))
until(lambda: socket.create_connection(("127.0.0.2", 80))).close()
PROXIES = {"keelson": (gateway_pid(), iris.address), "nginx": (peer.pid, "127.0.0.2")}
for pid, _ in PROXIES.values():
    os.sched_setaffinity(pid, CORES[-1:])
parts = [requests, http2, grpc, tls] + ([bodies, waking, download] if os.environ["RUNTIME"] == "process" else [])
for part in [part for part in parts if part.__name__ in sys.argv or sys.argv[1:] in ([], ["quick"])]:
    part()
peer.kill()
