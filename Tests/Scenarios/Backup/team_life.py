"""Every row that a team's database has committed is live, or one printed command away, or was reported as lost. No good commit goes back, and
no bad one is Ready.

The oracle is a client's list of acknowledged rows. The teams of a run share its backups and its lost machines, so a run is
repeated by its first seed and its count."""
import collections
import concurrent.futures
import glob
import itertools
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys
import threading
import time

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from harness import Failure, until

KEELSON, T, DISKS = os.environ["KEELSON"], pathlib.Path(os.environ["T"]), os.environ.get("DISKS")
TIMEOUT = ["--timeout", os.environ["PATIENCE"] + "s"]
COUNTS = collections.Counter()


def run(*words):
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return done.returncode, done.stdout


class Team:
    STEPS = ["commit", "harmful_commit", "delete_by_hand", "overwrite", "overwrite", "start_over", "lose_volume",
             "slow_migration", "failed_migration", "missing_image", "older_problem", "second_set"]

    def __init__(self, seed):
        self.name, self.random, self.log, self.error = f"team-{seed}", random.Random(seed), [], None
        # The rows that have to be live, and those that the team has chosen to be rid of.
        self.rows, self.rejected, self.lock = set(), set(), threading.Lock()
        # By name, the rows that a backup must have; None for one that has failed.
        self.backups = {}
        # The rows of the last backup that is known of the present data.
        self.safe = set()
        # The program refuses data of a later format than its own.
        self.format = 0
        self.version, self.is_writing, self.repository, self.client = 0, True, T / self.name, None

    def keelson(self, *words, code=0):
        found, text = run(KEELSON, *words)
        self.log += [f"$ keelson {shlex.join(words)}", *text.splitlines()[-25:]]
        assert code is None or found == code, f"exit code {found}"
        return text if code is not None else (found, text)

    def push(self, has_database=True, conversion=":", **fields):
        self.version += 1
        labels = {"app": "db"}
        script = (f"[ $(cat /data/format || echo 0) -le {self.format} ] || exit 1; "
                  f"if ! grep -qx {self.format} /data/format; then echo {self.format} > /data/format; {conversion}; fi; touch /dev/shm/up; exec sleep 9999")
        container = {"name": "c", "image": "localhost/hello:1", "command": ["sh", "-c", script], "env": [{"name": "VERSION", "value": str(self.version)}],
                     "volumeMounts": [{"name": "data", "mountPath": "/data"}], **fields}
        claim = {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
        objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.name}}, self.settings("settings", self.version),
                   {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {
                       "selector": {"matchLabels": labels}, "volumeClaimTemplates": [claim],
                       "template": {"metadata": {"labels": labels}, "spec": {"terminationGracePeriodSeconds": 0, "securityContext": {"runAsUser": 0}, "containers": [container]}}}}]
        self.save({"app/app.yaml": objects[:2 + has_database]})

    @staticmethod
    def settings(name, value=0):
        return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"value": str(value)}}

    def save(self, files):
        for name, objects in files.items():
            (self.repository / name).parent.mkdir(exist_ok=True)
            (self.repository / name).write_text("\n---\n".join(map(json.dumps, objects)))
        for words in ["add", "-A"], ["-c", "user.name=team", "-c", "user.email=team@example.org", "commit", "--allow-empty", "-qm", "change"]:
            subprocess.run(["git", "-C", self.repository, *words], check=True)

    def found(self):
        subprocess.run(["git", "init", "-qb", "main", self.repository], check=True)
        self.push()
        self.follow(self.name, "app")
        threading.Thread(target=self.write, daemon=True).start()
        self.check()

    def follow(self, name, path):
        self.apply({"apiVersion": "keelson.dev/v1alpha1", "kind": "ManifestSet", "metadata": {"name": name},
                    "spec": {"git": {"url": f"git://{os.environ['GIT_HOST']}/{self.name}"}, "path": path, "namespace": self.name, "minReady": "1s",
                             "serviceAccount": {"namespace": "default", "name": "teams"}}})

    def apply(self, item):
        (self.repository / ".object").write_text(json.dumps(item))
        self.keelson("apply", "-n", self.name, "-f", str(self.repository / ".object"))

    def write(self):
        """A client that reconnects. A row counts once the database has acknowledged it."""
        for session in itertools.count():
            script = f"i=0; while i=$((i + 1)); echo {session}.$i >> /data/rows; do echo {session}.$i; sleep 0.5; done"
            with subprocess.Popen([KEELSON, "exec", "-n", self.name, "db-0", "--", "sh", "-c", script], text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as self.client:
                for line in self.client.stdout:
                    with self.lock:
                        self.rows.add(line.strip())
            time.sleep(2)
            if not self.is_writing:
                return

    def end(self):
        self.is_writing = False
        if self.client:
            self.client.kill()

    def committed(self):
        with self.lock:
            return set(self.rows)

    def look(self):
        """Waits until the database commits again. Returns the rows that were committed, and those that are live."""
        def read():
            committed = self.committed()
            if not committed - before:
                return False
            code, text = run(KEELSON, "exec", "-n", self.name, "db-0", "--", "cat", "/data/rows")
            live = set(text.split())
            return code == 0 and (committed - before) & live and (committed, live)
        before = self.committed()
        return until(f"a new row of {self.name}", read, pause=0.4)

    def check(self, needed=None):
        """Without `needed`, no row may be missing. Returns the rows that are no longer live."""
        committed, live = self.look()
        missing = (committed if needed is None else needed) - live
        assert not missing, f"{len(missing)} committed rows are not live, such as {min(missing)}"
        assert not live & self.rejected, f"rejected rows have returned, such as {min(live & self.rejected)}"
        with self.lock:
            self.rows = (self.rows - committed) | live
        return committed - live

    def printed(self, text, pattern):
        found = re.search(f"keelson ({pattern})", text)
        assert found, f"no command like {pattern} is printed"
        return shlex.split(found[1])

    def resume(self):
        self.keelson("sync", "resume", self.name, "--no-wait")

    def restore(self, *flags, code=0):
        return self.keelson("restore", "-n", self.name, "--yes", "--suspend-sync", *TIMEOUT, *flags, code=code)

    def go_back(self, name, text):
        """The database has the rows of a backup, and no later one. Returns those that it has replaced."""
        needed, possible = self.backups[name]
        assert re.search(r"from the backup of \S+ \(.*\), \w+ old", text), "the age of the data is not stated"
        self.rejected = (self.rejected - possible) | (self.before - possible)
        replaced = self.check(needed)
        self.rejected |= replaced - possible
        self.safe = needed
        return replaced

    def commit(self):
        self.push()
        self.keelson("sync", "trigger", self.name)
        self.check()

    def configure(self, **spec):
        self.keelson("patch", "manifestset", self.name, "--type=merge", "-p", json.dumps({"spec": spec}))

    def allow(self, timeout):
        """The time is short only once a commit has shown what it is, so that a slow machine fails no good one."""
        self.configure(timeout=timeout)

    def await_pod(self, pattern):
        self.keelson("sync", "trigger", self.name, "--no-wait")
        fields = "jsonpath={.spec.containers[0].env[0].value} {.status.containerStatuses[0].state}{.status.containerStatuses[0].lastState}"
        until(f"the new pod of {self.name}", lambda: re.match(f"{self.version} .*{pattern}", run(KEELSON, "get", "pod", "db-0", "-n", self.name, "-o", fields)[1]), pause=1)

    def fail(self, symptom):
        self.await_pod(symptom)
        self.allow("1s")
        text = self.keelson("sync", "trigger", self.name, code=1)
        self.allow("5m")
        return text

    def slow_migration(self):
        self.format += 1
        self.push(conversion="sleep 14", startupProbe={"exec": {"command": ["cat", "/dev/shm/up"]}, "periodSeconds": 3, "timeoutSeconds": 30, "failureThreshold": 100})
        self.await_pod("running")
        self.allow("4s")
        time.sleep(6)
        self.allow("5m")
        self.keelson("sync", "trigger", self.name)
        self.check()

    def failed_migration(self):
        """The commit stays, and the printed command takes back its program and its data."""
        # It has no probe, so it is ready until its node reports the exit.
        self.configure(minReady="10s")
        self.format += 1
        self.push(command=["sh", "-c", f"echo {self.format} > /data/format; exit 1"])
        self.format -= 1
        text = self.keelson(*self.printed(self.fail("terminated"), r"restore --to \S+"), "--yes", *TIMEOUT)
        self.configure(minReady="1s")
        assert "To undo this" in text and "is resumed at commit" in text
        self.rejected |= self.check(self.before)
        self.safe = self.before
        self.commit()

    def missing_image(self):
        self.push(image="localhost/absent:1", imagePullPolicy="Never")
        assert "was rolled back" in self.fail("ErrImageNeverPull")
        self.check()
        self.commit()

    def older_problem(self):
        """A workload that was broken before uses a ConfigMap that the commit changes."""
        self.apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "report"}, "spec": {"nodeSelector": {"disk": "none"}, "containers": [
            {"name": "c", "image": "localhost/hello:1", "envFrom": [{"configMapRef": {"name": "settings"}}]}]}})
        until("the problem", lambda: "pod/report" in run(KEELSON, "status", "-n", self.name, "--brief")[1], pause=1)
        self.commit()
        self.keelson("delete", "pod", "report", "-n", self.name)

    def second_set(self):
        """An object moves to another set of the repository and back."""
        def owner():
            return self.keelson("get", "configmap", "moved", "-n", self.name, "-o", r"jsonpath={.metadata.uid} {.metadata.annotations.keelson\.dev/manifest-set}").split()
        tools, moved, own = self.name + "-tools", [self.settings("moved")], [self.settings("tools")]
        self.save({"app/moved.yaml": moved, "tools/all.yaml": own})
        self.keelson("sync", "trigger", self.name)
        self.follow(tools, "tools")
        uid = owner()[0]
        for name, files in (tools, {"app/moved.yaml": [], "tools/all.yaml": own + moved}), (self.name, {"app/moved.yaml": moved, "tools/all.yaml": own}):
            self.save(files)
            for each in self.random.sample([self.name, tools], 2):
                self.keelson("sync", "trigger", each)
            assert owner() == [uid, name], "the object was not handed over"
        self.keelson("sync", "remove", tools)

    def harmful_commit(self):
        self.push(has_database=False)
        self.keelson("sync", "trigger", self.name)
        point = max(re.findall(rf"^{self.name}-before-prune-\d+", self.keelson("backup", "list"), re.MULTILINE))
        self.keelson("restore", "--to", point, "--yes", "--suspend-sync", *TIMEOUT)
        self.check()
        self.push()
        self.resume()
        self.keelson("sync", "trigger", self.name)

    def delete_by_hand(self):
        """The set makes an empty database at once, and `status` says how to get the data back."""
        if DISKS:
            return self.start_over()
        self.keelson("delete", "namespace", self.name)
        advice = until("the advice of status", lambda: re.search(rf"keelson volume recover \S+ \S+ -n {self.name}\b", run(KEELSON, "status")[1]), pause=2)
        self.look()
        text = self.keelson(*shlex.split(advice[0])[1:])
        displaced = self.check(self.before)
        assert displaced <= self.kept_rows(text), "rows of the empty database are not one command away"
        self.rejected |= displaced
        # The backups of the new namespace begin here.
        self.backups, self.safe = {}, None

    def kept_rows(self, text):
        """On another node, the result names `volume list`, which names the directory."""
        volume = self.keelson("get", "pvc", "data-db-0", "-n", self.name, "-o", "jsonpath={.spec.volumeName}")
        named = re.findall(rf"{volume}_\d+_replaced", text) or until(
            "the kept directory", lambda: re.findall(rf"{volume}_\d+_replaced", run(KEELSON, "volume", "list", "-A")[1]), pause=1)
        return {row for name in named for path in T.glob(f"*/node/volumes/.kept/{name}/rows") for row in path.read_text().split()}

    def overwrite(self):
        if not self.backups:
            return self.commit()
        name = self.random.choice(sorted(self.backups))
        if self.backups[name] is None:
            assert "has no data of claim" in self.restore("--to", name, "--overwrite-volumes", code=1)
            COUNTS["refused"] += 1
            return self.check()
        rejected, safe = self.rejected, self.safe
        text = self.restore("--to", name, "--overwrite-volumes")
        replaced = self.go_back(name, text)
        if self.random.random() < 0.6:
            self.keelson(*self.printed(text, r"restore --undo \S+"), "--yes", "--suspend-sync", *TIMEOUT)
            self.rejected, self.safe = rejected, safe
            displaced = self.check(self.before | replaced)
            self.rejected = rejected | displaced
            COUNTS["undone"] += 1
        self.resume()

    def start_over(self):
        """A migration has spoiled the data, so the team deletes the namespace and names a backup."""
        names = sorted(name for name, rows in self.backups.items() if rows)
        if not names:
            return self.commit()
        name = self.random.choice(names)
        self.keelson("sync", "suspend", self.name)
        self.keelson("delete", "namespace", self.name)
        text = self.restore("--to", name)
        replaced = self.go_back(name, text)
        assert DISKS or not replaced or replaced <= self.kept_rows(text) or os.environ["MACHINES"] != "s1", "the later rows are not one command away"
        self.resume()

    def lose_volume(self):
        if not self.safe:
            return self.commit()
        self.keelson("sync", "suspend", self.name)
        volume = self.keelson("get", "pvc", "data-db-0", "-n", self.name, "-o", "jsonpath={.spec.volumeName}")
        self.keelson("scale", "statefulset", "db", "-n", self.name, "--replicas", "0")
        until("the pod to end", lambda: "db-0" not in run(KEELSON, "get", "pods", "-n", self.name)[1], pause=0.7)
        for path in glob.glob(f"{T}/*/node/volumes/{volume}"):
            shutil.rmtree(path)
        time.sleep(2)
        moment = time.strftime("%FT%TZ", time.gmtime())
        if DISKS:
            # A driver's disk is lost with its claim.
            self.keelson("delete", "pvc", "data-db-0", "-n", self.name)
        text = self.restore("--to", moment)
        assert re.search(r"restored from the backup of \S+ \(.*\), \w+ old", text), "the loss is not reported"
        self.keelson("scale", "statefulset", "db", "-n", self.name, "--replicas", "1")
        self.check(self.safe)
        self.resume()

    def live(self):
        for step in self.random.choices(self.STEPS, k=2):
            self.log.append("# " + step)
            COUNTS[step] += 1
            self.before = self.committed()
            getattr(self, step)()

    def prepare_backup(self):
        self.check()
        self.fails = self.random.random() < 0.2
        if self.fails:
            self.keelson("annotate", "pod", "db-0", "-n", self.name, "backup.keelson.dev/pre-command=false")
        self.before = self.committed()

    def note_backup(self, name):
        listed = self.keelson("backup", "list", name)
        assert bool(re.search(rf"claim {self.name}/data-db-0 +no data", listed)) == self.fails, "the record is wrong"
        if self.fails:
            self.keelson("annotate", "pod", "db-0", "-n", self.name, "backup.keelson.dev/pre-command-")
            self.backups[name] = None
            self.before = self.committed()
            self.keelson("volume", "backup", "data-db-0", "-n", self.name)
        else:
            self.backups[name] = self.before, self.look()[1]
        self.safe = self.before

    def note_recovery(self, report):
        self.log += report.splitlines()
        assert re.search(rf"The volume {self.name}/data-db-0 is restored from the backup of .* Later writes to it are lost", report), "the loss is not reported"
        self.check(self.safe or set())

    def repair_source(self):
        assert "is suspended" in self.keelson("sync", "trigger", self.name, code=1), "the set follows the bad commit"
        self.push()
        self.keelson("sync", "resume", self.name)
        self.check()

    def attempt(self, method, *arguments):
        try:
            self.error or method(self, *arguments)
        except (AssertionError, Failure) as error:
            self.error = error
            print(f"{self.name}: {error!r}", *self.log[-70:], sep="\n    ", flush=True)


def lose_machines(*flags):
    """Returns the report of the recovery."""
    code, text = run(KEELSON, "backup", "recovery-file", str(T / "recovery"))
    assert code == 0, text
    time.sleep(3)
    for process in os.environ["SERVERS"].split():
        os.kill(int(process), signal.SIGKILL)
    for machine in os.environ["MACHINES"].split():
        until("the end of " + machine, lambda name=machine: run("nsenter", f"--net=/run/netns/{name}", KEELSON, "down", "--purge", "--data-dir", str(T / name))[0] == 0, pause=1)
        shutil.rmtree(T / machine, ignore_errors=True)
    has_manifests = (T / "manifests").exists()
    shutil.rmtree(T / "manifests", ignore_errors=True)
    blank = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
    done = subprocess.run(["nsenter", "--net=/run/netns/new", KEELSON, "recover", T / "recovery", "--data-dir", T / "new", "--alone", *TIMEOUT, *flags,
                           "--", "--api-listen", "10.9.0.9:6443"], env=blank, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert done.returncode == 0, done.stdout
    os.environ["KUBECONFIG"] = str(T / "new/kubeconfig")
    for team in TEAMS:
        team.client.kill()
    until("the model's answer", lambda: "large" in run(KEELSON, "model", "call", "petals", "-d", '{"inputs": [{"name": "x", "shape": [1, 2], "datatype": "FP32", "data": [5, 2]}]}')[1], pause=1)
    if has_manifests:
        until("the manifests directory", lambda: list(T.glob("**/manifests/platform.yaml")), pause=1)
    return done.stdout


def go_back_past_a_bad_commit():
    """The machines are lost after a commit that removes every database, and the cluster returns to a backup from before it."""
    for team in TEAMS:
        team.safe = team.committed()
    code, text = run(KEELSON, "backup", "now", "friday")
    assert code == 0, text
    everyone(lambda team: team.push(has_database=False))
    everyone(Team.note_recovery, lose_machines("--to", "friday"))
    everyone(Team.repair_source)


def lose_volume_backups():
    """A copy of the location lacks the teams' data."""
    shutil.copytree(T / "backups", T / "copy", copy_function=os.link, ignore=shutil.ignore_patterns("*.part", "volumes*"))
    code, text = run(KEELSON, "backup", "verify", "--from", str(T / "copy"))
    assert code == 1 and "data-db-0" in text, "verify passes without the volumes: " + text


def everyone(method, *arguments):
    with concurrent.futures.ThreadPoolExecutor(len(TEAMS)) as pool:
        list(pool.map(lambda team: team.attempt(method, *arguments), TEAMS))
    print(f"[{time.monotonic() - START:.0f}s] {method.__name__}", flush=True)


def back_up(name):
    everyone(Team.prepare_backup)
    code, text = run(KEELSON, "backup", "now", name)
    assert code == any(team.fails for team in TEAMS if not team.error) or any(team.error for team in TEAMS), text
    everyone(Team.note_backup, name)


START, FIRST = time.monotonic(), int(sys.argv[1])
TEAMS, WORLD = [Team(seed) for seed in range(FIRST, FIRST + int(sys.argv[2]))], random.Random(FIRST)
everyone(Team.found)
back_up("monday")
if (T / "backups").exists():
    lose_volume_backups()
EVENTS = ["live", "live"] + ["lose"] * (not DISKS)
WORLD.shuffle(EVENTS)
for event in EVENTS:
    if event == "live":
        everyone(Team.live)
    elif not any(team.error for team in TEAMS) and WORLD.random() < 0.3:
        COUNTS["earlier recoveries"] += 1
        go_back_past_a_bad_commit()
    elif not any(team.error for team in TEAMS):
        # A database that has no backup of its present data has to be reported, and is another test's subject.
        everyone(lambda team: team.safe or team.keelson("volume", "backup", "data-db-0", "-n", team.name))
        everyone(Team.note_recovery, lose_machines())
everyone(Team.check)
for team in TEAMS:
    team.end()
passed = sum(not team.error for team in TEAMS)
print(f"{passed} of {len(TEAMS)} seeds passed, through {EVENTS}:", dict(COUNTS))
sys.exit(passed < len(TEAMS))
