// A model's rollout: its steps, the judge's evidence, and the commands that steer it.

import { actionButton } from "./actions.js";
import { h } from "./dom.js";
import { decimal, get, list, plural } from "./format.js";
import { badge, table } from "./parts.js";
import { added, p95 } from "./traffic.js";

/** @typedef {import("./format.js").Json} Json */

export const DEPLOYMENTS = "modeldeployments.models.keelson.dev";

/**
 * The stages that `status.rollout.step` counts, as `RolloutStage.all` makes them.
 * @param {Json} spec
 * @returns {[string, string][]} each a name and its condition
 */
function stages({ rollout = {}, canaryTrafficPercent: canary }) {
  /** @param {Json} step */
  const held = ({ minRequests = 20, minSeconds = 0 }) => plural(minRequests, "request") + (minSeconds ? `, ${minSeconds} s` : "");
  const { checks = [], webhook, strategy, shadow, steps = [], verifySeconds = 30 } = rollout;
  /** @type {[string, string][]} */
  const all = [];
  if (checks.length || (webhook && strategy !== "Recreate")) all.push(["Checks", checks.length ? plural(checks.length, "request") : "by the webhook"]);
  if (shadow) all.push(["Shadow", held(shadow)]);
  if (canary !== undefined) return [...all, [`${canary}%`, "until promoted"]];
  return [...all, ...steps.map((/** @type {Json} */ step) => [`${step.percent}%`, held(step)]), ["100%", `verified for ${verifySeconds} s`]];
}

/** @type {(deployment: Json) => Element} */
function steps({ spec, status: { rollout } }) {
  const present = rollout.startTime ? (rollout.step || 0) + 1 : 0;
  return h("ol.steps", { "aria-label": "Steps" }, [["Load", "until ready"], ...stages(spec)].map(([name, condition], index) => {
    const state = index < present ? "passed" : index > present ? "ahead" : rollout.phase === "RolledBack" ? "failed" : "now";
    return h(`li.${state}`, { "aria-current": state === "now" && "step" }, h("strong", null, name, h("span.aside", null, state === "ahead" ? "" : ` ${state}`)), h("span", null, condition));
  }));
}

/** @param {Json[]} trials each node's report on one rollout */
function evidence(trials) {
  const kinds = trials.flatMap((trial) => list(trial, "evidence"));
  /** @type {(items: Json[], name: string) => number} */
  const sum = (items, name) => items.reduce((total, item) => total + (item[name] || 0), 0);
  /** @param {string} side */
  const latency = (side) => [p95(trials.map((trial) => list(trial, `${side}.buckets`)).reduce((left, right) => added(left, right), []))].map((time) => (time ? `${decimal(time)} ms` : "–"));
  /** @type {(failures: number, requests: number) => string} */
  const rate = (failures, requests) => (requests ? `${failures} (${decimal((100 * failures) / requests)}%)` : "–");
  const [requests, stable] = [sum(kinds, "requests"), sum(kinds, "stableRequests")];
  /** @type {[string, string, number][]} */
  const replays = [
    ["Failures that the stable revision answered on replay", "count against it", sum(kinds, "confirmed")],
    ["Failures that the stable revision failed too", "excused", sum(kinds, "excused")],
    ["Failures waiting for their replay", "undecided", sum(kinds, "pending")],
    ["Failures of ejected replicas", "excused", sum(kinds, "forgiven")],
    ["Shadowed responses that differ", `of ${sum(trials, "compared")}`, sum(trials, "disagreements")],
  ];
  return table("Evidence", ["The judge's evidence", "New revision", "Stable revision"], [
    { key: "requests", cells: ["Requests", requests, stable] },
    { key: "failures", cells: ["Failures", rate(sum(kinds, "failures"), requests), rate(sum(kinds, "stableFailures"), stable)] },
    { key: "latency", cells: ["Latency, p95", latency("candidate"), latency("stable")] },
    ...replays.filter(([, , count]) => count).map(([name, meaning, count]) => ({ key: name, cells: [name, `${count} (${meaning})`, ""] })),
  ]);
}

/** @type {(deployment: Json) => Element} */
export function rolloutBadge({ status }) {
  const [phase, transition] = [get(status, "rollout.phase"), get(status, "modelStatus.transitionStatus")];
  if (phase === "RolledBack") return badge("bad", "Rolled back");
  if (transition === "InvalidSpec" || transition === "BlockedByFailedLoad") return badge("bad", transition === "InvalidSpec" ? "Invalid spec" : "Failed to load");
  return transition === "UpToDate" ? badge("good", "Up to date") : badge("info", phase || "Loading");
}

/**
 * @param {Json} deployment
 * @param {Json[]} trials what the nodes have reported on its present rollout
 * @param {boolean} hasEarlier whether there is a revision to go back to
 */
export function rolloutCard(deployment, trials, hasEarlier) {
  const { metadata: { namespace, name }, status = {} } = deployment;
  const { rollout, fallback } = status;
  const failure = get(status, "modelStatus.lastFailureInfo");
  const target = { resource: DEPLOYMENTS, namespace, name };
  const isUnderWay = rollout && rollout.phase !== "RolledBack";
  return h("section.card", null,
    h("div.heading", null, h("h2", null, "Rollout"), h("div.buttons", null,
      isUnderWay && actionButton("Promote", `Gives ${rollout.revision} all traffic once it is ready, without waiting for the judge.`, { action: "promote", ...target }),
      isUnderWay && actionButton("Abort", `Stops the rollout of ${rollout.revision}. ${status.latestReadyRevision} keeps serving.`, { action: "abort", ...target }),
      hasEarlier && actionButton("Undo", rollout ? `Sets the spec back to that of ${status.latestReadyRevision}.` : "Rolls out the revision that was promoted before this one.", { action: "undo", ...target }))),
    rollout && steps(deployment),
    failure && h("p.reason", null, h("strong", null, `${failure.reason}: `), failure.message),
    isUnderWay && h("p", null, `${rollout.revision} ${rollout.message || "is loading"}.`),
    trials.length > 0 && evidence(trials),
    !rollout && h("p.note", null, "No rollout is under way. A change of the model, the runtime or its resources starts one.", fallback && ` ${fallback.revision} is kept as a fallback.`));
}
