#pragma once
// Harness holds what all runs of one test share: the scenario, the program's process, and the
// record of its calls. Not thread safe.

#include <deque>
#include <functional>
#include <set>
#include <unordered_map>

#include "schema/kinds/external/controller.hpp"
#include "storage/objects/plan.hpp"
#include "tools/sdk/scenario/scenario.hpp"
#include "tools/sdk/tester/fake_system.hpp"

namespace shoal::tester {

struct Harness {
  Launch launch;
  scenario::Scenario scenario;
  uint64_t seed = 1;
  MonoTime deadline{};  // real time

  external::Description description = {};
  std::vector<json::Value> manifests = {};  // without the Controller
  external::ControllerSpec spec = {};

  std::unique_ptr<Session> session = {};  // answers the calls of all runs; null after a failure
  // The calls of `session` that had different inputs, in order, and up to a limit.
  std::vector<Call> calls = {};
  std::unordered_map<size_t, size_t> call_by_input = {};  // by a hash
  // The first call that had the input of calls[first], but another decision.
  std::optional<std::pair<size_t, Call>> contradiction = {};
  std::deque<std::unique_ptr<Session>> spares = {};  // started early, since that takes time

  std::unique_ptr<FakeSystem> fake = {};        // null without the section `outside`
  std::unique_ptr<Session> actor_session = {};  // runs the real actors; null until one starts
  bool reuses_actor_session = true;             // in the next run
  bool calls_fake_at_start = false;             // then a spare would disturb a run

  std::unique_ptr<Session> review_session = {};  // null if the API does not ask the program
  std::optional<Finding> review_failure = {};    // it explains whatever else has gone wrong

  std::set<std::string> notes = {};
  bool cut_short = false;  // a check was left out for lack of time
  // Whether `changes` has updated a spec, and whether it could compare the result of one.
  bool changed_spec = false, compared_change = false;

  // Set by the current run.
  std::function<void(objects::Propagation)> delete_early = {};

  // Starts the program, and derives the manifests from its description.
  std::optional<Finding> prepare();
  // Replaces a session that has failed.
  Status revive();
  // Returns a process that has not been called yet.
  Result<std::unique_ptr<Session>> fresh_session();
  // The error is that of the session, which also sets review_failure.
  Result<external::Reviewed> review(const external::Review& request);
  void start_spares();
  void record(Call call);
  Duration time_left() const { return deadline - system_clock().mono(); }
};

}  // namespace shoal::tester
