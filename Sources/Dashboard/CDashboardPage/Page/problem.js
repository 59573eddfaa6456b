// A finding of `keelson status`: its path as a picture, with its pods, its log and the change before it.

import { silenceButton, undoButton } from "./actions.js";
import { Failure, href, objectHref, post, session } from "./api.js";
import { h } from "./dom.js";
import { clock, compare, list } from "./format.js";
import { Collection, poll } from "./live.js";
import { badge, card, code, empty, facts, heading, loaded, pending, prose, table } from "./parts.js";

/** @typedef {import("./format.js").Json} Json */

const PODS_MAX = 10;
const TIMELINE_MAX = 50;
const PROBLEMS = "problems.keelson.dev";

/**
 * Runs `keelson status` every few seconds.
 * @param {import("./live.js").Scope} scope
 * @param {{namespace?: string, resource?: string, name?: string, details?: boolean}} target
 */
export const followStatus = (scope, target) => poll(scope, 5000, async () => {
  const { output } = await post("/run", { action: "status", ...target }, scope.signal);
  if (!output && target.name) throw new Failure(404, `${target.name} does not exist any more, or you may not read it`);
  if (!output) throw new Failure(424, "keelson status has failed: run it in a terminal to see why");
  return JSON.parse(output);
});

/** @type {(object: Json) => string} */
export const objectKey = ({ kind, namespace, name }) => [kind, namespace, name].join("/");

/** @type {(finding: Json) => string} */
export function problemHref({ object, reason, affects }) {
  if (object.kind === "ManifestSet") return href("sync");
  // A missing object is found through one that needs it.
  const { kind, namespace, name } = (reason === "NotFound" && affects[0]) || object;
  return href("problem", { kind, in: namespace, name, cause: objectKey(object), gone: kind === "Host" || reason === "DeletedInUse" ? "yes" : "" });
}

/** @type {(object: Json, tab?: string) => import("./dom.js").Child} */
function link({ kind, namespace, name }, tab = "") {
  const known = [...session.kinds.values()].find((one) => one.kind === kind);
  return known ? h("a", { href: objectHref(known.id, namespace, name, tab) }, name) : name;
}

/** @param {Json} finding */
function picture(finding) {
  const isMissing = finding.reason === "NotFound";
  return h("ol.path", { "aria-label": "Path" }, list(finding, "path").map((object, index, path) => {
    const isCause = index === path.length - 1;
    return h(isCause ? "li.broken" : "li", null, h("div", null,
      h("span.aside", null, object.kind),
      h("strong", null, isCause && isMissing ? object.name : link(object)),
      isCause && badge("bad", finding.reason)));
  }));
}

/** @param {Json} change */
function changeDetails(change) {
  if (!change) return empty("No change is known", "History has no change on this path in the day before the problem.");
  /** @param {Json} value */
  const text = (value) => (value === undefined ? "nothing" : h("span.wraps", null, code(JSON.stringify(value))));
  return h("div", null,
    h("div", null, [change, ...list(change, "others")].map((one, index) => h("div", null,
      facts([["Object", `${one.object.kind} ${one.object.name} was ${one.action}`], ["User", one.user], ["Program", one.manager], ["Time", one.time], ["Commit", one.commit]]),
      one.fields.length > 0 && table(index ? `Changes of ${one.object.kind} ${one.object.name}` : "Changed fields", ["Field", "Before", "After"],
        list(one, "fields").map(({ path, before, after }) => ({ key: path, cells: [h("span.wraps", null, path), text(before), text(after)] })))))),
    change.undo && h("p.note", null, "To take it back, run ", code(change.undo)),
    list(change, "notes").map((note) => h("p.note", null, String(note))),
    change.undo && undoButton(change.undo));
}

/** @type {(namespace: string) => Collection<Json>[]} none if the cluster keeps no Problems */
export const recordedProblems = (namespace) => (session.kinds.has(PROBLEMS) ? [new Collection(PROBLEMS, namespace, (problem) => problem)] : []);

/** @type {(problems: Collection<Json> | undefined, isWanted?: (object: Json) => boolean) => import("./dom.js").Child} */
export function timeline(problems, isWanted = () => true) {
  if (!problems) return null;
  const rows = problems.all.filter(({ status }) => status && status.object && isWanted(status.object))
    .sort((left, right) => compare(right.status.startTime, left.status.startTime)).slice(0, TIMELINE_MAX)
    .map(({ metadata, status }) => ({
      key: metadata.uid,
      cells: [
        h("a", { href: objectHref(PROBLEMS, metadata.namespace, metadata.name) }, clock(status.startTime)), status.endTime ? clock(status.endTime) : "open",
        badge(status.endTime || status.severity === "Note" ? "idle" : status.severity === "Outage" ? "bad" : "warn", status.severity),
        h("span.wraps", null, prose([status.message, status.cause].filter(Boolean).join(": "))), h("span.wraps", null, list(status, "log").slice(-1)),
      ],
    }));
  return card("Timeline", pending(problems, "past problems") ||
    (rows.length ? h("div.stacked", null, table("Timeline of problems", ["Start", "End", "Severity", "Problem", "Last log line"], rows)) : empty("Nothing is recorded", "Problems are kept for seven days.")));
}

/** @param {Json} finding */
export const details = (finding) => h("div", { "data-key": finding.reason },
  card("Cause", picture(finding), h("p.reason", null, prose(finding.message)),
    h("ul.problems", null, [...list(finding, "outages"), ...list(finding, "evidence")].map((line) => h("li", null, prose(line)))),
    h("p.note", null, "Next, run ", code(finding.nextCommand)), silenceButton(finding.object)),
  h("div", null,
    card("Changed before", changeDetails(finding.change)),
    finding.pods.length > 0 && card("Pods",
      h("ul.problems", null, list(finding, "pods").slice(0, PODS_MAX).map((pod) => h("li", null, link(pod, finding.log.length ? "logs" : "events")))),
      finding.log.length > 0 && h("pre.code", { tabindex: 0, role: "region", "aria-label": "Last log lines" }, finding.log.join("\n")))));

/** @type {import("./live.js").View} */
export function problemView(scope) {
  const { kind = "", name, in: namespace, cause, gone } = scope.params;
  const status = followStatus(scope, kind === "Namespace" ? { namespace: name } : gone ? { namespace, details: true } : { resource: kind, name, namespace });
  return () => [
    heading(`Problem of ${kind.toLowerCase()}/${name}`, h("span.aside", null, namespace)),
    loaded(status, "the diagnosis", (value) => {
      const findings = list(value, "findings").filter((one) => objectKey(one.object) === cause);
      return findings.length ? h("div", null, findings.map(details)) : empty("This problem is gone", "The overview has the others.");
    }),
  ];
}
