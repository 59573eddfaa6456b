// A box that sends one request to a replica and shows the response as it streams in.

import { asFailure, readText, send } from "./api.js";
import { byID, h } from "./dom.js";
import { condition, get, list } from "./format.js";
import { card, empty, field, select } from "./parts.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{name: string, revision: string, port: number, isReady: boolean}} Replica */

const CHARACTERS_MAX = 1 << 20;
const LANGUAGE_FORMATS = /gguf|huggingface|safetensors|vllm|llm/i;

/** @type {(pod: Json) => Replica} */
export function replica(pod) {
  const ports = list(pod, "spec.containers").flatMap((container) => list(container, "ports"));
  const { containerPort: port = 8080 } = ports.find(({ name }) => name === "http") || ports[0] || {};
  return { name: pod.metadata.name, revision: pod.metadata.labels["models.keelson.dev/revision"], port, isReady: condition(pod, "Ready").status === "True" && !pod.metadata.deletionTimestamp };
}

/** @param {string} text server-sent events in OpenAI's format; what they spell */
const completion = (text) => text.split("\n").filter((line) => line.startsWith("data: {")).map((line) => {
  try {
    const choice = get(JSON.parse(line.slice(6)), "choices.0");
    return get(choice, "delta.content") || get(choice, "text") || "";
  } catch (error) {
    return ""; // The rest of the line is still to come.
  }
}).join("");

/**
 * @param {import("./live.js").Scope} scope
 * @param {string} namespace
 */
export function requestBox(scope, namespace) {
  let state = { label: "", text: "" };
  /** @type {AbortController | undefined} */
  let running;
  scope.signal.addEventListener("abort", () => running && running.abort());
  /** @param {string} id */
  const value = (id) => /** @type {HTMLInputElement} */ (byID(id)).value;

  /** @param {Replica[]} replicas */
  async function ask(replicas) {
    if (running) return running.abort();
    const { name: pod, port } = replicas.find(({ revision }) => revision === value("revision")) || replicas[0];
    const [start, controller] = [Date.now(), new AbortController()];
    [running, state] = [controller, { label: "Waiting for the response…", text: "" }];
    scope.redraw();
    let [text, status] = ["", ""];
    try {
      const body = { namespace, pod, port, method: value("method"), path: value("path"), body: value("body") };
      await readText(await send("/request", { body, signal: controller.signal }), (piece) => {
        text += piece;
        status = `HTTP ${parseInt(text, 10)} from ${pod}`;
        state = { label: `${status}, streaming…`, text: text.slice(text.indexOf("\n") + 1) };
        if (text.length > CHARACTERS_MAX) controller.abort();
        scope.redraw();
      });
      state.label = `${status} in ${Date.now() - start} ms`;
    } catch (error) {
      state.label = controller.signal.aborted ? `Stopped${text.length > CHARACTERS_MAX ? " after 1 MiB" : ""}` : `The request failed: ${asFailure(error).message}`;
    }
    running = undefined;
    scope.redraw();
  }

  return (/** @type {Replica[]} */ all, /** @type {string} */ model, /** @type {string} */ format) => {
    const replicas = all.filter(({ isReady }) => isReady);
    if (!replicas.length && !state.label) return card("Try a request", empty("No replica is ready", "Wait for one. A request to the model's URL wakes a model that is scaled to zero."));
    const [path, body] = LANGUAGE_FORMATS.test(format) ?
      ["/v1/chat/completions", { model, stream: true, messages: [{ role: "user", content: "Hello" }] }] :
      [`/v2/models/${model}/infer`, { inputs: [{ name: "input", shape: [1, 2], datatype: "FP64", data: [1.4, 0.2] }] }];
    const [revisions, spelled] = [[...new Set(replicas.map(({ revision }) => revision))], completion(state.text)];
    return card("Try a request",
      h("form", { onsubmit: (event) => (event.preventDefault(), ask(replicas)) },
        h("div.toolbar", null,
          field("Revision", select("revision", revisions.map((name) => [name, name]), "", () => {})),
          field("Method", select("method", [["POST", "POST"], ["GET", "GET"]], "", () => {})),
          field("Path", h("input", { id: "path", value: path, size: 30, required: true }))),
        field("Body", h("textarea", { id: "body", rows: 3, spellcheck: "false" }, JSON.stringify(body))),
        h("div.toolbar", null, h("button.primary", { disabled: !running && !replicas.length }, running ? "Stop" : "Send"), h("span.aside", { role: "status" }, state.label))),
      spelled && h("p.completion", null, spelled),
      state.text && h("pre.code.response", { tabindex: 0, role: "region", "aria-label": "Response" }, state.text),
      h("p.note", null, "It goes straight to a replica through the API server, so the gateway neither counts nor judges it."));
  };
}
