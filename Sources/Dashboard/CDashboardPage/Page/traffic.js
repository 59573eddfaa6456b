// Rates and latencies of a model's revisions, from the counters that each node's gateway reports in a Lease.

import { annotation, get, list } from "./format.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{requests: number, errors: number, tokens: number, buckets: number[], firstToken: number[]}} Counts */
/** @typedef {{share: number, rate?: number, errors?: number, p95?: number, tokens?: number, firstToken?: number}} Reading */

export const WINDOW_MS = 300000;
/** A busy gateway reports every two seconds, and an idle one not at all. */
const STALE_MS = 6000;
/** `RequestCounts.boundsMicroseconds`, in milliseconds. */
const BOUNDS = [...[1, 10, 100, 1000, 10000].flatMap((decade) => [1, 1.5, 2, 3, 5, 7].map((step) => step * decade)), 100000, 300000];

/** @type {(left: number[], right: number[], factor?: number) => number[]} */
export const added = (left, right, factor = 1) => [...BOUNDS, 0].map((_, index) => (left[index] || 0) + factor * (right[index] || 0));

/**
 * The 95th percentile in milliseconds, interpolated within its bucket.
 * @param {number[]} buckets
 */
export function p95(buckets) {
  let rank = 0.95 * buckets.reduce((sum, count) => sum + count, 0);
  if (rank <= 0) return undefined;
  for (const [index, bound] of BOUNDS.entries()) {
    const [lower, count] = [BOUNDS[index - 1] || 0, buckets[index] || 0];
    if (count > 0 && rank <= count) return lower + ((bound - lower) * rank) / count;
    rank -= count;
  }
  return BOUNDS[BOUNDS.length - 1];
}

/** @type {(left: Counts, right: Counts, factor: number) => Counts} */
const combined = (left, right, factor) => ({
  requests: left.requests + factor * right.requests,
  errors: left.errors + factor * right.errors,
  tokens: left.tokens + factor * right.tokens,
  buckets: added(left.buckets, right.buckets, factor),
  firstToken: added(left.firstToken, right.firstToken, factor),
});

/** @type {(report: Json, revision: string) => Counts} */
function counts(report, revision) {
  const [own, usage] = ["revisions", "usage.revisions"].map((path) => (get(report, path) || {})[revision] || {});
  // `usage.counts` is requests, prompt tokens, completion tokens and limited requests.
  return { requests: own.requests || 0, errors: own.errors || 0, tokens: get(usage, "counts.2") || 0, buckets: list(own, "buckets"), firstToken: list(usage, "firstToken.buckets") };
}

/** @typedef {{report: Json, time: number}} Arrival */

/** @type {(lease: Json) => Json} */
function reportOf(lease) {
  try {
    return JSON.parse(annotation(lease, "models.keelson.dev/report") || "") || {};
  } catch (error) {
    // Any user of the namespace can write a Lease with this label.
    return {};
  }
}

/** @type {(revision: string, share: number, spans: {from: Json, to: Json, milliseconds: number}[]) => Reading} */
function reading(revision, share, spans) {
  let rates = counts({}, revision);
  for (const { from, to, milliseconds } of spans) {
    const change = combined(counts(to, revision), counts(from, revision), -1);
    // A gateway that has restarted counts from zero.
    if (change.requests >= 0) rates = combined(rates, change, 1000 / milliseconds);
  }
  const errors = rates.requests ? (100 * rates.errors) / rates.requests : undefined;
  return { share, rate: rates.requests, errors, p95: p95(rates.buckets), tokens: rates.tokens, firstToken: p95(rates.firstToken) };
}

export class Traffic {
  constructor() {
    /** @type {Map<string, {latest: Arrival, from?: Arrival, to: Arrival}>} by Lease; a rate is taken between `from` and `to` */
    this.nodes = new Map();
    /** @type {{time: number, readings: Map<string, Reading>}[]} */
    this.samples = [];
    this.hasTokens = false;
    this.start = Date.now();
  }

  /**
   * Takes a Lease as it arrives.
   * @param {Json} lease
   * @returns {Json} its report
   */
  note(lease) {
    const report = reportOf(lease);
    const latest = { report, time: Date.now() };
    const node = this.nodes.get(lease.metadata.name);
    // The first report was listed, so it is as old as the Lease says.
    const first = { report, time: Math.min(latest.time, Date.parse(get(lease, "spec.renewTime")) || latest.time) };
    this.nodes.set(lease.metadata.name, node ? { ...node, latest } : { latest: first, to: first });
    this.hasTokens = this.hasTokens || Boolean(get(report, "usage.revisions"));
    return report;
  }

  /** @param {Map<string, number>} shares in percent, by revision */
  sample(shares) {
    const time = Date.now();
    // Every request falls into one interval, however the reports are spaced.
    for (const node of this.nodes.values()) if (node.latest.time - node.to.time >= 1000) [node.from, node.to] = [node.to, node.latest];
    const fresh = [...this.nodes.values()].filter((node) => node.from && time - node.to.time < STALE_MS);
    const isKnown = fresh.length > 0 || time - this.start > STALE_MS;
    /** @type {Map<string, Reading>} */
    const readings = new Map();
    const spans = fresh.map(({ to, from = to }) => ({ from: from.report, to: to.report, milliseconds: Math.min(STALE_MS, to.time - from.time) }));
    for (const [revision, share] of shares) readings.set(revision, isKnown ? reading(revision, share, spans) : { share });
    this.samples = [...this.samples.filter((one) => time - one.time < WINDOW_MS), { time, readings }];
  }

  /**
   * Puts an interval from before the page was opened in front of the samples.
   * @param {{time: number, leases: Json[]}} from
   * @param {{time: number, leases: Json[]}} to
   * @param {Map<string, number>} shares at its end
   */
  prepend(from, to, shares) {
    const spans = to.leases.map((lease) => ({
      from: reportOf(from.leases.find(({ metadata }) => metadata.name === lease.metadata.name) || {}), to: reportOf(lease), milliseconds: to.time - from.time,
    }));
    // A revision without a share may still have had requests, as one that was rolled back meanwhile.
    const revisions = new Set([...shares.keys(), ...spans.flatMap((span) => Object.keys(get(span.to, "revisions") || {}))]);
    this.samples.unshift({ time: to.time, readings: new Map([...revisions].map((name) => [name, reading(name, shares.get(name) || 0, spans)])) });
  }

  /** Leaves a gap in the plots while reports do not arrive, so that what piles up meanwhile makes no spike. */
  pause() {
    this.nodes.clear();
    this.start = Date.now();
    this.sample(new Map());
  }
}
