#pragma once
// UseTracker knows every Use that a driver may have set up on this node, and decides when the next
// job for it may start. Jobs for the same volume or claim never overlap. Pure.

#include "node/agent/plugins/rules/calls.hpp"

namespace shoal::plugins {

// The volumes of one dead server could fill these places, so a job counts only until it is overdue.
inline constexpr size_t jobs_per_driver_max = 8;
inline constexpr Duration job_overdue = std::chrono::seconds(5);
inline constexpr Duration retry_min = std::chrono::milliseconds(500);
inline constexpr Duration retry_max = std::chrono::minutes(2);

struct JobResult {
  Status status;
  Progress progress = Progress::nothing;
  std::vector<PreparedDevice> devices = {};
  int64_t expanded_bytes = 0;
};

class UseTracker {
 public:
  struct Entry {
    Use use;
    JobResult last = {};  // `progress` accumulates over all jobs
    bool ready = false;
    bool busy = false;
    bool leaving = false;            // it is being torn down
    MonoTime started{}, finished{};  // of the last job
    Duration backoff{};
  };

  // Adds a Use of an earlier process. It may or may not be set up.
  void restore(const Use& use);
  const std::map<std::string, Entry>& entries() const { return entries_; }  // by Use::id()
  const Entry* find(const Use& use) const;
  // The entries of all pods for the same volume or claim.
  std::vector<const Entry*> sharing(const Use& use) const;

  bool may_start(const Use& use, bool leaving, MonoTime now) const;
  void start(const Use& use, bool leaving, MonoTime now);
  void finish(const Use& use, JobResult result, MonoTime now);
  // Call this when a driver has registered: its jobs are retried at once.
  void end_backoff(const DriverName& driver);

 private:
  std::map<std::string, Entry> entries_;
};

}  // namespace shoal::plugins
