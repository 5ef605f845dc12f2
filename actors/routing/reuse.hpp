#pragma once
// Avoids reading all routes again after a write that cannot affect them, such as a status update.

#include <algorithm>
#include <mutex>

#include "storage/objects/cache_local.hpp"

namespace shoal::routing {

// Whether two objects of the kinds in Hosts::sources are equal in all that routing reads.
bool same_for_routing(const schema::Box& a, const schema::Box& b);

std::vector<objects::BoxPtr> objects_of(const objects::View& view,
                                        std::span<const std::string_view> prefixes);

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
    const auto last = objects::cache_local<State>(view);
    std::lock_guard lock(last->mutex);
    if (!last->value || !std::ranges::equal(inputs, last->inputs, same))
      last->value = std::make_shared<const T>(T::build(view, last->value.get()));
    last->inputs = std::move(inputs);
    return {last->value};
  }

  std::shared_ptr<const T> value;

 private:
  struct State {
    std::mutex mutex;
    std::vector<objects::BoxPtr> inputs;
    std::shared_ptr<const T> value;
  };
};

}  // namespace shoal::routing
