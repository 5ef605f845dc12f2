#pragma once
// The configuration of the actors of a controller, and their messages
// (schema/messages/controllers.capnp). Plain values.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/framework/event_aggregator.hpp"
#include "actors/controllers/framework/work_queue.hpp"
#include "actors/controllers/runner/controllers.capnp.hpp"
#include "actors/controllers/runner/subscriptions.hpp"
#include "schema/base/random.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::controllers {

// Notifications carry no data, so a few waiting ones are enough; more are dropped.
inline constexpr size_t controller_letters_max = 16;

struct ControllerBounds {
  QueueBounds queue;
  size_t units_in_flight_max = 512;  // proposals of one shard that have no outcome yet
  size_t changes_max = 1024;         // changes read in one step
  // Above this number, idle workload actors are stopped without waiting for passivate_after.
  size_t workloads_max = 1024;
  Duration passivate_after = std::chrono::seconds(30);
  // A controller checks for changes at least this often, so a lost notification costs no more than
  // this delay.
  Duration poll = std::chrono::milliseconds(500);
  // Includes the time in which webhooks answer. Each of them can take 30 seconds, and is asked
  // about a part of the plan at a time. A reconciliation that takes longer would never succeed. The
  // end of the workload actor is noticed at once.
  Duration reconcile_deadline = std::chrono::minutes(10);
  Duration outcome_deadline = std::chrono::seconds(45);  // longer than the proposer keeps trying
  // A time without a leader, or a pause of this process, restarts the timers of evictions if it is
  // longer than this. An ordinary election is shorter.
  Duration outage_min = std::chrono::milliseconds(1500);
  Duration write_events_every = std::chrono::seconds(1);
  size_t events_at_once_max = 64;
};

// The parts of the node that its controllers use. The functions may be called from any thread and
// must not block. The setup outlives all actors that use it.
struct ControllersSetup {
  NodeName node;
  const objects::LocalReplica* replica = nullptr;
  std::shared_ptr<objects::Cache> cache;
  replica::Proposer propose;
  // Whether this node should host the shard ("deployment-0") according to the current placement.
  std::function<bool(std::string_view shard)> hosts;
  api::DisabledPlugins disabled_plugins;
  // Whether this node knows a leader now. Unset: it always does.
  std::function<bool()> has_leader;
  Duration not_ready_toleration = std::chrono::minutes(5);
  Duration unreachable_toleration = std::chrono::minutes(5);
  Duration early_replacement = FailoverTimes().early_replacement;
  webhook::Webhooks webhooks;
  std::shared_ptr<const api::Tokens> tokens;  // null: controllers cannot issue any
  // The latest measurement of pods, or null if this node cannot measure them.
  std::function<std::shared_ptr<const usage::Table>()> usage = [] { return nullptr; };
  ControllerBounds bounds;
  metrics::Registry* metrics = nullptr;  // may be null
  std::shared_ptr<Subscriptions> subscriptions = std::make_shared<Subscriptions>();

  objects::View view() const { return replica->view(); }
};

class ExternalState;

// The settings that the actors of one shard share.
struct ShardSetup {
  std::shared_ptr<const ControllersSetup> setup;
  ControllerRow row;
  uint32_t number = 0;
  std::shared_ptr<ExternalState> external_state = nullptr;  // only for an external controller
  // While this is true, the shard's actor reads changes on a timer, and needs no notifications.
  std::shared_ptr<std::atomic<bool>> is_polling = std::make_shared<std::atomic<bool>>();
};

using ReconciliationPtr = std::shared_ptr<Reconciliation>;

// The name under which objects are quarantined for a controller.
inline std::string component_of(const ControllerRow& row) {
  return std::string(row.name) + "-controller";
}
std::string stored_key(const ObjectName& name);
// Empty if the object does not exist.
About about_object(const ObjectName& name, const objects::View& view);
size_t written_bytes(const log::Transaction& transaction);
// The settings of admission, without a caller and a manager.
api::WriteContext write_context(const ControllersSetup& setup, WallTime now, Seed seed);

}  // namespace shoal::controllers
