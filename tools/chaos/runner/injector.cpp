// Injects each fault on a thread of its own, and polls its node until the fault is over.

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
constexpr Duration power_poll_gap = 20ms;
constexpr Duration power_on_slack = 1s;  // after this, the runner powers on an overdue node itself

// Whether the fault can keep the API of its node from answering.
bool may_silence(const live::FaultSpec& spec) {
  const live::FaultFamily family = find_step_type(spec.type)->family;
  return family == live::FaultFamily::actor || family == live::FaultFamily::process;
}

// Whether the fault may exist although this reply to its creation is an error.
bool may_have_created(const Reply& reply) {
  if (reply.sent && (reply.status == 0 || reply.status == 504)) return true;
  // The name is new, so the fault was created by an attempt whose answer was lost.
  return json::text_at(json::parse_or_null(reply.body), "reason") == "AlreadyExists";
}

void record_power_loss(const local::PowerLoss& loss, FaultRecord& record) {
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
}

}  // namespace

Injector::Injector(Connections& connections, RunControl& control, std::string local_cluster)
    : connections_(connections), control_(control), local_cluster_(std::move(local_cluster)) {}

Status Injector::inject(const std::vector<FaultTarget>& targets) {
  {
    const Lock lock(mutex_);
    newest_targets_ = targets;
  }
  for (const auto& target : targets) {
    const Duration ends = control_.now() + target.after + Duration(target.spec.duration.ns());
    if (may_silence(target.spec)) silent_until_ = std::max(silent_until(), ends);
  }

  std::vector<Status> results(targets.size());
  std::vector<std::jthread> threads;
  for (size_t i = 0; i < targets.size(); ++i)
    threads.emplace_back([&, i] { results[i] = inject_one(targets[i]); });
  for (std::jthread& thread : threads) thread.join();

  // The faults may have ended earlier than planned.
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

void Injector::say(const Injection& injection, const std::string& text) {
  control_.say(fmt::format("#{:<3} {}", injection.number, text));
}

Status Injector::inject_one(const FaultTarget& target) {
  if (!sleep_unless_stopped(target.after, control_.halted())) return {};

  Injection injection{.number = ++last_number_};
  const std::string name = fmt::format("chaos-{}-{}", control_.id(), injection.number);
  injection.record = new_fault_record(name, target, control_.now());
  publish(injection);

  const Status status = carry_out(injection, target);
  if (!status.ok()) {
    const Lock lock(mutex_);
    records_.erase(injection.number);
    return status;
  }

  publish(injection);
  const FaultRecord& record = injection.record;
  if (record.ended || !record.refusal.empty()) say(injection, fault_result_text(record));
  return {};
}

// Blocks until the fault is over. An error means that it has never begun.
Status Injector::carry_out(Injection& injection, const FaultTarget& target) {
  if (target.spec.type == power_off_type) return power_cycle(injection);
  if (is_graceful(target.spec.type)) {
    const auto announce = [&] {
      publish(injection);
      say(injection, injection.record.description);
    };
    return inject_graceful_fault(target, connections_, control_, injection.record, announce);
  }

  SHOAL_TRY(create(injection, target.spec));
  say(injection, injection.record.description);
  follow(injection);
  return {};
}

// Creates the Fault object. Succeeds unless it is certain that the fault does not exist.
Status Injector::create(Injection& injection, const live::FaultSpec& spec) {
  const MonoTime limit = runner_now() + create_patience;
  bool may_exist = false;
  Reply reply;
  do {
    reply = post_fault(connections_, injection.record.name, control_.id(), spec);
    if (reply.ok()) return {};
    if (may_have_created(reply)) may_exist = true;

    const bool refused = reply.status / 100 == 4 && reply.status != 429;
    if (refused || runner_now() >= limit) break;
  } while (sleep_unless_stopped(fault_poll_gap, control_.halted()));
  return may_exist ? Status() : refusal_of(reply);
}

// Polls the Fault object until it is over, or its node has been silent for too long.
void Injector::follow(Injection& injection) {
  const FaultRecord& record = injection.record;
  Duration limit = control_.now() + record.duration + overdue_patience;
  bool is_last_attempt = false;
  while (!is_last_attempt) {
    const bool halted = control_.halted().stop_requested();
    if (halted) limit = std::min(limit, control_.now() + halted_patience);
    is_last_attempt = control_.now() >= limit || control_.hurried().stop_requested();

    const bool over = poll(injection);
    if (over) return;
    sleep_unless_stopped(fault_poll_gap, halted ? control_.hurried() : control_.halted());
  }

  const Duration due = injection.armed.value_or(record.requested) + record.duration;
  const Duration left = std::chrono::ceil<std::chrono::seconds>(due - control_.now());
  const std::string outlook =
      left > 0s ? "it ends by itself in " + duration_text(left) : "its deadline has passed";
  say(injection,
      fmt::format("{} has not confirmed the end of {}; {}", record.node, record.name, outlook));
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
  record_power_loss(loss, record);
  publish(injection);
  say(injection, record.description);

  const Duration limit = *record.began + record.duration + power_on_slack;
  while (local::is_powered_off(local_cluster_, record.node) && control_.now() < limit) {
    if (!sleep_unless_stopped(power_poll_gap, control_.halted())) break;
  }
  // If the run was halted before, it keeps its first reason.
  const bool ended_early = control_.now() < record.requested + record.duration;
  if (ended_early)
    control_.halt(RunEnd::interrupted, "`shoal chaos stop` powered on " + record.node);

  const Status powered_on = local::power_on(local_cluster_, record.node);
  if (powered_on.ok())
    record.ended = control_.now();
  else
    control_.halt(RunEnd::aborted, powered_on.message());
  return {};
}

}  // namespace shoal::chaos
