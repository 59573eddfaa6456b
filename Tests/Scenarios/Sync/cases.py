"""Runs the cases of a script side by side. Each gets a namespace, a repository and a set of its own."""

import concurrent.futures
import re
import sys
import threading
import time
import traceback

from world import SETS, Repository, path, thing, until


def says(pattern, text):
    assert re.search(pattern, text, re.DOTALL), f"{pattern!r} is not in: {text}"


class Site:
    def __init__(self, cluster, name):
        self.cluster, self.name, self.repository = cluster, name, Repository(name)
        self.commit = self.repository.commit

    def k(self, *words, **options):
        return self.cluster.k(*words, "-n", self.name, **options)

    def add(self, *flags, url=None, code=0):
        return self.k("sync", "add", self.name, "--git", url or self.repository.url, "--min-ready=0s", *flags, code=code)

    def push(self, *objects, files=(), code=0):
        self.commit(*objects, files=files)
        return self.k("sync", "trigger", self.name, code=code)

    def fail(self, *objects):
        """Pushes a commit that is never ready, and gives it no more time."""
        self.commit(*objects)
        self.cluster.trigger(self.name)
        until("the cause", lambda: "cannot pull" in self.k("status", "--brief", code=None), pause=0.5)
        self.configure(timeout="1s")
        output = self.k("sync", "trigger", self.name, code=1)
        self.configure(timeout="1h")
        return output

    def configure(self, **spec):
        self.cluster.patch(f"{SETS}/{self.name}", {"spec": spec})

    def get(self, kind, name):
        return self.cluster.get(path(kind, self.name, name))

    def created(self, *kinds):
        """Returns a function that gives the names of the objects that were created since, in their order."""
        found, version = [], self.get("ConfigMap", "")["metadata"]["resourceVersion"]

        def follow(kind):
            for event in self.cluster.watch(path(kind, self.name), "resourceVersion=" + version):
                if event["type"] == "ADDED" and event["object"]["metadata"]["name"] != "kube-root-ca.crt":
                    found.append((int(event["object"]["metadata"]["resourceVersion"]), event["object"]["metadata"]["name"]))
        for kind in kinds:
            threading.Thread(target=follow, args=[kind], daemon=True).start()
        return lambda: [name for _, name in sorted(found)]

    def expects(self, names, expected):
        until(f"the objects {expected}", lambda: len(names()) >= len(expected))
        assert names() == expected, names()

    def shows(self, pattern):
        until(pattern, lambda: not says(pattern, self.k("sync", "show", self.name)), pause=0.3, ignoring=AssertionError)

    def secret(self, suffix, data):
        return self.cluster.create(thing("Secret", self.name + suffix, stringData=data), "kube-system")["metadata"]["name"]


def run_cases(cluster, cases):
    """An argument of the script selects the cases whose names contain it."""
    def passes(number, case):
        start = time.monotonic()
        try:
            case(Site(cluster, f"case-{number}"))
        except Exception:
            print(f"FAILED {case.__name__}\n{traceback.format_exc()}", flush=True)
            return False
        print(f"ok {case.__name__} ({time.monotonic() - start:.0f} s)", flush=True)
        return True

    words = [word for word in sys.argv[1:] if not word.startswith("-")] or [""]
    chosen = [case for case in cases if any(word in case.__name__ for word in words)]
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        results = list(pool.map(passes, range(len(chosen)), chosen))
    sys.exit(not results or not all(results))
