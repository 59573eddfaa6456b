// A node at a glance: its problems, its resources, its disks and its pods.

import { objectHref, read } from "./api.js";
import { h } from "./dom.js";
import { bytes, compare, decimal, get, list, quantity } from "./format.js";
import { podHealth } from "./health.js";
import { Collection, follow, poll } from "./live.js";
import { badge, card, empty, facts, loaded, meter, pending, table } from "./parts.js";
import { details, followStatus } from "./problem.js";

/** @typedef {import("./format.js").Json} Json */

/** @type {(label: string, stats: Json) => import("./dom.js").Child[]} the cells of a file system; one that is shared counts all that is on it */
function fill(label, { capacityBytes = 0, availableBytes = 0, usedBytes = 0, inodes, inodesFree }) {
  const taken = capacityBytes - availableBytes;
  return [bytes(usedBytes), meter(label, taken, capacityBytes, `${bytes(availableBytes)} free of ${bytes(capacityBytes)}`), inodes ? `${decimal((100 * (inodes - inodesFree)) / inodes)} %` : ""];
}

/** @param {Json} summary the node's `/stats/summary` */
function diskTable(summary) {
  const claims = new Map(list(summary, "pods").flatMap((pod) => list(pod, "volume")).filter((one) => one.pvcRef).map((one) => [`${one.pvcRef.namespace}/${one.pvcRef.name}`, one]));
  return table("Disks", ["Disk", "Holds", "Its file system", "Inodes in use"], [
    ...(get(summary, "node.fs") ? [{ key: "", cells: ["The node's directory", ...fill("the node's disk", summary.node.fs)] }] : []),
    ...[...claims].sort(([, left], [, right]) => right.usedBytes - left.usedBytes).map(([key, volume]) => ({
      key, cells: [h("a", { href: objectHref("persistentvolumeclaims", volume.pvcRef.namespace, volume.pvcRef.name) }, `Claim ${key}`), ...fill(key, volume)],
    })),
  ]);
}

/** @type {(node: Json, summary: Json) => Element} */
function resources(node, summary) {
  const [cores, memory] = ["cpu", "memory"].map((name) => quantity(get(node, `status.allocatable.${name}`)));
  const [busy, used] = [(get(summary, "node.cpu.usageNanoCores") || 0) / 1e9, get(summary, "node.memory.workingSetBytes") || 0];
  return facts([
    ["Conditions", list(node, "status.conditions").filter(({ status }) => status !== "False")
      .map(({ type, status }) => badge(type === "Ready" && status === "True" ? "good" : "bad", status === "True" ? type : `${type} unknown`))],
    ["Scheduling", get(node, "spec.unschedulable") && badge("warn", "Cordoned")],
    ["CPU", summary && meter("CPU", busy, cores, `${busy.toFixed(2)} of ${decimal(cores)} cores`)],
    ["Memory", summary && meter("Memory", used, memory, `${bytes(used)} of ${bytes(memory)}`)],
    ["Addresses", list(node, "status.addresses").map(({ address }) => address).join(", ")],
    ["System", get(node, "status.nodeInfo.osImage")], ["Version", get(node, "status.nodeInfo.kubeletVersion")],
  ]);
}

/** @param {Json[]} pods */
const podTable = (pods) => (!pods.length ? empty("No pods") : table("Its pods", ["Namespace", "Pod", "State"],
  pods.sort((left, right) => compare(left.metadata.namespace, right.metadata.namespace) || compare(left.metadata.name, right.metadata.name)).map((pod) => {
    const [{ namespace, name, uid }, { tone, state }] = [pod.metadata, podHealth(pod)];
    return { key: uid, cells: [namespace, h("a", { href: objectHref("pods", namespace, name) }, name), badge(tone, state)] };
  })));

/** @type {(scope: import("./live.js").Scope, name: string, node: () => Json) => () => Element} */
export function followNode(scope, name, node) {
  const pods = new Collection("pods", "", (pod) => pod, { query: { fieldSelector: `spec.nodeName=${name}` } });
  follow(scope, [pods]);
  const status = followStatus(scope, { resource: "nodes", name });
  // A node that is down has no figures, and the rest of the page is still right.
  const summary = poll(scope, 10000, () => read(`/api/v1/nodes/${name}/proxy/stats/summary`, {}, scope.signal).catch((error) => ({ failure: error.message })));
  return () => h("div", null,
    h("div", null, list(status, "value.findings").map(details)),
    card("Resources", resources(node(), get(summary, "value.node") && summary.value)),
    card("Disks", loaded(summary, "its disks", (value) => (value.failure ? empty("Its disks cannot be read", value.failure) : diskTable(value)))),
    card(`Pods (${pods.items.size})`, pending(pods, "pods") || podTable(pods.all)));
}
