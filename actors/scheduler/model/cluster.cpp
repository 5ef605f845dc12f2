#include "actors/scheduler/model/cluster.hpp"

#include <utility>

#include "schema/base/invariant.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::scheduler {
namespace {

int32_t counter(const std::map<std::string, int32_t>& counters, const std::string& key) {
  const auto found = counters.find(key);
  return found == counters.end() ? 0 : found->second;
}

api::StringMap<int64_t> images_of(const core::Node& node) {
  api::StringMap<int64_t> sizes;
  for (const auto& image : node.status.images)
    for (const auto& name : image.names) sizes[name] = image.sizeBytes;
  return sizes;
}

}  // namespace

std::string pod_key(std::string_view namespace_, std::string_view name) {
  std::string key(namespace_);
  key += '/';
  key += name;
  return key;
}

Cluster::Node& Cluster::node_of(const NodeName& name) {
  auto& node = nodes_[name];
  if (!node) {
    node = std::make_unique<Node>();
    node->state.name = name;
  }
  return *node;
}

void Cluster::drop_if_unused(const Node& node) {
  if (!node.state.present && node.pods.empty() && node.state.nominees.empty())
    nodes_.erase(nodes_.find(node.state.name));
}

void Cluster::set_images(Node& node, api::StringMap<int64_t> images) {
  if (images == node.images) return;
  for (const auto& [image, bytes] : node.images) {
    auto& holders = images_[image];
    holders.erase(node.state.name);
    if (holders.empty()) images_.erase(image);
  }
  node.images = std::move(images);
  for (const auto& [image, bytes] : node.images) images_[image][node.state.name] = bytes;
}

bool Cluster::put_node(const core::Node& object) {
  auto& node = node_of(object.metadata.name);
  set_images(node, images_of(object));
  if (!node.state.present) in_order_ = false;
  if (!node.state.present || node.state.labels != object.metadata.labels) topologies_.clear();
  // The sums contain only the extended resources that the node offers.
  const bool recount = resources_of(object.status.allocatable) != node.state.allocatable;
  if (recount)
    for (const auto& [key, pod] : node.pods) node.state.count(*pod->cls, -1);
  if (!node.state.describe(object)) return false;
  if (recount)
    for (const auto& [key, pod] : node.pods) node.state.count(*pod->cls, 1);
  node.state.generation = ++generation_;
  return true;
}

bool Cluster::remove_node(std::string_view name) {
  auto found = nodes_.find(name);
  if (found == nodes_.end() || !found->second->state.present) return false;
  auto& node = *found->second;
  node.state.present = false;
  set_images(node, {});
  drop_if_unused(node);
  in_order_ = false;
  topologies_.clear();
  return true;
}

void Cluster::reorder() const {
  ordered_.clear();
  for (const auto& [name, node] : nodes_) {
    if (!node->state.present) continue;
    node->state.position = ordered_.size();
    ordered_.push_back(&node->state);
  }
  in_order_ = true;
}

bool Cluster::put_namespace(std::string_view name, const Labels& labels) {
  const auto [at, added] = namespaces_.try_emplace(std::string(name), labels);
  if (added || at->second == labels) return false;
  at->second = labels;
  return true;
}

void Cluster::remove_namespace(std::string_view name) {
  if (auto found = namespaces_.find(name); found != namespaces_.end()) namespaces_.erase(found);
}

const Labels* Cluster::namespace_labels(std::string_view name) const {
  auto found = namespaces_.find(name);
  return found == namespaces_.end() ? nullptr : &found->second;
}

// `key` and `pod` must be an entry of pods_.
void Cluster::count(std::string_view key, const PlacedPod& pod, PodCount pods) {
  auto& node = node_of(pod.node);
  const auto& cls = *pod.cls;
  SHOAL_INVARIANT(node.pods.contains(key) == (pods.all < 0),
                  "a pod is counted once, on its own node");
  node.state.count(cls, pods.all);
  node.state.generation = ++generation_;
  if (pods.all > 0)
    node.pods[key] = &pod;
  else
    node.pods.erase(key);
  SHOAL_INVARIANT(node.state.pods == std::ssize(node.pods), "the sums of a node cover its pods");
  SHOAL_INVARIANT(
      !node.pods.empty() || (node.state.used.cpu_milli == 0 && node.state.used.memory_bytes == 0 &&
                             node.state.ports.empty()),
      "nothing is in use on an empty node");
  placed_.count(pod.cls, node.state, pods);
  add_to_counter(priorities_, cls.priority, pods.all);
  for (const auto& claim : cls.claims) add_to_counter(claim_users_, claim.key, pods.all);
  if (!cls.group.empty()) add_to_counter(group_members_, cls.group, pods.staying);
  drop_if_unused(node);
}

bool Cluster::place(const std::string& key, ClassPtr cls, const NodeName& node, bool leaving,
                    int64_t started_unix_s) {
  auto& [stored_key, pod] = *pods_.try_emplace(key).first;
  const bool differs = pod.cls != cls || pod.node != node || pod.leaving != leaving;
  if (differs && pod.cls) count(stored_key, pod, -pod.count());
  pod = {std::move(cls), node, leaving, false, started_unix_s};
  if (differs) count(stored_key, pod, pod.count());
  return differs;
}

bool Cluster::nominate(const std::string& key, const ClassPtr& cls, const NodeName& node) {
  const auto before = nominations_.extract(key);
  if (before) {
    auto& old = node_of(before.mapped());
    SHOAL_INVARIANT(old.state.nominees.contains(key), "a node knows its nominees");
    old.state.nominees.erase(key);
    drop_if_unused(old);
  }
  if (!node.empty()) {
    nominations_[key] = node;
    node_of(node).state.nominees[key] = cls;
  }
  return before && before.mapped() != node;
}

void Cluster::assume(const std::string& key, ClassPtr cls, const NodeName& node) {
  place(key, std::move(cls), node, false);
  pods_[key].assumed = true;
  assumed_.push_back(key);
}

bool Cluster::remove_pod(const std::string& key) {
  auto found = pods_.find(key);
  if (found == pods_.end()) return false;
  count(found->first, found->second, -found->second.count());
  pods_.erase(found);
  return true;
}

void Cluster::forget_assumed() {
  for (const auto& key : assumed_) {
    auto found = pods_.find(key);
    if (found != pods_.end() && found->second.assumed) remove_pod(key);
  }
  assumed_.clear();
  storage.forget_assumed();
  devices.forget_assumed();
}

bool Cluster::has_pods_below(int32_t priority) const {
  return !priorities_.empty() && priorities_.begin()->first < priority;
}

int32_t Cluster::users_of(const ClaimUse& claim) const {
  return counter(claim_users_, claim.key);
}

int32_t Cluster::members_of(const std::string& group) const {
  return counter(group_members_, group);
}

const std::map<NodeName, int64_t>* Cluster::nodes_with(const std::string& image) const {
  const auto found = images_.find(image);
  return found == images_.end() ? nullptr : &found->second;
}

const NodeState* Cluster::find(std::string_view name) const {
  if (!in_order_) reorder();
  auto found = nodes_.find(name);
  return found == nodes_.end() || !found->second->state.present ? nullptr : &found->second->state;
}

void Cluster::find_topologies() const {
  topologies_.try_emplace("");
  for (const auto* node : nodes())
    for (const auto& [key, value] : node->labels) topologies_.try_emplace(key);
}

const Topology& Cluster::topology(const std::string& key) const {
  if (topologies_.empty()) find_topologies();
  const auto found = topologies_.find(key);
  if (found == topologies_.end()) return topology("");
  if (found->second) return *found->second;
  auto& topology = found->second.emplace();
  std::map<std::string, int32_t> numbers;
  for (const auto* node : nodes()) {
    const auto* value = node->labels.get(key);
    int32_t domain = -1;
    if (value) {
      auto [number, first] = numbers.try_emplace(*value, topology.domains);
      if (first) ++topology.domains;
      domain = number->second;
    }
    topology.domain_of.push_back(domain);
  }
  return topology;
}

}  // namespace shoal::scheduler
