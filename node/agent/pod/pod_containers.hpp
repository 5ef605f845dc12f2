#pragma once
// PodContainers is the part of a pod's actor that turns the actions for containers into orders for
// their actors, and records the results in the TrackedPod. It also obtains their images.

#include "node/agent/pod/pod_children.hpp"
#include "node/agent/pod/pod_volumes.hpp"

namespace shoal::agent {

class PodContainers {
 public:
  PodContainers(LocalPod& pod, const PodChildren& children, const PodVolumes& volumes,
                const PodDrivers& drivers)
      : pod_(pod), children_(children), volumes_(volumes), drivers_(drivers) {}

  // Returns true if the container has its volumes and its images. Otherwise it asks for them.
  bool prepare(const StartContainer& start, const core::Pod& pod, const objects::View& view);
  void start(const StartContainer& start, const core::Pod& pod, const objects::View& view);
  void stop(const StopContainer& stop, const core::Pod* pod);  // null: the pod was deleted
  void resize(const StartContainer& resize, const core::Pod& pod);
  void remove(const StartContainer& remove);

  void started(const ContainerStarted& m);
  void start_failed(const StartFailed& m);
  void post_start_ended(const PostStartEnded& m);
  void probe_changed(const ProbeChanged& m);
  void exited(const runtime::ContainerExited& exited);
  void on(const PullBegan& m);
  void on(const ImageEnsured& m);
  void on(const ContainerResized& m);
  void on(const ContainerRemoved& m);
  void retry_start(const std::string& container);  // after PodWait::start
  void end_resize(const std::string& container);   // after PodWait::resize

 private:
  void request_image(const core::Pod& pod, const core::Container& container,
                     const objects::View& view);
  void take_absent_images(const core::Pod& pod, const core::Container& container);
  void report_image(const TrackedImage& image, const Result<runtime::Image>& answer, Duration took,
                    const std::string& field);
  void end_start(TrackedContainer& tracked);
  TrackedContainer* tracked_attempt(const std::string& container, uint32_t attempt) const;

  LocalPod& pod_;
  const PodChildren& children_;
  const PodVolumes& volumes_;
  const PodDrivers& drivers_;
  // Exits that arrived before the result of their start, which passes through another actor.
  std::vector<runtime::ContainerExited> early_exits_;
};

}  // namespace shoal::agent
