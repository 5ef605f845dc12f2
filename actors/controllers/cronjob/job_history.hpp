#pragma once
// Keeps the status of a CronJob up to date with its Jobs, and finds old Jobs to delete.
// Pure.

#include "actors/controllers/cronjob/cronjob.hpp"

namespace shoal::controllers {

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
