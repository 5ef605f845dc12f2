// The next steps of a StatefulSet: it creates missing pods, replaces ended ones, removes those that
// are no longer wanted, and updates the others, in this order. With the policy OrderedReady, each
// step waits until all pods with lower numbers are available.

#include <algorithm>
#include <ranges>

#include "actors/controllers/framework/churn_backoff.hpp"
#include "actors/controllers/framework/new_pod.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/slow_start.hpp"
#include "actors/controllers/framework/stable_pods.hpp"
#include "actors/controllers/statefulset/identity.hpp"
#include "actors/controllers/statefulset/round.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/common/shoal_annotations.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view pod_name_label = "statefulset.kubernetes.io/pod-name";
constexpr std::string_view pod_index_label = "apps.kubernetes.io/pod-index";

// "Create Pod web-0 in StatefulSet web "
std::string event_text(const Round& round, const char* verb, int64_t ordinal) {
  return std::string(verb) + " Pod " + member_name(round.set, ordinal) + " in StatefulSet " +
         round.set.metadata.name + " ";
}

void set_identity(core::Pod& pod, int64_t ordinal) {
  pod.metadata.labels[pod_name_label] = pod.metadata.name;
  pod.metadata.labels[pod_index_label] = std::to_string(ordinal);
}

core::Pod new_pod(const Round& round, int64_t ordinal) {
  const auto& set = round.set;
  // A revision that somebody else has written may be unreadable.
  const auto from = round.is_updated(ordinal)
                        ? set.spec.template_
                        : template_of(round.current).value_or(set.spec.template_);
  core::Pod pod =
      pod_from(from, set.metadata.namespace_,
               controller_reference(objects::View::kind_of<apps::StatefulSet>(), set.metadata));
  pod.metadata.name = member_name(set, ordinal);
  pod.metadata.generateName = set.metadata.name + "-";
  set_identity(pod, ordinal);
  pod.metadata.labels[revision_label] = round.revision_for(ordinal).metadata.name;
  pod.spec.hostname = pod.metadata.name;
  pod.spec.subdomain = set.spec.serviceName;
  pod.spec.volumes = volumes_of(set, ordinal, from.spec.volumes);
  return pod;
}

void ask_for_pod(Round& round, int64_t ordinal) {
  const std::string place = std::to_string(ordinal);
  if (round.pods_left == 0 || round.new_pods_left == 0 || !round.churn.may_create(place)) return;
  const std::string in_the_way = claims_in_the_way(round.set, round.claims, ordinal);
  if (!in_the_way.empty())
    return round.plan.reports.push_back(
        {true, "FailedCreate",
         event_text(round, "Create", ordinal) + "failed error: " + in_the_way});
  --round.pods_left;
  --round.new_pods_left;
  round.to_create.push_back(ordinal);
}

void create(Round& round, int64_t ordinal) {
  SHOAL_INVARIANT(wanted_ordinals(round.set).contain(ordinal), "only a wanted pod is created");
  SHOAL_INVARIANT(!round.ordered() || round.to_create.size() == 1,
                  "an ordered StatefulSet creates one pod at a time");
  objects::Unit unit;
  unit.why = std::string(create_pod_why) + member_name(round.set, ordinal);
  write_claims(round.set, round.claims, ordinal, nullptr, true, unit);
  core::Pod pod = new_pod(round, ordinal);
  round.churn.note_created(pod, std::to_string(ordinal));
  unit.operations.push_back(objects::create_of(std::move(pod)));
  unit.reports.push_back(
      {false, "SuccessfulCreate", event_text(round, "Create", ordinal) + "successful"});
  round.plan.units.push_back(std::move(unit));
}

void remove(Round& round, Member& member, objects::Unit unit = {}) {
  if (member.written || round.pods_left == 0) return;
  SHOAL_INVARIANT(member.pod && !member.terminating, "a pod is deleted only once");
  SHOAL_INVARIANT(controlled_by(member.pod->metadata, round.set.metadata.uid),
                  "a StatefulSet deletes only pods that it controls");
  --round.pods_left;
  member.written = true;
  unit.why = "remove pod " + member.pod->metadata.name;
  unit.operations.push_back(objects::remove_of(*member.pod));
  unit.reports.push_back(
      {false, "SuccessfulDelete", event_text(round, "Delete", member.ordinal) + "successful"});
  round.plan.units.push_back(std::move(unit));
}

// Adopted pods lack the labels of their identity.
void update_labels(Round& round, Member& member) {
  if (has_identity(*member.pod)) return;
  core::Pod next = *member.pod;
  set_identity(next, member.ordinal);
  member.written = true;
  auto unit = objects::unit_of(objects::update_of(std::move(next)),
                               "update labels of " + member.pod->metadata.name);
  unit.reports.push_back(
      {false, "SuccessfulUpdate", event_text(round, "Update", member.ordinal) + "successful"});
  round.plan.units.push_back(std::move(unit));
}

void update_claims(Round& round, const Member& member) {
  objects::Unit unit;
  unit.why = "update claims of " + member.pod->metadata.name;
  const bool pending = member.pod->status.phase == "Pending";
  write_claims(round.set, round.claims, member.ordinal, member.pod, pending, unit);
  if (!unit.operations.empty()) round.plan.units.push_back(std::move(unit));
}

bool replaces_unready(const apps::StatefulSet& set) {
  const auto* value = set.metadata.annotations.get(replace_unready_annotation);
  return value && *value == "true" && set.spec.updateStrategy.type != "OnDelete";
}

// Returns false if an ordered StatefulSet has to wait for this pod.
bool tend(Round& round, Member& member) {
  const Duration delay =
      replacement_delay(member.pod, member_name(round.set, member.ordinal), round.inputs);
  if (!member.pod) {
    ask_for_pod(round, member.ordinal);
    return false;
  }
  if (is_finished(*member.pod)) {
    if (delay > Duration::zero()) {
      round.wait(delay);
    } else if (!member.terminating) {
      remove(round, member);
    }
    return false;
  }
  update_claims(round, member);
  if (!round.ordered() || member.works()) {
    update_labels(round, member);
    return true;
  }
  const auto& wanted = round.revision_for(member.ordinal).metadata.name;
  if (!member.terminating && !member.ready && !awaits_its_node(*member.pod) &&
      member.revision() != wanted && replaces_unready(round.set))
    remove(round, member);
  return false;
}

// Returns false if an ordered StatefulSet has to wait.
bool remove_surplus(Round& round) {
  auto& all = round.surplus;
  for (auto& member : all) {
    objects::Unit unit;
    write_claims(round.set, round.claims, member.ordinal, member.pod, false, unit);
    const bool next = !round.ordered() || &member == &all.front();
    // An unavailable pod stops an ordered scale-down, unless it is the one to be removed.
    const bool blocked =
        round.ordered() &&
        std::any_of(all.begin() + 1, all.end(), [](auto& m) { return !m.works(); }) &&
        !member.works();
    if (next && !blocked && !member.terminating) {
      remove(round, member, std::move(unit));
    } else if (!unit.operations.empty()) {
      unit.why = "update claims of " + member.pod->metadata.name;
      round.plan.units.push_back(std::move(unit));
    }
  }
  return !round.ordered() || all.empty();
}

int64_t unavailable_max(const apps::StatefulSet& set) {
  const auto& rolling = set.spec.updateStrategy.rollingUpdate;
  if (!rolling || !rolling->maxUnavailable) return 1;
  const auto number =
      rolling->maxUnavailable->scaled(set.spec.replicas.value_or(1), api::Rounding::down);
  return std::max<int64_t>(number.value_or(1), 1);
}

bool needs_update(const Round& round, const Member& member) {
  return member.pod && !member.terminating && round.is_updated(member.ordinal) &&
         member.revision() != round.update.metadata.name &&
         round.set.spec.updateStrategy.type != "OnDelete";
}

void find_stable_pods(Round& round) {
  if (std::ranges::none_of(round.wanted, [&](auto& one) { return needs_update(round, one); }))
    return StablePods::stop(round.inputs);
  StablePods stable(round.inputs, round.plan);
  for (auto& member : round.wanted) member.stable = member.pod && stable.contain(*member.pod);
}

void update_pods(Round& round) {
  const auto unstable =
      std::ranges::count_if(round.wanted, [](auto& one) { return one.works() && !one.stable; });
  int64_t left = unavailable_max(round.set) - round.unavailable - unstable;
  // Pods that are unavailable anyway go first, because this costs no availability.
  for (auto& member : std::views::reverse(round.wanted))
    if (needs_update(round, member) && !member.available && !awaits_its_node(*member.pod))
      remove(round, member);
  for (auto& member : std::views::reverse(round.wanted)) {
    if (!needs_update(round, member) || !member.available) continue;
    left -= member.stable;  // an unstable pod was subtracted above
    if (left < 0) return;
    remove(round, member);
  }
}

}  // namespace

bool has_identity(const core::Pod& pod) {
  const std::string_view name = pod.metadata.name;
  const auto* label = pod.metadata.labels.get(pod_name_label);
  const auto* index = pod.metadata.labels.get(pod_index_label);
  return label && *label == name && index && *index == name.substr(name.rfind('-') + 1);
}

void make_steps(Round& round) {
  find_stable_pods(round);
  const bool may_continue = std::ranges::all_of(
      round.wanted, [&](Member& member) { return tend(round, member) || !round.ordered(); });
  if (may_create_pods(round.inputs, round.to_create.size()))
    for (const int64_t ordinal : round.to_create) create(round, ordinal);
  if (may_continue && remove_surplus(round)) update_pods(round);
}

}  // namespace shoal::controllers
