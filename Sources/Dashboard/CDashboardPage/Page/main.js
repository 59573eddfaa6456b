// The frame of the page: its token, its header, and which view a URL shows.

import { asFailure, connect, discover, href, route, session } from "./api.js";
import { compareView, momentView } from "./compare.js";
import { byID, h, updateChildren } from "./dom.js";
import { timelineView } from "./history.js";
import { hostsView } from "./hosts.js";
import { modelView, modelsView } from "./models.js";
import { objectView } from "./object.js";
import { objectsView } from "./objects.js";
import { overviewView } from "./overview.js";
import { empty, failed, field, go, heading, loading, select } from "./parts.js";
import { problemView } from "./problem.js";
import { syncView } from "./sync.js";
import { workloadsView } from "./workloads.js";

/** @typedef {import("./live.js").Scope} Scope */

/** @type {Map<string, [string, import("./live.js").View]>} each view with its section */
const VIEWS = new Map([
  ["overview", ["Overview", overviewView]],
  ["problem", ["Overview", problemView]],
  ["workloads", ["Workloads", workloadsView]],
  ["objects", ["Workloads", objectsView]],
  ["object", ["Workloads", objectView]],
  ["hosts", ["Hosts", hostsView]],
  ["models", ["Models", modelsView]],
  ["model", ["Models", modelView]],
  ["sync", ["Sync", syncView]],
  ["history", ["History", timelineView]],
  ["moment", ["History", momentView]],
  ["compare", ["History", compareView]],
]);
/** These parameters change what a view draws, not what it loads. */
const DRAWN = ["q", "sort", "page", "change", "status"];
const REDRAW_MS = 200;

/** @type {{key: string, scope: Scope, controller: AbortController, draw: () => import("./dom.js").Child} | undefined} */
let current;
let isConnected = false;
let timer = 0;

function redraw() {
  timer = timer || setTimeout(render, REDRAW_MS);
}

/** @param {string} namespace */
function namespaceField(namespace) {
  /** @param {string} ns */
  const choose = (ns) => {
    const { page } = route();
    if (page === "object" || page === "model") location.assign(href(page + "s", { ns, kind: route().params.kind }));
    else go({ ns, page: "", change: "" });
  };
  if (!session.namespaces) return field("Namespace", h("input", { id: "namespace", value: namespace, size: 12, onchange: (event) => choose(event.target.value.trim()) }));
  const names = [...new Set([...session.namespaces, namespace])].filter(Boolean);
  return field("Namespace", select("namespace", [["*", "All namespaces"], ...names.map((name) => /** @type {[string, string]} */ ([name, name]))], namespace || "*", choose));
}

/** @param {Scope} scope */
function header(scope) {
  const [section] = VIEWS.get(route().page) || [];
  const [loss] = scope.losses.values();
  const advice = loss && (loss.code === 0 || loss.code === 401 ? "Run keelson dashboard again, and open the URL that it prints." : `Retrying; check the cluster with keelson status (${loss.message}).`);
  return h("div", null,
    h("div.bar", null,
      h("button.skip", { onclick: () => byID("main").focus() }, "Skip to content"),
      h("span.brand", null, h("img", { src: "/icon.svg", alt: "", width: 24, height: 24 }), "Keelson"),
      h("nav", { "aria-label": "Pages" }, ["Overview", "Workloads", "Hosts", "Models", "Sync", "History"].map((name) => h("a", { href: href(name.toLowerCase()), "aria-current": name === section && "page" }, name))),
      isConnected && h("div.context", null,
        namespaceField(scope.namespace),
        session.isReadOnly && h("span.badge.idle", null, "Read-only"),
        h(loss ? "span.link.lost" : "span.link", { title: session.server }, loss ? "Disconnected" : session.server))),
    h("div", { role: "alert" }, loss && h("p.banner", null, h("strong", null, "Live updates are lost, so this page may be out of date. "), advice)));
}

function render() {
  clearTimeout(timer);
  timer = 0;
  if (!current) return;
  updateChildren(byID("header"), header(current.scope));
  updateChildren(byID("main"), h("div", null, current.draw()));
  const title = document.querySelector("h1");
  document.title = `${title ? title.textContent + " – " : ""}Keelson`;
}

/** @param {import("./live.js").View} [notice] shown instead of the URL's view */
function show(notice) {
  const { page, params } = route();
  const key = notice ? "" : JSON.stringify([page, Object.entries(params).filter(([name]) => !DRAWN.includes(name)).sort()]);
  if (current && key && current.key === key) {
    const isChosen = params.change && params.change !== current.scope.params.change;
    current.scope.params = params;
    render();
    // In a narrow window, what was chosen is shown above the list.
    if (isChosen) for (const detail of document.querySelectorAll(".card.detail")) detail.scrollIntoView({ block: "nearest" });
    return;
  }
  const [isFirst, focused] = [!current || !current.key, document.activeElement];
  if (current) current.controller.abort();
  const controller = new AbortController();
  const usual = session.seesCluster && !session.startsInNamespace ? "" : session.namespace;
  const scope = { params, namespace: params.ns === "*" ? "" : params.ns || usual, signal: controller.signal, redraw, losses: new Map() };
  const [, view] = VIEWS.get(page) || ["", () => () => [heading("No such page"), empty("This URL names no view", "Choose a page above.")]];
  current = { key, scope, controller, draw: (notice || view)(scope) };
  for (const id of ["header", "main"]) byID(id).replaceChildren();
  /** @type {HTMLDialogElement} */ (byID("dialog")).close();
  render();
  if (isFirst || !focused) return;
  // A control that the new view has too keeps the focus.
  (document.getElementById(focused.id) || byID("main")).focus({ preventScroll: true });
  scrollTo(0, 0);
}

async function open() {
  const token = /^#token=(\w+)$/.exec(location.hash);
  if (token) {
    localStorage.setItem("token", token[1]);
    history.replaceState(null, "", "#/overview");
  }
  if (token || !isConnected) {
    show(() => () => [heading("Connecting"), loading("the cluster's resources")]);
    try {
      await connect();
    } catch (error) {
      return show(() => () => [heading("Not connected"), failed(asFailure(error))]);
    }
    isConnected = true;
  }
  show();
}

addEventListener("hashchange", open);
addEventListener("keydown", (event) => {
  const search = document.getElementById("search");
  if (event.key !== "/" || !search || /** @type {Element} */ (event.target).matches("input, textarea, select")) return;
  event.preventDefault();
  search.focus();
});
// Ages advance, and namespaces and kinds come and go. A view's own requests report a lost connection.
setInterval(() => document.hidden || redraw(), 1000);
setInterval(() => isConnected && !document.hidden && discover().catch(() => {}), 30000);
open();
