// The state of a workload or a pod in a word. What is wrong, and why, comes from `keelson status`.

import { condition, get, list } from "./format.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{tone: import("./parts.js").Tone, state: string}} Health */

/** @type {(pod: Json) => Health} */
export function podHealth(pod) {
  const status = pod.status || {};
  if (pod.metadata.deletionTimestamp) return { tone: "idle", state: "Terminating" };
  if (status.phase === "Succeeded") return { tone: "idle", state: "Completed" };
  if (status.phase === "Failed") return { tone: "warn", state: status.reason || "Failed" };
  if (condition(pod, "Ready").status === "True") return { tone: "good", state: "Ready" };
  const waiting = [...list(status, "initContainerStatuses"), ...list(status, "containerStatuses")].map((one) => get(one, "state.waiting.reason")).find(Boolean);
  return { tone: "warn", state: waiting || (status.phase === "Running" ? "Not ready" : "Pending") };
}

/** @type {(kind: string, object: Json) => Health} */
export function workloadHealth(kind, object) {
  const { spec, status = {} } = object;
  if (kind === "CronJob") return { tone: "idle", state: spec.suspend ? "Suspended" : spec.schedule };
  if (kind === "Job") {
    return { tone: status.active ? "info" : "idle", state: `${status.succeeded || 0}/${spec.completions || 1} done` };
  }
  const wanted = kind === "DaemonSet" ? [status.desiredNumberScheduled] : [get(status, "scaling.desiredReplicas"), spec.replicas, 1];
  const desired = wanted.find((count) => count !== undefined) || 0;
  const ready = (kind === "DaemonSet" ? status.numberReady : status.readyReplicas) || 0;
  const isRolling = kind === "Deployment" && (status.updatedReplicas || 0) < status.replicas;
  return { tone: ready < desired || isRolling ? "warn" : desired ? "good" : "idle", state: `${ready}/${desired} ready${isRolling ? ", rolling out" : ""}` };
}
