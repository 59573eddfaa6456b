"""Runs seeded sequences of requests on Keelson and on kube-apiserver, compares codes, bodies,
managed fields and watch events, and shrinks a difference to its shortest sequence."""

import collections
import functools
import itertools
import json
import pathlib
import random
import re
import time

import yaml

import accepted
import mutations
import servers
import steps

LENGTH = 7
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"
CONTENT_TYPES = {"apply": "application/apply-patch+yaml", "merge": "application/merge-patch+json",
                 "json": "application/json-patch+json", "strategic": "application/strategic-merge-patch+json"}
# Each server chooses these itself; only their presence is compared.
CHOSEN = re.compile(r"""(.*\.)?(uid|resourceVersion|creationTimestamp|deletionTimestamp|last\w+Time
  | clusterIP|clusterIPs\.0|nodePort|healthCheckNodePort|.*controller-uid)$""", re.VERBOSE)
# Kinds that a controller or the allocator inside one of the servers changes meanwhile.
LEFT_OUT = re.compile(r"Namespace|Node|VolumeAttributesClass|ControllerRevision|CSINode")


class Session:
    """One object on one server."""

    def __init__(self, server, subject, collection, name, is_peer):
        self.server, self.subject, self.collection, self.name = server, subject, collection, name
        self.is_peer = is_peer
        self.since, self.watched = self.version(), None
        # Whether the first write after a new definition only stored the object again, as in its new storage version.
        self.has_migrated = False
        # The first object as it was before its first change.
        self.first, self.has_changed = None, False

    def version(self):
        return self.send("GET", self.collection + "?limit=1")[1]["metadata"]["resourceVersion"]

    def send(self, *request, **options):
        # kube-apiserver answers 429 while it fills the cache of a changed definition.
        while (response := self.server.request(*request, **options))[0] == 429:
            time.sleep(0.02)
        return response[:2]

    def observed(self, step):
        """The response, and what is stored after it."""
        response = self.run(step)
        stored = self.send("GET", f"{self.collection}/{self.name}")
        self.has_changed |= bool(self.first) and not is_unchanged(self.first, stored[1])
        if stored[0] == 200 and not self.has_changed:
            self.first = stored[1]
        return response, stored

    def run(self, step):
        if step["do"] == "redefine":
            return self.redefine(step["revision"], step["storage"])
        collection, seed = self.collection, self.subject.seed
        if "version" in step:
            collection = collection.replace("/v1/", f"/{step['version']}/")
            seed = dict(seed, apiVersion=f"example.org/{step['version']}")
        path = f"{collection}/{self.name}"
        named = {"apiVersion": seed["apiVersion"], "kind": seed["kind"], "metadata": {"name": self.name}}
        query = f"?fieldManager={step['manager']}"

        def laid_over(base):
            return functools.reduce(steps.overlay, step["parts"], base)

        old = {field: self.first["metadata"][field] for field in step.get("reuses", []) if self.first}

        def reusing(body):
            return steps.overlay(body, {"metadata": old}) if old else body

        def write(how, path, body):
            if how == "update":
                live = self.send("GET", path)
                return self.send("PUT", path + query, reusing({**live[1], **body})) if live[0] == 200 else live
            force = "&force=true" * (how == "apply" and step["force"])
            return self.send("PATCH", path + query + force, body if how == "json" else reusing(body), CONTENT_TYPES[how])

        match step["do"]:
            case "get":
                return self.send("GET", path)
            case "delete":
                return self.send("DELETE", path, {**step["options"], **({"preconditions": old} if old else {})})
            case "create":
                return self.send("POST", collection + query, reusing(laid_over({**seed, **named})))
            case "apply":
                return write("apply", path, laid_over({**seed, **named} if step["seeded"] else named))
            case "merge" | "strategic":
                return write(step["do"], path, laid_over({}))
            case "json":
                patch = [{"op": "add", "path": f"/{key}/{name}", "value": value}
                         for key, inner in laid_over({}).items() if isinstance(inner, dict)
                         for name, value in inner.items()]
                return write("json", path, patch)
            case "finalizers":
                return write("merge", path, {"metadata": {"finalizers": step["finalizers"]}})
            case "status":
                return write(step["by"], path + "/status",
                             {**(named if step["by"] == "apply" else {}), "status": step["status"]})
            case "scale":
                scale = {**named, "apiVersion": "autoscaling/v1", "kind": "Scale"} if step["by"] == "apply" else {}
                return write(step["by"], path + "/scale", {**scale, "spec": {"replicas": step["replicas"]}})
        code, live = self.send("GET", path)
        body = laid_over(live if code == 200 and step["from"] != "seed" else {**seed, **named})
        if code == 200:
            version = {"stale": "1", "unversioned": ""}.get(step["from"], live["metadata"]["resourceVersion"])
            body["metadata"] = dict(body["metadata"], resourceVersion=version)
        return self.send("PUT", path + query, reusing(body))

    def redefine(self, revision, storage):
        define(self.server, revision, storage)
        # Both servers end the watches of a definition that changes.
        self.since, self.watched = self.version(), self.send("GET", f"{self.collection}/{self.name}")[1]
        return 200, {}

    def events(self, counts, peer):
        """What a watch shows of the object. A second object marks the end."""
        last = self.name + "-end"
        code, body = self.send("POST", self.collection, dict(self.subject.seed, metadata={"name": last}))
        assert code == 201, body
        seen, previous = [], self.watched
        for event in self.server.watch(f"{self.collection}?watch=1&resourceVersion={self.since}"):
            name = event["object"]["metadata"].get("name")
            if name == last or event["type"] == "ERROR":
                break
            # kube-apiserver stores some writes that change nothing, and both store new owners of fields without a value.
            new = event["object"]
            old = previous if event["type"] == "MODIFIED" else None
            is_repeated = old and is_unchanged(old, new) and old.get("status") == new.get("status") and (
                self.is_peer or old is self.watched and peer.has_migrated or old["metadata"].get("managedFields") != new["metadata"].get("managedFields"))
            if name == self.name:
                previous = new
                if is_repeated:
                    self.has_migrated |= old is self.watched
                    counts["accepted: a write that changes nothing wakes no watcher"] += 1
                    continue
                if self.is_peer and event["type"] == "DELETED" and is_marked_in_passing(seen):
                    seen.pop()
                seen.append(event)
        return 200, {"types": " ".join(event["type"] for event in seen), "events": seen}

    def close(self):
        for name in (self.name, self.name + "-end"):
            path = f"{self.collection}/{name}"
            code, left = self.send("DELETE", path + "?propagationPolicy=Background&gracePeriodSeconds=0")
            if code < 300 and left.get("metadata", {}).get("finalizers"):
                self.send("PATCH", path, {"metadata": {"finalizers": None}}, CONTENT_TYPES["merge"])


def is_unchanged(old, new):
    """But for a DaemonSet's deprecated annotation, whose owner can change by itself in Kubernetes."""
    def kept(body):
        return {path: value for path, value in leaves(body) if not accepted.rule_for(accepted.LASTING, f"{body['kind']} get", path, json.dumps(value), "")}

    return kept(old) == kept(new) if old["kind"] == "DaemonSet" else dict(leaves(old)) == dict(leaves(new))


def is_marked_in_passing(events):
    """Kubernetes marks a pod before it removes it, also one that waits for nothing."""
    last = events[-1]["object"] if events else {}
    return last.get("kind") == "Pod" and last["metadata"].get("deletionGracePeriodSeconds") == 0 and not last["metadata"].get("finalizers")


def define(server, revision=0, storage="v1"):
    server.request("PATCH", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.org"
                   "?fieldManager=setup", steps.widget_definition(revision, storage), CONTENT_TYPES["apply"])

    def is_served():
        code, table, _ = server.request("GET", "/apis/example.org/v1/widgets", accept=TABLE)
        return code == 200 and table["columnDefinitions"][1]["name"] == f"{revision}{storage}"

    servers.until("the definition", is_served, pause=0.02)


def members(fields, path, value):
    """The paths of a fieldsV1, but for times and for fields without a value: Go writes some as null, and Kubernetes owns that."""
    for name, inner in fields.items():
        if name.startswith("k:"):
            key = json.loads(name[2:]).items()
            below = next((item for item in value or [] if all(item.get(k, v) == v for k, v in key)), {})
        else:
            below = (value or {}).get(name[2:]) if name.startswith("f:") else True
        if name != "." and below not in (None, []) and not re.search(r"[tT]ime(stamp)?$", name):
            is_block = name.startswith("f:") and isinstance(below, dict)
            yield from [(f"{path}.{name}", "block" if is_block else "owned")] * (not inner or "." in inner)
            yield from members(inner, f"{path}.{name}", below)


def leaves(value, path=""):
    """What is compared of a body, by path. Null, an empty list and absence are the same."""
    if isinstance(value, dict) and "managedFields" in value.get("metadata", {}):
        metadata, owners = dict(value["metadata"]), set()
        for entry in metadata.pop("managedFields"):
            owner = " ".join(entry.get(key, "") for key in ("manager", "operation", "apiVersion", "subresource"))
            place = f"{path}.metadata.managedFields.({owner.strip()})".lstrip(".")
            yield from members(entry["fieldsV1"], place, value)
            yield from [(place + ".entries", "two")] * (owner in owners)
            owners.add(owner)
        yield from leaves(dict(value, metadata=metadata), path)
    elif isinstance(value, (dict, list)) and value:
        inner = [leaf for key, item in (value.items() if isinstance(value, dict) else enumerate(value))
                 for leaf in leaves(item, f"{path}.{key}" if path else key)]
        yield from inner or [(path, {})]
    elif value and CHOSEN.match(path):
        yield path, "chosen"
    elif isinstance(value, str):
        yield path, re.sub(r"^kube-api-access-\w{5}$", "kube-api-access-", value)
    elif value is not None and value != []:
        yield path, value


def compared(code, body):
    if code < 300:
        # Only a custom resource can store an empty list.
        empty = {f"{part}.{key}": [] for part in ("spec", "status") if body.get("kind") == "Widget" for key, value in body.get(part, {}).items() if value == []}
        return {"code": code, **empty, **{re.sub(r"kube-api-access-\w{5}", "", path): value for path, value in leaves(body)}}
    conflicts = collections.defaultdict(list)
    for cause in body.get("details", {}).get("causes", []):
        if cause.get("reason") == "FieldManagerConflict":
            conflicts["conflict" + cause["field"]].append(re.sub(r'conflict with | at 2\S+Z|"', "", cause["message"]))
    return {"code": code, "reason": body.get("reason"), **{field: ", ".join(sorted(owners)) for field, owners in conflicts.items()}}


def differences(*responses):
    """Each field that differs, with both values."""
    real, ours = (compared(*response) for response in responses)
    if real["code"] != ours["code"]:
        return [("code", *(f"{code} {body['message']}" if code >= 300 else str(code) for code, body in responses))]
    keys = ["types"] if real.get("types") != ours.get("types") else sorted(real.keys() | ours.keys())
    return [(re.sub(r"^events\.\d+\.object\.", "", key), *(json.dumps(side[key]) if key in side else "" for side in (real, ours)))
            for key in keys if real.get(key) != ours.get(key)]


class Sequences:
    def __init__(self, comparison, is_skipped, never_stored):
        self.comparison, self.is_skipped, self.never_stored = comparison, is_skipped, never_stored
        self.names = (f"s{number}" for number in itertools.count())
        self.schemas = mutations.Schemas(comparison.servers[0])
        self.served = collections.defaultdict(set)

    def subjects(self, kinds):
        for server in self.comparison.servers:
            define(server)
            server.create_account("default")
            server.create_account("default", "abc")
        for version, resource in self.comparison.servers[0].resources():
            name, _, subresource = resource["name"].partition("/")
            self.served[servers.prefix(version), name].add(subresource)
        seeds = yaml.safe_load(pathlib.Path(__file__).with_name("seeds.yaml").read_text())
        seeds = [json.loads(json.dumps(dict(seed, metadata={"name": "seed"}))) for seed in [*seeds, steps.WIDGET]
                 if re.fullmatch(kinds, seed["kind"]) and not self.never_stored.match(seed["kind"])
                 and not LEFT_OUT.fullmatch(seed["kind"])]
        weights = [{"Widget": 15, "Deployment": 4, "Service": 3, "Pod": 3}.get(seed["kind"], 1) for seed in seeds]
        return [functools.cache(functools.partial(self.subject, seed)) for seed in seeds], weights

    def subject(self, seed):
        path = self.comparison.path(seed)
        subresources = self.served[servers.prefix(seed["apiVersion"]), path.rpartition("/")[2]]

        @functools.cache
        def is_valid(text):
            """Where the servers differ in a single create, the seeded run reports it."""
            responses = [response[:2] for response in self.comparison.send("POST", path + "?dryRun=All", json.loads(text))]
            return responses[0][0] == 201 and all(
                "managedFields" in each[0] or accepted.rule_for(accepted.LASTING, seed["kind"] + " create", *each) for each in differences(*responses))

        return steps.Subject(seed, self.schemas, subresources,
                             lambda text: self.is_skipped(text) or text == "secrets", lambda object: is_valid(json.dumps(object)))

    def difference(self, subject, sequence, counts, planted=None):
        """None, or the steps up to the first difference that is not accepted, and its fields."""
        while True:
            lasting = collections.Counter()
            if not (result := self.play(subject, sequence, lasting, planted)):
                counts.update(lasting)
                return None
            index, title, found = result
            rules = [accepted.rule_for(accepted.PASSING, title, *each) for each in found]
            if not all(rules) or index == len(sequence):
                return sequence[:index + 1], title, [each for each, rule in zip(found, rules) if not rule] or found
            counts.update({f"accepted: {rule.benefit}" for rule in rules})
            sequence = sequence[:index] + sequence[index + 1:]

    def play(self, subject, sequence, counts, planted):
        """`planted` changes the last step on Keelson."""
        name, path = next(self.names), self.comparison.path(subject.seed)
        sessions = [Session(server, subject, path, name, is_peer)
                    for server, is_peer in zip(self.comparison.servers, (True, False))]
        try:
            for index, step in enumerate([*sequence, {"do": "watch"}]):
                own = {**step, **planted} if planted and index == len(sequence) - 1 else step
                real, ours = ([session.events(counts, sessions[0])] if step["do"] == "watch" else session.observed(step if session.is_peer else own)
                              for session in sessions)
                counts["requests"] += 1
                if ours[0][0] == 422 and re.fullmatch(accepted.REFERENCE_CONFLICT, real[0][1].get("message", "")):
                    # The conflict hides Kubernetes' validation, which must refuse the object too.
                    counts[f"accepted: {accepted.SAME_REFERENCE}"] += 1
                    real = sessions[0].observed({**step, "force": True})
                found = differences(real[0], ours[0])
                if (real[0][0] < 300) == (ours[0][0] < 300):
                    found += [each for each in differences(real[-1], ours[-1]) if each not in found]
                # The writer must own the replicas, if only in the version in which it has set them before.
                if step["do"] == "scale" and step["by"] != "apply" and not any(
                        re.search(rf"\({step['manager']} Update \S+/(?!{step.get('version', 'v1')})\w+ scale\)", field) and value for field, _, value in found):
                    writer = f"({step['manager']} Update example.org/{step.get('version', 'v1')} scale"
                    found = [(field.replace(writer, "(writer Update own scale"), *values) for field, *values in found]
                title = " ".join(filter(None, [subject.seed["kind"], step["do"], step.get("by")]))
                rules = [accepted.rule_for(accepted.LASTING, title, *each) for each in found]
                counts.update({f"accepted: {rule.benefit}" for rule in rules if rule})
                if not all(rules):
                    return index, title, [each for each, rule in zip(found, rules) if not rule]
            return None
        finally:
            for session in sessions:
                session.close()
                if any(step["do"] == "redefine" for step in sequence):
                    define(session.server)

    def shrunk(self, subject, sequence, title, found):
        def smaller():
            for index, step in enumerate(sequence):
                yield sequence[:index] + sequence[index + 1:]
            for index, step in enumerate(sequence):
                for part in step.get("parts", []):
                    rest = dict(step, parts=[other for other in step["parts"] if other is not part])
                    yield [*sequence[:index], rest, *sequence[index + 1:]]

        for candidate in smaller():
            if (again := self.difference(subject, candidate, collections.Counter())) and again[2][0][0] == found[0][0]:
                return self.shrunk(subject, *again)
        return sequence, title, found

    def plant(self):
        subject = self.subject(dict(steps.WIDGET, metadata={"name": "seed"}))
        first = {"do": "create", "manager": "alice", "parts": []}
        for step, planted in steps.PLANTED:
            excuses = collections.Counter()
            if not (is_found := self.difference(subject, [first, {"manager": "bob", "force": True, **step}], excuses, planted)):
                print("unnoticed:", step, planted, *excuses)
            self.comparison.counts["planted differences " + ("found" if is_found else "that went unnoticed in Keelson")] += 1

    def run(self, seed, count, kinds):
        subjects, weights = self.subjects(kinds)
        self.plant()
        reported = set()
        for number in range(count):
            chance = random.Random(f"{seed} {number}")
            subject = chance.choices(subjects, weights)[0]()
            self.comparison.counts["sequences"] += 1
            if not (result := self.difference(subject, subject.sequence(chance, LENGTH), self.comparison.counts)):
                continue
            self.comparison.counts["sequences that end differently"] += 1
            signature = result[1].split()[1], re.sub(r'\(.*?\)|s\d+|\S+ ?"s\d+"|[-0-9a-f]{36}|alice|bob|carol', "", " ".join(result[2][0]))[:70], result[2][0][2][:3]
            if signature not in reported:
                reported.add(signature)
                sequence, title, found = self.shrunk(subject, *result)
                lines = [" ".join(json.dumps(value, separators=",:").replace('"', "") for value in step.values()) for step in sequence]
                lines += [f"=> {field}: {real[:300] or 'absent'} in Kubernetes, {ours[:300] or 'absent'} in Keelson" for field, real, ours in found[:4]]
                print(f"{title}, sequence {number}:", *(line[:800] for line in lines), sep="\n  ", flush=True)
