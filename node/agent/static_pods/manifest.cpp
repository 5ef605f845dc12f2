#include "node/agent/static_pods/manifest.hpp"

#include <fmt/format.h>
#include <xxhash.h>

#include "actors/api/access/authorization/node_references.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/core/lease_bound.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "schema/kinds/core/pod_qos.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::agent {
namespace {

Status check_independent(const core::Pod& pod) {
  const auto refuse = [](const std::string& what) {
    return Status(Code::invalid, "static pods may not reference " + what);
  };
  for (const char* resource : {"secrets", "configmaps", "persistentvolumeclaims"})
    if (api::uses_any(pod, resource)) return refuse(resource);
  if (!pod.spec.serviceAccountName.empty()) return refuse("serviceaccounts");
  if (!pod.spec.resourceClaims.empty()) return refuse("resourceclaims");
  for (const auto& volume : pod.spec.volumes)
    if (!volume.hostPath && !volume.emptyDir && !volume.downwardAPI)
      return refuse("volumes other than hostPath, emptyDir and downwardAPI");
  if (core::is_lease_bound(pod)) return {Code::invalid, "static pods cannot be lease-bound"};
  return {};
}

void bind_to(const NodeName& node, const Uid& uid, core::Pod& pod) {
  const meta::ObjectMeta given = std::exchange(pod.metadata, {});
  auto& metadata = pod.metadata;
  metadata.name = given.name + "-" + node;
  metadata.namespace_ = given.namespace_.empty() ? "default" : given.namespace_;
  metadata.uid = uid;
  metadata.labels = given.labels;
  metadata.annotations = given.annotations;
  metadata.annotations["kubernetes.io/config.source"] = "file";
  metadata.annotations["kubernetes.io/config.hash"] = uid;
  metadata.annotations[mirror_annotation] = uid;
  pod.spec.nodeName = node;
  // Deleting the mirror pod because of a taint would not stop anything.
  auto& toleration = pod.spec.tolerations.emplace_back();
  toleration.operator_ = "Exists";
  toleration.effect = "NoExecute";
  pod.status = {};
}

core::Pod mirror_of(core::Pod pod, const meta::ObjectMeta& node) {
  auto& owner = pod.metadata.ownerReferences.emplace_back();
  owner.apiVersion = "v1";
  owner.kind = "Node";
  owner.name = node.name;
  owner.uid = node.uid;
  owner.controller = true;
  return pod;
}

}  // namespace

Result<core::Pod> parse_static_pod(std::string_view manifest, const NodeName& node) {
  SHOAL_ASSIGN(const json::Value tree, yaml::parse(manifest));
  const auto says = [&](const char* key, std::string_view text) {
    return tree.is_object() && tree.find(key) && tree.find(key)->text_or_empty() == text;
  };
  if (!says("apiVersion", "v1") || !says("kind", "Pod"))
    return Status(Code::invalid, "it must have apiVersion: v1 and kind: Pod");
  schema::Box object(core::Pod::descriptor());
  SHOAL_TRY(schema::decode_json_tree(tree, core::Pod::descriptor(), object.get(),
                                     {schema::Strictness::strict}));
  // The hash leaves out defaults, so that an upgrade that adds one restarts no pod.
  const std::string content = node + json::print(tree);
  const XXH128_hash_t hash = XXH3_128bits(content.data(), content.size());
  core::Pod& pod = object.as<core::Pod>();
  bind_to(node, fmt::format("{:016x}{:016x}", hash.high64, hash.low64), pod);
  const schema::Kind& kind = objects::View::kind_of<core::Pod>();
  api::set_defaults(kind, object);
  default_pod_resources(pod.spec);
  pod.status.phase = "Pending";
  pod.status.qosClass = qos_class(pod.spec);
  SHOAL_TRY(api::validate(kind, object, nullptr));
  SHOAL_TRY(check_independent(pod));
  return std::move(pod);
}

bool mirrors(const core::Pod& stored, const core::Pod& pod) {
  const std::string* hash = stored.metadata.annotations.get(mirror_annotation);
  return hash && *hash == pod.metadata.uid && stored.spec.nodeName == pod.spec.nodeName &&
         stored.metadata.deletionTimestamp.is_zero();
}

void resume_status(core::Pod& pod, const core::Pod& stored, bool has_sandbox) {
  const std::string &phase = stored.status.phase, &policy = pod.spec.restartPolicy;
  const bool can_end = policy == "Never" || (policy == "OnFailure" && phase == "Succeeded");
  if (!mirrors(stored, pod) || (is_terminal(phase) && (has_sandbox || !can_end))) return;
  pod.status.qosClass = std::exchange(pod.status, stored.status).qosClass;
}

Result<std::optional<objects::Operation>> plan_mirror(const core::Pod* pod, const core::Pod* stored,
                                                      const meta::ObjectMeta& node) {
  using Write = std::optional<objects::Operation>;
  if (!stored) return pod ? Write(objects::create_of(mirror_of(*pod, node))) : Write();
  if (!is_mirror_pod(*stored) || stored->spec.nodeName != node.name)
    return Status(Code::already_exists, "another pod has this name");
  core::Pod next = *stored;
  if (stored->metadata.deletionGracePeriodSeconds == 0) {
    next.status.phase = "Failed";  // so that it occupies no room while it waits for finalizers
    return is_terminal(stored->status.phase) ? Write()
                                             : Write(objects::update_status_of(std::move(next)));
  }
  if (!pod || !mirrors(*stored, *pod) ||
      (is_terminal(stored->status.phase) && !is_terminal(pod->status.phase))) {
    objects::Operation removal = objects::remove_of(*stored);
    removal.grace_s = 0;
    return Write(std::move(removal));
  }
  next.status = pod->status;
  next.status.qosClass = stored->status.qosClass;  // a LimitRange changes only the mirror pod
  return next.status == stored->status ? Write()
                                       : Write(objects::update_status_of(std::move(next)));
}

}  // namespace shoal::agent
