// Draws the nodes of a cluster on a circle, with the links between them.

import { h, svg } from "./dom.js";
import { listed } from "./format.js";

const drawnNodesMax = 12;
const [width, height] = [320, 216];

function placed(nodes) {
  const turn = nodes.length === 2 ? Math.PI : -Math.PI / 2;
  const points = nodes.map((node, i) => {
    const angle = turn - (2 * Math.PI * i) / nodes.length;
    return { node, x: Math.cos(angle), y: Math.sin(angle) };
  });
  const stretch = (key, size, margin) => {
    const values = points.map((point) => point[key]);
    const [low, range] = [Math.min(...values), Math.max(...values) - Math.min(...values)];
    for (const point of points) {
      point[key] =
        range < 0.01 ? size / 2 : margin + ((point[key] - low) / range) * (size - 2 * margin);
    }
  };
  stretch("x", width, nodes.length > 4 ? 48 : 72);
  stretch("y", height, 36);
  return points;
}

function linkLine({ a, b, state }) {
  const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2];
  return svg(
    "g",
    { class: `edge ${state}` },
    svg("path", { d: `M${a.x} ${a.y}L${b.x} ${b.y}` }),
    state === "down" && [
      svg("circle", { cx: x, cy: y, r: 9 }),
      svg("path", { class: "cross", d: `M${x - 4} ${y - 4}l8 8m0 -8l-8 8` }),
    ],
  );
}

function nodeDot({ node, x, y }, { tone, label }) {
  const name = node.name.length > 12 ? `…${node.name.slice(-11)}` : node.name;
  const size = Math.max(44, name.length * 7 + 20);
  const note = node.role === "Leader" ? "Leader" : tone !== "good" && label;
  return svg(
    "g",
    { class: `vertex ${node.role === "Leader" ? "info" : tone}` },
    svg("title", null, `${node.name}: ${node.role}, ${label}`),
    svg("rect", { x: x - size / 2, y: y - 15, width: size, height: 30, rx: 15 }),
    svg("text", { x, y: y + 4 }, name),
    note && svg("text", { x, y: y < height / 2 ? y - 21 : y + 29, class: "note" }, note),
  );
}

function caption(links, nodes) {
  const down = links.filter(({ state }) => state === "down");
  const names = down.slice(0, 4).map(({ a, b }) => `${a.node.name} – ${b.node.name}`);
  if (down.length > 4) names.push(`${down.length - 4} more`);
  const rest =
    nodes.length > drawnNodesMax ? ` ${drawnNodesMax} of ${nodes.length} are drawn.` : "";
  if (down.length > 0) return `Down: ${listed(names)}.${rest}`;
  if (links.length === 0) return "A single node has no links.";
  if (links.every(({ state }) => state === "up")) return `All links are up.${rest}`;
  return `Dotted links are unknown, because their nodes could not be asked directly.${rest}`;
}

// `healthOf` returns the tone and the label of a node.
export function linkFigure({ nodes, link }, healthOf) {
  const points = placed(nodes.slice(0, drawnNodesMax));
  const links = points.flatMap((a, i) =>
    points
      .slice(i + 1)
      .filter((b) => a.node.role !== "Worker" || b.node.role !== "Worker")
      .map((b) => ({ a, b, state: link(a.node.name, b.node.name) })),
  );
  return h(
    "figure.card.links",
    null,
    svg(
      "svg",
      { viewBox: `0 0 ${width} ${height}`, "aria-hidden": "true" },
      links.map(linkLine),
      points.map((point) => nodeDot(point, healthOf(point.node))),
    ),
    h("figcaption", null, caption(links, nodes)),
  );
}
