#pragma once
// Workloads starts and stops the workload actors of one shard. Like them, it outlives the
// incarnations of the shard's actor. Only that actor uses it.

#include <functional>
#include <map>

#include "actors/controllers/runner/workload_actor.hpp"
#include "actors/runtime/supervision/supervisor.hpp"

namespace shoal::controllers {

class Workloads {
 public:
  Workloads(std::shared_ptr<const ShardSetup> shard, SupervisorRef supervisor)
      : shard_(std::move(shard)), supervisor_(std::move(supervisor)) {}

  // Starts the object's actor if necessary. The reply of the request reports any failure.
  void send(Context& context, const ObjectName& name, Reconcile request);
  void forget(const ObjectName& name);  // after WorkloadNotStarted
  // Stops the actors that have been idle for some time. If there are too many, stops all idle ones.
  void passivate(MonoTime now, const std::function<bool(const ObjectName&)>& is_busy);
  ShardMemory& memory() { return *memory_; }

 private:
  struct Entry {
    WorkloadRef ref;
    MonoTime used{};
  };
  std::string id_of(const ObjectName& name) const;
  WorkloadRef start(Context& context, const ObjectName& name);

  std::shared_ptr<const ShardSetup> shard_;
  SupervisorRef supervisor_;
  std::map<ObjectName, Entry> entries_;
  std::shared_ptr<ShardMemory> memory_ = std::make_shared<ShardMemory>();
};

}  // namespace shoal::controllers
