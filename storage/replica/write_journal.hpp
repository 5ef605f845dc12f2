#pragma once
// WriteJournal records the committed writes of this process (storage/journal/journal.hpp). It
// belongs to the process, so it survives the restart of any actor. Thread safe. It must outlive the
// replies that it returns.

#include "schema/actor/reply.hpp"
#include "schema/base/mutex.hpp"
#include "storage/journal/journal.hpp"
#include "storage/store/outcome.hpp"

namespace shoal::replica {

class WriteJournal {
 public:
  explicit WriteJournal(const Clock& clock) : clock_(clock), started_(clock.wall()) {}

  // Wraps `reply`; propose the transaction with the result. If the transaction is committed, the
  // wrapper records its writes under the path of the calling actor.
  Reply<store::Outcome> record(const log::Transaction& transaction, const journal::Cause& cause,
                               Reply<store::Outcome> reply);

  // Takes milliseconds, but blocks writers only while it copies pointers.
  journal::Page read(std::string_view namespace_) const;

 private:
  const Clock& clock_;
  const WallTime started_;
  mutable Mutex mutex_;
  journal::Journal journal_ GUARDED_BY(mutex_);
};

}  // namespace shoal::replica
