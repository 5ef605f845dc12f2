#include "node/agent/lifecycle/images.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/agent/lifecycle/containers.hpp"
#include "node/runtime/logins.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::agent {

runtime::ImageRequest image_request(const core::Pod& pod, const core::Container& container,
                                    const Sources& sources, std::vector<std::string>& unusable) {
  runtime::ImageRequest request{pod.metadata.uid, container.name, container.image};
  request.pod_namespace = pod.metadata.namespace_;
  if (container.imagePullPolicy == "Always") request.policy = runtime::PullPolicy::always;
  if (container.imagePullPolicy == "Never") request.policy = runtime::PullPolicy::never;
  size_t bytes_left = runtime::login_bytes_max;  // each container reads all secrets again
  for (const auto& reference : pod.spec.imagePullSecrets) {
    if (reference.name.empty()) continue;
    const auto secret = sources.secret(reference.name);
    const std::string* text =
        secret ? secret->data.get(runtime::logins_key(secret->type)) : nullptr;
    if (!text || !runtime::add_logins(request.keyring, secret->type, *text, bytes_left))
      unusable.push_back(reference.name);
  }
  if (runtime::names_registry(container.image))
    request.logins = logins_for(request.keyring, container.image);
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
