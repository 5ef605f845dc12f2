// Shows the timeline of an object as chains of causes and effects, the newest chain first.

import { pageLink } from "./api.js";
import { h } from "./dom.js";
import { duration, plural } from "./format.js";
import { disclosure, empty, notice } from "./widgets.js";

const shownChainsMax = 20;
const indentsMax = 8;
const pastTense = { Create: "created", Update: "updated", Delete: "deleted" };

// Returns lists of steps in the order of a tree, each step with its `depth` and its time `ms`.
function chainsOf(steps) {
  const nodes = new Map(steps.map((step) => [step.revision, { ...step, ms: 0, effects: [] }]));
  const roots = [];
  for (const node of nodes.values()) {
    const parent = nodes.get(node.parent);
    node.depth = parent ? parent.depth + 1 : 0;
    node.ms = parent ? parent.ms + Math.max(node.delaySeconds * 1000, 0) : 0;
    (parent?.effects ?? roots).push(node);
  }
  const flattened = (node) => [node, ...node.effects.flatMap(flattened)];
  return roots.map(flattened).reverse();
}

function stepRow(step, totalMs) {
  const delayMs = step.depth > 0 ? Math.max(step.delaySeconds * 1000, 0) : 0;
  const percent = (ms) => `${(ms / Math.max(totalMs, 0.001)) * 100}%`;
  const style = `--depth: ${Math.min(step.depth, indentsMax)}`;
  return h(
    "li.step",
    { "data-key": step.revision, style },
    h(
      "div",
      null,
      h("small", null, `${step.object.kind} `),
      step.object.name,
      h("span.quiet", null, ` · ${step.reason || (pastTense[step.verb] ?? step.verb)}`),
    ),
    h(
      "small.cut",
      { title: step.actor },
      step.user
        ? `${step.user} through ${step.node}`
        : h("a", { href: pageLink("actors", { path: step.actor }) }, step.actor),
    ),
    h(
      "div.bar",
      null,
      h("i", {
        style: `left: min(${percent(step.ms - delayMs)}, 100% - 3px); width: ${percent(delayMs)}`,
      }),
    ),
    h("small.number", null, step.depth > 0 && `+${duration(delayMs)}`),
  );
}

function chainView(chain, open) {
  const [root] = chain;
  const totalMs = Math.max(...chain.map((step) => step.ms));
  const effects =
    chain.length > 1 && `${plural(chain.length - 1, "effect")} in ${duration(totalMs)}`;
  const view = disclosure(
    [
      h(
        "span.cut",
        null,
        h("strong", null, `${root.object.kind} ${root.object.name} `),
        root.user
          ? `${pastTense[root.verb]} by ${root.user}`
          : `· ${root.reason || pastTense[root.verb]}`,
      ),
      h(
        "small.number",
        null,
        effects && h("span.optional", null, `${effects} · `),
        new Date(root.time).toLocaleTimeString(),
      ),
    ],
    h(
      "ol",
      null,
      chain.map((step) => stepRow(step, totalMs)),
    ),
    open,
  );
  view.dataset.key = root.revision;
  return view;
}

// `timeline` is the status of a Timeline (schema/kinds/live_inspection.capnp).
export function objectTimeline({ steps = [], missing = [] }) {
  const chains = chainsOf(steps);
  const shown = chains.slice(0, shownChainsMax);
  const opened = shown.find((chain) => chain[0].user) ?? shown[0];
  return [
    missing.length > 0 &&
      notice(
        "info",
        "",
        missing.map((text) => h("span.line", null, text)),
      ),
    h(
      "div.card.rows.chains",
      { "data-key": "chains" },
      shown.map((chain) => chainView(chain, chain === opened)),
      chains.length === 0 &&
        empty("No recent writes", "The nodes remember only the latest writes."),
      chains.length > shown.length &&
        empty(
          `${plural(chains.length - shown.length, "older chain")}`,
          h("code", null, "shoal timeline"),
          " prints all of them.",
        ),
    ),
  ];
}
