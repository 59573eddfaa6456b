"""What the gateway's benchmarks share: nginx, load generators, and rows of results."""

import os
import re
import shutil
import statistics
import subprocess
import sys

from serving import ROOT, SCRATCH, runtime

CORES = sorted(os.sched_getaffinity(0))
NGINX = ROOT + "/.build/tools/nginx/usr/sbin/nginx"
# Without nginx no replica would become ready, and the first wait would take minutes to say so.
if missing := [tool for tool in (NGINX, "wrk", "h2load") if not shutil.which(tool)]:
    sys.exit(f"not installed: {', '.join(missing)}; run `make benchmark-tools`")


def write(name, text):
    with open(f"{SCRATCH}/{name}", "w") as file:
        file.write(text)
    return file.name


def nginx(name, http):
    """The command of one nginx worker without a master, so that its process does all the work."""
    paths = "".join(f"{kind}_temp_path {SCRATCH}/{name}-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    return [NGINX, "-e", "stderr", "-c", write(name + ".conf", f"""
        daemon off; master_process off; user root; pid {SCRATCH}/{name}.pid; events {{ worker_connections 4096; }}
        http {{ access_log off; keepalive_requests 100000000; client_max_body_size 0; {paths} {http} }}""")]


def nginx_runtime(name, http, **container):
    """For one replica. Its ADDRESS is known only when the pod starts."""
    server = nginx(name, http)
    start = f"sed -i s/ADDRESS/$POD_IP/g {server[-1]}; exec taskset -c {CORES[0]} {' '.join(server)}"
    return runtime(name, command=["sh", "-c", start], **container)


def gateway_pid():
    return int(open(os.environ["DATA"] + "/node/gateway/pid").read())


def cpu_seconds(pid):
    return sum(int(open(f"/proc/{pid}/task/{task}/schedstat").read().split()[0]) for task in os.listdir(f"/proc/{pid}/task")) / 1e9


def shell(command):
    return subprocess.run(command, shell=True, check=True, text=True, stdout=subprocess.PIPE).stdout


def wrk(url, body, connections, seconds, key=None):
    """POSTs over HTTP/1.1. Gives the number of requests, and their p99 in microseconds."""
    script = write("post.lua", f"""
        wrk.method, wrk.body, wrk.headers["Content-Type"] = "POST", '{body}', "application/json"
        {f'wrk.headers["Authorization"] = "Bearer {key}"' if key else ""}
        function done(summary, latency)
            local e = summary.errors
            print("result", summary.requests, latency:percentile(99), e.connect + e.read + e.write + e.status + e.timeout)
        end""")
    text = shell(f"taskset -c {CORES[0]} wrk -t1 -c{connections} -d{seconds}s --timeout 60s -s {script} {url}")
    count, p99, errors = map(float, re.search(r"result\s+(.*)", text)[1].split())
    assert not errors, text
    return count, p99


def h2load(url, body, seconds, flags, may_fail=0):
    """The same over HTTP/2 or TLS."""
    log = write("h2load.tsv", "")
    text = shell(f"taskset -c {CORES[0]} h2load -D {seconds} -d {write('body', body)} --log-file {log} {flags} {url}")
    lines = [line.split() for line in open(log)]
    assert lines and int(re.search(r"(\d+) failed", text)[1]) <= may_fail * len(lines), text
    return len(lines), sorted(int(time) for _, _, time in lines)[len(lines) * 99 // 100]


def header(title: str, ours: str = "Keelson", theirs: str = "peer") -> None:
    print(f"\n| {title:<56} | {ours:>13} | {theirs:>13} | ratio |\n|---|---|---|---|", flush=True)


def row(name, ours, theirs, unit):
    ours, theirs = statistics.median(ours), statistics.median(theirs)
    print(f"| {name:<56} | {ours:>9.1f} {unit:<3} | {theirs:>9.1f} {unit:<3} | {ours / theirs:.2f} |", flush=True)
