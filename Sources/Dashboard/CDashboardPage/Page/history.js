// The timeline of changes, and what one of them changed.

import { restoreButton } from "./actions.js";
import { HISTORY, asFailure, href, hrefWith, read, session } from "./api.js";
import { h } from "./dom.js";
import { age, clock, get, list } from "./format.js";
import { memo, once, poll } from "./live.js";
import { badge, code, empty, failed, field, go, heading, kindField, loaded, tabs } from "./parts.js";
import { diff, secretSwitch } from "./yaml.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {import("./live.js").Scope} Scope */

const CHANGES_MAX = 2000;
/** @type {Record<string, [import("./parts.js").Tone, string]>} */
export const CHANGE_TYPES = { ADDED: ["good", "created"], MODIFIED: ["info", "changed"], DELETED: ["bad", "deleted"] };

/** @param {Scope} scope */
export function selection({ params: { kind, name }, namespace }) {
  return { resource: kind, name, namespace: kind && !get(session.kinds.get(kind), "isNamespaced") ? "" : namespace };
}

/**
 * The heading and the filters of all history views.
 * @param {Scope} scope
 * @param {string} page
 * @param {Json} response any of the history API, for its reach
 * @param {import("./dom.js").Child[]} controls
 */
export function historyFrame({ params: { kind = "", name = "" } }, page, response, ...controls) {
  const oldest = get(response, "oldest");
  return h("div", null,
    heading("History", tabs("History views", [["Timeline", "history"], ["As it was", "moment"], ["Compare", "compare"]].map(([text, own]) => [text, href(own, { kind, name }), own === page]))),
    h("div.toolbar", null,
      kindField(kind, [["", "All kinds"]]),
      field("Name", h("input", { id: "name", value: name, placeholder: "Exact name", autocomplete: "off", onchange: (event) => go({ name: event.target.value.trim(), change: "" }) })),
      ...controls),
    h("p.note", null, oldest && [
      `History reaches back to ${clock(oldest.time)} (${age(oldest.time)} ago), `,
      oldest.source === "backup" ? "through the continuous backup." : "in the store.",
      !response.hasBackup && !response.warning && [" With ", code("--backup-continuous"), " the server keeps more."],
      response.warning && ` Warning: ${response.warning}.`,
    ]));
}

/** @param {Json} change */
const idOf = ({ revision, resource, namespace = "", name }) => [revision, resource, namespace, name].join("/");

/** @type {(change: Json, isChosen: boolean, showsNamespace: boolean) => Element} */
const entry = (change, isChosen, showsNamespace) =>
  h("li", { "data-key": idOf(change) },
    h("a", { href: hrefWith({ change: idOf(change) }), "aria-current": isChosen && "true" },
      h("time", { datetime: change.time }, clock(change.time)),
      badge(...CHANGE_TYPES[change.type]),
      h("span.what", null, h("span.kind", null, change.kind), " ", h("strong", null, change.name), showsNamespace && change.namespace && h("span.aside", null, ` in ${change.namespace}`)),
      h("span.who", null, [(change.user || change.manager) && `by ${[change.user, change.manager].filter(Boolean).join(" with ")}`, list(change, "fields").slice(0, 3).join(", ")].filter(Boolean).join(" · "))));

/** @param {Scope} scope */
function changeDetail(scope) {
  /** @type {(key: string, compute: () => import("./live.js").Loaded<Json[]>) => import("./live.js").Loaded<Json[]>} */
  const cached = memo();
  const secrets = secretSwitch(scope.redraw);
  return (/** @type {string} */ id) => {
    const [revision, resource, namespace, name] = id.split("/");
    const [target, earlier] = [{ resource, namespace, name }, `r${Number(revision) - 1}`];
    const states = cached(id, () => once(scope, () => Promise.all([earlier, `r${revision}`].map(async (at) =>
      get(await read(`${HISTORY}/objects`, { ...target, at }, scope.signal), "items.0.object")))));
    return h("section.card.detail", { "aria-label": "Change" },
      h("h2", null, `${get(session.kinds.get(resource), "kind") || resource} ${name}`, h("span.aside", null, ` at r${revision}`)),
      loaded(states, "the change", ([before, after]) => h("div", null,
        h("div.toolbar", null,
          before ? restoreButton("Restore as before", target, earlier) : restoreButton("Restore as created", target, `r${revision}`),
          h("a.button", { href: href("moment", { at: earlier }) }, "All objects before"),
          h("a.button", { href: href("compare", { from: earlier }) }, "Compare with now"),
          secrets.button(id, before || after)),
        diff(before, after, secrets.isOn(id), "Difference"))));
  };
}

/** @type {import("./live.js").View} */
export function timelineView(scope) {
  /** @type {{changes: Json[], gaps: Json[], newest: number, next?: string, isBusy: boolean, error?: import("./api.js").Failure}} */
  const state = { changes: [], gaps: [], newest: 0, isBusy: false };
  /** @param {import("./api.js").Query} query */
  const page = (query) => read(`${HISTORY}/changes`, { ...selection(scope), limit: 200, ...query }, scope.signal);
  const latest = poll(scope, 2000, async () => {
    const response = await page({ after: state.newest && `r${state.newest}` });
    // More has happened than one page holds, or this is the first.
    if (response.next || !state.newest) Object.assign(state, { changes: [], gaps: response.gaps, next: response.next });
    const all = [...response.items, ...state.changes];
    const limit = Math.max(CHANGES_MAX, state.changes.length);
    const cut = all.length > limit ? all[limit].revision : 0;
    Object.assign(state, { newest: response.revision, changes: all.filter(({ revision }) => revision > cut), next: cut ? `r${cut}` : state.next });
    return response;
  });

  async function older() {
    if (state.isBusy) return;
    const until = state.next;
    Object.assign(state, { isBusy: true, error: undefined });
    scope.redraw();
    try {
      const { items, gaps, next } = await page({ until });
      if (state.next === until) Object.assign(state, { changes: [...state.changes, ...items], gaps: [...state.gaps, ...gaps], next });
    } catch (error) {
      Object.assign(state, { error: asFailure(error) });
    }
    Object.assign(state, { isBusy: false });
    scope.redraw();
  }

  const detail = changeDetail(scope);
  function timeline() {
    const { change, status } = scope.params;
    const shown = state.changes.filter((one) => status || !one.byController);
    return h("div.split", null,
      h("div.card.flush", null,
        shown.length ? h("ol.timeline", { "aria-label": "Changes" }, shown.map((one) => entry(one, idOf(one) === change, !scope.namespace))) :
          empty("No changes found", state.next ? "Load earlier changes, or widen the filters." : "Widen the filters. New changes appear here as they happen."),
        h("div", null, state.gaps.map(({ first, last }) => h("p.note.warning", null, `The backup lacks the changes from r${first} to r${last}.`))),
        state.error && failed(state.error),
        state.next && h("div.pager", null, h("button", { onclick: older }, state.isBusy ? "Loading…" : "Load earlier changes"))),
      change ? detail(change) : h("div.card.detail.unused", null, empty("Choose a change", "You will see what it changed, and can restore the object as it was before.")));
  }

  return () => [
    historyFrame(scope, "history", latest.value,
      h("label.check", null, h("input", { id: "status", type: "checkbox", checked: Boolean(scope.params.status), onchange: () => go({ status: scope.params.status ? "" : "true" }) }), "Controllers' writes")),
    loaded(latest, "history", timeline),
  ];
}
