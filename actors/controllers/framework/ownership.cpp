#include "actors/controllers/framework/ownership.hpp"

#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers {

const meta::ObjectMeta& AnyObject::metadata() const {
  return objects::metadata_of(*kind, *box);
}

schema::KindPtr kind_of_owner(const objects::View& view, const meta::OwnerReference& owner) {
  std::string_view version = owner.apiVersion;
  auto slash = version.find('/');
  auto group = slash == std::string_view::npos ? std::string_view() : version.substr(0, slash);
  if (auto kind = KindTable::built_in().find_any_version(group, owner.kind)) return kind;
  return view.kinds()->find_any_version(group, owner.kind);
}

bool names_owner(const objects::View& view, const meta::OwnerReference& reference,
                 const schema::Kind& kind, std::string_view name) {
  const auto named = kind_of_owner(view, reference);
  return named && named->group == kind.group && named->plural == kind.plural &&
         reference.name == name;
}

AnyObject find_owner(const objects::View& view, const meta::ObjectMeta& dependent,
                     const meta::OwnerReference& owner) {
  const auto kind = kind_of_owner(view, owner);
  if (!kind) return {};
  AnyObject found{kind, view.get(*kind, dependent.namespace_, owner.name)};
  return found && found.metadata().uid == owner.uid ? found : AnyObject{};
}

const meta::OwnerReference* controller_of(const meta::ObjectMeta& metadata) {
  for (const auto& owner : metadata.ownerReferences) {
    if (owner.controller.value_or(false)) return &owner;
  }
  return nullptr;
}

bool controlled_by(const meta::ObjectMeta& metadata, std::string_view uid) {
  const auto* owner = controller_of(metadata);
  return owner && owner->uid == uid;
}

meta::OwnerReference controller_reference(const schema::Kind& kind, const meta::ObjectMeta& owner) {
  meta::OwnerReference reference;
  reference.apiVersion = kind.api_version;
  reference.kind = kind.kind;
  reference.name = owner.name;
  reference.uid = owner.uid;
  reference.controller = true;
  reference.blockOwnerDeletion = true;
  return reference;
}

schema::LabelSelector selector_of(const schema::Boxed<meta::LabelSelector>& selector) {
  if (!selector) return schema::LabelSelector::nothing();
  auto parsed = schema::label_selector_of(*selector);
  // An empty selector would match every object in the namespace, which is never intended for a
  // workload.
  if (!parsed.ok() || parsed->empty()) return schema::LabelSelector::nothing();
  return std::move(*parsed);
}

}  // namespace shoal::controllers
