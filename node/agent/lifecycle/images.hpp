#pragma once
// Decides how the image of a container is requested, and what a failed pull means. Pure.

#include "node/agent/lifecycle/sources.hpp"
#include "node/agent/lifecycle/tracked_pod.hpp"

namespace shoal::agent {

// A failed pull is shown as ErrImagePull for this long, and as ImagePullBackOff afterwards.
inline constexpr Duration pull_error_reported = 2s;

// The request contains the logins from the pod's imagePullSecrets that match the image, the most
// specific one first. Secrets that do not exist or cannot be parsed are named in `unusable`.
runtime::ImageRequest image_request(const core::Pod& pod, const core::Container& container,
                                    const Sources& sources, std::vector<std::string>& unusable);

// Chooses the next image to request, and records it in `tracked`. The images of volumes come before
// the container's own. Returns the container with the image and pull policy of that request.
core::Container next_image(const core::Pod& pod, core::Container container, TrackedImage& tracked);
// Replaces the volume name in each mount of an image volume with the ID of the image.
void set_image_ids(const TrackedImage& tracked, std::vector<runtime::Mount>& mounts);

// Records the answer of EnsureImage.
void note_image(TrackedImage& tracked, const Result<runtime::Image>& answer, MonoTime now);
// Returns the time until the status changes or the image may be requested again; zero if it may.
Duration image_wait(const TrackedImage& tracked, MonoTime now);
// Returns the state of a container whose last request for its image has failed.
core::ContainerStateWaiting image_problem(const TrackedImage& tracked, MonoTime now);

}  // namespace shoal::agent
