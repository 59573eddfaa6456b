// The ManifestSets, each with its commit, drift and history.

import { objectHref, session } from "./api.js";
import { h } from "./dom.js";
import { clock, condition, get, list } from "./format.js";
import { Collection, follow } from "./live.js";
import { badge, card, code, empty, facts, heading, pending, table } from "./parts.js";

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

/** @param {Json} set */
function setCard(set) {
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
    history.length > 0 && table(`History of ${name}`, ["Commit", "Result", "When", "Subject", "Cause"], history.map((one) => ({
      key: String(one.number),
      cells: [code(one.commit.slice(0, 8)), stateBadge(one.phase), clock(one.time), one.subject, one.message],
    }))));
}

/** @type {import("./live.js").View} */
export function syncView(scope) {
  if (!session.kinds.has(SETS)) return () => [heading("Sync"), empty("This cluster has no ManifestSets", "Start their controller with ", code("keelson sync run"), ".")];
  const sets = new Collection(SETS, "", (set) => set);
  follow(scope, [sets]);
  return () => [
    heading("Sync"),
    pending(sets, "the ManifestSets") || (sets.items.size ? h("div", null, sets.all.map(setCard)) : empty("No ManifestSets", "Follow a repository with ", code("keelson sync add NAME --git URL"), ".")),
  ];
}
