#include "node/agent/pod/pod_containers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/lifecycle/resize.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::agent {
namespace {

constexpr Duration resize_retry = 5s;

// For the status of the container.
const char* reason_for(StartStep failed) {
  constexpr const char* reasons[] = {"PreStartHookError", "CreateContainerConfigError",
                                     "CreateContainerError", "RunContainerError"};
  return reasons[size_t(failed)];
}

}  // namespace

bool PodContainers::prepare(const StartContainer& start, const core::Pod& pod,
                            const objects::View& view) {
  const auto* container = pod_.find_container(pod, start.name);
  const auto* tracked = find_tracked(pod_.tracked, start.name);
  if (!container || !tracked) return false;
  if (pod_.setup().files && volumes_.plans().size() != pod.spec.volumes.size()) {
    // After a restart, the actor must write the volumes again to know their paths. It continues
    // when that is done.
    if (!volumes_.writing()) pod_.config_errors.emplace_back(start.name, pod_.volumes_error);
    return false;
  }
  if (tracked->image.name == container->image && tracked->image.found) return true;
  if (!pod_.needs_images) {
    take_absent_images(pod, *container);
    return true;
  }
  request_image(pod, *container, view);
  return false;
}

// Notes the answers that a runtime without images would give.
void PodContainers::take_absent_images(const core::Pod& pod, const core::Container& container) {
  TrackedImage& tracked = find_tracked(pod_.tracked, container.name)->image;
  do {
    next_image(pod, container, tracked);
    note_image(tracked, runtime::Image(), pod_.context.now());
    report_image(tracked, runtime::Image(), {}, field_of(pod, container.name));
  } while (!tracked.found);
}

void PodContainers::start(const StartContainer& start, const core::Pod& pod,
                          const objects::View& view) {
  const core::Container& container = *pod_.find_container(pod, start.name);
  TrackedContainer& tracked = *find_tracked(pod_.tracked, start.name);
  const objects::ReadCheck reads;
  auto spec = container_spec(pod, container, start.attempt, pod_.spec_context(), pod_.sources(view),
                             volumes_.plans(), *tracked.image.found);
  if (!reads.ok()) spec = reads.status();
  const Status status = spec.ok() ? drivers_.add_devices(container, view, *spec) : spec.status();
  if (!status.ok()) {
    pod_.config_errors.emplace_back(start.name, status.message());
    return;
  }
  set_image_ids(tracked.image, spec->mounts);
  if (const auto before = before_resize(pod); before && !pod_.input(&pod).allocation.covers(pod)) {
    const core::Container& admitted = *pod_.find_container(*before, start.name);
    spec->resources = resources_of(admitted);
    spec->resources.oom_score_adj =
        oom_score_of(*before, admitted, pod_.setup().facts.memory.value());
  }
  tracked.starting = true;
  StartAttempt order{std::make_shared<const Launch>(Launch{std::move(*spec), volumes_.plans()}),
                     drivers_.wants_call_before_start(start.name)};
  if (const auto& hooks = container.lifecycle; hooks && hooks->postStart)
    order.post_start = std::make_shared<Hook>(plan_hook(container, *hooks->postStart, pod_.ip()));
  if (order.post_start) children_.note_hook(start.name, PodActorState::PostStart{start.attempt});
  children_.actor_of(start.name).send_unbounded(std::move(order));
}

void PodContainers::end_start(TrackedContainer& tracked) {
  tracked.starting = false;
  for (auto& exit : std::exchange(early_exits_, {}))
    if (exit.key.name != tracked.name)
      early_exits_.push_back(std::move(exit));
    else if (pod_.runtime_status)
      note_exit(*pod_.runtime_status, exit);
}

void PodContainers::started(const ContainerStarted& m) {
  if (!m.post_start_running) children_.note_hook(m.container, std::nullopt);
  auto* tracked = find_tracked(pod_.tracked, m.container);
  if (!tracked) return;  // the order came from an earlier incarnation
  const auto image = std::exchange(tracked->image, {}).found;
  tracked->start_failures = 0;
  tracked->start_failed.reset();
  tracked->start_error.clear();
  if (pod_.runtime_status) {
    auto& run =
        note_started(*pod_.runtime_status, m.container, m.attempt, m.image, pod_.context.wall());
    run.id = m.id;
    if (pod_.node.runs_images) run.resources = m.resources;
    if (image) run.image_digest = image->digest;
  }
  pod_.refresh_tracked();
  tracked->post_start_running = m.post_start_running;
  end_start(*tracked);
  pod_.operation_completed();
}

void PodContainers::start_failed(const StartFailed& m) {
  children_.note_hook(m.container, std::nullopt);
  auto* tracked = find_tracked(pod_.tracked, m.container);
  if (!tracked) return;
  tracked->post_start_running = false;
  if (m.error.code() == Code::unavailable || m.error.code() == Code::not_found) {
    // The runtime or the sandbox is gone. The container is not at fault, so there is no backoff.
    return (void)pod_.self.send_later(runtime_retry, PodTimer{PodWait::start, m.container});
  }
  tracked->image = {};
  ++tracked->start_failures;
  tracked->start_failed = pod_.context.now();
  tracked->start_error = m.error.message();
  tracked->start_reason = reason_for(m.step);
  end_start(*tracked);
  pod_.operation_completed();
}

void PodContainers::retry_start(const std::string& container) {
  end_start(*find_tracked(pod_.tracked, container));
  pod_.ask_runtime();
}

void PodContainers::exited(const runtime::ContainerExited& exited) {
  if (!pod_.runtime_status || exited.key.pod_uid != pod_.name.uid) return;
  if (const auto* tracked = find_tracked(pod_.tracked, exited.key.name);
      tracked && tracked->starting) {
    std::erase_if(early_exits_, [&](const auto& each) { return each.key == exited.key; });
    return early_exits_.push_back(exited);
  }
  note_exit(*pod_.runtime_status, exited);
  pod_.operation_completed();
}

TrackedContainer* PodContainers::tracked_attempt(const std::string& container,
                                                 uint32_t attempt) const {
  auto* tracked = find_tracked(pod_.tracked, container);
  return tracked && tracked->attempt == attempt ? tracked : nullptr;
}

void PodContainers::post_start_ended(const PostStartEnded& m) {
  children_.note_hook_end(m);
  auto* tracked = tracked_attempt(m.container, m.attempt);
  if (!tracked) return;
  tracked->post_start_running = false;
  tracked->post_start_error = m.error;
  pod_.reconcile();
}

void PodContainers::probe_changed(const ProbeChanged& m) {
  auto* tracked = tracked_attempt(m.container, m.attempt);
  if (!tracked) return;
  tracked->probes[size_t(m.kind)] = m.verdict;
  pod_.reconcile();
}

void PodContainers::stop(const StopContainer& stop, const core::Pod* pod) {
  auto* tracked = find_tracked(pod_.tracked, stop.name);
  if (!tracked) return;
  StopAttempt order{stop.attempt, stop.grace, !std::exchange(tracked->stop_sent, stop.grace)};
  if (const auto* container = pod ? pod_.find_container(*pod, stop.name) : nullptr) {
    if (stop.why.empty() && !pod_.tracked.stopping_since)
      pod_.tracked.stopping_since = pod_.context.now();
    tracked->replacing = stop.why == definition_changed;
    if (order.first)
      pod_.events.record(false, "Killing",
                         stop.why.empty() ? "Stopping container " + stop.name
                                          : fmt::format("Container {} {}", stop.name, stop.why),
                         field_of(*pod, stop.name));
    const auto& hooks = container->lifecycle;
    if (order.first && hooks && hooks->preStop && stop.grace > Duration::zero())
      order.pre_stop = std::make_shared<Hook>(plan_hook(*container, *hooks->preStop, pod_.ip()));
  }
  children_.actor_of(stop.name).send_unbounded(std::move(order));
}

void PodContainers::resize(const StartContainer& resize, const core::Pod& pod) {
  find_tracked(pod_.tracked, resize.name)->resizing = true;
  const runtime::Resources resources = resources_of(*pod_.find_container(pod, resize.name));
  const auto resized = pod_.self.reply_as(ContainerResized{resize.name, resize.attempt, resources});
  ask(pod_.runtime(),
      runtime::ResizeContainer{pod_.key(resize.name, resize.attempt), resources, resized});
}

void PodContainers::on(const ContainerResized& m) {
  find_tracked(pod_.tracked, m.container)->resize_error = m.status.message();
  if (m.status.ok() && pod_.runtime_status)
    for (auto& run : pod_.runtime_status->containers)
      if (run.name == m.container && run.attempt == m.attempt) run.resources = m.resources;
  pod_.self.send_later(m.status.ok() ? Duration::zero() : resize_retry,
                       PodTimer{PodWait::resize, m.container});
  pod_.operation_completed();
}

void PodContainers::end_resize(const std::string& container) {
  find_tracked(pod_.tracked, container)->resizing = false;
  pod_.reconcile();
}

void PodContainers::remove(const StartContainer& remove) {
  const auto removed = pod_.self.reply_as(ContainerRemoved{remove.name, remove.attempt});
  ask(pod_.runtime(), runtime::RemoveContainer{pod_.key(remove.name, remove.attempt), removed});
}

void PodContainers::on(const ContainerRemoved& m) {
  if (pod_.runtime_status && (m.status.ok() || m.status.code() == Code::not_found))
    note_removed(*pod_.runtime_status, m.container, m.attempt);
}

void PodContainers::request_image(const core::Pod& pod, const core::Container& container,
                                  const objects::View& view) {
  TrackedImage& tracked = find_tracked(pod_.tracked, container.name)->image;
  std::vector<std::string> unusable;
  auto request =
      image_request(pod, next_image(pod, container, tracked), pod_.sources(view), unusable);
  if (!unusable.empty() && pod_.node.runs_images)
    pod_.events.record_problem(
        "FailedToRetrieveImagePullSecret",
        fmt::format("Unable to retrieve some image pull secrets ({}); attempting to "
                    "pull the image may not succeed.",
                    fmt::join(unusable, ", ")));
  const std::string field = field_of(pod, container.name);
  const Reply<Done> pulling(
      [self = pod_.self, began = PullBegan{field, tracked.reference}](const Result<Done>& result) {
        if (result.ok()) self.send(began);
      });
  const auto answered =
      pod_.self.reply_as(ImageEnsured{container.name, field, container.image, pod_.context.now()});
  ask(pod_.runtime(), runtime::EnsureImage{std::move(request), pulling, answered});
}

void PodContainers::on(const PullBegan& m) {
  pod_.events.record(false, "Pulling", "Pulling image \"" + m.image + "\"", m.field);
}

void PodContainers::on(const ImageEnsured& m) {
  TrackedImage& current = find_tracked(pod_.tracked, m.container)->image;
  if (current.name != m.image || !current.requested) return;  // the pod has changed since
  const Result<runtime::Image> answer = answer_in(m);
  note_image(current, answer, pod_.context.now());
  if (pod_.runtime_status) report_image(current, answer, pod_.context.now() - m.began, m.field);
  pod_.reconcile();
}

void PodContainers::report_image(const TrackedImage& image, const Result<runtime::Image>& answer,
                                 Duration took, const std::string& field) {
  if (!image.error.ok()) {
    const auto problem = image_problem(image, pod_.context.now());
    if (problem.reason == "ErrImagePull")
      pod_.events.record(
          true, "Failed",
          fmt::format("Failed to pull image \"{}\": {}", image.reference, problem.message), field);
    else
      pod_.events.record_problem(
          problem.reason == "ErrImageNeverPull" ? "ErrImageNeverPull" : "InspectFailed",
          problem.message, field);
    return pod_.events.record_problem("Failed", "Error: " + problem.reason, field);
  }
  const auto ms = took / 1ms;
  const auto time = ms < 1000 ? fmt::format("{}ms", ms) : fmt::format("{}s", double(ms) / 1000);
  pod_.events.record(
      false, "Pulled",
      answer->pulled ? fmt::format("Successfully pulled image \"{0}\" in {1} ({1} including "
                                   "waiting). Image size: {2} bytes.",
                                   image.reference, time, answer->bytes)
                     : fmt::format("Container image \"{}\" already present on machine and can be "
                                   "accessed by the pod",
                                   image.reference),
      field);
}

}  // namespace shoal::agent
