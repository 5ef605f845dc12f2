// Parses one fault of a game day into its selector and its FaultSpec.

#include "tools/chaos/plan/game_day.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::chaos {
namespace {

struct SpecKey {
  live::FaultField field;
  std::string_view name;  // in a game day, and in the JSON of a FaultSpec
};
// The fields that a game day passes on to the Fault as they are.
constexpr SpecKey spec_keys[] = {
    {live::fault_message, "message"},     {live::fault_moment, "moment"},
    {live::fault_delay, "delay"},         {live::fault_percent, "percent"},
    {live::fault_process, "process"},     {live::fault_direction, "direction"},
    {live::fault_period, "period"},       {live::fault_clock, "clock"},
    {live::fault_offset, "offset"},       {live::fault_drift_percent, "driftPercent"},
    {live::fault_workers, "workers"},     {live::fault_memory, "memory"},
    {live::fault_container, "container"}, {live::fault_volume, "volume"},
    {live::fault_remote, "remote"}};

Result<const live::FaultType*> type_of(const YamlFields& fields) {
  const std::string name = json::text_at(fields.value(), "fault");
  if (const auto* type = find_step_type(name)) return type;

  std::vector<std::string_view> names;
  for (const auto& type : live::fault_types()) names.push_back(type.name);
  for (const auto& type : graceful_types) names.push_back(type.name);
  return fields.error("fault", fmt::format("there is no fault \"{}\"; the faults are {} and {}",
                                           name, fmt::join(names, ", "), power_off_type));
}

Status read_labels(const YamlFields& fields, std::string_view key, std::string& into) {
  SHOAL_TRY(fields.read(key, into));
  const auto parsed = schema::LabelSelector::parse(into);
  // A text of white space would parse as an empty selector, which matches everything.
  if (parsed.ok() && parsed->empty() == into.empty()) return {};
  return fields.error(key, fmt::format("{} must be a label selector, such as app=web", key));
}

// Selects pods of the run's own workload.
Status read_own_pods(const YamlFields& fields, TargetSelector& select) {
  const std::string app = json::text_at(fields.value(), "workload");
  if (app != "web" && app != "singleton")
    return fields.error("workload", "workload must be web or singleton");
  if (is_graceful(json::text_at(fields.value(), "fault")))
    return fields.error("workload", "this fault is for your own pods; choose them with pods");
  if (fields.has("namespace"))
    return fields.error("namespace", "the workload has a namespace of its own; remove this field");

  select.own_pods = true;
  select.pods = "app=" + app;
  return {};
}

Status read_pods(const YamlFields& fields, TargetSelector& select) {
  const bool of_user = fields.has("pods") || fields.has("pod");
  const bool of_workload = fields.has("workload");
  if (of_user == of_workload)
    return fields.error("pods",
                        "choose the pods with pods, a label selector, or with pod, a name, or "
                        "else with workload, for the run's own pods");
  if (of_workload) return read_own_pods(fields, select);

  SHOAL_TRY(fields.read("pod", select.pod));
  SHOAL_TRY(read_labels(fields, "pods", select.pods));
  return fields.read("namespace", select.pod_namespace);
}

Result<size_t> read_count(const YamlFields& fields) {
  if (json::text_at(fields.value(), "count") == "all") return TargetSelector::all;

  std::optional<uint64_t> count;
  const Status status = fields.read("count", count, 1, step_targets_max);
  if (status.ok()) return count.value_or(1);
  return fields.error("count",
                      fmt::format("count must be all, or a number from 1 to {}", step_targets_max));
}

// `takes` has the live::FaultFields of the fault's type.
Result<TargetSelector> read_selector(const YamlFields& fields, unsigned takes) {
  TargetSelector select;
  SHOAL_TRY(fields.read("node", select.node));
  if (select.node == "any") select.node.clear();
  SHOAL_TRY(read_labels(fields, "nodeLabels", select.node_labels));
  SHOAL_TRY(fields.read("hosts", select.hosts));
  SHOAL_TRY(fields.read("actor", select.actors));
  SHOAL_TRY(fields.read("kind", select.actor_kind));
  SHOAL_TRY(fields.read("peers", select.peers));

  const bool hits_pods = takes & live::fault_pod;
  const bool mentions_pods =
      fields.has("pods") || fields.has("pod") || fields.has("workload") || fields.has("namespace");
  select.node_of_pods = mentions_pods && !hits_pods;
  if (hits_pods || mentions_pods) SHOAL_TRY(read_pods(fields, select));

  SHOAL_ASSIGN(select.count, read_count(fields));
  if (select.count != 1 && json::text_at(fields.value(), "fault") == "RollingRestart")
    return fields.error("count", "RollingRestart replaces all pods of a workload; remove count");
  return select;
}

// Decodes one field at a time, so that an error has the line of its field.
Status decode_field(const YamlFields& fields, std::string_view key, live::FaultSpec& spec) {
  const json::Value* value = fields.value().find(key);
  if (!value) return {};
  if (value->is_null()) return fields.error(key, fmt::format("{} has no value", key));

  json::Value tree = json::Value::object();
  tree.set(key, *value);
  const Status status =
      schema::decode_json_tree(tree, live::FaultSpec::descriptor(), &spec,
                               {.strictness = schema::Strictness::strict, .top_level = false});
  return status.ok() ? status : fields.error(key, fmt::format("{}: {}", key, status.message()));
}

// Moves an error of the API's validation to the line of its first wrong field.
Status at_wrong_field(const YamlFields& fields, const Status& invalid) {
  if (invalid.details().causes.empty()) return fields.error("", invalid.message());
  const Cause& cause = invalid.details().causes.front();
  const std::string key = cause.field.substr(cause.field.find('.') + 1);  // without "spec."
  return fields.error(key, key + ": " + cause.message);
}

// The targets are chosen later, so the fault is validated with examples in their place.
Result<live::FaultSpec> read_spec(const YamlFields& fields, const live::FaultType& type) {
  if (!fields.has("duration"))
    return fields.error("", "every fault needs a duration, such as duration: 5s");
  Duration duration{0};
  SHOAL_TRY(fields.read("duration", duration, 100ms, 1h));

  live::Fault fault;
  live::FaultSpec& spec = fault.spec;
  spec.duration = api::Duration::from_ns(duration.count());
  for (const auto& key : spec_keys) SHOAL_TRY(decode_field(fields, key.name, spec));

  // The API does not know the runner's own faults, so similar ones stand in for them.
  const bool needs_pod = type.required & live::fault_pod;
  const char* similar = needs_pod ? "KillPod" : "PauseNode";
  spec.type = is_fault_object(type.name) ? type.name : similar;
  fault.metadata.name = "example";
  spec.node = "n1";
  if (fields.has("actor")) spec.actor = "n1/controllers/deployment/shard-0";
  if (needs_pod) spec.pod.emplace().name = "example";

  const Status status = live::default_and_validate(fault);
  if (!status.ok()) return at_wrong_field(fields, status);

  spec.type = type.name;
  spec.node.clear();
  spec.actor.clear();
  spec.pod.reset();
  return spec;
}

}  // namespace

bool is_graceful(std::string_view type) {
  return std::ranges::count(graceful_types, type, &live::FaultType::name) > 0;
}

bool is_fault_object(std::string_view type) {
  return live::find_fault_type(type) != nullptr;
}

const live::FaultType* find_step_type(std::string_view name) {
  static constexpr live::FaultType power_off{power_off_type, live::FaultFamily::process};
  if (name == power_off_type) return &power_off;
  if (is_graceful(name)) return std::ranges::find(graceful_types, name, &live::FaultType::name);
  return live::find_fault_type(name);
}

std::vector<std::string_view> fault_keys(unsigned takes) {
  std::vector<std::string_view> keys = {"fault", "duration",   "after", "node",
                                        "hosts", "nodeLabels", "count"};
  if (takes & live::fault_actor) keys.insert(keys.end(), {"actor", "kind"});
  if (takes & live::fault_peers) keys.push_back("peers");
  // Pods can also select the node of a fault, but not that of an actor.
  if (!(takes & live::fault_actor))
    keys.insert(keys.end(), {"pods", "pod", "namespace", "workload"});
  for (const auto& key : spec_keys)
    if (takes & key.field) keys.push_back(key.name);
  return keys;
}

Result<FaultTemplate> read_fault_template(const YamlFields& fields) {
  SHOAL_ASSIGN(const live::FaultType* type, type_of(fields));
  const unsigned takes = type->required | type->optional;
  SHOAL_TRY(fields.allow_only(json::text_at(fields.value(), "fault"), fault_keys(takes)));

  FaultTemplate fault;
  SHOAL_ASSIGN(fault.select, read_selector(fields, takes));
  SHOAL_ASSIGN(fault.spec, read_spec(fields, *type));
  SHOAL_TRY(fields.read("after", fault.after, 0s, 1h));
  fault.line = fields.line();
  fault.written = fields.value();
  return fault;
}

}  // namespace shoal::chaos
