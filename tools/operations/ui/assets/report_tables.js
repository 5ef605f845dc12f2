// The tables of a report: the application, recovery by type of fault, and the list of all faults.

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

// The first cell of a row is its title, and the others are numbers.
function numberTable([first, ...labels], rows) {
  const row = ([title, ...cells]) =>
    h(
      "tr",
      null,
      h("th", { scope: "row" }, title),
      cells.map((cell, i) => h("td.number", { "data-label": labels[i] }, cell)),
    );
  const head = [h("th", null, first), labels.map((label) => h("th.number", null, label))];
  return h(
    "table.stacking",
    null,
    h("thead", null, h("tr", null, head)),
    h("tbody", null, rows.map(row)),
  );
}

const openFaultsMax = 12;

export function applicationTables({ application, timeline, result }, show) {
  if (application.length === 0) return [];
  const gap = (ms) => duration(ms || null);
  const recovery = ({ hadEffect, application: { recoveryMs: ms } }) => {
    if (ms === null) return result === "running" ? "Not yet" : badge("warn", "Not seen");
    return ms === 0 ? h("span.quiet", null, hadEffect ? "Unaffected" : "No effect") : duration(ms);
  };
  const availability = numberTable(
    ["Probe or workload", "Baseline", "Availability", "Longest gap", "Unobserved"],
    application.map((row) => [
      row.name,
      row.baseline,
      `${(100 * row.availability).toFixed(2)}%`,
      gap(row.longestGapMs),
      gap(row.unobservedMs),
    ]),
  );
  const faults = timeline.faults.filter((fault) => !fault.refusal);
  const impacts = numberTable(
    ["Fault", "Recovered after", "Longest gap", "Errors"],
    faults.map((fault) => [
      h("button.link", { onclick: () => show(fault) }, capitalized(fault.description)),
      recovery(fault),
      gap(fault.application.longestGapMs),
      count(fault.application.errors),
    ]),
  );
  const title = `Recovery from ${plural(faults.length, "fault")}`;
  return [
    sectionHead("Application", "A workload is available while at least one of its pods is ready."),
    h("div.card", null, availability),
    faults.length > 0 &&
      h("div.card", null, faults.length > openFaultsMax ? disclosure(title, impacts) : impacts),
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
        fault.deaths.map((death) => h("p", null, sentence(capitalized(death)))),
      ),
      effectBadge(fault),
    ),
    facts([
      ["Fault", fault.name],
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
