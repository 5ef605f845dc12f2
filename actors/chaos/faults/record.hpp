#pragma once
// LedgerEntry is everything that a node knows about one of its faults. Pure.

#include "actors/chaos/faults/family.hpp"
#include "schema/base/bytes.hpp"

namespace shoal::chaos {

// The values of status.endReason.
inline constexpr std::string_view end_deadline = "Deadline";
inline constexpr std::string_view end_completed = "Completed";
inline constexpr std::string_view end_deleted = "Deleted";
inline constexpr std::string_view end_shutdown = "Shutdown";
inline constexpr std::string_view end_error = "Error";

struct LedgerEntry {
  meta::ObjectMeta metadata;
  ActiveFault active;
  std::string created_by;
  // The wall time of `active.armed`. All other times of the status are computed from it.
  WallTime armed_at;
  MonoTime begins;     // when begin() is due
  bool begun = false;  // begin() was called, perhaps by an earlier process
  // Set as soon as the fault must end. Only the first reason counts.
  std::string end_reason, ended_by;
  std::string message;            // the last error
  std::optional<MonoTime> ended;  // set when the fault is undone

  // These are not saved.
  bool inherited = false;  // it comes from an earlier process, and adopt() is still due
  int failed_ends = 0;

  live::FaultFamily family() const { return live::find_fault_type(active.spec.type)->family; }
  void must_end(std::string_view reason, const std::string& by);
};

// Returns the fault as the API shows it at this time.
live::Fault fault_of(const LedgerEntry& record, MonoTime now);

// Faults travel between nodes as JSON.
std::string fault_json(const live::Fault& fault);
Result<live::Fault> parse_fault(std::string_view json);

// The content of a record's file. `cluster` is the id of the cluster; records of another one are
// refused.
Bytes encode_record(const LedgerEntry& record, const std::string& cluster);
Result<LedgerEntry> decode_record(const Bytes& bytes, const std::string& cluster);

}  // namespace shoal::chaos
