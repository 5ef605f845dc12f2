#pragma once
// Checks every answer of the API against the store's order of revisions:
//
//   api_reads_are_fresh    a read without resourceVersion returns the state at a revision between
//                          its call and its answer, and no older state than an earlier answer
//   api_reads_are_real     a read with resourceVersion returns a state that existed and that is
//                          not older than requested
//   api_writes_happen      an acknowledged write is in the history exactly once, as requested
//   api_refusals_are_true  404, 409 and "unchanged" are true for some state during the call, and
//                          a refused write has no effect
//   api_order              a write follows all writes that were acknowledged before it was sent
//   api_answers_expected   the status is possible for the request
//   namespaces_end_empty   a namespace is deleted only after all objects in it
//
// Each answer is assigned the earliest revision that explains it, so one pass over the calls is
// enough. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/chaos/checkers/api_history.hpp"
#include "actors/chaos/checkers/violations.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

struct ApiCall {
  uint64_t id = 0;
  ApiRequest request;
  ApiAnswer answer;
  std::string node;  // the node that received the request
  Duration asked{0};
  Duration answered{0};  // ignored without an answer
  Revision newest;       // no newer revision existed at the time of the answer
  Revision horizon;      // history below this revision may have been compacted by then
};

// Takes calls in the order in which they were sent.
class ApiAnswerChecker {
 public:
  // The revision `committed` was committed before the first call.
  explicit ApiAnswerChecker(Revision committed = {}) : known_{committed, std::nullopt} {}

  // Returns the newest revision that the answers before this time prove to be committed.
  Revision earliest_at(Duration asked);
  // The history must be complete from earliest_at(call.asked) to call.newest. Returns false for a
  // violation.
  bool check(ApiCall call, const ApiHistory& history, Violations& violations);
  // Takes a call for which the history is not complete. Its answer still restricts later calls.
  void skip(ApiCall call);

 private:
  struct Proof {
    Revision revision;
    std::optional<ApiCall> call;
  };
  void proves(ApiCall call, Revision revision);

  Proof known_;
  std::multimap<Duration, Proof> coming_;  // by the time of the answer
};

// Describes a call and its answer in one line.
WitnessLine witness_of(const ApiCall& call);

void namespaces_end_empty(const ApiHistory& history, Violations& violations);
void api_answers_explained(std::vector<ApiCall> calls, const ApiHistory& history,
                           Violations& violations);

}  // namespace shoal::chaos
