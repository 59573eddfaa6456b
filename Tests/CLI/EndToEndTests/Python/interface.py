"""Prints an interface of Keelson, one element a line.

    interface.py commands KEELSON          subcommands and flags of a binary
    interface.py library MODULES SOURCES   public declarations of the three libraries
"""
import glob
import json
import re
import subprocess
import sys
import tempfile

LIBRARY = ["Primitives", "JSONModel", "ResourceModel", "Environment", "KeelsonObjectModel", "KeelsonTypes", "Objects", "Planning",
           "APIClient", "Reconciliation", "ControllerHost", "ClusterConnection", "Operators", "KeelsonOperator",
           "KeelsonOperatorTesting", "KeelsonOperatorWebhooks"]


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def commands(keelson):
    def walk(command, parent):
        for name in [command["commandName"]] + command.get("aliases", []):
            path = f"{parent} {name}".strip()
            yield path
            for argument in command.get("arguments", []):
                for flag in argument.get("names", []):
                    dashes = "--" if flag["kind"] == "long" else "-"
                    value = " VALUE" if argument["kind"] == "option" else ""
                    yield f"{path} {dashes}{flag['name']}{value}"
            for child in command.get("subcommands", []):
                yield from walk(child, path)

    yield from walk(json.loads(run(keelson, "--experimental-dump-help"))["command"], "")
    # These parse their flags themselves.
    for name in ["server", "store", "agent", "up"]:
        # Without the examples of other commands.
        text = re.sub(rf"(?m)^ +keelson (?!{name} ).*", "", run(keelson, name, "--help"))
        for flag in re.findall(r"--[a-z][a-z-]*", text):
            yield f"keelson {name} {flag}"
    # The help leaves out earlier spellings, so the server is asked for each.
    for flag in ["--to-time", "--to-revision", "--cluster"]:
        if f"{flag} needs --restore-from" in subprocess.run([keelson, "server", flag + "=1"], capture_output=True, text=True).stderr:
            yield f"keelson server {flag}"


def library(modules, sources):
    """Each declaration, also under the type aliases of its types. A settable property is listed as readable too."""
    lines = list(declarations(modules, sources))
    aliases = dict(match.group(2, 1) for line in lines if (match := re.fullmatch(r"(\w+): typealias \1 = (\w+V\d\.\1)", line)))
    for line in lines:
        yield line
        yield re.sub(r"\b\w+V\d\.\w+", lambda match: aliases.get(match[0], match[0]), line).replace(" KeelsonObjectModel.", " Objects.")


def declarations(modules, sources):
    maps = glob.glob(sources + "/*/C*/module.modulemap")
    maps += glob.glob(sources + "/*/C*/include/module.modulemap")
    maps += glob.glob(modules + "/../CNIO*.build/module.modulemap")
    maps += glob.glob(modules + "/../CJournal.build/module.modulemap")
    maps += glob.glob(modules + "/../../../checkouts/*/Sources/*/include/module.modulemap")
    flags = [word for path in maps for word in ("-Xcc", "-fmodule-map-file=" + path)]
    for path in glob.glob(sources + "/*/KeelsonOperator*/*.swift"):
        with open(path) as file:
            for module in re.findall(r"^@_exported public import (\w+)", file.read(), re.MULTILINE):
                yield f"{path.split('/')[-2]} exports {module}"
    target = json.loads(run("swiftc", "-print-target-info"))["target"]["triple"]
    with tempfile.TemporaryDirectory() as output:
        for module in LIBRARY:
            run("swift-symbolgraph-extract", "-module-name", module, "-I", modules,
                "-target", target, "-output-dir", output, "-module-cache-path", output + "/cache",
                "-minimum-access-level", "public", "-skip-synthesized-members", *flags)
        for path in glob.glob(output + "/*.json"):
            with open(path) as file:
                graph = json.load(file)
            names = {}
            for symbol in graph["symbols"]:
                name = ".".join(symbol["pathComponents"])
                for constraint in symbol.get("swiftExtension", {}).get("constraints", []):
                    if (constraint["kind"], constraint["lhs"]) == ("sameType", "Self") and name.startswith("JSONView."):
                        name = name.replace("JSONView", constraint["rhs"])
                names[symbol["identifier"]["precise"]] = name
                text = "".join(part["spelling"] for part in symbol["declarationFragments"]
                               if part["kind"] != "internalParam")
                # A stored property may become a computed one.
                yield f"{name}: {text}".removesuffix(" { get set }")
                # The symbol graph lists these two only for a type that gains a conformance in an extension.
                if text.startswith("struct ") and "~" not in text:
                    yield from (f"{name} conforms to Swift.{marker}" for marker in ("Copyable", "Escapable"))
                if text.startswith("var ") and not text.endswith("{ get }"):
                    readable = text.removesuffix(" { get set }").removeprefix("var ")
                    yield from (f"{name}: var {readable} {{ get }}", f"{name}: let {readable}")
            for relation in graph["relationships"]:
                if relation["kind"] == "conformsTo" and relation["source"] in names:
                    protocol = relation.get("targetFallback") or f"{graph['module']['name']}.{names.get(relation['target'])}"
                    yield f"{names[relation['source']]} conforms to {protocol}"


if __name__ == "__main__":
    lines = {"commands": commands, "library": library}[sys.argv[1]](*sys.argv[2:])
    print("\n".join(sorted(set(lines))))
