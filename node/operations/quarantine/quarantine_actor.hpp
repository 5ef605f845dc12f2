#pragma once
// QuarantineActor moves this node's strikes from the guard's page to the replicated records. On the
// leader, it also writes the conditions and Events of quarantined objects, and ends quarantines
// (docs/reference/quarantine.md). It may be killed at any time; the release delays then start
// again.

#include <map>
#include <set>

#include "actors/controllers/framework/event_aggregator.hpp"
#include "node/base/writer/node_writer.hpp"
#include "node/guard/work_table.hpp"
#include "node/operations/quarantine/quarantine.capnp.hpp"
#include "node/operations/quarantine/rules/rules.hpp"
#include "schema/actor/actor.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::node {
class State;
}

namespace shoal::quarantine {

// The pointers must outlive the actor.
struct QuarantineSetup {
  NodeName node;
  const node::State* state = nullptr;
  guard::WorkTable* work = nullptr;
  Ref<replica::ProposerMail> proposer;  // a replica writes with this
  node::NodeWriter writer = {};         // a worker writes with this
};

// Returns the strikes in the guard's table that this node must add to the replicated records.
std::vector<objects::Charge> charges_in(const guard::WorkTable& work, const NodeName& node);

class QuarantineActor final : public Actor<QuarantineActor, QuarantineMail> {
 public:
  QuarantineActor(Context& context, QuarantineSetup setup);
  Status start() override;
  void on(const ReviewQuarantines&);

 private:
  // The leader keeps this state for each quarantine record.
  struct Tracked {
    Revision revision;
    MonoTime since{};
    // The revision of the object when it was last examined, or 0 if the object did not exist.
    std::optional<Revision> examined;
    std::string fingerprint;
    controllers::About about;
    std::optional<MonoTime> reported;
  };
  void record_strikes(const objects::View& view, const objects::QuarantineRecords& records);
  void report_strike(const objects::Charge& charge);
  void maintain(const objects::View& view, const objects::QuarantineRecords& records);
  void examine(const objects::View& view, const objects::QuarantineRecords& records,
               const std::string& key, Tracked& tracked);
  void report(const objects::QuarantineRecord& record, Tracked& tracked);
  void carry_out(const objects::StoredQuarantine& stored, const Review& review,
                 const controllers::About& about);
  void write(const objects::View& view, const objects::Plan& plan);
  void propose(log::Transaction transaction, std::function<void()> committed = {});
  void review_in(Duration delay);

  const QuarantineSetup setup_;
  controllers::EventAggregator events_;
  std::map<std::string, Tracked> tracked_;  // by the key of the record
  std::set<uint64_t> refused_;              // strikes of this worker that stay in its table
  size_t in_flight_ = 0;
  bool failed_ = false;  // whether a write of the last review has failed
  std::optional<TimerId> timer_;
};

}  // namespace shoal::quarantine
