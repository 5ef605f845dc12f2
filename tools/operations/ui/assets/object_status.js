// Derives the state of an object from the columns that kubectl prints for it. Pure.

const goodStates = ["Running", "Ready", "Active", "Bound", "Available", "Complete", "Completed"];
const badStates = /Err|BackOff|Failed|NotReady|Lost|Evicted|OOMKilled|Unknown/;

export function columnOf(object, name) {
  return object.columns?.find(([heading]) => heading === name)?.[1];
}

// Returns { tone, text }, or null if the kind has no such columns. `nodes` are those of
// summarize(): a pod keeps its last status while its node is away.
export function statusOf(object, nodes = []) {
  const host =
    object.resource === "pods" && nodes.find(({ name }) => name === columnOf(object, "Node"));
  if (host && !host.answers) return { tone: "muted", text: "Unknown" };
  if (object.deleting) return { tone: "warn", text: "Terminating" };
  const status = columnOf(object, "Status");
  const desired = columnOf(object, "Desired");
  const ready = `${columnOf(object, "Ready")}${desired === undefined ? "" : `/${desired}`}`;
  const [, have, want] = ready.match(/^(\d+)\/(\d+)$/) ?? [];
  if (typeof status === "string" && !(status === "Running" && have !== want)) {
    const tone = goodStates.includes(status) ? "good" : badStates.test(status) ? "bad" : "warn";
    return { tone, text: status };
  }
  if (want === undefined) return null;
  return {
    tone: want === "0" ? "muted" : +have >= +want ? "good" : "warn",
    text: `${ready} ready`,
  };
}
