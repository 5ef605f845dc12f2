// The timeline of a report. It keeps the visible range and the selected fault while the report
// grows.

import { h, render, svg } from "./dom.js";
import { clamp, offset } from "./format.js";
import { faultDetails } from "./report_tables.js";
import { listenToTimeline } from "./timeline_input.js";
import { laneGroups, Scale } from "./timeline_lanes.js";
import { icon, sectionHead } from "./widgets.js";

const axisHeight = 30;
const groupPadding = 5;
const visibleMsMin = 20;
const tickSteps = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 15e3, 3e4, 6e4, 12e4, 3e5, 6e5, 18e5,
  36e5, 72e5, 216e5,
];

function axis(scale, height) {
  const step = tickSteps.find((ms) => ms / scale.msPerPixel >= 72) ?? tickSteps.at(-1);
  const decimals = Math.max(0, 3 - Math.floor(Math.log10(step)));
  const ticks = [];
  for (let ms = Math.ceil(scale.from / step) * step; ms <= scale.to; ms += step) {
    const x = Math.round(scale.x(ms)) + 0.5;
    ticks.push(
      svg("path", { d: `M${x} 8V${height}`, class: "grid" }),
      x < scale.width - 44 && svg("text", { x: x + 5, y: 19, class: "tick" }, offset(ms, decimals)),
    );
  }
  return ticks;
}

// Gives each lane its `top`. Returns the lanes, the tops of the groups, and the total height.
function layOut(groups) {
  let y = axisHeight;
  const borders = [];
  for (const group of groups) {
    borders.push(y);
    y += groupPadding;
    for (const lane of group) {
      lane.top = y;
      y += lane.height;
    }
    y += groupPadding;
  }
  return { lanes: groups.flat(), borders, height: y };
}

function hatchPattern() {
  const tile = { id: "hatch", width: 5, height: 5, patternUnits: "userSpaceOnUse" };
  return svg("pattern", { ...tile, patternTransform: "rotate(45)" }, svg("path", { d: "M1 0v5" }));
}

function legend() {
  const key = (className, text) => h("span", null, h(`i.key.${className}`), text);
  const keys = (...names) => names.map((name) => h("kbd", null, name));
  return h(
    "div.timeline-foot",
    null,
    h(
      "div.legend",
      null,
      key("steady", "Healthy"),
      key("warn", "Impaired"),
      key("bad", "Down"),
      key("gap", "Unknown"),
      key("fault", "Fault"),
      key("violation", "Violation"),
    ),
    h(
      "div.legend.keys",
      { id: "timeline-keys" },
      h("span", null, keys("+", "−"), "zoom"),
      h("span", null, keys("←", "→"), "pan"),
      h("span", null, keys("n", "p"), "next, previous fault"),
    ),
  );
}

export class Timeline {
  #timeline = null;
  #titles = new Map(); // of properties, by ID
  #totalMs = 1;
  #range = null; // [from, to] in ms; null shows the whole run
  #selected = null; // the name of a fault
  #layout = null;
  #scale = null;

  #labels = h("div.lane-labels");
  #canvas = svg("svg", { "aria-hidden": "true" });
  #cursor = h("div.cursor", { hidden: true });
  #tooltip = h("div.tooltip", { hidden: true });
  #rangeText = h("output.quiet");
  #details = h("div.fault-details", { "aria-live": "polite" });
  #plot = h(
    "div.plot",
    {
      tabindex: 0,
      role: "application",
      "aria-label": "Timeline of the run",
      "aria-describedby": "timeline-keys",
    },
    this.#canvas,
    this.#cursor,
    this.#tooltip,
  );

  element = h(
    "div",
    null,
    sectionHead(
      "Timeline",
      "Drag to pan. Pinch, or hold Ctrl and scroll, to zoom. Select a fault.",
      h(
        "div.toolbar",
        null,
        this.#rangeText,
        h(
          "button.small",
          { "aria-label": "Zoom out", onclick: () => this.zoom(0.5, 0.5) },
          icon("minus"),
        ),
        h(
          "button.small",
          { "aria-label": "Zoom in", onclick: () => this.zoom(2, 0.5) },
          icon("plus"),
        ),
        h("button.small", { onclick: () => this.reset() }, "Whole run"),
      ),
    ),
    h("div.card", null, h("div.timeline", null, this.#labels, this.#plot), this.#details, legend()),
  );

  constructor() {
    listenToTimeline(this.#plot, this);
    new ResizeObserver(() => this.#draw()).observe(this.#plot);
  }

  update({ timeline, verdicts, run }) {
    this.#timeline = timeline;
    this.#titles = new Map(verdicts.map((verdict) => [verdict.id, verdict.title]));
    this.#totalMs = Math.max(timeline.durationMs, run.end === "running" ? run.plannedMs : 0, 1000);
    this.#draw();
  }

  zoom(factor, position) {
    const [from, to] = this.#visible();
    const length = Math.max((to - from) / factor, visibleMsMin);
    this.#show(from + (to - from - length) * position, length);
  }

  pan(distance) {
    const [from, to] = this.#visible();
    this.#show(from + (to - from) * distance, to - from);
  }

  reset() {
    this.#show(0, this.#totalMs);
  }

  // Selects the next or the previous fault.
  step(direction) {
    const faults = this.#timeline.faults.toSorted((a, b) => direction * (a.fromMs - b.fromMs));
    const fault = faults[faults.findIndex(({ name }) => name === this.#selected) + 1];
    if (fault) this.showFault(fault);
  }

  tap(element) {
    this.#selected = element.closest("[data-fault]")?.dataset.fault ?? null;
    this.#draw();
  }

  showFault(fault) {
    const length = Math.max(fault.toMs - fault.fromMs, fault.usefulMs ?? 0, 2000);
    this.#selected = fault.name;
    this.#reveal(fault.fromMs - length / 2, length * 2.5);
  }

  showMoment(ms) {
    this.#reveal(ms - 5000, 10_000);
  }

  hover(event) {
    this.#cursor.hidden = this.#tooltip.hidden = !event || !this.#scale;
    if (this.#tooltip.hidden) return;
    const x = event.clientX - this.#plot.getBoundingClientRect().left;
    const ms = this.#scale.from + x * this.#scale.msPerPixel;
    const violated = this.#timeline.violations
      .filter(({ atMs }) => Math.abs(this.#scale.x(atMs) - x) <= 5)
      .map(({ property }) => this.#titles.get(property) ?? property);
    const rows = [
      ...[...new Set(violated)].map((title) => ["Violated", title]),
      ...this.#layout.lanes.map((lane) => [lane.label, lane.describe(ms, this.#scale)]),
    ];
    render(
      this.#tooltip,
      h("strong", null, offset(ms, 3)),
      h(
        "dl",
        null,
        rows.map(([label, text]) => text && [h("dt", null, label), h("dd", null, text)]),
      ),
    );
    const width = this.#tooltip.offsetWidth;
    const left = x + 14 + width <= this.#scale.width ? x + 14 : x - 14 - width;
    this.#cursor.style.left = `${x}px`;
    this.#tooltip.style.left = `${Math.max(left, -this.#labels.clientWidth)}px`;
  }

  #visible() {
    return this.#range ?? [0, this.#totalMs];
  }

  #show(from, length) {
    const start = clamp(from, 0, this.#totalMs - length);
    this.#range = length < this.#totalMs ? [start, start + length] : null;
    this.hover(null);
    this.#draw();
  }

  #reveal(from, length) {
    this.#show(from, length);
    this.#plot.focus({ preventScroll: true });
    this.element.scrollIntoView({ block: "nearest" });
  }

  #draw() {
    const width = this.#plot.clientWidth;
    if (!this.#timeline || width === 0) return;
    const { faults, violations } = this.#timeline;
    const scale = (this.#scale = new Scale(...this.#visible(), width));
    this.#layout = layOut(laneGroups(this.#timeline, this.#selected));
    const { lanes, borders, height } = this.#layout;
    const selected = faults.find(({ name }) => name === this.#selected);
    const shade = selected && scale.box(selected);
    this.#canvas.setAttribute("height", height);
    render(
      this.#canvas,
      hatchPattern(),
      shade && svg("rect", { ...shade, y: axisHeight, height, class: "shade" }),
      axis(scale, height),
      violations.map(({ atMs }) =>
        svg("path", {
          class: "violation-mark",
          d: `M${scale.x(atMs)} ${height}V${axisHeight}l-4 -6h8l-4 6`,
        }),
      ),
      lanes.map((lane) => svg("g", { transform: `translate(0 ${lane.top})` }, lane.draw(scale))),
    );
    render(
      this.#labels,
      borders.map((y) => h("hr", { style: `top: ${y}px` })),
      lanes.map(({ label, top, height }) =>
        h("div", { title: label, style: `top: ${top}px; line-height: ${height}px` }, label),
      ),
    );
    render(this.#details, selected && faultDetails(selected));
    const decimals = scale.to - scale.from < 1000 ? 3 : scale.to - scale.from < 20_000 ? 1 : 0;
    render(this.#rangeText, `${offset(scale.from, decimals)} – ${offset(scale.to, decimals)}`);
  }
}
