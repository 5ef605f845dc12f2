#include "actors/controllers/garbage_collector/garbage_collector.hpp"

#include "actors/controllers/garbage_collector/garbage_item.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers {
namespace {

void push(const schema::Kind& kind, const meta::ObjectMeta& metadata,
          std::vector<ObjectName>& out) {
  out.push_back({&kind, metadata.namespace_, metadata.name});
}

// Adds the owners of this object that are being deleted and may have waited for it.
void push_terminating_owners(const objects::View& view, const meta::ObjectMeta& metadata,
                             std::vector<ObjectName>& out) {
  if (metadata.ownerReferences.empty()) return;
  const auto kinds = view.kinds();
  for (const auto& reference : metadata.ownerReferences) {
    for (const auto& kind : *kinds) {
      if (kind.kind != reference.kind || !is_stored(kind)) continue;
      auto box = view.get(kind, metadata.namespace_, reference.name);
      if (!box) continue;
      const auto& owner = objects::metadata_of(kind, *box);
      if (owner.uid == reference.uid && is_terminating(owner)) push(kind, owner, out);
    }
  }
}

}  // namespace

void enqueue_collector(const ObjectChange& seen, const objects::View& view,
                       std::vector<ObjectName>& out) {
  const auto* before = seen.before ? &objects::metadata_of(*seen.kind, *seen.before) : nullptr;
  if (!seen.after) {
    push_terminating_owners(view, *before, out);
    each_dependent(view, *seen.kind, *before, [&](const AnyObject& dependent) {
      push(*dependent.kind, dependent.metadata(), out);
      return true;
    });
    return;
  }
  const auto& after = objects::metadata_of(*seen.kind, *seen.after);
  bool owners_changed = !before || !(before->ownerReferences == after.ownerReferences);
  if (before && owners_changed) push_terminating_owners(view, *before, out);
  bool just_terminating = is_terminating(after);
  if (!owners_changed && !just_terminating) return;
  AnyObject object{seen.kind, seen.after};
  if (garbage_item_of(view, object, 1).needs_action()) push(*seen.kind, after, out);
}

}  // namespace shoal::controllers
