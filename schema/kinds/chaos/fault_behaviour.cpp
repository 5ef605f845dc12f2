// Defaults, validation and table cells of Faults. The checks that need the cluster are in
// actors/chaos/faults/targets.cpp.

#include <algorithm>

#include "schema/base/ipv4.hpp"
#include "schema/kinds/chaos/fault_types.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/select.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

using live::FaultSpec;

constexpr size_t fault_peers_max = 256;
constexpr size_t fault_text_bytes_max = 512;
constexpr int32_t fault_workers_max = 64;

struct TypedField {
  live::FaultField bit;
  std::string_view name;
  bool is_set;
};

std::vector<TypedField> typed_fields(const FaultSpec& spec) {
  return {{live::fault_actor, "actor", !spec.actor.empty()},
          {live::fault_message, "message", !spec.message.empty()},
          {live::fault_moment, "moment", spec.moment.has_value()},
          {live::fault_delay, "delay", !spec.delay.is_zero()},
          {live::fault_percent, "percent", spec.percent.has_value()},
          {live::fault_process, "process", !spec.process.empty()},
          {live::fault_peers, "peers", !spec.peers.empty()},
          {live::fault_direction, "direction", !spec.direction.empty()},
          {live::fault_period, "period", !spec.period.is_zero()},
          {live::fault_clock, "clock", !spec.clock.empty()},
          {live::fault_offset, "offset", !spec.offset.is_zero()},
          {live::fault_drift_percent, "driftPercent", spec.driftPercent != 0},
          {live::fault_pod, "pod", spec.pod.has_value()},
          {live::fault_workers, "workers", spec.workers != 0},
          {live::fault_memory, "memory", !spec.memory.is_zero()},
          {live::fault_container, "container", !spec.container.empty()},
          {live::fault_volume, "volume", !spec.volume.empty()},
          {live::fault_remote, "remote", spec.remote.has_value()}};
}

std::string node_of_actor(const std::string& path) {
  const size_t slash = path.find('/');
  return slash == path.npos ? "" : path.substr(0, slash);
}

void default_fault_spec(FaultSpec& spec) {
  const live::FaultType* type = live::find_fault_type(spec.type);
  if (!type) return;
  const auto takes = [type](live::FaultField field) { return (type->optional & field) != 0; };
  if (spec.node.empty()) spec.node = node_of_actor(spec.actor);
  if (takes(live::fault_percent) && !spec.percent) spec.percent = 100;
  if (takes(live::fault_process) && spec.process.empty()) spec.process = "shoald";
  if (takes(live::fault_direction) && spec.direction.empty()) spec.direction = "Both";
  if (takes(live::fault_period) && spec.period.is_zero())
    spec.period = api::Duration::from_ns(Duration(2s).count());
  if (takes(live::fault_clock) && spec.clock.empty())
    spec.clock = spec.type == "JumpClock" ? "Wall" : "Both";
  if (takes(live::fault_workers) && spec.workers == 0) spec.workers = 1;
  if (spec.pod && spec.pod->namespace_.empty()) spec.pod->namespace_ = "default";
}

void check_fields_of_type(const FaultSpec& spec, const live::FaultType& type, FieldErrors& errors) {
  for (const TypedField& field : typed_fields(spec)) {
    const std::string path = "spec." + std::string(field.name);
    if (!field.is_set && (type.required & field.bit))
      errors.push_back(schema::required(path, spec.type + " needs this field"));
    if (field.is_set && !((type.required | type.optional) & field.bit))
      errors.push_back(schema::forbidden(path, spec.type + " does not take this field"));
  }
  const bool has_own_node = (type.required & (live::fault_actor | live::fault_pod)) != 0;
  if (spec.node.empty() && !has_own_node)
    errors.push_back(schema::required("spec.node", "name the node that injects the fault"));
}

// An unset duration passes.
void check_duration_range(const char* path, api::Duration value, Duration low, Duration high,
                          FieldErrors& errors) {
  if (value.is_zero() || (value.ns() >= low.count() && value.ns() <= high.count())) return;
  errors.push_back(schema::invalid(path, schema::quoted(value.to_string()),
                                   "must be between " +
                                       api::Duration::from_ns(low.count()).to_string() + " and " +
                                       api::Duration::from_ns(high.count()).to_string()));
}

void check_number_range(const char* path, int32_t value, int32_t low, int32_t high,
                        FieldErrors& errors) {
  if (value >= low && value <= high) return;
  errors.push_back(
      schema::invalid(path, std::to_string(value),
                      "must be between " + std::to_string(low) + " and " + std::to_string(high)));
}

void check_fault_amounts(const FaultSpec& spec, FieldErrors& errors) {
  if (spec.duration.is_zero())
    errors.push_back(
        schema::required("spec.duration", "every fault must end, for example after 30s"));
  check_duration_range("spec.duration", spec.duration, 100ms, 1h, errors);
  check_duration_range("spec.delay", spec.delay, 1ms, 1min, errors);
  check_duration_range("spec.period", spec.period, 200ms, 10min, errors);
  if (spec.clock == "Wall")
    check_duration_range("spec.offset", spec.offset, -24h, 24h, errors);
  else if (spec.offset.ns() < 0)
    errors.push_back(schema::invalid("spec.offset", schema::quoted(spec.offset.to_string()),
                                     "only the clock Wall can jump back"));
  else
    check_duration_range("spec.offset", spec.offset, 1ms, 10min, errors);
  check_number_range("spec.percent", spec.percent.value_or(100), 1, 100, errors);
  check_number_range("spec.driftPercent", spec.driftPercent, -90, 900, errors);
  if (spec.workers != 0)
    check_number_range("spec.workers", spec.workers, 1, fault_workers_max, errors);
  if (spec.memory.sign() < 0)
    errors.push_back(schema::invalid("spec.memory", schema::quoted(spec.memory.to_string()),
                                     "must be positive"));
}

void check_fault_actor(const FaultSpec& spec, FieldErrors& errors) {
  if (spec.actor.size() > fault_text_bytes_max)
    errors.push_back(schema::too_long("spec.actor", fault_text_bytes_max));
  else if (!spec.actor.empty() && node_of_actor(spec.actor).empty())
    errors.push_back(
        schema::invalid("spec.actor", schema::quoted(spec.actor),
                        "must be a path that begins with a node, such as n1/scheduler"));
  else if (!spec.actor.empty() && node_of_actor(spec.actor) != spec.node)
    errors.push_back(schema::invalid("spec.actor", schema::quoted(spec.actor),
                                     "must be an actor of the node " + spec.node));
  if (spec.message.size() > fault_text_bytes_max)
    errors.push_back(schema::too_long("spec.message", fault_text_bytes_max));
  if (!spec.moment) return;
  if (spec.moment->handling.empty() == (spec.moment->beforeWrite == 0))
    errors.push_back(
        schema::invalid("spec.moment", "", "exactly one of handling and beforeWrite must be set"));
  if (spec.moment->beforeWrite < 0)
    errors.push_back(schema::invalid("spec.moment.beforeWrite",
                                     std::to_string(spec.moment->beforeWrite), "must be positive"));
}

void check_fault_peers(const FaultSpec& spec, FieldErrors& errors) {
  const auto& peers = spec.peers;
  if (peers.size() > fault_peers_max)
    return errors.push_back(schema::too_many("spec.peers", peers.size(), fault_peers_max));
  for (auto peer = peers.begin(); peer != peers.end(); ++peer) {
    const std::string path = "spec.peers[" + std::to_string(peer - peers.begin()) + "]";
    if (*peer == spec.node)
      errors.push_back(
          schema::invalid(path, schema::quoted(*peer), "must be another node than spec.node"));
    else if (std::find(peers.begin(), peer, *peer) != peer)
      errors.push_back(schema::duplicate(path, schema::quoted(*peer)));
  }
}

void check_fault_remote(const live::FaultRemote& remote, FieldErrors& errors) {
  if (!remote.pod.empty() + !remote.pods.empty() + !remote.service.empty() != 1)
    errors.push_back(
        schema::invalid("spec.remote", "", "exactly one of pod, pods and service must be set"));
  const auto selector = schema::LabelSelector::parse(remote.pods);
  if (!selector.ok() || selector->empty() != remote.pods.empty())
    errors.push_back(schema::invalid("spec.remote.pods", schema::quoted(remote.pods),
                                     "must be a label selector, such as app=db"));
  const char* path = "spec.remote.addresses";
  if (remote.addresses.size() > live::fault_addresses_max)
    return errors.push_back(
        schema::too_many(path, remote.addresses.size(), live::fault_addresses_max));
  for (const std::string& address : remote.addresses)
    if (!parse_ipv4(address))
      errors.push_back(schema::invalid(path, schema::quoted(address), "must be an IPv4 address"));
}

void validate_fault(const live::Fault& fault, const std::string&, FieldErrors& errors) {
  if (!fault.metadata.finalizers.empty())
    errors.push_back(
        schema::forbidden("metadata.finalizers", "nothing may keep a fault from ending"));
  if (!fault.metadata.ownerReferences.empty())
    errors.push_back(schema::forbidden("metadata.ownerReferences",
                                       "the garbage collector does not delete faults"));
  const live::FaultType* type = live::find_fault_type(fault.spec.type);
  if (!type) return;  // the schema has reported it
  check_fields_of_type(fault.spec, *type, errors);
  check_fault_amounts(fault.spec, errors);
  check_fault_actor(fault.spec, errors);
  check_fault_peers(fault.spec, errors);
  if (fault.spec.remote) check_fault_remote(*fault.spec.remote, errors);
}

constexpr schema::Rules fault_rules[] = {rules_of<FaultSpec, default_fault_spec, nullptr>(),
                                         rules_of<live::Fault, nullptr, validate_fault>()};

void write_fault_target(const schema::Box& object, const AgeFormatter&, json::Writer& out) {
  out.text(live::fault_target(object.as<live::Fault>().spec));
}

void write_time_left(const schema::Box& object, const AgeFormatter&, json::Writer& out) {
  const live::FaultStatus& status = object.as<live::Fault>().status;
  const auto left = std::chrono::ceil<std::chrono::seconds>(Duration(status.remaining.ns()));
  out.text(live::is_over(status) ? std::string(cell_none) : human_duration(left));
}

constexpr Cell fault_cells[] = {{"Target", write_fault_target}, {"Left", write_time_left}};

}  // namespace

const Behaviour live::Fault::behaviour{
    .rules = fault_rules,
    .prepare_create = [](schema::Box& object,
                         const Author&) { object.as<live::Fault>().status = {}; },
    .cells = fault_cells};

Status live::default_and_validate(Fault& fault) {
  schema::apply_defaults(Fault::descriptor(), &fault, rules());
  auto causes = schema::validate(Fault::descriptor(), &fault, nullptr, rules());
  if (causes.empty()) return {};
  return schema::invalid_status("shoal.dev", "Fault", fault.metadata.name, std::move(causes));
}

}  // namespace shoal
