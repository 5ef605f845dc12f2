#pragma once
// ProposerActor: puts the transactions of one origin into the log. It opens the origin, sends
// transactions to the leader, repeats them when the leader changes or no outcome arrives, and
// answers each one with its outcome. The outcome comes from this node's own replica, so the client
// can immediately read its own write from this node.

#include <memory>
#include <optional>
#include <utility>

#include "schema/actor/actor.hpp"
#include "schema/actor/caller_runs.hpp"
#include "storage/replica/interfaces.hpp"
#include "storage/replica/outbox.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::replica {

struct ProposerMetrics;

struct ProposerSetup {
  std::shared_ptr<Outbox> outbox;
  LeaderRoute* route = nullptr;  // must outlive the actor
  // The cluster's feature level, as known to this node's replica. Transactions of a higher level
  // are refused.
  std::function<uint32_t()> feature_level = [] { return log::level_first; };
  Duration repeat_after = std::chrono::milliseconds(250);
  // Is added to repeat_after. Between distant nodes, a write is usually late instead of lost, and a
  // copy would only add to the traffic.
  std::function<Duration()> allowance = [] { return Duration(); };
  metrics::Registry* metrics = nullptr;  // may be null
};

class ProposerActor final : public Actor<ProposerActor, ProposerMail>, public RunsOnCaller {
 public:
  ProposerActor(Context& context, std::shared_ptr<const ProposerSetup> setup);
  ~ProposerActor() override;
  Status start() override;
  void on(const Propose& m);
  void on(const Outcomes& m);
  void on(const LeaderChanged& m);
  void on(const SubmitGathered&) { submit(std::exchange(gathered_, {})); }
  void on(const CheckTimeouts&);

 private:
  void check_later();
  void measure();
  void submit(std::vector<Bytes> transactions);

  bool reconcile_due_ = false;
  std::vector<Bytes> gathered_;  // sent after the waiting messages of the mailbox were processed
  std::unique_ptr<ProposerMetrics> metrics_;  // null: no metrics
  // The latency metric is measured for one transaction at a time.
  std::optional<std::pair<OriginSequence, MonoTime>> timed_;
  std::shared_ptr<const ProposerSetup> setup_;
};

using ProposerRef = Ref<ProposerActor::Mail>;

}  // namespace shoal::replica
