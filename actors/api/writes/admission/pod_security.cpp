// The plugin PodSecurity. The labels of a namespace say which Pod Security Standard its pods have
// to meet, and which one they get warnings for.

#include <algorithm>
#include <map>
#include <set>

#include "actors/api/access/auth/audit_trail.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/admission/pod_security/standard.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/replication.hpp"

namespace shoal::api {
namespace {

// Pods that are checked when a namespace gets a stricter standard.
constexpr size_t checked_pods_max = 3000;

// Returns the template in an object that creates pods, or null.
const core::PodTemplateSpec* template_in(const schema::Box& object) {
  if (object.is<apps::Deployment>()) return &object.as<apps::Deployment>().spec.template_;
  if (object.is<apps::ReplicaSet>()) return &object.as<apps::ReplicaSet>().spec.template_;
  if (object.is<apps::StatefulSet>()) return &object.as<apps::StatefulSet>().spec.template_;
  if (object.is<apps::DaemonSet>()) return &object.as<apps::DaemonSet>().spec.template_;
  if (object.is<batch::Job>()) return &object.as<batch::Job>().spec.template_;
  if (object.is<batch::CronJob>())
    return &object.as<batch::CronJob>().spec.jobTemplate.spec.template_;
  if (object.is<core::PodTemplate>()) return &object.as<core::PodTemplate>().template_;
  if (!object.is<core::ReplicationController>()) return nullptr;
  const auto& found = object.as<core::ReplicationController>().spec.template_;
  return found ? &*found : nullptr;
}

// Only new images and containers are checked, because nothing else in a pod can change.
bool has_new_images(const core::PodSpec& next, const core::PodSpec& old) {
  const auto differs = [](const auto& containers, const auto& before) {
    return !std::ranges::all_of(containers, [&](const auto& container) {
      return std::ranges::any_of(before, [&](const auto& other) {
        return other.name == container.name && other.image == container.image;
      });
    });
  };
  return differs(next.initContainers, old.initContainers) ||
         differs(next.containers, old.containers) ||
         differs(next.ephemeralContainers, old.ephemeralContainers);
}

pod_security::Policy policy_in(const AdmissionRequest& request) {
  const auto namespace_ = request.view.get<core::Namespace>("", request.namespace_);
  std::vector<Cause> errors;  // a namespace with invalid labels is treated as restricted
  return namespace_ ? pod_security::policy_of(namespace_->metadata.labels, errors)
                    : pod_security::Policy();
}

void warn(AdmissionRequest& request, const pod_security::Standard& standard,
          const meta::ObjectMeta& metadata, const core::PodSpec& spec) {
  const auto found = violations(standard, metadata, spec);
  if (!found.empty())
    request.planned.warnings.push_back("would violate PodSecurity \"" + standard.text() +
                                       "\": " + text_of(found));
}

void audit_violations(const AdmissionRequest& request, const pod_security::Standard& standard,
                      const meta::ObjectMeta& metadata, const core::PodSpec& spec) {
  if (!request.context.audit) return;
  const auto found = violations(standard, metadata, spec);
  if (!found.empty())
    request.context.audit->annotate(
        "pod-security.kubernetes.io/audit-violations",
        "would violate PodSecurity \"" + standard.text() + "\": " + text_of(found));
}

Status check_pod(AdmissionRequest& request) {
  const auto& pod = request.object->as<core::Pod>();
  if (request.old && !has_new_images(pod.spec, request.old->as<core::Pod>().spec)) return {};
  const auto policy = policy_in(request);
  if (const auto& audit = request.context.audit)
    audit->annotate("pod-security.kubernetes.io/enforce-policy", policy.enforce.text());
  audit_violations(request, policy.audit, pod.metadata, pod.spec);
  const auto found = violations(policy.enforce, pod.metadata, pod.spec);
  if (!found.empty())
    return refuse(request,
                  "violates PodSecurity \"" + policy.enforce.text() + "\": " + text_of(found));
  warn(request, policy.warn, pod.metadata, pod.spec);
  const bool is_confined = policy.enforce.level != pod_security::Level::privileged;
  if (is_confined && request.context.pod_runtime == PodRuntime::process)
    request.planned.warnings.push_back(
        "PodSecurity \"" + policy.enforce.text() +
        "\" does not protect nodes with the process runtime, which does not isolate pods; use "
        "containerd (--runtime cri)");
  return {};
}

// Groups the pods by what they violate: "a (and 2 other pods): privileged".
void warn_about_pods(AdmissionRequest& request, const pod_security::Standard& standard) {
  std::map<std::string, std::set<std::string>> pods_by_reason;
  size_t count = 0;
  request.view.each(objects::View::kind_of<core::Pod>(), request.name, [&](const auto& box) {
    const auto& pod = box->template as<core::Pod>();
    if (count++ >= checked_pods_max) return true;
    std::string reasons;
    for (const auto& found : violations(standard, pod.metadata, pod.spec))
      reasons += (reasons.empty() ? "" : ", ") + found.reason;
    if (!reasons.empty()) pods_by_reason[reasons].insert(pod.metadata.name);
    return true;
  });
  auto& warnings = request.planned.warnings;
  if (count > checked_pods_max)
    warnings.push_back("new PodSecurity enforce level only checked against the first " +
                       std::to_string(checked_pods_max) + " of " + std::to_string(count) +
                       " existing pods");
  if (pods_by_reason.empty()) return;
  warnings.push_back("existing pods in namespace \"" + std::string(request.name) +
                     "\" violate the new PodSecurity enforce level \"" + standard.text() + "\"");
  std::vector<std::string> lines;
  for (const auto& [reasons, pods] : pods_by_reason) {
    const size_t others = pods.size() - 1;
    std::string more;
    if (others > 0)
      more = " (and " + std::to_string(others) + (others == 1 ? " other pod)" : " other pods)");
    lines.push_back(*pods.begin() + more + ": " + reasons);
  }
  std::ranges::sort(lines);
  warnings.insert(warnings.end(), lines.begin(), lines.end());
}

Status check_namespace(AdmissionRequest& request) {
  std::vector<Cause> errors, old_errors;
  const auto next =
      pod_security::policy_of(request.object->as<core::Namespace>().metadata.labels, errors);
  pod_security::Policy old;
  if (request.old)
    old = pod_security::policy_of(request.old->as<core::Namespace>().metadata.labels, old_errors);
  if (!errors.empty() && errors != old_errors)
    return invalid(resource_name(request.kind), request.name, std::move(errors));
  const bool is_relaxed =
      next.enforce.minor == old.enforce.minor && next.enforce.level <= old.enforce.level;
  if (request.old && !is_relaxed && next.enforce.level != pod_security::Level::privileged)
    warn_about_pods(request, next.enforce);
  return {};
}

}  // namespace

Status check_pod_security(AdmissionRequest& request) {
  if (request.action != Action::create && request.action != Action::update) return {};
  // Through all subresources that return a pod, except its status, containers can change.
  if (request.object->is<core::Pod>() && request.subresource != "status") return check_pod(request);
  if (!request.subresource.empty()) return {};
  if (request.object->is<core::Namespace>()) return check_namespace(request);
  if (const auto* found = template_in(*request.object)) {
    const auto policy = policy_in(request);
    warn(request, policy.warn, found->metadata, found->spec);
    audit_violations(request, policy.audit, found->metadata, found->spec);
  }
  return {};
}

}  // namespace shoal::api
