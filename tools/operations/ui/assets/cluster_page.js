// The Cluster page: the quorum, the nodes and their links, and what each node hosts.

import { objectLink, pageLink, Source } from "./api.js";
import { linkFigure } from "./cluster_links.js";
import { h, render } from "./dom.js";
import { count, plural } from "./format.js";
import { lostQuorumCard, sinceWhen } from "./lost_quorum.js";
import { columnOf, statusOf } from "./object_status.js";
import { badge, empty, headedTable, hero, icon, loading, sectionHead } from "./widgets.js";

const shownPodsMax = 12;
const healths = {
  healthy: { tone: "good", label: "Healthy" },
  stalled: { tone: "warn", label: "Stalled" },
  wrongClock: { tone: "warn", label: "Wrong clock" },
  isolated: { tone: "warn", label: "Cut off" },
  unreachable: { tone: "bad", label: "No answer" },
  dead: { tone: "bad", label: "Dead" },
};
const healthOf = (node) => healths[node.health];

function quorumHero({ leader, term, spare, voters, workingVoters, nodes, link, outdated }, since) {
  const majority = (voters.length >> 1) + 1;
  const cut = workingVoters.some((a) => workingVoters.some((b) => a < b && link(a, b) === "down"));
  const working =
    `${workingVoters.length} of ${plural(voters.length, "voter")} ` +
    `${workingVoters.length === 1 ? "works" : "work"}, and a quorum needs ${majority}.` +
    (cut ? " Links between them are down." : "");
  if (outdated)
    return hero("muted", "State unknown", "The rest of this page is the last known state.");
  if (spare === null) {
    return hero(
      leader ? "info" : "bad",
      leader ? `${leader} leads` : "No leader",
      "The number of voters is unknown. It needs the permission to read raftstatuses.",
    );
  }
  if (spare < 0) return hero("bad", "No quorum", `${since} ${working} No object can be written.`);
  if (!leader) return hero("warn", "Electing a leader", working);
  const learners = nodes.filter((node) => node.role === "Learner" && node.health === "healthy");
  return hero(
    spare > 0 ? "good" : "warn",
    spare > 0 ? `Survives ${plural(spare, "more failure")}` : "Survives no more failures",
    [
      `${working} ${leader} leads in term ${term}.`,
      learners.length > 0 && ` ${plural(learners.length, "learner")} can replace a voter.`,
    ],
  );
}

function nodeTable(nodes) {
  const newest = Math.max(0, ...nodes.map((node) => node.appliedIndex ?? 0));
  const applied = ({ appliedIndex }) =>
    appliedIndex
      ? [
          count(appliedIndex),
          newest - appliedIndex > 100 &&
            h("small.line", null, `${count(newest - appliedIndex)} behind`),
        ]
      : "–";
  const row = (node) =>
    h(
      "tr",
      { "data-key": node.name },
      h(
        "th",
        { scope: "row" },
        h("a", { href: objectLink({ resource: "nodes", name: node.name }) }, node.name),
        h("small.line.optional", null, [node.address, node.zone].filter(Boolean).join(" · ")),
      ),
      h("td", null, node.role === "Leader" ? badge("info", "Leader", "crown") : node.role),
      h("td", null, badge(healthOf(node).tone, healthOf(node).label)),
      h("td.number", null, applied(node)),
    );
  const headings = [
    h("th", null, "Node"),
    h("th", null, "Role"),
    h("th", null, "Health"),
    h("th.number", null, "Applied"),
  ];
  return h("div.card.nodes", null, headedTable(headings, nodes.map(row)));
}

function faultSection(faults) {
  const row = ({ metadata, spec, status }) =>
    h(
      "div.verdict",
      { "data-key": metadata.name },
      h(
        "div",
        null,
        h("h3", null, `${spec.type} on ${spec.actor ?? spec.pod?.name ?? spec.node}`),
        h("p", null, [metadata.name, status.evidence.summary].filter(Boolean).join(" · ")),
      ),
      badge("info", `${status.remaining?.replace(/\.\d+/, "") ?? "0s"} left`, "bolt"),
    );
  return h(
    "section",
    { "data-key": "faults" },
    sectionHead("Active faults", [h("code", null, "shoal chaos stop"), " ends all of them."]),
    h("div.card.rows", null, faults.map(row)),
  );
}

function externalSection(controllers) {
  const row = (controller) => {
    const [kind, status, active, node, message] = ["Kind", "Status", "Active", "Node", "Message"]
      .map((name) => columnOf(controller, name))
      .map((cell) => (cell === "<none>" ? "" : cell));
    const facts = [
      `Reconciles ${kind}`,
      active && `${active} is active on ${node}`,
      plural(columnOf(controller, "Standbys"), "standby"),
      message,
    ];
    return h(
      "div.verdict",
      { "data-key": controller.uid },
      h(
        "div",
        null,
        h("h3", null, h("a", { href: objectLink(controller) }, controller.name)),
        h("p", null, facts.filter(Boolean).join(" · ")),
      ),
      badge(status === "Running" ? "good" : "warn", status),
    );
  };
  return h(
    "section.external",
    { "data-key": "external" },
    sectionHead("External controllers", "Their programs run outside of shoald."),
    h("div.card.rows", null, controllers.map(row)),
  );
}

function storageSection(source) {
  const { summary, volumes } = source.value;
  const verdict = ({ state, failures_without_outage: spare }) => {
    if (state === "Lost") return badge("bad", "Lost");
    if (source.value.state === "Unavailable") return badge("bad", "Unavailable");
    if (spare === null) return badge("muted", "Unknown");
    return badge(spare > 0 ? "good" : "warn", `Survives ${plural(spare, "failure")}`);
  };
  const row = (volume) =>
    h(
      "div.verdict",
      { "data-key": volume.volume },
      h(
        "div",
        null,
        h("h3", null, volume.claim || volume.volume),
        h("p", null, [volume.state, volume.writer, volume.problem].filter(Boolean).join(" · ")),
      ),
      verdict(volume),
    );
  return h(
    "section.storage",
    { "data-key": "storage" },
    sectionHead("Replicated volumes", `${summary}.`),
    source.staleNotice(),
    volumes.length > 0 && h("div.card.rows", null, volumes.map(row)),
  );
}

function podList(pods, node) {
  const status = (pod) => statusOf(pod, [node]);
  const rank = (pod) => (status(pod).tone === "good" ? 1 : 0);
  const row = (pod) =>
    h(
      "li",
      { "data-key": pod.uid },
      h("span.mark", { class: status(pod).tone, title: status(pod).text }, icon(status(pod).tone)),
      h("a.cut", { href: objectLink(pod) }, h("span.quiet", null, `${pod.namespace}/`), pod.name),
      rank(pod) === 0 && h("small", null, status(pod).text),
    );
  return h(
    "ul.pods",
    null,
    pods
      .toSorted((a, b) => rank(a) - rank(b))
      .slice(0, shownPodsMax)
      .map(row),
    pods.length > shownPodsMax &&
      h(
        "li",
        null,
        h(
          "a",
          { href: pageLink("object", { resource: "pods" }) },
          `and ${count(pods.length - shownPodsMax)} more`,
        ),
      ),
  );
}

function hostCard(node, pods, external, led) {
  const own = pods.value?.items.filter((pod) => columnOf(pod, "Node") === node.name);
  // The actors of an external controller run on the node of its active process.
  const shards = [
    ...node.controllers,
    ...external.filter((each) => columnOf(each, "Node") === node.name).map(({ name }) => `${name}-0`),
  ];
  const chip = (shard) => {
    const controller = shard.replace(/-\d+$/, "");
    const path = `${node.name}/${shard === "scheduler" ? "" : "controllers/"}${controller}`;
    return h("a.chip", { href: pageLink("actors", { path }) }, shard.replace(/-0$/, ""));
  };
  const heading = (text, number) => h("h4", null, text, h("span", null, number));
  return h(
    "div.card.host",
    { "data-key": node.name },
    h(
      "div.host-head",
      null,
      h("h3", null, node.name),
      node.health !== "healthy" && badge(healthOf(node).tone, healthOf(node).label),
    ),
    heading("Pods", own && `${count(own.length)}${pods.value.truncated ? " or more" : ""}`),
    pods.placeholder("pods") ?? podList(own, node),
    heading("Controllers", count(shards.length)),
    led ? h("div.chips", null, shards.map(chip)) : h("small", null, "They wait for a leader."),
  );
}

export class ClusterPage {
  element = h("div", null, loading("Asking the nodes"));
  #cluster = null;
  #pods;
  #external;
  #storage;

  constructor({ signal }) {
    const changed = () => this.#cluster && this.update(this.#cluster);
    const read = (resource) => new Source("objects", { resource }, { everyMs: 3000, signal, changed });
    this.#pods = read("pods");
    this.#external = read("controllers.shoal.dev");
    this.#storage = new Source("storage", {}, { everyMs: 3000, signal, changed });
  }

  update(cluster) {
    this.#cluster = cluster;
    if (!cluster.answered) {
      return render(this.element, empty("Nothing to show yet", "The page keeps asking the nodes."));
    }
    const external = this.#external.value?.items ?? [];
    render(
      this.element,
      h(
        "section",
        null,
        quorumHero(cluster, sinceWhen([cluster.ledAt, Date.parse(cluster.lastHeartbeat)])),
        cluster.spare < 0 && !cluster.outdated && lostQuorumCard(cluster),
        h("div.overview", null, nodeTable(cluster.nodes), linkFigure(cluster, healthOf)),
      ),
      cluster.faults.length > 0 && faultSection(cluster.faults),
      this.#storage.value && storageSection(this.#storage),
      h(
        "section",
        { "data-key": "hosts" },
        sectionHead(
          "Who hosts what",
          cluster.leader
            ? "When a node dies, its pods and controllers move to the other nodes."
            : "Nothing moves until the cluster has a leader.",
        ),
        !cluster.outdated && this.#pods.staleNotice(),
        h(
          "div.hosts",
          { "data-key": "" },
          cluster.nodes.map((node) => hostCard(node, this.#pods, external, cluster.leader)),
        ),
      ),
      external.length > 0 && externalSection(external),
    );
  }
}
