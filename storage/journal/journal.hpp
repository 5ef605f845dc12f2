#pragma once
// The journal of a node contains its last committed writes with their causes, in memory. Pure, and
// not thread safe: replica::WriteJournal adds the lock and the clock.

#include <deque>
#include <memory>
#include <string_view>
#include <vector>

#include "storage/journal/journal.capnp.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::journal {

inline constexpr size_t reason_bytes_max = 160;  // also the limit for the name of a user
inline constexpr size_t owners_max = 4;

// A record before the outcome of its transaction is known.
struct PendingRecord {
  size_t position = 0;  // among the writes of the transaction
  std::shared_ptr<Record> record;
};

// Returns a pending record for each write, except those of Events and Leases: they change all the
// time, and cause no other write.
std::vector<PendingRecord> pending_records_of(const log::Transaction& transaction,
                                              const Cause& cause, std::string_view actor,
                                              WallTime now);

using RecordPtr = std::shared_ptr<const Record>;

class Journal {
 public:
  explicit Journal(size_t records_max = 16384) : records_max_(records_max) {}

  // Drops the oldest record if the journal is full.
  void add(RecordPtr record);

  struct Selection {
    std::vector<RecordPtr> records;  // oldest first
    Revision forgotten;              // see Page
  };
  // Returns the records of a namespace and of cluster-scoped objects, or all if it is empty.
  Selection select(std::string_view namespace_) const;

 private:
  size_t records_max_;
  std::deque<RecordPtr> records_;  // oldest first
  Revision forgotten_;
};

}  // namespace shoal::journal
