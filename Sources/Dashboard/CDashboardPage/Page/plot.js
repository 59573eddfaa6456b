// A live line chart in SVG.

import { h } from "./dom.js";
import { decimal } from "./format.js";
import { WINDOW_MS } from "./traffic.js";

/** @typedef {{name: string, colour: number, points: {time: number, value: number | undefined}[]}} Series */

const [WIDTH, HEIGHT, LEFT, TOP, BOTTOM] = [300, 134, 34, 12, 114];
const COLOURS = 5;

/** @param {number} colour */
export const swatch = (colour) => h(`span.swatch.series${colour % COLOURS}`);

/** @param {number} value the next of 1, 2, 4, 6, 8, 10, 20, … */
function ceiling(value) {
  const decade = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 4, 6, 8].find((step) => step * decade >= value) || 10) * decade;
}

/**
 * @param {string} title
 * @param {string} unit
 * @param {Series[]} all
 * @param {number} least the lowest top of the axis
 * @param {{time: number, text: string}[]} [marks] moments to point out
 */
export function plot(title, unit, all, least, marks = []) {
  const now = Date.now();
  const points = all.flatMap((series) => series.points);
  const top = ceiling(Math.max(least, ...points.map(({ value }) => value || 0)));
  // The axis grows from one minute to the whole window.
  const minutes = Math.min(WINDOW_MS / 60000, Math.max(1, Math.ceil((now - Math.min(now, ...points.map(({ time }) => time))) / 60000)));
  /** @param {number} time */
  const x = (time) => Math.max(LEFT, WIDTH - 2 - ((now - time) / (minutes * 60000)) * (WIDTH - 2 - LEFT)).toFixed(1);
  /** @param {number} value */
  const y = (value) => (BOTTOM - (value / top) * (BOTTOM - TOP)).toFixed(1);
  /** @param {Series} series */
  const path = ({ points: own }) => own.map(({ time, value }, index) =>
    (value === undefined ? "" : `${index && own[index - 1].value !== undefined ? "L" : "M"}${x(time)} ${y(value)}h0`)).join("");
  /** @param {Series} series */
  const last = ({ points: own }) => own.slice(-1).map(({ value }) => (value === undefined ? "none" : `${decimal(value)} ${unit}`)).join();
  return h("figure.plot", null,
    h("figcaption", null, title, h("span.aside", null, ` ${unit}`)),
    h("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: "img", "aria-label": `${title}: ${all.map((series) => `${series.name} ${last(series)}`).join(", ")}` },
      [0, top / 2, top].map((value) => h("g", null,
        h("line", { x1: LEFT, x2: WIDTH, y1: y(value), y2: y(value) }),
        h("text", { x: LEFT - 5, y: y(value), dy: 3.5, "text-anchor": "end" }, value >= 1e4 ? `${decimal(value / 1e3)}k` : decimal(value)))),
      h("text", { x: LEFT, y: HEIGHT - 4 }, `${minutes} min ago`),
      h("text", { x: WIDTH, y: HEIGHT - 4, "text-anchor": "end" }, "now"),
      h("g", null, marks.filter(({ time }) => now - time < minutes * 60000).map(({ time, text }) =>
        h("line.mark", { x1: x(time), x2: x(time), y1: TOP, y2: BOTTOM }, h("title", null, text)))),
      all.map((series) => h(`path.series${series.colour % COLOURS}`, { d: path(series) }))));
}
