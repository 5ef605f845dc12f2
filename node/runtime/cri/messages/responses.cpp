#include "node/runtime/cri/messages/responses.hpp"

#include <algorithm>

#include "node/runtime/cri/messages/image_names.hpp"
#include "node/runtime/cri/messages/requests.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/manifest.hpp"

namespace shoal::runtime::cri {
namespace {

WallTime time_at(int64_t unix_ns) {
  return WallTime(Duration(unix_ns));
}

State state_of(int64_t number) {
  return State(std::min<uint64_t>(uint64_t(number), uint64_t(State::unknown)));
}

std::string value_at(const api::StringMap<std::string>& map, std::string_view key) {
  const std::string* value = map.get(key);
  return value ? *value : "";
}

// Verbose responses contain JSON documents whose format depends on the runtime.
json::Value verbose_value(const api::StringMap<std::string>& info, const char* document,
                          const char* key) {
  const std::string* text = info.get(document);
  if (!text) return {};
  const auto parsed = json::parse(*text);
  const json::Value* value = parsed.ok() ? parsed->find(key) : nullptr;
  return value ? *value : json::Value();
}

Exit exit_of(const v1::ContainerDetails& status) {
  Exit exit;
  exit.lost = state_of(status.state) == State::unknown || status.reason == "Unknown";
  exit.code = exit.lost ? 137 : status.exitCode;
  exit.oom_killed = status.reason == "OOMKilled";
  exit.start_failed = status.reason == "StartError";
  exit.started = time_at(std::max(status.created, status.started));
  exit.finished = std::max(exit.started, time_at(status.finished));
  exit.message = status.message.substr(0, termination_message_bytes_max);
  return exit;
}

StoredImage stored_image(const v1::ImageDetails& details) {
  StoredImage stored{.digests = details.digests, .pinned = details.pinned, .tags = details.tags};
  Image& image = stored.image;
  image.id = details.id;
  image.digest = stored.digests.empty() ? image.id : stored.digests.front();
  for (const std::string& tag : stored.tags) image.digest = public_digest(tag, image.digest);
  image.bytes = uint64_t(details.bytes);
  image.user = details.userName.empty() ? std::to_string(details.uid.value)
                                        : details.userName.substr(0, image_user_bytes_max + 1);
  return stored;
}

}  // namespace

std::vector<Sandbox> read_sandboxes(const v1::SandboxList& list) {
  std::vector<Sandbox> all;
  for (const v1::SandboxSummary& each : list.sandboxes)
    all.push_back({each.id,
                   {.uid = each.metadata.uid,
                    .pod_namespace = each.metadata.namespace_,
                    .name = each.metadata.name,
                    .ready = each.state == 0,
                    .created = time_at(each.created)}});
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return a.status.created < b.status.created; });
  return all;
}

std::vector<ListedContainer> read_containers(const v1::ContainerList& list) {
  std::vector<ListedContainer> all;
  for (const v1::ContainerSummary& each : list.containers)
    all.push_back({.id = each.id,
                   .sandbox_id = each.sandboxId,
                   .key = {value_at(each.labels, uid_label), each.metadata.name,
                           uint32_t(each.metadata.attempt)},
                   .state = state_of(each.state)});
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.key < b.key; });
  return all;
}

std::set<std::string> read_used_images(const v1::ContainerList& list) {
  std::set<std::string> images;
  for (const v1::ContainerSummary& container : list.containers) {
    images.insert(container.imageRef);
    for (const auto& [key, value] : container.annotations)
      if (key.starts_with(volume_image_annotation)) images.insert(value);
  }
  return images;
}

Container read_container(const v1::ContainerStatusResponse& response) {
  const v1::ContainerDetails& details = response.status;
  ContainerStatus status;
  status.name = details.metadata.name;
  status.attempt = uint32_t(details.metadata.attempt);
  status.started = time_at(details.started);
  status.image_digest = public_digest(details.image.image, details.imageRef);
  status.image = value_at(details.annotations, image_annotation);
  status.log_path = details.logPath;
  if (const auto& limits = details.resources.onLinux; limits && *limits != v1::LinuxResources())
    status.resources = Resources{.cpu_shares = limits->cpuShares,
                                 .cpu_quota_us = limits->cpuQuotaUs,
                                 .memory_limit_bytes = limits->memoryBytes};
  if (const auto pid = verbose_value(response.info, "info", "pid"); pid.is_integer())
    status.pid = pid.integer();
  const State state = state_of(details.state);
  if (state == State::running) status.state = ContainerState::running;
  if (state == State::exited || state == State::unknown) {
    const Exit& exit = status.exit = exit_of(details);
    const bool interrupted =
        exit.start_failed && (exit.message.ends_with("context canceled") ||
                              exit.message.ends_with("context canceled: unknown"));
    if (!interrupted) status.state = ContainerState::exited;
  }
  return {std::move(status), value_at(details.annotations, message_from_log_annotation) == "true"};
}

ExecResult read_exec(const v1::ExecSyncResponse& response) {
  return {.exit_code = response.exitCode,
          .output = (response.out + response.err).substr(0, exec_output_bytes_max)};
}

std::vector<ContainerStats> read_stats(const v1::StatsList& list) {
  std::vector<ContainerStats> all;
  for (const v1::ContainerUsage& each : list.containers)
    all.push_back({.name = each.container.metadata.name,
                   .cpu_usage_ns = each.cpu ? uint64_t(each.cpu->nanoseconds.value) : 0,
                   .memory_working_set_bytes = uint64_t(each.memory.workingSetBytes.value),
                   .layer_bytes = uint64_t(each.writableLayer.bytes.value),
                   .layer_inodes = uint64_t(each.writableLayer.inodes.value),
                   .id = each.container.id,
                   .running = each.cpu && *each.cpu != v1::CpuUsage(),
                   .layer_measured = time_at(each.writableLayer.measured)});
  return all;
}

std::vector<std::string> StoredImage::names() const {
  std::vector<std::string> all = digests;
  all.insert(all.end(), tags.begin(), tags.end());
  return all;
}

std::optional<StoredImage> read_image(const v1::ImageStatusResponse& response) {
  if (response.image.id.empty()) return std::nullopt;
  return stored_image(response.image);
}

std::vector<StoredImage> read_images(const v1::ImageListResponse& list) {
  std::vector<StoredImage> all;
  for (const v1::ImageDetails& each : list.images) all.push_back(stored_image(each));
  return all;
}

std::optional<std::vector<std::string>> read_diff_ids(const v1::ImageStatusResponse& response) {
  const json::Value config = verbose_value(response.info, "info", "imageSpec");
  if (!config.find("rootfs")) return std::nullopt;
  std::vector<std::string> ids;
  for (const json::Value& id : json::list_at(json::at(config, "rootfs"), "diff_ids"))
    if (!oci::is_digest(ids.emplace_back(id.text_or_empty()))) return std::nullopt;
  return ids;
}

// Only the beginning is containerd's own text. A registry can influence the rest.
std::string read_pulled_name(std::string_view error) {
  constexpr std::string_view before = "failed to pull and unpack image \"";
  const size_t end = error.find('"', before.size());
  if (!error.starts_with(before) || end == error.npos) return {};
  return std::string(error.substr(before.size(), end - before.size()));
}

bool has_not_resolved(const Status& failure) {
  std::string_view text = failure.message();
  if (const std::string name = read_pulled_name(text); !name.empty())
    text.remove_prefix(text.find('"') + 1 + name.size());
  return text.starts_with("\": failed to resolve ") || text.starts_with("ctr: failed to resolve ");
}

// The C library and Go differ in the first letter.
bool lacks_disk_space(const Status& failure) {
  return failure.message().find("o space left") != std::string::npos;
}

std::string read_image_folder(const v1::ImageDisks& disks) {
  return disks.fileSystems.empty() ? "" : disks.fileSystems.front().fileSystem.folder;
}

std::optional<CgroupDriver> read_cgroup_driver(const v1::StatusResponse& verbose_status,
                                               std::string_view handler) {
  const json::Value config = verbose_value(verbose_status.info, "config", "containerd"), missing;
  const auto at = [&](std::initializer_list<std::string_view> path) -> const json::Value& {
    const json::Value* value = &config;
    for (const auto key : path) value = value ? value->find(key) : nullptr;
    return value ? *value : missing;
  };
  if (handler.empty()) handler = at({"defaultRuntimeName"}).text_or_empty();
  if (at({"runtimes", handler, "runtimeType"}).text_or_empty() != "io.containerd.runc.v2")
    return std::nullopt;
  const bool systemd = at({"runtimes", handler, "options", "SystemdCgroup"}) == json::Value(true);
  return systemd ? CgroupDriver::systemd : CgroupDriver::cgroupfs;
}

Features read_features(const v1::StatusResponse& status) {
  Features features{.strict_groups = status.features.groupsPolicy};
  for (const auto& [name, offered] : status.handlers)
    features.handlers.push_back({name, offered.recursiveReadOnly, offered.userNamespaces});
  // containerd lists them in a random order, which would change the Node each time.
  std::ranges::sort(features.handlers, {}, &Features::Configuration::name);
  return features;
}

Protections read_protections(const v1::StatusResponse& verbose_status, std::string_view handler,
                             SecurityModules kernel) {
  using enum Protection;
  // Every version of CRI has these, and runtimes report an error if they cannot apply them.
  Protections offered{default_seccomp, isolation,     localhost_seccomp,
                      read_only_root,  runtime_class, sysctls};
  if (kernel.apparmor &&
      verbose_value(verbose_status.info, "config", "disableApparmor") != json::Value(true))
    offered.insert(apparmor);
  if (kernel.selinux &&
      verbose_value(verbose_status.info, "config", "enableSelinux") != json::Value(false))
    offered.insert(selinux);
  const Features features = read_features(verbose_status);
  if (features.strict_groups) offered.insert(strict_groups);
  for (const auto& each : features.handlers) {
    if (each.name != handler) continue;
    if (each.recursive_read_only) offered.insert(recursive_read_only);
    if (each.user_namespaces) offered.insert(user_namespace);
  }
  return offered;
}

// The codes of these errors are also those of a missing image or a wrong command.
bool has_lost_sandbox(const Status& failure) {
  const std::string& text = failure.message();
  return text.starts_with("failed to get sandbox container task") ||
         (text.starts_with("sandbox container ") && text.ends_with(" is not running"));
}

std::string read_problem(const v1::StatusResponse& status) {
  for (const auto& [type, holds, reason, message] : status.status.conditions) {
    if (holds || (type != "RuntimeReady" && type != "NetworkReady")) continue;
    return std::string("container runtime ") + (type == "NetworkReady" ? "network " : "") +
           "not ready: " + type + "=false reason:" + reason + " message:" + message;
  }
  return {};
}

}  // namespace shoal::runtime::cri
