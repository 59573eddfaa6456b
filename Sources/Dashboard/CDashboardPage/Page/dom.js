// Builds elements and updates the document in place. Strings become text nodes and never markup.

/** @typedef {Node | string | number | false | null | undefined} Leaf */
/** @typedef {Leaf | unknown[]} Child lists may be nested */
/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */

const SVG = new Set(["svg", "g", "path", "line", "text", "rect", "circle", "title"]);
const HANDLERS = ["onclick", "oninput", "onchange", "onsubmit", "onscroll"];

/**
 * @param {string} selector a tag with its classes, as in "td.number"
 * @param {Attributes | null} [attributes] `data-key` identifies an element among its siblings
 * @param {Child[]} children one that is absent keeps its place, so that later ones keep their state
 * @returns {Element}
 */
export function h(selector, attributes, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = SVG.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  if (classes.length) element.setAttribute("class", classes.join(" "));
  for (const [name, value] of Object.entries(attributes || {})) {
    if (typeof value === "function") Reflect.set(element, name, value);
    else if (value === true) element.setAttribute(name, "");
    else if (value !== false && value !== null && value !== undefined) element.setAttribute(name, String(value));
  }
  for (const child of children.flat(4)) element.append(child instanceof Node ? child : child || child === 0 ? String(child) : "");
  return element;
}

/** @param {Node | null} node */
const keyOf = (node) => (node instanceof Element ? node.getAttribute("data-key") : null);

/**
 * Gives `parent` the children of `wanted`, and keeps focus, selection and what was typed.
 * @param {Element} parent
 * @param {Element} wanted
 */
export function updateChildren(parent, wanted) {
  const children = [...wanted.childNodes];
  const keys = new Set(children.map(keyOf));
  /** @type {Map<string | null, ChildNode>} */
  const keyed = new Map();
  for (const old of [...parent.childNodes]) {
    if (keyOf(old) === null) continue;
    if (keys.has(keyOf(old))) keyed.set(keyOf(old), old);
    else old.remove();
  }
  let place = parent.firstChild;
  for (const child of children) {
    const old = keyOf(child) !== null ? keyed.get(keyOf(child)) : keyOf(place) === null ? place : null;
    keyed.delete(keyOf(child));
    if (!old) {
      parent.insertBefore(child, place);
      continue;
    }
    if (old === place) place = old.nextSibling;
    else parent.insertBefore(old, place);
    update(old, child);
  }
  while (place) {
    const next = place.nextSibling;
    place.remove();
    place = next;
  }
}

/**
 * @param {ChildNode} old
 * @param {ChildNode} wanted
 */
function update(old, wanted) {
  if (old.nodeName !== wanted.nodeName) return old.replaceWith(wanted);
  if (!(old instanceof Element && wanted instanceof Element)) {
    if (old.nodeValue !== wanted.nodeValue) old.nodeValue = wanted.nodeValue;
    return;
  }
  // The browser's Back button changes what a control should say.
  if (old instanceof HTMLInputElement && wanted instanceof HTMLInputElement) {
    if (old.defaultChecked !== wanted.defaultChecked) old.checked = wanted.defaultChecked;
    if (old.defaultValue !== wanted.defaultValue && old !== document.activeElement) old.value = wanted.defaultValue;
  }
  // Whether a <details> is open is the user's choice.
  for (const name of old.getAttributeNames()) if (name !== "open" && !wanted.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of [...wanted.attributes]) if (name !== "open" && old.getAttribute(name) !== value) old.setAttribute(name, value);
  for (const name of HANDLERS) Reflect.set(old, name, Reflect.get(wanted, name));
  updateChildren(old, wanted);
}

/** @param {string} id */
export const byID = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
