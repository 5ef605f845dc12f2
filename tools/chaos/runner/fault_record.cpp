// Translates the times of a Fault's status from the node's clock to the run's.

#include "tools/chaos/runner/fault_record.hpp"

#include <algorithm>

#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

Duration since_epoch(api::MicroTime time) {
  return std::chrono::microseconds(time.unix_us());
}

// `counter` has the microseconds that have passed since the fault began.
Moment after_begin(const FaultRecord& record, const std::string& counter) {
  const auto found = record.counters.find(counter);
  if (!record.began || found == record.counters.end()) return std::nullopt;
  return *record.began + std::chrono::microseconds(found->second);
}

std::string recorded_target(const live::FaultSpec& spec) {
  if (spec.pod) return spec.pod->namespace_ + "/" + spec.pod->name;
  return spec.actor.empty() ? spec.process : spec.actor;
}

}  // namespace

FaultRecord new_fault_record(const std::string& name, const FaultTarget& target, Duration now) {
  const live::FaultSpec& spec = target.spec;
  const bool passes_packets = spec.direction != "Both" || spec.percent.value_or(100) < 100;
  return {.name = name,
          .type = spec.type,
          .node = spec.node,
          .target = recorded_target(spec),
          .container = spec.container,
          .actor_type = target.actor_type,
          .peers = spec.peers,
          .partial = spec.type == "CutLink" && passes_packets,
          .description = describe_fault(spec),
          .requested = now,
          .duration = Duration(spec.duration.ns())};
}

Duration armed_time(const FaultRecord& record, const live::FaultStatus& status, Duration answered,
                    WallTime run_started) {
  const Duration by_wall_clocks = since_epoch(status.armedAt) - run_started.time_since_epoch();
  return std::clamp(by_wall_clocks, record.requested, std::max(record.requested, answered));
}

void update_fault_record(FaultRecord& record, const live::FaultStatus& status, Duration armed,
                         Duration asked) {
  // Only differences between times of the node are used, so its clock may be off.
  const auto in_run = [&](api::MicroTime time) -> Moment {
    if (time.is_zero()) return std::nullopt;
    return armed + std::max(since_epoch(time) - since_epoch(status.armedAt), Duration{0});
  };
  record.began = in_run(status.triggeredAt);
  record.ended = in_run(status.endedAt);
  const Moment due = in_run(status.endsAt);
  if (due && record.ended) record.overrun = std::max(*record.ended - *due, Duration{0});
  if (!live::is_over(status)) record.seen_active = asked;

  if (status.phase == live::fault_failed) record.refusal = status.message;
  record.ended_by = status.endedBy;
  record.had_effect = status.effective;
  record.evidence = status.evidence.summary;
  for (const auto& counter : status.evidence.counters)
    record.counters[counter.name] = counter.value;

  record.detected = after_begin(record, "detectMicros");
  record.restarted = after_begin(record, "restartMicros");
  record.useful = after_begin(record, "workMicros");
  // The node stops looking for a restart when the fault ends.
  if (happens_once(record.type) && record.began && !record.restarted)
    record.seen_down = record.ended.value_or(asked);
}

std::string fault_result_text(const FaultRecord& record) {
  if (!record.refusal.empty()) return "failed: " + record.refusal;
  if (record.had_effect) return record.evidence;
  return "had no effect" + (record.evidence.empty() ? "" : ": " + record.evidence);
}

}  // namespace shoal::chaos
