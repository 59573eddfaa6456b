"""Syncs each application of a checkout of argoproj/argocd-example-apps unchanged, from a git server on loopback."""

import argparse
import pathlib
import sys

from cases import Site
from world import WORK, Cluster, run

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("checkout", type=pathlib.Path)
parser.add_argument("applications", nargs="+", help="directories of the checkout")
parser.add_argument("--apply", action="append", default=[], help="manifests that the cluster needs first, such as CRDs")
parser.add_argument("--flag", action="append", default=[], help="a further flag for keelson sync add")
options = parser.parse_args()
cluster = Cluster("main")
for file in options.apply:
    cluster.k("apply", "--server-side", "-f", file)
run("git", "clone", "--quiet", "--bare", options.checkout, WORK + "/git/examples")
failed = []
for name in options.applications:
    try:
        print(Site(cluster, name).add("--path", name, "--cluster-admin", "--timeout=60s", *options.flag, url="git://127.0.0.1/examples"), flush=True)
    except AssertionError as error:
        print("FAILED", error, flush=True)
        failed.append(name)
sys.exit(failed or 0)
