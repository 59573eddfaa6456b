"""Sends the same creates and updates to Keelson and to kube-apiserver, and reports where the
verdict, the warnings or the stored object differ. docs/reference/compatibility/objects.md explains the
differences that are known and left out here.
"""

import argparse
import collections
import json
import pathlib
import random
import re
import sys

import yaml

import mutations
import sequences
import servers
import steps

# Chosen by the server.
IGNORED_FIELDS = re.compile(r"""
    \w+\ metadata\.(uid|resourceVersion|creationTimestamp|managedFields)
  | DaemonSet\ metadata\.annotations\.deprecated
  | VolumeAttributesClass\ metadata\.finalizers
  | Job\ .*controller-uid
  | Service\ spec\.(clusterIP|clusterIPs\.0|ports\.\d+\.nodePort|healthCheckNodePort)
  | Pod\ status\.conditions\.\d+\.lastTransitionTime
  | PersistentVolumeClaim\ spec\.storageClassName
  | (PersistentVolume|Node|CustomResourceDefinition)\ status
""", re.VERBOSE)
# Fields behind feature gates that are off in 1.34. newer.py compares those that later releases have enabled.
GATED_FIELDS = re.compile(r"""(^|.*\.)(
    fileKeyRef|restartPolicyRules|hostnameOverride|stopSignal|podCertificate|clusterTrustBundle|nodeAllocatableUpdatePeriodSeconds
  | volumes\.\d+\.image|tolerance|preferredHolder|dataSourceRef\.namespace|sharedCounters
  | consumesCounters|perDeviceNodeSelection|distinctAttribute|extendedResourceName
  | terminatingReplicas|extendedResourceClaimStatus|allocatedResourcesStatus|errorCode
)$""", re.VERBOSE)
# Kubernetes' notes on deprecations and on legal but unusual values, and Keelson's own.
IGNORED_WARNINGS = re.compile(
    r"deprecated|Keelson|is ignored|will be ignored|matching no pod|not enforced in loopback|matches no request")
# The known differences of docs/reference/compatibility/objects.md, by the title of a seeded change.
KNOWN_DIFFERENCES = re.compile(r"""
    .*\.(azureDisk|cinder|flexVolume|scaleIO|storageos|cephfs|rbd|glusterfs|fc|iscsi|quobyte)\b
  | .*\.dataSource | .*spec\.resources\.claims\ zero | Pod\ \w+\ spec\.resources
  | Pod\ update\ spec\.nodeName | CSINode\ update
  | .*containers\.0\.restartPolicy\ zero
  | ControllerRevision\ update | warned\ ReplicationController\ update
""", re.VERBOSE)
OWN_RESOURCES = re.compile(r"(((models|backup)\.)?keelson\.dev|metrics\.k8s\.io)/")
# Only tried as dry runs: once stored, they would make a server call out or change later verdicts.
NEVER_STORED = re.compile(r".*Webhook|APIService|ValidatingAdmission|LimitRange|ResourceQuota"
                          r"|FlowSchema|PriorityLevel|ServiceCIDR")


def leaves(value, path=""):
    """The scalars and empty objects by path. Null, an empty list and absence are the same."""
    if isinstance(value, dict):
        value = {key: inner for key, inner in value.items() if inner is not None and inner != []}
    if isinstance(value, (dict, list)) and value:
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(inner, f"{path}.{key}".lstrip("."))
    elif isinstance(value, str):
        yield path, re.sub(r"^kube-api-access-\w{5}$", "kube-api-access-", value)
    elif value is not None and value != []:
        yield path, value


class Comparison:
    def __init__(self, real, ours):
        self.servers = real, ours
        self.counts = collections.Counter()
        self.namespaces = set()
        self.resources = {}

    def path(self, object):
        """The object's collection, with its namespace created; None for an unknown kind."""
        key = object["apiVersion"], object["kind"]
        if key not in self.resources:
            self.resources = {(version, resource["kind"]): resource
                              for version, resource in self.servers[0].resources()
                              if "/" not in resource["name"]}
        if key not in self.resources:
            return None
        path = servers.prefix(object["apiVersion"])
        if self.resources[key]["namespaced"]:
            namespace = object["metadata"].get("namespace") or "default"
            path += f"/namespaces/{namespace}"
            if namespace not in self.namespaces:
                self.namespaces.add(namespace)
                self.send("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
        return f"{path}/{self.resources[key]['name']}"

    def send(self, *request):
        return [server.request(*request) for server in self.servers]

    def create_accounts(self, object):
        """Kubernetes refuses a pod whose ServiceAccount is missing; Keelson warns."""
        if object["kind"] != "Pod" or not isinstance(object.get("spec"), dict):
            return
        names = ["default", *map(object["spec"].get, ("serviceAccountName", "serviceAccount"))]
        for server in self.servers:
            for name in filter(None, names):
                server.create_account(object["metadata"].get("namespace") or "default", name)

    def compare(self, title, kind, responses):
        (status, real, real_warnings), (our_status, ours, our_warnings) = responses
        self.counts["requests"] += 1
        if (status < 300) != (our_status < 300):
            if status < 300:
                return self.report("refused only by Keelson", title, ours["message"])
            return self.report("accepted only by Keelson", title, real["message"])
        if status >= 300:
            return
        fields = [dict(pair for pair in leaves(object)
                       if not IGNORED_FIELDS.match(f"{kind} {pair[0]}")) for object in (real, ours)]
        differing = [f"{path}: {json.dumps(fields[0].get(path))} in Kubernetes, "
                     f"{json.dumps(fields[1].get(path))} in Keelson"
                     for path in sorted(fields[0].keys() | fields[1].keys())
                     if fields[0].get(path) != fields[1].get(path)]
        if differing:
            return self.report("stored differently", title, "; ".join(differing[:3]))
        warnings = [sorted(text for text in texts if not IGNORED_WARNINGS.search(text))
                    for texts in (real_warnings, our_warnings)]
        if warnings[0] != warnings[1]:
            self.report("warned differently", title, f"{warnings[0]}, but {warnings[1]}")

    def report(self, difference, title, detail):
        if any(map(KNOWN_DIFFERENCES.match, (title, f"{difference.split()[0]} {title}"))):
            self.counts["known differences"] += 1
            return
        self.counts[difference] += 1
        print(f"{difference}: {title}: {detail[:400]}", flush=True)

    def verdict(self):
        print(*(f"{count} {name}" for name, count in sorted(self.counts.items())), sep="\n")
        return int(any("Keelson" in name or "differently" in name for name in self.counts) or not self.counts["requests"])

    def manifest(self, title, object):
        """Creates an object, applies it again, and deletes it unless others may need it."""
        kind, path = object["kind"], self.path(object)
        if path is None:
            self.counts["objects of kinds that Kubernetes does not serve"] += 1
            return
        self.create_accounts(object)
        is_stored = not NEVER_STORED.match(kind)
        responses = self.send("POST", path + "?dryRun=All" * (not is_stored), object)
        self.compare(f"{title} create", kind, responses)
        if not is_stored or "name" not in object["metadata"]:
            return
        path += "/" + object["metadata"]["name"]
        if all(response[0] < 300 for response in responses):
            self.compare(f"{title} apply", kind, self.send(
                "PATCH", path + "?fieldManager=second&force=true&dryRun=All", object,
                "application/apply-patch+yaml"))
        if kind not in ("Namespace", "CustomResourceDefinition"):
            self.send("DELETE", path + "?propagationPolicy=Background")

    def corpus(self, directory):
        for file in sorted(pathlib.Path(directory).rglob("*.y*ml")):
            for object in yaml.load_all(file.read_text(), TextLoader):
                if isinstance(object, dict) and {"apiVersion", "kind", "metadata"} <= object.keys():
                    name = object["metadata"].get("name")
                    self.manifest(f"{file.name} {object['kind']}/{name}", object)

    def discovery(self):
        """Every resource and subresource of kube-apiserver is served, and described alike."""
        def entries(server):
            return {f"{version} {resource['name']}": {
                "group": version.rpartition("/")[0], "version": version.rpartition("/")[2],
                **{key: sorted(value) if isinstance(value, list) else value
                   for key, value in resource.items() if key != "storageVersionHash"}}
                for version, resource in server.resources()}

        real, ours = map(entries, self.servers)
        self.counts["resources"] += len(real)
        for name in sorted(real.keys() | ours.keys()):
            if real.get(name) != ours.get(name) and not OWN_RESOURCES.match(name):
                self.report("discovered differently", name, f"{real.get(name)}, but {ours.get(name)}")

    def accounts(self):
        """What pods get from their ServiceAccounts."""
        settings = {"plain": {}, "off": {"automountServiceAccountToken": False},
                    "pulling": {"imagePullSecrets": [{"name": "registry"}]}}
        own = {"name": "own", "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}
        container = {"name": "main", "image": "busybox:1"}
        variants = [
            {}, {"automountServiceAccountToken": True}, {"automountServiceAccountToken": False},
            {"imagePullSecrets": [{"name": "own"}]}, {"tolerations": [{"operator": "Exists"}]},
            {"tolerations": [{"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}]},
            {"initContainers": [dict(container, name="first")]},
            {"volumes": [{"name": "kube-api-access-given"}]},
            {"containers": [dict(container, volumeMounts=[own])], "volumes": [{"name": "own"}]}]
        for name, fields in settings.items():
            self.send("POST", "/api/v1/namespaces/default/serviceaccounts",
                      {"metadata": {"name": name}, **fields})
            for index, variant in enumerate(variants):
                self.manifest(f"account {name}, pod {index}", {
                    "apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"{name}-{index}"},
                    "spec": {"serviceAccountName": name, "containers": [container], **variant}})

    def events(self):
        """An Event of either group, as the other shows it."""
        pod = {"kind": "Pod", "namespace": "default", "name": "p"}
        paths = [f"{prefix}/namespaces/default/events" for prefix in ("/api/v1", "/apis/events.k8s.io/v1")]
        objects = [
            {"involvedObject": pod, "message": "m", "count": 2, "source": {"host": "h"},
             "firstTimestamp": "2025-01-01T00:00:00Z", "lastTimestamp": "2025-01-02T00:00:00Z"},
            {"regarding": pod, "related": pod, "note": "n", "eventTime": "2025-01-01T00:00:00.000000Z",
             "reportingController": "c", "reportingInstance": "i", "action": "A", "reason": "R",
             "type": "Normal"}]
        for index, object in enumerate(objects):
            name = f"view-{index}"
            self.send("POST", paths[index], dict(object, metadata={"name": name}))
            responses = list(self.send("GET", f"{paths[1 - index]}/{name}"))
            if responses[0][1]["eventTime"] is None:
                self.counts["accepted: an Event shows its first timestamp as eventTime, which the Python client requires"] += 1
                responses[0][1]["eventTime"] = "2025-01-01T00:00:00.000000Z"
            self.compare(f"Event {name}", "Event", responses)

    def names(self):
        """Each kind has a rule of its own for names."""
        for object in yaml.safe_load(pathlib.Path(__file__).with_name("seeds.yaml").read_text()):
            for name in ("a.b", "1a", "mixedCase", "a:b", "a_b", "a" * 60, "a" * 64, "a" * 254):
                named = dict(object, metadata={"name": name})
                self.compare(f"{object['kind']} named {name[:9]} ({len(name)})", object["kind"],
                             self.send("POST", self.path(named) + "?dryRun=All", named))

    def statuses(self, seed, count, kinds):
        """One field of a status at a time."""
        schemas, cases = mutations.Schemas(self.servers[0]), []
        for object in yaml.safe_load(pathlib.Path(__file__).with_name("seeds.yaml").read_text()):
            status = schemas.of(object)["properties"].get("status")
            if status and re.fullmatch(kinds, object["kind"]) and not NEVER_STORED.match(object["kind"]):
                object = dict(object, metadata={"name": "reporting"})
                self.send("POST", self.path(object), object)
                cases += [(object, *change) for change in schemas.visit({"status": {}}, ["status"], schemas.resolve(status), GATED_FIELDS.match)]
        for object, text, change in random.Random(seed).sample(cases, min(count, len(cases))):
            self.compare(f"{object['kind']} update {text}", object["kind"], self.send(
                "PATCH", self.path(object) + "/reporting/status?dryRun=All", mutations.changed(*change), "application/merge-patch+json"))

    def seeded(self, seed, count, kinds, only=None):
        schemas = mutations.Schemas(self.servers[0])
        cases = []
        for object in yaml.safe_load(pathlib.Path(__file__).with_name("seeds.yaml").read_text()):
            if not re.fullmatch(kinds, object["kind"]):
                continue
            object = dict(object, metadata={"name": "seed"})
            self.manifest(f"{object['kind']} seed", dict(object, metadata={"name": "first"}))
            cases += [(object, *change) for change in schemas.changes(object, lambda text: not only and GATED_FIELDS.match(text))
                      if not only or re.search(only, change[0])]
        stored = set()
        for object, text, change in random.Random(seed).sample(cases, min(count, len(cases))):
            kind, path, new = object["kind"], self.path(object), mutations.changed(*change)
            self.create_accounts(new)
            self.compare(f"{kind} create {text}", kind, self.send("POST", path + "?dryRun=All", new))
            if NEVER_STORED.match(kind):
                continue
            if kind not in stored:
                stored.add(kind)
                first = dict(object, metadata={"name": "stored"})
                if kind == "Pod":
                    # A merge patch of its containers would drop the token's mount, and Kubernetes
                    # would refuse it for that alone.
                    first["spec"] = dict(object["spec"], automountServiceAccountToken=False)
                self.send("POST", path, first)
            self.compare(f"{kind} update {text}", kind, self.send(
                "PATCH", path + "/stored?dryRun=All", steps.merge_patch(object, new),
                "application/merge-patch+json"))


class TextLoader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """Leaves timestamps and `=` as text, as Kubernetes does."""


for tag in ("timestamp", "value"):
    TextLoader.add_constructor(f"tag:yaml.org,2002:{tag}", TextLoader.construct_yaml_str)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("keelson", help="the keelson program")
    parser.add_argument("--corpus", help="a directory of manifests; without it, a seeded run")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=1000, help="changes to try")
    parser.add_argument("--sequences", type=int, default=200, help="sequences of requests to try")
    parser.add_argument("--kinds", default=".*", help="a regular expression")
    options = parser.parse_args()
    with servers.pair(options.keelson) as (real, ours):
        comparison = Comparison(real, ours)
        if options.corpus:
            comparison.corpus(options.corpus)
        else:
            comparison.discovery()
            comparison.accounts()
            comparison.events()
            comparison.names()
            comparison.seeded(options.seed, options.count, options.kinds)
            comparison.statuses(options.seed, options.count, options.kinds)
            sequences.Sequences(comparison, GATED_FIELDS.match, NEVER_STORED).run(
                options.seed, options.sequences, options.kinds)
    return comparison.verdict()


if __name__ == "__main__":
    sys.exit(main())
