"""Generates sequences of requests for one object from the schemas. A step is plain data, so that
a sequence can be shrunk and replayed."""

import copy
import re

import mutations

MANAGERS = ["alice", "bob", "carol"]
FINALIZERS = ["example.org/first", "example.org/second"]
DELETE_OPTIONS = [
    {}, {}, {"propagationPolicy": "Background"}, {"propagationPolicy": "Foreground"},
    {"propagationPolicy": "Orphan"}, {"orphanDependents": True}, {"orphanDependents": False},
    {"gracePeriodSeconds": 0}, {"gracePeriodSeconds": 5}, {"dryRun": ["All"]},
    {"preconditions": {"uid": "another"}}, {"preconditions": {"resourceVersion": "1"}}]
METADATA = [{"metadata": {key: {name: value}}} for key in ("labels", "annotations")
            for name in ("a", "b") for value in ("1", "2")]

STRING, INTEGER = {"type": "string"}, {"type": "integer"}


def struct(required=(), **properties):
    return {"type": "object", "properties": properties, **({"required": required} if required else {})}


def widget_schema(revision):
    """Later revisions add a default, drop a field, tighten a rule and make a list atomic."""
    port = struct(["name"], name=STRING, port={**INTEGER, "default": 80}, note=STRING)
    spec = struct(
        replicas=INTEGER, text=STRING, size={**INTEGER, "maximum": 9 if revision < 3 else 1},
        colour={**STRING, "default": "red"} if revision >= 1 else STRING,
        optional={**STRING, "nullable": True},
        block=struct(left=STRING, right={**INTEGER, "default": 7}, inner=struct(deep=STRING)),
        whole={**struct(left=STRING, right=STRING), "x-kubernetes-map-type": "atomic"},
        words={"type": "array", "items": STRING},
        tags={"type": "array", "items": STRING, "x-kubernetes-list-type": "set"},
        ports={"type": "array", "items": port, "x-kubernetes-list-type": "map",
               "x-kubernetes-list-map-keys": ["name"]},
        values={"type": "object", "additionalProperties": STRING},
        blocks={"type": "object", "additionalProperties": struct(left=STRING, right=STRING)},
        free={"type": "object", "x-kubernetes-preserve-unknown-fields": True})
    if revision == 2:
        del spec["properties"]["text"]
    return struct(spec=spec, status=struct(replicas=INTEGER, phase=STRING, block=struct(left=STRING)))


def widget_definition(revision=0, storage="v1"):
    def version(name):
        return {"name": name, "served": True, "storage": name == storage,
                "schema": {"openAPIV3Schema": widget_schema(revision)},
                # Shows in a table which definition is in force.
                "additionalPrinterColumns": [
                    {"name": f"{revision}{storage}", "type": "string", "jsonPath": ".spec.text"}],
                "subresources": {"status": {}, "scale": {
                    "specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}}}

    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": "widgets.example.org"},
            "spec": {"group": "example.org", "scope": "Namespaced", "versions": [version("v1"), version("v2")],
                     "names": {"plural": "widgets", "kind": "Widget"}}}


WIDGET = {"apiVersion": "example.org/v1", "kind": "Widget", "spec": {"replicas": 1}}
WIDGET_PARTS = [{"spec": part} for part in (
    {"replicas": 3}, {"text": "a"}, {"text": "b"}, {"size": 5}, {"colour": "blue"}, {"optional": None},
    {"optional": "a"}, {"block": {}}, {"block": {"left": "a"}}, {"block": {"right": 1}},
    {"block": {"inner": {"deep": "a"}}}, {"whole": {"left": "a"}}, {"whole": {"right": "b"}},
    {"words": []}, {"words": ["a"]}, {"words": ["b", "c"]}, {"tags": []}, {"tags": ["a"]}, {"tags": ["b", "a"]},
    {"ports": []}, {"ports": [{"name": "a"}]}, {"ports": [{"name": "b", "port": 1}, {"name": "a", "note": "n"}]},
    {"values": {}}, {"values": {"a": "1"}}, {"values": {"a": "2", "b": "1"}}, {"blocks": {"a": {"left": "1"}}},
    {"blocks": {"a": {"right": "1"}}}, {"free": {"a": {"b": 1}}}, {"free": {"a": {"c": [1]}}}, {"free": {"a": 1}})]
WIDGET_STATUSES = [{}, {"replicas": 2}, {"phase": "Up"}, {"phase": "Down", "block": {"left": "a"}}]
# A step, and what is different about it on Keelson: the comparison must notice each.
SCALE = {"do": "scale", "by": "merge", "replicas": 2}
PLANTED = [(SCALE, {"replicas": 3}), (SCALE, {"manager": "carol"}), (SCALE, {"version": "v9"}),
           ({"do": "apply", "seeded": False, "parts": [{"spec": {"replicas": 2}}]}, {"force": False}),
           ({"do": "merge", "parts": [{"spec": {"text": "a"}}]}, {"manager": "alice"}), ({"do": "delete", "options": {}}, {"options": {"dryRun": ["All"]}}),
           ({"do": "status", "by": "merge", "status": {"phase": "Up"}}, {"status": {}})]


def overlay(base, part):
    """`part` over `base`; lists of objects are laid over each other item by item."""
    if isinstance(base, dict) and isinstance(part, dict):
        return {**base, **{key: overlay(base.get(key), value) for key, value in part.items()}}
    if isinstance(base, list) and isinstance(part, list) and len(base) == len(part):
        return [overlay(*pair) for pair in zip(base, part)]
    return copy.deepcopy(part)


def merge_patch(old, new):
    if not isinstance(old, dict) or not isinstance(new, dict):
        return new
    return {key: merge_patch(old.get(key), new.get(key))
            for key in sorted(old.keys() | new.keys()) if old.get(key) != new.get(key)}


class Subject:
    """A kind, with parts that can be laid over its seed."""

    def __init__(self, seed, schemas, subresources, is_skipped, is_valid):
        self.seed, self.subresources, self.is_valid = seed, subresources, is_valid
        self.is_custom = seed["kind"] == "Widget"
        if self.is_custom:
            self.parts, self.statuses = WIDGET_PARTS, WIDGET_STATUSES
            return
        self.parts = [merge_patch(seed, mutations.changed(*change))
                      for text, change in schemas.changes(seed, is_skipped)
                      if re.search(r" (set|zero)$", text) and (text.endswith("set") or change[2] != {})]
        self.parts = [part for part in self.parts if part and not has_nothing(part)]
        status = schemas.resolve(schemas.of(seed)["properties"].get("status", {"properties": {}}))
        self.statuses = [{}] + [{name: schemas.sample(field, name)}
                                for name, field in sorted(status["properties"].items())
                                if not is_skipped(f"status.{name}")]

    def some_parts(self, random):
        """A few parts that kube-apiserver accepts. Steps draw from these, so that they collide."""
        drawn = random.sample(self.parts, min(8, len(self.parts)))
        valid = [part for part in drawn if self.is_custom or self.is_valid(overlay(self.seed, part))]
        return valid + random.sample(METADATA, 2)

    def sequence(self, random, length):
        pool = self.some_parts(random)
        kinds = ["apply"] * 5 + ["update", "merge", "json", "strategic", "finalizers", "delete", "create", "get"]
        kinds += ["status"] * 2 * ("status" in self.subresources) + ["scale"] * ("scale" in self.subresources)
        # kube-apiserver takes up to a second to serve a changed definition.
        kinds += ["redefine"] * 2 * (self.is_custom and random.random() < 0.1)
        first = random.choice(["create", "apply"])
        # So that the first UID is that of an object that is gone.
        start = [first, *random.choice([[]] * 8 + [["delete"], ["delete", first]])]
        return [self.step(kind, pool, random) for kind in [*start, *random.choices(kinds, k=length - 1)]]

    def step(self, kind, pool, random):
        step = {"do": kind, "manager": random.choice(MANAGERS)}
        if self.is_custom:
            step["version"] = random.choice(["v1", "v1", "v2"])
        if kind in ("create", "apply", "update", "merge", "json", "strategic"):
            step["parts"] = random.sample(pool, min(len(pool), random.randint(0, 3)))
        if kind in ("apply", "status", "scale"):
            step["force"] = random.random() < 0.4
        if kind == "apply":
            step["seeded"] = random.random() < 0.7
        if kind == "update":
            step["from"] = random.choice(["live", "live", "seed", "stale", "unversioned"])
        if kind in ("status", "scale"):
            step["by"] = random.choice(["update", "merge", "apply"])
        if kind == "status":
            step["status"] = random.choice(self.statuses)
        if kind == "scale":
            step["replicas"] = random.randint(1, 3)
        if kind == "finalizers":
            step["finalizers"] = random.sample(FINALIZERS, random.randint(0, 2))
        if kind == "delete":
            step["options"] = random.choice(DELETE_OPTIONS)
        if kind == "redefine":
            step.update(revision=random.randint(0, 3), storage=random.choice(["v1", "v2"]))
        if kind in ("create", "apply", "update", "merge", "delete", "status", "scale") and random.random() < 0.15:
            step["reuses"] = random.choice([["uid"], ["uid"], ["resourceVersion"], ["uid", "resourceVersion"]])
        return step


def has_nothing(value):
    """Null would delete in a patch, and Kubernetes takes an empty list for a change although it stores none."""
    if isinstance(value, (dict, list)) and value != []:
        return any(map(has_nothing, value.values() if isinstance(value, dict) else value))
    return value in (None, [])
