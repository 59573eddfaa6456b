// Whether a workload or a pod is as desired, and why not.

import { condition, get, list } from "./format.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{tone: import("./parts.js").Tone, state: string, reason: string}} Health */

/** @type {(...parts: (string | undefined | false)[]) => string} */
const joined = (...parts) => parts.filter(Boolean).join(": ");

/** @type {(pod: Json) => Health} */
export function podHealth(pod) {
  const status = pod.status || {};
  const containers = [...list(status, "initContainerStatuses"), ...list(status, "containerStatuses")];
  if (pod.metadata.deletionTimestamp) return { tone: "idle", state: "Terminating", reason: "" };
  if (status.phase === "Succeeded") return { tone: "idle", state: "Completed", reason: "" };
  if (condition(pod, "Ready").status === "True") return { tone: "good", state: "Ready", reason: "" };
  const ended = containers.find((one) => get(one, "state.terminated.exitCode"));
  const exit = ended && `container ${ended.name} ended with exit code ${ended.state.terminated.exitCode}`;
  if (status.phase === "Failed" || ended) {
    return { tone: "bad", state: status.reason || get(ended, "state.terminated.reason") || "Failed", reason: joined(status.message, exit) };
  }
  const scheduled = condition(pod, "PodScheduled");
  if (scheduled.status === "False") return { tone: "bad", state: scheduled.reason || "Unschedulable", reason: scheduled.message || "" };
  const waiting = containers.find((one) => get(one, "state.waiting.reason"));
  if (waiting) {
    const { reason, message } = waiting.state.waiting;
    const last = get(waiting, "lastState.terminated.exitCode");
    const tone = ["ContainerCreating", "PodInitializing", "FetchingModel"].includes(reason) ? "warn" : "bad";
    return { tone, state: reason, reason: [message, last !== undefined && `last exit code ${last}`].filter(Boolean).join("; ") };
  }
  const unready = list(status, "containerStatuses").find((one) => !one.ready);
  if (!unready) return { tone: "warn", state: status.phase === "Running" ? "Not ready" : status.phase || "Pending", reason: condition(pod, "Ready").message || "" };
  return { tone: "warn", state: "Not ready", reason: `container ${unready.name} runs, but has not passed its ${unready.started === false ? "startup" : "readiness"} probe` };
}

/** @type {(kind: string, object: Json) => Health} */
export function workloadHealth(kind, object) {
  const { spec, status = {} } = object;
  if (kind === "CronJob") return { tone: "idle", state: spec.suspend ? "Suspended" : spec.schedule, reason: "" };
  if (kind === "Job") {
    const failure = condition(object, "Failed");
    const state = `${status.succeeded || 0}/${spec.completions || 1} done`;
    if (failure.status === "True") return { tone: "bad", state, reason: joined(failure.reason, failure.message) };
    return { tone: condition(object, "Complete").status === "True" ? "idle" : "info", state, reason: "" };
  }
  const wanted = kind === "DaemonSet" ? [status.desiredNumberScheduled] : [get(status, "scaling.desiredReplicas"), spec.replicas, 1];
  const desired = wanted.find((count) => count !== undefined) || 0;
  const ready = (kind === "DaemonSet" ? status.numberReady : status.readyReplicas) || 0;
  const [refused, progress] = [condition(object, "ReplicaFailure"), condition(object, "Progressing")];
  const reason = (refused.status === "True" && refused.message) || (progress.status === "False" && progress.message) || get(status, "modelStatus.lastFailureInfo.message") || "";
  const tone = ready < desired ? (ready ? "warn" : "bad") : reason ? "warn" : desired ? "good" : "idle";
  return { tone, state: `${ready}/${desired} ready`, reason };
}
