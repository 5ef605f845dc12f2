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

#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/api_history.hpp"
#include "cluster-tests/sim/checkers/violations.hpp"
#include "schema/base/time.hpp"

namespace shoal::sim {

struct ApiCall {
  uint64_t id = 0;
  ApiRequest request;
  ApiAnswer answer;
  std::string node;  // the node that received the request
  Duration asked{0};
  Duration answered{0};  // ignored without an answer
  Revision newest;       // the newest revision on any replica at the time of the answer
  Revision horizon;      // history below this revision had been compacted by then
};

void namespaces_end_empty(const ApiHistory& history, Violations& violations);
void api_answers_explained(std::vector<ApiCall> calls, const ApiHistory& history,
                           Violations& violations);

}  // namespace shoal::sim
