// Keeps the progress of a run and the reason for its end.

#include "tools/chaos/runner/run_control.hpp"

#include <fmt/format.h>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t progress_lines_max = 200;
constexpr size_t run_id_length = 5;

}  // namespace

RunControl::RunControl()
    : id_(Random(Seed::from_kernel()).suffix(run_id_length)),
      origin_(runner_now()),
      started_(system_clock().wall()) {}

Duration RunControl::now() const {
  return runner_now() - origin_;
}

void RunControl::halt(RunEnd end, const std::string& reason) {
  {
    const Lock lock(mutex_);
    if (ending_.end != RunEnd::completed) return;
    ending_ = {.end = end, .reason = reason};
  }
  say("ending the run: " + reason);
  halted_.request_stop();
}

RunEnding RunControl::ending() const {
  const Lock lock(mutex_);
  return ending_;
}

void RunControl::say(const std::string& line) {
  const Lock lock(mutex_);
  if (state_.lines.size() == progress_lines_max) state_.lines.erase(state_.lines.begin());
  state_.lines.push_back(fmt::format("{:>7}  {}", tenths_text(now()), line));
  ++state_.lines_total;
}

void RunControl::enter(RunPhase phase) {
  const Lock lock(mutex_);
  if (phase == RunPhase::injecting && !first_step_) first_step_ = now();
  if (first_step_ && state_.phase < RunPhase::cleaning_up) state_.elapsed = now() - *first_step_;
  state_.phase = phase;
}

void RunControl::change(const std::function<void(RunState&)>& edit) {
  const Lock lock(mutex_);
  edit(state_);
}

RunState RunControl::state() const {
  const Lock lock(mutex_);
  RunState state = state_;
  if (first_step_ && state.phase < RunPhase::cleaning_up) state.elapsed = now() - *first_step_;
  return state;
}

}  // namespace shoal::chaos
