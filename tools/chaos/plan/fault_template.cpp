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
  std::string_view name;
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

std::vector<std::string_view> keys_of(unsigned takes) {
  std::vector<std::string_view> keys = {"fault", "duration",   "after", "node",
                                        "hosts", "nodeLabels", "count"};
  if (takes & live::fault_actor) keys.insert(keys.end(), {"actor", "kind"});
  if (takes & live::fault_peers) keys.push_back("peers");
  if (!(takes & live::fault_actor))
    keys.insert(keys.end(), {"pods", "pod", "namespace", "workload"});
  for (const auto& key : spec_keys)
    if (takes & key.field) keys.push_back(key.name);
  return keys;
}

Status read_labels(const YamlFields& fields, std::string_view key, std::string& into) {
  SHOAL_TRY(fields.read(key, into));
  const auto parsed = schema::LabelSelector::parse(into);
  if (parsed.ok() && parsed->empty() == into.empty()) return {};
  return fields.error(key, fmt::format("{} must be a label selector, such as app=web", key));
}

Status read_pods(const YamlFields& fields, TargetSelector& select) {
  if ((fields.has("pods") || fields.has("pod")) == fields.has("workload"))
    return fields.error("pods",
                        "choose the pods with pods, a label selector, or with pod, a name, or "
                        "else with workload, for the run's own pods");
  if (!fields.has("workload")) {
    SHOAL_TRY(fields.read("pod", select.pod));
    SHOAL_TRY(read_labels(fields, "pods", select.pods));
    return fields.read("namespace", select.pod_namespace);
  }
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

Result<TargetSelector> read_selector(const YamlFields& fields, unsigned takes) {
  TargetSelector select;
  SHOAL_TRY(fields.read("node", select.node));
  if (select.node == "any") select.node.clear();
  SHOAL_TRY(read_labels(fields, "nodeLabels", select.node_labels));
  SHOAL_TRY(fields.read("hosts", select.hosts));
  SHOAL_TRY(fields.read("actor", select.actors));
  SHOAL_TRY(fields.read("kind", select.actor_kind));
  SHOAL_TRY(fields.read("peers", select.peers));
  select.node_of_pods =
      !(takes & live::fault_pod) && (fields.has("pods") || fields.has("pod") ||
                                     fields.has("workload") || fields.has("namespace"));
  if (takes & live::fault_pod || select.node_of_pods) SHOAL_TRY(read_pods(fields, select));
  std::optional<uint64_t> count = 1;
  if (json::text_at(fields.value(), "count") == "all")
    count = TargetSelector::all;
  else if (!fields.read("count", count, 1, step_targets_max).ok())
    return fields.error(
        "count", fmt::format("count must be all, or a number from 1 to {}", step_targets_max));
  if (*count != 1 && json::text_at(fields.value(), "fault") == "RollingRestart")
    return fields.error("count", "RollingRestart replaces all pods of a workload; remove count");
  select.count = *count;
  return select;
}

// Decodes one field at a time, so that an error has the line of its field.
Status decode_field(const YamlFields& fields, std::string_view key, live::FaultSpec& spec) {
  if (!fields.has(key)) return {};
  json::Value tree = json::Value::object();
  if (tree.set(key, *fields.value().find(key)); json::at(tree, key).is_null())
    return fields.error(key, fmt::format("{} has no value", key));
  const Status status = schema::decode_json_tree(tree, live::FaultSpec::descriptor(), &spec,
                                                 {schema::Strictness::strict, false});
  return status.ok() ? status : fields.error(key, fmt::format("{}: {}", key, status.message()));
}

// The targets are chosen later, so the fault is validated with examples in their place.
Result<live::FaultSpec> read_spec(const YamlFields& fields, const live::FaultType& type) {
  live::Fault fault;
  fault.metadata.name = "example";
  live::FaultSpec& spec = fault.spec;
  Duration duration{0};
  if (!fields.has("duration"))
    return fields.error("", "every fault needs a duration, such as duration: 5s");
  SHOAL_TRY(fields.read("duration", duration, 100ms, 1h));
  for (const auto& key : spec_keys) SHOAL_TRY(decode_field(fields, key.name, spec));
  // The API does not know the runner's own faults, so similar ones stand in for them.
  const char* similar = type.required & live::fault_pod ? "KillPod" : "PauseNode";
  spec.type = is_fault_object(type.name) ? type.name : similar;
  spec.duration = api::Duration::from_ns(duration.count());
  spec.node = "n1";
  if (fields.has("actor")) spec.actor = "n1/controllers/deployment/shard-0";
  if (type.required & live::fault_pod) spec.pod.emplace().name = "example";
  if (const Status status = live::default_and_validate(fault); !status.ok()) {
    if (status.details().causes.empty()) return fields.error("", status.message());
    const Cause& cause = status.details().causes.front();
    const std::string key = cause.field.substr(cause.field.find('.') + 1);
    return fields.error(key, key + ": " + cause.message);
  }
  spec.type = type.name;
  spec.node = spec.actor = "";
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
  return is_graceful(name) ? std::ranges::find(graceful_types, name, &live::FaultType::name)
                           : live::find_fault_type(name);
}

std::vector<std::string_view> fault_keys(unsigned takes) {
  return keys_of(takes);
}

Result<FaultTemplate> read_fault_template(const YamlFields& fields) {
  SHOAL_ASSIGN(const live::FaultType* type, type_of(fields));
  const unsigned takes = type->required | type->optional;
  SHOAL_TRY(fields.allow_only(json::text_at(fields.value(), "fault"), keys_of(takes)));
  FaultTemplate fault;
  SHOAL_ASSIGN(fault.select, read_selector(fields, takes));
  SHOAL_ASSIGN(fault.spec, read_spec(fields, *type));
  SHOAL_TRY(fields.read("after", fault.after, 0s, 1h));
  fault.line = fields.line();
  fault.written = fields.value();
  return fault;
}

}  // namespace shoal::chaos
