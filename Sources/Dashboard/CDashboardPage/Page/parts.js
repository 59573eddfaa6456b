// Elements that the views share.

import { href, hrefWith, session } from "./api.js";
import { h } from "./dom.js";

/** @typedef {import("./dom.js").Child} Child */
/** @typedef {"good" | "warn" | "bad" | "idle" | "info"} Tone */

/** @type {(tone: Tone, text: string) => Element} */
export const badge = (tone, text) => h(`span.badge.${tone}`, null, text);

/** @type {(title: string, ...content: Child[]) => Element} */
export const card = (title, ...content) => h("section.card", null, h("h2", null, title), ...content);

/** @type {(title: Child, ...beside: Child[]) => Element} */
export const heading = (title, ...beside) => h("div.heading", null, h("h1", null, title), ...beside);

/** @type {(title: string, ...advice: Child[]) => Element} */
export const empty = (title, ...advice) => h("div.state", null, h("strong", null, title), h("p", null, ...advice));

/** @param {string} text */
export const code = (text) => h("code", null, text);

/** @type {(text: string) => Child[]} a message, in which the words between backticks are code */
export const prose = (text) => text.split(/`([^`]*)`/).map((part, index) => (index % 2 ? code(part) : part));

/** @type {(severity: string) => Element} */
export const severityBadge = (severity) => (severity === "Outage" ? badge("bad", "Outage") : badge("warn", "At risk"));

/** @param {string} what */
export const loading = (what) => h("div.state", { role: "status" }, h("strong", null, `Loading ${what}…`), h("p", null, "If this takes long, check the cluster with ", code("keelson status"), "."));

/** @param {import("./api.js").Failure} failure */
export function failed({ code: status, message }) {
  /** @type {Record<number, string[]>} */
  const known = {
    0: ["The dashboard's server does not respond", "Run keelson dashboard again, and open the URL that it prints."],
    400: ["That is not valid", "Correct it and try again."],
    401: ["This page needs its token", "Open the whole URL that keelson dashboard has printed."],
    403: ["You may not read this", "Choose a namespace in which you have a role, or ask an administrator for a RoleBinding."],
    404: ["Not found", "Check the name and the namespace."],
    410: ["History does not reach that far", "Choose a later moment."],
  };
  const [title, advice] = known[status] || ["The request failed", "Reload the page to try again, or check the cluster with keelson status."];
  return h("div.state", { role: "alert" }, h("strong", null, title), h("p", null, advice), status !== 0 && status !== 401 && h("p.detail", null, message));
}

/**
 * @template T
 * @param {import("./live.js").Loaded<T>} state
 * @param {string} what
 * @param {(value: T) => Child} show
 */
export const loaded = (state, what, show) => (state.error ? failed(state.error) : state.value === undefined ? loading(what) : show(state.value));

/**
 * What to show instead of a collection; null once it is there.
 * @type {(collection: import("./live.js").Collection<any>, what: string) => Element | null}
 */
export const pending = (collection, what) => (collection.error ? failed(collection.error) : collection.isLoaded ? null : loading(what));

/**
 * @param {string} label
 * @param {(string | Element)[]} columns a name, or a <th>
 * @param {{key: string, cells: Child[]}[]} rows
 */
export const table = (label, columns, rows) =>
  h("div.scroll", { tabindex: 0, role: "region", "aria-label": label },
    h("table", null,
      h("thead", null, h("tr", null, columns.map((column) => (typeof column === "string" ? h("th", { scope: "col" }, column) : column)))),
      h("tbody", null, rows.map(({ key, cells }) => h("tr", { "data-key": key }, cells.map((cell) => h("td", null, cell)))))));

/** @type {(label: string, links: [string, string, boolean][]) => Element} each a text, a URL and whether it is the present one */
export const tabs = (label, links) =>
  h("nav.tabs", { "aria-label": label }, links.map(([text, url, isCurrent]) => h("a", { href: url, id: `tab-${text.replace(/\W/g, "")}`, "aria-current": isCurrent && "page" }, text)));

/** @param {string} page */
export const workloadTabs = (page) => tabs("Workload views", [["Tree", href("workloads"), page === "workloads"], ["All kinds", href("objects"), page === "objects"]]);

/** @type {(label: string, control: Element) => Element} */
export const field = (label, control) => h("label.field", null, h("span", null, label), control);

/**
 * @param {string} id
 * @param {[string, string][]} options each a value and a text
 * @param {string} value
 * @param {(value: string) => unknown} choose
 */
export const select = (id, options, value, choose) =>
  h("select", { id, onchange: (event) => choose(event.target.value) }, options.map(([own, text]) => h("option", { value: own, selected: own === value, "data-key": own }, text)));

/** @param {import("./api.js").Query} changes to the URL's parameters */
export const go = (changes) => location.assign(hrefWith(changes));

/** @type {(value: string, first: [string, string][]) => Element} */
export function kindField(value, first) {
  /** @type {[string, string][]} */
  const kinds = [...session.kinds.values()].map(({ id, kind, group }) => [id, group ? `${kind} (${group})` : kind]);
  return field("Kind", select("kind", [...first, ...kinds], value, (kind) => go({ kind, sort: "", page: "", change: "" })));
}

/** @param {string} value the parameter `q`, which changes without a new entry in the browser's history */
export const searchField = (value) =>
  field("Search", h("input", { id: "search", type: "search", value, placeholder: "Press / to search", autocomplete: "off", oninput: (event) => location.replace(hrefWith({ q: event.target.value, page: "" })) }));

/** @type {(query: string | undefined) => (text: string) => boolean} every word must occur in a lower-case text */
export function matcher(query) {
  const words = (query || "").toLowerCase().split(/\s+/).filter(Boolean);
  return (text) => words.every((word) => text.includes(word));
}

/**
 * The items of the page that the parameter `page` names, and the controls that turn it.
 * @template T
 * @param {T[]} items
 * @param {number} size
 * @param {string | undefined} wanted
 */
export function paged(items, size, wanted) {
  const last = Math.max(1, Math.ceil(items.length / size));
  const page = Math.min(last, Math.max(1, Number(wanted) || 1));
  const shown = items.slice((page - 1) * size, page * size);
  /** @type {(text: string, to: number) => Element} */
  const turn = (text, to) => h("button", { id: text, disabled: to < 1 || to > last, onclick: () => go({ page: to }) }, text);
  return { shown, pager: last > 1 && h("div.pager", null, turn("Previous", page - 1), h("span", null, `Page ${page} of ${last}`), turn("Next", page + 1)) };
}

/** @type {(label: string, used: number, total: number, text: string) => Element} */
export const meter = (label, used, total, text) =>
  h("div.meter", null, h(used > 0.9 * total ? "progress.full" : "progress", { "aria-label": label, value: used, max: total || 1 }), h("span", null, text));

/** @param {[string, Child][]} pairs those without a value are left out */
export const facts = (pairs) => h("dl.facts", null, pairs.filter(([, value]) => value || value === 0).map(([name, value]) => h("div", null, h("dt", null, name), h("dd", null, value))));
