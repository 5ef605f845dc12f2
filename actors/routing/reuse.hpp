#pragma once
// Avoids reading all routes again after a write that cannot affect them, such as a status update.

#include <algorithm>

#include "schema/base/mutex.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {

// Whether two objects of the kinds in Hosts::sources are equal in every field that routing reads.
bool same_for_routing(const schema::Box& a, const schema::Box& b);

std::vector<objects::BoxPtr> objects_of(const objects::View& view,
                                        std::span<const std::string_view> prefixes);

// Quarantine components. An object that is quarantined for `hosts` is ignored. One that is
// quarantined for `routes` has no rules, but keeps its host names so that no other namespace can
// take them.
inline constexpr const char *hosts_component = "hosts", *routes_component = "routes";

// `plural` is "ingresses" or a resource of the Gateway API.
std::string routing_key(std::string_view plural, const meta::ObjectMeta& metadata);

// For View::derived(). Calls T::build(view, previous) only if T::sources differ for routing.
// `previous` may be null, and must not affect the result. Thread safe.
template <class T>
struct Reused {
  static constexpr auto& sources = T::sources;

  static Reused derive(const objects::View& view) {
    auto inputs = objects_of(view, sources);
    const auto same = [](const auto& a, const auto& b) {
      return a == b || same_for_routing(*a, *b);
    };
    std::pair skipped(objects::Quarantine(view, hosts_component).skipped(),
                      objects::Quarantine(view, routes_component).skipped());
    const auto last = objects::cache_local<State>(view);
    Lock lock(last->mutex);
    if (!last->value || skipped != last->skipped || !std::ranges::equal(inputs, last->inputs, same))
      last->value = std::make_shared<const T>(T::build(view, last->value.get()));
    last->inputs = std::move(inputs);
    last->skipped = std::move(skipped);
    return {last->value};
  }

  std::shared_ptr<const T> value;

 private:
  struct State {
    Mutex mutex;
    std::vector<objects::BoxPtr> inputs GUARDED_BY(mutex);
    std::pair<objects::Quarantine::Keys, objects::Quarantine::Keys> skipped GUARDED_BY(mutex);
    std::shared_ptr<const T> value GUARDED_BY(mutex);
  };
};

}  // namespace shoal::routing
