// Describes a claim for a later restore, and finds the command of the pod that uses it.

#include "node/operations/backup/volume_rules/claim.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::backup {
namespace {

// For the labels of one claim, and again for its annotations. Only its author can fill them.
constexpr size_t saved_entries_bytes_max = 32 << 10;
// These entries describe the binding to the old volume.
constexpr std::string_view binding_prefixes[] = {"pv.kubernetes.io/", "volume.kubernetes.io/",
                                                 "volume.beta.kubernetes.io/"};

// Leaves out the entries that describe the old binding, and those that do not fit.
json::Members saved_entries(const Entries& entries) {
  json::Members saved;
  size_t room = saved_entries_bytes_max;
  for (const auto& entry : entries) {
    const size_t bytes = entry.first.size() + entry.second.size();
    const auto is_prefix = [&](std::string_view each) { return entry.first.starts_with(each); };
    if (bytes > room || std::ranges::any_of(binding_prefixes, is_prefix)) continue;

    room -= bytes;
    saved.push_back({entry.first, entry.second});
  }
  return saved;
}

// Returns the capacity of the volume, or the claim's request if the pool has only rounded it up. A
// claim cannot shrink, so its manifest would not apply to one with the rounded size.
api::Quantity size_to_request(const Source& source) {
  const auto capacity = controllers::storage_in(source.volume->spec.capacity);
  const auto request = controllers::storage_in(source.claim->spec.resources.requests);
  const int64_t excess = capacity.value() - std::max(request.value(), replicated::volume_bytes_min);
  const bool is_rounded =
      source.is_replicated && excess >= 0 && excess < replicated::volume_bytes_step;
  return is_rounded ? request : capacity;
}

bool mounts_claim(const core::Pod& pod, const core::Container& container,
                  const std::string& claim) {
  return std::ranges::any_of(pod.spec.volumes, [&](const core::Volume& volume) {
    return controllers::claim_of(pod, volume) == claim &&
           std::ranges::count(container.volumeMounts, volume.name, &core::VolumeMount::name) > 0;
  });
}

// Returns the name of the first container or sidecar that mounts the claim, or "".
std::string container_with(const core::Pod& pod, const std::string& claim) {
  for (const auto& each : pod.spec.containers)
    if (mounts_claim(pod, each, claim)) return each.name;
  for (const auto& each : pod.spec.initContainers)
    if (each.restartPolicy == "Always" && mounts_claim(pod, each, claim)) return each.name;
  return "";
}

// Returns null unless the container is running.
const core::ContainerStatus* running_status(const core::Pod& pod, const std::string& container) {
  for (const auto* statuses : {&pod.status.containerStatuses, &pod.status.initContainerStatuses})
    for (const auto& status : *statuses)
      if (status.name == container && status.state.running) return &status;
  return nullptr;
}

// The annotation is a JSON list of words, or a script for the shell.
std::vector<std::string> command_words(const std::string& annotation) {
  const auto words = json::texts_at(json::parse_or_null(annotation), {});
  if (words.empty()) return {"sh", "-c", annotation};
  return words;
}

}  // namespace

void describe_claim(Repository& repository, const Source& source) {
  const auto& spec = source.volume->spec;
  const auto& claim = source.claim->metadata;

  if (source.is_replicated) repository.node = any_node;
  repository.claim = full_name(*source.claim);
  repository.claim_uid = claim.uid;
  repository.size = size_to_request(source).to_string();
  repository.storage_class = spec.storageClassName;
  repository.access_modes = fmt::format("{}", fmt::join(spec.accessModes, ","));
  repository.reclaim_policy = spec.persistentVolumeReclaimPolicy;
  repository.claim_metadata = json::print(json::Members{
      {"labels", saved_entries(claim.labels)}, {"annotations", saved_entries(claim.annotations)}});
}

std::optional<Order> with_command(Order order, const objects::View& view, const Source& source,
                                  const Repository& repository) {
  const auto& claim = source.claim->metadata;
  bool is_used = false;      // a pod mounts the claim
  bool is_starting = false;  // a pod with a command is pending

  for (const auto& pod : view.by_index<core::Pod>("node", source.node)) {
    if (pod->metadata.namespace_ != claim.namespace_ || controllers::is_finished(*pod)) continue;
    const std::string container = container_with(*pod, claim.name);
    if (container.empty()) continue;
    is_used = true;
    const std::string* annotation = pod->metadata.annotations.get(command_annotation);
    if (!annotation) continue;

    if (const auto* status = running_status(*pod, container)) {
      order.pod = pod->metadata.name;
      order.pod_uid = pod->metadata.uid;
      order.container = container;
      order.restarts = status->restartCount;
      order.command = command_words(*annotation);
      order.obstacle.clear();
      return order;
    }
    order.obstacle = fmt::format(
        "the backup command of pod {0} cannot run, because its container {1} is not running; see "
        "`shoal why pod/{0} -n {2}`",
        pod->metadata.name, container, pod->metadata.namespace_);
    if (pod->status.phase == "Pending") is_starting = true;
  }

  if (is_starting && !repository.has_open_request()) return std::nullopt;
  if (!is_used && repository.command_unfinished)
    order.obstacle =
        "the last backup command has not succeeded, and its pod is gone; start a pod that mounts "
        "the claim, with or without a command";
  return order;
}

}  // namespace shoal::backup
