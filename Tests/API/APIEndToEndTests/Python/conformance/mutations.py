"""Changes one field of an object at a time, guided by kube-apiserver's OpenAPI schemas."""

import copy
import json
import re

ZEROS = {"string": "", "integer": 0, "boolean": False, "array": [], "object": {}}
WRONG = {"string": "Not Valid!", "integer": -1}
SCALARS = {"Quantity": ("1", "0", "-1"), "IntOrString": (1, 0, "Not Valid!"),
           "Time": ("2026-01-01T00:00:00Z", None, "soon"), "RawExtension": ({"a": "b"}, None, None),
           "MicroTime": ("2026-01-01T00:00:00.000000Z", None, "soon")}
# Valid strings for fields that do not take a plain name.
SAMPLES = {"ip": "192.0.2.7", "nameservers": "192.0.2.7", "externalIPs": "192.0.2.7",
           "cidr": "10.1.0.0/16", "except": "10.1.1.0/24", "operator": "Exists",
           "fieldPath": "metadata.name", "resource": "limits.cpu", "mountPath": "/mnt",
           "expression": "true", "valueExpression": "'a'", "messageExpression": "'a'",
           "iqn": "iqn.2026-01.org.example:a", "initiatorName": "iqn.2026-01.org.example:b",
           "timeZone": "Europe/Berlin"}
QUANTITY_KEYS = {"capacity": "storage"}


class Schemas:
    def __init__(self, server):
        self.components = {}
        for path in server.get("/openapi/v3")["paths"]:
            if re.fullmatch(r"api/v1|apis/.*/v\d+", path):
                self.components.update(server.get("/openapi/v3/" + path)["components"]["schemas"])

    def of(self, object):
        for schema in self.components.values():
            for kind in schema.get("x-kubernetes-group-version-kind", []):
                version = f"{kind['group']}/{kind['version']}".lstrip("/")
                if (version, kind["kind"]) == (object["apiVersion"], object["kind"]):
                    return schema

    def resolve(self, schema):
        reference = schema.get("allOf", [schema])[0].get("$ref")
        if not reference:
            return schema
        name = reference.split("/")[-1]
        scalar = SCALARS.get(name.split(".")[-1])
        return {"values": scalar} if scalar else self.components[name]

    def sample(self, schema, name):
        """A value that is likely to be valid, with the required fields of an object."""
        schema = self.resolve(schema)
        if "values" in schema:
            return copy.deepcopy(schema["values"][0])
        if "properties" in schema:
            return {field: self.sample(schema["properties"][field], field)
                    for field in schema.get("required", [])}
        if "items" in schema:
            return [self.sample(schema["items"], name)]
        if "additionalProperties" in schema:
            return {QUANTITY_KEYS.get(name, "cpu"): self.sample(schema["additionalProperties"], "")}
        if schema.get("format") == "byte":
            return "YQ=="
        if schema["type"] == "string":
            choices = schema.get("enum") or [SAMPLES.get(name, "abc")]
            return SAMPLES[name] if SAMPLES.get(name) in choices else choices[-1]
        return {"integer": 2, "boolean": True}.get(schema["type"], {})

    def changes(self, seed, is_skipped):
        """Yields (description, changed object) for every field that the seed's kind can have."""
        yield from self.visit(json.loads(json.dumps(seed)), [], self.of(seed), is_skipped)

    def visit(self, root, path, schema, is_skipped):
        for name, field in sorted(schema.get("properties", {}).items()):
            text = ".".join(str(step) for step in path + [name])
            if name == "status" or text in ("apiVersion", "kind") or is_skipped(text):
                continue
            field = self.resolve(field)
            present = value_at(root, path).get(name)
            valid = self.sample(field, name)
            if name == "metadata":
                field = {"properties": {key: field["properties"][key]
                                        for key in ("labels", "annotations")}}
            else:
                for action, value in self.values(field, present, valid):
                    yield f"{text} {action}", (root, path + [name], value)
            inner = self.resolve(field.get("items", field))
            if "properties" in inner:
                below = root if present else changed(root, path + [name], valid)
                steps = [name] + [len(present or valid) - 1] * ("items" in field)
                yield from self.visit(below, path + steps, inner, is_skipped)

    def values(self, field, present, valid):
        yield "set", valid
        yield "zero", field["values"][1] if "values" in field else ZEROS.get(field["type"])
        if present is not None:
            yield "left out", None
        if "items" in field:
            yield "duplicated", (present or valid) * 2
            if field["items"].get("type") in WRONG:
                yield "wrong", [WRONG[field["items"]["type"]]]
        elif "additionalProperties" in field:
            yield "wrong", {WRONG["string"]: next(iter(valid.values()))}
        elif "values" in field or field["type"] in WRONG:
            yield "wrong", field["values"][2] if "values" in field else WRONG[field["type"]]


def value_at(root, path):
    for step in path:
        root = root[step]
    return root


def changed(root, path, value):
    """A copy with a value at a path; None removes the field."""
    root = copy.deepcopy(root)
    parent = value_at(root, path[:-1])
    parent.pop(path[-1], None)
    if value is not None:
        parent[path[-1]] = copy.deepcopy(value)
    return root
