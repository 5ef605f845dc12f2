#include "tools/operations/advice/scheduler_dry_run.hpp"

#include "schema/kinds/kinds.hpp"
#include "storage/objects/key.hpp"

namespace shoal::advice {
namespace {

std::string key_of(const core::Pod& pod) {
  return objects::key_of(objects::View::kind_of<core::Pod>(), pod.metadata.namespace_,
                         pod.metadata.name);
}

}  // namespace

std::vector<const schema::Kind*> scheduling_kinds() {
  std::vector<const schema::Kind*> used;
  for (const auto& kind : kinds())
    if (scheduler::watched_kind(objects::key_of(kind, "any", "any")) == &kind)
      used.push_back(&kind);
  return used;
}

void SchedulerDryRun::put(const core::Pod& pod) {
  state_.see(key_of(pod), std::make_shared<const schema::Box>(schema::Box::of(core::Pod(pod))), {});
}

scheduler::Decision SchedulerDryRun::decide(const core::Pod& pod) {
  state_.queue = {};
  put(pod);
  const auto batch = state_.queue.take({}, 1);
  if (batch.empty()) return {};
  const auto decisions =
      scheduler::schedule(state_.cluster, batch, {.explained_nodes_max = SIZE_MAX});
  state_.settle();
  state_.see(key_of(pod), nullptr, {});
  return decisions.empty() ? scheduler::Decision() : decisions.front();
}

}  // namespace shoal::advice
