#pragma once
// What a decision knows about a run of shoal-ceph, and how it asks for another one. Pure.

#include "node/replicated/messages/ceph.capnp.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::replicated {

struct NoResult {};  // of a step that only changes something

// The request determines the alternative; see CephRequest.
using CephResult = std::variant<NoResult, DaemonState, MonitorFacts, MonitorDisk, DiskFacts,
                                PoolReport, VolumeKey>;

enum class StepState : uint8_t {
  ready,        // no step runs, and the next one may start
  running,      // the program has not ended
  backing_off,  // the last step has just failed; the Sync runs again when the pause has ended
};

// The state of a place in which one step runs at a time.
struct StepStatus {
  StepState state = StepState::ready;
  // Set for exactly one decision after the step has ended. The error is not_found if this node
  // cannot run Ceph at all.
  std::optional<Result<CephResult>> result = {};

  bool has_failed() const { return result && !result->ok(); }
  bool has_succeeded() const { return result && result->ok(); }
  // Returns null unless the step has just succeeded with a result of this type.
  template <class T>
  const T* returned() const {
    return has_succeeded() ? std::get_if<T>(&**result) : nullptr;
  }
};

struct PlannedStep {
  CephRequest request;
  std::string reason;  // for `shoal trace`, so it must not contain the text of an error
};

// Returns the first argument of shoal-ceph, such as erase_disk.
std::string step_name(const CephRequest& request);
// Returns its standard input. `access` is needed for the steps that use the pool.
std::string step_input(const CephRequest& request, const std::optional<CephAccess>& access);
// Decodes its whole output, which is empty if the program was killed.
Result<CephResult> step_result(const CephRequest& request, const std::string& text);

}  // namespace shoal::replicated
