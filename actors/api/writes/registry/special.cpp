// Writes of fields that the general update rules do not allow to change.

#include "actors/api/writes/registry/write_steps.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {
namespace {

// A copy of the stored object to modify, and a precondition that the stored one has not changed.
struct Change {
  PlannedWrite planned;
  store::ObjectPtr stored;
};

Result<Change> change_of(const objects::View& view, const schema::Kind& kind,
                         const std::string& namespace_, const std::string& name) {
  auto existing = view.get(kind, namespace_, name);
  if (!existing) return not_found(resource_name(kind), name);
  Change change;
  change.stored = view.snapshot().get(objects::key_of(kind, namespace_, name));
  change.planned.object = existing->clone();
  change.planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{change.stored->key, change.stored->revision});
  return change;
}

void set_scheduled(core::Pod& pod, WallTime now) {
  for (auto& condition : pod.status.conditions) {
    if (condition.type != "PodScheduled") continue;
    condition.status = "True";
    condition.reason.clear();
    condition.message.clear();
    condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
    return;
  }
  auto& added = pod.status.conditions.emplace_back();
  added.type = "PodScheduled";
  added.status = "True";
  added.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
}

}  // namespace

Result<PlannedWrite> plan_bind(const WriteContext& context, const objects::View& view,
                               const std::string& namespace_, const std::string& pod,
                               const NodeName& node, std::optional<uint64_t> sequence) {
  const auto& kind = *find_kind("", "v1", "pods");
  SHOAL_ASSIGN(auto change, change_of(view, kind, namespace_, pod));
  core::Binding asked;
  asked.metadata.name = pod;
  asked.metadata.namespace_ = namespace_;
  asked.target.kind = "Node";
  asked.target.name = node;
  auto binding = schema::Box::of(std::move(asked));
  const ResourceAction action{Action::create, kind, "binding", namespace_, pod};
  AdmissionRequest request{action, context, view, nullptr, &binding, change.planned};
  SHOAL_TRY(admit(request));
  auto& value = change.planned.object.as<core::Pod>();
  value.spec.nodeName = node;
  value.status.nominatedNodeName.clear();
  for (const auto& [key, label] : binding.as<core::Binding>().metadata.labels)
    value.metadata.labels[key] = label;
  set_scheduled(value, context.now);
  if (sequence)
    change.planned.transaction.preconditions.push_back(
        log::precondition::PlacementSequence{node, *sequence});
  put_object(view, kind, change.planned.object, FreeCapacity::reduced, change.planned.transaction);
  return std::move(change.planned);
}

Result<PlannedWrite> plan_finalizers(const WriteContext& context, const objects::View& view,
                                     const std::string& namespace_,
                                     const std::vector<std::string>& finalizers,
                                     const std::string& version) {
  const auto& kind = *find_kind("", "v1", "namespaces");
  SHOAL_ASSIGN(auto change, change_of(view, kind, "", namespace_));
  const auto old = view.get(kind, "", namespace_);
  auto& value = change.planned.object.as<core::Namespace>();
  if (!version.empty() && version != value.metadata.resourceVersion)
    return conflict(resource_name(kind), namespace_, object_modified);
  value.spec.finalizers = finalizers;
  const ResourceAction action{Action::update, kind, "finalize", "", namespace_};
  AdmissionRequest request{action,        context, view, old.get(), &change.planned.object,
                           change.planned};
  SHOAL_TRY(admit(request));
  bool gone = finalizers.empty() && value.metadata.finalizers.empty() &&
              !value.metadata.deletionTimestamp.is_zero();
  if (gone) {
    drop_object(kind, change.planned.object, change.planned.transaction);
    change.planned.removed = true;
  } else {
    put_object(view, kind, change.planned.object, FreeCapacity::unchanged,
               change.planned.transaction);
    change.planned.unchanged =
        change.planned.transaction.writes.front().body == store::body_of(*change.stored);
  }
  return std::move(change.planned);
}

}  // namespace shoal::api
