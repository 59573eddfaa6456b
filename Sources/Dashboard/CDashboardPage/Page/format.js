// Reading and printing values.

/** @typedef {any} Json what the API server sends */

/**
 * The value at a dotted path, or undefined. Debian's eslint does not parse `?.`.
 * @param {Json} value
 * @param {string} path
 * @returns {Json}
 */
export const get = (value, path) => path.split(".").reduce((inner, name) => (inner === null || inner === undefined ? undefined : inner[name]), value);

/** @type {(value: Json, path: string) => Json[]} */
export const list = (value, path) => get(value, path) || [];

/** @type {(object: Json, name: string) => string | undefined} */
export const annotation = (object, name) => (object.metadata.annotations || {})[name];

/** @type {(object: Json, type: string) => Json} */
export const condition = (object, type) => list(object, "status.conditions").find((one) => one.type === type) || {};

/** @type {(left: string, right: string) => number} */
export const compare = (left, right) => (left < right ? -1 : left > right ? 1 : 0);

/** @type {(count: number, noun: string) => string} */
export const plural = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

/** @param {string | undefined} time RFC 3339 */
export function age(time) {
  if (!time) return "";
  const seconds = Math.max(0, Math.floor((Date.now() - Date.parse(time)) / 1000));
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)}m`;
  return seconds < 172800 ? `${Math.floor(seconds / 3600)}h` : `${Math.floor(seconds / 86400)}d`;
}

const CLOCK = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit", second: "2-digit", hour12: false });
const DATE = new Intl.DateTimeFormat(undefined, { month: "short", day: "numeric" });

/** @param {string | number} time shown in the browser's time zone, with its date unless that is today */
export function clock(time) {
  const date = new Date(time);
  return (date.toDateString() === new Date().toDateString() ? "" : DATE.format(date) + " ") + CLOCK.format(date);
}

/** @type {Record<string, number>} */
const SUFFIXES = { n: 1e-9, u: 1e-6, m: 1e-3, k: 1e3, M: 1e6, G: 1e9, T: 1e12, Ki: 2 ** 10, Mi: 2 ** 20, Gi: 2 ** 30, Ti: 2 ** 40 };

/** @param {string | undefined} text a Kubernetes quantity */
export const quantity = (text) => (parseFloat(text || "") || 0) * (SUFFIXES[(text || "").replace(/^[\d.]+/, "")] || 1);

/** @param {number} value */
export const decimal = (value) => (value >= 100 ? Math.round(value) : Number(value.toPrecision(value >= 10 ? 3 : 2))).toLocaleString("en");

/** @param {number} count */
export function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${decimal(count / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}
