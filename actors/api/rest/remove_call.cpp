#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/access/request/query.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/rest/write_step.hpp"
#include "actors/api/rest/write_step_parts.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {
namespace {

const ResourceName options_name{"meta.k8s.io", "DeleteOptions", "DeleteOptions"};

Status query_into(const Query& query, meta::DeleteOptions& options) {
  SHOAL_ASSIGN(options.gracePeriodSeconds, query_integer(query, "gracePeriodSeconds"));
  if (query_has(query, "propagationPolicy"))
    options.propagationPolicy = std::string(query_value(query, "propagationPolicy"));
  options.orphanDependents = query_flag(query, "orphanDependents");
  options.dryRun = query_values(query, "dryRun");
  if (query_value(query, "ignoreStoreReadErrorWithClusterBreakingPotential") == "true")
    options.ignoreStoreReadErrorWithClusterBreakingPotential = true;
  return {};
}

void check_forced_removal(const meta::DeleteOptions& options, Verb verb,
                          std::vector<Cause>& causes) {
  if (!options.ignoreStoreReadErrorWithClusterBreakingPotential.value_or(false)) return;
  const auto refuse = [&](const std::string& why) {
    causes.push_back(
        field_invalid("ignoreStoreReadErrorWithClusterBreakingPotential", "true", why));
  };
  if (options.propagationPolicy) refuse("cannot be set together with .propagationPolicy");
  if (options.orphanDependents) refuse("cannot be set together with .orphanDependents");
  if (options.gracePeriodSeconds) refuse("cannot be set together with .gracePeriodSeconds");
  if (options.preconditions) refuse("cannot be set together with .preconditions");
  if (verb == Verb::remove_collection && causes.empty())
    refuse("is not allowed with DELETECOLLECTION, try again after removing the option");
}

Status check(const meta::DeleteOptions& options, Verb verb) {
  std::vector<Cause> causes;
  const auto& policy = options.propagationPolicy;
  if (options.orphanDependents && policy)
    causes.push_back(field_invalid("propagationPolicy", "\"" + *policy + "\"",
                                   "orphanDependents and deletionPropagation cannot be both set"));
  if (policy && *policy != "Foreground" && *policy != "Background" && *policy != "Orphan")
    causes.push_back({"FieldValueNotSupported",
                      "Unsupported value: \"" + *policy +
                          R"(": supported values: "Foreground", "Background", "Orphan", "nil")",
                      "propagationPolicy"});
  check_dry_run(options.dryRun, causes);
  check_forced_removal(options, verb, causes);
  return causes.empty() ? Status() : invalid(options_name, "", std::move(causes));
}

std::optional<objects::Propagation> propagation_of(const meta::DeleteOptions& options) {
  using objects::Propagation;
  if (options.orphanDependents)
    return *options.orphanDependents ? Propagation::orphan : Propagation::background;
  if (!options.propagationPolicy) return std::nullopt;
  if (*options.propagationPolicy == "Orphan") return Propagation::orphan;
  if (*options.propagationPolicy == "Foreground") return Propagation::foreground;
  return Propagation::background;
}

Result<meta::DeleteOptions> delete_options_of(const Call& call) {
  meta::DeleteOptions options;
  SHOAL_TRY(query_into(call.query, options));
  if (!call.body.empty()) {
    SHOAL_ASSIGN(auto media, body_media(call.content_type));
    // The body may contain the apiVersion of any group; only the kind must match.
    ExpectedType expected{&meta::DeleteOptions::descriptor(), {}, "DeleteOptions"};
    SHOAL_ASSIGN(auto body, read_body(expected, media, call.body.view(), FieldValidation::ignore));
    options = body.value.as<meta::DeleteOptions>();
  }
  return options;
}

}  // namespace

bool is_forced_removal(const Call& call) {
  const auto options = delete_options_of(call);
  return options.ok() && options->ignoreStoreReadErrorWithClusterBreakingPotential.value_or(false);
}

Result<PlannedWrite> plan_forced_removal(const WriteContext& context, const objects::View& view,
                                         const Call& call) {
  const objects::ReadCheck ignored;  // the object may itself be a role or a binding
  auto wanted = attributes_of(call.method, call.target, call.query);
  wanted.verb = "unsafe-delete-ignore-read-errors";
  SHOAL_TRY(Authorizer(view).check(call.caller, wanted));
  const auto& kind = *call.kind;
  const auto stored =
      view.snapshot().get(objects::key_of(kind, call.target.namespace_, call.target.name));
  if (!stored) return not_found(resource_name(kind), call.target.name);
  const objects::ReadCheck reads;
  view.get(kind, call.target.namespace_, call.target.name);
  if (reads.ok())
    return conflict(resource_name(kind), call.target.name,
                    "unsafe deletion is not allowed because the object is decodable from storage");
  PlannedWrite planned;
  planned.transaction.preconditions.push_back(
      log::precondition::AtRevision{stored->key, stored->revision});
  planned.transaction.writes.push_back({.key = stored->key, .uid = stored->uid});
  planned.removed = true;
  planned.object = schema::Box(*kind.structure);
  auto& metadata = objects::metadata_of(kind, planned.object);
  metadata.namespace_ = kind.namespaced ? call.target.namespace_ : "";
  metadata.name = call.target.name;
  metadata.uid = stored->uid;
  return planned;
}

bool wants_accepted(const Call& call) {
  const auto options = delete_options_of(call);
  return options.ok() && options->orphanDependents == false;
}

Result<RemoveOptions> remove_options(const Call& call, bool& dry_run) {
  SHOAL_ASSIGN(const auto options, delete_options_of(call));
  SHOAL_TRY(check(options, call.target.verb));
  // Kubernetes ignores the query if there is a body, and would delete the object.
  dry_run = !options.dryRun.empty() || query_has(call.query, "dryRun");
  RemoveOptions result;
  result.grace_s = options.gracePeriodSeconds;
  result.propagation = propagation_of(options);
  // For namespaces, Kubernetes gives the old option another meaning.
  if (options.orphanDependents == false && call.kind->group.empty() &&
      call.kind->plural == "namespaces")
    result.propagation = objects::Propagation::foreground;
  if (options.preconditions) {
    result.uid = options.preconditions->uid;
    result.resource_version = options.preconditions->resourceVersion;
  }
  return result;
}

}  // namespace shoal::api
