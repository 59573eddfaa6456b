"""Measures `keelson envtest` and the real programs, in turns, from their start until a CRD is served."""

import os
import statistics
import subprocess
import sys
import time

import envtest
import sequences
import servers
from reads import megabytes

ROUNDS = 5


def measure(assets):
    with envtest.control_plane(assets, "") as (admin, _):
        start = time.monotonic()
        sequences.define(admin)
        return (admin.ready_seconds + time.monotonic() - start) * 1e3, megabytes(admin, "VmRSS")


def main():
    with servers.scratch() as directory:
        ours = subprocess.check_output([sys.argv[1], "envtest", f"{directory}/assets"], text=True).strip()
        os.symlink(servers.ETCD, f"{directory}/etcd")
        os.symlink(servers.KUBE_APISERVER, f"{directory}/kube-apiserver")
        rounds = [(measure(directory), measure(ours)) for _ in range(ROUNDS)]
    print("| what | Keelson | kube-apiserver and etcd | ratio |\n|---|---|---|---|")
    for index, what in enumerate(("envtest: start to a served CRD, ms", "envtest: memory then, MB")):
        theirs, own = (statistics.median(each[side][index] for each in rounds) for side in (0, 1))
        print(f"| {what} | {own:,.0f} | {theirs:,.0f} | {own / theirs:.2f} |")


if __name__ == "__main__":
    main()
