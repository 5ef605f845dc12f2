// The part of PodActor that obtains images.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/agent/lifecycle/images.hpp"
#include "node/agent/pod_actor.hpp"

namespace shoal::agent {

void PodActor::request_image(const core::Pod& pod, const core::Container& container,
                             const objects::View& view) {
  ImageMemory& memory = find_memory(memory_, container.name)->image;
  std::vector<std::string> unusable;
  auto request = image_request(pod, next_image(pod, container, memory), sources(view), unusable);
  if (!unusable.empty() && parts_->runs_images)
    record_problem("FailedToRetrieveImagePullSecret",
                   fmt::format("Unable to retrieve some image pull secrets ({}); attempting to "
                               "pull the image may not succeed.",
                               fmt::join(unusable, ", ")));
  const std::string field = field_of(pod, container.name), image = container.image;
  auto pulling = here<std::string>(
      [this, field](const std::string& name) {
        record_event(false, "Pulling", "Pulling image \"" + name + "\"", field);
      },
      "pulling");
  auto answered = here<Result<runtime::Image>>(
      [this, field, image, name = container.name,
       began = context().now()](const Result<runtime::Image>& answer) {
        ImageMemory& current = find_memory(memory_, name)->image;
        if (current.name != image || !current.requested) return;  // the pod has changed since
        note_image(current, answer, context().now());
        if (runtime_status_) report_image(current, answer, context().now() - began, field);
        reconcile();
      },
      "image");
  runtime().ensure_image(
      std::move(request), [pulling, reference = memory.reference] { pulling(reference); },
      answered);
}

void PodActor::report_image(const ImageMemory& image, const Result<runtime::Image>& answer,
                            Duration took, const std::string& field) {
  if (!image.error.ok()) {
    const auto problem = image_problem(image, context().now());
    if (problem.reason == "ErrImagePull")
      record_event(true, "Failed",
                   fmt::format("Failed to pull image \"{}\": {}", image.reference, problem.message),
                   field);
    else
      record_problem(problem.reason == "ErrImageNeverPull" ? "ErrImageNeverPull" : "InspectFailed",
                     problem.message, field);
    return record_problem("Failed", "Error: " + problem.reason, field);
  }
  const auto ms = took / 1ms;
  const auto time = ms < 1000 ? fmt::format("{}ms", ms) : fmt::format("{}s", double(ms) / 1000);
  record_event(false, "Pulled",
               answer->pulled
                   ? fmt::format("Successfully pulled image \"{0}\" in {1} ({1} including "
                                 "waiting). Image size: {2} bytes.",
                                 image.reference, time, answer->bytes)
                   : fmt::format("Container image \"{}\" already present on machine and can be "
                                 "accessed by the pod",
                                 image.reference),
               field);
}

}  // namespace shoal::agent
