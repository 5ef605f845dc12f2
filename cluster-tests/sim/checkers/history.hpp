#pragma once
// The history of a run as its clients saw it. Each call is one Operation with the times of its
// request and its answer. A version of an object is identified by the ID of the operation that
// wrote it; version 0 means that the object is absent. Pure.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster-tests/sim/checkers/shared.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::sim {

enum class Action : uint8_t { read, put, create, update, remove };

enum class Answer : uint8_t {
  none,     // no answer: the operation may have taken effect, or still may
  done,     // a read returned `version`, or a write took effect
  refused,  // a precondition did not hold
  failed,   // the operation will never take effect
};

struct Operation {
  uint64_t id = 0;  // for a write, also the version that it creates
  Action action = Action::read;
  std::string key;
  uint64_t expected = 0;  // the version that an update or a remove requires
  uint64_t version = 0;   // the version that a read returned
  Revision revision;      // the revision that was read or written, if done
  Duration asked{0};
  Duration answered{0};  // ignored without an answer
  Answer answer = Answer::none;
};

// Checks that the operations on each key have a sequential order in which each takes effect between
// its call and its answer. Uses the search of Wing and Gong, with memoization.
void history_linearizable(const std::vector<Operation>& history, Violations& violations);

}  // namespace shoal::sim
