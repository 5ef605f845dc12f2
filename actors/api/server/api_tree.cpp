#include "actors/api/server/api_tree.hpp"
#include "actors/api/audit/log/audit_log.hpp"
#include "actors/api/fairness/gate/flow_gate.hpp"
#include "actors/runtime/supervision/supervisor.hpp"

namespace shoal::api {
namespace {

constexpr size_t watch_letters_max = 65536;

}  // namespace

ApiActors make_api_actors(const ThreadCounts& threads) {
  ApiActors actors;
  for (size_t i = 0; i < threads.short_requests; ++i)
    actors.requests.push_back(make_ref<RequestActor>());
  for (size_t i = 0; i < threads.long_requests; ++i)
    actors.long_requests.push_back(make_ref<RequestActor>());
  actors.watches = make_ref<WatchActor>(watch_letters_max);
  return actors;
}

ActorSpec api_tree(const ApiActors& actors, const std::shared_ptr<const ApiSetup>& setup) {
  std::vector<ActorSpec> children;
  if (setup->audit) children.push_back(setup->audit->actor("audit"));
  for (const auto& [name, group, size] :
       {std::tuple("requests-", &actors.requests, RequestSize::short_requests),
        std::tuple("long-requests-", &actors.long_requests, RequestSize::long_requests)})
    for (size_t i = 0; i < group->size(); ++i)
      children.push_back(
          worker<RequestActor>(name + std::to_string(i), (*group)[i], setup, actors.watches, size));
  children.push_back(worker<WatchActor>("watches", actors.watches, setup));
  if (const auto& gate = setup->flow_gate)
    children.push_back(worker<fairness::QueuesActor>("queues", gate->actor(), gate));
  return supervisor("api", {}, std::move(children), actors.supervisor).on(Scheduler::requests);
}

}  // namespace shoal::api
