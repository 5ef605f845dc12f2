#include "tools/machines/upgrade/cluster_control.hpp"

#include <fmt/format.h>

#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/client/replicated/pool_overview.hpp"

namespace shoal::upgrade {
namespace {

constexpr Duration poll_gap = std::chrono::milliseconds(400);
constexpr Duration unavailable_wait_max = std::chrono::seconds(10);
constexpr Duration admin_timeout = std::chrono::seconds(10);

class LiveControl final : public ClusterControl {
 public:
  explicit LiveControl(ClusterConnections connections) : connections_(std::move(connections)) {}

  Result<std::string> id() override {
    std::string found;
    SHOAL_TRY(with_link("", [&](link::ClientLink& link) {
      found = link.cluster();
      return Status();
    }));
    return found;
  }

  Result<json::Value> send(const std::string& method, const std::string& target,
                           const std::string& body) override {
    Result<std::string> answer = std::string();
    SHOAL_TRY(while_unavailable(
        [&] { return (answer = connections_.send(method, target, body)).status(); }));
    return json::parse(*answer);
  }

  Status hold_level(bool held) override {
    return with_link("", [&](link::ClientLink& link) { return set_level_hold(link, held); });
  }

  Status remove_member(const std::string& name, bool running, const std::string& asked) override {
    const Status status = with_link(asked, [&](link::ClientLink& link) {
      return cluster::ask_node(link, cluster::RemoveMember{.name = name, .running = running},
                               admin_timeout)
          .status();
    });
    return status.code() == Code::not_found ? Status() : status;
  }

  MonoTime now() override { return system_clock().mono(); }
  void pause() override { std::this_thread::sleep_for(poll_gap); }
  void report(const std::string& line) override { connections_.report(line); }

 private:
  Status while_unavailable(const std::function<Status()>& attempt) {
    Status last;
    (void)poll(unavailable_wait_max, [&] {
      last = attempt();
      return last.code() == Code::unavailable || last.code() == Code::timeout ? last : Status();
    });
    return last;
  }

  // The node at the other end of an older link may have been restarted.
  Status with_link(const std::string& node, const std::function<Status(link::ClientLink&)>& use) {
    return while_unavailable([&]() -> Status {
      SHOAL_ASSIGN(const auto link, connections_.open_link(node));
      return use(*link);
    });
  }

  const ClusterConnections connections_;
};

}  // namespace

// The marks must be current (node_service.hpp). They are read first, because a command removes its
// mark only after the members show the result of its work.
Result<ClusterState> ClusterControl::state() {
  SHOAL_ASSIGN(const auto nodes, send("GET", "/api/v1/nodes"));
  SHOAL_ASSIGN(const auto stand_ins,
               send("GET", fmt::format("{}?labelSelector={}", stand_ins_path, stand_in_label)));
  SHOAL_ASSIGN(const auto peers, send("GET", "/apis/shoal.dev/v1alpha1/peers"));
  SHOAL_ASSIGN(const auto raft, send("GET", "/apis/shoal.dev/v1alpha1/raftstatuses"));
  SHOAL_ASSIGN(auto state, read_cluster_state(peers, raft, nodes, stand_ins));
  const auto pools = send("GET", replicated::pools_path);
  if (pools.status().code() == Code::not_found) return state;  // an older cluster lacks the kind
  SHOAL_TRY(pools);
  for (const auto& pool : json::list_at(*pools, "items"))
    SHOAL_TRY(schema::decode_json_tree(pool, state.pool.descriptor(), &state.pool));
  return state;
}

Status ClusterControl::poll(Duration timeout, const std::function<Status()>& attempt) {
  for (const MonoTime deadline = now() + timeout;; pause())
    if (Status status = attempt(); status.ok() || status.code() == Code::gone || now() >= deadline)
      return status;
}

std::unique_ptr<ClusterControl> control_through(ClusterConnections connections) {
  return std::make_unique<LiveControl>(std::move(connections));
}

Status set_level_hold(link::ClientLink& link, bool held) {
  auto transaction = held ? cluster::hold_level() : cluster::let_level_rise();
  transaction.user = "system:admin";
  SHOAL_ASSIGN(const auto outcome,
               cluster::ask_node(link, replica::Propose{std::move(transaction)}, admin_timeout));
  const bool unchanged =
      outcome.refusal == (held ? store::Refusal::absent : store::Refusal::missing);
  return unchanged ? Status() : store::to_status(outcome);
}

}  // namespace shoal::upgrade
