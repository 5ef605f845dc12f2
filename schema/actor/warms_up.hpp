#pragma once
// An actor derives from WarmsUp if it cannot do its job right after start(), for example because it
// must first take over a shard. Its recovery after a death then lasts until warm() returns true.

namespace shoal {

class WarmsUp {
 public:
  // Called in the actor, after start() and between messages, until it has returned true.
  virtual bool warm() const = 0;

 protected:
  ~WarmsUp() = default;
};

}  // namespace shoal
