// Any kind as a table with the server's columns.

import { objectHref, session } from "./api.js";
import { h } from "./dom.js";
import { age, compare, get, plural } from "./format.js";
import { Collection, follow, memo } from "./live.js";
import { code, empty, go, heading, kindField, matcher, paged, pending, searchField, table, workloadTabs } from "./parts.js";

/** @typedef {{namespace: string, name: string, created: string, cells: import("./format.js").Json[], text: string}} Row */

/** @type {(object: import("./format.js").Json, cells: import("./format.js").Json[]) => Row} */
function row({ metadata: { namespace = "", name, creationTimestamp: created, labels = {} } }, cells) {
  const text = [namespace, ...cells, ...Object.entries(labels).map((pair) => pair.join("="))].join(" ").toLowerCase();
  return { namespace, name, created, cells, text };
}

/** @type {import("./live.js").View} */
export function objectsView(scope) {
  const kind = scope.params.kind || "pods";
  const objects = new Collection(kind, scope.namespace, row, { isTable: true });
  follow(scope, [objects]);
  /** @type {(key: string, compute: () => Row[]) => Row[]} */
  const cached = memo();

  function columns() {
    const own = objects.columns.map(({ name, priority }, index) => ({
      name: String(name), priority,
      /** @type {(one: Row) => string | number} */
      value: name === "Age" ? (one) => -Date.parse(one.created) : (one) => (one.cells[index] === null ? "" : one.cells[index]),
    })).filter(({ name, priority }) => !priority || (kind === "pods" && name === "Node"));
    const hasNamespaces = !scope.namespace && get(session.kinds.get(kind), "isNamespaced");
    return hasNamespaces ? [{ name: "Namespace", value: (/** @type {Row} */ one) => one.namespace }, ...own] : own;
  }

  function rows() {
    const { q, sort = "" } = scope.params;
    return cached(JSON.stringify([objects.generation, q, sort]), () => {
      const matches = matcher(q);
      const { value } = columns().find(({ name }) => name === sort.replace(/^-/, "")) || { value: () => 0 };
      /** @type {(left: string | number, right: string | number) => number} */
      const order = (left, right) => (sort[0] === "-" ? -1 : 1) * (parseFloat(String(left)) - parseFloat(String(right)) || compare(String(left), String(right)));
      return objects.all.filter((one) => matches(one.text))
        .sort((left, right) => (sort && order(value(left), value(right))) || compare(left.namespace, right.namespace) || compare(left.name, right.name));
    });
  }

  function content() {
    if (!objects.items.size || objects.error) return pending(objects, kind) || empty(`No ${kind} here`, "Choose another kind or namespace, or create one with ", code("keelson apply -f FILE"), ".");
    if (!rows().length) return empty("Nothing matches", "Shorten the search. It looks at names, columns and labels.");
    const { sort } = scope.params;
    const [{ shown, pager }, all] = [paged(rows(), 100, scope.params.page), columns()];
    const heads = all.map(({ name }) => h("th", { scope: "col", "aria-sort": sort === name ? "ascending" : sort === "-" + name && "descending" },
      h("button", { onclick: () => go({ sort: sort === name ? "-" + name : name, page: "" }) }, name)));
    return h("div", null, h("div.card.flush", null, table(kind, heads, shown.map((one) => ({
      key: `${one.namespace}/${one.name}`,
      cells: all.map(({ name, value }) => (name === "Name" ? h("a", { href: objectHref(kind, one.namespace, one.name) }, one.name) : name === "Age" ? age(one.created) : String(value(one)))),
    })))), pager);
  }

  return () => [
    heading("Workloads", workloadTabs("objects")),
    h("div.toolbar", null, kindField(kind, []), searchField(scope.params.q),
      h("span.count", { id: "count" }, objects.isLoaded ? (scope.params.q ? `${rows().length} of ` : "") + plural(objects.items.size, "object") : !objects.error && "Loading…")),
    content(),
  ];
}
