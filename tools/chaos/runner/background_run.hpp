#pragma once
// BackgroundRun carries out a chaos run on threads of its own, while the caller shows its progress.
// Thread safe.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tools/chaos/runner/request.hpp"
#include "tools/chaos/verdict/report.hpp"

namespace shoal::chaos {

// A run alternates between injecting and recovering. Otherwise its phase only advances.
enum class RunPhase { preparing, injecting, recovering, cleaning_up, finished };
std::string_view name_of(RunPhase phase);  // "preparing", ..., "cleaning up", "finished"

// A snapshot of the progress of a run.
struct RunState {
  RunPhase phase = RunPhase::preparing;
  Duration elapsed{};              // since the first step; it stops when the cleanup begins
  Duration length{};               // the planned length; 0 until the plan is fitted to the cluster
  std::vector<std::string> lines;  // the newest lines of progress, at most 200, oldest first
  uint64_t lines_total = 0;        // the number of all lines, including those that were dropped
  std::string leader;              // the node that leads the cluster; empty if that is unknown
  uint64_t faults = 0;             // the number of faults that have a record
  uint64_t requests = 0;           // how many requests the workload has made
  uint64_t failed_requests = 0;    // how many of them have failed
  uint64_t violations = 0;         // how many properties are violated in `report`
  // The report document as JSON. Empty until the workload runs; then renewed every few seconds.
  std::string report;
  // Set when the phase is finished and the run could not begin. There is no report then. The code
  // is `unavailable` if the cluster or an interrupt was the cause, and not the request.
  Status failure;
};

// Receives the final record and its judgement, on a thread of the run, before the workload is
// removed. It is not called if the run could not begin.
using OnJudged = std::function<void(const Run& run, const Report& report)>;

class BackgroundRun {
 public:
  // Returns at once. An error means that the request itself is wrong, such as an unknown preset.
  static Result<std::unique_ptr<BackgroundRun>> start(RunRequest request, OnJudged on_judged);
  // Interrupts the run and waits until it has ended its faults and removed its workload.
  virtual ~BackgroundRun() = default;

  virtual RunState state() const = 0;
  // The run ends its faults and finishes with a partial report. Does not wait.
  virtual void interrupt(const std::string& reason = "the user stopped it") = 0;
  // After interrupt(): ask each node only once to end its faults, and do not wait for the cleanup.
  virtual void hurry() = 0;
};

}  // namespace shoal::chaos
