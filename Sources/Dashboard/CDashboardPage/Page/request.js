// A box that sends one request through a model's gateway and shows the response as it streams in.

import { asFailure, readText, send } from "./api.js";
import { byID, h } from "./dom.js";
import { annotation, condition, get } from "./format.js";
import { card, field, select } from "./parts.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {{revision: string, isReady: boolean}} Replica */

const CHARACTERS_MAX = 1 << 20;
const LANGUAGE_FORMATS = /gguf|huggingface|safetensors|vllm|llm/i;

/** @type {(pod: Json) => Replica} */
export const replica = (pod) => ({ revision: pod.metadata.labels["models.keelson.dev/revision"], isReady: condition(pod, "Ready").status === "True" && !pod.metadata.deletionTimestamp });

/** @type {(deployment: Json, model: string, format: string) => [string, string]} a path and a body to begin with */
function example(deployment, model, format) {
  if (LANGUAGE_FORMATS.test(format)) return ["/v1/chat/completions", JSON.stringify({ model, stream: true, messages: [{ role: "user", content: "Hello" }] })];
  try {
    const { path, body } = JSON.parse(annotation(deployment, "models.keelson.dev/example") || "");
    return [String(path), String(body)];
  } catch (error) {
    // Only `keelson model serve` leaves one.
  }
  // MLServer has MLflow's route too.
  return format === "mlflow" ? ["/invocations", JSON.stringify({ inputs: [[1.4, 0.2]] })] :
    [`/v2/models/${model}/infer`, JSON.stringify({ inputs: [{ name: "input", shape: [1, 2], datatype: "FP64", data: [1.4, 0.2] }] })];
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

  /** @param {Json} deployment */
  async function ask(deployment) {
    if (running) return running.abort();
    const service = String(get(deployment, "status.url")).replace("http://", "").split(".")[0];
    const [start, controller] = [Date.now(), new AbortController()];
    [running, state] = [controller, { label: "Waiting for the response…", text: "" }];
    scope.redraw();
    let [text, status] = ["", ""];
    try {
      const body = { namespace, service, revision: value("revision"), key: get(deployment, "status.apiKeys") ? value("key") : "", method: value("method"), path: value("path"), body: value("body") };
      await readText(await send("/request", { body, signal: controller.signal }), (piece) => {
        text += piece;
        status = `HTTP ${parseInt(text, 10)} from ${body.revision || service}`;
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

  return (/** @type {Json} */ deployment, /** @type {Replica[]} */ all, /** @type {string} */ model, /** @type {string} */ format) => {
    const replicas = all.filter(({ isReady }) => isReady);
    const [path, body] = example(deployment, model, format);
    const [revisions, spelled] = [[...new Set(replicas.map(({ revision }) => revision))], completion(state.text)];
    return card("Try a request",
      h("form", { onsubmit: (event) => (event.preventDefault(), ask(deployment)) },
        h("div.toolbar", null,
          field("Revision", select("revision", ["", ...revisions].map((name) => [name, name || "Any"]), "", () => {})),
          field("Method", select("method", [["POST", "POST"], ["GET", "GET"]], "", () => {})),
          field("Path", h("input", { id: "path", value: path, size: 30, required: true })),
          get(deployment, "status.apiKeys") && field("API key", h("input", { id: "key", type: "password", autocomplete: "off" }))),
        field("Body", h("textarea", { id: "body", rows: 3, spellcheck: "false" }, body)),
        h("div.toolbar", null, h("button.primary", null, running ? "Stop" : "Send"), h("span.aside", { role: "status" }, state.label))),
      spelled && h("p.completion", null, spelled),
      state.text && h("pre.code.response", { tabindex: 0, role: "region", "aria-label": "Response" }, state.text),
      h("p.note", null, "It passes the API server and its node's gateway. A request for a chosen revision is not judged."));
  };
}
