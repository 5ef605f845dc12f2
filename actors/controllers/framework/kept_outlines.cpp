#include "actors/controllers/framework/kept_outlines.hpp"

#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/common/size_limits.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::controllers {

// `scan` visits the stored objects by key. An object for which `read` returns nothing is not kept,
// so that each reconcile notices one that cannot be decoded.
template <class T>
template <class Scan, class Read>
std::vector<objects::Typed<T>> KeptOutlines::Table<T>::update(const Scan& scan, const Read& read) {
  auto before = std::exchange(entries, {});
  entries.reserve(before.size());
  auto next = before.begin();
  scan([&](const store::ObjectPtr& stored) {
    while (next != before.end() && next->stored != stored && next->stored->key <= stored->key)
      ++next;
    if (next != before.end() && next->stored == stored)
      entries.push_back(std::move(*next++));
    else if (const auto value = read(stored->key))
      entries.push_back(
          {stored, value, store::body_size(*stored) + footprint_of(T::descriptor(), &*value)});
    return true;
  });
  std::vector<objects::Typed<T>> values;
  values.reserve(entries.size());
  bytes = 0;
  for (const Entry& entry : entries) {
    values.push_back(entry.value);
    bytes += entry.bytes;
  }
  return values;
}

KeptOutlines::Pods KeptOutlines::pods_of(const objects::View& view, KeptOutlines* kept,
                                         objects::Owner owner,
                                         const schema::LabelSelector& selector, Suffices suffices,
                                         std::vector<store::ObjectPtr>* counted) {
  KeptOutlines none;
  KeptOutlines& last = kept ? *kept : none;
  if (last.owner_ != owner.uid || last.suffices_ != suffices ||
      last.selector_.empty() != selector.empty() ||
      last.selector_.requirements() != selector.requirements()) {
    last.pods_ = {};
    last.owner_ = owner.uid;
    last.selector_ = selector;
    last.suffices_ = suffices;
  }
  const std::string prefix = objects::prefix_of(objects::View::kind_of<core::Pod>(), {});
  const auto read = [&](std::string_view key) -> objects::Typed<core::Pod> {
    if (!key.starts_with(prefix)) return {};
    const auto parts = objects::split_key(key);
    auto pod = objects::get_pod_outline(view, parts.namespace_, parts.name);
    if (!pod || !controlled_by(pod->metadata, owner.uid)) return {};
    if (selector.matches(pod->metadata.labels) && suffices(*pod)) return pod;
    return view.get<core::Pod>(parts.namespace_, parts.name);
  };
  const auto scan = [&](const auto& visit) {
    view.snapshot().dependents(owner.namespace_, owner.uid, [&](const store::ObjectPtr& stored) {
      if (!counted || !last.settled.contain(stored->revision)) return visit(stored);
      counted->push_back(stored);
      return true;
    });
  };
  return last.pods_.update(scan, read);
}

KeptOutlines::Nodes KeptOutlines::nodes(const objects::View& view, KeptOutlines* kept) {
  if (!kept) return objects::node_outlines(view);
  const std::string prefix = objects::prefix_of(objects::View::kind_of<core::Node>(), {});
  return kept->nodes_.update([&](const auto& visit) { view.snapshot().scan(prefix, {}, visit); },
                             [&](std::string_view key) {
                               return objects::get_node_outline(view, key.substr(prefix.size()));
                             });
}

}  // namespace shoal::controllers
