#include "actors/controllers/cronjob/cronjob.hpp"

#include <algorithm>

#include "actors/controllers/cronjob/cron_times.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/seconds.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using objects::Plan;
using objects::Report;

constexpr std::string_view create_why = "create job ";

// One reconcile of a CronJob.
struct CronStep {
  const batch::CronJob& cron_job;
  const CronJobController::Jobs& jobs;
  const Inputs& inputs;
  batch::CronJobStatus status = cron_job.status;
  std::vector<objects::Operation> operations;
  std::string why = "update the status";
  std::vector<Report> reports;  // Events about changes that this reconcile makes
  std::vector<Report> notes;    // all other Events
  std::optional<Duration> requeue_after;

  void note_once(const std::string& about, Report report) {
    report_once(inputs, about, std::move(report), notes);
  }
};

Report deleted(const batch::Job& job) {
  return {false, "SuccessfulDelete", "Deleted job " + job.metadata.name};
}

void replace_job(const batch::Job& job, CronStep& step) {
  step.operations.push_back(objects::remove_of(job));
  step.reports.push_back(deleted(job));
  std::erase_if(step.status.active,
                [&](const auto& reference) { return reference.uid == job.metadata.uid; });
}

// Returns the time after which runs have to take place.
WallTime begin_of_runs(const CronStep& step) {
  const auto& spec = step.cron_job.spec;
  const api::Time created = step.cron_job.metadata.creationTimestamp;
  const api::Time scheduled = step.cron_job.status.lastScheduleTime;
  FactTimes& times = *step.inputs.times;
  // A new schedule does not apply to the past.
  const WallTime changed =
      times.began("schedule " + spec.schedule + " " + spec.timeZone.value_or(""), wall_of(created));
  WallTime last = wall_of(scheduled.is_zero() ? created : scheduled);
  if (last > step.inputs.now + clock_error_max) last = times.seen("the clock was wrong");
  WallTime begin = std::max(last, changed);
  if (spec.startingDeadlineSeconds)
    begin = std::max(begin, step.inputs.now - bounded_seconds(*spec.startingDeadlineSeconds));
  return begin;
}

void warn_of_missed_runs(const CronTimes& times, WallTime begin, CronStep& step) {
  const auto first = times.next(begin);
  const auto second = first ? times.next(*first) : std::nullopt;
  if (!second || (step.inputs.now - *first) / (*second - *first) < missed_runs_max) return;
  step.note_once("missed since " + times.text(begin),
                 {true, "TooManyMissedTimes",
                  "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or "
                  "check clock skew"});
}

batch::Job new_job(const CronStep& step, const CronTimes& times, WallTime run, std::string name) {
  const auto& from = step.cron_job.spec.jobTemplate;
  const auto& metadata = step.cron_job.metadata;
  batch::Job job;
  job.metadata.namespace_ = metadata.namespace_;
  job.metadata.name = std::move(name);
  job.metadata.labels = from.metadata.labels;
  job.metadata.annotations = from.metadata.annotations;
  job.metadata.annotations[std::string(scheduled_annotation)] = times.text(run);
  job.metadata.ownerReferences.push_back(
      controller_reference(objects::View::kind_of<batch::CronJob>(), metadata));
  job.spec = from.spec;
  return job;
}

// Starts the run unless the policy or an existing Job prevents it.
void start(const CronTimes& times, WallTime run, CronStep& step) {
  const auto& spec = step.cron_job.spec;
  const api::Time run_time = api::Time::from_unix_ns(to_unix_ns(run));
  const std::string name =
      step.cron_job.metadata.name + "-" + std::to_string(run_time.unix_s() / 60);
  const bool exists =
      std::ranges::any_of(step.jobs, [&](const auto& job) { return job->metadata.name == name; });
  if (exists) return;
  for (const auto& refused : step.inputs.last.reasons) {
    if (refused.why != std::string(create_why) + name) continue;
    if (refused.status.code() == Code::conflict) continue;
    step.notes.push_back({true, "FailedCreate", "Error creating job: " + refused.status.message()});
    // The name belongs to another Job, so that this run cannot take place.
    if (refused.status.code() != Code::already_exists) continue;
    step.status.lastScheduleTime = run_time;
    return;
  }
  if (!step.status.active.empty() && spec.concurrencyPolicy == "Forbid")
    return step.note_once("forbidden " + name,
                          {false, "JobAlreadyActive",
                           "Not starting job because prior execution is running and concurrency "
                           "policy is Forbid"});
  if (spec.concurrencyPolicy == "Replace") {
    const auto active = step.status.active;
    for (const auto& job : step.jobs)
      if (std::ranges::find(active, job->metadata.uid, &core::ObjectReference::uid) != active.end())
        replace_job(*job, step);
  }
  step.operations.push_back(objects::create_of(new_job(step, times, run, name)));
  step.reports.push_back({false, "SuccessfulCreate", "Created job " + name});
  step.why = std::string(create_why) + name;
  step.status.lastScheduleTime = run_time;
}

void follow_schedule(WallTime begin, CronStep& step) {
  const auto& spec = step.cron_job.spec;
  const auto times = CronTimes::of(spec.schedule, spec.timeZone.value_or(""));
  if (!times.ok()) {
    const bool zone = times.status().code() == Code::not_found;
    const std::string text = "\"" + (zone ? *spec.timeZone : spec.schedule) + "\"";
    return step.note_once(
        "invalid " + text,
        {true, zone ? "UnknownTimeZone" : "UnparseableSchedule",
         (zone ? "invalid timeZone: " + text + ": " : "unparseable schedule: " + text + " : ") +
             times.status().message()});
  }
  const WallTime now = step.inputs.now;
  if (const auto run = times->latest(begin, now)) {
    warn_of_missed_runs(*times, begin, step);
    start(*times, *run, step);
  }
  const auto next = times->next(std::max(begin, now));
  if (!next)
    return step.note_once("never " + spec.schedule,
                          {true, "InvalidSchedule",
                           "invalid schedule: " + spec.schedule +
                               " : time difference between two schedules is less than 1 second"});
  step.requeue_after = std::min<Duration>(*next - now, check_clock_every);
}

}  // namespace

CronJobController::Observed CronJobController::observe(const objects::View& view,
                                                       const ObjectName& object) {
  Observed observed;
  observed.cron_job = view.get<batch::CronJob>(object.namespace_, object.name);
  if (!observed.cron_job) return observed;
  const Uid& uid = observed.cron_job->metadata.uid;
  for (auto& job : view.owned_by<batch::Job>(observed.cron_job->metadata))
    if (controlled_by(job->metadata, uid)) observed.jobs.push_back(std::move(job));
  return observed;
}

Plan CronJobController::reconcile(const Observed& observed, const Inputs& inputs) {
  Plan plan;
  if (!observed.cron_job) return plan;
  const batch::CronJob& cron_job = *observed.cron_job;
  CronStep step{.cron_job = cron_job, .jobs = observed.jobs, .inputs = inputs};
  follow_jobs(observed.jobs, inputs, step.status, step.reports);
  if (!is_terminating(cron_job.metadata)) {
    for (const auto& job : outdated_jobs(cron_job, observed.jobs)) {
      plan.units.push_back(
          objects::unit_of(objects::remove_of(*job), "delete old job " + job->metadata.name));
      plan.units.back().reports.push_back(deleted(*job));
    }
    // Runs that a suspended CronJob misses may take place later, so their start is always computed.
    const WallTime begin = begin_of_runs(step);
    if (!cron_job.spec.suspend.value_or(false)) follow_schedule(begin, step);
  }
  plan.reports = std::move(step.notes);
  plan.requeue_after = step.requeue_after;
  if (step.operations.empty() && step.status == cron_job.status) {
    std::ranges::move(step.reports, std::back_inserter(plan.reports));
    return plan;
  }
  batch::CronJob next = cron_job;
  next.status = std::move(step.status);
  objects::Unit unit = objects::unit_of(objects::update_status_of(std::move(next)), step.why);
  std::ranges::move(step.operations, std::back_inserter(unit.operations));
  unit.reports = std::move(step.reports);
  plan.units.push_back(std::move(unit));
  return plan;
}

std::vector<Watch> CronJobController::watches() {
  return {watch<batch::Job>()};
}

}  // namespace shoal::controllers
