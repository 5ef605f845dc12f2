#include "node/base/state/cache_actor.hpp"

namespace shoal::node {
namespace {

constexpr Duration drop_every = std::chrono::seconds(5);

}  // namespace

CacheActor::CacheActor(Context& context, std::shared_ptr<objects::Cache> cache)
    : Actor(context), cache_(std::move(cache)) {}

Status CacheActor::start() {
  send_later(drop_every, DropUnused{});
  return {};
}

void CacheActor::on(const DropUnused&) {
  cache_->drop_unused();
  send_later(drop_every, DropUnused{});
}

}  // namespace shoal::node
