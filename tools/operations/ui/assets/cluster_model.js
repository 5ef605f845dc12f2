// Combines what several nodes report into one picture of the cluster. The nodes may disagree, for
// example in a partition. Pure.

function highest(items, rank) {
  return items.reduce((best, item) => (best && rank(best) >= rank(item) ? best : item), undefined);
}

// Returns whether `name` reaches a majority of the voters among the nodes in `alive`. While the
// voters change, it needs a majority of the old and of the new group.
function canLead(name, alive, { voters, votersOutgoing, witnesses }, link) {
  const follows = (other) =>
    alive.includes(other) && (other === name || link(name, other) !== "down");
  const majority = (group) => group.length === 0 || 2 * group.filter(follows).length > group.length;
  return !witnesses.includes(name) && majority(voters) && majority(votersOutgoing);
}

// Returns how many of the voters in `alive` may fail, whichever they are, or -1 without a quorum.
// It tries the subsets, because links may be down; a cluster has only a few voters.
function spareVoters(alive, configuration, link, first = 0) {
  if (!alive.some((name) => canLead(name, alive, configuration, link))) return -1;
  const without = (_, i) =>
    i < first ? Infinity : 1 + spareVoters(alive.toSpliced(i, 1), configuration, link, i);
  return Math.min(...alive.map(without));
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
  if (belief.health === "WrongClock") return "wrongClock";
  return belief.stalled ? "stalled" : "healthy";
}

function roleOf(name, leader, own, configuration) {
  if (name === leader) return "Leader";
  if (configuration?.witnesses.includes(name)) return "Witness";
  if (configuration?.voters.includes(name)) return "Voter";
  if (configuration?.learners.includes(name)) return "Learner";
  return own?.role === "Leader" ? "Voter" : (own?.role ?? "Unknown");
}

// `answer` is that of /api/cluster. In the result, `leader` is empty without a quorum, `freshest`
// is the best node to ask, and `spare` is null if the user may not read the state of Raft.
export function summarize({ views: asked, ...answer }) {
  const views = asked
    .filter((view) => view.peers)
    .map((view) => ({
      ...view,
      peers: new Map(view.peers.map((peer) => [peer.metadata.name, peer.status])),
    }));
  if (views.length === 0) {
    return { ...answer, answered: false, problem: asked[0].problem, nodes: [], freshest: "" };
  }
  const reports = views.flatMap((view) => [...view.peers]).filter(([, peer]) => peer.connected);
  const ownReport = new Map(reports);
  const claim = highest(
    reports.filter(([, peer]) => peer.role === "Leader"),
    ([, p]) => p.term,
  );
  const main =
    views.find((view) => view.node === claim?.[0]) ??
    highest(views, (view) =>
      view.peers.get(claim?.[0])?.connected ? Infinity : view.peers.get(view.node)?.appliedIndex,
    );
  const configurations = views.flatMap((view) =>
    view.raft.map((raft) => raft.status.configuration),
  );
  const configuration = highest(configurations.filter(Boolean), (each) => each.index);
  const link = (a, b) => linkState(views, a, b);
  const voters = [
    ...new Set([configuration?.voters ?? [], configuration?.votersOutgoing ?? []].flat()),
  ];
  const working = voters.filter((name) => ownReport.has(name) && !main.peers.get(name)?.stalled);
  const spare = configuration ? spareVoters(working, configuration, link) : null;
  const leads = claim && (!configuration || canLead(claim[0], working, configuration, link));
  const leader = leads ? claim[0] : "";
  const nodes = [...main.peers].map(([name, belief]) => ({
    ...belief,
    name,
    role: roleOf(name, leader, ownReport.get(name), configuration),
    health: healthOf(belief, ownReport.get(name), belief.connected || !leader),
    answers: ownReport.has(name),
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
    voters,
    workingVoters: working,
    nodes,
    link,
  };
}
