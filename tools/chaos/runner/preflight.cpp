#include "tools/chaos/runner/preflight.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/plan/describe.hpp"
#include "tools/chaos/plan/fit.hpp"
#include "tools/chaos/runner/fault_api.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration calm_patience = 15s;
constexpr Duration calm_poll_gap = 250ms;
constexpr int try_attempts = 3;
constexpr const char* permissions_advice =
    "; bind the ClusterRole shoal:chaos-tester to your user, and try again to learn which "
    "permissions the workload needs";

Status not_ready(const std::string& why) {
  return {Code::unavailable, "the cluster is not ready for a run: " + why};
}

// A review that is refused decides nothing: the requests themselves are refused later.
Result<bool> is_allowed(Connections& connections, const std::string& review) {
  const Reply reply = connections.send_any(
      {"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review, "", 5s}, "", true);
  const json::Value answer = json::parse_or_null(reply.body);
  if (reply.status == 0 || reply.status >= 500) return not_ready(reply.failure());
  return !reply.ok() || json::at(json::at(answer, "status"), "allowed") == json::Value(true);
}

// A run would take the effects of another fault for violations. This needs no quorum, which the
// other fault may have taken away.
Status check_no_faults(Connections& connections) {
  const Reply reply = connections.send_any({.target = faults_path, .timeout = 5s});
  for (const auto& fault : faults_in(reply.body))
    if (!live::is_over(fault.status))
      return {
          Code::conflict,
          fmt::format("{}the fault {} ({}) has not ended; wait for it, or end it with `shoal "
                      "chaos stop`",
                      fault.metadata.labels.contains(run_label) ? "another run is active: " : "",
                      fault.metadata.name, describe_fault(fault.spec))};
  return {};
}

Status check_calm(const std::vector<InventoryNode>& nodes) {
  const std::string problems = health_problems(nodes);
  if (!std::ranges::count(nodes, "Leader", &InventoryNode::role)) return not_ready(problems);
  if (problems.empty()) return {};
  return {Code::conflict, "faults could destroy the quorum of this cluster, because " + problems +
                              "; repair it first, or pass --force"};
}

// A forced run waits too, because a busy node looks unhealthy for a moment.
Status update_inventory_when_healthy(Connections& connections, const ChaosPlan& plan, bool force,
                                     const std::stop_token& interrupt, ClusterInventory& cluster) {
  const MonoTime limit = runner_now() + calm_patience;
  for (;;) {
    Status status = update_inventory(plan.day.steps, connections, cluster);
    if (status.ok()) status = check_calm(cluster.nodes);
    if (status.code() != Code::conflict && status.code() != Code::unavailable) return status;
    if (runner_now() > limit || !sleep_unless_stopped(calm_poll_gap, interrupt))
      return force && status.code() == Code::conflict ? Status() : status;
  }
}

struct NeededRule {
  std::string_view group, resource, verbs;
  bool of_lock = false;  // needed only for the Lease kube-system/shoal-chaos
};
// The workload's namespace has a random name, so its rules must hold in all namespaces.
constexpr NeededRule needed_rules[] = {
    {"shoal.dev", "faults", "create list deletecollection"},
    {"shoal.dev", "peers", "list"},
    {"shoal.dev", "actors", "list"},
    {"", "nodes", "list watch"},
    {"", "namespaces", "create get list delete"},
    {"", "configmaps", "create get list watch update patch delete"},
    {"", "services", "create get"},
    {"", "pods", "list watch delete"},
    {"", "pods/log", "get"},
    {"", "events", "list watch"},
    {"apps", "deployments", "create get list patch delete"},
    {"apps", "daemonsets", "create get delete"},
    {"apps", "statefulsets", "create get delete"},
    {"apps", "replicasets", "list"},
    {"policy", "poddisruptionbudgets", "list"},
    {"discovery.k8s.io", "endpointslices", "list"},
    {"coordination.k8s.io", "leases", "create get update patch delete", true},
};

std::string review_of(const NeededRule& rule, std::string_view verb) {
  const auto parts = split_at(rule.resource, '/');
  return fmt::format(
      R"({{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":)"
      R"({{"resourceAttributes":{{"group":"{}","resource":"{}","subresource":"{}","verb":"{}",)"
      R"("namespace":"{}","name":"{}"}}}}}})",
      rule.group, parts[0], parts.size() > 1 ? parts[1] : "", verb,
      rule.of_lock ? "kube-system" : "", rule.of_lock && verb != "create" ? "shoal-chaos" : "");
}

}  // namespace

Status try_fault_on_node(Connections& connections, const live::FaultSpec& spec) {
  Reply reply;
  for (int attempt = 0; attempt < try_attempts && reply.status == 0; ++attempt)
    reply = post_fault(connections, "chaos-dry-run", "dry-run", spec, true);
  if (reply.ok()) return {};
  return {reply.status == 0 ? Code::unavailable : Code::invalid, refusal_of(reply).message()};
}

Result<std::unique_ptr<Connections>> connect_for_faults(const RunRequest& request) {
  auto opened = Connections::open(request.kubeconfig, request.context);
  if (opened.status().code() == Code::forbidden)
    return Status(Code::forbidden, opened.status().message() + permissions_advice);
  SHOAL_ASSIGN(auto connections, std::move(opened));
  SHOAL_TRY(check_no_faults(*connections));
  SHOAL_TRY(
      check_permissions([&](const auto& review) { return is_allowed(*connections, review); }));
  return connections;
}

Result<ClusterInventory> check_before_run(Connections& connections, const RunRequest& request,
                                          ChaosPlan& plan, std::stop_token interrupt) {
  ClusterInventory cluster;
  cluster.local = !request.local_cluster.empty();
  cluster.disposable = request.installation.is_object();
  SHOAL_ASSIGN(const auto access, client::access_of(request.kubeconfig, request.context));
  if (!access.namespace_.empty()) cluster.current_namespace = access.namespace_;
  if (!request.target.namespace_.empty()) cluster.current_namespace = request.target.namespace_;
  SHOAL_TRY(update_inventory_when_healthy(connections, plan, request.force, interrupt, cluster));
  SHOAL_TRY(check_no_faults(connections));  // a run that held the lock may have left one
  const Status fitted = fit_to_cluster(plan, cluster, request.force, [&](const auto& spec) {
    return try_fault_on_node(connections, spec);
  });
  for (const Cause& cause : fitted.details().causes)
    if (cause.field == "steps") return in_game_day(request, fitted);
  SHOAL_TRY(fitted);
  return cluster;
}

Status check_permissions(const AskReview& ask) {
  std::string everywhere, for_lock;
  for (const NeededRule& rule : needed_rules) {
    std::vector<std::string_view> missing;
    for (const std::string_view verb : split_at(rule.verbs, ' ')) {
      SHOAL_ASSIGN(const bool allowed, ask(review_of(rule, verb)));
      if (!allowed) missing.push_back(verb);
    }
    if (missing.empty()) continue;
    (rule.of_lock ? for_lock : everywhere) +=
        fmt::format("\n- {{apiGroups: [\"{}\"], resources: [{}], verbs: [{}]}}", rule.group,
                    rule.resource, fmt::join(missing, ", "));
  }
  if (everywhere.empty() && for_lock.empty()) return {};
  std::string message = "your user lacks permissions for a run. Grant these rules.";
  if (!everywhere.empty()) message += "\nIn a ClusterRole:" + everywhere;
  if (!for_lock.empty()) message += "\nIn a Role in the namespace kube-system:" + for_lock;
  return {Code::forbidden, message};
}

}  // namespace shoal::chaos
