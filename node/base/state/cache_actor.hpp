#pragma once
// CacheActor removes decoded objects from the node's cache when nobody has used them for some
// seconds. While controllers work, the cache helps; afterwards, it only wastes memory.

#include <memory>

#include "node/base/state/node_state.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/view.hpp"

namespace shoal::node {

class CacheActor final : public Actor<CacheActor, CacheMail> {
 public:
  CacheActor(Context& context, std::shared_ptr<objects::Cache> cache)
      : Actor(context), cache_(std::move(cache)) {}

  Status start() override {
    send_later(drop_every, DropUnused{});
    return {};
  }
  void on(const DropUnused&) {
    cache_->drop_unused();
    send_later(drop_every, DropUnused{});
  }

 private:
  static constexpr Duration drop_every = std::chrono::seconds(5);

  const std::shared_ptr<objects::Cache> cache_;
};

}  // namespace shoal::node
