// One object: its YAML, its events, a workload's summary and a pod's log.

import { workloadButtons } from "./actions.js";
import { asFailure, href, hrefWith, objectHref, pathOf, queryText, readText, send, session } from "./api.js";
import { h } from "./dom.js";
import { age, compare, get, list } from "./format.js";
import { podHealth } from "./health.js";
import { Collection, follow, sleep, whileVisible } from "./live.js";
import { followNode } from "./node.js";
import { badge, empty, facts, failed, field, go, heading, pending, select, table, tabs } from "./parts.js";
import { SUMMARIZED, followSummary } from "./summary.js";
import { secretSwitch, yaml } from "./yaml.js";

/** @typedef {import("./format.js").Json} Json */

const LOG_CHARACTERS_MAX = 300000;

/** @param {string} value */
const escaped = (value) => value.replace(/[\\,=]/g, "\\$&");

/** @type {(kind: string, namespace: string, name: string) => Collection<Json>} */
export const oneObject = (kind, namespace, name) => new Collection(kind, namespace, (object) => object, { query: { fieldSelector: `metadata.name=${escaped(name)}` } });

/** @type {(kind: string, namespace: string, name: string) => Collection<Json>} */
export const eventsOf = (kind, namespace, name) =>
  new Collection("events", namespace, (event) => event, { query: { fieldSelector: `involvedObject.kind=${get(session.kinds.get(kind), "kind")},involvedObject.name=${escaped(name)}` } });

/** @param {Collection<Json>} events */
export function eventTable(events) {
  /** @param {Json} event */
  const time = (event) => event.lastTimestamp || event.eventTime || event.metadata.creationTimestamp;
  if (!events.items.size) return pending(events, "events") || empty("No events", "Events are kept for an hour. New ones appear here.");
  return table("Events", ["Age", "Reason", "Message"], events.all.sort((left, right) => compare(time(right), time(left)) || right.metadata.resourceVersion - left.metadata.resourceVersion).slice(0, 100).map((event) => ({
    key: event.metadata.name,
    cells: [age(time(event)) + (event.count > 1 ? ` (×${event.count})` : ""), badge(event.type === "Warning" ? "warn" : "idle", event.reason), h("span.wraps", null, event.message)],
  })));
}

/** @type {(scope: import("./live.js").Scope, pod: Json) => () => Element} */
function followLog(scope, pod) {
  const names = [...list(pod, "spec.containers"), ...list(pod, "spec.initContainers")].map(({ name }) => name);
  const { container = names[0], previous } = scope.params;
  /** @type {{text: string, isOpen: boolean, isAtEnd: boolean, error?: import("./api.js").Failure}} */
  const log = { text: "", isOpen: false, isAtEnd: true };
  const query = queryText({ container, previous, follow: previous ? "" : "true", tailLines: 1000 });
  /** @param {AbortSignal} signal */
  async function stream(signal) {
    const response = await send(`/cluster${pathOf("pods", pod.metadata.namespace, pod.metadata.name)}/log${query}`, { signal, accept: "*/*" });
    let text = "";
    Object.assign(log, { isOpen: true, error: undefined });
    await readText(response, (piece) => {
      text = (text + piece).slice(-LOG_CHARACTERS_MAX);
      log.text = text;
      scope.redraw();
    });
  }
  (async () => {
    // The stream ends with its container, which may start again.
    while (!scope.signal.aborted) {
      await whileVisible(scope, stream).catch((error) => (log.error = asFailure(error)));
      log.isOpen = false;
      scope.redraw();
      await sleep(3000);
    }
  })();
  return () => {
    requestAnimationFrame(() => {
      const element = document.getElementById("log");
      if (element && log.isAtEnd) element.scrollTop = element.scrollHeight;
    });
    return h("div", null,
      h("div.toolbar", null,
        field("Container", select("container", names.map((name) => [name, name]), container, (name) => go({ container: name }))),
        h("label.check", null, h("input", { id: "previous", type: "checkbox", checked: Boolean(previous), onchange: () => go({ previous: previous ? "" : "true" }) }), "Previous run"),
        h("span.count", null, log.isOpen ? "Following" : "Not following: waiting for the container")),
      log.text ?
        h("pre.code.log", { id: "log", tabindex: 0, role: "region", "aria-label": "Log", onscroll: ({ target }) => (log.isAtEnd = target.scrollHeight - target.scrollTop - target.clientHeight < 40) }, log.text) :
        log.error && log.error.code !== 400 ? failed(log.error) : empty("No output yet", log.error ? log.error.message : "Lines appear here as the container writes them."));
  };
}

/** @param {Json} object */
const owners = (object) => list(object, "metadata.ownerReferences").map((owner) => {
  const kind = [...session.kinds.values()].find((one) => one.kind === owner.kind && one.group === owner.apiVersion.replace(/\/?[^/]*$/, ""));
  return h(kind ? "a" : "span", { href: kind && objectHref(kind.id, kind.isNamespaced ? object.metadata.namespace : "", owner.name) }, `${owner.kind} ${owner.name} `);
});

/** @type {import("./live.js").View} */
export function objectView(scope) {
  const { kind = "", in: namespace = "", name = "" } = scope.params;
  const hasSummary = (SUMMARIZED.includes(kind) || kind === "nodes") && !session.isBackup;
  const tab = scope.params.tab || (hasSummary ? "summary" : "yaml");
  const [objects, events] = [oneObject(kind, namespace, name), eventsOf(kind, namespace, name)];
  follow(scope, tab === "events" ? [objects, events] : [objects]);
  const { kind: title = kind, root = "" } = session.kinds.get(kind) || {};
  const secrets = secretSwitch(scope.redraw);
  const past = href("history", { ns: namespace || "*", kind, name });
  /** @type {(() => Element) | undefined} */
  let live;

  /** @param {Json} listed */
  function content(listed) {
    const object = { apiVersion: root.replace(/^\/apis?\//, ""), kind: title, ...listed };
    const health = kind === "pods" && podHealth(object);
    const labels = Object.entries(object.metadata.labels || {}).map((pair) => h("span.chip", null, pair.join("=")));
    if (tab === "logs" && health) live = live || followLog(scope, object);
    if (tab === "summary" && hasSummary) live = live || (kind === "nodes" ? followNode(scope, name, () => objects.all[0]) : followSummary(scope, kind, object));
    /** @type {(text: string) => [string, string, boolean]} */
    const link = (text) => [text, hrefWith({ tab: text.toLowerCase() }), tab === text.toLowerCase()];
    return h("div", null,
      h("div.card", null,
        facts([["State", health && badge(health.tone, health.state)], ["Namespace", namespace], ["Age", age(object.metadata.creationTimestamp)], ["Node", health && object.spec.nodeName],
          ["Owner", owners(object).length > 0 && owners(object)], ["Labels", labels.length > 0 && labels]])),
      h("div.toolbar", null, tabs("Object views", [...(hasSummary ? ["Summary"] : []), "YAML", "Events", ...(health ? ["Logs"] : [])].map(link)), tab === "yaml" && secrets.button("", object),
        tab === "summary" && workloadButtons(kind, object)),
      live ? live() : tab === "events" ? h("div.card.flush", null, eventTable(events)) : yaml(object, secrets.isOn("")));
  }

  return () => [
    heading([h("a.kind", { href: href("objects", { kind }) }, title), h("span.kind", null, " / "), name], h("a.button", { href: past }, "Its history")),
    pending(objects, name) || (objects.items.size ? content(objects.all[0]) : empty("This object does not exist", "If it was deleted, ", h("a", { href: past }, "its history"), " can bring it back.")),
  ];
}
