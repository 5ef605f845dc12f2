#include "actors/scheduler/model/pod_class.hpp"

#include <algorithm>
#include <charconv>

#include "schema/kinds/core/pod.hpp"

namespace shoal::scheduler {
namespace {

void add_resource_claim(const core::Pod& pod, const core::PodResourceClaim& entry,
                        std::vector<ClaimUse>& uses) {
  ClaimUse use{entry.resourceClaimName.value_or("")};
  if (entry.resourceClaimTemplateName) {
    const auto& created = pod.status.resourceClaimStatuses;
    const auto found = std::ranges::find(created, entry.name, &core::PodResourceClaimStatus::name);
    if (found == created.end()) return uses.push_back({*entry.resourceClaimTemplateName});
    if (!found->resourceClaimName) return;  // this entry needs no claim
    use = {*found->resourceClaimName, "", pod.metadata.name, pod.metadata.uid};
  }
  use.key = pod.metadata.namespace_ + "/" + use.name;
  if (!std::ranges::count(uses, use.key, &ClaimUse::key)) uses.push_back(std::move(use));
}

// Default soft spread constraints for pods that belong to a controller and have none themselves.
constexpr int64_t default_host_skew = 3;
constexpr int64_t default_zone_skew = 5;
constexpr const char* host_key = "kubernetes.io/hostname";
constexpr const char* zone_key = "topology.kubernetes.io/zone";

// The name of an RBD image is repeated for each monitor. Longer names count as equal.
constexpr size_t rbd_image_bytes_max = 512;

Uid controller_of(const core::Pod& pod) {
  for (const auto& owner : pod.metadata.ownerReferences)
    if (owner.controller.value_or(false)) return owner.uid;
  return {};
}

void take_ports(const core::Container& container, std::vector<HostPort>& out) {
  for (const auto& port : container.ports) {
    if (port.hostPort <= 0) continue;
    out.push_back({port.hostPort, port.protocol.empty() ? "TCP" : port.protocol,
                   port.hostIP.empty() ? "0.0.0.0" : port.hostIP});
  }
}

// Returns the spec with the requests that the containers still have, if a resize is pending.
std::optional<core::PodSpec> spec_before_resize(const core::Pod& pod) {
  std::optional<core::PodSpec> before;
  const auto restore = [&](auto list, const std::vector<core::ContainerStatus>& statuses) {
    for (size_t i = 0; i < (pod.spec.*list).size(); ++i) {
      const core::Container& wanted = (pod.spec.*list)[i];
      const auto status = std::ranges::find(statuses, wanted.name, &core::ContainerStatus::name);
      if (status == statuses.end() || !status->resources ||
          status->resources->requests == wanted.resources.requests)
        continue;
      if (!before) before = pod.spec;
      ((*before).*list)[i].resources = *status->resources;
    }
  };
  restore(&core::PodSpec::initContainers, pod.status.initContainerStatuses);
  restore(&core::PodSpec::containers, pod.status.containerStatuses);
  return before;
}

// During a resize, a pod needs room for the old and the new size, unless the node has refused it.
void add_pending_resize(const core::Pod& pod, Resources& requests) {
  const auto before = spec_before_resize(pod);
  if (!before) return;
  const bool refused = std::ranges::any_of(pod.status.conditions, [](const auto& condition) {
    return condition.type == "PodResizePending" && condition.reason == "Infeasible";
  });
  if (refused) requests = {};
  requests.raise_to(requests_of(*before));
}

// An invalid selector matches nothing. For each label in `keys`, the selector also requires the
// pod's own value.
schema::LabelSelector selector_of(const schema::Boxed<meta::LabelSelector>& selector,
                                  const std::vector<std::string>& keys,
                                  const std::vector<std::string>& other_than,
                                  const Labels& labels) {
  if (!selector) return schema::LabelSelector::nothing();
  auto made = schema::label_selector_of(*selector);
  if (!made.ok()) return schema::LabelSelector::nothing();
  for (const auto& key : keys)
    if (const auto* value = labels.get(key); value && !made->add(key, "In", {*value}).ok())
      return schema::LabelSelector::nothing();
  for (const auto& key : other_than)
    if (const auto* value = labels.get(key); value && !made->add(key, "NotIn", {*value}).ok())
      return schema::LabelSelector::nothing();
  return *made;
}

AffinityTerm affinity_term(const core::PodAffinityTerm& term, const PodClass& self,
                           int64_t weight) {
  AffinityTerm out;
  out.pods =
      selector_of(term.labelSelector, term.matchLabelKeys, term.mismatchLabelKeys, self.labels);
  out.namespaces = term.namespaces;
  std::ranges::sort(out.namespaces);  // for a binary search
  if (term.namespaceSelector) {
    out.namespace_selector = selector_of(term.namespaceSelector, {}, {}, {});
    out.all_namespaces = out.namespace_selector.empty();
    out.by_namespace_selector = !out.all_namespaces;
  } else if (out.namespaces.empty()) {
    out.namespaces = {self.namespace_};
  }
  out.topology_key = term.topologyKey;
  out.weight = weight;
  return out;
}

template <class Affinity>
void add_neighbours(const Affinity& affinity, int64_t sign, PodClass& self,
                    std::vector<AffinityTerm>& required) {
  for (const auto& term : affinity.requiredDuringSchedulingIgnoredDuringExecution)
    required.push_back(affinity_term(term, self, 0));
  for (const auto& term : affinity.preferredDuringSchedulingIgnoredDuringExecution)
    self.prefer.push_back(affinity_term(term.podAffinityTerm, self, sign * term.weight));
}

void add_affinity(const core::Affinity& affinity, PodClass& self) {
  if (affinity.nodeAffinity) {
    const auto& nodes = *affinity.nodeAffinity;
    self.required_nodes = nodes.requiredDuringSchedulingIgnoredDuringExecution;
    self.preferred_nodes = nodes.preferredDuringSchedulingIgnoredDuringExecution;
  }
  if (affinity.podAffinity) add_neighbours(*affinity.podAffinity, 1, self, self.near);
  if (affinity.podAntiAffinity) add_neighbours(*affinity.podAntiAffinity, -1, self, self.apart);
}

void add_spread(const core::PodSpec& spec, PodClass& self) {
  for (const auto& constraint : spec.topologySpreadConstraints) {
    SpreadTerm term;
    term.topology_key = constraint.topologyKey;
    term.pods = selector_of(constraint.labelSelector, constraint.matchLabelKeys, {}, self.labels);
    // As in Kubernetes, an empty selector counts no pods.
    if (term.pods.empty()) term.pods = schema::LabelSelector::nothing();
    term.max_skew = constraint.maxSkew;
    term.domains_min = constraint.minDomains.value_or(1);
    term.required = constraint.whenUnsatisfiable != "ScheduleAnyway";
    term.within_affinity = constraint.nodeAffinityPolicy.value_or("Honor") == "Honor";
    term.within_taints = constraint.nodeTaintsPolicy.value_or("Ignore") == "Honor";
    self.spread.push_back(std::move(term));
  }
  if (!self.spread.empty() || self.owner.empty()) return;
  for (auto [key, skew] : {std::pair{host_key, default_host_skew}, {zone_key, default_zone_skew}}) {
    SpreadTerm term;
    term.topology_key = key;
    term.max_skew = skew;
    term.by_owner = true;
    self.spread.push_back(std::move(term));
  }
}

void add_claim(ClaimUse claim, PodClass& self) {
  claim.key = self.namespace_ + "/" + claim.name;
  if (std::ranges::find(self.claims, claim.key, &ClaimUse::key) == self.claims.end())
    self.claims.push_back(std::move(claim));
}

void add_volume(const core::Volume& volume, const meta::ObjectMeta& pod, PodClass& self) {
  if (const auto& claim = volume.persistentVolumeClaim) add_claim({.name = claim->claimName}, self);
  if (volume.ephemeral)
    add_claim({.name = pod.name + "-" + volume.name, .pod_name = pod.name, .pod_uid = pod.uid},
              self);
  if (volume.image) self.images.push_back(volume.image->reference);
  if (const auto& disk = volume.gcePersistentDisk)
    self.disks.push_back({"gce/" + disk->pdName, disk->readOnly});
  if (const auto& disk = volume.awsElasticBlockStore)
    self.disks.push_back({"ebs/" + disk->volumeID, false});
  if (const auto& disk = volume.iscsi) self.disks.push_back({"iscsi/" + disk->iqn, disk->readOnly});
  if (const auto& disk = volume.rbd) {
    const std::string image = (disk->pool + "/" + disk->image).substr(0, rbd_image_bytes_max);
    for (const auto& monitor : disk->monitors)
      self.disks.push_back({"rbd/" + monitor + "/" + image, disk->readOnly});
  }
}

void add_group(const meta::ObjectMeta& pod, PodClass& self) {
  const auto* name = pod.annotations.get(group_annotation);
  if (!name) return;
  self.group = pod.namespace_ + "/" + *name;
  const auto* text = pod.annotations.get(group_min_annotation);
  if (!text) return;
  size_t count = 0;
  const char* end = text->data() + text->size();
  if (std::from_chars(text->data(), end, count).ptr == end && count <= group_pods_max)
    self.group_min = count;
}

// The parts of a class that class_key() needs.
PodClass cheap_parts(const core::Pod& pod) {
  PodClass made;
  made.namespace_ = pod.metadata.namespace_;
  made.owner = controller_of(pod);
  made.labels = pod.metadata.labels;
  made.requests = requests_of(pod.spec);
  made.assumed = assumed_requests_of(pod.spec);
  made.priority = pod.spec.priority.value_or(0);
  made.scheduler = pod.spec.schedulerName;
  for (const auto& entry : pod.spec.resourceClaims)
    add_resource_claim(pod, entry, made.resource_claims);
  for (const auto* containers : {&pod.spec.containers, &pod.spec.initContainers}) {
    for (const auto& container : *containers) {
      if (containers == &pod.spec.containers || container.restartPolicy == "Always")
        take_ports(container, made.ports);
      made.images.push_back(container.image);
    }
  }
  for (const auto& volume : pod.spec.volumes) add_volume(volume, pod.metadata, made);
  add_group(pod.metadata, made);
  return made;
}

void add_rules(const core::PodSpec& spec, PodClass& self) {
  self.node_selector = spec.nodeSelector;
  self.tolerations = spec.tolerations;
  if (spec.affinity) add_affinity(*spec.affinity, self);
  add_spread(spec, self);
}

}  // namespace

bool PodClass::has_required_spread() const {
  return std::any_of(spread.begin(), spread.end(), [](const auto& term) { return term.required; });
}

PodClass class_of(const core::Pod& pod) {
  PodClass made = cheap_parts(pod);
  add_rules(pod.spec, made);
  return made;
}

ClassPtr ClassTable::of(const core::Pod& pod) {
  PodClass made = cheap_parts(pod);
  add_pending_resize(pod, made.requests);
  auto key = class_key(pod, made);
  if (auto known = classes_.find(key); known != classes_.end()) return known->second;
  made.id = next_id_++;
  add_rules(pod.spec, made);
  // Node affinity has no effect on a bound pod. With it, each pod of a DaemonSet would be a class.
  if (!pod.spec.nodeName.empty()) {
    made.required_nodes.reset();
    made.preferred_nodes.clear();
  }
  if (classes_.size() >= sweep_at_) drop_unused();
  auto shared = std::make_shared<const PodClass>(std::move(made));
  classes_.emplace(std::move(key), shared);
  return shared;
}

void ClassTable::drop_unused() {
  std::erase_if(classes_, [](const auto& entry) { return entry.second.use_count() == 1; });
  sweep_at_ = std::max<size_t>(1024, classes_.size() * 2);
}

}  // namespace shoal::scheduler
