#include "tools/chaos/runner/permissions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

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
    {"", "pods", "list delete"},
    {"", "pods/log", "get"},
    {"", "events", "list"},
    {"apps", "deployments", "create get list patch delete"},
    {"apps", "daemonsets", "create get delete"},
    {"apps", "statefulsets", "create get delete"},
    {"apps", "replicasets", "list"},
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
