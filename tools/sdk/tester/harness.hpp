#pragma once
// Harness holds what all runs of one test share: the scenario, the program's process, and the
// record of its calls. Not thread safe.

#include <algorithm>
#include <deque>
#include <functional>
#include <set>
#include <unordered_map>

#include "schema/kinds/external/controller.hpp"
#include "storage/objects/plan.hpp"
#include "tools/sdk/scenario/scenario.hpp"
#include "tools/sdk/tester/fake_system.hpp"

namespace shoal::tester {

// One process has given two different decisions for the same input.
struct Contradiction {
  size_t first = 0;  // the position of the earlier call in Harness::calls
  Call second;
};

struct Harness {
  Launch launch;
  scenario::Scenario scenario;
  uint64_t seed = 1;

  // prepare() sets these three. `manifests` installs the program, and lacks the Controller, whose
  // spec is `spec`.
  external::Description description = {};
  std::vector<json::Value> manifests = {};
  external::ControllerSpec spec = {};

  // The process that answers the reconciles of all runs. Null after it has failed, until revive().
  std::unique_ptr<Session> session = {};
  // The calls that `session` has answered, in their order. Each input occurs once, and the number
  // is limited. A new session begins with an empty record.
  std::vector<Call> calls = {};
  // The positions in `calls`, by the hash of the input.
  std::unordered_map<size_t, size_t> call_by_input = {};
  // The first contradiction of `session`, if there was one.
  std::optional<Contradiction> contradiction = {};
  // Processes that have not been called yet. They are started ahead, because a start takes time.
  std::deque<std::unique_ptr<Session>> spares = {};

  // Null if the scenario lacks the section `outside`.
  std::unique_ptr<FakeSystem> fake = {};
  // The process that runs the real actors. Null until an actor starts, and after a kill.
  std::unique_ptr<Session> actor_session = {};
  // Whether a run takes over `actor_session` from the one before. See Baseline::judge().
  bool reuses_actor_session = true;
  // Whether the program calls the fake when it starts. A spare would then disturb a run.
  bool calls_fake_at_start = false;

  // The process for conversions, defaults and validation. Null if the program offers none of them.
  std::unique_ptr<Session> review_session = {};
  // The first failure of `review_session`. It explains whatever else has gone wrong, and all later
  // reviews fail.
  std::optional<Finding> review_failure = {};

  // Remarks for the report that are not findings.
  std::set<std::string> notes = {};
  // Whether a check was left out for lack of time. The test then cannot pass.
  bool cut_short = false;
  // Whether the property `changes` has updated a spec, and whether it could compare the result of
  // such an update. The first without the second makes the test incomplete.
  bool changed_spec = false;
  bool compared_change = false;

  // Deletes the primary objects in the middle of the current run. Valid only during a run.
  std::function<void(objects::Propagation)> delete_early = {};

  // Starts the program, and derives the manifests from its description. Call it first.
  std::optional<Finding> prepare();
  // Replaces `session` if it has failed.
  Status revive();
  // Returns a process that has not been called yet.
  Result<std::unique_ptr<Session>> fresh_session();
  void start_spares();
  // Asks `review_session`, which must exist. An error also sets `review_failure`.
  Result<external::Reviewed> review(const external::Review& request);
  // Adds a call of `session` to `calls`, or compares it with the earlier one of the same input.
  void record(Call call);

  const std::string& primary_kind() const { return description.primary.kind; }
  bool skips(std::string_view property) const {
    return std::ranges::count(scenario.skip, property) > 0;
  }
  // The real time until the test must end. It may be negative.
  Duration time_left() const { return launch.deadline - system_clock().mono(); }
  // Returns the objects that are given, followed by those that the steps apply.
  std::vector<scenario::Object> applied_objects(std::span<const scenario::Step> steps) const;
  // Returns the openAPIV3Schema of the object's kind, or null for a built-in kind.
  json::Value schema_of(const scenario::Object& object) const;
};

}  // namespace shoal::tester
