// Changes to the cluster. Each is a keelson command, which is shown before it runs.

import { asFailure, post, session } from "./api.js";
import { byID, h, updateChildren } from "./dom.js";

/** @typedef {{action: string, resource?: string, namespace?: string, name?: string, objects?: string, at?: string, replicas?: string}} Action */

/** Counts the dialogs, so that a late response does not draw into the next one. */
let opened = 0;

/** @type {(title: string, effect: string, actions: Action[]) => Promise<void>} runs them in turn, until one fails */
async function confirm(title, effect, actions) {
  const dialog = /** @type {HTMLDialogElement} */ (byID("dialog"));
  const own = ++opened;
  let state = { phase: "preparing", command: "", label: "", output: "" };

  /** @param {Partial<typeof state>} changes */
  function draw(changes) {
    state = { ...state, ...changes };
    if (own !== opened) return;
    const isOver = ["done", "failed"].includes(state.phase);
    updateChildren(dialog, h("div", null,
      h("h2", { id: "dialog-title" }, title),
      h("p", null, effect),
      h("h3", null, "Command"),
      h("pre.code.command", null, state.command),
      h("h3", { role: "status" }, state.label),
      state.output && h("pre.code", { tabindex: 0, role: "region", "aria-label": "Output" }, state.output),
      h("div.buttons", null,
        h("button", { id: "dismiss", autofocus: true, onclick: () => dialog.close() }, isOver || state.phase === "running" ? "Close" : "Cancel"),
        !isOver && h("button.primary", { disabled: state.phase !== "asking", onclick: run }, "Confirm"))));
  }

  async function run() {
    byID("dismiss").focus();
    draw({ phase: "running", label: "Running…" });
    try {
      let [output, exitCode] = ["", 0];
      for (const action of actions) {
        const result = await post("/run", action);
        [output, exitCode] = [output + result.output, result.exitCode];
        if (exitCode) break;
      }
      draw({ phase: exitCode ? "failed" : "done", label: exitCode ? "It failed" : "Done", output });
    } catch (error) {
      draw({ phase: "failed", label: "Its outcome is unknown", output: asFailure(error).message });
    }
  }

  draw({});
  dialog.showModal();
  try {
    const command = (await Promise.all(actions.map((one) => post("/command", one)))).map((one) => one.command).join(" && ");
    const action = actions.find((one) => ["restore", "revert"].includes(one.action));
    if (!action) return draw({ phase: "asking", command });
    draw({ command, label: "Preparing the preview…" });
    const { output, exitCode } = await post("/run", { ...action, dryRun: true });
    // A preview with errors may still have objects that can be restored.
    draw({ phase: exitCode && !/^would /m.test(output) ? "failed" : "asking", label: "Preview", output });
  } catch (error) {
    draw({ phase: "failed", label: "It cannot run", output: asFailure(error).message });
  }
}

/**
 * A button that asks before it acts; nothing with --read-only.
 * @param {string} text
 * @param {string} effect
 * @param {...Action} actions
 */
export const actionButton = (text, effect, ...actions) => !session.isReadOnly && h("button", { onclick: () => confirm(text, effect, actions) }, text + "…");

/** @type {(text: string, target: {resource?: string, namespace?: string, name?: string}, at: string) => import("./dom.js").Child} */
export const restoreButton = (text, { resource, namespace, name }, at) =>
  actionButton(text, `Writes ${name || (resource ? `the ${resource} of ${namespace}` : `the objects of ${namespace}`)} back as of ${at}, with your permissions. Nothing is deleted.`,
    { action: "restore", resource, namespace, name, at });

/** @type {(resource: string, workload: import("./format.js").Json) => import("./dom.js").Child} */
export function workloadButtons(resource, { metadata: { namespace, name }, spec }) {
  if (session.isReadOnly || !["deployments.apps", "statefulsets.apps", "daemonsets.apps"].includes(resource)) return null;
  const target = { resource, namespace, name };
  const scale = () => {
    const replicas = /** @type {HTMLInputElement} */ (byID("replicas")).value;
    return confirm("Scale", `Runs ${replicas} replicas of ${name}, with your permissions.`, [{ action: "scale", ...target, replicas }]);
  };
  return h("div.buttons.count", null,
    resource !== "daemonsets.apps" && [h("input", { id: "replicas", type: "number", min: 0, value: spec.replicas, "aria-label": "Replicas" }), h("button", { onclick: scale }, "Scale…")],
    actionButton("Restart", `Replaces the pods of ${name} one after another, with your permissions.`, { action: "restart", ...target }));
}

/** @type {(object: import("./format.js").Json) => import("./dom.js").Child} */
export const silenceButton = ({ kind, namespace, name }) =>
  actionButton("Silence", `Sends no message about the problems of ${name} for an hour, with your permissions.`, { action: "silence", resource: kind.toLowerCase(), namespace, name });

/** @type {(line: string) => import("./dom.js").Child} nothing for an undo line that deletes or patches, which the page may not do */
export function undoButton(line) {
  const actions = line.split(" && ").map((command) => {
    const [, objects, namespace, at] = /^keelson restore ([\w./ -]+) -n ([\w-]+) --to (r\d+)/.exec(command) || [];
    const [, resource, name, home] = /^keelson rollout restart (\w+)\/([\w.-]+) -n ([\w-]+)/.exec(command) || [];
    const [, set] = /^keelson sync suspend ([\w.-]+)/.exec(command) || [];
    return at ? { action: "revert", objects, namespace, at } : name ? { action: "restart", resource, name, namespace: home } : { action: set ? "suspend" : "", name: set };
  });
  return actions.every((one) => one.action) && actionButton("Undo", "Takes the changed objects back to their last good state, with your permissions.", ...actions);
}
