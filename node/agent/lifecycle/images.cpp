#include "node/agent/lifecycle/images.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/agent/lifecycle/containers.hpp"
#include "node/runtime/logins.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {
namespace {

runtime::RegistryLogin login_of(const json::Value& entry) {
  auto text = [&](const char* key) {
    const json::Value* value = entry.find(key);
    return std::string(value ? value->text_or_empty() : "");
  };
  const auto joined = decode_base64(text("auth"));
  const size_t colon = joined.ok() ? joined->find(':') : std::string::npos;
  if (colon == std::string::npos) return {text("username"), text("password")};
  return {joined->substr(0, colon), joined->substr(colon + 1)};
}

// Returns the object that maps registries to logins, or null.
// Subtracts the size of its text from `bytes_left`.
json::Value logins_in(const core::Secret& secret, size_t& bytes_left) {
  const bool legacy = secret.type == "kubernetes.io/dockercfg";
  if (!legacy && secret.type != "kubernetes.io/dockerconfigjson") return {};
  const auto* text = secret.data.get(legacy ? ".dockercfg" : ".dockerconfigjson");
  if (!text || text->size() > bytes_left) return {};
  bytes_left -= text->size();
  const auto parsed = json::parse(*text);
  const json::Value* logins = !parsed.ok() ? nullptr : legacy ? &*parsed : parsed->find("auths");
  return logins ? *logins : json::Value();
}

}  // namespace

runtime::ImageRequest image_request(const core::Pod& pod, const core::Container& container,
                                    const Sources& sources, std::vector<std::string>& unusable) {
  runtime::ImageRequest request{pod.metadata.uid, container.name, container.image};
  request.pod_namespace = pod.metadata.namespace_;
  if (container.imagePullPolicy == "Always") request.policy = runtime::PullPolicy::always;
  if (container.imagePullPolicy == "Never") request.policy = runtime::PullPolicy::never;
  runtime::Keyring keyring;
  size_t bytes_left = 256 << 10;  // each container reads all secrets again
  for (const auto& reference : pod.spec.imagePullSecrets) {
    if (reference.name.empty()) continue;
    const auto secret = sources.secret(reference.name);
    const json::Value logins = secret ? logins_in(*secret, bytes_left) : json::Value();
    if (!logins.is_object()) {
      unusable.push_back(reference.name);
      continue;
    }
    for (const auto& [key, entry] : logins.members()) add_login(keyring, key, login_of(entry));
  }
  if (runtime::names_registry(container.image))
    request.logins = logins_for(keyring, container.image);
  else
    request.keyring = std::move(keyring);
  return request;
}

core::Container next_image(const core::Pod& pod, core::Container container, TrackedImage& tracked) {
  if (tracked.name != container.image) tracked = {.name = container.image};
  tracked.requested = true;
  tracked.volume.clear();
  for (const auto& volume : pod.spec.volumes) {
    if (!volume.image ||
        !std::ranges::count(container.volumeMounts, volume.name, &core::VolumeMount::name) ||
        std::ranges::count(tracked.volume_ids, volume.name, &runtime::Pairs::value_type::first))
      continue;
    tracked.volume = volume.name;
    container.image = volume.image->reference;
    container.imagePullPolicy = volume.image->pullPolicy;
    break;
  }
  tracked.reference = container.image;
  return container;
}

void set_image_ids(const TrackedImage& tracked, std::vector<runtime::Mount>& mounts) {
  for (runtime::Mount& mount : mounts) {
    const auto found =
        std::ranges::find(tracked.volume_ids, mount.image, &runtime::Pairs::value_type::first);
    if (found != tracked.volume_ids.end()) mount.image = found->second;
  }
}

void note_image(TrackedImage& tracked, const Result<runtime::Image>& answer, MonoTime now) {
  tracked.requested = false;
  tracked.error = answer.status();
  tracked.answered = now;
  if (answer.ok() && tracked.volume.empty()) tracked.found = *answer;
  if (answer.ok() && !tracked.volume.empty())
    tracked.volume_ids.emplace_back(tracked.volume, answer->id);
  // Only failed pulls make the backoff grow; other errors put no load on a registry.
  tracked.failures = tracked.error.code() == Code::invalid ? tracked.failures + 1 : 1;
}

Duration image_wait(const TrackedImage& tracked, MonoTime now) {
  if (tracked.error.ok()) return Duration::zero();
  const Duration passed = now - tracked.answered;
  const bool brief = passed < pull_error_reported || tracked.error.code() == Code::unavailable;
  return std::max((brief ? pull_error_reported : back_off(tracked.failures)) - passed,
                  Duration::zero());
}

core::ContainerStateWaiting image_problem(const TrackedImage& tracked, MonoTime now) {
  const std::string &name = tracked.volume.empty() ? tracked.name : tracked.reference,
                    &why = tracked.error.message();
  const Code code = tracked.error.code();
  if (code == Code::not_found)
    return {"ErrImageNeverPull",
            fmt::format("Container image \"{}\" is not present with pull policy of Never", name)};
  if (code == Code::bad_request)
    return {"InvalidImageName",
            fmt::format("Failed to apply default image tag \"{}\": {}", name, why)};
  if (code != Code::invalid)
    return {"ImageInspectError", fmt::format("Failed to inspect image \"{}\": {}", name, why)};
  if (now - tracked.answered < pull_error_reported) return {"ErrImagePull", why};
  return {"ImagePullBackOff",
          fmt::format("Back-off pulling image \"{}\": ErrImagePull: {}", name, why)};
}

}  // namespace shoal::agent
