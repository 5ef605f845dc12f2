#pragma once
// What the API server needs from the rest of the node. All of it outlives the API server and is
// thread safe.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/access/auth/tokens.hpp"
#include "actors/apiserver/rest/call.hpp"
#include "actors/apiserver/rest/encodings.hpp"
#include "actors/apiserver/server/health.hpp"
#include "actors/apiserver/server/request_id.hpp"
#include "actors/writes/admission/write_context.hpp"
#include "actors/writes/webhook/webhook_calls.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/view.hpp"
#include "storage/replica/leadership.hpp"
#include "storage/replica/proposer_actor.hpp"
#include "storage/replica/raft_actor.hpp"
#include "storage/store/store.hpp"

namespace shoal::fairness {
class FlowGate;
}
namespace shoal::http {
class Exchange;
}
namespace shoal::metrics {
class Registry;
}

namespace shoal::api {

class AppliedGate;
class AuditLog;
struct Connection;
class Extensions;
struct ClientTrust;
class ExternalTokens;
class Measures;

// Handles requests for resources of this node that are not stored (shoal.dev): GET lists them,
// DELETE performs an action. `done` may be called from any thread.
using LiveResource = std::function<void(const Call& call, std::function<void(Answer)> done)>;
// Streams that a node serves itself (logs). Takes the exchange over, or answers with the reason why
// this node's replica has nothing to stream from.
using NodeStream =
    std::function<Status(const Call& call, std::shared_ptr<http::Exchange> exchange)>;

// The state of a node that has stopped applying log entries because the next one crashes it.
struct HeldState {
  std::string why;
  bool readable = false;  // whether reads of the outdated state are allowed
};

struct ApiSetup {
  const store::Store* store = nullptr;
  std::shared_ptr<objects::Cache> cache;
  std::shared_ptr<Encodings> encodings = std::make_shared<Encodings>();
  const replica::Leadership* leadership = nullptr;
  Ref<replica::RaftActor::Mail> raft;
  replica::ProposerRef proposer;
  AppliedGate* applied = nullptr;
  const Clock* clock = nullptr;
  std::shared_ptr<const Tokens> tokens;             // null: no tokens are accepted
  std::shared_ptr<ExternalTokens> external_tokens;  // null: tokens of others are refused
  std::shared_ptr<AuditLog> audit;                  // null: there is no audit log
  std::shared_ptr<fairness::FlowGate> flow_gate;    // null: no priority and fairness
  std::string advertise;                            // host:port in discovery documents
  std::string version;                              // of shoal
  uint64_t id_seed = 1;                             // of the requests' ids; random, but for tests
  // Returns the current authorities. Not set: each verified client certificate names a user.
  std::function<std::shared_ptr<const ClientTrust>()> client_trust;
  DisabledPlugins disabled_plugins;
  shoal::Duration not_ready_toleration = std::chrono::minutes(5);
  shoal::Duration unreachable_toleration = std::chrono::minutes(5);
  PodRuntime pod_runtime = PodRuntime::process;  // see WriteContext
  std::vector<HealthCheck> health;
  // Returns the node that is low on disk space, in the form that disk_pressure::refusal takes;
  // empty if no node is. Not set: this never happens.
  std::function<std::string()> shortage;
  // Returns the reason if this node has stopped applying entries. Not set: this never happens.
  std::function<std::optional<HeldState>()> held_state;
  // Answers with a sentence about the voters that are missing. None: nothing is known about them.
  std::function<void(Reply<std::string>)> why_no_leader;
  // Carries out an admitted request for exec, attach, portforward or proxy. May be empty.
  std::function<void(const Call&, const Connection&, std::shared_ptr<http::Exchange>)> connect;
  std::shared_ptr<Extensions> extensions;  // may be null
  webhook::Webhooks webhooks;
  LiveResource actors;                   // shoal.dev/v1alpha1/actors
  LiveResource peers;                    // shoal.dev/v1alpha1/peers
  LiveResource raft_statuses;            // shoal.dev/v1alpha1/raftstatuses
  NodeStream log;                        // pods/log
  metrics::Registry* metrics = nullptr;  // of the whole node
  std::shared_ptr<Measures> measures;    // null: requests are not counted
  // Number of open watches. If it is 0, the WatchActor need not be notified about changes.
  std::shared_ptr<std::atomic<size_t>> watches = std::make_shared<std::atomic<size_t>>(0);

  objects::View view() const { return {store->snapshot(), cache}; }
};

// Whether a webhook has to convert custom resources before the request can be answered. The request
// then needs a kind with a converter (custom::with_converter).
bool needs_conversion(const ApiSetup& setup, const Call& call);

}  // namespace shoal::api
