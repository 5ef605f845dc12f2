#include "storage/objects/view.hpp"

#include <algorithm>
#include <charconv>

#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::objects {

Owner::Owner(const meta::ObjectMeta& metadata) : Owner(metadata.namespace_, metadata.uid) {}

const schema::Kind& View::kind_of(const schema::Struct& type) {
  for (const schema::Kind& kind : shoal::kinds()) {
    if (kind.structure == &type) return kind;
  }
  SHOAL_CHECK(false, "a type that is not a served kind was looked up in a view");
}

schema::KindPtr View::find_kind(std::string_view group, std::string_view version,
                                std::string_view plural) const {
  if (const schema::Kind* kind = shoal::find_kind(group, version, plural)) return kind;
  return version.empty() ? nullptr : cache_->defined_kind(snapshot_, group, version, plural);
}

schema::KindPtr View::find_stored_kind(std::string_view group, std::string_view plural) const {
  if (auto kind = KindTable::built_in().find_stored(group, plural)) return kind;
  return cache_->defined_kind(snapshot_, group, {}, plural);
}

std::function<bool(const BoxPtr&)> View::append_to(std::vector<BoxPtr>& boxes) {
  return [&boxes](const BoxPtr& box) {
    boxes.push_back(box);
    return true;
  };
}

Revision View::revision_of(std::string_view text) {
  Revision revision;
  std::from_chars(text.data(), text.data() + text.size(), revision.value);
  return revision;
}

Revision View::last_change(std::span<const std::string_view> prefixes) const {
  Revision last;
  for (const auto prefix : prefixes)
    last = std::max(last, snapshot_.last_change(store::ResourceFilter::bit_of(prefix)));
  return last;
}

BoxPtr View::get(const schema::Kind& kind, std::string_view namespace_,
                 std::string_view name) const {
  return cache_->get(kind, snapshot_.get(key_of(kind, namespace_, name)));
}

void View::each(const schema::Kind& kind, std::string_view namespace_,
                const std::function<bool(const BoxPtr&)>& visit) const {
  snapshot_.scan(prefix_of(kind, namespace_), {}, [&](const store::ObjectPtr& object) {
    BoxPtr box = cache_->get(kind, object);
    return !box || visit(box);
  });
}

void View::each_by_index(const schema::Kind& kind, std::string_view index, std::string_view value,
                         const std::function<bool(const BoxPtr&)>& visit) const {
  std::string prefix = prefix_of(kind, {});
  snapshot_.by_index(index, value, [&](const store::ObjectPtr& object) {
    if (!std::string_view(object->key).starts_with(prefix)) return true;
    BoxPtr box = cache_->get(kind, object);
    return !box || visit(box);
  });
}

void View::each_owned_by(const schema::Kind& kind, Owner owner,
                         const std::function<bool(const BoxPtr&)>& visit) const {
  const std::string prefix = prefix_of(kind, {});
  snapshot_.dependents(owner.namespace_, owner.uid, [&](const store::ObjectPtr& object) {
    if (!std::string_view(object->key).starts_with(prefix)) return true;
    BoxPtr box = cache_->get(kind, object);
    return !box || visit(box);
  });
}

}  // namespace shoal::objects
