// Talks to the server of `shoal ui`, and keeps its answers fresh.

import { duration, sentence } from "./format.js";
import { empty, loading, notice } from "./widgets.js";

let preferredNode = "";

// The link of `shoal ui` has the token in its fragment. It moves to the storage of this origin,
// which includes the port. A cookie would also be sent to other programs on 127.0.0.1.
export function adoptToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (!token) return;
  localStorage.setItem("token", token);
  history.replaceState(null, "", "#/cluster");
}

export function preferNode(name) {
  preferredNode = name;
}

// Throws an Error with the `status` of the answer, which is 0 if `shoal ui` does not answer.
export async function call(method, route, parameters = {}, signal = null) {
  const query = new URLSearchParams(parameters);
  query.set("via", preferredNode);
  const headers = { authorization: `Bearer ${localStorage.getItem("token")}` };
  let status, body;
  try {
    const response = await fetch(`/api/${route}?${query}`, { method, headers, signal });
    body = await response.json();
    status = response.status;
  } catch {
    throw Object.assign(new Error("shoal ui does not answer"), { status: 0 });
  }
  if (status !== 200) throw Object.assign(new Error(body.message), { status });
  return body;
}

// Reads a route again and again until `signal` is aborted, and calls `changed` after each attempt.
// It keeps the last value when an attempt fails. It rests while the tab is hidden, and slows down
// if the answers are slow.
export class Source {
  value = undefined;
  error = null;
  readAt = 0;
  #wake = () => {};
  #again = false;

  constructor(route, parameters, { everyMs, signal, changed }) {
    document.addEventListener("visibilitychange", () => this.refresh(), { signal });
    this.#run(() => call("GET", route, parameters, signal), everyMs, signal, changed);
  }

  refresh() {
    this.#again = true;
    this.#wake();
  }

  async #run(read, everyMs, signal, changed) {
    while (!signal?.aborted) {
      const started = Date.now();
      this.#again = false;
      try {
        this.value = await read();
        this.error = null;
        this.readAt = Date.now();
      } catch (error) {
        this.error = error;
      }
      if (signal?.aborted) return;
      queueMicrotask(changed);
      if (this.#again) continue;
      await new Promise((resolve) => {
        this.#wake = resolve;
        if (!document.hidden) setTimeout(resolve, Math.max(everyMs, Date.now() - started));
      });
    }
  }

  // Returns what to show in place of a value that has not arrived, or null.
  placeholder(what) {
    if (this.value !== undefined) return null;
    if (!this.error) return loading(`Reading ${what}`);
    const title = this.error.status === 403 ? `You may not read ${what}` : `Cannot read ${what}`;
    return empty(title, sentence(this.error.message));
  }

  // Returns a warning if the last attempt has failed and an older value is shown, or null. The
  // banner already tells when `shoal ui` itself is gone.
  staleNotice() {
    if (!this.error?.status || this.value === undefined) return null;
    return notice(
      "warn",
      `This is the state of ${duration(Date.now() - this.readAt)} ago.`,
      sentence(this.error.message),
    );
  }
}

// Returns the address of a page. Empty parameters are left out.
export function pageLink(page, parameters = {}) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  return `#/${page}${query.size > 0 ? `?${query}` : ""}`;
}

export function objectLink({ resource, namespace, name }) {
  return pageLink("object", { resource, namespace, name });
}
