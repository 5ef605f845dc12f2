#include "storage/replica/handles.hpp"

#include "schema/actor/write_gate.hpp"
#include "storage/replica/applied_gate.hpp"
#include "storage/replica/replica.capnp.hpp"
#include "storage/replica/write_journal.hpp"

namespace shoal::replica {

void Proposer::operator()(log::Transaction transaction, Reply<store::Outcome> reply,
                          const journal::Cause& cause) const {
  if (check_)
    if (Status checked = check_(transaction); !checked.ok())
      return reply.answer(std::move(checked));
  if (journal_) reply = journal_->record(transaction, cause, std::move(reply));
  // Events have no reply, and do not count as writes for a fault's moment.
  if (current_write_gate && reply && !transaction.writes.empty() &&
      !current_write_gate->allows_write())
    return reply.answer(Status(Code::unavailable, "a fault has killed the writer"));
  if (actor_.send(Propose{.transaction = std::move(transaction), .reply = reply}) !=
      Delivery::accepted)
    reply.answer(Status(Code::too_many_requests, "this node has too many writes under way"));
}

void CatchUp::operator()(Reply<Done> reply) const {
  if (!gate_) return reply.answer(Done{});
  gate_->expire(clock_->mono());
  const auto wait = [reply, gate = gate_, clock = clock_](Result<LogIndex> index) {
    if (!index.ok()) return reply.answer(index.status());
    gate->wait_index(*index, clock->mono() + read_wait_max, [reply](bool reached) {
      if (reached) return reply.answer(Done{});
      reply.answer(Status(Code::timeout, "this replica is behind the log"));
    });
  };
  const ReadIndex ask{Reply<LogIndex>(wait)};
  if (raft_.send(ask) != Delivery::accepted)
    reply.answer(Status(Code::unavailable, "the log is busy; try again"));
}

}  // namespace shoal::replica
