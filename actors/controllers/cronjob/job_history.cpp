#include "actors/controllers/cronjob/cronjob.hpp"

#include <algorithm>
#include <tuple>

#include "actors/controllers/job/job_pods.hpp"

namespace shoal::controllers {
namespace {

using Jobs = CronJobController::Jobs;
using Reports = std::vector<objects::Report>;

core::ObjectReference reference_to_job(const batch::Job& job) {
  const auto& kind = objects::View::kind_of<batch::Job>();
  core::ObjectReference reference;
  reference.kind = kind.kind;
  reference.apiVersion = kind.api_version;
  reference.namespace_ = job.metadata.namespace_;
  reference.name = job.metadata.name;
  reference.uid = job.metadata.uid;
  reference.resourceVersion = job.metadata.resourceVersion;
  return reference;
}

void follow_running(const batch::Job& job, bool is_listed, const Inputs& inputs,
                    batch::CronJobStatus& status, Reports& reports) {
  if (is_listed) return;
  if (job.metadata.annotations.contains(scheduled_annotation)) {
    status.active.push_back(reference_to_job(job));
    return;
  }
  report_once(inputs, "unexpected " + job.metadata.uid,
              {true, "UnexpectedJob",
               "Saw a job that the controller did not create or forgot: " + job.metadata.name},
              reports);
}

void follow_finished(const batch::Job& job, bool is_listed, batch::CronJobStatus& status,
                     Reports& reports) {
  const bool succeeded = true_condition(job, "Complete") != nullptr;
  if (is_listed)
    reports.push_back({false, "SawCompletedJob",
                       "Saw completed job: " + job.metadata.name +
                           ", condition: " + (succeeded ? "Complete" : "Failed")});
  if (succeeded)
    status.lastSuccessfulTime = std::max(status.lastSuccessfulTime, job.status.completionTime);
}

void add_oldest(Jobs jobs, std::optional<int32_t> kept, Jobs& out) {
  if (!kept || jobs.size() <= static_cast<size_t>(*kept)) return;
  // Jobs that never started are the newest.
  const auto age = [](const objects::Typed<batch::Job>& job) {
    return std::tuple(job->status.startTime.is_zero(), job->status.startTime, job->metadata.name);
  };
  std::ranges::sort(jobs, {}, age);
  jobs.resize(jobs.size() - static_cast<size_t>(*kept));
  out.insert(out.end(), jobs.begin(), jobs.end());
}

}  // namespace

void report_once(const Inputs& inputs, const std::string& reason, objects::Report report,
                 Reports& reports) {
  if (inputs.times->seen(reason) >= inputs.now) reports.push_back(std::move(report));
}

void follow_jobs(const Jobs& jobs, const Inputs& inputs, batch::CronJobStatus& status,
                 Reports& reports) {
  std::vector<core::ObjectReference> listed = std::move(status.active);
  status.active.clear();
  for (const auto& reference : listed) {
    const auto same = [&](const auto& job) { return job->metadata.uid == reference.uid; };
    const auto job = std::ranges::find_if(jobs, same);
    if (job == jobs.end())
      reports.push_back({false, "MissingJob", "Active job went missing: " + reference.name});
    else if (!is_finished(**job))
      status.active.push_back(reference);
  }
  for (const auto& job : jobs) {
    const auto same = [&](const auto& reference) { return reference.uid == job->metadata.uid; };
    const bool is_listed = std::ranges::any_of(listed, same);
    if (is_finished(*job))
      follow_finished(*job, is_listed, status, reports);
    else
      follow_running(*job, is_listed, inputs, status, reports);
  }
}

Jobs outdated_jobs(const batch::CronJob& cron_job, const Jobs& jobs) {
  Jobs successful, failed, outdated;
  for (const auto& job : jobs) {
    if (!job->metadata.deletionTimestamp.is_zero()) continue;
    if (true_condition(*job, "Complete"))
      successful.push_back(job);
    else if (true_condition(*job, "Failed"))
      failed.push_back(job);
  }
  add_oldest(std::move(successful), cron_job.spec.successfulJobsHistoryLimit, outdated);
  add_oldest(std::move(failed), cron_job.spec.failedJobsHistoryLimit, outdated);
  return outdated;
}

}  // namespace shoal::controllers
