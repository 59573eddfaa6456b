// Requests to the local server, and the page's URLs.

import { compare, get, list } from "./format.js";

/** @typedef {import("./format.js").Json} Json */
/** @typedef {Record<string, string | number | undefined>} Query */
/**
 * @typedef {object} Kind
 * @property {string} id the resource with its group, as in "deployments.apps"
 * @property {string} kind
 * @property {string} group
 * @property {string} root as in "/apis/apps/v1"
 * @property {string} resource
 * @property {boolean} isNamespaced
 */

export const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";
export const HISTORY = "/keelson/v1/history";

export const session = {
  server: "",
  namespace: "",
  startsInNamespace: false,
  isReadOnly: false,
  /** Whether `server` is a backup. */
  isBackup: false,
  /** Whether the user may list the pods of all namespaces. */
  seesCluster: false,
  /** @type {string[] | null} null if the user may not list them */
  namespaces: null,
  /** @type {Map<string, Kind>} */
  kinds: new Map(),
};

export class Failure extends Error {
  /**
   * @param {number} code the HTTP status, or 0 if the local server does not respond
   * @param {string} message
   */
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** @param {unknown} error */
export const asFailure = (error) => (error instanceof Failure ? error : new Failure(error instanceof TypeError ? 0 : 500, String(error)));

/** @param {Query} query what is empty is left out */
export function queryText(query) {
  const text = new URLSearchParams(Object.entries(query).filter(([, value]) => value).map(([name, value]) => [name, String(value)])).toString();
  return text && "?" + text;
}

/**
 * @param {string} route
 * @param {{body?: Json, accept?: string, signal?: AbortSignal}} [options] with a body it is a POST
 */
export async function send(route, options = {}) {
  const { body, accept = "application/json", signal } = options;
  const headers = { accept, authorization: `Bearer ${localStorage.getItem("token")}` };
  for (let attempt = 0; ; attempt++) {
    const response = await fetch(route, { method: body ? "POST" : "GET", body: body && JSON.stringify(body), headers, signal });
    if (response.ok) return response;
    const status = await response.json().catch(() => ({}));
    if (response.status !== 429 || attempt === 5) throw new Failure(response.status, status.message || response.statusText);
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

/** @type {(route: string, body: Json, signal?: AbortSignal) => Promise<Json>} */
export const post = async (route, body, signal) => (await send(route, { body, signal })).json();

/** @type {(path: string, query?: Query, signal?: AbortSignal, accept?: string) => Promise<Json>} */
export const read = async (path, query = {}, signal, accept) => (await send("/cluster" + path + queryText(query), { signal, accept })).json();

/**
 * Hands on a response's text as it arrives.
 * @param {Response} response
 * @param {(text: string) => void} receive
 */
export async function readText(response, receive) {
  const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).getReader();
  const decoder = new TextDecoder();
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) receive(decoder.decode(piece.value, { stream: true }));
}

/** @type {(verb: string, resource: string) => Promise<boolean>} */
const mayEverywhere = async (verb, resource) => get(await post("/access", { verb, resource }), "status.allowed") === true;

export async function discover() {
  const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  const documents = await Promise.all(["/api", "/apis"].map((path) => read(path, {}, undefined, accept)));
  /** @type {Map<string, Kind>} */
  const kinds = new Map();
  for (const item of documents.flatMap((one) => list(one, "items"))) {
    const group = get(item, "metadata.name") || "";
    for (const version of list(item, "versions")) {
      for (const { resource, responseKind, scope, verbs = [] } of list(version, "resources")) {
        const id = group ? `${resource}.${group}` : resource;
        if (kinds.has(id) || !responseKind || !verbs.includes("watch") || group === "events.k8s.io") continue;
        const root = group ? `/apis/${group}/${version.version}` : `/api/${version.version}`;
        kinds.set(id, { id, kind: responseKind.kind, group, root, resource, isNamespaced: scope === "Namespaced" });
      }
    }
  }
  session.kinds = new Map([...kinds].sort(([, left], [, right]) => compare(left.kind, right.kind)));
  const metadata = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
  const namespaces = (await mayEverywhere("list", "namespaces")) && (await read("/api/v1/namespaces", {}, undefined, metadata));
  session.namespaces = namespaces ? list(namespaces, "items").map((item) => item.metadata.name) : null;
}

export async function connect() {
  Object.assign(session, await (await send("/session")).json());
  [session.seesCluster] = await Promise.all([mayEverywhere("list", "pods"), discover()]);
}

/**
 * @param {string} id a kind's
 * @param {string} namespace empty for all
 * @param {string} [name]
 */
export function pathOf(id, namespace, name) {
  const kind = session.kinds.get(id);
  if (!kind) throw new Failure(404, `The cluster has no resource "${id}". Reload the page if it is new.`);
  const place = kind.isNamespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `${kind.root}${place}/${kind.resource}${name ? "/" + encodeURIComponent(name) : ""}`;
}

/** The page and the parameters of the present URL. */
export function route() {
  const [, page = "", query = ""] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) || [];
  return { page: page || "overview", params: Object.fromEntries(new URLSearchParams(query)) };
}

/**
 * The URL of a view, in the present namespace unless `ns` names another, or "*" for all.
 * @param {string} page
 * @param {Query} [params]
 */
export const href = (page, params = {}) => `#/${page}${queryText({ ns: route().params.ns, ...params })}`;

/** @param {Query} changes */
export const hrefWith = (changes) => href(route().page, { ...route().params, ...changes });

/** @type {(kind: string, namespace: string | undefined, name: string, tab?: string) => string} */
export const objectHref = (kind, namespace, name, tab) => href("object", { kind, in: namespace, name, tab });
