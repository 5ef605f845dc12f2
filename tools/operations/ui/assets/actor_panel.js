// The details of one actor, its kill button, and the recovery that a kill has measured.

import { h, svg } from "./dom.js";
import { capitalized, count, duration, plural, sentence } from "./format.js";
import { badge, facts, icon, notice } from "./widgets.js";

const recoverySteps = [
  ["detectSeconds", "Detected"],
  ["restartSeconds", "Restarted"],
  ["workSeconds", "Working again"],
];

export function stateBadge(state) {
  return badge({ running: "good", degraded: "bad" }[state] ?? "warn", capitalized(state));
}

export function rateText(rate) {
  return rate === null ? "–" : rate > 0 && rate < 9.95 ? rate.toFixed(1) : count(rate);
}

export function cpuText(share) {
  return share === null ? "–" : `${(share * 100).toFixed(1)}%`;
}

function sparkline(history) {
  const most = Math.max(1, ...history);
  const bars = history.map((rate, i) => {
    const height = Math.max((rate / most) * 36, 1);
    return `M${280 - (history.length - i) * 7} 36v${-height}h5v${height}z`;
  });
  const attributes = { class: "sparkline", viewBox: "0 0 280 36", preserveAspectRatio: "none" };
  return svg("svg", { ...attributes, "aria-hidden": "true" }, svg("path", { d: bars.join("") }));
}

// `death` has the seconds of recoverySteps. A step that was not reached is absent.
function recoveryBars(death) {
  const longest = Math.max(1e-6, ...recoverySteps.map(([key]) => death[key] ?? 0));
  return h(
    "dl.steps",
    null,
    recoverySteps.map(([key, label]) => [
      h("dt", null, key === "workSeconds" && death.idle ? "Ready for work" : label),
      h(
        "dd.bar",
        null,
        h("i", { style: `width: ${Math.max(((death[key] ?? 0) / longest) * 100, 1)}%` }),
      ),
      h("dd.number", null, death[key] === undefined ? "not yet" : duration(death[key] * 1000)),
    ]),
  );
}

function killOutcome({ recoverySeconds }, own) {
  if (recoverySeconds !== undefined) {
    return badge("good", `Recovered in ${duration(recoverySeconds * 1000)}`);
  }
  if (!own) return badge("warn", "Killed, but its death was not seen yet");
  if (own.state === "gone") return badge("muted", "Its supervisor does not restart it");
  if (own.state === "replaced") return badge("good", "A new actor has taken its place");
  return badge("warn", "The recovery is not complete");
}

// `kill` is { pending }, { error } or { report }, with the report of `shoal kill -o json`.
function killResult({ error, report }) {
  if (error) return notice("bad", "The kill failed.", sentence(error.message));
  if (!report) return null;
  const own = report.actors.find(({ path }) => path === report.killed);
  const others = report.actors.filter((actor) => actor !== own);
  const measured = own && own.state !== "gone" && own.state !== "replaced";
  return h(
    "div.recovery",
    null,
    killOutcome(report, own),
    measured && recoveryBars(own),
    h(
      "small",
      null,
      own?.generation > own?.generationBefore &&
        `Generation ${own.generationBefore} → ${own.generation}. `,
      others.length > 0 && `${plural(others.length, "other actor")} died with it.`,
    ),
  );
}

function lastDeath({ lastDeath: death, lastCrash }) {
  return (
    death &&
    h(
      "div.recovery",
      null,
      h("h4", null, `Last death, at ${new Date(death.time).toLocaleTimeString()}`),
      recoveryBars(death),
      h("small", null, lastCrash),
    )
  );
}

function measurements(actor) {
  return facts([
    ["Messages per second", rateText(actor.rate)],
    ["CPU", cpuText(actor.cpu)],
    ["Time per message", duration(actor.means?.handlingSeconds)],
    ["Wait in the mailbox", duration(actor.means?.waitedSeconds)],
    ["Restarts", count(actor.restarts)],
    ["Running for", duration(actor.ageSeconds * 1000)],
    actor.handling && ["Now handling", actor.handling],
    actor.quarantined > 0 && ["Quarantined messages", count(actor.quarantined)],
  ]);
}

// `actor` is undefined if the path does not exist at the moment.
export function actorPanel(path, actor, kill, { onKill, onClose }) {
  const below = actor ? actor.total.actors - 1 : 0;
  return [
    h(
      "div.panel-head",
      null,
      h(
        "div",
        null,
        h("h2", null, path),
        h("p.quiet", null, actor?.kind ?? "This actor does not run."),
      ),
      h("button.small.plain", { "aria-label": "Close", onclick: onClose }, icon("close")),
    ),
    actor &&
      h(
        "div.measurements",
        { "data-key": "measurements" },
        sparkline(actor.history),
        measurements(actor),
      ),
    h(
      "div.kill",
      { "data-key": "kill" },
      actor &&
        h(
          "div.kill-head",
          null,
          stateBadge(actor.state),
          h(
            "button.danger",
            { onclick: onKill, "aria-disabled": String(Boolean(kill?.pending)) },
            icon(kill?.pending ? "busy" : "bolt"),
            kill?.pending ? "Measuring" : below > 0 ? `Kill with ${count(below)} below` : "Kill",
          ),
        ),
      h("div", { "aria-live": "polite", "data-key": "result" }, kill && killResult(kill)),
      !kill && actor && lastDeath(actor),
    ),
  ];
}
