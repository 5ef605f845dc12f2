#pragma once
// The journal of a node contains its last committed writes with their causes, in memory. Pure, and
// not thread safe: replica::WriteJournal adds the lock and the clock.

#include <list>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "storage/journal/journal.capnp.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::journal {

inline constexpr size_t reason_bytes_max = 160;  // also the limit for the name of a user
inline constexpr size_t owners_max = 4;

// A record before the outcome of its transaction is known.
struct Draft {
  size_t position = 0;  // among the writes of the transaction
  std::shared_ptr<Record> record;
};

// Returns a draft for each write, except those of Events and Leases: they change all the time, and
// cause no other write.
std::vector<Draft> drafts_of(const log::Transaction& transaction, const Cause& cause,
                             std::string_view actor, WallTime now);

using RecordPtr = std::shared_ptr<const Record>;

struct JournalBounds {
  size_t records_max = 16384;
  // One namespace can push out no more records of the others than this. The cluster-scoped objects
  // count as one namespace.
  size_t namespace_records_max = 4096;
};

class Journal {
 public:
  explicit Journal(JournalBounds bounds = {}) : bounds_(bounds) {}

  // Drops the oldest record of the namespace, or of the journal, if that is full.
  void add(RecordPtr record);

  struct Selection {
    std::vector<RecordPtr> records;  // by namespace, and oldest first in each
    Revision forgotten;              // see Page
  };
  // Returns the records of a namespace and of cluster-scoped objects, or all if it is empty.
  Selection select(std::string_view namespace_) const;

 private:
  using Records = std::list<RecordPtr>;
  struct Share {
    std::list<Records::iterator> records;  // oldest first; never empty
    Revision forgotten;                    // because of the namespace's own limit
  };
  using Shares = std::map<std::string, Share, std::less<>>;
  Revision drop_oldest(Shares::iterator share);

  JournalBounds bounds_;
  Records records_;  // oldest first
  Shares shares_;
  Revision forgotten_;  // because of the limit of the whole journal
};

}  // namespace shoal::journal
