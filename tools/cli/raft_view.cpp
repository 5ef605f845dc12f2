#include "tools/cli/raft_view.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

struct Peer {
  std::string name, state;
  uint64_t match = 0, lag = 0, in_flight = 0, snapshot = 0;
  bool active = false;
};

// The report of one node.
struct NodeReport {
  std::string node, role, vote, leader;
  uint64_t term = 0, first = 0, last = 0, committed = 0, applied = 0, configuration = 0, held = 0;
  bool joint = false;
  std::vector<std::string> voters, outgoing, learners, witnesses;
  std::map<std::string, std::string> zones;  // of members that have a zone
  uint64_t level = 0;                        // 0: not reported
  std::string level_verdict;
  std::vector<Peer> peers;
};

std::optional<NodeReport> read(const std::string& item) {
  const auto root = json::parse(item);
  if (!root.ok()) return std::nullopt;
  const json::Value& status = json::at(*root, "status");
  const auto number = [](const json::Value& from, json::Keys keys) {
    return static_cast<uint64_t>(json::integer_at(from, keys));
  };
  NodeReport report;
  report.node = json::text_at(*root, {"metadata", "name"});
  report.role = json::text_at(status, "role");
  report.vote = json::text_at(status, "vote");
  report.leader = json::text_at(status, "leader");
  report.term = number(status, {"term"});
  report.first = number(status, {"log", "first"});
  report.last = number(status, {"log", "last"});
  report.committed = number(status, {"log", "committed"});
  report.applied = number(status, {"log", "applied"});
  report.held = number(status, {"heldAt"});
  report.configuration = number(status, {"configuration", "index"});
  report.joint = json::is_true_at(status, {"configuration", "joint"});
  report.voters = json::texts_at(status, {"configuration", "voters"});
  report.outgoing = json::texts_at(status, {"configuration", "votersOutgoing"});
  report.learners = json::texts_at(status, {"configuration", "learners"});
  report.witnesses = json::texts_at(status, {"configuration", "witnesses"});
  report.level = number(status, {"featureLevel", "level"});
  report.level_verdict = json::text_at(status, {"featureLevel", "verdict"});
  for (const auto& member : json::list_at(status, "members"))
    if (const auto zone = json::text_at(member, "zone"); !zone.empty())
      report.zones[json::text_at(member, "name")] = zone;
  for (const auto& peer : json::list_at(status, "peers"))
    report.peers.push_back({json::text_at(peer, "name"), json::text_at(peer, "state"),
                            number(peer, {"match"}), number(peer, {"lag"}),
                            number(peer, {"inFlight"}), number(peer, {"pendingSnapshot"}),
                            json::is_true_at(peer, {"active"})});
  return report;
}

std::string joined_words(const std::vector<std::string>& words) {
  std::string all;
  for (const auto& word : words) all += (all.empty() ? "" : " ") + word;
  return all.empty() ? "none" : all;
}

std::string or_dash(const std::string& word) {
  return word.empty() ? "-" : word;
}

std::string nodes_table(const std::vector<RaftAnswer>& answers) {
  using std::to_string;
  std::vector<TableRow> rows = {
      {"NODE", "ROLE", "TERM", "VOTE", "LEADER", "FIRST", "LAST", "COMMITTED", "APPLIED"}};
  for (const auto& answer : answers) {
    if (const auto report = read(answer.item))
      rows.push_back({report->node, report->role, to_string(report->term), or_dash(report->vote),
                      or_dash(report->leader), to_string(report->first), to_string(report->last),
                      to_string(report->committed), to_string(report->applied)});
    else
      rows.push_back({answer.node, "does not answer: " + answer.why});
  }
  return format_table(rows, "llrllrrrr");
}

// "zones of the voters: a n1 n4; b n2; c n3"
std::string zones_text(const NodeReport& report) {
  if (report.zones.empty()) return "";
  std::map<std::string, std::string> voters;
  for (const auto& voter : report.voters) {
    auto zone = report.zones.find(voter);
    voters[zone == report.zones.end() ? "-" : zone->second] += " " + voter;
  }
  std::string out;
  for (const auto& [zone, names] : voters) out += (out.empty() ? "" : ";") + (" " + zone) + names;
  return "zones of the voters:" + out + "\n";
}

std::string group_text(const NodeReport& report) {
  auto out = fmt::format("\nconfiguration of index {}, as {} has it: voters {}; learners {}",
                         report.configuration, report.node, joined_words(report.voters),
                         joined_words(report.learners));
  if (!report.witnesses.empty()) out += "; witnesses " + joined_words(report.witnesses);
  if (report.joint) out += "; joint with the outgoing voters " + joined_words(report.outgoing);
  out += "\n" + zones_text(report);
  if (report.level)
    out += fmt::format("feature level {}; {}\n", report.level, report.level_verdict);
  return out;
}

std::string peers_table(const NodeReport& leader) {
  if (leader.peers.empty()) return "";
  std::vector<TableRow> rows = {{"PEER", "STATE", "MATCH", "LAG", "IN FLIGHT", "ACTIVE"}};
  for (const auto& peer : leader.peers) {
    const auto state = peer.snapshot ? fmt::format("Snapshot@{}", peer.snapshot) : peer.state;
    rows.push_back({peer.name, state, std::to_string(peer.match), std::to_string(peer.lag),
                    std::to_string(peer.in_flight), peer.active ? "yes" : "no"});
  }
  return "\n" + format_table(rows, "llrrr");
}

// Returns the number of voters that the leader has heard from recently, including itself.
size_t heard(const NodeReport& leader, const std::vector<std::string>& voters) {
  size_t count = 0;
  for (const auto& voter : voters) {
    bool active = voter == leader.node;
    for (const auto& peer : leader.peers) active |= peer.name == voter && peer.active;
    count += active ? 1 : 0;
  }
  return count;
}

bool has_majority(const NodeReport& leader) {
  for (const auto* half : {&leader.voters, &leader.outgoing})
    if (!half->empty() && heard(leader, *half) <= half->size() / 2) return false;
  return true;
}

// Returns the node with the newest term that still follows a leader. Used if the leader itself does
// not answer. Followers forget a leader after an election timeout without messages.
const NodeReport* newest_follower(const std::vector<NodeReport>& answers) {
  const NodeReport* newest = nullptr;
  for (const auto& report : answers)
    if (!report.leader.empty() && (!newest || report.term > newest->term)) newest = &report;
  return newest;
}

// Whether the leader and the nodes that follow it are a majority.
bool is_followed(const std::vector<NodeReport>& answers, const NodeReport& follower) {
  for (const auto* half : {&follower.voters, &follower.outgoing}) {
    size_t count = 0;
    for (const auto& voter : *half) {
      bool follows = voter == follower.leader;
      for (const auto& report : answers)
        follows |= report.node == voter && report.leader == follower.leader &&
                   report.term == follower.term;
      count += follows ? 1 : 0;
    }
    if (!half->empty() && count <= half->size() / 2) return false;
  }
  return true;
}

constexpr std::string_view what_to_do =
    "Start the nodes that are down; if most voters are lost for good, see `shoal recover --help`";

void judge_without_leader(const std::vector<NodeReport>& answers, size_t asked, RaftView& view) {
  const NodeReport* follower = newest_follower(answers);
  const bool alone = asked == 1 && answers.size() == 1;
  if (alone && follower) {
    view.led = true;
    view.verdict = fmt::format("{} follows {}, the leader of term {}", follower->node,
                               follower->leader, follower->term);
  } else if (alone) {
    view.verdict =
        fmt::format("{} hears no leader and cannot accept writes. {}", answers[0].node, what_to_do);
  } else if (follower && is_followed(answers, *follower)) {
    view.led = true;
    view.verdict = fmt::format("{} leads term {} according to most voters, but does not answer",
                               follower->leader, follower->term);
  } else {
    view.verdict = fmt::format("there is no leader, and {} of {} nodes answer: writes fail. {}",
                               answers.size(), asked, what_to_do);
  }
}

}  // namespace

RaftView view_raft(const std::vector<RaftAnswer>& answers) {
  RaftView view;
  view.text = nodes_table(answers);
  std::string held;
  std::optional<NodeReport> leader, newest;
  std::vector<NodeReport> all;
  for (const auto& answer : answers) {
    auto report = read(answer.item);
    if (!report) continue;
    if (report->held)
      held += fmt::format(
          "{} is held before entry {}, which crashed it repeatedly: see `shoal raft --help`\n",
          report->node, report->held);
    // If two nodes report that they are the leader, the one with the higher term is right.
    if (report->role == "Leader" && (!leader || report->term > leader->term)) leader = report;
    if (!newest || report->configuration >= newest->configuration) newest = report;
    all.push_back(*std::move(report));
  }
  if (leader) newest = leader;
  if (newest) view.text += group_text(*newest);
  if (leader) view.text += peers_table(*leader);
  if (leader && has_majority(*leader)) {
    view.led = true;
    view.verdict = fmt::format("{} leads term {} and hears {} of {} voters", leader->node,
                               leader->term, heard(*leader, leader->voters), leader->voters.size());
  } else if (leader) {
    view.verdict = fmt::format("{} reports that it leads, but hears too few voters: writes fail",
                               leader->node);
  } else {
    judge_without_leader(all, answers.size(), view);
  }
  view.text += "\n" + held + view.verdict + "\n";
  return view;
}

std::string raft_json(const std::vector<RaftAnswer>& answers) {
  std::string items, missing;
  for (const auto& answer : answers) {
    if (!answer.item.empty()) {
      items += (items.empty() ? "" : ",") + answer.item;
      continue;
    }
    missing += fmt::format(R"({}{{"node":{},"why":{}}})", missing.empty() ? "" : ",",
                           local::json_quoted(answer.node), local::json_quoted(answer.why));
  }
  auto view = view_raft(answers);
  return fmt::format(R"({{"items":[{}],"unanswered":[{}],"led":{},"verdict":{}}})", items, missing,
                     view.led, local::json_quoted(view.verdict));
}

}  // namespace shoal::cli
