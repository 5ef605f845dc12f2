#pragma once
// NodeWriter is the handle with which a node writes objects as the user system:node:NAME. A replica
// plans and proposes the write itself. A worker asks a replica, which accepts only what
// node/workers/writes/rules allows. Each write has the node's epoch as a precondition. Thread safe;
// never blocks.
//
//   SHOAL_ASSIGN(auto write, writer.plan(node, epoch, view, operation, now, seed));
//   if (write) writer(std::move(*write), reply);

#include <memory>
#include <optional>

#include "schema/base/random.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::node {

struct NodeRequest;
struct StrikeReport;
struct WritesMail;
using WritesRef = Ref<WritesMail>;

// A write that is ready to be sent.
struct NodeWrite {
  log::Transaction transaction;          // on a replica
  std::shared_ptr<NodeRequest> request;  // on a worker
};

class NodeWriter {
 public:
  NodeWriter() = default;                                                  // refuses everything
  NodeWriter(replica::Proposer propose) : propose_(std::move(propose)) {}  // for a replica
  explicit NodeWriter(WritesRef actor) : actor_(std::move(actor)) {}       // for a worker

  bool on_worker() const { return bool(actor_); }
  // For writes as a user other than the node. On a worker, it refuses everything.
  const replica::Proposer& proposer() const { return propose_; }

  // Returns nothing if the stored object already is as requested. An update is refused if the
  // object is no longer as in `view`. On a worker, most errors arrive only with the reply.
  Result<std::optional<NodeWrite>> plan(const NodeName& node, NodeEpoch epoch,
                                        const objects::View& view,
                                        const objects::Operation& operation, WallTime now,
                                        Seed seed) const;
  // The reply is sent when the local state shows the result; see replica::Proposer.
  void operator()(NodeWrite write, Reply<store::Outcome> reply,
                  const journal::Cause& cause = {}) const;

  // Plans with the epoch in `view`, and does not wait for the outcome.
  Status post(const NodeName& node, const objects::View& view, const objects::Operation& operation,
              WallTime now, Seed seed) const;
  // Only on a worker: asks a replica to record a strike (docs/reference/quarantine.md).
  void report_strike(const NodeName& node, const StrikeReport& strike,
                     Reply<store::Outcome> reply) const;

 private:
  replica::Proposer propose_;
  WritesRef actor_;
};

// A worker's write can succeed without a change, because only a replica knows all rules.
inline bool has_changed(const Result<store::Outcome>& outcome) {
  return outcome.ok() && outcome->committed() && outcome->first <= outcome->last;
}

}  // namespace shoal::node
