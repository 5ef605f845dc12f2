#include "storage/replica/write_journal.hpp"

#include "schema/base/log/logging.hpp"

namespace shoal::replica {

Reply<store::Outcome> WriteJournal::record(const log::Transaction& transaction,
                                           const journal::Cause& cause,
                                           Reply<store::Outcome> reply) {
  auto pending =
      journal::pending_records_of(transaction, cause, log_context().actor, clock_.wall());
  if (pending.empty()) return reply;
  return Reply<store::Outcome>::forwarding(
      [this, pending = std::move(pending), began = clock_.mono(),
       reply = std::move(reply)](Result<store::Outcome> outcome) {
        // First, so that a client finds its own write in the timeline.
        if (outcome.ok() && outcome->committed()) {
          const Duration took = clock_.mono() - began;
          const Lock lock(mutex_);
          for (const auto& [position, record] : pending) {
            record->revision = {outcome->first.value + position};
            record->took = took;
            journal_.add(record);
          }
        }
        reply.answer(std::move(outcome));
      });
}

journal::Page WriteJournal::read(std::string_view namespace_) const {
  Lock lock(mutex_);
  const auto selection = journal_.select(namespace_);
  lock.unlock();
  journal::Page page;
  page.started = started_;
  page.forgotten = selection.forgotten;
  page.records.reserve(selection.records.size());
  for (const auto& record : selection.records) page.records.push_back(*record);
  return page;
}

}  // namespace shoal::replica
