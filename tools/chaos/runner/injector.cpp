#include "tools/chaos/runner/injector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/runner/fault_api.hpp"
#include "tools/chaos/runner/fault_record.hpp"
#include "tools/chaos/runner/graceful_faults.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/machines/local/power.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration fault_poll_gap = 100ms;
constexpr Duration create_patience = 10s;
constexpr Duration overdue_patience = 45s;  // after the deadline of a fault
constexpr Duration halted_patience = 15s;   // after the run was halted
constexpr Duration power_on_slack = 1s;

bool may_silence(const live::FaultSpec& spec) {
  const live::FaultFamily family = find_step_type(spec.type)->family;
  return family == live::FaultFamily::actor || family == live::FaultFamily::process;
}

}  // namespace

Injector::Injector(Connections& connections, RunControl& control, std::string local_cluster)
    : connections_(connections), control_(control), local_cluster_(std::move(local_cluster)) {}

Status Injector::inject(const std::vector<FaultTarget>& targets) {
  {
    const Lock lock(mutex_);
    newest_targets_ = targets;
  }
  for (const auto& target : targets)
    if (may_silence(target.spec))
      silent_until_ = std::max(silent_until(),
                               control_.now() + target.after + Duration(target.spec.duration.ns()));
  std::vector<Status> results(targets.size());
  {
    std::vector<std::jthread> threads;
    for (size_t i = 0; i < targets.size(); ++i)
      threads.emplace_back([&, i] { results[i] = inject_one(targets[i]); });
  }
  silent_until_ = std::min(silent_until(), control_.now());
  const auto refused = std::ranges::find_if_not(results, &Status::ok);
  return refused == results.end() ? Status() : *refused;
}

std::vector<FaultRecord> Injector::records() const {
  const Lock lock(mutex_);
  std::vector<FaultRecord> all;
  for (const auto& [number, record] : records_) all.push_back(record);
  return all;
}

bool Injector::has_hit(const std::string& node) const {
  const Lock lock(mutex_);
  return std::ranges::any_of(newest_targets_,
                             [&](const FaultTarget& target) { return target.spec.node == node; });
}

void Injector::publish(const Injection& injection) {
  const Lock lock(mutex_);
  records_[injection.number] = injection.record;
  const size_t faults = records_.size();
  control_.change([&](RunState& state) { state.faults = faults; });
}

Status Injector::inject_one(const FaultTarget& target) {
  if (!sleep_unless_stopped(target.after, control_.halted())) return {};
  Injection injection{++numbers_};
  FaultRecord& record = injection.record;
  record = new_fault_record(fmt::format("chaos-{}-{}", control_.id(), injection.number), target,
                            control_.now());
  publish(injection);
  const std::string& type = target.spec.type;
  const auto announce = [&] {
    publish(injection);
    control_.say(fmt::format("#{:<3} {}", injection.number, record.description));
  };
  const Status status =
      is_fault_object(type) ? create(injection, target.spec)
      : is_graceful(type) ? inject_graceful_fault(target, connections_, control_, record, announce)
                          : power_cycle(injection);
  if (!status.ok()) {
    const Lock lock(mutex_);
    records_.erase(injection.number);
    return status;
  }
  if (is_fault_object(type)) follow(injection);
  publish(injection);
  if (record.ended || !record.refusal.empty())
    control_.say(fmt::format("#{:<3} {}", injection.number, fault_result_text(record)));
  return {};
}

// Succeeds unless it is certain that the fault does not exist.
Status Injector::create(Injection& injection, const live::FaultSpec& spec) {
  const MonoTime limit = runner_now() + create_patience;
  for (bool unanswered = false;;) {
    const Reply reply = post_fault(connections_, injection.record.name, control_.id(), spec);
    const bool refused = reply.status / 100 == 4 && reply.status != 429;
    unanswered |= reply.sent && (reply.status == 0 || reply.status == 504);
    // The name is new, so the fault was created by an attempt whose answer was lost.
    unanswered |= json::text_at(json::parse_or_null(reply.body), "reason") == "AlreadyExists";
    if (!reply.ok() && !refused && runner_now() < limit &&
        sleep_unless_stopped(fault_poll_gap, control_.halted()))
      continue;
    if (!reply.ok() && !unanswered) return refusal_of(reply);
    control_.say(fmt::format("#{:<3} {}", injection.number, injection.record.description));
    return {};
  }
}

void Injector::follow(Injection& injection) {
  const FaultRecord& record = injection.record;
  Duration limit = control_.now() + record.duration + overdue_patience;
  for (bool last = false; !last;) {
    const bool halted = control_.halted().stop_requested();
    if (halted) limit = std::min(limit, control_.now() + halted_patience);
    last = control_.now() >= limit || control_.hurried().stop_requested();
    if (poll(injection)) return;
    sleep_unless_stopped(fault_poll_gap, halted ? control_.hurried() : control_.halted());
  }
  const Duration left =
      injection.armed.value_or(record.requested) + record.duration - control_.now();
  control_.say(fmt::format(
      "#{:<3} {} has not confirmed the end of {}; {}", injection.number, record.node, record.name,
      left > 0s
          ? "it ends by itself in " + duration_text(std::chrono::ceil<std::chrono::seconds>(left))
          : "its deadline has passed"));
}

// Reads the fault, or ends it if the run is halted. Returns true if it is over.
bool Injector::poll(Injection& injection) {
  FaultRecord& record = injection.record;
  const bool halted = control_.halted().stop_requested();
  const Duration asked = control_.now();
  const auto fault = halted ? end_fault(connections_, record.node, record.name, control_.hurried())
                            : get_fault(connections_, record.node, record.name, control_.halted());
  if (fault.status().code() == Code::not_found) {
    if (injection.armed)
      record.ended = control_.now();  // a user has deleted it, or the node has lost its ledger
    else
      record.refusal = "the request did not reach the node";
    return true;
  }
  if (!fault.ok()) return false;
  const live::FaultStatus& status = fault->status;
  if (!injection.armed)
    injection.armed = armed_time(record, status, control_.now(), control_.started());
  update_fault_record(record, status, *injection.armed, asked);
  publish(injection);
  if (status.endReason == "Deleted" && !halted)
    control_.halt(RunEnd::interrupted, status.endedBy + " stopped its faults");
  return live::is_over(status);
}

Status Injector::power_cycle(Injection& injection) {
  FaultRecord& record = injection.record;
  SHOAL_ASSIGN(const local::PowerLoss loss,
               local::power_off(local_cluster_, record.node, record.duration));
  record.began = loss.at - control_.origin();
  record.had_effect = loss.processes > 0;
  record.counters["killedProcesses"] = static_cast<int64_t>(loss.processes);
  record.evidence = fmt::format("killed {} processes", loss.processes);
  if (loss.unsynced_bytes) {
    record.counters["discardedBytes"] = *loss.unsynced_bytes;
    record.evidence +=
        fmt::format(", and discarded all unsynced writes of the node's disk (at least {} KiB)",
                    *loss.unsynced_bytes / 1024);
  } else {
    record.evidence += "; unsynced writes survive, because the node has no disk of its own";
  }
  publish(injection);
  control_.say(fmt::format("#{:<3} {}", injection.number, record.description));
  const Duration due = *record.began + record.duration;
  while (local::is_powered_off(local_cluster_, record.node) &&
         control_.now() < due + power_on_slack &&
         sleep_unless_stopped(fault_poll_gap / 5, control_.halted())) {
  }
  if (control_.now() < record.requested + record.duration)
    control_.halt(RunEnd::interrupted, "`shoal chaos stop` powered on " + record.node);
  if (const Status status = local::power_on(local_cluster_, record.node); !status.ok())
    control_.halt(RunEnd::aborted, status.message());
  else
    record.ended = control_.now();
  return {};
}

}  // namespace shoal::chaos
