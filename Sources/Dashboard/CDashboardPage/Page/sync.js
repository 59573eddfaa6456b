// The ManifestSets, each with its commit, objects, drift and history.

import { TABLE, href, objectHref, pathOf, read, session } from "./api.js";
import { h } from "./dom.js";
import { annotation, clock, condition, get, list } from "./format.js";
import { Collection, follow, poll } from "./live.js";
import { badge, card, code, empty, facts, heading, loaded, pending, table } from "./parts.js";

/** @typedef {import("./format.js").Json} Json */

const SETS = "manifestsets.keelson.dev";

/** @param {string} state of a set or of a commit */
const stateBadge = (state) => badge(state === "Ready" ? "good" : state === "Progressing" ? "info" : ["Suspended", "Superseded", "Pending"].includes(state) ? "idle" : "bad", state);

/** @param {Json} set */
function driftTable(set) {
  const open = list(set, "status.drift");
  const all = [...open, ...list(set, "status.corrections")];
  return all.length > 0 && table(`Drift of ${set.metadata.name}`, ["Drift", "Object", "Change", "By", "When"], all.map((one, index) => ({
    key: String(index),
    cells: [
      index < open.length ? badge("warn", "Open") : badge("idle", "Corrected"), one.object,
      one.path ? [code(one.path), ` ${one.declared} → ${one.live}`] : "deleted", one.user || one.manager, one.time && clock(one.time),
    ],
  })));
}

/** @type {(set: Json, signal: AbortSignal) => Promise<Json[]>} the first 200 of each kind */
async function members(set, signal) {
  const names = (annotation(set, "applyset.kubernetes.io/contains-group-kinds") || "").split(",");
  const kinds = [...session.kinds.values()].filter(({ kind, group }) => names.includes(group ? `${kind}.${group}` : kind));
  const labelSelector = `applyset.kubernetes.io/part-of=${(set.metadata.labels || {})["applyset.kubernetes.io/id"]}`;
  const tables = await Promise.all(kinds.map(({ id }) => read(pathOf(id, ""), { labelSelector, limit: 200 }, signal, TABLE)));
  return tables.flatMap((one, index) => list(one, "rows").map((row) => ({ ...kinds[index], ...row.object.metadata })));
}

/** @type {(set: string, objects: Json[]) => Element} */
const memberTable = (set, objects) => table(`Objects of ${set}`, ["Kind", "Namespace", "Name"], objects.map(({ id, kind, namespace, name, uid }) =>
  ({ key: uid, cells: [kind, namespace, h("a", { href: objectHref(id, namespace, name) }, name)] })));

/** @type {(set: Json, objects: import("./dom.js").Child) => Element} */
function setCard(set, objects) {
  const { name } = set.metadata;
  const [ready, history, problems] = [condition(set, "Ready"), list(set, "status.history"), list(set, "status.problems")];
  const commit = get(set, "status.commit");
  return card(name,
    facts([
      ["State", stateBadge(ready.reason || "Pending")], ["Commit", commit && code(commit.slice(0, 8))],
      ["Source", h("a", { href: objectHref(SETS, undefined, name) }, get(set, "spec.git.url") || "The manifests directory")], ["Path", set.spec.path],
    ]),
    !problems.length && h("p.note", null, ready.message),
    h("div", null, [...problems.map((problem) => problem.message), ...list(set, "status.warnings")].map((text) => h("p.note.warning", null, text))),
    driftTable(set),
    objects || h("p", null, h("a", { href: href("sync", { set: name }) }, `Show the objects of ${name}`)),
    history.length > 0 && table(`History of ${name}`, ["Commit", "Result", "When", "Subject", "Cause", "Diff"], history.map((one, index) => ({
      key: String(one.number),
      cells: [
        code(one.commit.slice(0, 8)), stateBadge(one.phase), clock(one.time), one.subject, one.message,
        h("a", { href: href("compare", { ns: "*", set: name, from: one.time, to: index ? history[index - 1].time : "" }) }, "Compare"),
      ],
    }))));
}

/** @type {import("./live.js").View} */
export function syncView(scope) {
  if (!session.kinds.has(SETS)) return () => [heading("Sync"), empty("This cluster has no ManifestSets", "Start their controller with ", code("keelson sync run"), ".")];
  const sets = new Collection(SETS, "", (set) => set);
  follow(scope, [sets]);
  const chosen = scope.params.set;
  const objects = chosen && poll(scope, 10000, async () => members(await read(pathOf(SETS, "", chosen), {}, scope.signal), scope.signal));
  /** @param {Json} set */
  const show = (set) => setCard(set, objects && set.metadata.name === chosen && loaded(objects, "its objects", (value) => memberTable(set.metadata.name, value)));
  return () => [
    heading("Sync"),
    pending(sets, "the ManifestSets") || (sets.items.size ? h("div", null, sets.all.map(show)) : empty("No ManifestSets", "Follow a repository with ", code("keelson sync add NAME --git URL"), ".")),
  ];
}
