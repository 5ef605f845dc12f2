// Combines what several nodes report into one picture of the cluster. The nodes may disagree, for
// example in a partition. Pure.

import { sum } from "./format.js";

function highest(items, rank) {
  return items.reduce((best, item) => (best && rank(best) >= rank(item) ? best : item), undefined);
}

// Returns how many more voters may fail. It is negative without a majority.
function spareVoters({ voters, votersOutgoing }, works) {
  const spare = (group) => sum(group.map((name) => +works(name))) - (group.length >> 1) - 1;
  return Math.min(...[voters, votersOutgoing].filter((group) => group.length > 0).map(spare));
}

// A link is up if one end reaches the other and no end says otherwise. Returns up, down or unknown.
function linkState(views, a, b) {
  const says = (from, to) => views.find((view) => view.node === from)?.peers.get(to)?.connected;
  const reports = [says(a, b), says(b, a)];
  return reports.includes(false) ? "down" : reports.includes(true) ? "up" : "unknown";
}

function healthOf(belief, own, heardByLeader) {
  if (!own) return belief.declaredDead ? "dead" : "unreachable";
  if (!heardByLeader) return "isolated";
  if (belief.declaredDead) return "dead";
  return belief.stalled ? "stalled" : "healthy";
}

function roleOf(name, leader, own, configuration) {
  if (name === leader) return "Leader";
  if (configuration?.witnesses.includes(name)) return "Witness";
  if (configuration?.voters.includes(name)) return "Voter";
  if (configuration?.learners.includes(name)) return "Learner";
  return own?.role === "Leader" ? "Voter" : own?.role ?? "Unknown";
}

// `answer` is that of /api/cluster. In the result, `leader` is empty without a quorum, `freshest`
// is the best node to ask, and `spare` is null if the user may not read the state of Raft.
export function summarize({ views: asked, ...answer }) {
  const views = asked.filter((view) => view.peers).map((view) => ({
    ...view,
    peers: new Map(view.peers.map((peer) => [peer.metadata.name, peer.status])),
  }));
  if (views.length === 0) {
    return { ...answer, answered: false, problem: asked[0].problem, nodes: [], freshest: "" };
  }
  const reports = views.flatMap((view) => [...view.peers]).filter(([, peer]) => peer.connected);
  const ownReport = new Map(reports);
  const claim = highest(reports.filter(([, peer]) => peer.role === "Leader"), ([, p]) => p.term);
  const main = views.find((view) => view.node === claim?.[0]) ?? highest(views, (view) =>
    (view.peers.get(claim?.[0])?.connected ? Infinity : view.peers.get(view.node)?.appliedIndex));
  const configurations = views.flatMap((view) => view.raft.map((raft) => raft.status.configuration));
  const configuration = highest(configurations.filter(Boolean), (each) => each.index);
  const works = (name) => Boolean(main.peers.get(name)?.connected && !main.peers.get(name).stalled);
  const spare = configuration ? spareVoters(configuration, works) : null;
  const leader = claim && !(spare < 0) ? claim[0] : "";
  const nodes = [...main.peers].map(([name, belief]) => ({
    ...belief,
    name,
    role: roleOf(name, leader, ownReport.get(name), configuration),
    health: healthOf(belief, ownReport.get(name), belief.connected || !leader),
    appliedIndex: ownReport.get(name)?.appliedIndex,
    faultsAllowed: ownReport.get(name)?.faultsAllowed,
    controllers: belief.controllers ?? [],
  }));
  return {
    ...answer,
    answered: true,
    leader,
    term: Math.max(0, ...reports.map(([, peer]) => peer.term)),
    freshest: main.node,
    spare,
    voters: configuration?.voters ?? [],
    workingVoters: configuration?.voters.filter(works) ?? [],
    nodes,
    link: (a, b) => linkState(views, a, b),
  };
}
