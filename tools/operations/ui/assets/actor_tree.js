// ActorTree holds the actors of a cluster as a tree, with rates from the last two lists. Pure.

const historyLength = 40;
const collator = new Intl.Collator("en", { numeric: true });

// The name of an actor may contain '/', so its parent is the longest prefix that is an actor.
function parentOf(path, actors) {
  for (let end = path.lastIndexOf("/"); end > 0; end = path.lastIndexOf("/", end - 1)) {
    if (actors.has(path.slice(0, end))) return actors.get(path.slice(0, end));
  }
  return null;
}

// The counters start again with the process. Such an interval has no rates.
function ratesOf(now, before, seconds) {
  if (!before || now.handled < before.handled) return { rate: null, cpu: null, history: [] };
  const handled = now.handled - before.handled;
  const mean = (key) =>
    handled > 0 ? ((now[key] - before[key]) * 1000) / handled : before.means?.[key];
  return {
    rate: handled / seconds,
    cpu: Math.max(0, now.cpuSeconds - before.cpuSeconds) / seconds,
    means: { handlingSeconds: mean("handlingSeconds"), waitedSeconds: mean("waitedSeconds") }, // ms
    history: [...before.history, handled / seconds].slice(-historyLength),
  };
}

// Sorts the children, and sets `total` to the sums over the actor and all actors below it.
function addUp(actor) {
  actor.children.sort((a, b) => collator.compare(a.name, b.name)).forEach(addUp);
  actor.total = {
    rate: actor.rate,
    cpu: actor.cpu,
    mailbox: actor.mailboxDepth,
    restarts: actor.restarts,
    actors: 1,
    troubled: +(actor.state !== "running"),
  };
  for (const { total } of actor.children) {
    for (const key in total) if (total[key] !== null) actor.total[key] += total[key];
  }
}

export class ActorTree {
  actors = new Map(); // by path
  roots = [];
  #readAt = 0;

  update(statuses, readAt) {
    if (readAt === this.#readAt) return;
    const seconds = (readAt - this.#readAt) / 1000;
    this.#readAt = readAt;
    this.actors = new Map(
      statuses.map((status) => [
        status.path,
        { ...status, ...ratesOf(status, this.actors.get(status.path), seconds), children: [] },
      ]),
    );
    this.roots = [];
    for (const actor of this.actors.values()) {
      actor.parent = parentOf(actor.path, this.actors);
      actor.name = actor.path.slice(actor.parent ? actor.parent.path.length + 1 : 0);
      (actor.parent?.children ?? this.roots).push(actor);
    }
    this.roots.sort((a, b) => collator.compare(a.name, b.name)).forEach(addUp);
  }

  // Returns the visible rows from top to bottom, as { actor, depth, open, matches }. A search shows
  // the actors whose path, type or state contains all its words, with their ancestors.
  // `opened` maps paths to the choices of the user.
  rows({ node, search, opened }) {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    const visit = (actor, depth) => {
      const text = `${actor.path} ${actor.kind} ${actor.state}`.toLowerCase();
      const matches = words.every((word) => text.includes(word));
      const chosen = opened.get(actor.path);
      const open = actor.children.length > 0 && (chosen ?? (depth === 0 || !matches));
      const below =
        open || !matches ? actor.children.flatMap((each) => visit(each, depth + 1)) : [];
      if (!matches && below.length === 0) return [];
      return [{ actor, depth, open, matches }, ...(open ? below : [])];
    };
    return this.roots
      .filter((root) => !node || root.path === node)
      .flatMap((root) => visit(root, 0));
  }
}
