// Objects as YAML, and the difference between two.

import { h } from "./dom.js";

/** @typedef {import("./format.js").Json} Json */

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
const CONTEXT_LINES = 3;
/** Above this many pairs of lines, a diff replaces the whole part that differs. */
const PAIRS_MAX = 4e6;

/** @param {Json} value */
function scalar(value) {
  const isPlain = typeof value === "string" && /^[A-Za-z_/][\w./@=+,:() -]*$/.test(value) && !/: |[ :]$|^(y|n|yes|no|on|off|true|false|null)$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}

/** @type {(value: Json) => string[]} */
function lines(value) {
  if (typeof value === "string" && /^\S[^\r]*\n/.test(value) && !/\n\n$|[^\n\t -\uffff]/.test(value)) {
    return [value.endsWith("\n") ? "|" : "|-", ...value.replace(/\n$/, "").split("\n")];
  }
  if (value === null || typeof value !== "object" || !Object.keys(value).length) return [scalar(value)];
  if (Array.isArray(value)) return value.flatMap((item) => lines(item).map((line, index) => (index ? "  " : "- ") + line));
  return Object.keys(value).sort().flatMap((name) => {
    const inner = lines(value[name]);
    const isNested = value[name] !== null && typeof value[name] === "object" && Object.keys(value[name]).length;
    if (!isNested) return [`${scalar(name)}: ${inner[0]}`, ...inner.slice(1).map((line) => "  " + line)];
    return [`${scalar(name)}:`, ...inner.map((line) => (Array.isArray(value[name]) ? "" : "  ") + line)];
  });
}

/** @param {Json} object */
export const isSecret = (object) => Boolean(object) && object.kind === "Secret" && object.apiVersion === "v1";

/**
 * @param {Json} object
 * @param {boolean} reveals whether a Secret's values are shown
 * @param {Json} [earlier] tells which hidden values have changed
 */
function shown(object, reveals, earlier) {
  const copy = { ...object, metadata: { ...object.metadata } };
  delete copy.metadata.managedFields;
  // It repeats the object, with a Secret's values.
  const annotations = Object.entries(copy.metadata.annotations || {}).filter(([name]) => name !== LAST_APPLIED);
  if (annotations.length) copy.metadata.annotations = Object.fromEntries(annotations);
  else delete copy.metadata.annotations;
  if (isSecret(object) && object.data && !reveals) {
    copy.data = Object.fromEntries(Object.entries(object.data).map(([name, value]) => [name, earlier && (earlier.data || {})[name] !== value ? "(hidden, changed)" : "(hidden)"]));
  }
  return copy;
}

/** @type {(object: Json, reveals: boolean) => Element} */
export const yaml = (object, reveals) =>
  h("pre.code", { tabindex: 0, role: "region", "aria-label": "YAML" }, lines(shown(object, reveals)).map((line) => {
    const [, name = "", rest = line] = /^([ -]*[\w./-]+:)( .*|)$/.exec(line) || [];
    return h("span.line", null, h("span.name", null, name), rest + "\n");
  }));

/** @type {(before: string[], after: string[]) => [string, string][]} each line with " ", "-" or "+" */
function differences(before, after) {
  let [start, end] = [0, 0];
  const shorter = Math.min(before.length, after.length);
  while (start < shorter && before[start] === after[start]) start++;
  while (end < shorter - start && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  const [old, fresh] = [before.slice(start, before.length - end), after.slice(start, after.length - end)];
  const width = fresh.length + 1;
  // The length of the longest common subsequence of each pair of suffixes.
  const common = old.length * width > PAIRS_MAX ? null : new Uint16Array((old.length + 1) * width);
  for (let row = old.length - 1; common && row >= 0; row--) {
    for (let column = fresh.length - 1, at = row * width + column; column >= 0; column--, at--) {
      common[at] = old[row] === fresh[column] ? common[at + width + 1] + 1 : Math.max(common[at + width], common[at + 1]);
    }
  }
  /** @type {[string, string][]} */
  const result = before.slice(0, start).map((line) => [" ", line]);
  for (let row = 0, column = 0; row < old.length || column < fresh.length;) {
    const at = row * width + column;
    if (old[row] === fresh[column]) result.push([" ", old[row++]]), column++;
    else if (row < old.length && (!common || column === fresh.length || common[at + width] >= common[at + 1])) result.push(["-", old[row++]]);
    else result.push(["+", fresh[column++]]);
  }
  return result.concat(before.slice(before.length - end).map((line) => [" ", line]));
}

/**
 * @param {Json} before undefined if it did not exist
 * @param {Json} after
 * @param {boolean} reveals
 * @param {string} label
 */
export function diff(before, after, reveals, label) {
  /** @type {(object: Json, earlier?: Json) => string[]} */
  const text = (object, earlier) => (object ? lines(shown(object, reveals, earlier)).filter((line) => !line.startsWith("  resourceVersion: ")) : []);
  const all = differences(text(before), text(after, before));
  const isNear = all.map((_, index) => all.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(([mark]) => mark !== " "));
  if (!isNear.includes(true)) return h("p.note", null, "Only the record of its field managers or of the last apply differs.");
  return h("pre.code.diff", { tabindex: 0, role: "region", "aria-label": label }, all.flatMap(([mark, line], index) => {
    if (!isNear[index]) return index === 0 || isNear[index - 1] ? [h("span.line.skipped", null, "  ⋯\n")] : [];
    return [h(mark === "+" ? "ins.line" : mark === "-" ? "del.line" : "span.line", null, `${mark} ${line}\n`)];
  }));
}

/**
 * A switch that shows Secrets' values. It is not part of the URL, so no link reveals them.
 * @param {() => void} redraw
 */
export function secretSwitch(redraw) {
  /** @type {string | null} */
  let revealed = null;
  return {
    /** @param {string} key names what is shown */
    isOn: (key) => revealed === key,
    /** @type {(key: string, object: Json) => import("./dom.js").Child} */
    button: (key, object) => isSecret(object) && h("button", { onclick: () => ((revealed = revealed === key ? null : key), redraw()) }, revealed === key ? "Hide values" : "Show values"),
  };
}
