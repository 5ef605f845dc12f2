#include <limits>

#include <algorithm>

#include "schema/kinds/apps/validation.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/batch/job_status.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_warnings.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal {
namespace {

constexpr int32_t retries_default = 6;
constexpr std::string_view job_uid_label = "batch.kubernetes.io/controller-uid";

// Only for Jobs themselves: a CronJob keeps the template of its Jobs as it was written.
void default_job(batch::Job& job) {
  batch::JobSpec& spec = job.spec;
  if (!spec.completions && !spec.parallelism) spec.completions = 1;
  if (!spec.parallelism) spec.parallelism = 1;
  if (!spec.backoffLimit)
    spec.backoffLimit =
        spec.backoffLimitPerIndex ? std::numeric_limits<int32_t>::max() : retries_default;
  if (!spec.completionMode) spec.completionMode = "NonIndexed";
  if (!spec.suspend) spec.suspend = false;
  if (!spec.manualSelector) spec.manualSelector = false;
  if (!spec.podReplacementPolicy)
    spec.podReplacementPolicy = spec.podFailurePolicy ? "Failed" : "TerminatingOrFailed";
  if (job.metadata.labels.empty()) job.metadata.labels = spec.template_.metadata.labels;
}

Labels generated_labels(const batch::Job& job) {
  Labels labels;
  for (const char* prefix : {"", "batch.kubernetes.io/"}) {
    labels[std::string(prefix) + "controller-uid"] = job.metadata.uid;
    labels[std::string(prefix) + "job-name"] = job.metadata.name;
  }
  return labels;
}

// Each Job gets labels that no other has, so that its pods cannot be mistaken for those of another.
void prepare_job(schema::Box& object, const Author& author) {
  auto& job = object.as<batch::Job>();
  if (job.spec.manualSelector.value_or(false)) return;
  auto& labels = job.spec.template_.metadata.labels;
  for (const auto& [key, value] : generated_labels(job))
    if (!labels.contains(key)) labels[key] = value;
  if (!job.spec.selector) job.spec.selector.emplace();
  auto& selected = job.spec.selector->matchLabels;
  if (!selected.contains(job_uid_label)) selected[std::string(job_uid_label)] = job.metadata.uid;
  // Errors of the labels are reported only for the template.
  FieldErrors errors;
  validate_labels(labels, "", errors);
  if (job.metadata.labels.empty() && errors.empty()) job.metadata.labels = labels;
}

bool has_job_condition(const batch::Job& job, std::string_view type) {
  return condition_status(job.status, type) == "True";
}

void write_job_status(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& job = object.as<batch::Job>();
  for (std::string_view finished : {"Complete", "Failed"})
    if (has_job_condition(job, finished)) return out.text(finished);
  if (!job.metadata.deletionTimestamp.is_zero()) return out.text("Terminating");
  if (has_job_condition(job, "Suspended")) return out.text("Suspended");
  for (std::string_view ending : {"FailureTarget", "SuccessCriteriaMet"})
    if (has_job_condition(job, ending)) return out.text(ending);
  out.text("Running");
}

void write_completions(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& job = object.as<batch::Job>();
  const std::string done = std::to_string(job.status.succeeded) + "/";
  const int32_t parallelism = job.spec.parallelism.value_or(0);
  if (job.spec.completions) return out.text(done + std::to_string(*job.spec.completions));
  out.text(parallelism > 1 ? done + "1 of " + std::to_string(parallelism) : done + "1");
}

void write_job_duration(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& status = object.as<batch::Job>().status;
  if (status.startTime.is_zero()) return out.text("");
  if (status.completionTime.is_zero()) return out.text(ages(status.startTime));
  const int64_t took_s = status.completionTime.unix_s() - status.startTime.unix_s();
  out.text(human_duration(std::chrono::seconds(std::clamp<int64_t>(took_s, INT32_MIN, INT32_MAX))));
}

// The selector and the labels must be the generated ones, unless the user manages them.
void validate_new_job(const schema::Box& object, FieldErrors& errors) {
  const auto& job = object.as<batch::Job>();
  const auto& spec = job.spec;
  if (!spec.selector || spec.manualSelector.value_or(false)) return;
  const Labels expected = generated_labels(job);
  const Labels& labels = spec.template_.metadata.labels;
  for (const auto& [key, value] : expected) {
    const std::string* found = labels.get(key);
    const std::string path = key_path("spec.template.metadata.labels", key),
                      wanted = "must be '" + value + "'";
    if (!found || *found != value) errors.push_back(schema::invalid(path, as_json(labels), wanted));
  }
  const auto selector = schema::label_selector_of(*spec.selector);
  if (selector.ok() && !is_malformed(spec.selector) && !selector->matches(expected))
    errors.push_back(
        schema::invalid("spec.selector", as_json(*spec.selector), "`selector` not auto-generated"));
}

// The pods of an indexed Job have its name and their index as host name.
void validate_pod_names(const batch::Job& job, FieldErrors& errors) {
  const auto& spec = job.spec;
  if (spec.completionMode != "Indexed" || spec.completions.value_or(0) <= 0) return;
  const std::string last = job.metadata.name + "-" + std::to_string(*spec.completions - 1);
  if (!schema::check_dns1123_label(last).empty())
    errors.push_back(
        schema::invalid("metadata.name", schema::quoted(job.metadata.name),
                        "will not able to create pod with invalid DNS label: " + last));
}

void validate_job(const batch::Job& job, const std::string&, FieldErrors& errors) {
  const auto& spec = job.spec;
  if (!spec.selector) errors.push_back(schema::required("spec.selector"));
  if (!is_malformed(spec.selector))
    validate_selected(spec.selector, spec.template_.metadata.labels, "spec.template", errors);
  validate_pod_names(job, errors);
}

// While a Job is suspended and has no pods, it can change where they run and what they request.
bool may_change_pods(const batch::Job& job) {
  return job.spec.suspend == true && job.status.active == 0 &&
         (job.status.startTime.is_zero() || has_job_condition(job, "Suspended"));
}

// Returns the old spec with the changes that are allowed then.
core::PodSpec with_allowed_changes(core::PodSpec spec, const core::PodSpec& asked) {
  spec.nodeSelector = asked.nodeSelector;
  spec.tolerations = asked.tolerations;
  spec.schedulingGates = asked.schedulingGates;
  core::Affinity affinity = spec.affinity.value_or({});
  affinity.nodeAffinity = asked.affinity.value_or({}).nodeAffinity;
  if (affinity == asked.affinity.value_or({})) spec.affinity = asked.affinity;
  for (const auto list : {&core::PodSpec::initContainers, &core::PodSpec::containers})
    for (size_t i = 0; i < (spec.*list).size() && i < (asked.*list).size(); ++i)
      (spec.*list)[i].resources = (asked.*list)[i].resources;
  return spec;
}

void validate_job_update(const schema::Box& next_box, const schema::Box& old_box,
                         FieldErrors& errors) {
  const auto &next = next_box.as<batch::Job>(), &old = old_box.as<batch::Job>();
  const auto& spec = next.spec;
  const auto keep = [&](bool same, const char* field, const std::string& value) {
    if (!same)
      errors.push_back(schema::invalid(std::string("spec.") + field, value, "field is immutable"));
  };
  const auto number = [](const auto& value) { return value ? std::to_string(*value) : "null"; };
  const auto text = [](const auto& value) { return value ? schema::quoted(*value) : "null"; };
  const auto object = [](const auto& value) { return value ? as_json(*value) : "null"; };
  const bool indexed = spec.completionMode == "Indexed";
  if (!indexed)
    keep(spec.completions == old.spec.completions, "completions", number(spec.completions));
  else if (spec.completions && spec.completions != old.spec.completions &&
           spec.completions != spec.parallelism)
    errors.push_back(schema::invalid("spec.completions", number(spec.completions),
                                     "can only be modified in tandem with spec.parallelism"));
  keep(spec.selector == old.spec.selector, "selector", object(spec.selector));
  const core::PodSpec& pods = spec.template_.spec;
  if (may_change_pods(old))
    keep(pods == with_allowed_changes(old.spec.template_.spec, pods), "template.spec",
         as_json(pods));
  else
    keep(spec.template_ == old.spec.template_, "template", as_json(spec.template_));
  keep(spec.completionMode == old.spec.completionMode, "completionMode", text(spec.completionMode));
  keep(spec.podFailurePolicy == old.spec.podFailurePolicy, "podFailurePolicy",
       object(spec.podFailurePolicy));
  keep(spec.backoffLimitPerIndex == old.spec.backoffLimitPerIndex, "backoffLimitPerIndex",
       number(spec.backoffLimitPerIndex));
  keep(spec.managedBy == old.spec.managedBy, "managedBy", text(spec.managedBy));
  keep(spec.successPolicy == old.spec.successPolicy, "successPolicy", object(spec.successPolicy));
}

const schema::Rules job_rules[] = {rules_of<batch::Job, default_job, validate_job>()};
const Cell job_cells[] = {{"Status", write_job_status},
                          {"Completions", write_completions},
                          {"Duration", write_job_duration}};

void warn_of_job_spec(const batch::JobSpec& spec, const std::string& path,
                      std::vector<std::string>& warnings) {
  if (spec.completionMode == "Indexed" && spec.completions > 100'000 && spec.parallelism > 10'000)
    warnings.push_back(
        path +
        ": In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher "
        "than 10^4, Kubernetes might not be able to track completedIndexes when a big number of "
        "indexes fail");
  warn_of_pod(spec.template_.metadata, spec.template_.spec, path + ".template", warnings);
}

void warn_of_job(const schema::Box& object, std::vector<std::string>& warnings) {
  warn_of_job_spec(object.as<batch::Job>().spec, "spec", warnings);
}

void warn_of_cron_job(const schema::Box& object, std::vector<std::string>& warnings) {
  warn_of_job_spec(object.as<batch::CronJob>().spec.jobTemplate.spec, "spec.jobTemplate.spec",
                   warnings);
}

}  // namespace

const Behaviour batch::CronJob::behaviour{
    .warn = warn_of_cron_job, .warned_updates = Behaviour::WarnedUpdates::new_generation};
const Behaviour batch::Job::behaviour{.rules = job_rules,
                                      .prepare_create = prepare_job,
                                      .validate_create = validate_new_job,
                                      .validate_update = validate_job_update,
                                      .validate_status = validate_job_status,
                                      .warn = warn_of_job,
                                      .warned_updates = Behaviour::WarnedUpdates::new_generation,
                                      .cells = job_cells};

}  // namespace shoal
