// Keeps a view's data current: watches, polls, and whether they are connected.

import { Failure, TABLE, asFailure, pathOf, queryText, read, readText, send } from "./api.js";
import { list } from "./format.js";

/** @typedef {import("./format.js").Json} Json */
/**
 * What a view is given. The signal ends its requests when the user leaves it.
 * @typedef {object} Scope
 * @property {Record<string, string>} params
 * @property {string} namespace empty for all
 * @property {AbortSignal} signal
 * @property {() => void} redraw
 * @property {Map<object, Failure>} losses the watches and polls that have lost their connection
 */
/** @typedef {(scope: Scope) => () => import("./dom.js").Child} View starts its requests, and returns what draws it */
/**
 * @template T
 * @typedef {{value?: T, error?: Failure}} Loaded
 */

/** The server sends a bookmark every five seconds. */
const SILENCE_MS = 30000;

/** @param {Failure} failure */
const isLoss = (failure) => failure.code === 0 || failure.code === 401 || failure.code === 429 || failure.code >= 500;

/** @type {(milliseconds: number) => Promise<void>} */
export const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** A hidden tab gives up its connections, since all tabs share six. */
async function visible() {
  while (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
}

/**
 * Runs `work` with a signal that ends with the view, when the tab is hidden, or by `stop`.
 * @param {Scope} scope
 * @param {(signal: AbortSignal, stop: () => void) => Promise<void>} work
 */
export async function whileVisible(scope, work) {
  await visible();
  if (scope.signal.aborted) return;
  const controller = new AbortController();
  const stop = () => controller.abort();
  scope.signal.addEventListener("abort", stop);
  document.addEventListener("visibilitychange", stop);
  try {
    await work(controller.signal, stop);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
  } finally {
    scope.signal.removeEventListener("abort", stop);
    document.removeEventListener("visibilitychange", stop);
    stop();
  }
}

/**
 * The objects of one resource.
 * @template T
 */
export class Collection {
  /**
   * @param {string} kind
   * @param {string} namespace
   * @param {(object: Json, cells: Json[]) => T} keep what is kept of an object
   * @param {{isTable?: boolean, query?: import("./api.js").Query}} [options]
   */
  constructor(kind, namespace, keep, options = {}) {
    const { isTable = false, query = {} } = options;
    this.path = () => pathOf(kind, namespace);
    this.keep = keep;
    this.isTable = isTable;
    this.query = query;
    /** @type {Map<string, T>} */
    this.items = new Map();
    /** @type {Json[]} */
    this.columns = [];
    /** Empty while it has to be listed. */
    this.version = "";
    this.isLoaded = false;
    /** Counts its changes. */
    this.generation = 0;
    /** @type {Failure | undefined} */
    this.error = undefined;
  }

  get all() {
    return [...this.items.values()];
  }

  /**
   * @param {Map<string, T>} items
   * @param {Json} body a list, a table or one object
   * @param {boolean} isDeleted
   */
  take(items, body, isDeleted) {
    const rows = this.isTable ? list(body, "rows") : (body.kind.endsWith("List") && !body.metadata.name ? list(body, "items") : [body]).map((object) => ({ object }));
    for (const { object, cells } of rows) {
      if (!object.metadata) continue;
      const key = `${object.metadata.namespace}/${object.metadata.name}`;
      if (isDeleted) items.delete(key);
      else items.set(key, this.keep(object, cells));
    }
    this.generation++;
  }

  /** @param {Scope} scope */
  async load(scope) {
    // The first list is shown as it arrives; a later one replaces the old when it is complete.
    const items = new Map();
    if (!this.isLoaded) this.items = items;
    let page;
    do {
      const query = { ...this.query, limit: page ? 2000 : 500, continue: page && page.metadata.continue };
      page = /** @type {Json} */ (await read(this.path(), query, scope.signal, this.isTable ? TABLE : undefined));
      this.columns = page.columnDefinitions || this.columns;
      this.take(items, page, false);
      scope.redraw();
    } while (page.metadata.continue);
    this.items = items;
    this.version = page.metadata.resourceVersion;
    this.isLoaded = true;
  }

  /** @param {Failure} failure thrown again if it may pass */
  fail(failure) {
    if (isLoss(failure)) throw failure;
    if (failure.code === 410) this.version = "";
    else this.error = failure;
  }
}

/**
 * Lists the collections and follows their watches, over one connection, until the view ends.
 * @param {Scope} scope
 * @param {Collection<any>[]} collections
 */
export async function follow(scope, collections) {
  while (!scope.signal.aborted && collections.some((one) => !one.error)) {
    try {
      await Promise.all(collections.filter((one) => !one.version && !one.error).map((one) => one.load(scope).catch((error) => one.fail(asFailure(error)))));
      scope.redraw();
      const listed = collections.filter((one) => one.version && !one.error);
      if (listed.length) await whileVisible(scope, (signal, stop) => watch(scope, collections, listed, signal, stop));
    } catch (error) {
      scope.losses.set(collections, asFailure(error));
    }
    scope.redraw();
    await sleep(scope.losses.has(collections) ? 2000 : 250);
  }
  scope.losses.delete(collections);
}

/**
 * @param {Scope} scope
 * @param {object} key in `scope.losses`
 * @param {Collection<any>[]} listed
 * @param {AbortSignal} signal
 * @param {() => void} stop
 */
async function watch(scope, key, listed, signal, stop) {
  const body = listed.map((one) => ({
    target: one.path() + queryText({ ...one.query, watch: "true", allowWatchBookmarks: "true", resourceVersion: one.version }),
    isTable: one.isTable,
  }));
  let [heard, open, pending] = [Date.now(), 0, ""];
  const timer = setInterval(() => {
    if (Date.now() - heard < SILENCE_MS) return;
    scope.losses.set(key, new Failure(504, "the watch has gone silent"));
    stop();
  }, 5000);
  try {
    await readText(await send("/watch", { body, signal }), (text) => {
      const lines = (pending + text).split("\n");
      [heard, pending] = [Date.now(), lines.pop() || ""];
      for (const line of lines) {
        const collection = listed[parseInt(line, 10)];
        const { type, object } = JSON.parse(line.slice(line.indexOf(" ")));
        if (type === "ERROR") collection.fail(new Failure(object.code, object.message));
        else if (type !== "OPEN") collection.version = object.metadata.resourceVersion;
        else if (++open === listed.length) scope.losses.delete(key);
        if (["ADDED", "MODIFIED", "DELETED"].includes(type)) collection.take(collection.items, object, type === "DELETED");
      }
      scope.redraw();
    });
  } finally {
    clearInterval(timer);
  }
}

/**
 * Loads a value again and again, for what has no watch. A slow load is repeated less often.
 * @template T
 * @param {Scope} scope
 * @param {number} periodMs
 * @param {() => Promise<T>} load
 * @returns {Loaded<T>}
 */
export function poll(scope, periodMs, load) {
  /** @type {Loaded<T>} */
  const state = {};
  (async () => {
    for (await visible(); !scope.signal.aborted; await visible()) {
      const start = Date.now();
      try {
        Object.assign(state, { value: await load(), error: undefined });
        scope.losses.delete(state);
      } catch (error) {
        const failure = asFailure(error);
        if (isLoss(failure)) scope.losses.set(state, failure);
        else Object.assign(state, { error: failure });
      }
      scope.redraw();
      await sleep(Math.min(60000, Math.max(periodMs, 3 * (Date.now() - start))));
    }
  })();
  return state;
}

/**
 * @template T
 * @param {Scope} scope
 * @param {() => Promise<T>} load
 * @returns {Loaded<T>}
 */
export function once(scope, load) {
  /** @type {Loaded<T>} */
  const state = {};
  load().then((value) => (state.value = value), (error) => (state.error = asFailure(error))).then(scope.redraw);
  return state;
}

/**
 * Computes a value again only when its key has changed.
 * @template T
 * @returns {(key: string, compute: () => T) => T}
 */
export function memo() {
  /** @type {{key: string, value: T} | undefined} */
  let last;
  return (key, compute) => (last && last.key === key ? last : (last = { key, value: compute() })).value;
}
