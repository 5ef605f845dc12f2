#pragma once
// Functions to find the controller of an object, and to adopt and release children. Pure.

#include "schema/kinds/common/meta.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

struct AnyObject {
  schema::KindPtr kind;
  objects::BoxPtr box;  // null if the object does not exist
  const meta::ObjectMeta& metadata() const;
  explicit operator bool() const { return box != nullptr; }
};

// Returns the kind of an owner, or null. An ownerReference may use any version of it.
schema::KindPtr kind_of_owner(const objects::View& view, const meta::OwnerReference& owner);
// Whether a reference has this kind and name. Check this for each dependent of a cluster-scoped
// owner: admission judges such a reference by its kind and name, and cannot look its uid up.
bool names_owner(const objects::View& view, const meta::OwnerReference& reference,
                 const schema::Kind& kind, std::string_view name);
// Returns an empty object if the owner does not exist or cannot be read.
AnyObject find_owner(const objects::View& view, const meta::ObjectMeta& dependent,
                     const meta::OwnerReference& owner);

// Returns the owner reference with controller: true, or null if the object has no controller.
const meta::OwnerReference* controller_of(const meta::ObjectMeta& metadata);
// Compares only the uid, which anybody can copy. The object must therefore come from
// View::owned_by(), or from a lookup in the namespace of the owner.
bool controlled_by(const meta::ObjectMeta& metadata, std::string_view uid);
// The owner reference to put into children that `owner` creates.
meta::OwnerReference controller_reference(const schema::Kind& kind, const meta::ObjectMeta& owner);

// Returns the parsed selector. An absent or malformed selector matches nothing.
schema::LabelSelector selector_of(const schema::Boxed<meta::LabelSelector>& selector);

inline bool is_terminating(const meta::ObjectMeta& metadata) {
  return !metadata.deletionTimestamp.is_zero();
}

// Plans the adoption and release of children of type T, for the owner with this reference.
// Afterwards `children` contains the children that belong to the owner once the plan is carried
// out, including adopted ones.
template <class T>
void claim(const meta::OwnerReference& reference, const schema::LabelSelector& selector,
           bool may_adopt, std::vector<objects::Typed<T>>& children,
           const std::vector<objects::Typed<T>>& unowned, objects::Plan& plan) {
  std::vector<objects::Typed<T>> kept;
  for (auto& child : children) {
    if (selector.matches(child->metadata.labels) || is_terminating(child->metadata)) {
      kept.push_back(std::move(child));
      continue;
    }
    T next = *child;
    std::erase_if(next.metadata.ownerReferences,
                  [&](const auto& owner) { return owner.uid == reference.uid; });
    std::string why = "release " + child->metadata.name;
    plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)), std::move(why)));
  }
  for (const auto& child : unowned) {
    if (!may_adopt || is_terminating(child->metadata) || !selector.matches(child->metadata.labels))
      continue;
    T next = *child;
    next.metadata.ownerReferences.push_back(reference);
    std::string why = "adopt " + child->metadata.name;
    plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)), std::move(why)));
    kept.push_back(child);
  }
  children = std::move(kept);
}

}  // namespace shoal::controllers
