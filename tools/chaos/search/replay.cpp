#include "tools/chaos/search/replay.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::chaos {
namespace {

json::Value with_names(json::Value fault, const live::FaultSpec& spec) {
  if (spec.pod) return fault;  // another run has other pods
  for (const char* key : {"hosts", "pods", "namespace", "workload"}) fault.erase(key);
  fault.set("node", spec.node);
  if (json::at(fault, "actor").is_array()) fault.set("actor", spec.actor);
  if (!spec.peers.empty()) fault.set("peers", json::Array(spec.peers.begin(), spec.peers.end()));
  return fault;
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
  const auto plain = yaml::parse("[" + text + "]");
  return plain.ok() && *plain == json::Array(1, value) ? text : json::print(value);
}

}  // namespace

size_t count_faults(const Schedule& schedule) {
  return std::ranges::count_if(
      schedule, [](const ReplayEntry& entry) { return entry.written.find("fault") != nullptr; });
}

void record_step(const GameStep& step, const std::vector<FaultTarget>& targets, Duration began,
                 json::Array& steps) {
  json::Array written, named;
  if (step.faults.empty()) written.emplace_back(json::Members{{"wait", duration_text(step.wait)}});
  for (const auto& fault : step.faults) written.push_back(fault.written);
  for (size_t i = 0; i < written.size(); ++i)
    named.push_back(targets.size() == written.size() ? with_names(written[i], targets[i].spec)
                                                     : written[i]);
  if (steps.size() == recorded_steps_max) steps.erase(steps.begin());
  steps.emplace_back(json::Members{
      {"beganMillis", int64_t{began / 1ms}}, {"bySelector", written}, {"byName", named}});
}

json::Value replay_json(const GameDay& day, json::Array steps) {
  json::Value settings = day.written;
  settings.set("name", day.name);
  for (const char* key : {"steps", "for", "order", "seed"}) settings.erase(key);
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
  Replay replay{json::at(run.plan, {"replay", "settings"})};
  const json::Array& steps = json::list_at(run.plan, {"replay", "steps"});
  for (size_t i = 0; i < steps.size(); ++i) {
    if (json::integer_at(steps[i], "beganMillis") > until / 1ms) break;
    for (const auto& entry : json::list_at(steps[i], "bySelector"))
      replay.by_selector.push_back({i, entry});
    for (const auto& entry : json::list_at(steps[i], "byName"))
      replay.by_name.push_back({i, entry});
  }
  for (Schedule* schedule : {&replay.by_selector, &replay.by_name}) {
    if (schedule->size() > replayed_faults_max)
      schedule->erase(schedule->begin(), schedule->end() - replayed_faults_max);
    if (count_faults(*schedule) == 0)
      return Status(Code::invalid, "it has no record of a fault before the violation");
    if (const auto day = parse_game_day(game_day_text(replay.settings, *schedule)); !day.ok())
      return Status(Code::invalid, "its steps are not a game day: " + day.status().message());
  }
  return replay;
}

std::string game_day_text(const json::Value& settings, const Schedule& schedule) {
  std::string text = yaml::print(settings) + "steps:\n";
  for (size_t i = 0; i < schedule.size(); ++i) {
    const size_t step = schedule[i].step;
    const bool parallel = std::ranges::count(schedule, step, &ReplayEntry::step) > 1;
    if (parallel && (i == 0 || schedule[i - 1].step != step)) text += "- parallel:\n";
    text += (parallel ? "  - " : "- ") + flow_text(schedule[i].written) + "\n";
  }
  return text;
}

}  // namespace shoal::chaos
