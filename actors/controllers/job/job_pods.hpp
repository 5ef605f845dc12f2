#pragma once
// Facts about the pods of a Job, with the same meaning as in Kubernetes. Pure.

#include <optional>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

using JobPods = std::vector<objects::Typed<core::Pod>>;

// A pod with this finalizer is not counted yet in the status of its Job.
inline constexpr std::string_view tracking_finalizer = "batch.kubernetes.io/job-tracking";
inline constexpr std::string_view job_name_label = "batch.kubernetes.io/job-name";
inline constexpr std::string_view index_annotation = "batch.kubernetes.io/job-completion-index";
// How often pods of the same index failed before this one. Failures that podFailurePolicy ignores
// are counted separately.
inline constexpr std::string_view failures_annotation =
    "batch.kubernetes.io/job-index-failure-count";
inline constexpr std::string_view ignored_failures_annotation =
    "batch.kubernetes.io/job-index-ignored-failure-count";

bool is_indexed(const batch::Job& job);
// Pods are replaced only when they have stopped, not as soon as they are being deleted.
bool replaces_only_stopped_pods(const batch::Job& job);
// The Job has the condition Complete or Failed.
bool is_finished(const batch::Job& job);
// Another controller is responsible for the Job.
bool is_managed_elsewhere(const batch::Job& job);
const batch::JobCondition* true_condition(const batch::Job& job, std::string_view type);

bool is_tracked(const core::Pod& pod);
// Removes the finalizer.
objects::Operation without_tracking(const core::Pod& pod);
// Nothing if the pod has no index or one that the Job does not need.
std::optional<int32_t> index_of(const core::Pod& pod, const batch::Job& job);
bool counts_as_failed(const core::Pod& pod, const batch::Job& job);
// Returns the number of an annotation, or 0.
int32_t number_in(const core::Pod& pod, std::string_view annotation);
// When the pod finished, according to its node.
WallTime finished_at(const core::Pod& pod);

}  // namespace shoal::controllers
