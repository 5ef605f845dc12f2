// What the pages say while the cluster has no quorum. None of these steps needs a write.

import { h } from "./dom.js";
import { dateAndTime, duration, listed } from "./format.js";

// `times` are moments at which the cluster still had a quorum, in milliseconds; some may be missing.
export function sinceWhen(times) {
  const last = Math.max(0, ...times.filter(Boolean));
  if (!last) return "It is not known since when.";
  const ago = duration(Math.max(1000, Date.now() - last));
  return `Since about ${dateAndTime(last)}: the last sign of a quorum is ${ago} old.`;
}

function nextSteps({ voters, workingVoters, nodes, faults, link }) {
  const code = (text) => h("code", null, text);
  const missing = voters.filter((name) => !workingVoters.includes(name)).sort();
  const stalled = missing.filter((name) => nodes.find((node) => node.name === name)?.answers);
  const silent = missing.filter((name) => !stalled.includes(name));
  const cut = workingVoters.flatMap((a) =>
    workingVoters.filter((b) => a < b && link(a, b) === "down").map((b) => `${a} – ${b}`),
  );
  return [
    faults.length > 0 && ["End the active faults with ", code("shoal chaos stop"), "."],
    silent.length > 0 && [
      `Start or reconnect ${listed(silent)}. If the machine runs, `,
      code("shoal doctor"),
      " there says what is wrong. In a local cluster, run ",
      code(`shoal start --node ${silent[0]}`),
      ".",
    ],
    stalled.length > 0 && `Check the disk of ${listed(stalled)}, where the log is not applied.`,
    cut.length > 0 && `Repair the network: ${listed(cut)}.`,
    "The cluster continues by itself, and loses nothing, as soon as most voters reach each other. " +
      "Until then, do not reset a node.",
    missing.length > 0 && [
      "Only if their disks are lost for good, see ",
      code("shoal recover --help"),
      ". That can lose the last writes.",
    ],
  ].filter(Boolean);
}

export function lostQuorumCard(cluster) {
  const part = (title, content) => h("div.why-part", null, h("h4", null, title), content);
  const steps = nextSteps(cluster).map((step) => h("li", null, step));
  return h(
    "div.card.rows.next-steps",
    { "data-key": "next-steps" },
    part(
      "Your pods",
      "Pods on running nodes keep running, but none is created, moved or removed from a Service. " +
        "Lease-bound pods stop, and replicated volumes may hang.",
    ),
    part("What to do next", h("ol", null, steps)),
  );
}
