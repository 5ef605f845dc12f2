// The tables of a report: recovery by type of fault, and the list of all faults.

import { h } from "./dom.js";
import { capitalized, clamp, count, duration, offset, plural, sentence } from "./format.js";
import { badge, disclosure, empty, facts, sectionHead } from "./widgets.js";

const recoverySteps = [
  ["detect", "Detected"],
  ["restart", "Restarted"],
  ["useful", "Working again"],
];

// The bars have a logarithmic scale from 0.1 ms to 100 s.
function barWidth(ms) {
  return `width: ${clamp((Math.log10(ms) + 1) / 6, 0.02, 1) * 100}%`;
}

function spreadCell(spread, label) {
  if (!spread) return h("td.quiet", { "data-label": label }, "–");
  return h(
    "td",
    { "data-label": label },
    h(
      "div.spread",
      null,
      duration(spread.p50Ms),
      spread.worstMs > spread.p50Ms && h("span.quiet", null, ` / ${duration(spread.worstMs)}`),
      h(
        "div.bar",
        null,
        h("i.worst", { style: barWidth(spread.worstMs) }),
        h("i", { style: barWidth(spread.p50Ms) }),
      ),
    ),
  );
}

function recoveryRow(row) {
  return h(
    "tr",
    null,
    h(
      "th",
      { scope: "row" },
      row.fault,
      " ",
      h("span.quiet", null, row.target),
      " ",
      row.withoutEffect > 0 && badge("warn", `${count(row.withoutEffect)} without effect`),
    ),
    h("td.number", { "data-label": "Count" }, count(row.count)),
    recoverySteps.map(([key, label]) => spreadCell(row[key], label)),
    h(
      "td.number",
      { "data-label": "Client errors", class: row.clientErrors === 0 && "quiet" },
      count(row.clientErrors),
    ),
  );
}

export function recoveryTable(rows) {
  const byName = (a, b) => a.fault.localeCompare(b.fault) || a.target.localeCompare(b.target);
  const head = h(
    "tr",
    null,
    h("th", null, "Fault and target"),
    h("th.number", null, "Count"),
    recoverySteps.map(([, label]) => h("th.time", null, label)),
    h("th.number", null, "Client errors"),
  );
  return [
    sectionHead(
      "Recovery",
      "Time from the start of a fault, as median / worst. The bars have a logarithmic scale.",
    ),
    h(
      "div.card",
      null,
      rows.length === 0
        ? empty("No fault has been injected")
        : h(
            "table.stacking.recovery-table",
            null,
            h("thead", null, head),
            h("tbody", null, rows.toSorted(byName).map(recoveryRow)),
          ),
    ),
  ];
}

function effectBadge(fault) {
  if (fault.refusal) return badge("warn", "Refused");
  if (fault.active) return badge("info", "Active", "bolt");
  return fault.hadEffect ? badge("good", "Had an effect") : badge("warn", "No effect");
}

export function faultDetails(fault) {
  const evidence = fault.refusal || fault.evidence;
  return [
    h(
      "div.verdict",
      null,
      h(
        "div",
        null,
        h("h3", null, capitalized(fault.description)),
        evidence && h("p", null, sentence(capitalized(evidence))),
      ),
      effectBadge(fault),
    ),
    facts([
      ["Began", offset(fault.fromMs, 3)],
      ["Lasted", duration(fault.toMs - fault.fromMs)],
      ...recoverySteps.map(([key, label]) => [label, duration(fault[`${key}Ms`])]),
      ["Client errors", count(fault.clientErrors)],
      fault.endedBy && ["Ended by", fault.endedBy],
    ]),
  ];
}

export function faultList({ faults, faultsOmitted }, show) {
  if (faults.length === 0) return null;
  const row = (fault) =>
    h(
      "tr",
      null,
      h(
        "th",
        { scope: "row" },
        h("button.link", { onclick: () => show(fault) }, capitalized(fault.description)),
      ),
      h("td.number", { "data-label": "Began" }, offset(fault.fromMs, 1)),
      h("td.number", { "data-label": "Lasted" }, duration(fault.toMs - fault.fromMs)),
      h("td.wide", { "data-label": "Evidence" }, fault.refusal || fault.evidence),
      h("td.wide", null, effectBadge(fault)),
    );
  const head = h(
    "tr",
    null,
    h("th", null, "Fault"),
    h("th.number", null, "Began"),
    h("th.number", null, "Lasted"),
    h("th", null, "Evidence"),
    h("th", null, "Effect"),
  );
  const omitted = faultsOmitted > 0 ? ` (${count(faultsOmitted)} more are in run.json)` : "";
  return h(
    "div.card",
    null,
    disclosure(
      `Evidence of ${plural(faults.length, "fault")}${omitted}`,
      h("table.stacking", null, h("thead", null, head), h("tbody", null, faults.map(row))),
    ),
  );
}
