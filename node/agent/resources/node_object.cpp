#include "node/agent/resources/node_object.hpp"

#include <algorithm>

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/routing/node_label.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/base/conditions.hpp"

namespace shoal::agent {
namespace {

using namespace std::string_literals;

struct PressureCondition {
  const char* type;
  std::pair<const char*, const char*> yes, no;  // the ends of the reason and of the message
};
constexpr PressureCondition pressure_conditions[] = {
    {"MemoryPressure",
     {"InsufficientMemory", "insufficient memory available"},
     {"SufficientMemory", "sufficient memory available"}},
    {"DiskPressure", {"DiskPressure", "disk pressure"}, {"NoDiskPressure", "no disk pressure"}},
    {"PIDPressure",
     {"InsufficientPID", "insufficient PID available"},
     {"SufficientPID", "sufficient PID available"}}};

api::Time condition_time(WallTime t) {
  return api::Time::from_unix_ns(to_unix_ns(t));
}

std::map<std::string, std::string> labels_of(const AgentSetup& setup) {
  const auto& facts = setup.facts;
  std::map<std::string, std::string> labels(facts.labels.begin(), facts.labels.end());
  labels.emplace("kubernetes.io/hostname", facts.hostname.empty() ? setup.node : facts.hostname);
  for (const char* prefix : {"kubernetes.io/", "beta.kubernetes.io/"}) {
    labels.emplace(std::string(prefix) + "os", "linux");
    labels.emplace(std::string(prefix) + "arch", facts.architecture);
  }
  return labels;
}

void set_condition(core::NodeStatus& status, const std::string& type, bool value,
                   const std::string& reason, const std::string& message, WallTime now) {
  auto& all = status.conditions;
  auto at = std::find_if(all.begin(), all.end(),
                         [&](const core::NodeCondition& c) { return c.type == type; });
  if (at == all.end()) {
    at = all.emplace(all.end());
    at->type = type;
  }
  const char* text = value ? "True" : "False";
  if (at->status == text && at->reason == reason && at->message == message) return;
  if (at->status != text) at->lastTransitionTime = condition_time(now);
  at->lastHeartbeatTime = condition_time(now);
  at->status = text;
  at->reason = reason;
  at->message = message;
}

// A cloud controller may have written further addresses. Clients use the first one of a type.
void set_addresses(const AgentSetup& setup, core::NodeStatus& status) {
  const NodeFacts& facts = setup.facts;
  auto& all = status.addresses;
  const core::NodeAddress own{"InternalIP", facts.internal_ip};
  std::erase(all, own);
  all.insert(all.begin(), own);
  if (std::ranges::count(all, "Hostname", &core::NodeAddress::type) == 0)
    all.push_back({"Hostname", facts.hostname.empty() ? setup.node : facts.hostname});
}

void set_features(const runtime::Features& features, core::NodeStatus& status) {
  status.runtimeHandlers.clear();
  for (const auto& [name, recursive_read_only, user_namespaces] : features.handlers) {
    auto& handler = status.runtimeHandlers.emplace_back();
    handler.name = name;
    auto& offered = handler.features.emplace();
    offered.recursiveReadOnlyMounts = recursive_read_only;
    offered.userNamespaces = user_namespaces;
  }
  status.features.emplace().supplementalGroupsPolicy = features.strict_groups;
}

}  // namespace

void set_resources(const AgentSetup& setup, core::NodeStatus& status) {
  const NodeFacts& facts = setup.facts;
  const auto stored = std::move(status.capacity), stored_allocatable = status.allocatable;
  status.capacity = {{"cpu", facts.cpu},
                     {"memory", facts.memory},
                     {"ephemeral-storage", facts.ephemeral_storage},
                     {"pods", api::Quantity::of(facts.pods)},
                     {"hugepages-1Gi", api::Quantity::of(0)},
                     {"hugepages-2Mi", api::Quantity::of(0)}};
  // Operators advertise extended resources, such as example.com/dongle, by patching the capacity.
  for (const auto& [name, amount] : stored)
    if (name.find('/') != std::string::npos) status.capacity[name] = amount;
  status.allocatable = status.capacity;
  // Only the healthy devices of a plugin are allocatable. DriverSync writes their number.
  for (const auto& [name, amount] : stored_allocatable)
    if (name.find('/') != std::string::npos && status.capacity.contains(name) && setup.drivers &&
        setup.drivers->may_have_plugin(name))
      status.allocatable[name] = amount;
  status.allocatable["cpu"] -= facts.reserved_cpu;
  status.allocatable["memory"] -= facts.reserved_memory;
  status.allocatable["ephemeral-storage"] -= facts.reserved_storage;
}

core::Node new_node(const AgentSetup& setup) {
  core::Node node;
  node.metadata.name = setup.node;
  for (const auto& [key, value, effect] : setup.facts.taints)
    node.spec.taints.push_back({key, value, effect});
  correct_labels(setup, node);
  return node;
}

bool correct_labels(const AgentSetup& setup, core::Node& node) {
  bool changed = node.spec.providerID.empty() && !setup.facts.provider_id.empty();
  if (changed) node.spec.providerID = setup.facts.provider_id;
  if (node.spec.podCIDR.empty() && setup.publish_pod_cidr && !setup.pod_cidr.empty()) {
    node.spec.podCIDR = setup.pod_cidr;
    node.spec.podCIDRs = {setup.pod_cidr};
    changed = true;
  }
  std::vector<std::string> obsolete;
  for (const auto& [key, value] : node.metadata.labels)
    if (routing::is_ingress_label(key) &&
        std::ranges::count(setup.facts.labels, key, &std::pair<std::string, std::string>::first) ==
            0)
      obsolete.push_back(key);
  for (const auto& key : obsolete) changed |= node.metadata.labels.erase(key) > 0;
  for (const auto& [key, value] : labels_of(setup)) {
    const auto* present = node.metadata.labels.get(key);
    if (present && *present == value) continue;
    node.metadata.labels[key] = value;
    changed = true;
  }
  if (!setup.hosted_by.empty()) {
    auto& host = node.metadata.annotations[std::string(cluster::hosted_by_annotation)];
    changed = changed || host != setup.hosted_by;
    host = setup.hosted_by;
  }
  return changed;
}

core::NodeStatus node_status(const AgentSetup& setup, const runtime::Capabilities& runtime,
                             const core::NodeStatus& stored, const NodeReport& report, bool ready,
                             WallTime now) {
  const auto& facts = setup.facts;
  core::NodeStatus status = stored;
  set_resources(setup, status);
  for (const auto& [type, yes, no] : pressure_conditions) {
    const bool holds = report.pressures.contains(type);
    const auto& [reason, message] = holds ? yes : no;
    set_condition(status, type, holds, "KubeletHas"s + reason, "kubelet has "s + message, now);
  }
  status.images = report.images;
  ready = ready && !report.shutting_down;
  const auto problem = report.shutting_down      ? "node is shutting down"
                       : runtime.problem.empty() ? "the node's runtime is being adopted"
                                                 : runtime.problem;
  set_condition(status, "Ready", ready, ready ? "KubeletReady" : "KubeletNotReady",
                ready ? "kubelet is posting ready status" : problem, now);
  set_addresses(setup, status);
  status.daemonEndpoints.kubeletEndpoint.Port = facts.kubelet_port;
  if (runtime.features) set_features(*runtime.features, status);
  auto& info = status.nodeInfo;
  info.machineID = facts.machine_id;
  info.systemUUID = facts.system_uuid;
  info.bootID = facts.boot_id;
  info.kernelVersion = facts.kernel_version;
  info.osImage = facts.os_image;
  info.containerRuntimeVersion = runtime.name + "://" + runtime.version;
  info.kubeletVersion = kubelet_version;
  info.kubeProxyVersion = "";
  info.operatingSystem = "linux";
  info.architecture = facts.architecture;
  return status;
}

void remove_former_address(const AgentSetup& setup, core::NodeStatus& status) {
  auto& all = status.addresses;
  const core::NodeAddress own{"InternalIP", setup.facts.internal_ip};
  if (!all.empty() && all.front().type == own.type && std::ranges::count(all, own) == 0)
    all.erase(all.begin());
}

bool is_ready(const core::Node& node) {
  return node::has_true_condition(node.status, "Ready");
}

NodeReport report_in(const core::NodeStatus& status) {
  NodeReport report{.images = status.images};
  for (const auto& each : pressure_conditions)
    if (node::has_true_condition(status, each.type)) report.pressures.insert(each.type);
  return report;
}

std::vector<core::ContainerImage> node_images(runtime::ImageList list) {
  // The images of any pod can fill the list. The smallest ones are left out.
  constexpr size_t images_max = 50, names_max = 5;
  std::ranges::sort(list.images, [](const auto& a, const auto& b) {
    return std::tie(b.bytes, a.names) < std::tie(a.bytes, b.names);
  });
  std::vector<core::ContainerImage> images;
  for (auto& [names, bytes] : list.images) {
    if (names.empty() || images.size() == images_max) continue;
    names.resize(std::min(names.size(), names_max));
    images.push_back({std::move(names), int64_t(bytes)});
  }
  return images;
}

std::vector<std::string> node_events(const core::NodeStatus& before,
                                     const core::NodeStatus& after) {
  std::vector<std::string> reasons;
  for (const auto& [type, yes, no] : pressure_conditions)
    if (const bool holds = node::has_true_condition(after, type);
        holds != node::has_true_condition(before, type))
      reasons.push_back("NodeHas"s + (holds ? yes : no).first);
  if (node::has_true_condition(after, "Ready") && !node::has_true_condition(before, "Ready"))
    reasons.push_back("NodeReady");
  return reasons;
}

coordination::Lease node_lease(const AgentSetup& setup, const coordination::Lease* stored,
                               const Uid& node_uid, WallTime now) {
  coordination::Lease lease;
  if (stored) lease = *stored;
  lease.metadata.name = setup.node;
  lease.metadata.namespace_ = lease_namespace;
  if (!stored && !node_uid.empty()) {
    meta::OwnerReference owner;
    owner.apiVersion = "v1";
    owner.kind = "Node";
    owner.name = setup.node;
    owner.uid = node_uid;
    lease.metadata.ownerReferences = {owner};
  }
  lease.spec.holderIdentity = setup.node;
  lease.spec.leaseDurationSeconds = lease_duration_s;
  lease.spec.renewTime = api::MicroTime::from_unix_ns(to_unix_ns(now));
  return lease;
}

}  // namespace shoal::agent
