#include "tools/cli/cluster_view.hpp"

#include <fmt/format.h>

namespace shoal::cli {
namespace {

std::string api_of(const local::NodePlan& node) {
  return fmt::format("https://127.0.0.1:{}", node.forward_port);
}

std::string state_of(const local::NodeRecord& node) {
  if (node.killed) return "killed";
  if (!local::is_alive(node.guard)) return "ended";
  return local::shoald_of(node) == 0 ? "restarting" : "running";
}

std::string api_of(const local::Peer& peer) {
  return peer.address.empty() ? "" : "https://" + peer.address;
}

std::string state_of(const local::Peer& peer) {
  return peer.connected ? "running" : "unreachable";
}

std::string role_of(const local::NodeRecord& node, const local::Roles& roles) {
  const auto found = roles.find(node.plan.name);
  return found == roles.end() ? "Unknown" : found->second;
}

std::string node_json(const local::NodeRecord& node, const local::Roles& roles) {
  using local::json_quoted;
  bool alive = local::is_alive(node.guard);
  return fmt::format(
      R"({{"name":{},"api":{},"pid":{},"guard_pid":{},"cgroup":{},"leader":{},"state":{},)"
      R"("address":{},"role":{}}})",
      json_quoted(node.plan.name), json_quoted(api_of(node.plan)), local::shoald_of(node),
      alive ? node.guard.pid : 0, json_quoted(node.plan.cgroup), role_of(node, roles) == "Leader",
      json_quoted(state_of(node)), json_quoted(node.plan.address),
      json_quoted(role_of(node, roles)));
}

}  // namespace

std::string cluster_json(const local::ClusterRecord& record, const local::Roles& roles) {
  std::string nodes;
  for (const auto& node : record.nodes) {
    nodes += (nodes.empty() ? "" : ",") + node_json(node, roles);
  }
  return fmt::format(R"({{"kubeconfig":{},"nodes":[{}]}})", local::json_quoted(record.kubeconfig()),
                     nodes);
}

std::string cluster_table(const local::ClusterRecord& record, const local::Roles& roles) {
  std::string text = fmt::format("{:<6} {:<11} {:<7} {:>8} {:<14} {}\n", "NODE", "STATE", "ROLE",
                                 "PID", "ADDRESS", "API");
  for (const auto& node : record.nodes) {
    text += fmt::format("{:<6} {:<11} {:<7} {:>8} {:<14} {}\n", node.plan.name, state_of(node),
                        role_of(node, roles), local::shoald_of(node), node.plan.address,
                        api_of(node.plan));
  }
  return text;
}

std::string members_json(const std::vector<local::Peer>& peers) {
  using local::json_quoted;
  std::string nodes;
  for (const auto& peer : peers)
    nodes +=
        fmt::format(R"({}{{"name":{},"api":{},"leader":{},"state":{},"role":{}}})",
                    nodes.empty() ? "" : ",", json_quoted(peer.name), json_quoted(api_of(peer)),
                    peer.leader, json_quoted(state_of(peer)), json_quoted(peer.role));
  return fmt::format(R"({{"nodes":[{}]}})", nodes);
}

std::string members_table(const std::vector<local::Peer>& peers) {
  size_t width = 6;
  for (const auto& peer : peers) width = std::max(width, peer.name.size());
  std::string text = fmt::format("{:<{}} {:<11} {:<7} {}\n", "NODE", width, "STATE", "ROLE", "API");
  for (const auto& peer : peers)
    text += fmt::format("{:<{}} {:<11} {:<7} {}\n", peer.name, width, state_of(peer), peer.role,
                        api_of(peer));
  return text;
}

}  // namespace shoal::cli
