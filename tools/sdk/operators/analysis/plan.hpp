#pragma once
// A Plan is the one fault of a run. It names its moment by steps, verbs and kinds, not by times or
// revisions, so that it means the same in every run of the scenario. Pure.

#include <optional>

#include "schema/base/result.hpp"
#include "tools/sdk/operators/analysis/trace.hpp"

namespace shoal::operators {

enum class Fault : uint8_t { kill_after, kill_before, lose_answer, down, delay, merge, stale };

struct Plan {
  Fault fault = Fault::kill_after;
  size_t step = 0;
  // The first three faults hit the nth write of the step that has this verb and kind, and changes
  // something. The kind includes the subresource.
  std::string verb;
  std::string kind;  // stale: empty means all kinds
  size_t nth = 0;    // stale: the older revision follows the nth change of the kind in step `from`
  size_t from = 0;   // merge: the first step whose changes are merged; `step` is the last

  bool hits_write() const { return fault <= Fault::lose_answer; }
  // Whether the operator may miss states, so that fewer creations and deletions are correct.
  bool hides_states() const { return !hits_write(); }
  bool operator==(const Plan&) const = default;
};

std::string_view name_of(Fault fault);
Result<Fault> parse_fault(std::string_view name);

// For example kill-after,step=2,verb=delete,kind=statefulsets.apps,nth=1. Errors are bad_request.
std::string print_plan(const Plan& plan);
Result<Plan> parse_plan(std::string_view text);
// Returns a sentence.
std::string describe(const Plan& plan);

// Returns the plans that are worth trying after a run without faults, the most promising first.
std::vector<Plan> derive_plans(const Trace& reference);

// Returns the revision that a plan with Fault::stale serves, or nothing if the run had no such
// change.
std::optional<uint64_t> stale_revision(const Plan& plan, const Trace& run);

}  // namespace shoal::operators
