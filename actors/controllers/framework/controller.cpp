#include "actors/controllers/framework/controller.hpp"

#include <algorithm>

#include "actors/controllers/framework/slow_start.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

// Adds the object's controller if it is one of the row's primary kinds.
void push_owner(const ControllerRow& row, const meta::ObjectMeta& metadata,
                std::vector<ObjectName>& out) {
  for (const auto& owner : metadata.ownerReferences) {
    if (!owner.controller.value_or(false)) continue;
    for (const auto* kind : row.primaries) {
      if (owner.kind != kind->kind || owner.apiVersion != kind->api_version) continue;
      out.push_back({kind, kind->namespaced ? metadata.namespace_ : std::string(), owner.name});
    }
  }
}

void push_owners(const ControllerRow& row, const ObjectChange& seen, std::vector<ObjectName>& out) {
  if (seen.before) push_owner(row, objects::metadata_of(*seen.kind, *seen.before), out);
  if (seen.after) push_owner(row, objects::metadata_of(*seen.kind, *seen.after), out);
}

}  // namespace

std::string ObjectName::path() const {
  return namespace_.empty() ? name : namespace_ + "/" + name;
}

std::strong_ordering ObjectName::operator<=>(const ObjectName& other) const {
  if (kind != other.kind) {
    if (!kind || !other.kind)
      return kind ? std::strong_ordering::greater : std::strong_ordering::less;
    if (auto order = kind->group <=> other.kind->group; order != 0) return order;
    if (auto order = kind->plural <=> other.kind->plural; order != 0) return order;
  }
  if (auto order = namespace_ <=> other.namespace_; order != 0) return order;
  return name <=> other.name;
}

const meta::ObjectMeta& ObjectChange::metadata() const {
  return objects::metadata_of(*kind, after ? *after : *before);
}

std::string ControllerRow::user() const {
  if (!external_user.empty()) return external_user;
  return "system:serviceaccount:kube-system:" + std::string(name) + "-controller";
}

std::string ControllerRow::shard(uint32_t number) const {
  if (!external_user.empty()) return "external:" + std::string(name);
  return std::string(name) + "-" + std::to_string(number);
}

store::ResourceFilter ControllerRow::watched_resources() const {
  store::ResourceFilter out;
  for (const auto* kind : primaries)
    out.add(store::ResourceFilter::of(objects::prefix_of(*kind, {})));
  for (const auto& watch : watches)
    out.add(watch.kind ? store::ResourceFilter::of(objects::prefix_of(*watch.kind, {}))
                       : store::ResourceFilter::all());
  return out;
}

bool ControllerRow::watches_every_kind() const {
  return std::any_of(watches.begin(), watches.end(),
                     [](const Watch& watch) { return !watch.kind; });
}

std::vector<ObjectName> keys_to_enqueue(const ControllerRow& row, const ObjectChange& seen,
                                        const objects::View& view) {
  std::vector<ObjectName> out;
  if (contains(row.primaries, seen.kind.get())) {
    const auto& metadata = seen.metadata();
    out.push_back({seen.kind, metadata.namespace_, metadata.name});
  }
  for (const auto& watch : row.watches) {
    if (watch.kind && watch.kind != seen.kind.get()) continue;
    if (watch.enqueues) {
      watch.enqueues(seen, view, out);
    } else {
      push_owners(row, seen, out);
    }
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

schema::KindPtr kind_of_key(const objects::View& view, std::string_view key) {
  const auto parts = objects::split_key(key);
  if (auto kind = view.find_stored_kind(parts.group, parts.plural)) return kind;
  return &custom::unknown_kind(!parts.namespace_.empty());
}

std::vector<ObjectName> all_primaries(const ControllerRow& row, const objects::View& view) {
  std::vector<ObjectName> out;
  for (const auto* kind : row.primaries) {
    view.snapshot().scan(objects::prefix_of(*kind, {}), {}, [&](const store::ObjectPtr& object) {
      auto parts = objects::split_key(object->key);
      out.push_back({kind, std::string(parts.namespace_), std::string(parts.name)});
      return true;
    });
  }
  std::sort(out.begin(), out.end());
  return out;
}

namespace {

// The change that repairs or deletes the object may enqueue nothing, because it cannot be decoded.
constexpr Duration unreadable_retry = std::chrono::seconds(10);

}  // namespace

objects::Plan checked_reconcile(const ControllerRow& row, const objects::View& view,
                                const ObjectName& object, const Inputs& inputs) {
  const objects::ReadCheck reads;
  auto plan = row.reconcile(view, object, inputs);
  if (reads.ok()) return plan;
  if (inputs.new_pods) inputs.new_pods->asked = 0;  // or it would get one turn after another
  objects::Plan instead;
  report_unreadable(reads.status(), instead);
  return instead;
}

void report_unreadable(const Status& failure, objects::Plan& plan) {
  plan.reports.push_back({true, "StorageReadError", failure.message()});
  plan.requeue_after = std::min(plan.requeue_after.value_or(unreadable_retry), unreadable_retry);
}

}  // namespace shoal::controllers
