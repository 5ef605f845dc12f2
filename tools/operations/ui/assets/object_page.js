// The Object page: why an object is not ready, its owners and dependents, and its timeline.

import { objectLink, pageLink, Source } from "./api.js";
import { h, render } from "./dom.js";
import { capitalized, listed, sentence } from "./format.js";
import { statusOf } from "./object_status.js";
import { objectTimeline } from "./object_timeline.js";
import { badge, empty, facts, hero, icon, notice, sectionHead } from "./widgets.js";

const shownNodesMax = 10;

function objectHero(object, why) {
  const status = statusOf(object);
  const tone = why ? (why.healthy ? "good" : "warn") : (status?.tone ?? "info");
  const columns = object.columns.filter(
    ([name, value]) => name !== "Name" && value !== null && value !== "" && value !== "<none>",
  );
  return [
    hero(
      tone,
      object.name,
      why ? sentence(capitalized(why.summary)) : (status?.text ?? object.kind),
    ),
    columns.length > 0 &&
      h("div.card", null, facts(columns.map(([name, value]) => [name, String(value)]))),
  ];
}

// Nearly every fix is a write, and the diagnosis may be out of date.
function fixesWithoutLeader() {
  const link = h("a", { href: pageLink("cluster") }, "Restore the quorum");
  return [[link, " first. Until then, no object can be changed."]];
}

function whyCard(why, writable) {
  const part = (title, items) =>
    items.length > 0 &&
    h(
      "div.why-part",
      null,
      h("h4", null, title),
      h(
        "ul",
        null,
        items.map((item) => h("li", null, item)),
      ),
    );
  const nodes = why.nodes
    .slice(0, shownNodesMax)
    .map(({ name, reasons, detail }) => [
      h("strong", null, name),
      `: ${detail || reasons.join(", ")}`,
    ]);
  if (why.nodes.length > nodes.length) nodes.push(`and ${why.nodes.length - nodes.length} more`);
  return h(
    "div.card.rows",
    null,
    h(
      "div.verdict",
      null,
      h("div", null, h("h3", null, capitalized(why.summary)), h("p", null, why.path.join(" → "))),
      why.healthy ? badge("good", "No problem") : badge("warn", why.cause),
    ),
    part("Evidence", why.details),
    part("Nodes", nodes),
    part("What would fix it", writable || why.healthy ? why.fixes : fixesWithoutLeader()),
  );
}

function relativeRow(object, depth, nodes, current) {
  const status = statusOf(object, nodes);
  const name =
    object.resource && !current
      ? h("a.cut", { href: objectLink(object) }, object.name)
      : h("span.cut", null, object.name);
  return h(
    "li.relative",
    { "data-key": object.uid, "aria-current": current && "true", style: `--depth: ${depth}` },
    depth > 0 && h("i.elbow"),
    h("small", null, object.kind),
    name,
    object.problem
      ? h("span.end", { title: object.problem }, badge("warn", "Cannot be read"))
      : status && h("span.end", null, badge(status.tone, status.text)),
  );
}

function relativesCard({ object, owners, dependents, truncated, unread }, nodes) {
  const top = Math.max(0, ...owners.map((owner) => owner.depth));
  const unreadKinds = unread.length > 4 ? `${unread.length} kinds` : listed(unread);
  const notes = [
    owners.length + dependents.length === 0 && "No owner and no dependent was found.",
    truncated && "There may be more than this page can show.",
    unread.length > 0 && `Could not list ${unreadKinds}, so dependents may be missing.`,
  ].filter(Boolean);
  return h(
    "div.card.relatives",
    null,
    h(
      "ul",
      null,
      owners.toReversed().map((owner) => relativeRow(owner, top - owner.depth, nodes)),
      relativeRow(object, top, nodes, true),
      dependents.map((dependent) => relativeRow(dependent, top + dependent.depth, nodes)),
    ),
    notes.length > 0 && h("small.line", null, notes.join(" ")),
  );
}

export class ObjectPage {
  element = h("div");
  #parameters;
  #nodes = [];
  #writable = true;
  #relatives;
  #why;
  #timeline;

  constructor({ parameters, signal }) {
    const source = (route, everyMs) =>
      new Source(route, parameters, { everyMs, signal, changed: () => this.#draw() });
    this.#parameters = parameters;
    this.#relatives = source("relatives", 4000);
    this.#why = source("why", 4000);
    this.#timeline = source("timeline", 4000);
    this.#draw();
  }

  update({ nodes, leader, outdated }) {
    this.#nodes = nodes;
    this.#writable = Boolean(leader) && !outdated;
    this.#draw();
  }

  #head() {
    const { resource, namespace, name } = this.#parameters;
    const { value, error } = this.#relatives;
    const crumb = (text, parameters) => [
      h("a", { href: pageLink("object", parameters) }, text),
      icon("chevron"),
    ];
    const gone = error?.status === 404;
    return h(
      "section",
      null,
      h(
        "div.crumbs",
        null,
        crumb(value?.object.kind ?? resource, { resource }),
        namespace && crumb(namespace, { resource, namespace }),
        h("span.cut", null, name),
      ),
      value
        ? objectHero(value.object, !gone && this.#why.value)
        : h(
            "div.card",
            null,
            gone ? empty("Not found", sentence(error.message)) : this.#relatives.placeholder(name),
          ),
      value &&
        (gone
          ? notice("warn", "This object was deleted.", "You see its last known state.")
          : this.#relatives.staleNotice()),
    );
  }

  #draw() {
    const [relatives, why, timeline] = [this.#relatives, this.#why, this.#timeline];
    const card = (content) => content && h("div.card", null, content);
    render(
      this.element,
      this.#head(),
      relatives.value &&
        h(
          "div.columns",
          { "data-key": "columns" },
          h(
            "section",
            null,
            sectionHead("Owners and dependents"),
            relativesCard(relatives.value, this.#nodes),
          ),
          why.value !== null &&
            h(
              "section",
              null,
              sectionHead("Diagnosis"),
              card(why.placeholder("the diagnosis")) ?? [
                whyCard(why.value, this.#writable),
                why.staleNotice(),
              ],
            ),
        ),
      (relatives.value || timeline.value) &&
        h(
          "section",
          { "data-key": "timeline" },
          sectionHead("Timeline", "Each write is indented below the write that caused it."),
          card(timeline.placeholder("the timeline")) ?? [
            timeline.staleNotice(),
            objectTimeline(timeline.value),
          ],
        ),
    );
  }
}
