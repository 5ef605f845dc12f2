// The lanes of a report's timeline. A lane has a label, a height in pixels, draw(scale), which
// returns SVG elements, and describe(ms, scale), which returns the text for the tooltip.

import { svg } from "./dom.js";
import { capitalized, count, duration, sum } from "./format.js";

const rowHeight = 26;
const letterWidth = 6.4; // of the labels, on average
const columnWidthMin = 4;

// Maps the times from `from` to `to` to the pixels from 0 to `width`.
export class Scale {
  constructor(from, to, width) {
    Object.assign(this, { from, to, width, msPerPixel: (to - from) / width });
  }

  x(ms) {
    return (ms - this.from) / this.msPerPixel;
  }

  // Returns the visible part of a span, at least `least` pixels wide, or null.
  box({ fromMs, toMs }, least = 2) {
    if (toMs < this.from || fromMs > this.to) return null;
    const x = Math.max(this.x(fromMs), 0);
    return { x, width: Math.max(Math.min(this.x(toMs), this.width) - x, least) };
  }
}

// Draws the first of `texts` that fits into `room` pixels.
function fittingLabel(texts, x, y, room, className) {
  const text = texts.find((each) => each.length * letterWidth + 8 <= room);
  return text && svg("text", { x: x + 5, y, class: className }, text);
}

function spanAt(spans, ms) {
  return spans.find((span) => span.fromMs <= ms && ms <= span.toMs);
}

function block(box, tone, texts) {
  const shape = { ...box, y: 4, height: 18, rx: 3 };
  return svg(
    "g",
    { class: tone },
    svg("rect", { ...shape, class: "block" }),
    fittingLabel(texts, box.x, 17, box.width, "block-label") ??
      (tone === "bad" && svg("rect", { ...shape, fill: "url(#hatch)" })),
  );
}

function nodeLane({ name, spans }) {
  const stateText = (span) => capitalized(span.state.replace("-", " "));
  const drawSpan = (span, box) => {
    if (span.state === "healthy") return svg("rect", { ...box, y: 11, height: 4, class: "steady" });
    if (span.state === "unknown")
      return svg("path", { d: `M${box.x} 13h${box.width}`, class: "gap" });
    return block(box, span.state === "dead" ? "bad" : "warn", [stateText(span)]);
  };
  return {
    label: name,
    height: rowHeight,
    draw: (scale) => spans.map((span) => scale.box(span) && drawSpan(span, scale.box(span))),
    describe: (ms) => spanAt(spans, ms) && stateText(spanAt(spans, ms)),
  };
}

function leaderLane(spans) {
  const texts = (span) => (span.node ? [`${span.node} · term ${span.term}`, span.node] : ["None"]);
  const drawSpan = (span, box) =>
    block({ x: box.x, width: Math.max(box.width - 1, 2) }, span.node ? "info" : "bad", texts(span));
  return {
    label: "Leader",
    height: rowHeight,
    draw: (scale) => spans.map((span) => scale.box(span) && drawSpan(span, scale.box(span))),
    describe: (ms) => spanAt(spans, ms) && texts(spanAt(spans, ms))[0],
  };
}

// Faults that overlap go into different rows.
function faultRows(faults) {
  const rows = [[]];
  for (const fault of faults.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const free = rows.find((row) => row.length === 0 || row.at(-1).toMs < fault.fromMs);
    if (free) free.push(fault);
    else rows.push([fault]);
  }
  return rows;
}

function faultLane(faults, selected) {
  const rowHeight = 34;
  const rows = faultRows(faults);
  const drawFault = (scale, fault, next, y) => {
    const box = scale.box(fault, 4);
    if (!box) return null;
    const room = Math.min(next ? scale.x(next.fromMs) : Infinity, scale.width) - box.x;
    const classes = [
      "fault",
      fault.name === selected && "selected",
      !fault.hadEffect && !fault.active && "ineffective",
    ];
    const texts = [capitalized(fault.description), `${fault.type} ${fault.node}`, fault.type];
    return svg(
      "g",
      { class: classes.filter(Boolean).join(" "), "data-fault": fault.name },
      svg("rect", { x: box.x - 4, width: box.width + 8, y, height: rowHeight, class: "target" }),
      svg("rect", { ...box, y: y + 20, height: 9, rx: 2, class: "fault-bar" }),
      fittingLabel(texts, box.x - 5, y + 15, room, "fault-label"),
    );
  };
  const near = (fault, ms, slack) => fault.fromMs - slack <= ms && ms <= fault.toMs + slack;
  return {
    label: "Faults",
    height: rows.length * rowHeight,
    draw: (scale) =>
      rows.map((row, index) =>
        row.map((fault, i) => drawFault(scale, fault, row[i + 1], index * rowHeight)),
      ),
    describe: (ms, scale) =>
      faults
        .filter((fault) => near(fault, ms, 4 * scale.msPerPixel))
        .slice(0, 4)
        .map((fault) => capitalized(fault.description))
        .join("\n"),
  };
}

// Groups the visible buckets into columns that are wide enough to be seen.
function columnsOf(scale, bucketMs, buckets) {
  const size = Math.ceil((columnWidthMin * scale.msPerPixel) / bucketMs);
  const columns = [];
  const start = Math.max(0, Math.floor(scale.from / bucketMs / size) * size);
  for (let first = start; first < buckets && first * bucketMs < scale.to; first += size) {
    const end = Math.min(first + size, buckets);
    const span = { fromMs: first * bucketMs, toMs: end * bucketMs };
    const of = (values) => values.slice(first, end).filter((value) => value !== null);
    columns.push({ ...span, ...scale.box(span, 1), of, seconds: (span.toMs - span.fromMs) / 1000 });
  }
  return columns;
}

// One path for all columns. `extent` returns [top, height] in pixels.
function bars(columns, className, extent, gap = 1) {
  const parts = columns.map((column) => {
    const [top, height] = extent(column);
    const width = Math.max(column.width - gap, 1);
    return height > 0 ? `M${column.x} ${top}h${width}v${height}h${-width}z` : "";
  });
  return svg("path", { d: parts.join(""), class: className });
}

function bucketLane(label, height, series, bucketMs, { draw, describe }) {
  const columns = (scale) => columnsOf(scale, bucketMs, series.ok.length);
  return {
    label,
    height,
    draw: (scale) => draw(columns(scale), scale),
    describe(ms, scale) {
      const column = spanAt(columns(scale), ms);
      return column && describe(column);
    },
  };
}

function outcomes(series, column) {
  const failed = sum(column.of(series.failed));
  return `${count(sum(column.of(series.ok)))} ok${failed ? `, ${count(failed)} failed` : ""}`;
}

function probeLane(probe, bucketMs) {
  return bucketLane(probe.name, rowHeight, probe, bucketMs, {
    draw: (columns) => [
      bars(columns, "steady", (column) => [11, sum(column.of(probe.ok)) > 0 ? 4 : 0], 0),
      bars(columns, "failed", (column) => [4, sum(column.of(probe.failed)) > 0 ? 18 : 0]),
    ],
    describe: (column) => outcomes(probe, column),
  });
}

function scaleNote(scale, text) {
  return svg("text", { x: scale.width - 4, y: 12, class: "scale-note" }, text);
}

// Successful requests rise above the base line, and failed ones hang below it.
function requestLane(requests, bucketMs) {
  const base = 46;
  const rate = (column, values) => sum(column.of(values)) / column.seconds;
  return bucketLane("Requests", 62, requests, bucketMs, {
    draw(columns, scale) {
      const most = (values) => Math.max(1, ...columns.map((column) => rate(column, values)));
      const [mostOk, mostFailed] = [most(requests.ok), most(requests.failed)];
      const up = (column) => (rate(column, requests.ok) / mostOk) * 30;
      const down = (column) => Math.ceil((rate(column, requests.failed) / mostFailed) * 3) * 4;
      return [
        bars(columns, "volume", (column) => [base - up(column), up(column)]),
        bars(columns, "failed", (column) => [base + 1, down(column)]),
        columns.length > 0 && scaleNote(scale, `up to ${count(mostOk)} per second`),
      ];
    },
    describe: (column) => `${outcomes(requests, column)} in ${duration(column.seconds * 1000)}`,
  });
}

function latencyLane(requests, bucketMs) {
  const base = 52;
  const worst = (column) => Math.max(0, ...column.of(requests.worstMs));
  const median = (column) => {
    const values = column.of(requests.p50Ms).sort((a, b) => a - b);
    return values[values.length >> 1] ?? 0;
  };
  return bucketLane("Latency", 56, requests, bucketMs, {
    draw(columns, scale) {
      const most = Math.max(0, ...columns.map(worst));
      const height = (ms) => Math.sqrt(ms / Math.max(most, 10)) * 36;
      const extent = (ms) => [base - height(ms), height(ms)];
      return [
        bars(columns, "worst", (column) => extent(worst(column))),
        bars(columns, "volume", (column) => extent(median(column))),
        most > 0 && scaleNote(scale, `median and worst, up to ${duration(most)}`),
      ];
    },
    describe: (column) =>
      worst(column) > 0 && `median ${duration(median(column))}, worst ${duration(worst(column))}`,
  });
}

// Returns the lanes in groups. `selected` is the name of a fault.
export function laneGroups({ nodes, leader, faults, probes, requests, bucketMs }, selected) {
  return [
    nodes.map(nodeLane),
    [leaderLane(leader)],
    [faultLane(faults, selected)],
    probes.map((probe) => probeLane(probe, bucketMs)),
    [requestLane(requests, bucketMs), latencyLane(requests, bucketMs)],
  ].filter((group) => group.length > 0);
}
