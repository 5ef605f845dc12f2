#include "schema/kinds/batch/job_status.hpp"

#include <algorithm>
#include <set>

#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/common/paths.hpp"

namespace shoal {
namespace {

bool job_is(const batch::Job& job, std::string_view type, std::string_view status = "True") {
  return std::ranges::any_of(job.status.conditions, [&](const auto& condition) {
    return condition.type == type && condition.status == status;
  });
}

std::string shown_time(const api::Time& time) {
  return time.is_zero() ? "null" : schema::quoted(time.to_string());
}

// A pod is counted only once.
void validate_uncounted(const batch::UncountedTerminatedPods& pods, FieldErrors& errors) {
  std::set<std::string_view> seen;
  for (const auto& [uids, list] :
       {std::pair(&pods.succeeded, "succeeded"), {&pods.failed, "failed"}})
    for (size_t i = 0; i < uids->size(); ++i) {
      const std::string &uid = (*uids)[i],
                        path = item_path("status.uncountedTerminatedPods", list, i);
      if (uid.empty())
        add_invalid(errors, path, uid, {"must not be empty"});
      else if (!seen.insert(uid).second)
        errors.push_back(schema::duplicate(path, schema::quoted(uid)));
    }
}

void validate_index_lists(const batch::Job& job, FieldErrors& errors) {
  if (!job.spec.completions) return;
  const auto read = [&](const std::string& text, const std::string& field, bool checked) {
    auto spans = parse_index_spans(text, *job.spec.completions);
    if (spans.ok()) return *std::move(spans);
    if (checked)
      add_invalid(errors, "status." + field, text,
                  {"error parsing " + field + ": " + spans.status().message()});
    return std::vector<IndexSpan>();
  };
  const std::string failed = job.status.failedIndexes.value_or("");
  const auto completed = read(job.status.completedIndexes, "completedIndexes", true);
  for (const IndexSpan& span :
       read(failed, "failedIndexes", job.spec.backoffLimitPerIndex.has_value())) {
    const auto other = std::ranges::lower_bound(completed, span.first, {}, &IndexSpan::last);
    if (other != completed.end() && other->first <= span.last)
      return add_invalid(errors, "status.failedIndexes", failed,
                         {"failedIndexes and completedIndexes overlap at index: " +
                          std::to_string(std::max(span.first, other->first))});
  }
}

FieldErrors job_status_errors(const batch::Job& job) {
  FieldErrors errors;
  const auto& status = job.status;
  const auto refuse_if = [&](bool wrong, const char* field, const std::string& shown,
                             const char* why) {
    if (wrong) errors.push_back(schema::invalid(join_path("status", field), shown, why));
  };
  if (status.uncountedTerminatedPods) validate_uncounted(*status.uncountedTerminatedPods, errors);
  const bool complete = job_is(job, "Complete"), failed = job_is(job, "Failed");
  const bool failing = job_is(job, "FailureTarget"), succeeding = job_is(job, "SuccessCriteriaMet");
  const bool finished = complete || failed, ended = !status.completionTime.is_zero();
  const std::string end = shown_time(status.completionTime);
  refuse_if(complete && failed, "conditions", "",
            "cannot set Complete=True and Failed=true conditions");
  refuse_if(complete && failing, "conditions", "",
            "cannot set Complete=True and FailureTarget=true conditions");
  refuse_if(ended && !complete, "completionTime", end,
            "cannot set completionTime when there is no Complete=True condition");
  if (complete && !ended)
    errors.push_back(
        schema::required("status.completionTime", "completionTime is required for Complete jobs"));
  refuse_if(ended && status.completionTime < status.startTime, "completionTime", end,
            "must be equal to or after `startTime`");
  refuse_if(failed && !failing, "conditions", "",
            "cannot set Failed=True condition without the FailureTarget=true condition");
  refuse_if(complete && !succeeding, "conditions", "",
            "cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
  refuse_if(finished && status.active > 0, "active", std::to_string(status.active),
            "active>0 is invalid for finished job");
  const bool never_starts = job.spec.suspend == true && job.spec.completions == 0;
  if (finished && status.startTime.is_zero() && !never_starts)
    errors.push_back(
        schema::required("status.startTime", "startTime is required for finished job"));
  if (const auto& pods = status.uncountedTerminatedPods)
    refuse_if(finished && !(pods->failed.empty() && pods->succeeded.empty()),
              "uncountedTerminatedPods", as_json(*pods), "must be empty for finished job");
  validate_index_lists(job, errors);
  refuse_if(!status.completedIndexes.empty() && job.spec.completionMode != "Indexed",
            "completedIndexes", schema::quoted(status.completedIndexes),
            "cannot set non-empty completedIndexes when non-indexed completion mode");
  refuse_if(status.failedIndexes && !job.spec.backoffLimitPerIndex, "failedIndexes",
            schema::quoted(status.failedIndexes.value_or("")),
            "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
  const int32_t terminating = status.terminating.value_or(0), ready = status.ready.value_or(0);
  refuse_if(finished && terminating > 0, "terminating", std::to_string(terminating),
            "terminating>0 is invalid for finished job");
  refuse_if(status.ready && ready > status.active, "ready", std::to_string(ready),
            "cannot set more ready pods than active");
  refuse_if(succeeding && failed, "conditions", "",
            "cannot set SuccessCriteriaMet=True and Failed=true conditions");
  refuse_if(succeeding && failing, "conditions", "",
            "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
  refuse_if(job.spec.successPolicy && complete && !succeeding, "conditions", "",
            "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True");
  return errors;
}

}  // namespace

void validate_job_status(const schema::Box& next_box, const schema::Box& old_box,
                         std::vector<Cause>& errors) {
  const auto &next = next_box.as<batch::Job>(), &old = old_box.as<batch::Job>();
  const FieldErrors known = job_status_errors(old);
  for (Cause& error : job_status_errors(next))
    if (std::ranges::count(known, error) == 0) errors.push_back(std::move(error));
  const auto refuse_if = [&](bool wrong, const char* field, const std::string& shown,
                             const std::string& why) {
    if (wrong) errors.push_back(schema::invalid(join_path("status", field), shown, why));
  };
  const auto is_disabled = [&](std::string_view type) {
    return job_is(old, type) && !job_is(next, type);
  };
  for (const std::string type : {"Failed", "Complete", "FailureTarget"})
    refuse_if(is_disabled(type), "conditions", "",
              "cannot disable the terminal " + type + "=True condition");
  const auto &now = next.status, &before = old.status;
  refuse_if(now.failed < before.failed, "failed", std::to_string(now.failed),
            "cannot decrease the failed counter");
  const bool may_shrink =
      next.spec.completionMode == "Indexed" && next.spec.completions == next.spec.parallelism;
  refuse_if(now.succeeded < before.succeeded && !may_shrink, "succeeded",
            std::to_string(now.succeeded), "cannot decrease the succeeded counter");
  refuse_if(!now.completionTime.is_zero() && !before.completionTime.is_zero() &&
                now.completionTime != before.completionTime,
            "completionTime", shown_time(now.completionTime), "field is immutable");
  const bool may_restart =
      next.spec.suspend == true || (job_is(old, "Suspended") && job_is(next, "Suspended", "False"));
  refuse_if(!before.startTime.is_zero() && now.startTime != before.startTime && !may_restart,
            "startTime", shown_time(now.startTime),
            "field is immutable for unsuspended job once set");
  refuse_if(is_disabled("SuccessCriteriaMet"), "conditions", "",
            "cannot disable the SuccessCriteriaMet=True condition");
}

}  // namespace shoal
