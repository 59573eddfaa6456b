"""Each seed builds applications in a namespace, makes mistakes, restores, and undoes the restore. What to expect comes from lists of the API
alone, never from what the command prints."""
import concurrent.futures
import contextlib
import datetime
import os
import random
import re
import shlex
import subprocess
import sys
import threading
import time

from oracle_apps import APPS, CLUSTER_SCOPED, DISKS, VERSIONS, App, Disk, Ledger, Saboteur, call, outcome, until

KEELSON, SCRATCH = os.environ["KEELSON"], os.environ["T"]
# Seeds that share a moment, and wait for the controllers together.
ROUND = 4 if DISKS else 25
# A server takes four requests for history from one user at a time, and a client repeats the others only for a while.
COMMANDS = threading.Semaphore(8)
BOOKKEEPING = re.compile(r"deployment\.kubernetes\.io/|pv\.kubernetes\.io/|backup\.keelson\.dev/|kubernetes\.io/service-account\.uid")


def essence(kind, item):
    """An object without what the server assigns."""
    metadata = item["metadata"]
    kept = {key: value for key, value in item.items() if key not in ("apiVersion", "kind", "metadata", "status")}
    kept["labels"] = metadata.get("labels", {})
    kept["annotations"] = {key: value for key, value in metadata.get("annotations", {}).items() if not BOOKKEEPING.match(key)}
    kept["owners"] = [(owner["kind"], owner["name"]) for owner in metadata.get("ownerReferences", [])]
    for field in {"Service": ["clusterIP", "clusterIPs"], "Pod": ["ephemeralContainers"]}.get(kind, []):
        kept["spec"].pop(field, None)
    if kind == "Database":
        kept["status"] = item.get("status")
    if kind == "Pod":
        kept["phase"] = item["status"]["phase"]
    if kind == "StatefulSet" and item["spec"]["replicas"]:
        kept["isRolling"] = item["status"].get("currentRevision") != item["status"].get("updateRevision")
    if kind == "PersistentVolumeClaim" and item["spec"]["storageClassName"] == Ledger.CLASS:
        kept["rows"] = Ledger.file(item).read_text()
        del kept["spec"]["volumeName"]
    if kind == "Job":
        kept["spec"], kept["outcome"] = repr(sorted_deeply(kept["spec"])).replace(metadata["uid"], "UID"), outcome(item)
    if kept.get("type") == "kubernetes.io/service-account-token":
        kept.pop("data", None)
    return kept


def sorted_deeply(value):
    if isinstance(value, dict):
        return {key: sorted_deeply(value[key]) for key in sorted(value)}
    return [sorted_deeply(item) for item in value] if isinstance(value, list) else value


class Note:
    """A namespace once its controllers have settled."""

    def __init__(self, namespace):
        until(f"{namespace} to settle", lambda: self.read(namespace), pause=0.7, ignoring=(AssertionError, FileNotFoundError))

    def read(self, namespace):
        own = call("GET", "Namespace", name=namespace)
        assert not own or own["status"]["phase"] == "Active", "the namespace is being deleted"
        items = [(kind, item) for kind in VERSIONS if own and kind not in CLUSTER_SCOPED for item in call("GET", kind, namespace)["items"]]
        uids = {item["metadata"]["uid"] for _, item in items}
        self.objects, self.uids, self.revisions, self.job_pods = {}, {}, set(), set()
        self.finished_pods = set()
        for kind, item in items:
            metadata = item["metadata"]
            key, owners = (kind, metadata["name"]), metadata.get("ownerReferences", [])
            assert "backup.keelson.dev/worker" not in metadata.get("labels", {}), f"{key} is left behind"
            assert "deletionTimestamp" not in metadata and all(owner["uid"] in uids for owner in owners), f"{key} is being deleted"
            assert kind != "PersistentVolumeClaim" or item["status"]["phase"] == "Bound", f"{key} is not bound"
            if kind == "ReplicaSet":
                if owners:
                    self.revisions.add((owners[0]["name"], item["spec"]["template"]["spec"]["containers"][0]["image"]))
            elif kind == "Pod" and owners:
                if owners[0]["kind"] == "StatefulSet":
                    self.objects[metadata["name"], owners[0]["name"]] = item["spec"]["containers"][0]["image"]
                if owners[0]["kind"] == "Job" and item["status"]["phase"] == "Pending":
                    self.job_pods.add(("Job", owners[0]["name"]))
                if item["status"]["phase"] in ("Succeeded", "Failed") and metadata["labels"].get("controller-uid") == owners[0]["uid"]:
                    self.finished_pods.add((("Job", owners[0]["name"]), metadata["name"]))
            elif metadata["name"] not in ("default", "kube-root-ca.crt"):
                self.objects[key], self.uids[key] = essence(kind, item), metadata["uid"]
        return True


class Trial:
    def __init__(self, source, seed):
        self.seed, self.namespace, self.random = seed, f"{source}-{seed}", random.Random(seed)
        self.apps, self.undos, self.log = [], [], []
        self.is_tenant, self.has_data = source in ("history", "installed") and seed % 3 == 0, source == "installed" or source == "history" and seed % 4 == 0

    def add(self, kinds, suffix):
        for kind in kinds:
            self.apps.append(kind(self.namespace, kind.__name__.lower() + suffix, self.random, next(NUMBERS)))
            self.apps[-1].build()

    def build(self):
        call("POST", "Namespace", body={"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}})
        until("the default account", lambda: call("GET", "ServiceAccount", self.namespace, "default"), pause=0.2)
        kinds = self.random.sample(APPS, self.random.randint(3, 6))
        # A Disk has no backup, which is an error with --overwrite-volumes.
        self.add([kind for kind in kinds if kind is not Disk] + [Ledger] if self.has_data else kinds, "")
        if self.is_tenant:
            App(self.namespace, "tenant", None, 0).create(
                "RoleBinding", roleRef={"kind": "ClusterRole", "name": "cluster-admin"}, subjects=[{"kind": "User", "name": self.namespace}])
        self.good = Note(self.namespace)

    def damage(self):
        if self.random.random() < 0.2 and not self.is_tenant:
            for app in self.apps:
                app.rescue()
            self.log.append("the namespace is deleted")
            self.remove()
        else:
            for app in self.random.sample(self.apps, self.random.randint(2, len(self.apps))):
                mistake = self.random.choice([name for name in dir(app) if name.startswith("mistake")])
                self.log.append(f"{app.name}: {mistake}")
                getattr(app, mistake)()
            self.add(self.random.sample(APPS, self.random.randint(0, 2)), "-new")
        self.damaged = Note(self.namespace)

    def remove(self):
        call("DELETE", "Namespace", name=self.namespace)

    def run(self, words, kill_after=None):
        """Returns the undo command, if one was printed."""
        words = words + ["--as", self.namespace] * self.is_tenant
        self.log.append(f"$ keelson {shlex.join(words)}" + (" (killed)" if kill_after else ""))
        undos = []
        with COMMANDS, subprocess.Popen([KEELSON, *words, "--yes", "--no-wait"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            for line in process.stdout:
                self.log.append(line.rstrip())
                if line.startswith("To undo this"):
                    undos.append(shlex.split(line.split("run: keelson ")[1]))
                    if kill_after:
                        time.sleep(kill_after)
                        process.kill()
        assert kill_after or process.returncode == 0, f"exit code {process.returncode}"
        return undos

    def restore(self, source):
        names = [app.name for app in self.apps]
        chosen = {names[0], *self.random.sample(names, 2)} if self.random.random() < 0.25 else None
        excluded = self.random.choice([None] * 6 + ["Service", "RoleBinding"])
        prunes = self.random.random() < 0.5
        words = ["restore", "-n", self.namespace, *source] + ["--prune"] * prunes + ["--overwrite-volumes"] * self.has_data
        words += ["-l", f"app in ({','.join(sorted(chosen))})"] if chosen else []
        words += ["--exclude-resources", excluded.lower()] if excluded else []

        def is_selected(key):
            return key[0] != excluded and (not chosen or key[1] in chosen)

        expected = {key: value for key, value in self.damaged.objects.items() if not (prunes and is_selected(key)) or key[0] == "PersistentVolumeClaim"}
        expected |= {key: value for key, value in self.good.objects.items() if is_selected(key)}
        if self.random.random() < 0.3:
            self.run([*words, "--dry-run"])
            self.expect(self.damaged.objects)
        if self.random.random() < 0.25:
            self.undos += self.run(words, kill_after=self.random.uniform(0.001, 0.5))
            # A claim that waits for its first consumer does not settle.
            time.sleep(3) if DISKS else Note(self.namespace)
        with Saboteur(self.namespace, self.random, "restore") if DISKS else contextlib.nullcontext():
            self.undos += self.run(words)
        note = self.expect(expected, {one for one in self.good.revisions if is_selected(("Deployment", one[0]))})
        for job, pod in self.good.finished_pods - note.finished_pods:
            assert job in self.damaged.objects or not is_selected(job) or len(self.undos) > 1, f"the finished pod {pod} is missing"
        for key, uid in self.damaged.uids.items():
            assert note.uids.get(key) == uid or expected.get(key) != self.damaged.objects[key], f"{key} was replaced for no reason"

    def undo(self):
        for words in reversed(self.undos):
            # A tenant cannot see that a Disk is retained, so an undo would spare its claim.
            self.run(words + ["--allow-data-loss"] * (self.is_tenant and not self.has_data or bool(DISKS)))
            if len(self.undos) > 1:
                Note(self.namespace)
        self.expect(self.damaged.objects)

    def expect(self, objects, revisions=frozenset()):
        def compare():
            note = Note(self.namespace)
            for key in sorted(objects.keys() | note.objects.keys()):
                assert objects.get(key) == note.objects.get(key), f"{key} should be {objects.get(key)}, and is {note.objects.get(key)}"
            assert revisions <= note.revisions, f"ReplicaSets are missing: {revisions - note.revisions}"
            assert not [key for key in note.job_pods if objects[key]["outcome"]], "a finished Job runs again"
            return note

        assert not [app for app in self.apps if isinstance(app, Disk) and app.is_lost()], "a volume is lost"
        return until("the expected state", compare, pause=1, ignoring=AssertionError)


def moment(source):
    """The flags that name the present state."""
    if source == "snapshot":
        subprocess.run(["etcdctl", "snapshot", "save", SCRATCH + "/etcd.db"], check=True, capture_output=True)
        return ["--from", SCRATCH + "/etcd.db"]
    # Changes are dated as they are seen, and creation times have whole seconds.
    time.sleep(2)
    flags = ["--to", datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")]
    time.sleep(1)
    return flags + ["--from", SCRATCH + "/backups"] * (source == "recording")


def play(source, seeds):
    """Returns how many seeds have passed."""
    trials = [Trial(source, seed) for seed in seeds]
    bystander = Trial(source + "-bystander", seeds[0])

    def each(step, *arguments, others=()):
        with concurrent.futures.ThreadPoolExecutor(ROUND + 1) as pool:
            for trial, future in [(trial, pool.submit(step, trial, *arguments)) for trial in [*trials, *others]]:
                if error := future.exception():
                    print(f"{source}, seed {trial.seed}, {step.__name__}: {error!r}", *trial.log, sep="\n    ", flush=True)
                    trials.remove(trial)

    each(Trial.build, others=[bystander])
    flags = moment(source)
    each(Trial.damage, others=[bystander])
    each(Trial.restore, flags)
    each(lambda trial: trial is not bystander or trial.expect(trial.damaged.objects), others=[bystander])
    each(Trial.undo)
    each(Trial.remove, others=[bystander])
    return len(trials)


NUMBERS = iter(range(1 << 30))
SEEDS = range(int(sys.argv[3]), int(sys.argv[3]) + int(sys.argv[2]))
failed = False
for name in sys.argv[1].split(","):
    passed = sum(play(name, SEEDS[start:start + ROUND]) for start in range(0, len(SEEDS), ROUND))
    print(f"{name}: {passed} of {len(SEEDS)} seeds passed", flush=True)
    failed |= passed < len(SEEDS)
if DISKS:
    print("killed:", dict(Saboteur.kills))
    failed |= len(Saboteur.kills) < 4
sys.exit(failed)
