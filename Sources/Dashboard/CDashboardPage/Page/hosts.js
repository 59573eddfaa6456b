// The hosts of the Ingress: their requests, errors and latency, with the changes in their namespaces.

import { HISTORY, href, read, send } from "./api.js";
import { h } from "./dom.js";
import { clock, compare, condition, list } from "./format.js";
import { poll } from "./live.js";
import { card, code, empty, heading, loaded, matcher, paged, prose, searchField, severityBadge } from "./parts.js";
import { plot } from "./plot.js";
import { followStatus, problemHref } from "./problem.js";
import { WINDOW_MS } from "./traffic.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{requests: number, errors: number, seconds: number}} Counts */
/** @typedef {{time: number, rate: number, errors?: number, latency?: number}} Sample */
/** @typedef {{name: string, namespace: string, samples: Sample[]}} Host */

const PERIOD_MS = 3000;
const SERIES = /^keelson_host_(requests|request_seconds)_total\{namespace="([^"]*)",host="([^"]*)"(?:,code="(\w+)")?\} (\S+)$/gm;

/** @type {(page: string) => Map<string, Counts>} by namespace and host */
function parse(page) {
  const hosts = new Map();
  for (const [, metric, namespace, host, status, value] of page.matchAll(SERIES)) {
    const counts = hosts.get(`${namespace}/${host}`) || { requests: 0, errors: 0, seconds: 0 };
    counts[metric === "requests" ? "requests" : "seconds"] += Number(value);
    if (["4xx", "5xx", "none"].includes(status)) counts.errors += Number(value);
    hosts.set(`${namespace}/${host}`, counts);
  }
  return hosts;
}

/**
 * Reads the counters of every ready node, and keeps the rates between two readings.
 * @param {import("./live.js").Scope} scope
 */
function followHosts(scope) {
  /** @type {Map<string, Host>} */
  const hosts = new Map();
  /** @type {Map<string, Map<string, Counts>>} by node */
  let earlier = new Map();
  let earlierTime = 0;
  return poll(scope, PERIOD_MS, async () => {
    const nodes = list(await read("/api/v1/nodes", {}, scope.signal), "items").filter((node) => condition(node, "Ready").status === "True");
    const readings = new Map(await Promise.all(nodes.map(async ({ metadata: { name } }) => {
      const response = await send(`/cluster/api/v1/nodes/${name}/proxy/metrics`, { signal: scope.signal, accept: "*/*" });
      return /** @type {[string, Map<string, Counts>]} */ ([name, parse(await response.text())]);
    })));
    const time = Date.now();
    for (const key of new Set([...readings.values()].flatMap((counts) => [...counts.keys()]))) {
      const [namespace, name] = key.split("/");
      const host = hosts.get(key) || { name, namespace, samples: [] };
      hosts.set(key, host);
      const sum = { requests: 0, errors: 0, seconds: 0 };
      for (const [node, counts] of readings) {
        const [to, from] = [counts.get(key), (earlier.get(node) || new Map()).get(key)];
        // A gateway that has restarted counts from zero.
        if (!to || !from || to.requests < from.requests) continue;
        for (const field of /** @type {(keyof Counts)[]} */ (Object.keys(sum))) sum[field] += to[field] - from[field];
      }
      /** @param {number} total */
      const mean = (total) => (sum.requests ? total / sum.requests : undefined);
      const sample = { time, rate: (1000 * sum.requests) / (time - earlierTime), errors: mean(100 * sum.errors), latency: mean(1000 * sum.seconds) };
      if (earlierTime) host.samples = [...host.samples.filter((one) => time - one.time < WINDOW_MS), sample];
    }
    [earlier, earlierTime] = [readings, time];
    return [...hosts.values()].filter(({ namespace }) => !scope.namespace || namespace === scope.namespace);
  });
}

/** @type {(change: Json) => string} */
const changeText = ({ kind, name, type, user }) => `${kind.toLowerCase()}/${name} was ${{ ADDED: "created", DELETED: "deleted" }[/** @type {"ADDED"} */ (type)] || "changed"}${user ? " by " + user : ""}`;

/** @type {(host: Host, finding: Json | undefined, changes: Json[]) => Element} */
function hostCard({ name, namespace, samples }, finding, changes) {
  const marks = changes.map((change) => ({ time: Date.parse(change.time), text: changeText(change) }));
  /** @type {(title: string, unit: string, field: "rate" | "errors" | "latency", colour: number, least: number) => Element} */
  const chart = (title, unit, field, colour, least) => plot(title, unit, [{ name, colour, points: samples.map((one) => ({ time: one.time, value: one[field] })) }], least, marks);
  return h("section.card", { "data-key": `${namespace}/${name}` },
    h("div.heading", null, h("h2", null, name === "*" ? "Any other host" : name, " ", h("span.aside", null, namespace)), finding && severityBadge("Outage")),
    finding && h("p.reason", null, h("a", { href: problemHref(finding) }, `${finding.object.kind.toLowerCase()}/${finding.object.name}`), ": ", prose(finding.message)),
    h("div.plots", null, chart("Requests", "/s", "rate", 0, 1), chart("Errors", "%", "errors", 1, 10), chart("Mean latency", "ms", "latency", 2, 10)),
    h("ul.problems", { "aria-label": `Changes in ${namespace}` }, changes.slice(0, 5).map((change) =>
      h("li", null, h("a", { href: href("history", { ns: namespace, change: [change.revision, change.resource, namespace, change.name].join("/") }) }, clock(change.time)), " ", changeText(change)))));
}

/** @type {import("./live.js").View} */
export function hostsView(scope) {
  const hosts = followHosts(scope);
  const status = followStatus(scope, { namespace: scope.namespace });
  const changes = poll(scope, 5000, () => read(`${HISTORY}/changes`, { namespace: scope.namespace, limit: "1000", after: new Date(Date.now() - WINDOW_MS).toISOString() }, scope.signal));
  /** @param {Host} host */
  const findingOf = ({ name, namespace }) => list(status, "value.findings").find((one) => list(one, "outages").some((text) => text.startsWith(`${name} in ${namespace} `)));
  /** @param {Host[]} all */
  function cards(all) {
    if (!all.length) return card("Ingress", empty("No hosts here", "Publish a Service with ", code("keelson create ingress"), "."));
    const matches = matcher(scope.params.q);
    const { shown, pager } = paged(all.filter(({ name, namespace }) => matches(`${name} ${namespace}`))
      .sort((left, right) => Number(!findingOf(left)) - Number(!findingOf(right)) || compare(left.name, right.name)), 10, scope.params.page);
    return h("div", null, shown.map((host) => hostCard(host, findingOf(host), list(changes, "value.items").filter((one) => !one.byController && one.namespace === host.namespace))), pager);
  }
  return () => [
    heading("Hosts", h("span.aside", null, "The plots begin when this page opens. Dashed lines mark changes.")),
    h("div.toolbar", null, searchField(scope.params.q)),
    loaded(hosts, "the nodes' metrics", cards),
  ];
}
