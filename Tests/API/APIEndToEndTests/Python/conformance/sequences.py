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
# Bookkeeping that docs/reference/compatibility/objects.md lists as not kept.
NOT_KEPT = re.compile(r"""^DaemonSet\ .*metadata\.(annotations\.deprecated|managedFields.*f:annotations(\.f:deprecated|$))
  | ^PersistentVolume\ .*lastPhaseTransitionTime | ^CSIDriver\ .*generation | f:currentMetrics$""", re.VERBOSE)
# Kinds that a controller or the allocator inside one of the servers changes meanwhile.
LEFT_OUT = re.compile(r"Namespace|Node|VolumeAttributesClass|ControllerRevision|CSINode")


class Session:
    """One object on one server."""

    def __init__(self, server, subject, collection, name, is_peer):
        self.server, self.subject, self.collection, self.name = server, subject, collection, name
        self.is_peer = is_peer
        self.since = self.version()

    def version(self):
        return self.send("GET", self.collection + "?limit=1")[1]["metadata"]["resourceVersion"]

    def send(self, *request, **options):
        # kube-apiserver answers 429 while it fills the cache of a changed definition.
        while (response := self.server.request(*request, **options))[0] == 429:
            time.sleep(0.02)
        return response[:2]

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

        def write(how, path, body):
            if how == "update":
                live = self.send("GET", path)
                return self.send("PUT", path + query, {**live[1], **body}) if live[0] == 200 else live
            force = "&force=true" * (how == "apply" and step["force"])
            return self.send("PATCH", path + query + force, body, CONTENT_TYPES[how])

        match step["do"]:
            case "get":
                return self.send("GET", path)
            case "delete":
                return self.send("DELETE", path, step["options"])
            case "create":
                return self.send("POST", collection + query, laid_over({**seed, **named}))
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
        return self.send("PUT", path + query, body)

    def redefine(self, revision, storage):
        define(self.server, revision, storage)
        # Both servers end the watches of a definition that changes.
        self.since = self.version()
        return 200, {}

    def events(self):
        """What a watch shows of the object. A second object marks the end."""
        last = self.name + "-end"
        code, body = self.send("POST", self.collection, dict(self.subject.seed, metadata={"name": last}))
        assert code == 201, body
        seen, previous = [], None
        for event in self.server.watch(f"{self.collection}?watch=1&resourceVersion={self.since}"):
            name = event["object"]["metadata"].get("name")
            if name == last or event["type"] == "ERROR":
                break
            # kube-apiserver stores some writes that change nothing, and both store new owners of fields without a value.
            new = event["object"]
            old = previous if event["type"] == "MODIFIED" else None
            is_repeated = old and dict(leaves(old)) == dict(leaves(new)) and old.get("status") == new.get("status") and (
                self.is_peer or old["metadata"].get("managedFields") != new["metadata"].get("managedFields"))
            if name == self.name:
                previous = new
                seen += [event] * (not is_repeated)
        return 200, {"types": " ".join(event["type"] for event in seen), "events": seen}

    def close(self):
        for name in (self.name, self.name + "-end"):
            path = f"{self.collection}/{name}"
            code, left = self.send("DELETE", path + "?propagationPolicy=Background&gracePeriodSeconds=0")
            if code < 300 and left.get("metadata", {}).get("finalizers"):
                self.send("PATCH", path, {"metadata": {"finalizers": None}}, CONTENT_TYPES["merge"])


def define(server, revision=0, storage="v1"):
    server.request("PATCH", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.org"
                   "?fieldManager=setup", steps.widget_definition(revision, storage), CONTENT_TYPES["apply"])

    def is_served():
        code, table, _ = server.request("GET", "/apis/example.org/v1/widgets", accept=TABLE)
        return code == 200 and table["columnDefinitions"][1]["name"] == f"{revision}{storage}"

    servers.until("the definition", is_served, pause=0.02)


class Block(str):
    """Marks what is owned as the block around values."""


def members(fields, path, value):
    """The paths of a fieldsV1, but for times and for fields without a value: Go writes some as null, and Kubernetes owns that."""
    for name, inner in fields.items():
        if name.startswith("k:"):
            key = json.loads(name[2:]).items()
            below = next((item for item in value or [] if all(item.get(k, v) == v for k, v in key)), {})
        else:
            below = (value or {}).get(name[2:]) if name.startswith("f:") else True
        if name != "." and below not in (None, []) and not re.search(r"[tT]ime(stamp)?$", name):
            is_block = name.startswith("f:") and ("." in inner or below == {})
            yield from [(f"{path}.{name}", Block("owned") if is_block else "owned")] * (not inner or "." in inner)
            yield from members(inner, f"{path}.{name}", below)


def leaves(value, path=""):
    """What is compared of a body, by path. Null, an empty list and absence are the same."""
    if isinstance(value, dict) and "managedFields" in value.get("metadata", {}):
        metadata = dict(value["metadata"])
        for entry in metadata.pop("managedFields"):
            owner = " ".join(entry.get(key, "") for key in ("manager", "operation", "apiVersion", "subresource"))
            place = f"{path}.metadata.managedFields.({owner.strip()})".lstrip(".")
            yield from members(entry["fieldsV1"], place, value)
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


def compared(kind, code, body):
    if code < 300:
        found = {re.sub(r"kube-api-access-\w{5}", "", path): value for path, value in leaves(body)
                 if not NOT_KEPT.search(f"{kind} {path}")}
        return {"code": code, **found}
    causes = body.get("details", {}).get("causes", [])
    conflicts = sorted((cause["field"], cause["message"]) for cause in causes
                       if cause.get("reason") == "FieldManagerConflict")
    return {"code": code, "reason": body.get("reason"), "conflicts": re.sub(r" at 2\S+Z", "", str(conflicts))}


def explained(earlier, step, paths, real, ours, live):
    """The name of a difference that docs/reference/compatibility/objects.md lists. `live` is Keelson's object before the step."""
    (code, body), (our_code, our_body) = real, ours
    if code == 500 and our_code in (400, 422):
        return "a malformed request is a client error"
    is_unchanged = our_body.get("metadata", {}).get("resourceVersion", "") == live.get("metadata", {}).get("resourceVersion")
    if is_unchanged and step["do"] != "apply" and all("managedFields" in path for path in paths):
        return "a write that changes nothing moves no owner"
    found = [compared("", *response) for response in (real, ours)]
    if all(any(isinstance(each.get(path), Block) for each in found) for path in paths):
        return "a block has owners only through what is in it"
    theirs, own = ({cause.get("field", "") for cause in each.get("details", {}).get("causes", [])} for each in (body, our_body))
    if code == 409 and step["do"] == "apply" and own < theirs and all(
            f"'{field.rpartition('.')[2]}'" not in str(live) for field in theirs - own):
        return "a block that is gone has no owner"
    if step["do"] == "apply" and "{}" in str(step["parts"]) and all(
            path not in found[0] and (found[1][path] == {} or isinstance(found[1][path], Block)) for path in paths):
        return "a block that is applied empty stays"
    if code == 422 and our_code < 300 and step["do"] == "apply" and 'Invalid value: "null"' in body["message"]:
        return "an apply that empties a block leaves no null"
    if all(re.search(r'f:observedGeneration$', path) for path in paths) and body.get("kind") == "Pod" or (
            "'protocol': ''" in str([*earlier, step]) and all("f:ports" in path for path in paths)):
        return "a field that a write leaves as it is keeps its owners"
    if step["do"] == "scale" and (code, our_code) == (500, 200) and "invalid group/version: autoscaling/v1" in body["message"]:
        return "an apply to a custom resource's scale works where Kubernetes fails to convert it"
    scales = [before for before in [*earlier, step] if before["do"] == "scale"]
    is_about_owners = "types" in paths or all("managedFields" in path for path in paths) or any(
        "FieldManagerConflict" in str(each.get("details")) for each in (body, our_body))
    if scales and is_about_owners and ("version" in scales[0] or "before-first-apply" in str(body)
                   or str(body).count("'scale'") < str(our_body).count("'scale'")
                   or all(re.search(r"managedFields.*f:replicas$", path) for path in paths)
                   or "types" in paths and len(scales) > 1 and scales[-1]["replicas"] == scales[-2]["replicas"]):
        return "a write of scale owns the replicas, and changes no other owner"
    if step["do"] == "scale" and code == our_code == 409:
        return "a conflict on scale names the owner's own version"
    generation, our_generation = (each.get("metadata", {}).get("generation", 0) for each in (body, our_body))
    if "'opaque'" in str(earlier) and (generation > our_generation or "immutable" in body.get("message", "")
                                       or "types" in paths or all("f:config" in path for path in paths)):
        return "opaque parameters that are encoded anew are no change"
    if all(re.search(r"status\)\.f:status", path) for path in paths) and len({each.get("version") for each in [*earlier, step]}) > 1:
        return "a write in another version leaves the status its owners"
    references = r"\.(f:)?(resource|parameters|dataSource|dataSourceRef)\b"
    if step["do"] == "apply" and (re.search(references, str(body.get("details"))) or all(re.search(references, path) for path in paths)):
        return "a reference without apiGroup that is applied again is no change"
    if step["do"] == "status" and code == 422 and our_code == 404:
        return "the status of a missing object is not found"
    if step["do"] == "create" and code == 403 and our_code == 409:
        return "the default PriorityClass exists already"
    if step["do"] == "apply" and our_body.get("kind") == "Widget" and all(
            path == "spec" or "f:spec" in path for path in paths) and "[]" in str(our_body.get("spec")):
        return "an empty list keeps its parent"
    not_kept = {"DaemonSet": "annotations", "PersistentVolume": "lastPhaseTransitionTime"}
    if "types" in paths and not_kept.get(our_body["events"][0]["object"]["kind"], "\0") in str(body):
        return "bookkeeping that is not kept makes no event"
    if step["do"] == "delete" and body.get("kind") == "Pod" and "deletionTimestamp" not in our_body["metadata"]:
        return "a pod that need not wait is removed in one write"
    if step["do"] == "status" and code == 422 and our_code < 300:
        return "a status is checked only for its types"
    if code == 422 and our_code < 300 and "pod updates may not change" in body["message"]:
        return "a pod may be updated without its token volume"
    return None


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

        def is_valid(object):
            """Where the servers differ in a single create, the seeded run reports it."""
            real, ours = ({key: value for key, value in compared(seed["kind"], *response[:2]).items()
                           if "managedFields" not in key}
                          for response in self.comparison.send("POST", path + "?dryRun=All", object))
            return real["code"] == 201 and real == ours

        return steps.Subject(seed, self.schemas, subresources,
                             lambda text: self.is_skipped(text) or text == "secrets", is_valid)

    def difference(self, subject, sequence):
        """None, or the index of the step that differs, the first path that does, and the details."""
        name, path = next(self.names), self.comparison.path(subject.seed)
        sessions = [Session(server, subject, path, name, is_peer)
                    for server, is_peer in zip(self.comparison.servers, (True, False))]
        objects = [{}]
        try:
            for index, step in enumerate([*sequence, {"do": "watch"}]):
                responses = [session.events() if step["do"] == "watch" else session.run(step) for session in sessions]
                self.comparison.counts["requests"] += 1
                real, ours = (compared(subject.seed["kind"], *response) for response in responses)
                objects.append(responses[1][1] if responses[1][1].get("kind") == subject.seed["kind"] else objects[-1])
                if real == ours:
                    continue
                paths = sorted((key for key in real.keys() | ours.keys() if real.get(key) != ours.get(key)),
                               key=lambda key: (key not in ("code", "types"), key))
                if reason := explained(sequence[:index], step, paths, *responses, objects[-2]):
                    self.comparison.counts[f"known: {reason}"] += 1
                    return None
                details = [f"{key}: {json.dumps(real.get(key))} in Kubernetes, {json.dumps(ours.get(key))} in Keelson"
                           for key in paths[:1 if paths[0] in ("code", "types") else 4]]
                return index, paths[0], details + [body["message"] for code, body in responses if code >= 300]
            return None
        finally:
            for session in sessions:
                session.close()
                if any(step["do"] == "redefine" for step in sequence):
                    define(session.server)

    def shrunk(self, subject, sequence, found):
        def smaller():
            for index, step in enumerate(sequence):
                yield sequence[:index] + sequence[index + 1:]
            for index, step in enumerate(sequence):
                for part in step.get("parts", []):
                    rest = dict(step, parts=[other for other in step["parts"] if other is not part])
                    yield [*sequence[:index], rest, *sequence[index + 1:]]

        sequence = sequence[:found[0] + 1]
        for candidate in smaller():
            if (again := self.difference(subject, candidate)) and again[1] == found[1]:
                return self.shrunk(subject, candidate, again)
        return sequence, found

    def run(self, seed, count, kinds):
        subjects, weights = self.subjects(kinds)
        reported = set()
        for number in range(count):
            chance = random.Random(f"{seed} {number}")
            subject = chance.choices(subjects, weights)[0]()
            sequence = subject.sequence(chance, LENGTH)
            self.comparison.counts["sequences"] += 1
            if not (found := self.difference(subject, sequence)):
                continue
            self.comparison.counts["sequences that end differently"] += 1
            signature = ([*sequence, {"do": "watch"}][found[0]]["do"], re.sub(r"\(.*\)|\d", "", found[2][0]))
            if signature not in reported:
                reported.add(signature)
                sequence, found = self.shrunk(subject, sequence, found)
                lines = [json.dumps(step) for step in sequence] + ["=> " + line for line in found[2]]
                print(f"{subject.seed['kind']}, sequence {number}:", *(line[:600] for line in lines),
                      sep="\n  ", flush=True)
