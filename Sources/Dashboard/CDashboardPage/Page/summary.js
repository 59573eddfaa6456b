// A workload at a glance: its problems, its pods with their logs, and its last changes.

import { HISTORY, href, objectHref, read } from "./api.js";
import { h } from "./dom.js";
import { age, clock, get, list } from "./format.js";
import { podHealth } from "./health.js";
import { Collection, follow, poll } from "./live.js";
import { badge, card, empty, loaded, pending, table } from "./parts.js";
import { details, followStatus, recordedProblems, timeline } from "./problem.js";

/** @typedef {import("./format.js").Json} Json */

export const SUMMARIZED = ["deployments.apps", "statefulsets.apps", "daemonsets.apps", "jobs.batch"];
const ROWS_MAX = 20;

/** @type {(selector: Json) => string} */
const selectorText = (selector) => [
  ...Object.entries(selector.matchLabels || {}).map((pair) => pair.join("=")),
  ...list(selector, "matchExpressions").map(({ key, operator, values }) =>
    (operator === "Exists" ? key : operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`)),
].join(",");

/** @param {Json[]} pods */
const podTable = (pods) => (!pods.length ? empty("No pods") : table("Its pods", ["Pod", "State", "Restarts", "Node", "Age", "Log"], pods.slice(0, ROWS_MAX).map((pod) => {
  const { namespace, name, creationTimestamp } = pod.metadata;
  const { tone, state } = podHealth(pod);
  return {
    key: name,
    cells: [
      h("a", { href: objectHref("pods", namespace, name) }, name), badge(tone, state),
      String(list(pod, "status.containerStatuses").reduce((sum, one) => sum + one.restartCount, 0)), pod.spec.nodeName, age(creationTimestamp),
      h("a", { href: objectHref("pods", namespace, name, "logs") }, "Follow"),
    ],
  };
})));

/** @param {Json[]} changes */
const changeTable = (changes) => (!changes.length ? empty("No change in the last hour") : table("Its changes", ["Time", "By", "Fields"], changes.slice(0, ROWS_MAX).map((one) => ({
  key: String(one.revision),
  cells: [
    h("a", { href: href("history", { change: [one.revision, one.resource, one.namespace, one.name].join("/") }) }, clock(one.time)),
    one.user || one.manager, h("span.wraps", null, list(one, "fields").join(", ") || one.type.toLowerCase()),
  ],
}))));

/** @type {(scope: import("./live.js").Scope, resource: string, workload: Json) => () => Element} */
export function followSummary(scope, resource, workload) {
  const { namespace, name } = workload.metadata;
  const pods = new Collection("pods", namespace, (pod) => pod, { query: { labelSelector: selectorText(get(workload, "spec.selector") || {}) } });
  const recorded = recordedProblems(namespace);
  follow(scope, [pods, ...recorded]);
  const status = followStatus(scope, { resource, name, namespace });
  const changes = poll(scope, 15000, () =>
    read(`${HISTORY}/changes`, { resource, namespace, name, limit: "1000", after: new Date(Date.now() - 3600000).toISOString() }, scope.signal));
  return () => h("div", null,
    loaded(status, "the diagnosis", (value) => (value.problems.length ? h("div", null, value.findings.length ? list(value, "findings").map(details) : value.problems.join(" ")) :
      h("section.card.verdict.good", null, h("h2", null, "All is well"), h("p", null, "This workload and all that it needs were checked.")))),
    card(`Pods (${pods.items.size})`, pending(pods, "pods") || podTable(pods.all)),
    card("Changes", loaded(changes, "its changes", (value) => changeTable(list(value, "items").filter((one) => !one.byController)))),
    timeline(recorded[0], (object) => object.kind === workload.kind && object.name === name));
}
