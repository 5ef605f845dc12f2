#include "actors/controllers/daemonset/daemonset.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/daemonset/daemon_round.hpp"
#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/framework/counts.hpp"
#include "actors/controllers/framework/kept_outlines.hpp"
#include "actors/controllers/framework/new_pod.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_owners.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using ObservedDaemonSet = DaemonSetController::Observed;
using objects::Plan;

constexpr std::string_view hash_label = "controller-revision-hash";

Versioned versioned(const apps::DaemonSet& set) {
  return {objects::View::kind_of<apps::DaemonSet>(), set.metadata, set.spec.template_,
          set.status.collisionCount.value_or(0), hash_label};
}

// An outline lacks the affinity, which names the node of an unbound pod.
bool is_settled(const core::Pod& pod) {
  return !pod.spec.nodeName.empty() && !is_finished(pod);
}

void write_status(const apps::DaemonSet& set, apps::DaemonSetStatus status, Plan& plan) {
  if (status == set.status) return;
  apps::DaemonSet next = set;
  next.status = std::move(status);
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(next)), "update the status"));
}

// Returns true if the revisions must be written before anything else can be decided.
bool prepare_daemon_history(const ObservedDaemonSet& observed, Plan& plan) {
  const auto& set = *observed.set;
  if (!observed.history.name_taken) return update_history(observed.history, versioned(set), plan);
  auto status = set.status;
  status.collisionCount = bounded_count(int64_t{status.collisionCount.value_or(0)} + 1);
  write_status(set, std::move(status), plan);
  return true;
}

// The pod template with what all pods of the DaemonSet have in common.
core::PodTemplateSpec template_of_pods(const DaemonRound& round, const NodeRules& rules) {
  core::PodTemplateSpec pods = round.set.spec.template_;
  pods.metadata.labels[hash_label] = round.hash;
  const auto* generation =
      round.set.metadata.annotations.get("deprecated.daemonset.template.generation");
  if (generation) pods.metadata.labels["pod-template-generation"] = *generation;
  pods.spec.tolerations = rules.tolerations();
  return pods;
}

void create_pods(DaemonRound& round, const NodeRules& rules, const ObservedDaemonSet& observed,
                 Plan& plan) {
  ChurnBackoff churn(round.set.metadata.generation, observed.owned, round.inputs, plan);
  std::erase_if(round.create_on, [&](const auto& node) { return !churn.may_create(node); });
  if (round.create_on.empty()) return;
  const auto& metadata = round.set.metadata;
  const auto pods = template_of_pods(round, rules);
  const size_t count = std::min({round.create_on.size(), pods_at_once_max(round.inputs.last),
                                 new_pods_max(pods, observed.owned)});
  if (!may_create_pods(round.inputs, count)) return;
  const auto owner = controller_reference(objects::View::kind_of<apps::DaemonSet>(), metadata);
  std::set<std::string> taken;
  for (const auto& pod : observed.owned) taken.insert(pod->metadata.name);
  Random random(round.inputs.seed);
  for (size_t i = 0; i < count; ++i) {
    core::Pod pod = pod_from(pods, metadata.namespace_, owner);
    generate_name(pod, metadata.name + "-", random, taken);
    pin_to_node(pod.spec, round.create_on[i]);
    churn.note_created(pod, round.create_on[i]);
    const std::string name = pod.metadata.name;
    auto unit = objects::unit_of(objects::create_of(std::move(pod)),
                                 std::string(create_pod_why) + name + " on " + round.create_on[i]);
    unit.reports.push_back({false, "SuccessfulCreate", "Created pod: " + name});
    plan.units.push_back(std::move(unit));
  }
}

void remove_pods(DaemonRound& round, Plan& plan) {
  const size_t count = std::min(round.remove.size(), pods_at_once_max(round.inputs.last));
  for (size_t i = 0; i < count; ++i) {
    auto& [pod, reports] = round.remove[i];
    const auto& name = pod->metadata.name;
    auto unit = objects::unit_of(objects::remove_of(*pod), "remove pod " + name);
    unit.reports = std::move(reports);
    unit.reports.push_back({false, "SuccessfulDelete", "Deleted pod: " + name});
    plan.units.push_back(std::move(unit));
  }
}

void clean_up_daemon_history(const ObservedDaemonSet& observed, Plan& plan) {
  std::set<std::string_view> hashes;
  for (const auto& pod : observed.owned)
    if (const auto* hash = pod->metadata.labels.get(hash_label)) hashes.insert(*hash);
  std::set<std::string> used{observed.history.owned[*observed.history.current]->metadata.name};
  for (const auto& revision : observed.history.owned) {
    const auto* hash = revision->metadata.labels.get(hash_label);
    if (hash && hashes.contains(*hash)) used.insert(revision->metadata.name);
  }
  clean_up_history(observed.history, used, observed.set->spec.revisionHistoryLimit.value_or(10),
                   plan);
}

// Most changes of a node, such as its heartbeat, do not affect which DaemonSets run there.
void enqueue_daemon_sets_for_node(const ObjectChange& seen, const objects::View& view,
                                  std::vector<ObjectName>& out) {
  const auto* before = seen.before ? &seen.before->as<core::Node>() : nullptr;
  const auto* after = seen.after ? &seen.after->as<core::Node>() : nullptr;
  if (before && after && before->metadata.labels == after->metadata.labels &&
      before->spec.taints == after->spec.taints)
    return;
  for (const auto& set : view.list<apps::DaemonSet>("")) {
    const NodeRules rules(*set);
    const auto eligible = [&](const core::Node* node) {
      return node ? rules.of(*node) : Eligibility();
    };
    if (eligible(before) != eligible(after))
      out.push_back({&objects::View::kind_of<apps::DaemonSet>(), set->metadata.namespace_,
                     set->metadata.name});
  }
}

}  // namespace

DaemonSetController::Observed DaemonSetController::observe(const objects::View& view,
                                                           const ObjectName& object,
                                                           KeptOutlines* kept) {
  ObservedDaemonSet observed;
  observed.set = view.get<apps::DaemonSet>(object.namespace_, object.name);
  if (!observed.set) return observed;
  const auto& set = *observed.set;
  observed.history = history_of(view, versioned(set));
  observed.owned = KeptOutlines::pods_of(view, kept, set.metadata, selector_of(set), is_settled);
  observed.unowned = view.by_index<core::Pod>("unowned", object.namespace_);
  observed.nodes = KeptOutlines::nodes(view, kept);
  return observed;
}

objects::Plan DaemonSetController::reconcile(ObservedDaemonSet observed, const Inputs& inputs) {
  Plan plan;
  if (!observed.set || is_terminating(observed.set->metadata)) return plan;
  const auto& set = *observed.set;
  const auto selector = selector_of(set.spec.selector);
  const auto reference =
      controller_reference(objects::View::kind_of<apps::DaemonSet>(), set.metadata);
  claim(reference, selector, true, observed.owned, observed.unowned, plan);
  claim(reference, selector, true, observed.history.owned, observed.history.unowned, plan);
  if (!plan.units.empty() || prepare_daemon_history(observed, plan)) return plan;

  const auto& revision = *observed.history.owned[*observed.history.current];
  const auto* hash = revision.metadata.labels.get(hash_label);
  const NodeRules rules(set);
  DaemonRound round{
      .set = set, .hash = hash ? *hash : revision.metadata.name, .inputs = inputs, .plan = plan};
  follow_readiness(set.spec.minReadySeconds, *inputs.times);
  add_nodes(observed, rules, round);
  find_stable(round);
  correct_nodes(round);
  if (!round.changes_pods()) roll_nodes(round);
  if (const auto* refused = refused_creation(inputs.last))
    plan.reports.push_back({true, "FailedCreate", "Error creating: " + refused->status.message()});
  create_pods(round, rules, observed, plan);
  remove_pods(round, plan);
  clean_up_daemon_history(observed, plan);
  write_status(set, status_of(round), plan);
  return plan;
}

std::vector<Watch> DaemonSetController::watches() {
  return {watch<core::Pod>(enqueue_pod_owners<apps::DaemonSet>), watch<apps::ControllerRevision>(),
          watch<core::Node>(enqueue_daemon_sets_for_node)};
}

}  // namespace shoal::controllers
