// Served models: the list of deployments, and one with its traffic, versions and lineage.

import { HISTORY, href, objectHref, pathOf, read, session } from "./api.js";
import { h } from "./dom.js";
import { age, annotation, compare, decimal, get, list } from "./format.js";
import { workloadHealth } from "./health.js";
import { Collection, follow } from "./live.js";
import { eventTable, eventsOf, oneObject } from "./object.js";
import { badge, card, code, empty, heading, pending, table } from "./parts.js";
import { plot, swatch } from "./plot.js";
import { replica, requestBox } from "./request.js";
import { DEPLOYMENTS, rolloutBadge, rolloutCard } from "./rollout.js";
import { Traffic, WINDOW_MS } from "./traffic.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {import("./traffic.js").Reading} Reading */

const MODELS = "models.models.keelson.dev";
const SAMPLE_MS = 2000;
const PAST_SAMPLE_MS = 5000;
const LEASES = "leases.coordination.k8s.io";
/** @type {[keyof Reading, string, string, number][]} each with its title, its unit and the lowest top of its axis */
const MEASURES = [
  ["share", "Share", "%", 100], ["rate", "Requests", "per s", 1], ["errors", "Errors", "%", 10], ["p95", "Latency, p95", "ms", 1],
  ["tokens", "Tokens", "per s", 1], ["firstToken", "First token, p95", "ms", 1],
];

/** @param {Json} model */
const modelName = (model) => model.spec.modelName || model.metadata.name;

/** @param {Json} source a `spec.model`; a URI loses its credentials and its query */
const sourceText = ({ name, version, alias, uri = "" }) =>
  (name ? name + (version ? `:${version}` : alias ? `@${alias}` : "") : uri.replace(/\/\/[^/]*@/, "//").replace(/\?.*/, "").slice(0, 60));

/** @param {Json} deployment its rollout has a badge of its own */
function readiness(deployment) {
  const { tone, state } = workloadHealth("ModelDeployment", deployment);
  return badge(tone, state);
}

/** @type {(models: Json[], all: Json[], showsNamespace: boolean) => Element} */
function versionTable(models, all, showsNamespace) {
  const sorted = models.sort((left, right) => compare(modelName(left), modelName(right)) || right.spec.version.localeCompare(left.spec.version, "en", { numeric: true }));
  return table("Versions", ["Version", "Format", "Phase", "Metrics", "Lineage", "Age"], sorted.map((model) => {
    const { metadata: { namespace, name, uid, creationTimestamp }, spec: { version, format, aliases = [], metrics = {}, lineage = {} } } = model;
    const phase = get(model, "status.phase") || "Pending";
    const parents = list(lineage, "parents").map((parent) => {
      const isKnown = all.some(({ metadata }) => metadata.namespace === namespace && metadata.name === parent);
      return h("span", null, "from ", isKnown ? h("a", { href: objectHref(MODELS, namespace, parent) }, parent) : parent);
    });
    const origins = [...list(lineage, "datasets").map((data) => `data ${data}`), lineage.sourceURI && `code ${lineage.sourceURI}`, lineage.commit && `commit ${lineage.commit.slice(0, 12)}`,
      lineage.runID && `run ${lineage.runID}`, lineage.createdBy && `by ${lineage.createdBy}`].filter(Boolean).map((text) => h("span", null, text));
    return {
      key: uid,
      cells: [
        [h("a", { href: objectHref(MODELS, namespace, name) }, `${modelName(model)}:${version}`), " ",
          ...aliases.map((/** @type {string} */ alias) => h("span.chip", null, `@${alias}`)), showsNamespace && h("span.aside", null, ` in ${namespace}`)],
        format.name, badge(phase === "Ready" ? "good" : phase === "Failed" ? "bad" : "idle", phase),
        Object.entries(metrics).map((pair) => h("span.chip", null, pair.join(" "))), h("span.lineage", null, parents, origins), age(creationTimestamp),
      ],
    };
  }));
}

/** @type {import("./live.js").View} */
export function modelsView(scope) {
  const [deployments, models] = [DEPLOYMENTS, MODELS].map((kind) => new Collection(kind, scope.namespace, (object) => object));
  follow(scope, [deployments, models]);
  const deploymentTable = () => table("Model deployments", ["Name", "Model", "Replicas", "Rollout", "Traffic", "URL"], deployments.all.map((deployment) => {
    const { namespace, name, uid } = deployment.metadata;
    return {
      key: uid,
      cells: [
        [h("a", { href: href("model", { in: namespace, name }) }, name), !scope.namespace && h("span.aside", null, ` in ${namespace}`)],
        sourceText(deployment.spec.model), readiness(deployment), rolloutBadge(deployment),
        list(deployment, "status.traffic").map(({ percent }) => `${percent}%`).join(" / "), get(deployment, "status.url"),
      ],
    };
  }));
  return () => [
    heading("Models"),
    card("Deployments", pending(deployments, "model deployments") || (deployments.items.size ? deploymentTable() :
      empty("No model is served here", "Choose another namespace, or serve one with ", code("keelson model serve FILE"), "."))),
    card("Versions and lineage", pending(models, "models") || (models.items.size ? versionTable(models.all, models.all, !scope.namespace) :
      empty("No registered versions", "Apply a Model to record a version with its metrics and lineage."))),
  ];
}

/** @type {(traffic: Traffic, revisions: Json[]) => Element} */
function trafficCard(traffic, revisions) {
  const measures = MEASURES.slice(0, traffic.hasTokens ? 6 : 4);
  const latest = get(traffic.samples[traffic.samples.length - 1], "readings") || new Map();
  /** @param {keyof Reading} measure */
  const series = (measure) => revisions.filter(({ metadata }) => traffic.samples.some(({ readings }) => get(readings.get(metadata.name), "share") || get(readings.get(metadata.name), "rate")))
    .map(({ metadata: { name }, revision }) => ({ name, colour: revision - 1, points: traffic.samples.map(({ time, readings }) => ({ time, value: get(readings.get(name), measure) })) }));
  return card("Traffic",
    h(traffic.hasTokens ? "div.plots.six" : "div.plots", null, measures.map(([measure, title, unit, least]) => plot(title, unit, series(measure), least))),
    table("Revisions", ["Revision", "Model", "Outcome", ...measures.map(([, title]) => title), "Age"], revisions.map((entry) => {
      const { name, creationTimestamp } = entry.metadata;
      const outcome = annotation(entry, "models.keelson.dev/outcome");
      return {
        key: name,
        cells: [
          [swatch(entry.revision - 1), name], sourceText(get(entry, "data.spec.model") || {}),
          outcome === "RolledBack" ? badge("bad", "Rolled back") : outcome ? badge("good", outcome) : badge("idle", "Undecided"),
          ...measures.map(([measure, , unit]) => [get(latest.get(name), measure)].map((value) => (value === undefined ? "–" : decimal(value) + (unit === "ms" ? " ms" : unit === "%" ? "%" : "/s")))),
          age(creationTimestamp),
        ],
      };
    })));
}

/**
 * Fills the plots from the cluster's history of the deployment and its Leases, backwards, as far as that reaches.
 * @type {(scope: import("./live.js").Scope, traffic: Traffic, namespace: string, name: string) => Promise<void>}
 */
async function loadPast(scope, traffic, namespace, name) {
  /** @param {number} time */
  async function stateAt(time) {
    const at = new Date(time).toISOString();
    const [deployment, { items }] = await Promise.all([
      read(HISTORY + pathOf(DEPLOYMENTS, namespace, name), { at }, scope.signal).catch(() => undefined),
      read(HISTORY + pathOf(LEASES, namespace), { at, labelSelector: "models.keelson.dev/deployment" }, scope.signal),
    ]);
    return { time, deployment, leases: items.filter((/** @type {Json} */ lease) => get(lease, "metadata.ownerReferences.0.name") === name) };
  }
  const now = Date.now();
  for (let later = await stateAt(now); later.deployment && now - later.time < WINDOW_MS;) {
    const earlier = await stateAt(later.time - PAST_SAMPLE_MS);
    traffic.prepend(earlier, later, new Map(list(later.deployment, "status.traffic").map(({ revisionName, percent }) => [revisionName, percent])));
    scope.redraw();
    later = earlier;
  }
}

/** @type {import("./live.js").View} */
export function modelView(scope) {
  const { in: namespace = "", name = "" } = scope.params;
  const traffic = new Traffic();
  /** @type {Map<string, Json>} the last report on a rollout, by Lease; a gateway drops it when the rollout ends */
  const trials = new Map();
  const own = { query: { labelSelector: `models.keelson.dev/deployment=${name}` } };
  const [deployments, events] = [oneObject(DEPLOYMENTS, namespace, name), eventsOf(DEPLOYMENTS, namespace, name)];
  const history = new Collection("controllerrevisions.apps", namespace, (object) => object, own);
  const pods = new Collection("pods", namespace, replica, own);
  const models = new Collection(MODELS, namespace, (object) => object);
  // A Lease is labelled with its Service's name, which need not be the deployment's.
  const leases = new Collection(LEASES, namespace, (lease) => {
    const trial = get(lease, "metadata.ownerReferences.0.name") === name && traffic.note(lease).trial;
    if (trial) trials.set(lease.metadata.name, trial);
  }, { query: { labelSelector: "models.keelson.dev/deployment" } });
  follow(scope, [deployments, events, history, pods, models, leases]);
  // Where the history ends, the plots begin.
  loadPast(scope, traffic, namespace, name).catch(() => {});
  const revisions = () => history.all.sort((left, right) => right.revision - left.revision);
  const timer = setInterval(() => {
    if (scope.losses.size || document.hidden) return traffic.pause();
    const shares = list(deployments.all[0], "status.traffic");
    traffic.sample(new Map(revisions().map(({ metadata }) => [metadata.name, get(shares.find(({ revisionName }) => revisionName === metadata.name), "percent") || 0])));
  }, SAMPLE_MS);
  scope.signal.addEventListener("abort", () => clearInterval(timer));
  const box = requestBox(scope, namespace);

  /** @param {Json} deployment */
  function content(deployment) {
    const source = deployment.spec.model;
    const versions = models.all.filter((model) => modelName(model) === source.name);
    const format = get(source, "format.name") || get(versions[0], "spec.format.name") || "";
    return h("div", null,
      rolloutCard(deployment, [...trials.values()].filter(({ id }) => String(id).startsWith(get(deployment, "status.rollout.id") || "-")), history.items.size > 1),
      leases.error || history.error ? card("Traffic", pending(leases.error ? leases : history, "traffic")) : trafficCard(traffic, revisions()),
      versions.length > 0 && card("Versions and lineage", versionTable(versions, models.all, false)),
      h("div.columns", null, !session.isReadOnly && box(deployment, pods.all, source.name || name, format), card("Events", eventTable(events))));
  }

  return () => {
    const [deployment] = deployments.all;
    return [
      heading([h("a.kind", { href: href("models") }, "Models"), h("span.kind", null, " / "), name],
        deployment && h("div.buttons", null, readiness(deployment), rolloutBadge(deployment),
          h("span.aside", null, get(deployment, "status.url")), h("a.button", { href: objectHref(DEPLOYMENTS, namespace, name) }, "YAML"))),
      pending(deployments, name) || (deployment ? content(deployment) : empty("This model deployment does not exist", "Choose one under ", h("a", { href: href("models") }, "Models"), ".")),
    ];
  };
}
