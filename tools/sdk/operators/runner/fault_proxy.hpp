#pragma once
// FaultProxy is the API server that the operator sees. It forwards requests to the test cluster as
// the administrator, records the writes, and injects the fault of a plan. It only does what a real
// API server or network may do. Thread safe.

#include "actors/net/http/server.hpp"
#include "schema/base/mutex.hpp"
#include "tools/sdk/operators/analysis/plan.hpp"
#include "tools/sdk/operators/runner/history.hpp"
#include "tools/sdk/operators/runner/watch_relay.hpp"

namespace shoal::operators {

class FaultProxy final : public http::Responder {
 public:
  // `history` must outlive it.
  FaultProxy(const http::ClientOptions& cluster, History& history,
             std::vector<scenario::ExecRule> exec_rules, std::optional<Plan> plan);
  Status listen(const tls::KeyPair& certificate);
  uint16_t port() const { return server_->port(); }
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> client) override;

  // Returns the token for a new process of the operator. Those of earlier ones become invalid.
  std::string admit_process();
  void begin_step(size_t step);
  // Until release(), lists of the plan's kind with resourceVersion=0 show this revision, and the
  // watches that continue them are held.
  void serve_revision(uint64_t revision);
  // Ends a delay, a merge or an older revision.
  void release();

  struct Activity {
    uint64_t requests = 0;  // of the current process, without Events and leader election
    size_t watched_kinds = 0;
    size_t in_flight = 0;  // without watches
    bool holds = false;
    bool wants_kill = false;  // the process gets no more answers, and must be killed
    bool injected = false;    // the fault has had an effect
    size_t writes_before_fault = 0;
  };
  Activity activity() const;
  // Returns the paths of the objects with which the operator has elected a leader.
  std::set<std::string> locks() const;
  void describe_operator(Trace& trace) const;  // sets writes, watched and accepts_old

 private:
  struct Pending;
  void forward(http::ClientRequest request, std::shared_ptr<Pending> pending) REQUIRES(mutex_);
  void answer(Pending& pending, http::Response response) REQUIRES(mutex_);
  void relay(const http::Request& request, http::ClientRequest forwarded, const std::string& kind,
             std::shared_ptr<http::Exchange> client) REQUIRES(mutex_);
  void prepare_list(const http::Request& request, const std::string& kind,
                    http::ClientRequest& forwarded) REQUIRES(mutex_);
  bool is_planned(const Write& write) const REQUIRES(mutex_);
  bool serves_old(const std::string& kind) const REQUIRES(mutex_);
  void hold_watches() REQUIRES(mutex_);
  void mark_fault() REQUIRES(mutex_);

  History& history_;
  const std::vector<scenario::ExecRule> exec_rules_;
  const std::optional<Plan> plan_;
  mutable Mutex mutex_;
  std::string token_ GUARDED_BY(mutex_);
  size_t step_ GUARDED_BY(mutex_) = 0;
  Activity activity_ GUARDED_BY(mutex_);
  bool began_ GUARDED_BY(mutex_) = false;  // the fault
  uint64_t old_revision_ GUARDED_BY(mutex_) = 0;
  std::vector<Write> writes_ GUARDED_BY(mutex_);
  std::map<Key, uint64_t> revisions_ GUARDED_BY(mutex_);  // the last that a write has returned
  std::set<std::string> watched_ GUARDED_BY(mutex_), watched_by_process_ GUARDED_BY(mutex_),
      accepts_old_ GUARDED_BY(mutex_), locks_ GUARDED_BY(mutex_);
  std::vector<std::weak_ptr<WatchRelay>> planned_watches_
      GUARDED_BY(mutex_);  // those of the plan's kind
  std::vector<std::shared_ptr<WatchRelay>> held_ GUARDED_BY(mutex_);
  std::vector<std::shared_ptr<http::Exchange>> unanswered_ GUARDED_BY(mutex_);
  // The callbacks of these two use the members above.
  http::Client cluster_;
  std::unique_ptr<http::Server> server_;
};

}  // namespace shoal::operators
