#include "node/api/sessions/rules/controller_status.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/external/session_reader.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"
#include "schema/kinds/external/controller_conditions.hpp"

namespace shoal::sessions {
namespace {

using external::ControllerReplica;
using external::ControllerStatus;

struct ConditionWriter {
  ControllerStatus& status;
  WallTime now;

  void set(std::string_view type, bool holds, std::string reason, std::string_view message) {
    auto found = std::ranges::find(status.conditions, type, &meta::Condition::type);
    meta::Condition& condition =
        found == status.conditions.end() ? status.conditions.emplace_back() : *found;
    const char* value = holds ? "True" : "False";
    if (condition.status != value)
      condition.lastTransitionTime = api::Time::from_unix_ns(now.time_since_epoch().count());
    condition.type = type;
    condition.status = value;
    condition.observedGeneration = status.observedGeneration;
    condition.reason = std::move(reason);
    condition.message = external::printable(message, 1024);
  }
};

void merge_standbys(ControllerStatus& status, const LocalSessions& local,
                    const store::Snapshot& state) {
  auto& all = status.standbys;
  std::erase_if(all, [&](const ControllerReplica& each) {
    return each.node == local.node || !is_fit(state, each.node);
  });
  all.insert(all.end(), local.standbys.begin(), local.standbys.end());
  std::ranges::stable_sort(all, {}, &ControllerReplica::node);
  all.resize(std::min(all.size(), listed_standbys_max));
}

void add_end(ControllerStatus& status, const external::ControllerSessionEnd& end) {
  auto& all = status.endedSessions;
  // A program that fails in a loop has one entry, and does not displace the others.
  std::erase_if(all, [&](const auto& each) {
    return each.replica == end.replica && each.node == end.node && each.reason == end.reason;
  });
  all.insert(all.begin(), end);
  all.resize(std::min(all.size(), listed_ends_max));
}

// A node that has died or restarted could not report the end of its active replica.
void forget_lost_replica(ControllerStatus& status, const LocalSessions& local,
                         const store::Snapshot& state, std::string_view shard, WallTime now) {
  if (!status.active) return;
  const ControllerReplica old = *status.active;
  const bool fit = is_fit(state, old.node);
  if (fit && old.node != local.node && old.node == state.shard_host(shard)) return;
  status.active.reset();
  if (fit) return;
  external::ControllerSessionEnd end;
  end.replica = old.replica;
  end.node = old.node;
  end.reason = "NodeLost";
  end.message = "the node " + old.node + " is dead, stalled or removed";
  end.time = api::Time::from_unix_ns(now.time_since_epoch().count());
  add_end(status, end);
}

void set_progress(ControllerStatus& status, const Progress& progress) {
  status.reconciles = progress.reconciles;
  status.writes = progress.writes;
  status.errors = progress.errors;
  status.failingCount = progress.failing_count;
  status.failing = progress.failing;
  status.fights = progress.fights;
}

void describe_active(ConditionWriter conditions, const ActiveReplica& active) {
  if (active.problem_reason.empty())
    conditions.set(external::ready_condition, true, "Running",
                   active.replica.replica + " is active on " + active.replica.node);
  else
    conditions.set(external::ready_condition, false, active.problem_reason, active.problem_message);
  const bool matches = active.mismatch.empty();
  conditions.set(external::matches_condition, matches, matches ? "SameKinds" : "ProgramDiffers",
                 active.mismatch);
}

void describe_absence(ConditionWriter conditions) {
  ControllerStatus& status = conditions.status;
  std::erase_if(status.conditions,
                [](const auto& each) { return each.type == external::matches_condition; });
  if (status.endedSessions.empty())
    return conditions.set(external::ready_condition, false, "NoReplica", "no process is active");
  const auto& last = status.endedSessions.front();
  conditions.set(external::ready_condition, false,
                 is_programs_defect(last.reason) ? last.reason : "NoReplica",
                 "no process is active; the last session ended: " + last.message);
}

void describe_objects(ConditionWriter conditions) {
  const ControllerStatus& status = conditions.status;
  if (!status.fights.empty()) {
    const auto& fight = status.fights.front();
    return conditions.set(external::degraded_condition, true, "FieldFight",
                          external::describe_fight(fight.object, fight.field, fight.manager));
  }
  if (status.failing.empty())
    return conditions.set(external::degraded_condition, false, "NoFailures", "");
  const auto& first = status.failing.front();
  const std::string count =
      status.failingCount > 1 ? std::to_string(status.failingCount) + " objects are failing; " : "";
  conditions.set(external::degraded_condition, true, first.reason,
                 count + (first.namespace_.empty() ? "" : first.namespace_ + "/") + first.name +
                     ": " + first.message);
}

std::string list_of(const std::set<std::string>& kinds) {
  std::string text;
  for (const auto& kind : kinds) text += (text.empty() ? "" : ", ") + kind;
  return text.empty() ? "none" : text;
}

}  // namespace

ControllerStatus next_status(const external::Controller& controller, const LocalSessions& local,
                             const store::Snapshot& state, std::string_view shard, WallTime now) {
  ControllerStatus status = controller.status;
  merge_standbys(status, local, state);
  forget_lost_replica(status, local, state, shard, now);
  for (const auto& end : local.ended) add_end(status, end);
  if (status.active && !local.active) return status;  // the rest belongs to the holder
  status.observedGeneration = controller.metadata.generation;
  if (local.progress) set_progress(status, *local.progress);
  if (local.active) {
    status.active = local.active->replica;
    status.epoch = local.active->epoch;
    describe_active({status, now}, *local.active);
  } else {
    describe_absence({status, now});
  }
  describe_objects({status, now});
  return status;
}

bool lists_node(const ControllerStatus& status, const NodeName& node) {
  return (status.active && status.active->node == node) ||
         std::ranges::count(status.standbys, node, &ControllerReplica::node) > 0;
}

bool is_programs_defect(std::string_view reason) {
  constexpr std::string_view defects[] = {"BadMessage", "MessageTooLarge", "ProtocolTooNew",
                                          "Silent", "SlowReader"};
  return std::ranges::count(defects, reason) > 0;
}

std::string describe_mismatch(const external::ControllerSpec& spec,
                              const external::Description& program) {
  const auto in_spec = [](const auto& kind) { return kind.kind + " (" + kind.apiVersion + ")"; };
  const auto in_program = [](const auto& kind) {
    return kind.kind + " (" + kind.api_version + ")";
  };
  if (in_spec(spec.primary) != in_program(program.primary))
    return "the program reconciles " + in_program(program.primary) + ", but spec.primary is " +
           in_spec(spec.primary);
  if (spec.labelSelector != program.label_selector)
    return "the program selects \"" + program.label_selector + "\", but spec.labelSelector is \"" +
           spec.labelSelector + '"';
  std::set<std::string> listed, described;
  const auto options = [](bool optional, bool replace) {
    return std::string(optional ? "optional " : "") + (replace ? "replaced " : "");
  };
  for (const auto& kind : spec.children)
    listed.insert(options(kind.optional, kind.replace) + in_spec(kind));
  for (const auto& kind : program.children) {
    const std::string name = in_program(kind);
    described.insert(options(std::ranges::count(program.optional_children, name, in_program) > 0,
                             std::ranges::count(program.replaced_children, name, in_program) > 0) +
                     name);
  }
  if (listed == described) return "";
  return "the children of the program are " + list_of(described) + ", but spec.children lists " +
         list_of(listed);
}

}  // namespace shoal::sessions
