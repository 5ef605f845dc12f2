#pragma once
// Judges every answer that the API gave, by the store's order of revisions:
//   api_reads_are_fresh   a read without resourceVersion shows the state at a revision between its
//                         call and its answer, and never less than an earlier answer proved
//   api_reads_are_real    a read with resourceVersion shows a state that was, not older than asked
//   api_writes_happen     what was acknowledged is in the history, once, exactly as asked for
//   api_refusals_are_true 404, 409 and "unchanged" are true of a state between call and answer, and
//                         what was refused did not happen
//   api_order             a write comes after all that was acknowledged before it was sent
//   api_answers_expected  the answer is one that the request can have
// and namespaces_end_empty: a namespace is deleted after everything in it.
// Each answer is given the earliest place in that order which explains it, so one pass in the order
// of the calls decides. Pure.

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
  std::string node;  // that was asked
  Duration asked{0};
  Duration answered{0};  // ignored without an answer
  Revision newest;       // that any replica had applied when the answer came
  Revision horizon;      // below it history was gone then
};

void namespaces_end_empty(const ApiHistory& history, Violations& violations);
void api_answers_explained(std::vector<ApiCall> calls, const ApiHistory& history,
                           Violations& violations);

}  // namespace shoal::sim
