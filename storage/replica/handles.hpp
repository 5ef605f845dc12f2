#pragma once
// The handles with which actors write to the log and wait for it. Each wraps the Ref of one actor
// of the replica. They are thread safe and never block.

#include <functional>

#include "schema/actor/ref.hpp"
#include "schema/actor/reply.hpp"
#include "storage/journal/cause.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/outcome.hpp"

namespace shoal::replica {

class AppliedGate;
struct ProposerMail;
struct RaftMail;
class WriteJournal;

class Proposer {
 public:
  // Runs in the sender. An error refuses the transaction.
  using Check = std::function<Status(const log::Transaction&)>;

  Proposer() = default;  // refuses everything
  // `writes` records the committed writes. It may be null, and must outlive all copies.
  explicit Proposer(Ref<ProposerMail> actor, Check check = {}, WriteJournal* writes = nullptr)
      : actor_(std::move(actor)), check_(std::move(check)), journal_(writes) {}

  // The reply is the outcome, sent after the local replica has applied the transaction. The error
  // `timeout` or `unavailable` means that the outcome will never be known; after any other error,
  // the transaction was not written to the log. `shoal timeline` shows the cause.
  void operator()(log::Transaction transaction, Reply<store::Outcome> reply,
                  const journal::Cause& cause = {}) const;

 private:
  Ref<ProposerMail> actor_;
  Check check_;
  WriteJournal* journal_ = nullptr;
};

class CatchUp {
 public:
  CatchUp() = default;  // for a replica that is never behind
  // The gate and the clock must outlive all copies.
  CatchUp(Ref<RaftMail> raft, AppliedGate& gate, const Clock& clock)
      : raft_(std::move(raft)), gate_(&gate), clock_(&clock) {}
  explicit operator bool() const { return gate_ != nullptr; }

  // Replies when the local replica has applied everything that was committed at the time of the
  // call. Errors: `unavailable` if there is no leader, and `timeout` if a later call finds that
  // this one has waited for read_wait_max.
  void operator()(Reply<Done> reply) const;

 private:
  Ref<RaftMail> raft_;
  AppliedGate* gate_ = nullptr;
  const Clock* clock_ = nullptr;
};

}  // namespace shoal::replica
