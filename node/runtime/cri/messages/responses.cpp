#include "node/runtime/cri/messages/responses.hpp"

#include <algorithm>

#include "node/runtime/cri/messages/requests.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::runtime::cri {
namespace {

WallTime time_at(int64_t unix_ns) {
  return WallTime(Duration(unix_ns));
}

State state_of(int64_t number) {
  return State(std::min<uint64_t>(uint64_t(number), uint64_t(State::unknown)));
}

// Verbose responses contain JSON documents whose format depends on the runtime.
json::Value verbose_value(std::string_view response, const char* document, const char* key) {
  const std::string text = Fields(response).entry(2, document);
  if (text.empty()) return {};
  const auto parsed = json::parse(text);
  const json::Value* value = parsed.ok() ? parsed->find(key) : nullptr;
  return value ? *value : json::Value();
}

Exit exit_of(Fields status) {
  const std::string reason = status.text(10);
  Exit exit;
  exit.lost = state_of(status.number(3)) == State::unknown || reason == "Unknown";
  exit.code = exit.lost ? 137 : int32_t(status.number(7));
  exit.oom_killed = reason == "OOMKilled";
  exit.start_failed = reason == "StartError";
  const WallTime created = time_at(status.number(4));
  exit.started = std::max(created, time_at(status.number(5)));
  exit.finished = std::max(exit.started, time_at(status.number(6)));
  exit.message = status.text(11).substr(0, termination_message_bytes_max);
  return exit;
}

StoredImage stored_image(Fields fields) {
  StoredImage stored{.pinned = fields.number(8) != 0};
  for (const Fields& digest : fields.repeated(3)) stored.digests.emplace_back(digest.bytes());
  for (const Fields& tag : fields.repeated(2)) stored.tags.emplace_back(tag.bytes());
  Image& image = stored.image;
  image.id = fields.text(1);
  image.digest = stored.digests.empty() ? image.id : stored.digests.front();
  image.bytes = uint64_t(fields.number(4));
  image.user = fields.text(6);
  if (image.user.empty()) image.user = std::to_string(fields.message(5).number(1));
  return stored;
}

}  // namespace

std::string read_id(std::string_view response) {
  return Fields(response).text(1);
}

std::vector<Sandbox> read_sandboxes(std::string_view list) {
  std::vector<Sandbox> all;
  for (const Fields& each : Fields(list).repeated(1)) {
    const Fields metadata = each.message(2);
    all.push_back({each.text(1),
                   {.uid = metadata.text(2),
                    .pod_namespace = metadata.text(3),
                    .name = metadata.text(1),
                    .ready = each.number(3) == 0,
                    .created = time_at(each.number(4))}});
  }
  std::sort(all.begin(), all.end(),
            [](const auto& a, const auto& b) { return a.status.created < b.status.created; });
  return all;
}

std::string read_address(std::string_view sandbox_status) {
  const Fields network = Fields(sandbox_status).message(1).message(5);
  return network.text(1);
}

std::vector<ListedContainer> read_containers(std::string_view list) {
  std::vector<ListedContainer> all;
  for (const Fields& each : Fields(list).repeated(1)) {
    const Fields metadata = each.message(3);
    all.push_back(
        {.id = each.text(1),
         .sandbox_id = each.text(2),
         .key = {each.entry(8, uid_label), metadata.text(1), uint32_t(metadata.number(2))},
         .state = state_of(each.number(6))});
  }
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.key < b.key; });
  return all;
}

std::set<std::string> read_used_images(std::string_view list) {
  std::set<std::string> images;
  for (const Fields& container : Fields(list).repeated(1)) {
    images.insert(container.text(5));
    for (const Fields& annotation : container.repeated(9))
      if (annotation.text(1).starts_with(volume_image_annotation))
        images.insert(annotation.text(2));
  }
  return images;
}

Container read_container(std::string_view container_status) {
  const Fields fields = Fields(container_status).message(1);
  ContainerStatus status;
  status.name = fields.message(2).text(1);
  status.attempt = uint32_t(fields.message(2).number(2));
  status.started = time_at(fields.number(5));
  status.image_digest = fields.text(9);
  status.image = fields.entry(13, image_annotation);
  status.log_path = fields.text(15);
  if (const Fields resources = fields.message(16).message(1); !resources.bytes().empty())
    status.resources = Resources{.cpu_shares = resources.number(3),
                                 .cpu_quota_us = resources.number(2),
                                 .memory_limit_bytes = resources.number(4)};
  if (const auto pid = verbose_value(container_status, "info", "pid"); pid.is_integer())
    status.pid = pid.integer();
  const State state = state_of(fields.number(3));
  if (state == State::running) status.state = ContainerState::running;
  if (state == State::exited || state == State::unknown) {
    const Exit& exit = status.exit = exit_of(fields);
    const bool interrupted =
        exit.start_failed && (exit.message.ends_with("context canceled") ||
                              exit.message.ends_with("context canceled: unknown"));
    if (!interrupted) status.state = ContainerState::exited;
  }
  return {std::move(status), fields.entry(13, message_from_log_annotation) == "true"};
}

ExecResult read_exec(std::string_view exec_sync) {
  const Fields fields(exec_sync);
  return {.exit_code = int32_t(fields.number(3)),
          .output = (fields.text(1) + fields.text(2)).substr(0, exec_output_bytes_max)};
}

std::vector<ContainerStats> read_stats(std::string_view list) {
  std::vector<ContainerStats> all;
  for (const Fields& each : Fields(list).repeated(1)) {
    const Fields attributes = each.message(1), cpu = each.message(2), memory = each.message(3);
    all.push_back({.name = attributes.message(2).text(1),
                   .cpu_usage_ns = uint64_t(cpu.message(2).number(1)),
                   .memory_working_set_bytes = uint64_t(memory.message(2).number(1)),
                   .layer_bytes = uint64_t(each.message(4).message(3).number(1)),
                   .layer_inodes = uint64_t(each.message(4).message(4).number(1)),
                   .id = attributes.text(1),
                   .running = !cpu.bytes().empty(),
                   .layer_measured = time_at(each.message(4).number(1))});
  }
  return all;
}

std::optional<Image> read_image(std::string_view image_status) {
  Image image = stored_image(Fields(image_status).message(1)).image;
  return image.id.empty() ? std::nullopt : std::optional(std::move(image));
}

std::vector<StoredImage> read_images(std::string_view list) {
  std::vector<StoredImage> all;
  for (const Fields& each : Fields(list).repeated(1)) all.push_back(stored_image(each));
  return all;
}

// Only the beginning is containerd's own text. A registry can influence the rest.
std::string read_pulled_name(std::string_view error) {
  constexpr std::string_view before = "failed to pull and unpack image \"";
  const size_t end = error.find('"', before.size());
  if (!error.starts_with(before) || end == error.npos) return {};
  return std::string(error.substr(before.size(), end - before.size()));
}

std::string read_image_folder(std::string_view image_fs_info) {
  const Fields file_system = Fields(image_fs_info).message(1).message(2);
  return file_system.text(1);
}

std::string read_sandbox_image(std::string_view verbose_status) {
  return std::string(verbose_value(verbose_status, "config", "sandboxImage").text_or_empty());
}

std::optional<CgroupDriver> read_cgroup_driver(std::string_view verbose_status,
                                               std::string_view handler) {
  const json::Value config = verbose_value(verbose_status, "config", "containerd"), missing;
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

Features read_features(std::string_view status) {
  Features features{.strict_groups = Fields(status).message(4).number(1) != 0};
  for (const Fields& each : Fields(status).repeated(3))
    features.handlers.push_back(
        {each.text(1), each.message(2).number(1) != 0, each.message(2).number(2) != 0});
  // containerd lists them in a random order, which would change the Node each time.
  std::ranges::sort(features.handlers, {}, &Features::Configuration::name);
  return features;
}

Protections read_protections(std::string_view verbose_status, std::string_view handler,
                             SecurityModules kernel) {
  using enum Protection;
  // Every version of CRI has these, and runtimes report an error if they cannot apply them.
  Protections offered{default_seccomp, localhost_seccomp, read_only_root, runtime_class, sysctls};
  if (kernel.apparmor &&
      verbose_value(verbose_status, "config", "disableApparmor") != json::Value(true))
    offered.insert(apparmor);
  if (kernel.selinux &&
      verbose_value(verbose_status, "config", "enableSelinux") != json::Value(false))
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

std::pair<std::string, std::string> read_version(std::string_view version) {
  return {Fields(version).text(2), Fields(version).text(3)};
}

std::string read_problem(std::string_view status) {
  for (const Fields& condition : Fields(status).message(1).repeated(1)) {
    const std::string type = condition.text(1);
    const bool holds = condition.number(2) != 0;
    if (holds || (type != "RuntimeReady" && type != "NetworkReady")) continue;
    return std::string("container runtime ") + (type == "NetworkReady" ? "network " : "") +
           "not ready: " + type + "=false reason:" + condition.text(3) +
           " message:" + condition.text(4);
  }
  return {};
}

}  // namespace shoal::runtime::cri
