#include "node/agent/resources/eviction/victims.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "node/agent/lifecycle/qos.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/tolerations.hpp"

namespace shoal::agent {
namespace {

constexpr const char* storage = "ephemeral-storage";

template <class Usage>
Usage usage_in(const std::map<std::string, Usage>& all, const std::string& name) {
  const auto found = all.find(name);
  return found == all.end() ? Usage() : found->second;
}

int64_t used_by(const PodUsage& usage, const Shortage& shortage) {
  const Signal signal = shortage.signal;
  if (!is_disk(signal)) return signal == Signal::memory ? usage.memory_bytes : usage.pids;
  const bool bytes = signal == Signal::node_bytes || signal == Signal::image_bytes;
  const auto unit = bytes ? &DiskUsage::bytes : &DiskUsage::inodes;
  int64_t in_layers = usage.other_layer_files.*unit,
          on_node = usage.runtime_files.*unit + usage.deleted_files.*unit;
  for (const auto& [name, each] : usage.containers) {
    in_layers += each.layer.*unit;
    on_node += each.logs.*unit;
  }
  for (const auto& volume : usage.pod->spec.volumes)
    if (volume.emptyDir && volume.emptyDir->medium.empty())
      on_node += usage_in(usage.volumes, volume.name).*unit;
  if (shortage.images != ImageLocation::other_disk) return in_layers + on_node;
  return signal >= Signal::image_bytes ? in_layers : on_node;
}

int64_t used_by(const PodUsage& usage, const core::Container& container,
                std::string_view resource) {
  const ContainerUsage own = usage_in(usage.containers, container.name);
  if (resource == "memory") return own.memory_bytes;
  return resource == storage ? own.layer.bytes + own.logs.bytes : 0;
}

EvictionRank rank_of(const PodUsage& usage, const Shortage& shortage) {
  const core::PodSpec& spec = usage.pod->spec;
  const int64_t spare =
      pod_request(spec, resource_of(shortage.signal)).value() - used_by(usage, shortage);
  return eviction_rank(is_critical(*usage.pod) ? system_priority_min : spec.priority.value_or(0),
                       spare);
}

api::Quantity size_limit(const core::Volume& volume) {
  return volume.emptyDir && volume.emptyDir->sizeLimit ? *volume.emptyDir->sizeLimit
                                                       : api::Quantity();
}

bool exceeds(int64_t used, const api::Quantity& limit) {
  return limit.sign() > 0 && used > limit.value();
}

std::string printed(int64_t amount) {
  return api::Quantity::bytes(amount).to_string();
}

}  // namespace

bool is_critical(const core::Pod& pod) {
  return pod.spec.priority.value_or(0) >= system_priority_min ||
         pod.metadata.annotations.contains(mirror_annotation);
}

std::optional<Rejection> refusal_under(const Pressures& pressures, const core::Pod& pod) {
  if (pressures.empty() || is_critical(pod)) return std::nullopt;
  core::Taint taint;
  taint.key = "node.kubernetes.io/memory-pressure";
  taint.effect = "NoSchedule";
  if (pressures == Pressures{condition_of(Signal::memory)} &&
      (pod.status.qosClass != "BestEffort" || tolerates(pod.spec.tolerations, taint)))
    return std::nullopt;
  return Rejection{"Evicted",
                   fmt::format("The node had condition: [{}]. ", fmt::join(pressures, " "))};
}

EvictionRank eviction_rank(int32_t priority, int64_t spare) {
  return {priority >= system_priority_min, spare >= 0, priority, spare};
}

const PodUsage* choose_victim(const Shortage& shortage, const std::vector<PodUsage>& pods) {
  const auto rank = [&](const PodUsage& usage) { return rank_of(usage, shortage); };
  const auto first = std::ranges::min_element(pods, {}, rank);
  return first == pods.end() || is_critical(*first->pod) ? nullptr : &*first;
}

bool is_uncertain(const Shortage& shortage, const std::vector<PodUsage>& pods,
                  const PodUsage& chosen) {
  constexpr int64_t huge = int64_t{1} << 60;
  if (!is_disk(shortage.signal)) return false;
  const bool is_enough = shortage.available + used_by(chosen, shortage) >= shortage.threshold;
  if (!is_enough || shortage.receding || shortage.images == ImageLocation::unknown) return true;
  return std::ranges::any_of(pods, [&](const PodUsage& other) {
    if (&other == &chosen || !(other.layers_outdated || other.stats_failed)) return false;
    PodUsage worst = other;
    worst.other_layer_files = {huge, huge};
    return rank_of(worst, shortage) < rank_of(chosen, shortage);
  });
}

Eviction eviction_for(const Shortage& shortage, const PodUsage& victim) {
  const std::string resource = resource_of(shortage.signal);
  const core::PodSpec& spec = victim.pod->spec;
  auto message =
      fmt::format("The node was low on resource: {}. Threshold quantity: {}, available: {}. ",
                  resource, printed(shortage.threshold), printed(shortage.available));
  for (const auto* list : {&spec.containers, &spec.initContainers})
    for (const auto& container : *list) {
      const auto request = amount_in(container.resources.requests, resource);
      if (const int64_t used = used_by(victim, container, resource); used > request.value())
        message +=
            fmt::format("Container {} was using {}, request is {}, has larger consumption of {}. ",
                        container.name, printed(used), request.to_string(), resource);
    }
  const int64_t grace_s =
      std::min(spec.terminationGracePeriodSeconds.value_or(30), shortage.grace_max / 1s);
  return {std::move(message), std::chrono::seconds(grace_s), Eviction::Cause::node_pressure};
}

bool has_storage_limit(const core::Pod& pod) {
  const auto limited = [](const core::Volume& volume) { return size_limit(volume).sign() > 0; };
  return !is_critical(pod) && (pod_limit(pod.spec, storage).sign() > 0 ||
                               std::ranges::any_of(pod.spec.volumes, limited));
}

std::optional<Eviction> exceeded_storage_limit(const PodUsage& usage) {
  const core::PodSpec& spec = usage.pod->spec;
  for (const auto& volume : spec.volumes)
    if (exceeds(usage_in(usage.volumes, volume.name).bytes, size_limit(volume)))
      return Eviction{fmt::format("Usage of EmptyDir volume \"{}\" exceeds the limit \"{}\". ",
                                  volume.name, size_limit(volume).to_string())};
  const int64_t total = used_by(usage, {Signal::node_bytes}) - usage.other_layer_files.bytes -
                        usage.deleted_files.bytes;
  if (const auto limit = pod_limit(spec, storage); exceeds(total, limit))
    return Eviction{"Pod ephemeral local storage usage exceeds the total limit of containers " +
                    limit.to_string() + ". "};
  for (const auto* list : {&spec.containers, &spec.initContainers})
    for (const auto& container : *list) {
      const auto limit = amount_in(container.resources.limits, storage);
      if (exceeds(used_by(usage, container, storage), limit))
        return Eviction{
            fmt::format("Container {} exceeded its local ephemeral storage limit \"{}\". ",
                        container.name, limit.to_string())};
    }
  return std::nullopt;
}

std::map<Uid, Eviction> shutdown_victims(
    const std::vector<std::shared_ptr<const core::Pod>>& remaining, Duration elapsed,
    Duration grace_max) {
  const bool critical_too =
      elapsed >= shutdown_group_time_max(grace_max) ||
      std::ranges::all_of(remaining, [](const auto& pod) { return is_critical(*pod); });
  std::map<Uid, Eviction> victims;
  for (const auto& pod : remaining) {
    if (is_critical(*pod) && !critical_too) continue;
    const int64_t grace_s =
        std::min(pod->spec.terminationGracePeriodSeconds.value_or(30), grace_max / 1s);
    victims[pod->metadata.uid] = {"Pod was terminated in response to imminent node shutdown.",
                                  std::chrono::seconds(grace_s), Eviction::Cause::shutdown};
  }
  return victims;
}

}  // namespace shoal::agent
