#pragma once
// Finds the times in which a run observed nothing. They are no evidence that a property holds.
// Pure.

#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

// Makes the verdict inconclusive, unless it is violated or `doubt` is empty.
Verdict with_doubt(Verdict verdict, std::string doubt);
// Makes a verdict that holds inconclusive if its newest evidence is older than the end of the last
// fault, by more than `slack`. `seen` is the time of that evidence, and `missing` is a clause such
// as "no call was answered". It changes nothing while the run goes on.
Verdict if_seen_after_faults(Verdict verdict, const Run& run, Moment seen, std::string_view missing,
                             Duration slack = 0s);
// The slack for evidence that does not arrive in each wait for recovery.
inline constexpr Duration sparse_evidence_slack = 10s;
// Like if_seen_after_faults(). The evidence is a current sample in which all nodes respond.
Verdict if_sampled_after_faults(Verdict verdict, const Run& run);

// Returns the sum of the lengths. Time in which periods overlap counts several times.
Duration total_length(const std::vector<Period>& periods);
// Returns the parts of `window` that none of the periods covers and that are longer than
// `tolerated`, in order. The periods may overlap, and need not be sorted.
std::vector<Period> uncovered(Period window, std::vector<Period> periods, Duration tolerated = 0s);
// Returns when every node was certainly powered off or paused, so that no pod could serve.
std::vector<Period> times_without_nodes(const Run& run);
// Returns when no read of the cluster's state succeeded, so that the status of pods is unknown.
std::vector<Period> times_without_samples(const Run& run);

// What a run knows about one probe, and what it has missed.
struct ProbeEvidence {
  // The period in which the probe should have made attempts: from the end of the baseline to the
  // last wait for recovery.
  Period period;
  // The recorded attempts, followed by the assumed ones.
  std::vector<ProbeResult> attempts;
  // For each of `attempts`, whether it says something about the application. An attempt from a dead
  // node does not, unless all nodes are dead.
  std::vector<bool> counts;
  // How many failed attempts are assumed, in place of those that the callers could not make while
  // no node ran.
  uint64_t assumed_failures = 0;
  // The parts of `period` without an attempt that counts. Empty while the run goes on.
  std::vector<Period> unobserved;
  // An estimate of how many attempts all callers would have made in the unobserved periods.
  uint64_t missed = 0;
};
ProbeEvidence evidence_of(const Run& run, const ProbeRecord& probe);

// The origin of an attempt is the node from which it is made. It needs this long after a fault to
// learn the current endpoints.
inline constexpr Duration origin_recovers_in = 5s;

}  // namespace shoal::chaos
