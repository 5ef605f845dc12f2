// The Actors page: the live supervision tree, with a search, and the details of one actor.

import { actorPanel, cpuText, rateText, stateBadge } from "./actor_panel.js";
import { ActorTree } from "./actor_tree.js";
import { call, pageLink, Source } from "./api.js";
import { h, render } from "./dom.js";
import { clamp, count, listed, plural } from "./format.js";
import { badge, empty, icon, notice, pageHead, searchField } from "./widgets.js";

const shownRowsMax = 600;

export class ActorsPage {
  #tree = new ActorTree();
  #source;
  #nodes = []; // the names of all members
  #filter; // see ActorTree.rows()
  #selected;
  #rows = [];
  #kills = new Map(); // the latest kill, by path
  #revealPending = true;

  #head = h("div");
  #nodeChoice = h("select", { "aria-label": "Node", onchange: (event) => this.#filterBy(event) });
  #list = h("div.tree-rows", {
    role: "tree",
    tabindex: 0,
    "aria-label": "Actors",
    onkeydown: (event) => this.#onKey(event),
  });
  #panel = h("aside.card.panel");

  constructor({ parameters: { path = "", search = "", node = "" }, signal }) {
    this.#selected = path;
    this.#filter = { search, node, opened: new Map() };
    const field = searchField("Search by path, type or state", search, (event) =>
      this.#filterBy(event),
    );
    const heading = (text, extra = "") => h(`span.number${extra}`, null, text);
    this.element = h(
      "section",
      null,
      this.#head,
      h("div.filters", null, field, this.#nodeChoice),
      h(
        "div.split",
        null,
        h(
          "div.card.tree",
          null,
          h(
            "div.tree-row.tree-head",
            { "aria-hidden": "true" },
            h("span", null, "Actor"),
            heading("Messages/s"),
            heading("CPU", ".optional"),
            heading("Mailbox", ".optional"),
            heading("Restarts"),
          ),
          this.#list,
        ),
        this.#panel,
      ),
    );
    const changed = () => {
      if (this.#source.value) this.#tree.update(this.#source.value, this.#source.readAt);
      this.#draw();
    };
    this.#source = new Source("actors", {}, { everyMs: 1500, signal, changed });
    this.#draw();
  }

  update(cluster) {
    this.#nodes = cluster.nodes.map((node) => node.name);
    this.#drawHead();
  }

  #filterBy({ target }) {
    this.#filter[target === this.#nodeChoice ? "node" : "search"] = target.value;
    this.#filter.opened.clear();
    this.#list.scrollTop = 0;
    this.#select(this.#selected);
  }

  #select(path) {
    this.#selected = path;
    const { search, node } = this.#filter;
    history.replaceState(null, "", pageLink("actors", { path, search, node }));
    this.#draw();
  }

  #setOpen(path, open) {
    this.#filter.opened.set(path, open);
    this.#draw();
  }

  #onKey(event) {
    const index = this.#rows.findIndex(({ actor }) => actor.path === this.#selected);
    const { actor, open } = this.#rows[index] ?? {};
    const go = (to) => this.#select(this.#rows[clamp(to, 0, this.#rows.length - 1)].actor.path);
    const action = {
      ArrowDown: () => go(index + 1),
      ArrowUp: () => go(index - 1),
      Home: () => go(0),
      End: () => go(Infinity),
      ArrowRight: () => (actor && !open ? this.#setOpen(actor.path, true) : go(index + 1)),
      ArrowLeft: () =>
        open ? this.#setOpen(actor.path, false) : actor?.parent && this.#select(actor.parent.path),
      Escape: () => this.#select(""),
    }[event.key];
    if (!action || this.#rows.length === 0 || event.altKey) return;
    event.preventDefault();
    action();
    this.#list.querySelector("#selected")?.scrollIntoView({ block: "nearest" });
  }

  async #kill(path) {
    if (this.#kills.get(path)?.pending) return;
    this.#kills.set(path, { pending: true });
    this.#draw();
    const result = call("POST", "kill", { path });
    this.#kills.set(
      path,
      await result.then(
        (report) => ({ report }),
        (error) => ({ error }),
      ),
    );
    this.#source.refresh();
    this.#draw();
  }

  #row({ actor, depth, open, matches }) {
    const { path, children } = actor;
    const sums = actor.total;
    const cell = (value, text, extra = "") =>
      h(`span.number${extra}`, { class: !value && "zero" }, text);
    const toggle = (event) => {
      event.stopPropagation();
      this.#setOpen(path, !open);
    };
    return h(
      "div.tree-row",
      {
        role: "treeitem",
        "data-key": path,
        "aria-level": depth + 1,
        "aria-expanded": children.length > 0 && String(open),
        id: path === this.#selected && "selected",
        "aria-selected": String(path === this.#selected),
        onclick: () => this.#select(path),
      },
      h(
        "span.tree-name",
        { style: `padding-left: ${depth * 16}px`, title: path },
        h(
          "span.toggle",
          { onclick: children.length > 0 && toggle },
          children.length > 0 && icon("chevron"),
        ),
        h("span.cut", { class: !matches && "quiet" }, actor.name),
        h(
          "small.cut.optional",
          null,
          children.length > 0 ? count(actor.total.actors - 1) : actor.kind,
        ),
        actor.state !== "running"
          ? stateBadge(actor.state)
          : !open && sums.troubled > 0 && badge("warn", `${count(sums.troubled)} not running`),
      ),
      cell(sums.rate, rateText(sums.rate)),
      cell(sums.cpu >= 0.0005, cpuText(sums.cpu), ".optional"),
      cell(sums.mailbox, count(sums.mailbox), ".optional"),
      cell(sums.restarts, count(sums.restarts)),
    );
  }

  #drawHead() {
    const { actors, roots } = this.#tree;
    const silent = roots.length > 0 ? this.#nodes.filter((name) => !actors.has(name)) : [];
    const size = `${plural(actors.size, "actor")} on ${plural(roots.length, "node")}. `;
    render(
      this.#head,
      pageHead("Actors", `${roots.length > 0 ? size : ""}A branch shows the sums of its actors.`),
      this.#source.staleNotice() ??
        (silent.length > 0 &&
          notice("warn", `The actors of ${listed(silent)} are missing.`, "There was no answer.")),
    );
    render(
      this.#nodeChoice,
      ["", ...this.#nodes].map((name) =>
        h("option", { value: name, selected: name === this.#filter.node }, name || "All nodes"),
      ),
    );
  }

  #draw() {
    const path = this.#selected;
    const actor = this.#tree.actors.get(path);
    const reveal = this.#revealPending && this.#source.value;
    for (let above = reveal && actor?.parent; above; above = above.parent) {
      this.#filter.opened.set(above.path, true);
    }
    const all = this.#tree.rows(this.#filter);
    this.#rows = all.slice(0, shownRowsMax);
    this.#drawHead();
    render(
      this.#list,
      this.#source.placeholder("the actors") ?? [
        this.#rows.map((row) => this.#row(row)),
        all.length === 0 &&
          empty("No actor matches", "Try a part of a path, such as raft or n1/api."),
        all.length > shownRowsMax &&
          empty(
            `${count(all.length - shownRowsMax)} more rows`,
            "Search, or choose a node, to see them.",
          ),
      ],
    );
    const row = this.#list.querySelector("#selected");
    this.#list.setAttribute("aria-activedescendant", row?.id ?? "");
    if (reveal && row) this.#list.scrollTop = row.offsetTop - this.#list.clientHeight / 3;
    if (reveal) this.#revealPending = false;
    const actions = { onKill: () => this.#kill(path), onClose: () => this.#select("") };
    this.#panel.classList.toggle("open", Boolean(path));
    render(
      this.#panel,
      path && this.#source.value
        ? actorPanel(path, actor, this.#kills.get(path), actions)
        : empty(
            "Select an actor",
            "See its load, kill it, and measure how long it takes to recover.",
          ),
    );
  }
}
