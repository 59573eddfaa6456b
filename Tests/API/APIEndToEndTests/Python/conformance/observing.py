"""What the controllers' comparison looks at in a namespace, as values by path. Names, hashes, addresses and times that each side
chooses itself are replaced by what they stand for."""

import collections
import json
import re

CHOSEN = re.compile(r".*(Time|timeAdded|[uU]id|[-/]hash|Revision|resourceVersion)$")
# An Event of a lost race has that cause as its value, so that it can be told from others of its reason.
RACE = re.compile("object has been modified|already exists|informer cache is out of date|not found$|Not Found|status unknown for quota")


def image(template):
    return template["spec"]["containers"][0]["image"]


def is_ready(pod):
    return any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))


def identity(pod):
    """Pods that agree in this are interchangeable."""
    labels = pod["metadata"].get("labels", {})
    index = labels.get("apps.kubernetes.io/pod-index") or labels.get("batch.kubernetes.io/job-completion-index") or ""
    return " ".join(filter(None, [index, labels.get("job-name", "")[2:], image(pod), pod["status"]["phase"], "ready" * is_ready(pod), "relabelled" * (labels.get("app") == "other"),
                                  "terminating" * ("deletionTimestamp" in pod["metadata"])]))


def leaves(value, path):
    if isinstance(value, dict):
        for name, inner in value.items():
            if name == "conditions" and isinstance(inner, list):
                inner = {each["type"]: f"{each['status']} {each.get('reason', '')}".strip() for each in inner}
            yield from leaves(inner, f"{path}.{name}")
    elif value not in (None, []):
        yield path, "chosen" if CHOSEN.match(path) else value


def described(kind, item):
    """The identity of an object, and what is compared of it."""
    metadata, spec, status = item["metadata"], item.get("spec", {}), dict(item.get("status", {}))
    name = metadata["name"]
    if "observedGeneration" in status:
        status["observedGeneration"] -= metadata["generation"]
    facts = {"labels": metadata.get("labels"), "finalizers": sorted(metadata.get("finalizers", [])), "status": status, "deleted": "deletionTimestamp" in metadata,
             "owners": sorted(owner["kind"] + " controller" * owner.get("controller", False) for owner in metadata.get("ownerReferences", []))}
    match kind:
        case "Pod":
            name, facts["status"] = identity(item), {"conditions": status.get("conditions")}
            facts.update(hostname=spec.get("hostname"), subdomain=spec.get("subdomain"), tolerations=sorted(each["key"] for each in spec.get("tolerations", [])))
        case "Node":
            name = metadata["labels"]["role"]
            facts["taints"] = sorted(f"{each['key']}:{each['effect']}" for each in spec.get("taints", []))
        case "Deployment" | "ReplicaSet":
            name = image(spec["template"])
            facts.update(replicas=spec["replicas"], number=metadata.get("annotations", {}).get("deployment.kubernetes.io/revision"))
        case "CronJob":
            status.update(active=sorted(each["name"] for each in status.get("active", [])), scheduled=status.get("lastScheduleTime"))
        case "StatefulSet":
            facts["isUpdated"] = status.get("currentRevision") == status.get("updateRevision")
        case "ControllerRevision":
            name, facts["number"] = image(item["data"]["spec"]["template"]), item["revision"]
        case "PersistentVolume":
            name = f"{spec['capacity']['storage']} {status.get('phase')} {spec.get('claimRef', {}).get('name', '')}".strip()
        case "PodDisruptionBudget":
            status["disruptedPods"] = len(status.get("disruptedPods", {}))
        case "Endpoints":
            facts["subsets"] = sorted([str(each.get("ports")), len(each.get("addresses", [])), len(each.get("notReadyAddresses", []))] for each in item.get("subsets", []))
        case "EndpointSlice":
            name = " ".join(str(port["port"]) for port in item.get("ports") or [])
            facts["endpoints"] = sorted(" ".join([*sorted(name for name, holds in each["conditions"].items() if holds), each.get("hostname", "-"),
                                                  "zone" * ("zone" in each), *sorted(each.get("hints", {}))]) for each in item.get("endpoints") or [])
    return name, facts


def snapshot(side, namespace):
    found = collections.defaultdict(list)
    objects = dict(side.objects[namespace])
    for (kind, _), item in objects.items():
        if kind != "Event":
            name, facts = described(kind, item)
            for path, value in [(f"{kind}({name})", "exists"), *leaves(facts, f"{kind}({name})")]:
                found[path].append(json.dumps(value))
            continue
        about = item["involvedObject"]
        subject = objects.get((about["kind"], about["name"]))
        # A pod or a claim may have had to wait for a moment.
        if subject and subject["metadata"]["uid"] == about.get("uid") and subject.get("status", {}).get("phase", "Pending") == "Pending":
            race = RACE.search(item["message"]) if about["kind"] not in ("Pod", "PersistentVolumeClaim") else None
            found[f"Event({about['kind']}).{item['reason']}" + ".race" * bool(race)] = [json.dumps(race[0] if race else "exists")]
    nodes = collections.Counter(pod["spec"]["nodeName"] for pod in side.all(namespace, "Pod") if "nodeName" in pod["spec"])
    return {**{path: ",".join(sorted(values)).replace(namespace + "-", "") for path, values in found.items()}, "spread": str(sorted(nodes.values()))}
