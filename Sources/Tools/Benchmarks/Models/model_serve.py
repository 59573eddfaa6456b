"""`model serve` of a large file beside its parts, and the gateway's CPU while it reads answers: `make benchmark-serve`.

Arguments select parts; `quick` shortens them.
"""

import os
import subprocess
import sys
import time

from measuring import cpu_seconds, gateway_pid, nginx, nginx_runtime, row, shell, wrk
from serving import HERE, KEELSON, SCRATCH, Served, apply, get, k, runtime, same, until

ROUNDS, SECONDS, BYTES = (1, 1, 1 << 26) if "quick" in sys.argv else (3, 3, 1 << 30)
REQUEST = '{"inputs":[{"name":"x","shape":[1,4],"datatype":"FP64","data":[5.1,3.5,1.4,0.2]}]}'
RESPONSE = '{"model_name":"iris","outputs":[{"name":"predict","shape":[1,1],"datatype":"INT64","data":[0]}]}'


def timed(work):
    os.sync()
    start = time.monotonic()
    work()
    return time.monotonic() - start


def peak_mib(pid):
    return int(open(f"/proc/{pid}/status").read().split("VmHWM:")[1].split()[0]) / 1024


def upload():
    """curl sends it to nginx over TLS. The server is stand_in.py, which reads nothing of a model."""
    def alone():
        variables = {"MODEL_PATH": SCRATCH, "MODEL_VERSION": "1", "POD_IP": "127.0.0.3"}
        with subprocess.Popen(["/usr/bin/python3", HERE + "/stand_in.py"], env=variables) as process:
            until(lambda: subprocess.call("curl -so /dev/null 127.0.0.3:8080".split()) == 0, 0.01)
            process.kill()

    def serve():
        command = subprocess.Popen([KEELSON, "model", "serve", large, "--format", "idle", "--name", f"m{number}"], stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(command.pid, 0)
        same(status, 0)
        clients.append(usage.ru_maxrss / 1024)

    large, pem = SCRATCH + "/large", SCRATCH + "/nginx.pem"
    shell(f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a -keyout {pem} -out {pem} 2> /dev/null")
    store = subprocess.Popen(nginx("store", f"""server {{ listen 127.0.0.2:8443 ssl; ssl_certificate {pem}; ssl_certificate_key {pem};
        root {SCRATCH}; dav_methods PUT; client_body_buffer_size 1m; }}"""))
    apply(runtime("idle", command=["env", "MODEL_PATH=" + SCRATCH, "/usr/bin/python3", HERE + "/stand_in.py"]))
    server = int(k("up").split("running as process ")[1].split()[0].strip(".,;:)"))
    ours, theirs, clients, before = [], [], [], peak_mib(server)
    for number in range(ROUNDS):
        block = os.urandom(1 << 20)
        with open(large, "wb") as file:
            file.writelines(block for _ in range(BYTES >> 20))
        parts = [timed(lambda: shell(f"curl -ksSf --retry-connrefused --retry 5 -T {large} https://127.0.0.2:8443/copy")),
                 timed(lambda: shell(f"sha256sum {large}")), timed(alone)]
        os.remove(SCRATCH + "/copy")
        theirs.append(sum(parts))
        ours.append(timed(serve))
        print("curl {:.1f} s, sha256sum {:.1f} s, start {:.1f} s; model serve {:.1f} s".format(*parts, ours[-1]), flush=True)
        # The backup is not waited for, and must not slow the next round.
        until(lambda: get("model", f"m{number}-1")["status"]["upload"] == "BackedUp")
        k("delete", f"modeldeployment/m{number}", f"model/m{number}-1")
    store.terminate()
    row(f"model serve of {BYTES >> 20} MiB; its parts (target 1.5)", ours, theirs, "s")
    print(f"peak memory: the client {max(clients):.0f} MiB; the server {before:.0f} MiB before and {peak_mib(server):.0f} MiB after", flush=True)


def answers():
    """The judge reads the answers of the first path, and does not know the second."""
    def costs():
        seen = {"/v2/models/iris/infer": [], "/v2/models/iris/other": []}
        for _ in range(ROUNDS):
            for path, found in seen.items():
                before = cpu_seconds(gateway_pid())
                count, _ = wrk(f"http://{iris.address}{path}", REQUEST, 64, SECONDS)
                found.append((cpu_seconds(gateway_pid()) - before) / count * 1e6)
        return list(seen.values())

    for name in ("first", "second"):
        server = nginx_runtime(name, f"server {{ listen ADDRESS:8080; default_type application/json; return 200 '{RESPONSE}'; }}")
        server["spec"]["supportedModelFormats"] = [{"name": "fixed"}]
        apply(server)
    iris = Served("iris", "one", format="fixed", runtime="first").ready()
    idle = costs()
    iris.change(runtime="second", canaryTrafficPercent=50)
    iris.reaches("rollout.phase", "Paused")
    trial = costs()
    same(iris.status("rollout.phase"), "Paused")
    row("CPU a request without a trial: known path; unknown path", *idle, "us")
    row("CPU a request in a trial: read; not read (target 1.15)", *trial, "us")
    row("CPU a request: in a trial; without one", trial[0], idle[0], "us")


for part in (upload, answers):
    if part.__name__ in sys.argv or not {"upload", "answers"} & set(sys.argv):
        part()
