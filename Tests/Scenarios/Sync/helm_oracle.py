"""Takes public charts through an install, an unrelated commit, an upgrade, new passwords and an adoption, beside Helm in a second cluster.

The audit logs give the order of the hooks. A value that differs between two installs by Helm is generated, and is not compared."""

import argparse
import base64
import concurrent.futures
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
import traceback

from world import SETS, WORK, Cluster, Repository, StandInNode, run, until, write

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("charts", nargs="+", type=pathlib.Path, help="the directory of a chart with its dependencies; NAME.yaml beside it has values")
parser.add_argument("--width", type=int, default=1, help="charts at a time; the webhooks of one may refuse the objects of another")
options = parser.parse_args()
# Helm waits for ever for a hook that its TTL has deleted before Helm began to watch it.
StandInNode.job_seconds = 3
POLICY = write("policy.json", json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
                                          "rules": [{"level": "Metadata", "verbs": ["create", "patch"]}]}))
ours, theirs = (Cluster(name, "--audit-policy-file", POLICY, "--audit-log-path", f"{WORK}/{name}.audit") for name in ("ours", "theirs"))
# What each cluster fills in by itself, and the marks of a set.
VOLATILE = re.compile(r"/(uid|resourceVersion|generation|creationTimestamp|managedFields|clusterIPs?|nodePort|healthCheckNodePort|controller-uid"
                      r"|batch.kubernetes.io/controller-uid|deployment.kubernetes.io/revision|deprecated.daemonset.template.generation"
                      r"|applyset.kubernetes.io/part-of|keelson.dev/manifest-set)(/|$)|^/status|^/metadata/finalizers|^/metadata/annotations/volume")


def helm(cluster, *words):
    return run("helm", "--kubeconfig", cluster.config, *words, env={"HOME": WORK, "PATH": os.environ["PATH"]})


def leaves(value, place=""):
    if not isinstance(value, dict | list):
        return {} if VOLATILE.search(place) else {place: value}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {name: leaf for key, item in items for name, leaf in leaves(item, f"{place}/{key}").items()}


def new_passwords(values, found):
    """Values that change each password and key that a chart takes as text. `found` gets them."""
    changed = {}
    for key, value in values.items():
        if isinstance(value, dict) and (inner := new_passwords(value, found)):
            changed[key] = inner
        elif isinstance(value, str) and re.search(r"(?i)(password|passwd|secretkey|cookie|sharedsecret)$|^secret$", key) and not key.startswith("existing"):
            found.append(f"changed{len(found):09}")
            changed[key] = found[-1]
    return changed


def hashed_words(value, words):
    """Those of the words whose bcrypt hash is in a value, which may be in base64."""
    text = str(value)
    if re.fullmatch(r"([A-Za-z0-9+/]{4})+={0,2}|([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2,3}={1,2}", text):
        text = base64.b64decode(text + "==").decode(errors="replace")
    return {word for digest in re.findall(r"\$2[aby]\$\d\d\$[./\w]{53}", text) for word in words
            if subprocess.run(["htpasswd", "-vb", write(f"hash-{hash(digest)}", f"user:{digest}\n"), "user", word], capture_output=True).returncode == 0}


class Chart:
    def __init__(self, place):
        self.name, self.repository = place.name, Repository(place.name)
        self.work = pathlib.Path(WORK, "work-" + self.name)
        shutil.copytree(place, self.work / "chart")
        given = place.with_name(self.name + ".yaml")
        (self.work / "values.yaml").write_text(given.read_text() if given.exists() else "{}")
        (self.work / "later.yaml").write_text("{}")
        self.marks = {}

    def objects(self, cluster):
        manifest = helm(cluster, "get", "manifest", self.name, "-n", self.name)
        listed = json.loads(run("kubectl", "--kubeconfig", cluster.config, "get", "-f", "-", "-o", "json", text=self.placed(manifest)))
        return {(item["kind"], item["metadata"]["name"], key): value for item in listed.get("items", [listed]) for key, value in leaves(item).items()}

    def placed(self, manifest):
        """kubectl takes one namespace for all objects, or one from each."""
        items = json.loads(run("kubectl", "--kubeconfig", theirs.config, "create", "--dry-run=client", "--validate=false", "-o", "json", "-f", "-", text=manifest).replace("}\n{", "},{").join("[]"))
        for item in items:
            if item["metadata"].get("namespace") == "default":
                item["metadata"]["namespace"] = self.name
        return "\n".join(map(json.dumps, items))

    def hooks(self, cluster):
        """The hooks that were created since the last call, in their order."""
        release = json.loads(helm(cluster, "status", self.name, "-n", self.name, "-o", "json"))
        names = {(hook["kind"].lower()[:-1], hook["name"]) for hook in release.get("hooks", [])}
        with open(f"{WORK}/{cluster.name}.audit") as log:
            log.seek(self.marks.get(cluster.name, 0))
            lines = log.readlines()
            self.marks[cluster.name] = log.tell()
        found = []
        for event in (json.loads(line) for line in lines if line.endswith("\n") and "dryRun" not in line):
            target = event.get("objectRef", {})
            if event["responseStatus"]["code"] == 201 and target.get("namespace", self.name) == self.name:
                found += [(kind, name) for kind, name in names if target["resource"].startswith(kind) and len(target["resource"]) <= len(kind) + 3 and target.get("name") == name]
        # Some charts give each run of a Job a name of its own.
        return [(kind, re.sub(r"-[a-z0-9]{5,}$", "", name) if kind == "jo" else name) for kind, name in found]

    def install(self, cluster):
        helm(cluster, "upgrade", "--install", self.name, self.work / "chart", "-n", self.name, "--create-namespace", "-f", self.work / "values.yaml", "-f", self.work / "later.yaml")

    def sync(self):
        git = ["git", "--git-dir", self.repository.directory, "--work-tree", self.work, "-c", "user.name=test", "-c", "user.email=test@example.org"]
        run(*git, "add", "--all", "--force")
        run(*git, "commit", "--allow-empty", "-qm", "change")
        head = run(*git, "rev-parse", "HEAD").strip()
        if ours.get(f"{SETS}/{self.name}"):
            ours.trigger(self.name)
        else:
            ours.k("sync", "add", self.name, "-n", self.name, "--git", self.repository.url, "--path=chart", "--values=values.yaml", "--values=later.yaml",
                   "--cluster-admin", "--no-wait", "--timeout=1h", "--interval=1h", "--min-ready=0s")

        def is_written():
            status = ours.get(f"{SETS}/{self.name}").get("status", {})
            assert not any(problem["reason"] != "Unhealthy" for problem in status.get("problems", [])), status["problems"]
            return status.get("commit") == head and status.get("applied")
        try:
            until("the commit", is_written, pause=0.5)
        except AssertionError as error:
            error.add_note(ours.k("sync", "show", self.name)[:1200])
            raise
        time.sleep(1)

    def compare(self, step, before=None):
        """No value may change that Helm keeps."""
        now = self.objects(ours), self.objects(theirs)
        found, expected = ({key: value for key, value in side.items() if key not in self.generated} for side in now)
        assert found == expected, (step, [(key, found.get(key), expected.get(key)) for key in {*found, *expected} if found.get(key) != expected.get(key)][:6])
        assert now[0].keys() == now[1].keys(), (step, now[0].keys() ^ now[1].keys())
        changed = [key for key in self.generated if before and before[1].get(key) == now[1].get(key) and before[0].get(key) != now[0].get(key)]
        assert not changed, (step, changed)
        order = self.hooks(ours), self.hooks(theirs)
        assert order[0] == order[1], (step, order)
        self.count = getattr(self, "count", 0) + len(order[0])
        return now

    def change_passwords(self, before):
        """What was generated may now be given. A further upgrade by Helm in both clusters tells which values still are."""
        words, later = [], self.work / "later.yaml"
        changes = new_passwords(json.loads(helm(theirs, "get", "values", self.name, "-n", self.name, "--all", "-o", "json")), words)
        if not words:
            ours.k("sync", "remove", self.name)
            return "no passwords"
        later.write_text(json.dumps({**json.loads(later.read_text()), **changes}))
        self.sync()
        self.install(theirs)
        found, expected = self.objects(ours), self.objects(theirs)
        order = self.hooks(ours), self.hooks(theirs)
        ours.k("sync", "remove", self.name)
        self.install(ours)
        control = self.objects(ours)
        assert found.keys() == expected.keys() and order[0] == order[1], ("passwords", found.keys() ^ expected.keys(), order)
        hashes = {key: hashed for key, value in expected.items() if (hashed := hashed_words(value, words))}
        wrong = [key for key, value in expected.items() if control.get(key) == value != found[key]]
        wrong += [key for key, hashed in hashes.items() if hashed_words(found[key], words) != hashed]
        # Where Helm restarts pods through an annotation, so must the set.
        wrong += [key for key, value in expected.items() if key[2].startswith("/spec/template/metadata/") and before[1].get(key) != value and before[0].get(key) == found[key]]
        assert not wrong, ("passwords", [(key, found[key], expected[key]) for key in wrong[:6]])
        return f"{len(words)} passwords, {len(hashes)} hashed"

    def remove(self, cluster):
        helm(cluster, "uninstall", self.name, "-n", self.name, "--no-hooks")
        cluster.k("delete", "namespace", self.name)

    def play(self):
        # The first release is Helm's in both clusters, and the set adopts one of them.
        for cluster in ours, theirs:
            self.install(cluster)
        before = self.objects(ours), self.objects(theirs)
        self.generated = {key for key in before[0] if before[0][key] != before[1].get(key)}
        self.compare("two installs by Helm")
        self.sync()
        self.install(theirs)
        self.compare("adoption", before)
        ours.k("sync", "remove", self.name)
        for cluster in ours, theirs:
            self.remove(cluster)
        self.sync()
        self.install(theirs)
        before = self.compare("install")
        (self.work / "README.md").write_text("An unrelated commit.\n")
        self.sync()
        assert self.compare("an unrelated commit") == before
        description = self.work / "chart/Chart.yaml"
        description.write_text(re.sub(r"(?m)^version: .*", "version: 999.0.0", description.read_text()))
        (self.work / "later.yaml").write_text(json.dumps({"podAnnotations": {"later": "yes"}} if "podAnnotations:" in re.findall(r"(?m)^\S+", (self.work / "chart/values.yaml").read_text()) else {}))
        self.sync()
        self.install(theirs)
        passwords = self.change_passwords(self.compare("upgrade", before))
        for cluster in ours, theirs:
            self.remove(cluster)
        return f"{len({key[:2] for key in before[0]})} objects, {len(self.generated)} generated values, {self.count} hooks, {passwords}"


def passes(place):
    try:
        print(f"ok {place.name}: {Chart(place).play()}", flush=True)
    except Exception:
        print(f"FAILED {place.name}\n{traceback.format_exc()[-2500:]}", flush=True)
        return False
    return True


with concurrent.futures.ThreadPoolExecutor(options.width) as pool:
    results = list(pool.map(passes, options.charts))
print(f"{sum(results)} of {len(results)} charts passed")
sys.exit(not all(results))
