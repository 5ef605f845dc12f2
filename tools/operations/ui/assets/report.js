// The report of a chaos run: result, application, verdicts, recovery and timeline. It renders the
// document of docs/reference/chaos-verdicts.md, in report.html and repeatedly on the Chaos page.

import { h, render } from "./dom.js";
import { capitalized, count, dateAndTime, duration, offset, plural, sentence } from "./format.js";
import { applicationTables, faultList, recoveryTable } from "./report_tables.js";
import { Timeline } from "./timeline.js";
import { badge, disclosure, facts, hero, notice, sectionHead } from "./widgets.js";

const results = {
  held: ["good", "Held"],
  violated: ["bad", "Violated"],
  inconclusive: ["warn", "Inconclusive"],
  running: ["info", "Running", "busy"],
};

function runSummary({ result, headline, reasons, probeDepths, run }) {
  const [tone, title, iconName] = results[result];
  const total = (all, failed) => [
    count(all),
    failed > 0 && h("span.quiet", null, ` · ${count(failed)} failed`),
  ];
  const endedEarly = run.end === "interrupted" || run.end === "aborted";
  return [
    hero(tone, title, headline, iconName),
    endedEarly &&
      notice(
        "warn",
        `The run was ${run.end}, so this report is partial.`,
        run.endReason && sentence(capitalized(run.endReason)),
      ),
    result !== "running" &&
      reasons.length > 0 &&
      notice(
        "warn",
        "",
        reasons.map((reason) => h("span.line", null, sentence(capitalized(reason)))),
      ),
    probeDepths.length > 0 &&
      notice(
        "info",
        "",
        probeDepths.map((depth) => h("span.line", null, depth)),
      ),
    h(
      "div.card",
      { "data-key": "facts" },
      facts([
        ["Plan", run.name],
        ["Cluster", `${run.cluster} · ${plural(run.nodes.length, "node")}`],
        ["Started", dateAndTime(run.started)],
        ["Duration", duration(run.elapsedMs)],
        ["Faults", count(run.faults)],
        run.probeAttempts > 0 && ["Probes", total(run.probeAttempts, run.failedProbeAttempts)],
        ["API requests", total(run.calls, run.failedCalls)],
        ["Seed", h("code", null, run.seed)],
      ]),
    ),
  ];
}

function outcomeBadge(verdict, running) {
  if (verdict.outcome === "violated") return badge("bad", "Violated");
  if (verdict.outcome === "held") return badge("good", running ? "Holds" : "Held");
  if (verdict.outcome === "inconclusive") return badge("warn", "Inconclusive");
  if (running) return badge("muted", "Not yet");
  return badge(verdict.expected ? "warn" : "muted", "Never exercised");
}

function findingView(finding, timeline) {
  const show = () => timeline.showMoment(finding.atMs);
  return h(
    "div.finding",
    null,
    h(
      "div.finding-head",
      null,
      h("p", null, sentence(capitalized(finding.summary))),
      finding.atMs !== null &&
        h("button.small", { onclick: show }, `Show ${offset(finding.atMs, 1)} in the timeline`),
    ),
    finding.witness.length > 0 &&
      h(
        "ol.witness",
        { "aria-label": "History that shows it" },
        finding.witness.map((line) =>
          h(
            "li",
            null,
            h("span.quiet", null, line.atMs === null ? "" : offset(line.atMs, 3)),
            h("span", null, line.text),
          ),
        ),
      ),
  );
}

function verdictRow(verdict, running) {
  const notes = [
    verdict.concerns === "application" ? "Application" : "shoal",
    verdict.violations > 0 && plural(verdict.violations, "violation"),
    capitalized(verdict.detail),
  ];
  return h(
    "div.verdict",
    { "data-key": verdict.id, "data-outcome": verdict.outcome },
    h("div", null, h("h3", null, verdict.title), h("p", null, notes.filter(Boolean).join(" · "))),
    outcomeBadge(verdict, running),
  );
}

function violationCard(verdict, timeline) {
  const [first, ...others] = verdict.findings.map((finding) => findingView(finding, timeline));
  return h(
    "div.card.violation",
    { "data-key": verdict.id },
    verdictRow(verdict),
    first,
    others.length > 0 && disclosure(plural(others.length, "more example"), others),
  );
}

function verdictList({ verdicts, result }, timeline) {
  const running = result === "running";
  const rank = (verdict) => (running || verdict.outcome === "held" ? 1 : verdict.expected ? 0 : 2);
  const violated = verdicts.filter((verdict) => verdict.outcome === "violated");
  const others = verdicts.filter((verdict) => verdict.outcome !== "violated");
  return [
    sectionHead("Verdicts", "Each property is checked against the recorded history of the run."),
    violated.map((verdict) => violationCard(verdict, timeline)),
    others.length > 0 &&
      h(
        "div.card.verdicts",
        { "data-key": "" },
        others.sort((a, b) => rank(a) - rank(b)).map((verdict) => verdictRow(verdict, running)),
      ),
  ];
}

export class Report {
  #summary = h("section");
  #application = h("section", { id: "application" });
  #verdicts = h("section", { id: "verdicts" });
  #recovery = h("section", { id: "recovery" });
  #faults = h("div");
  #timeline = new Timeline();

  element = h(
    "div.report",
    null,
    this.#summary,
    this.#application,
    this.#verdicts,
    this.#recovery,
    h("section", { id: "timeline" }, this.#timeline.element, this.#faults),
  );

  update(report) {
    render(this.#summary, runSummary(report));
    const showFault = (fault) => this.#timeline.showFault(fault);
    this.#application.hidden = report.application.length === 0;
    render(this.#application, applicationTables(report, showFault));
    render(this.#verdicts, verdictList(report, this.#timeline));
    render(this.#recovery, recoveryTable(report.recovery));
    render(this.#faults, faultList(report.timeline, showFault));
    this.#timeline.update(report);
  }
}
