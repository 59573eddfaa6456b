// Workloads as trees from owner to pod.

import { href, objectHref, session } from "./api.js";
import { h } from "./dom.js";
import { age, compare, get, list, plural } from "./format.js";
import { podHealth, workloadHealth } from "./health.js";
import { Collection, follow, memo } from "./live.js";
import { badge, code, empty, heading, matcher, paged, pending, prose, searchField, workloadTabs } from "./parts.js";
import { followStatus, objectKey, problemHref } from "./problem.js";

/**
 * @typedef {import("./health.js").Health & {id: string, kind: string, namespace: string, name: string, uid: string,
 *   owner?: string, created: string, node: string, restarts: number}} Workload
 */
/** @typedef {{item: Workload, children: Branch[], rank: number, finding?: import("./format.js").Json}} Branch its rank is the worst in it */

const KINDS = ["pods", "replicasets.apps", "deployments.apps", "statefulsets.apps", "daemonsets.apps", "jobs.batch", "cronjobs.batch", "modeldeployments.models.keelson.dev"];
const RANKS = { bad: 0, warn: 1, info: 2, good: 2, idle: 3 };
const CHILDREN_MAX = 12;

/** @type {(id: string, kind: string, object: import("./format.js").Json) => Workload} */
function summary(id, kind, object) {
  const { namespace, name, uid, creationTimestamp: created } = object.metadata;
  const owner = get(list(object, "metadata.ownerReferences").find((one) => one.controller), "uid");
  const restarts = list(object, "status.containerStatuses").reduce((sum, one) => sum + one.restartCount, 0);
  return { id, kind, namespace, name, uid, owner, created, restarts, node: get(object, "spec.nodeName") || "", ...(kind === "Pod" ? podHealth(object) : workloadHealth(kind, object)) };
}

/** @type {(items: Workload[], findings: import("./format.js").Json[]) => Branch[]} */
function forest(items, findings) {
  const byObject = new Map();
  for (const one of findings) for (const object of one.affects) byObject.set(objectKey(object), one);
  for (const one of findings) for (const object of [one.object, ...one.pods]) byObject.set(objectKey(object), one);
  /** @type {Map<string | undefined, Branch>} */
  const branches = new Map(items.map((item) => {
    const finding = byObject.get(objectKey(item));
    return [item.uid, { item, children: [], rank: RANKS[finding ? "bad" : item.tone], finding }];
  }));
  /** @type {Branch[]} */
  const roots = [];
  for (const branch of branches.values()) (branches.get(branch.item.owner) || { children: roots }).children.push(branch);
  /** @type {(siblings: Branch[]) => Branch[]} */
  const settle = (siblings) => {
    for (const branch of siblings) {
      // A Deployment keeps its old ReplicaSets, scaled to zero.
      branch.children = settle(branch.children).filter(({ item, children }) => children.length || item.state !== "0/0 ready");
      const worst = branch.children[0];
      // What has ended is no longer its owner's problem, if the owner says that it is done.
      if (!worst || worst.rank > RANKS.warn || (branch.item.kind === "Job" && branch.item.tone === "idle")) continue;
      branch.rank = Math.min(branch.rank, worst.rank);
    }
    return siblings.sort((left, right) => left.rank - right.rank || compare(left.item.namespace, right.item.namespace) || compare(left.item.name, right.item.name));
  };
  return settle(roots);
}

/**
 * Follows the workloads of the view's namespace.
 * @param {import("./live.js").Scope} scope
 */
function followWorkloads(scope) {
  const collections = KINDS.filter((id) => session.kinds.has(id)).map((id) =>
    new Collection(id, scope.namespace, (object) => summary(id, get(session.kinds.get(id), "kind"), object)));
  follow(scope, collections);
  const status = session.isBackup ? undefined : followStatus(scope, { namespace: scope.namespace });
  /** @type {(key: string, compute: () => Branch[]) => Branch[]} */
  const cached = memo();
  return {
    pending: () => pending(collections[0], "workloads") || collections.map((one) => !one.error && pending(one, "workloads")).find(Boolean),
    roots: () => cached(collections.map((one) => one.generation).join() + list(status, "value.problems").join(),
      () => forest(collections.flatMap((one) => one.all), list(status, "value.findings"))),
  };
}

/** @param {Branch} branch */
const needsAttention = (branch) => branch.rank === RANKS.bad;

/** @type {(branch: Branch) => Element} */
function row({ item, children, finding }) {
  const hidden = children.length - CHILDREN_MAX;
  const details = [item.node, item.restarts && plural(item.restarts, "restart"), age(item.created)];
  return h("li", { "data-key": item.uid },
    h("div.row", null,
      h("span.kind", null, item.kind),
      h("a", { href: objectHref(item.id, item.namespace, item.name) }, item.name),
      badge(finding ? "bad" : item.tone, item.state),
      h("span.aside", null, details.filter(Boolean).join(" · ")),
      finding && h("a.reason", { href: problemHref(finding) }, prose(`${finding.object.kind.toLowerCase()}/${finding.object.name}: ${finding.message}`))),
    children.length > 0 && h("ul", null,
      children.slice(0, CHILDREN_MAX).map(row),
      hidden > 0 && h("li", { "data-key": "more" }, h("div.row", null, h("a", { href: href("objects", { kind: children[0].item.id, ns: item.namespace, q: item.name }) }, `${hidden} more`)))));
}

/** @type {import("./live.js").View} */
export function workloadsView(scope) {
  const workloads = followWorkloads(scope);
  function trees() {
    const matches = matcher(scope.params.q);
    /** @type {(branch: Branch) => boolean} */
    const isFound = ({ item, children }) => matches(`${item.kind} ${item.namespace} ${item.name} ${item.state}`.toLowerCase()) || children.some(isFound);
    const roots = scope.params.q ? workloads.roots().filter(isFound) : workloads.roots();
    if (!roots.length && scope.params.q) return empty("No workload matches", "Shorten the search, or choose another namespace.");
    if (!roots.length) return empty("No workloads here", "Choose another namespace, or start one with ", code("keelson create deployment NAME --image IMAGE"), ".");
    // The roots are sorted by rank, so the namespace with the worst workload comes first.
    const namespaces = [...new Set(roots.map(({ item }) => item.namespace))];
    const order = new Map(namespaces.map((name, index) => [name, index]));
    const { shown, pager } = paged([...roots].sort((left, right) => Number(order.get(left.item.namespace)) - Number(order.get(right.item.namespace))), 40, scope.params.page);
    return h("div", null, h("div", { role: "group", "aria-label": "Workloads" }, [...new Set(shown.map(({ item }) => item.namespace))].map((name) =>
      h("section", { "data-key": name }, h("h2.group", null, name), h("ul.tree", null, shown.filter(({ item }) => item.namespace === name).map(row))))), pager);
  }
  return () => [
    heading("Workloads", workloadTabs("workloads")),
    h("div.toolbar", null, searchField(scope.params.q),
      !workloads.pending() && h("span.count", null, `${plural(workloads.roots().length, "workload")}, ${workloads.roots().filter(needsAttention).length} in need of attention`)),
    workloads.pending() || trees(),
  ];
}
