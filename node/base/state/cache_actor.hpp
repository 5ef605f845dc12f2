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
  CacheActor(Context& context, std::shared_ptr<objects::Cache> cache);
  Status start() override;
  void on(const DropUnused&);

 private:
  const std::shared_ptr<objects::Cache> cache_;
};

}  // namespace shoal::node
