#pragma once
// Outbox: the transactions of one origin whose outcome is not known yet. It numbers them, keeps
// their bytes, so that lost ones can be sent again unchanged, and answers each one exactly once:
// with its outcome, or with `timeout` if there is no outcome before its deadline. After a timeout,
// the transaction may or may not be committed. Pure; the time is an input.
//
// Transactions are sent only after the origin was opened. Otherwise a transaction could arrive
// before the opening and be refused, and a repeated copy could arrive after it and be committed. If
// the opening is refused because a higher instance is open (for example because the wall clock went
// back), it is repeated with a higher number. Waiting transactions were never sent, so they can get
// new numbers.
//
// If an open origin is closed by others, because the node was removed from the cluster, the waiting
// transactions were sent and may have been committed. They are answered with `timeout` and not sent
// again. The same happens if an outcome belongs to another transaction with the same number: the
// memory of this machine was restored from a snapshot, and it uses its numbers a second time.
//
// The Outbox belongs to the process, not to an actor, so a restarted proposer continues with the
// same transactions.

#include <functional>
#include <map>
#include <vector>

#include "schema/actor/reply.hpp"
#include "schema/base/time.hpp"
#include "storage/log/transaction.hpp"
#include "storage/store/outcome.hpp"
#include "storage/store/store.hpp"

namespace shoal::replica {

// The maximum distance between the oldest transaction without an outcome and the newest one. It is
// smaller than the store's window of outcomes, so the store always recognizes a repeated
// transaction.
inline constexpr uint64_t proposals_in_flight_max = store::outcome_window / 2;

class Outbox {
 public:
  explicit Outbox(log::Origin origin);
  const log::Origin& origin() const { return origin_; }
  bool open() const { return open_; }
  size_t size() const { return pending_.size(); }
  // The number of the transaction that was added last.
  OriginSequence newest() const { return {next_ - 1}; }

  // Adds a transaction and sets its origin and sequence number. Returns the bytes to send (once
  // open() is true) or an error, which was also passed to `reply`. too_many_requests: the outbox is
  // full. too_large, bad_request: the transaction cannot be encoded.
  Result<Bytes> add(log::Transaction transaction, MonoTime deadline, Reply<store::Outcome> reply);

  // Processes an outcome of this origin, as applied by this node's replica. Unknown sequence
  // numbers are ignored. Returns true if the origin was opened or started again; the caller must
  // then send waiting().
  bool outcome(OriginSequence sequence, const store::Outcome& outcome);

  // All transactions that may be sent, oldest first. They are sent to a new leader, and again if
  // there was no outcome for some time.
  std::vector<Bytes> waiting() const;
  // Returns those that were last sent before `before`, and marks them as sent at `now`.
  std::vector<Bytes> overdue(MonoTime before, MonoTime now);
  // Answers transactions whose deadline has passed, and removes them.
  void expire(MonoTime now);

 private:
  static constexpr uint64_t opening = 1;  // the sequence of the transaction that opens the origin
  struct Pending {
    Bytes bytes;
    MonoTime submitted;
    MonoTime deadline;
    Reply<store::Outcome> reply;
  };
  void begin(uint64_t instance);
  void renumber();
  void give_up();

  log::Origin origin_;
  bool open_ = false;
  uint64_t next_ = 1;
  std::map<uint64_t, Pending> pending_;
};

}  // namespace shoal::replica
