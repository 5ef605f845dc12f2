#pragma once
// Decides when a quarantine begins and ends, and describes it (docs/reference/quarantine.md). Pure.

#include <optional>

#include "schema/base/result.hpp"
#include "storage/objects/quarantine_records.hpp"

namespace shoal::quarantine {

using objects::QuarantineRecord;

// Administrators list the ids of quarantines to end in this annotation of the namespace
// kube-system.
inline constexpr std::string_view release_annotation = "shoal.dev/release-quarantines";
// Above this number of records, those without strikes expire at once.
// Only objects that have crashed an actor have a record.
inline constexpr size_t records_max = 1000;

// The record must not cover the strike yet.
QuarantineRecord with_strike(QuarantineRecord record, objects::Strike strike);

// Returns the transaction that records a strike which no record covers yet, and the records that it
// writes: that of the object and, for its first strike, the hold of its namespace.
struct RecordedStrike {
  log::Transaction transaction;
  std::vector<QuarantineRecord> records;
};
RecordedStrike record_strike(const objects::View& view, const objects::Charge& charge);

// Returns how long the n-th quarantine of an object lasts at least, unless an administrator ends
// it.
Duration release_delay(uint32_t quarantines);

struct ReviewInput {
  std::string fingerprint;   // see fingerprint_of(); empty: the object does not exist
  Duration unchanged_for{};  // of the record, by this node's monotonic clock
  std::string released_ids;  // the value of release_annotation
  size_t records = 0;
};

struct Review {
  enum class Action : uint8_t { keep, note_fingerprint, release, forget } action = Action::keep;
  QuarantineRecord next = {};
  std::string_view reason = {};  // of a release: changed, deleted, retry, expired or administrator
};
Review review(const QuarantineRecord& record, const ReviewInput& input);

// These two need a record that is quarantined. Each quarantine of an object has another id.
std::string id_of(const QuarantineRecord& record);
std::string message_of(const QuarantineRecord& record);

// Both messages about a hold begin with the same text before their first colon. `shoal why` uses
// it to tell whether the hold has ended.
std::string release_message_of(const QuarantineRecord& hold);
std::string namespace_of_hold(const QuarantineRecord& hold);

// Changes with everything that the object's owner can change, and not with its status.
std::string fingerprint_of(const schema::Kind& kind, const schema::Box& object);

// Returns the object with the condition Quarantined, or without it if `message` is empty. Returns
// nothing if that changes nothing, or if the kind has no conditions.
std::optional<schema::Box> with_condition(const schema::Kind& kind, const schema::Box& object,
                                          const std::string& message, WallTime now);

// The strikes of a worker are not trusted. They may stop only the work that this worker does for
// its own pods. Pure.

// Returns the transaction that records the strike, without a hold; it is empty if a record covers
// the strike. Code::forbidden: the component or the object concerns others too.
Result<log::Transaction> record_worker_strike(const objects::View& view,
                                              const objects::Charge& charge);

// Whether a worker has a strike in the record, and a pod of that name is now on another node.
bool has_left_worker(const objects::View& view, const objects::QuarantineRecord& record);

}  // namespace shoal::quarantine
