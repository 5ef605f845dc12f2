#include "actors/controllers/runner/workloads.hpp"

namespace shoal::controllers {

std::string Workloads::id_of(const ObjectName& name) const {
  const std::string path = name.path();
  if (shard_->row.primaries.size() > 1) return std::string(name.kind->plural) + "/" + path;
  // The actors of the shards have the same supervisor.
  const bool collides = name.namespace_.empty() && path.starts_with("shard-");
  return collides ? std::string(name.kind->plural) + ":" + path : path;
}

WorkloadRef Workloads::start(Context& context, const ObjectName& name) {
  auto ref = make_ref<WorkloadActor>();
  auto spec = worker<WorkloadActor>(id_of(name), ref, shard_, name, memory_);
  const IncarnationRef<ControllerMail> self(context);
  Reply<Done> started([ref, self, name](Result<Done> result) {
    if (result.ok()) return;
    self.send(WorkloadNotStarted{name});
    ref.mailbox()->close();  // the actor never ran: senders of waiting messages get an error
  });
  (void)supervisor_.start_child(std::move(spec), started);
  return ref;
}

void Workloads::forget(const ObjectName& name) {
  entries_.erase(name);
  // An earlier actor may still run, because the request to stop it was lost.
  (void)supervisor_.send(StopChild{id_of(name), {}});
}

void Workloads::send(Context& context, const ObjectName& name, Reconcile request) {
  const auto [at, fresh] = entries_.try_emplace(name);
  if (fresh) at->second.ref = start(context, name);
  at->second.used = context.now();
  if (at->second.ref.send(std::move(request)) == Delivery::refused_closed) entries_.erase(at);
}

void Workloads::passivate(MonoTime now, const std::function<bool(const ObjectName&)>& is_busy) {
  const auto& bounds = shard_->setup->bounds;
  const bool many = entries_.size() > bounds.workloads_max;
  std::erase_if(entries_, [&](const auto& each) {
    const auto& [name, entry] = each;
    if ((!many && entry.used > now - bounds.passivate_after) || is_busy(name)) return false;
    (void)supervisor_.send(StopChild{id_of(name), {}});
    return true;
  });
}

}  // namespace shoal::controllers
