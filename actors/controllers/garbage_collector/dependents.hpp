#pragma once
// Finds owners and dependents of any kind with the store's index of owner uids. Pure.

#include <functional>
#include <string_view>
#include <vector>

#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

bool has_finalizer(const meta::ObjectMeta& metadata, std::string_view finalizer);
// The object is being deleted in the foreground: it waits until its dependents are gone.
bool waits_for_dependents(const meta::ObjectMeta& metadata);

enum class OwnerState : uint8_t {
  // The owner exists, or cannot be looked up because its kind is not served or because it is
  // namespaced and the dependent is not.
  solid,
  waiting,  // being deleted in the foreground
  absent,   // deleted, replaced by another object of the same name, or in another namespace
};
OwnerState owner_state(const objects::View& view, const schema::Kind& kind,
                       const meta::ObjectMeta& dependent, const meta::OwnerReference& owner);

// The object has owner references, and none of the owners is solid.
bool is_abandoned(const objects::View& view, const schema::Kind& kind,
                  const meta::ObjectMeta& metadata);

// Calls `visit` for the objects that name `owner` as an owner and may be owned by it, until it
// returns false.
void each_dependent(const objects::View& view, const schema::Kind& kind,
                    const meta::ObjectMeta& owner,
                    const std::function<bool(const AnyObject&)>& visit);

}  // namespace shoal::controllers
