#pragma once
// Finds the times in which a run observed nothing. They are no evidence that a property holds.
// Pure.

#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

// Makes the verdict inconclusive, unless it is violated or `doubt` is empty.
Verdict with_doubt(Verdict verdict, std::string doubt);
// A verdict that holds becomes inconclusive if its newest evidence, `seen`, is more than `slack`
// older than the end of the last fault. `missing` is a clause such as "no call was answered".
Verdict if_seen_after_faults(Verdict verdict, const Run& run, Moment seen, std::string_view missing,
                             Duration slack = 0s);
// The slack for evidence that does not arrive in each wait for recovery.
inline constexpr Duration sparse_evidence_slack = 10s;
// The same, for a property whose evidence is a current sample in which all nodes respond.
Verdict if_sampled_after_faults(Verdict verdict, const Run& run);

Duration total_length(const std::vector<Period>& periods);
// Returns the parts of `window`, longer than `tolerated`, that none of the periods covers.
std::vector<Period> uncovered(Period window, std::vector<Period> periods, Duration tolerated);
// Returns when every node was certainly powered off or paused, so that no pod could serve.
std::vector<Period> times_without_nodes(const Run& run);
// Returns when no read of the cluster's state succeeded, so that the status of pods is unknown.
std::vector<Period> times_without_samples(const Run& run);

struct ProbeEvidence {
  Period period;  // from the baseline to the last wait for recovery
  // The recorded attempts, and failed ones in place of those that the callers could not make while
  // no node ran.
  std::vector<ProbeResult> attempts;
  // For each attempt. One from a dead node says nothing about the application, unless all nodes
  // are dead.
  std::vector<bool> counts;
  uint64_t without_nodes = 0;  // how many attempts were added
  std::vector<Period> blind;   // no attempt that counts was made
  uint64_t missed = 0;         // about so many attempts would have been made in these periods
};
ProbeEvidence evidence_of(const Run& run, const ProbeRecord& probe);

// A node needs this long after a fault to learn the current endpoints.
inline constexpr Duration origin_recovers_in = 5s;

}  // namespace shoal::chaos
