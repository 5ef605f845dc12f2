#pragma once
// CronJobController creates Jobs on a schedule, and deletes old ones. The name of a Job contains
// the time for which it was scheduled, and this time is written to the status in the transaction
// that creates the Job. So there is one Job for each run. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// Maximum delay before the next reconcile, because the clock may have been changed.
inline constexpr Duration check_clock_every = std::chrono::minutes(5);
// A last run that is further in the future was written when the clock was wrong.
inline constexpr Duration clock_error_max = std::chrono::minutes(5);
inline constexpr int64_t missed_runs_max = 100;  // more cause a warning

struct CronJobController {
  static constexpr std::string_view name = "cronjob";
  using Primary = batch::CronJob;
  using Jobs = std::vector<objects::Typed<batch::Job>>;
  struct Observed {
    objects::Typed<batch::CronJob> cron_job;
    Jobs jobs;  // those that it controls
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// job_history.cpp: keeps the status of a CronJob up to date with its Jobs, and finds old Jobs to
// delete.

inline constexpr std::string_view scheduled_annotation =
    "batch.kubernetes.io/cronjob-scheduled-timestamp";

// Adds a report unless an earlier reconcile made it for the same reason.
void report_once(const Inputs& inputs, const std::string& reason, objects::Report report,
                 std::vector<objects::Report>& reports);

// Updates the lists of active Jobs and the time of the last success.
void follow_jobs(const CronJobController::Jobs& jobs, const Inputs& inputs,
                 batch::CronJobStatus& status, std::vector<objects::Report>& reports);

// Returns the oldest finished Jobs that exceed the history limits.
CronJobController::Jobs outdated_jobs(const batch::CronJob& cron_job,
                                      const CronJobController::Jobs& jobs);

}  // namespace shoal::controllers
