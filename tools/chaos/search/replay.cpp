// The record of a step is a JSON object with three fields:
//   beganMillis  the time since the start of the run
//   bySelector   the faults, or the wait, as they were written
//   byName       for each of these, the list that named_variants() returns

#include "tools/chaos/search/replay.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t other_pods_max = 4;

json::Value with_pod(json::Value fault, const std::string& pod) {
  for (const char* key : {"pods", "node", "nodeLabels", "hosts"}) fault.erase(key);
  fault.set("pod", pod);
  return fault;
}

// Replaces the selectors of a fault by the names of the node and the actor that it has hit.
json::Value with_names(json::Value fault, const live::FaultSpec& spec) {
  // Another run has other pods. A drain needs the selector for the namespace of its pods.
  if (spec.pod || spec.type == "DrainNode") return fault;

  for (const char* key : {"hosts", "pods", "pod", "namespace", "workload"}) fault.erase(key);
  fault.set("node", spec.node);
  if (json::at(fault, "actor").is_array()) fault.set("actor", spec.actor);
  if (!spec.peers.empty()) fault.set("peers", json::Array(spec.peers.begin(), spec.peers.end()));
  return fault;
}

// Returns the fault at `index` with the names of what it has hit, followed by its variants for
// the other pods of its selector.
json::Array named_variants(const GameStep& step, size_t index,
                           const std::vector<FaultTarget>& targets,
                           const ClusterInventory& cluster) {
  const FaultTemplate& fault = step.faults[index];
  const bool has_one_target = std::ranges::count(targets, index, &FaultTarget::fault) == 1;
  if (!has_one_target) return json::Array(1, fault.written);
  const FaultTarget& target = *std::ranges::find(targets, index, &FaultTarget::fault);

  TargetSelector siblings = fault.select;
  if (!siblings.pods.empty()) siblings.pod.clear();
  std::vector<std::string> names = fixed_pod_names(siblings, cluster);
  const auto hit = std::ranges::find(names, target.pod);
  if (hit == names.end()) return json::Array(1, with_names(fault.written, target.spec));

  // Each variant shifts the pods of all faults alike, so different pods stay different.
  std::ranges::rotate(names, hit);
  if (names.size() > 1 + other_pods_max) {
    std::ranges::sort(names.begin() + 1, names.end());  // roles begin at the lowest ordinals
    names.resize(1 + other_pods_max);
  }

  json::Array variants;
  for (const std::string& name : names) variants.push_back(with_pod(fault.written, name));
  return variants;
}

// Takes this variant of each fault, or the first one if the fault has fewer variants.
Schedule named_schedule(std::span<const json::Value> steps, size_t variant) {
  Schedule schedule;
  for (size_t i = 0; i < steps.size(); ++i)
    for (const auto& entry : json::list_at(steps[i], "byName")) {
      if (!entry.is_array() || entry.elements().empty()) continue;
      const json::Array& variants = entry.elements();
      schedule.push_back({i, variant < variants.size() ? variants[variant] : variants.front()});
    }
  return schedule;
}

// Keeps the last entries that fit into a game day, and checks that they form a valid one.
Status cut_and_check(const json::Value& settings, Schedule& schedule) {
  if (schedule.size() > replayed_faults_max)
    schedule.erase(schedule.begin(), schedule.end() - replayed_faults_max);
  if (count_faults(schedule) == 0)
    return {Code::invalid, "it has no record of a fault before the violation"};

  const auto day = parse_game_day(game_day_text(settings, schedule));
  if (day.ok()) return {};
  return {Code::invalid, "its steps are not a game day: " + day.status().message()};
}

// Prints YAML in one line, as the presets are written.
std::string flow_text(const json::Value& value) {
  if (value.is_object()) {
    std::vector<std::string> fields;
    for (const auto& field : value.members())
      fields.push_back(flow_text(field.key) + ": " + flow_text(field.value));
    return fmt::format("{{{}}}", fmt::join(fields, ", "));
  }

  const std::string text(value.text_or_empty());
  const auto unquoted = yaml::parse("[" + text + "]");
  const bool needs_no_quotes = unquoted.ok() && *unquoted == json::Array(1, value);
  return needs_no_quotes ? text : json::print(value);
}

}  // namespace

size_t count_faults(const Schedule& schedule) {
  return std::ranges::count_if(
      schedule, [](const ReplayEntry& entry) { return entry.written.find("fault") != nullptr; });
}

void record_step(const GameStep& step, const std::vector<FaultTarget>& targets,
                 const ClusterInventory& cluster, Duration began, json::Array& steps) {
  json::Array written;
  json::Array named;
  if (step.faults.empty()) {
    written.emplace_back(json::Members{{"wait", duration_text(step.wait)}});
    named.emplace_back(written);
  }
  for (size_t i = 0; i < step.faults.size(); ++i) {
    written.push_back(step.faults[i].written);
    named.emplace_back(named_variants(step, i, targets, cluster));
  }

  if (steps.size() == recorded_steps_max) steps.erase(steps.begin());
  steps.emplace_back(json::Members{
      {"beganMillis", int64_t{began / 1ms}}, {"bySelector", written}, {"byName", named}});
}

json::Value replay_json(const GameDay& day, json::Array steps) {
  json::Value settings = day.written;
  settings.set("name", day.name);
  for (const char* key : {"steps", "for", "order", "seed"}) settings.erase(key);

  // The command line may have set these, so the written game day may lack them.
  if (!day.probes.empty())
    settings.set("probes", json::Array(day.probes.begin(), day.probes.end()));
  if (!day.limits.keep_quorum) {
    json::Value limits = json::at(settings, "limits");
    limits.set("keepQuorum", false);
    settings.set("limits", std::move(limits));
  }
  return json::Members{{"settings", std::move(settings)}, {"steps", std::move(steps)}};
}

Result<Replay> read_replay(const Run& run, Duration until) {
  const json::Array& all = json::list_at(run.plan, {"replay", "steps"});
  const auto is_too_late = [&](const json::Value& step) {
    return json::integer_at(step, "beganMillis") > until / 1ms;
  };
  const std::span steps(all.begin(), std::ranges::find_if(all, is_too_late));

  Replay replay{.settings = json::at(run.plan, {"replay", "settings"})};
  for (size_t i = 0; i < steps.size(); ++i)
    for (const auto& entry : json::list_at(steps[i], "bySelector"))
      replay.by_selector.push_back({i, entry});
  SHOAL_TRY(cut_and_check(replay.settings, replay.by_selector));

  replay.by_name = named_schedule(steps, 0);
  SHOAL_TRY(cut_and_check(replay.settings, replay.by_name));

  for (size_t variant = 1; variant <= other_pods_max; ++variant) {
    Schedule other = named_schedule(steps, variant);
    SHOAL_TRY(cut_and_check(replay.settings, other));
    if (other != replay.by_name) replay.on_other_pods.push_back(std::move(other));
  }
  return replay;
}

std::string game_day_text(const json::Value& settings, const Schedule& schedule) {
  std::string text = yaml::print(settings) + "steps:\n";
  for (size_t i = 0; i < schedule.size(); ++i) {
    const size_t step = schedule[i].step;
    const bool parallel = std::ranges::count(schedule, step, &ReplayEntry::step) > 1;
    const bool begins_step = i == 0 || schedule[i - 1].step != step;
    if (parallel && begins_step) text += "- parallel:\n";
    text += (parallel ? "  - " : "- ") + flow_text(schedule[i].written) + "\n";
  }
  return text;
}

}  // namespace shoal::chaos
