#include "actors/api/fairness/cost.hpp"

#include <algorithm>
#include <charconv>

#include "storage/objects/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::fairness {
namespace {

constexpr int64_t yaml_cost_factor = 4;  // parsing YAML takes longer than parsing JSON
constexpr int64_t sampled_objects = 16;

int64_t seats_of(int64_t objects, int64_t bytes) {
  const int64_t wanted = std::max((objects + objects_per_seat - 1) / objects_per_seat,
                                  (bytes + bytes_per_seat - 1) / bytes_per_seat);
  return std::clamp<int64_t>(wanted, 1, request_seats_max);
}

// The size is estimated from the first objects. If the estimate is wrong, the list still runs in
// short steps.
int64_t collection_seats(const store::Snapshot& snapshot, const api::Call& call, int64_t bytes) {
  const std::string prefix = objects::prefix_of(*call.kind, call.target.namespace_);
  auto objects = static_cast<int64_t>(snapshot.count(prefix));
  // With a selector, the server may have to read all objects to fill one page.
  const bool selects = !api::query_value(call.query, "labelSelector").empty() ||
                       !api::query_value(call.query, "fieldSelector").empty();
  const std::string_view text = api::query_value(call.query, "limit");
  int64_t limit = 0;
  std::from_chars(text.data(), text.data() + text.size(), limit);
  if (limit > 0 && !selects && call.target.verb == api::Verb::list)
    objects = std::min(objects, limit);
  int64_t sampled = 0, sampled_bytes = 0;
  snapshot.scan(prefix, "", [&](const store::ObjectPtr& object) {
    sampled_bytes += static_cast<int64_t>(store::body_size(*object));
    return ++sampled < sampled_objects;
  });
  return seats_of(objects, bytes + objects * sampled_bytes / std::max<int64_t>(sampled, 1));
}

}  // namespace

int64_t seats_for(const objects::View& view, const api::Call& call) {
  const api::Target& target = call.target;
  if (!call.kind || target.verb == api::Verb::watch) return 1;
  const bool yaml = call.content_type.find("yaml") != std::string::npos;
  int64_t bytes = static_cast<int64_t>(call.body.size()) * (yaml ? yaml_cost_factor : 1);
  if (target.verb == api::Verb::list || target.verb == api::Verb::remove_collection)
    return collection_seats(view.snapshot(), call, bytes);
  if (target.name.empty()) return seats_of(1, bytes);
  if (auto stored =
          view.snapshot().get(objects::key_of(*call.kind, target.namespace_, target.name)))
    bytes += static_cast<int64_t>(store::body_size(*stored));
  return seats_of(1, bytes);
}

}  // namespace shoal::fairness
