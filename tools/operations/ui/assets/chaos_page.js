// The Chaos page: a form that starts a run, its progress, and its growing report.

import { call, Source } from "./api.js";
import { h, render } from "./dom.js";
import { capitalized, clamp, listed, offset, sentence } from "./format.js";
import { Report } from "./report.js";
import { disclosure, icon, loading, notice, pageHead } from "./widgets.js";

const lengths = [
  [30, "30 seconds"],
  [120, "2 minutes"],
  [600, "10 minutes"],
  [3600, "1 hour"],
];

function presetChoice({ name, summary }, index) {
  return h(
    "label.preset",
    null,
    h("input", { type: "radio", name: "preset", value: name, checked: index === 0 }),
    h(
      "span",
      null,
      h("strong.line", null, capitalized(name)),
      h("small", null, capitalized(summary)),
    ),
  );
}

function field(label, control) {
  return h("label.field", null, h("small", null, label), control);
}

function runForm(presets, onsubmit, disabled) {
  return h(
    "form.card",
    { onsubmit, "data-key": "form" },
    h("div.presets", { role: "radiogroup", "aria-label": "Faults" }, presets.map(presetChoice)),
    h(
      "div.fields",
      null,
      field(
        "Duration",
        h(
          "select",
          { name: "seconds" },
          lengths.map(([seconds, text]) =>
            h("option", { value: seconds, selected: seconds === 120 }, text),
          ),
        ),
      ),
      field(
        "Seed",
        h("input", {
          name: "seed",
          placeholder: "Random",
          inputmode: "numeric",
          pattern: "[0-9]*",
          size: 10,
        }),
      ),
      field(
        "Probe of your application (optional)",
        h("input", { name: "probe", placeholder: "http://web/ gap<2s", spellcheck: "false" }),
      ),
      h("button.primary", { disabled }, icon("bolt"), "Start run"),
    ),
  );
}

function progressCard(run, stopping, onclick) {
  const share = clamp(run.elapsedMs / Math.max(run.lengthMs, 1), 0, 1);
  const phase = run.phase === "injecting" ? "Injecting faults" : capitalized(run.phase);
  return h(
    "div.card.progress",
    { "data-key": "progress" },
    h(
      "div.progress-head",
      null,
      h(
        "div",
        null,
        h(
          "h3",
          null,
          phase,
          " ",
          h("span.quiet", null, `${offset(share * run.lengthMs)} of ${offset(run.lengthMs)}`),
        ),
        h("small.cut.line", null, run.lines.at(-1) ?? "\u00a0"),
      ),
      h("button", { onclick, disabled: stopping }, stopping ? "Stopping" : "Stop run"),
    ),
    h(
      "div.bar",
      { role: "progressbar", "aria-label": phase, "aria-valuenow": Math.round(share * 100) },
      h("i", { style: `width: ${share * 100}%` }),
    ),
  );
}

function runLog({ lines }) {
  return h(
    "div.card",
    null,
    disclosure(
      "Log of the run",
      h(
        "ol.witness.log",
        null,
        lines.map((line) => h("li", null, line)),
      ),
    ),
  );
}

export class ChaosPage {
  #control = h("section");
  #result = h("div");
  #log = h("div");
  #report = null;
  #shownReport = ""; // as JSON
  #source;
  #refusing = []; // nodes without --allow-faults
  #error = null; // of the last request to start or stop
  #pending = ""; // start or stop
  #formWanted = false;
  #noQuorum = false;

  element = h("div", null, this.#control, this.#result, this.#log);

  constructor({ signal }) {
    this.#source = new Source("chaos", {}, { everyMs: 1000, signal, changed: () => this.#draw() });
    this.#draw();
  }

  update({ nodes, spare }) {
    this.#noQuorum = spare < 0;
    this.#refusing = nodes.filter((node) => node.faultsAllowed === false).map((node) => node.name);
    this.#draw();
  }

  async #send(action, parameters) {
    [this.#pending, this.#error] = [action, null];
    this.#draw();
    try {
      this.#source.value = await call("POST", `chaos/${action}`, parameters);
      this.#formWanted = false;
    } catch (error) {
      this.#error = error;
    }
    if (action === "start" || this.#error) this.#pending = "";
    this.#draw();
  }

  #form(presets, run) {
    const start = (event) => {
      event.preventDefault();
      this.#send(
        "start",
        [...new FormData(event.target)].filter(([, value]) => value.trim()),
      );
    };
    const failure = this.#error?.message ?? run?.failure;
    return [
      pageHead(
        "Chaos",
        "A run brings its own workload, injects faults, and checks what shoal " +
          "promises. Its faults affect the whole cluster, and each one ends by itself.",
      ),
      this.#refusing.length > 0 &&
        notice(
          "warn",
          `Faults are off on ${listed(this.#refusing)}.`,
          "Start shoald with ",
          h("code", null, "--allow-faults"),
          " to turn them on.",
        ),
      this.#noQuorum && notice("warn", "A run needs a quorum.", "The Cluster page says what to do."),
      runForm(presets, start, this.#pending === "start" || this.#noQuorum),
      failure && h("div", { role: "alert" }, notice("bad", "The run failed.", sentence(failure))),
    ];
  }

  #controls({ presets, run }) {
    if (run && run.phase !== "finished") {
      return [
        progressCard(run, this.#pending === "stop", () => this.#send("stop")),
        this.#error && notice("bad", "Cannot stop the run.", sentence(this.#error.message)),
        !run.report && loading("The report appears when the workload runs"),
      ];
    }
    if (this.#pending === "stop") this.#pending = "";
    if (!run?.report || this.#formWanted) return this.#form(presets, run);
    const onclick = () => {
      this.#formWanted = true;
      this.#draw();
    };
    return h(
      "div.card.progress",
      { "data-key": "finished" },
      h(
        "div.progress-head",
        null,
        h(
          "div",
          null,
          h("h3", null, "Finished"),
          h(
            "small",
            null,
            run.failure || ["report.html and run.json are in ", h("code", null, run.folder)],
          ),
        ),
        h("button.primary", { onclick }, "New run"),
      ),
    );
  }

  #showReport(report) {
    const text = JSON.stringify(report);
    if (text === this.#shownReport) return;
    this.#shownReport = text;
    if (!report) {
      this.#report = null;
      return this.#result.replaceChildren();
    }
    if (!this.#report) this.#result.append((this.#report = new Report()).element);
    this.#report.update(report);
  }

  #draw() {
    const run = this.#source.value?.run;
    render(
      this.#control,
      this.#source.placeholder("the runs") ?? this.#controls(this.#source.value),
    );
    this.#showReport(run?.report ?? null);
    render(this.#log, run?.lines.length > 0 && runLog(run));
  }
}
