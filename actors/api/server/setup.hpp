#pragma once
// The dependencies of the API server on the rest of the node. Each outlives the API server and is
// thread safe.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/rest/encoding_cache.hpp"
#include "actors/api/server/health.hpp"
#include "actors/api/server/request_id.hpp"
#include "actors/api/writes/admission/write_context.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/random.hpp"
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
namespace shoal::replica {
class AppliedGate;
class WriteJournal;
}  // namespace shoal::replica

namespace shoal::api {

class AuditLog;
struct Connection;
class Extensions;
struct ClientTrust;
class ExternalTokens;
struct KubeletRequest;
class RequestMetrics;

// Asks the members of the cluster about their current state. Nothing blocks.
class LiveResources {
 public:
  virtual ~LiveResources() = default;
  // Answers a request for a resource of shoal.dev that is not stored. For a get or a list, the body
  // is JSON: the list of all objects, or the object that was asked for. A deletion is an action.
  // `done` is called once, on any thread.
  virtual void answer(const Call& call, std::function<void(Answer)> done) = 0;
  virtual bool serves(std::string_view plural) const = 0;
  // Replies with a sentence about the voters that are missing.
  virtual void why_no_leader(Reply<std::string> reply) = 0;
};

// Hands exchanges over to the agents and the pods. Nothing blocks.
class Streams {
 public:
  virtual ~Streams() = default;
  // Takes over the exchange and streams a pod's log. Returns an error if the local replica shows no
  // log to stream.
  virtual Status stream_log(const Call& call, std::shared_ptr<http::Exchange> exchange) const = 0;
  // Carries out an admitted request for exec, attach, portforward or proxy.
  virtual void connect(const Call& call, const Connection& connection,
                       std::shared_ptr<http::Exchange> exchange) const = 0;
  // Carries out an authorized request to the port of the kubelet API.
  virtual void answer_kubelet(const KubeletRequest& request,
                              std::shared_ptr<http::Exchange> exchange) const = 0;
};

// The state of a node that has stopped applying log entries because the next one crashes it.
struct HeldState {
  std::string why;
  bool readable = false;  // whether reads of the outdated state are allowed
};

struct ApiSetup {
  const store::Store* store = nullptr;
  std::shared_ptr<objects::Cache> cache;
  std::shared_ptr<EncodingCache> encodings = std::make_shared<EncodingCache>();
  const replica::Leadership* leadership = nullptr;
  Ref<replica::RaftActor::Mail> raft;
  replica::ProposerRef proposer;
  replica::WriteJournal* writes = nullptr;  // null: writes are not recorded
  replica::AppliedGate* applied = nullptr;
  const Clock* clock = nullptr;
  const Clock* token_clock = nullptr;    // by which tokens expire; null: `clock` without its faults
  std::shared_ptr<const Tokens> tokens;  // null: no tokens are accepted
  std::shared_ptr<ExternalTokens> external_tokens;  // null: tokens of others are refused
  std::shared_ptr<AuditLog> audit;                  // null: there is no audit log
  std::shared_ptr<fairness::FlowGate> flow_gate;    // null: no priority and fairness
  std::string advertise;                            // host:port in discovery documents
  std::string version;                              // of shoal
  Seed id_seed = 1;                                 // for request ids; random except in tests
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
  std::shared_ptr<LiveResources> live;  // may be null
  // Serves the resource `faults`. It calls its last argument once, on any thread. May be unset.
  std::function<void(const ApiSetup&, Call, std::string_view accept, std::function<void(Answer)>)>
      answer_faults;
  const Streams* streams = nullptr;        // may be null
  std::shared_ptr<Extensions> extensions;  // may be null
  webhook::Webhooks webhooks;
  metrics::Registry* metrics = nullptr;             // of the whole node
  std::shared_ptr<RequestMetrics> request_metrics;  // null: requests are not counted
  // Number of open watches. If it is 0, the WatchActor need not be notified about changes.
  std::shared_ptr<std::atomic<size_t>> watches = std::make_shared<std::atomic<size_t>>(0);

  objects::View view() const { return {store->snapshot(), cache}; }
};

// Whether a webhook has to convert custom resources before the request can be answered. The request
// then needs a kind with a converter (custom::with_converter).
bool needs_conversion(const ApiSetup& setup, const Call& call);

}  // namespace shoal::api
