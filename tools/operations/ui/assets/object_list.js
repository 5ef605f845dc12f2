// The Object page before an object is chosen: the objects of one kind, with a search.

import { objectLink, pageLink, Source } from "./api.js";
import { h, render } from "./dom.js";
import { count } from "./format.js";
import { columnOf, statusOf } from "./object_status.js";
import { badge, empty, headedTable, pageHead, searchField } from "./widgets.js";

const shownObjectsMax = 200;

function objectTable(objects, nodes) {
  const state = (status) => status && badge(status.tone, status.text);
  const namespaced = objects.some((object) => object.namespace);
  const row = (object) =>
    h(
      "tr",
      { "data-key": object.uid },
      h("th", { scope: "row" }, h("a", { href: objectLink(object) }, object.name)),
      namespaced && h("td.quiet", null, object.namespace),
      h("td", null, state(statusOf(object, nodes))),
      h("td.number.quiet.optional", null, columnOf(object, "Age")),
    );
  const headings = [
    h("th", null, "Name"),
    namespaced && h("th", null, "Namespace"),
    h("th", null, "State"),
    h("th.number.optional", null, "Age"),
  ];
  return headedTable(headings, objects.map(row));
}

export class ObjectList {
  #resource;
  #nodes = [];
  #search = "";
  #sources;
  #kindChoice = h("select", { "aria-label": "Kind", onchange: () => this.#choose() });
  #list = h("div");
  #namespaceField;
  #signal;
  #choice = new AbortController();

  constructor({ parameters: { resource = "deployments.apps", namespace = "" }, signal }) {
    const changed = () => this.#draw();
    const onSearch = ({ target }) => {
      this.#search = target.value.toLowerCase();
      this.#draw();
    };
    this.#signal = signal;
    this.#sources = { kinds: new Source("resources", {}, { everyMs: 30_000, signal, changed }) };
    this.#namespaceField = h("input.namespace", {
      value: namespace,
      placeholder: "All namespaces",
      "aria-label": "Namespace",
      spellcheck: "false",
      onchange: () => this.#choose(),
    });
    this.element = h(
      "section",
      null,
      pageHead(
        "Object",
        "Choose an object to see its relatives, why it is not ready, and its history.",
      ),
      h(
        "div.filters",
        null,
        searchField("Search by name", "", onSearch),
        this.#kindChoice,
        this.#namespaceField,
      ),
      this.#list,
    );
    this.#choose(resource);
  }

  update({ nodes }) {
    this.#nodes = nodes;
  }

  #choose(resource = this.#kindChoice.value) {
    const parameters = { resource, namespace: this.#namespaceField.value.trim() };
    this.#resource = resource;
    this.#choice.abort();
    this.#choice = new AbortController();
    const signal = AbortSignal.any([this.#signal, this.#choice.signal]);
    const changed = () => this.#draw();
    this.#sources.objects = new Source("objects", parameters, { everyMs: 3000, signal, changed });
    history.replaceState(null, "", pageLink("object", parameters));
    this.#draw();
  }

  #drawKinds() {
    const kinds = this.#sources.kinds.value ?? [{ id: this.#resource, kind: this.#resource }];
    const ambiguous = ({ kind }) => kinds.filter((other) => other.kind === kind).length > 1;
    render(
      this.#kindChoice,
      kinds
        .toSorted((a, b) => a.kind.localeCompare(b.kind))
        .map((each) =>
          h(
            "option",
            { "data-key": each.id, value: each.id, selected: each.id === this.#resource },
            ambiguous(each) ? each.id : each.kind,
          ),
        ),
    );
  }

  #draw() {
    const { objects } = this.#sources;
    this.#drawKinds();
    const found = (objects.value?.items ?? []).filter((object) =>
      `${object.namespace}/${object.name}`.toLowerCase().includes(this.#search),
    );
    const more = found.length > shownObjectsMax || objects.value?.truncated;
    render(
      this.#list,
      objects.staleNotice(),
      h(
        "div.card",
        { "data-key": "" },
        objects.placeholder(this.#resource) ?? [
          found.length > 0
            ? objectTable(found.slice(0, shownObjectsMax), this.#nodes)
            : empty("No objects", "Choose another kind or namespace, or change the search."),
          more &&
            empty(
              `Only ${count(Math.min(found.length, shownObjectsMax))} are shown`,
              "Search, or name a namespace, to see others.",
            ),
        ],
      ),
    );
  }
}
