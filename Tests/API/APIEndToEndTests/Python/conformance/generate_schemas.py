"""Writes Kinds/Schemas/GeneratedSchemas.swift for the release whose kubectl and JSON schemas are in the given directory.

Only structure is taken: names, types, protobuf numbers, list and merge rules. Enums, defaults and discovery come from the
kube-apiserver that `make tools` fetched, which may be older. SchemaCatalog.swift describes the format.
"""

import json
import pathlib
import re
import sys

import gotypes
import servers

OUTPUT = servers.ROOT / "Sources/API/Kinds/Schemas/GeneratedSchemas.swift"
SCALARS = {"Quantity": "quantity", "IntOrString": "intOrString", "Time": "time",
           "MicroTime": "microTime", "FieldsV1": "raw", "RawExtension": "raw"}
# Keelson defines these groups' schemas in Swift.
OWN_GROUPS = ("apiextensions.k8s.io", "authentication.k8s.io", "authorization.k8s.io")
# What that kube-apiserver does not serve yet.
NEWER_RESOURCES = """\
admissionregistration.v1.MutatingAdmissionPolicy admissionregistration.k8s.io/v1 mutatingadmissionpolicies categories=api-extensions since=36
admissionregistration.v1.MutatingAdmissionPolicyBinding admissionregistration.k8s.io/v1 mutatingadmissionpolicybindings categories=api-extensions since=36
certificates.v1.ClusterTrustBundle certificates.k8s.io/v1 clustertrustbundles since=37
certificates.v1.PodCertificateRequest certificates.k8s.io/v1 podcertificaterequests namespaced status since=37
resource.v1.DeviceTaintRule resource.k8s.io/v1 devicetaintrules status since=37
storagemigration.v1.StorageVersionMigration storagemigration.k8s.io/v1 storageversionmigrations status since=37""".splitlines()
NEWER_SUBRESOURCES = {("storage.k8s.io/v1", "csinodes/status")}


def short(name):
    return ".".join(name.split(".")[-3:])


def target(schema):
    """The component that a schema, its items or its values refer to."""
    schema = schema.get("items") or schema.get("additionalProperties") or schema
    reference = schema.get("allOf", [schema])[0].get("$ref")
    return reference and reference.split("/")[-1]


def type_word(schema):
    if "items" in schema:
        return "[" + type_word(schema["items"])
    if "additionalProperties" in schema:
        return "{" + type_word(schema["additionalProperties"])
    if name := target(schema):
        return SCALARS.get(name.split(".")[-1]) or short(name)
    return {"int32": "int32", "int64": "int64", "byte": "bytes"}.get(
        schema.get("format"), schema["type"] if isinstance(schema["type"], str) else schema["type"][0])


class Generator:
    def __init__(self, server, directory, release):
        self.programs = [gotypes.Program(directory / "bin/kubectl"), gotypes.Program(servers.KUBE_APISERVER)]
        self.components = {}
        for path in server.get("/openapi/v3")["paths"]:
            if re.fullmatch(r"api/v1|apis/.*/v\d+", path):
                self.components.update(server.get("/openapi/v3/" + path)["components"]["schemas"])
        newer = json.loads((directory / f"kubernetes_validate/kubernetes-json-schema/v{release}.0-local/_definitions.json").read_text())
        for name, schema in (newer.get("definitions") or newer["$defs"]).items():
            known = self.components.setdefault(name, schema)
            known["properties"] = {**schema.get("properties", {}), **known.get("properties", {})}
        self.names = {
            (f"{kind['group']}/{kind['version']}".lstrip("/"), kind["kind"]): name
            for name, schema in self.components.items()
            for kind in schema.get("x-kubernetes-group-version-kind", [])}
        self.resources = sorted(
            (pair for pair in server.resources() if pair[0].split("/")[0] not in OWN_GROUPS),
            key=lambda pair: (pair[0], pair[1]["name"]))

    def resource_lines(self):
        paths = {(version, resource["name"]) for version, resource in self.resources} | NEWER_SUBRESOURCES
        for version, resource in self.resources:
            if "/" in resource["name"]:
                continue
            words = [short(self.names[version, resource["kind"]]), version, resource["name"]]
            words += ["namespaced"] * resource["namespaced"]
            words += ["status"] * ((version, resource["name"] + "/status") in paths)
            words += [f"{key}={','.join(resource[key])}"
                      for key in ("shortNames", "categories") if key in resource]
            yield " ".join(words)
        yield from NEWER_RESOURCES

    def reachable(self):
        """The types of all kinds, each after those that it refers to."""
        found = {}

        def visit(name):
            if not name or name in found or name.split(".")[-1] in SCALARS:
                return
            for _, schema in sorted(self.components[name].get("properties", {}).items()):
                visit(target(schema))
            found[name] = True

        for version, resource in self.resources:
            if "/" not in resource["name"]:
                visit(self.names[version, resource["kind"]])
        visit(self.names["policy/v1", "Eviction"])
        for line in NEWER_RESOURCES:
            visit("io.k8s.api." + line.split()[0])
        return found

    def type_lines(self):
        for name in self.reachable():
            schema = self.components[name]
            yield name + " atomic" * (schema.get("x-kubernetes-map-type") == "atomic")
            program = next(each for each in self.programs if name in each.structs)
            fields = list(self.go_fields(program, program.structs[name], []))
            assert {field[0] for field in fields} == set(schema["properties"]), name
            for field in fields:
                yield " " + " ".join(self.words(schema, *field))

    def go_fields(self, program, struct, embedded):
        for field in program.fields(struct):
            name, *options = field.tags.get("json", "-").split(",")
            number = (field.tags.get("protobuf", "") + ",0").split(",")[1]
            if program.kind(field.type) == gotypes.STRUCT and program.name(
                    field.type).endswith(".TypeMeta"):
                # In protobuf, these two are in the envelope.
                yield from ((name, "0", False, True) for name in ("apiVersion", "kind"))
            elif not name:
                yield from self.go_fields(program, field.type, embedded + [number] * (number != "0"))
            elif name != "-":
                is_pointer = program.kind(field.type) == gotypes.POINTER
                yield name, ".".join(embedded + [number]), is_pointer, "omitempty" in options

    def words(self, owner, name, number, is_pointer, omits_empty):
        schema = owner["properties"][name]
        yield from (name, number, type_word(schema))
        if is_pointer:
            yield "pointer"
        else:
            is_struct = re.match(r"\w+\.", type_word(schema))
            yield "omitempty" if omits_empty and not is_struct else "always"
        if name in owner.get("required", []):
            yield "required"
        if schema.get("default") not in (None, {}, "", 0):
            yield "default=" + json.dumps(schema["default"])
        if values := schema.get("enum") or schema.get("items", {}).get("enum"):
            yield "enum=" + ",".join(sorted(values)).replace(" ", "~")
        if schema.get("x-kubernetes-list-type") == "set":
            yield "set"
        if keys := schema.get("x-kubernetes-list-map-keys"):
            yield "keys=" + ",".join(keys)
        if map_type := schema.get("x-kubernetes-map-type"):
            yield map_type
        strategy = schema.get("x-kubernetes-patch-strategy", "").split(",")
        if "merge" in strategy:
            yield "merge=" + schema.get("x-kubernetes-patch-merge-key", "")
        if "retainKeys" in strategy:
            yield "retainKeys"


def source(server, directory, release):
    generator = Generator(server, directory, release)
    text = f"// Generated for Kubernetes {release} by `make schemas`. Do not edit.\n// swift-format-ignore-file\n"
    for name, lines in (("Resources", generator.resource_lines()),
                        ("Types", generator.type_lines())):
        text += f'\nlet generated{name}: String = #"""\n' + "\n".join(lines) + '\n"""#\n'
    return text


if __name__ == "__main__":
    with servers.kubernetes() as kubernetes:
        OUTPUT.write_text(source(kubernetes, pathlib.Path(sys.argv[1]), sys.argv[2]))
    print("wrote", OUTPUT, file=sys.stderr)
