// Objects as they were at a moment, and what differs between two moments.

import { restoreButton } from "./actions.js";
import { HISTORY, href, hrefWith, read } from "./api.js";
import { h } from "./dom.js";
import { get, list, plural } from "./format.js";
import { CHANGE_TYPES, historyFrame, selection } from "./history.js";
import { once } from "./live.js";
import { badge, empty, field, go, loaded, paged } from "./parts.js";
import { diff, secretSwitch, yaml } from "./yaml.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {import("./live.js").Scope} Scope */
/** @typedef {{id: string, resource: string, namespace?: string, name: string, object: Json}} Saved */

/** @type {Record<string, number>} */
const UNITS = { s: 1e3, m: 6e4, h: 36e5, d: 864e5 };

/** @param {string} text an age or a local time becomes RFC 3339, so that the URL keeps its meaning */
function fixed(text) {
  const [, count, unit] = /^(\d{1,5})([smhd])$/.exec(text) || [];
  if (unit) return new Date(Date.now() - Number(count) * UNITS[unit]).toISOString();
  const time = Date.parse(/^\d\d:\d\d(:\d\d)?$/.test(text) ? `${new Date().toDateString()} ${text}` : /^\d{4}-/.test(text) ? text : "");
  return time ? new Date(time).toISOString() : text === "now" ? "" : text;
}

/** @type {(label: string, name: string, scope: Scope, placeholder: string) => Element} */
const momentField = (label, name, scope, placeholder) =>
  field(label, h("input", { id: name, value: scope.params[name], size: 25, placeholder, autocomplete: "off", onchange: (event) => go({ [name]: fixed(event.target.value.trim()), page: "" }) }));

/** @type {(scope: Scope, at: string | undefined) => Promise<{revision: number, saved: Map<string, Saved>}>} */
async function objectsAt(scope, at) {
  const response = await read(`${HISTORY}/objects`, { ...selection(scope), at }, scope.signal);
  const saved = new Map(list(response, "items").map(({ resource, object }) => {
    const { namespace, name } = object.metadata;
    const id = [resource, namespace, name].join("/");
    return [id, { id, resource, namespace, name, object }];
  }));
  return { revision: response.revision, saved };
}

/** @type {(saved: Saved, scope: Scope) => import("./dom.js").Leaf[]} */
const title = ({ object, namespace, name }, scope) =>
  [h("span.kind", null, object.kind), " ", h("strong", null, name), !scope.namespace && namespace && h("span.aside", null, ` in ${namespace}`)];

/** @type {(scope: Scope, at: string) => import("./dom.js").Child} */
function restoreAll(scope, at) {
  const target = selection(scope);
  return target.namespace && !target.name && restoreButton(target.resource ? `Restore these ${target.resource}` : "Restore this namespace", target, at);
}

/** @type {import("./live.js").View} */
export function momentView(scope) {
  const reach = once(scope, () => read(HISTORY, {}, scope.signal));
  const state = once(scope, () => objectsAt(scope, scope.params.at));
  const secrets = secretSwitch(scope.redraw);
  const opened = Date.now();

  function slider() {
    const { at = "" } = scope.params;
    if (!reach.value || at.startsWith("r")) return null;
    const [min, max] = [Math.ceil(Date.parse(reach.value.oldest.time) / 1000), Math.ceil(opened / 1000)];
    return field("From the oldest to now", h("input", { id: "slider", type: "range", min, max, value: Date.parse(at) / 1000 || max, onchange: (event) => go({ at: new Date(event.target.value * 1000).toISOString() }) }));
  }

  /** @param {{revision: number, saved: Map<string, Saved>}} value */
  function objects({ revision, saved }) {
    if (!saved.size) return empty("Nothing existed then", "Choose another moment, or widen the filters.");
    const at = `r${revision}`;
    const chosen = saved.get(scope.params.change);
    const { shown, pager } = paged([...saved.values()], 100, scope.params.page);
    return h("div", null,
      h("div.toolbar", null, h("strong", null, `${plural(saved.size, "object")} at ${at}`), restoreAll(scope, at),
        h("a.button", { href: href("compare", { kind: scope.params.kind, name: scope.params.name, from: at }) }, "Compare with now")),
      h("div.split", null,
        h("div.card.flush", null, h("ul.timeline.plain", { "aria-label": "Objects" }, shown.map((one) =>
          h("li", { "data-key": one.id }, h("a", { href: hrefWith({ change: one.id }), "aria-current": one === chosen && "true" }, h("span.what", null, title(one, scope)))))), pager),
        chosen ? h("section.card.detail", { "aria-label": "Object" },
          h("h2", null, `${chosen.object.kind} ${chosen.name}`),
          h("div.toolbar", null, restoreButton("Restore this object", chosen, at), secrets.button(chosen.id, chosen.object)),
          yaml(chosen.object, secrets.isOn(chosen.id))) :
          h("div.card.detail.unused", null, empty("Choose an object", "You will see it as it was, and can restore it."))));
  }

  return () => [historyFrame(scope, "moment", reach.value, momentField("Moment", "at", scope, "now, 10m, 14:30 or r4711"), slider()), loaded(state, "objects", objects)];
}

/** @type {import("./live.js").View} */
export function compareView(scope) {
  const { from, to, set } = scope.params;
  const reach = once(scope, () => read(HISTORY, {}, scope.signal));
  const secrets = secretSwitch(scope.redraw);
  const state = from && once(scope, async () => {
    const [before, after] = await Promise.all([objectsAt(scope, from), objectsAt(scope, to)]);
    const pairs = [...new Map([...before.saved, ...after.saved]).values()]
      .map((one) => ({ one, old: get(before.saved.get(one.id), "object"), fresh: get(after.saved.get(one.id), "object") }))
      .filter(({ one }) => !set || (one.object.metadata.annotations || {})["keelson.dev/manifest-set"] === set)
      .filter(({ old, fresh }) => get(old, "metadata.resourceVersion") !== get(fresh, "metadata.resourceVersion"));
    return { pairs, at: `r${before.revision}`, until: `r${after.revision}` };
  });

  /** @param {{pairs: {one: Saved, old: Json, fresh: Json}[], at: string, until: string}} value */
  function differences({ pairs, at, until }) {
    if (!pairs.length) return empty("Nothing differs", "Choose moments that are further apart, or widen the filters.");
    const { shown, pager } = paged(pairs, 20, scope.params.page);
    return h("div", null,
      h("div.toolbar", null, h("strong", null, `${plural(pairs.length, "difference")} from ${at} to ${until}`), restoreAll(scope, at)),
      h("div", null, shown.map(({ one, old, fresh }) => h("details.card", { "data-key": one.id, open: pairs.length <= 5 },
        h("summary", null, badge(...CHANGE_TYPES[!old ? "ADDED" : fresh ? "MODIFIED" : "DELETED"]), " ", title(one, scope)),
        h("div.toolbar", null, old && restoreButton(`Restore as of ${at}`, one, at), secrets.button(one.id, one.object)),
        diff(old, fresh, secrets.isOn(one.id), `Difference of ${one.id}`)))),
      pager);
  }

  return () => [
    historyFrame(scope, "compare", reach.value, momentField("From", "from", scope, "10m, 14:30 or r4711"), momentField("To", "to", scope, "now")),
    state ? loaded(state, "both moments", differences) : empty("Choose a moment to compare from", "Enter an age such as 5m, a time or a revision, or pick a change in the timeline."),
  ];
}
