// Checks before a run that no fault is active, that the user has all permissions, and that the
// cluster is healthy.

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

constexpr Duration health_patience = 15s;
constexpr Duration health_poll_gap = 250ms;
constexpr Duration preflight_timeout = 5s;
constexpr int dry_run_attempts_max = 3;
constexpr const char* permissions_advice =
    "; bind the ClusterRole shoal:chaos-tester to your user, and try again to learn which "
    "permissions the workload needs";

Status not_ready(const std::string& why) {
  return {Code::unavailable, "the cluster is not ready for a run: " + why};
}

Result<bool> is_allowed(Connections& connections, const std::string& review) {
  const Request request{.method = "POST",
                        .target = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                        .body = review,
                        .timeout = preflight_timeout};
  const Reply reply = connections.send_any(request, /*preferred=*/"", /*idempotent=*/true);
  if (reply.status == 0 || reply.status >= 500) return not_ready(reply.failure());
  // A refused review proves nothing. If the permission is missing, the request itself fails later.
  if (!reply.ok()) return true;
  return json::is_true_at(json::parse_or_null(reply.body), {"status", "allowed"});
}

// A run would take the effects of another fault for violations. This needs no quorum, which the
// other fault may have taken away.
Status check_no_faults(Connections& connections) {
  const Reply reply = connections.send_any({.target = faults_path, .timeout = preflight_timeout});
  for (const live::Fault& fault : faults_in(reply.body)) {
    if (live::is_over(fault.status)) continue;
    const char* prefix = fault.metadata.labels.contains(run_label) ? "another run is active: " : "";
    return {Code::conflict,
            fmt::format("{}the fault {} ({}) has not ended; wait for it, or end it with `shoal "
                        "chaos stop`",
                        prefix, fault.metadata.name, describe_fault(fault.spec))};
  }
  return {};
}

// Errors: unavailable without a leader, and conflict if only some nodes are unhealthy.
Status check_healthy(const std::vector<InventoryNode>& nodes) {
  const std::string problems = health_problems(nodes);
  if (!std::ranges::count(nodes, "Leader", &InventoryNode::role)) return not_ready(problems);
  if (problems.empty()) return {};
  return {Code::conflict, "faults could destroy the quorum of this cluster, because " + problems +
                              "; repair it first, or pass --force"};
}

// A forced run waits too, because a busy node looks unhealthy for a moment.
Status update_inventory_when_healthy(Connections& connections, const ChaosPlan& plan, bool force,
                                     const std::stop_token& interrupt, ClusterInventory& cluster) {
  const MonoTime limit = runner_now() + health_patience;
  Status status;
  do {
    status = update_inventory(plan.day.steps, connections, cluster);
    if (status.ok()) status = check_healthy(cluster.nodes);
    const bool may_improve = status.code() == Code::conflict || status.code() == Code::unavailable;
    if (!may_improve) return status;
  } while (runner_now() <= limit && sleep_unless_stopped(health_poll_gap, interrupt));

  if (force && status.code() == Code::conflict) return {};
  return status;
}

struct NeededRule {
  std::string_view group;
  std::string_view resource;  // may have a subresource, as in pods/log
  std::string_view verbs;     // separated by spaces
  bool of_lock = false;       // needed only for the Lease kube-system/shoal-chaos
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
    {"coordination.k8s.io", "leases", "create get update patch delete", /*of_lock=*/true},
};

std::string review_of(const NeededRule& rule, std::string_view verb) {
  const auto parts = split_at(rule.resource, '/');
  const std::string_view subresource = parts.size() > 1 ? parts[1] : "";
  const char* namespace_ = rule.of_lock ? "kube-system" : "";
  // RBAC cannot restrict a create to one name.
  const char* name = rule.of_lock && verb != "create" ? "shoal-chaos" : "";
  return fmt::format(
      R"({{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":)"
      R"({{"resourceAttributes":{{"group":"{}","resource":"{}","subresource":"{}","verb":"{}",)"
      R"("namespace":"{}","name":"{}"}}}}}})",
      rule.group, parts[0], subresource, verb, namespace_, name);
}

}  // namespace

Status try_fault_on_node(Connections& connections, const live::FaultSpec& spec) {
  Reply reply;
  for (int attempt = 0; attempt < dry_run_attempts_max && reply.status == 0; ++attempt)
    reply = post_fault(connections, "chaos-dry-run", "dry-run", spec, /*dry_run=*/true);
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
  std::string everywhere;  // the missing rules of a ClusterRole, as YAML
  std::string for_lock;    // likewise for a Role
  for (const NeededRule& rule : needed_rules) {
    std::vector<std::string_view> missing;
    for (const std::string_view verb : split_at(rule.verbs, ' ')) {
      SHOAL_ASSIGN(const bool allowed, ask(review_of(rule, verb)));
      if (!allowed) missing.push_back(verb);
    }
    if (missing.empty()) continue;

    std::string& rules = rule.of_lock ? for_lock : everywhere;
    rules += fmt::format("\n- {{apiGroups: [\"{}\"], resources: [{}], verbs: [{}]}}", rule.group,
                         rule.resource, fmt::join(missing, ", "));
  }
  if (everywhere.empty() && for_lock.empty()) return {};

  std::string message = "your user lacks permissions for a run. Grant these rules.";
  if (!everywhere.empty()) message += "\nIn a ClusterRole:" + everywhere;
  if (!for_lock.empty()) message += "\nIn a Role in the namespace kube-system:" + for_lock;
  return {Code::forbidden, message};
}

}  // namespace shoal::chaos
