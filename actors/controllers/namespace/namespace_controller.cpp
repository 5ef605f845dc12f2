#include "actors/controllers/namespace/namespace_controller.hpp"

#include <algorithm>

#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/defined_kinds.hpp"
#include "storage/objects/operation.hpp"
#include "storage/store/key.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view finalizer = "kubernetes";

bool namespace_is_terminating(const objects::View& view, const std::string& namespace_) {
  auto stored = view.snapshot().get(store::namespace_key(namespace_));
  return stored && (stored->flags & log::flag_namespace_terminating);
}

// After a deletion, the namespace may be empty or its conditions may change.
void enqueue_namespace(const ObjectChange& seen, const objects::View& view,
                       std::vector<ObjectName>& out) {
  const auto& namespace_ = seen.metadata().namespace_;
  if (!namespace_.empty() && namespace_is_terminating(view, namespace_))
    out.push_back({&objects::View::kind_of<core::Namespace>(), "", namespace_});
}

// "pods." or "deployments.apps", as in the messages of Kubernetes.
std::string resource_of(const schema::Kind& kind) {
  return std::string(kind.plural) + "." + std::string(kind.group);
}

// Counts the objects of a kind. If `deletes` is set, adds those that must be deleted now.
void look_into(const objects::View& view, const schema::Kind& kind, const std::string& namespace_,
               bool deletes, NamespaceContent& content) {
  view.each(kind, namespace_, [&](const objects::BoxPtr& box) {
    const auto& metadata = objects::metadata_of(kind, *box);
    ++content.kinds[resource_of(kind)];
    for (const auto& held : metadata.finalizers) ++content.finalizers[held];
    if (!deletes || !metadata.deletionTimestamp.is_zero()) return true;
    if (content.to_delete.size() < content_at_once_max) {
      content.to_delete.push_back({&kind, box});
    } else {
      content.more = true;
    }
    return true;
  });
}

std::string failure_of(const LastPlan& last) {
  // The next reconcile handles objects that changed or disappeared in the meantime; this is not a
  // failure.
  for (const auto& refused : last.reasons) {
    auto code = refused.status.code();
    if (code != Code::conflict && code != Code::not_found) return refused.status.message();
  }
  return {};
}

bool holds(const core::Namespace& namespace_) {
  const auto& all = namespace_.spec.finalizers;
  return std::find(all.begin(), all.end(), finalizer) != all.end();
}

objects::Unit release(const core::Namespace& namespace_) {
  objects::Operation operation = objects::remove_of(namespace_);
  operation.verb = objects::Operation::Verb::finalize;
  operation.finalizers = namespace_.spec.finalizers;
  std::erase(operation.finalizers, finalizer);
  return objects::unit_of(std::move(operation), "nothing is left in " + namespace_.metadata.name);
}

}  // namespace

std::vector<Watch> NamespaceController::watches() {
  return {{nullptr, enqueue_namespace}};
}

NamespaceController::Observed NamespaceController::observe(const objects::View& view,
                                                           const ObjectName& object) {
  Observed observed{view.get<core::Namespace>("", object.name), {}};
  if (!namespace_is_terminating(view, object.name)) return observed;
  // Everything else is deleted after the last pod has ended. A NetworkPolicy, for example, has to
  // protect the pods until then.
  const auto& pods = objects::View::kind_of<core::Pod>();
  look_into(view, pods, object.name, true, observed.content);
  const bool pods_ended = observed.content.kinds.empty();
  objects::check_quarantined_kinds(view, object.name);
  const auto kinds = view.kinds();
  for (const auto& kind : *kinds) {
    if (kind.namespaced && is_stored(kind) && &kind != &pods)
      look_into(view, kind, object.name, pods_ended, observed.content);
  }
  return observed;
}

objects::Plan NamespaceController::reconcile(const Observed& observed, const Inputs& inputs) {
  if (!observed.namespace_ || observed.namespace_->metadata.deletionTimestamp.is_zero()) return {};
  if (observed.content.kinds.empty()) return remove_content(observed, inputs);
  const WallTime deleted =
      inputs.times->began("deleted", wall_of(observed.namespace_->metadata.deletionTimestamp));
  const Duration left = deleted + content_kept_for - inputs.now;
  if (left > Duration(0)) return {.requeue_after = left};
  return remove_content(observed, inputs);
}

objects::Plan NamespaceController::remove_content(const Observed& observed, const Inputs& inputs) {
  const auto& namespace_ = *observed.namespace_;
  const auto& content = observed.content;
  if (!holds(namespace_)) return {};
  objects::Plan plan;
  if (content.kinds.empty()) {
    plan.units.push_back(release(namespace_));
    return plan;
  }
  for (const auto& deletion : content.to_delete) {
    const auto& metadata = objects::metadata_of(*deletion.kind, *deletion.object);
    plan.units.push_back(objects::unit_of(objects::remove_of(*deletion.kind, metadata),
                                          "empty namespace " + namespace_.metadata.name));
  }
  auto failure = failure_of(inputs.last);
  auto wanted = deletion_conditions(namespace_.status.conditions, content, failure, inputs.now);
  // If there is more to delete, the next reconcile will update the conditions.
  if (content.to_delete.empty() || !failure.empty()) {
    if (worth_writing(namespace_.status.conditions, wanted)) {
      core::Namespace next = namespace_;
      next.status.conditions = std::move(wanted);
      plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)),
                                            "what is left in " + namespace_.metadata.name));
    }
  } else {
    plan.requeue_after = Duration(0);
  }
  return plan;
}

}  // namespace shoal::controllers
