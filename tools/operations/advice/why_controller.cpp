#include "tools/operations/advice/why.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/external/controller_conditions.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/select.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

using external::Controller;
using objects::View;

constexpr size_t listed_session_ends_max = 3;

// By the reason of a condition or of a failing object.
constexpr std::pair<std::string_view, const char*> controller_fixes[] = {
    {"NoReplica", "Start the program with shoal controller run, or check its pods and their logs."},
    {"ProtocolTooNew", "Upgrade shoal, or build the program with the SDK of this release."},
    {"BadMessage", "Make the program follow the protocol, or use one of the SDKs."},
    {"MessageTooLarge", "Make the program's decisions smaller."},
    {"Silent", "Find out why the program hangs or is paused, or cannot reach its node."},
    {"SlowReader", "Make the program read its connection while it reconciles."},
    {"KindNotFound", "Create the CustomResourceDefinition, or correct the Controller's spec."},
    {"ProgramDiffers", "Apply the output of shoal controller manifests for this program."},
    {"FieldFight", "Remove the field from the controller's decision, or stop the other manager."},
    {"Forbidden", "Grant the permission to the controller's service account."},
    {"NoAnswer", "Find out why the program hangs. Move slow work into a long-lived actor."},
    {"ProgramEnded", "Read the log of the program; it may crash on this object."},
    {"WritesWithoutEnd", "Make the decision depend only on the state: shoal controller test."}};

std::vector<std::string> fixes_for(std::string_view reason) {
  for (const auto& [known, fix] : controller_fixes)
    if (known == reason) return {fix};
  return {"Correct the object or the program. The log of the program may have details."};
}

std::string object_path(const std::string& namespace_, const std::string& name) {
  return namespace_.empty() ? name : namespace_ + "/" + name;
}

std::string describe_fight(const external::ControllerFight& fight) {
  return external::describe_fight(fight.object, fight.field, fight.manager);
}

std::string_view api_group(std::string_view api_version) {
  const size_t slash = api_version.find('/');
  return api_version.substr(0, slash == api_version.npos ? 0 : slash);
}

std::vector<objects::Typed<Controller>> controllers_of(const View& view,
                                                       std::string_view api_version,
                                                       std::string_view kind) {
  auto all = view.list<Controller>("");
  std::erase_if(all, [&](const auto& each) {
    const auto& primary = each->spec.primary;
    return primary.kind != kind || api_group(primary.apiVersion) != api_group(api_version);
  });
  return all;
}

std::vector<std::string> describe_replicas(const external::ControllerStatus& status) {
  std::vector<std::string> lines;
  if (status.active)
    lines.push_back(fmt::format("Active: {} on {}, epoch {}. Standbys: {}.", status.active->replica,
                                status.active->node, status.epoch, status.standbys.size()));
  for (size_t i = 0; i < std::min(status.endedSessions.size(), listed_session_ends_max); ++i) {
    const auto& end = status.endedSessions[i];
    lines.push_back(fmt::format("The session of {} on {} ended at {}: {}: {}",
                                end.replica.empty() ? "a program" : end.replica, end.node,
                                end.time.to_string(), end.reason, end.message));
  }
  return lines;
}

objects::Typed<core::Event> last_warning(const View& view, const meta::ObjectMeta& about) {
  objects::Typed<core::Event> last;
  // The Events about a cluster-scoped object are in `default`. Tenants write those elsewhere.
  const std::string namespace_ = about.namespace_.empty() ? "default" : about.namespace_;
  for (const auto& event : view.list<core::Event>(namespace_))
    if (event->involvedObject.uid == about.uid && event->type == "Warning" &&
        event.revision >= last.revision)
      last = event;
  return last;
}

// The conditions that the program or shoald has written.
std::optional<Diagnosis> why_not_ready(const json::Value& object) {
  const auto* status = object.find("status");
  const auto* conditions = status ? status->find("conditions") : nullptr;
  if (!conditions || !conditions->is_array()) return std::nullopt;
  for (const auto& condition : conditions->elements())
    if (const auto type = json::text_at(condition, "type");
        (type == "Ready" || type.ends_with(".shoal.dev/Applied")) &&
        json::text_at(condition, "status") == "False")
      return Diagnosis{"NotReady",
                       "its controller reports that it is not ready",
                       {},
                       {fmt::format("{}: {}", json::text_at(condition, "reason"),
                                    json::text_at(condition, "message"))}};
  return std::nullopt;
}

// Returns nothing if all Controllers of the object's kind work.
std::optional<Diagnosis> why_not_reconciled(const View& view, const json::Value& object,
                                            const meta::ObjectMeta& metadata) {
  auto all =
      controllers_of(view, json::text_at(object, "apiVersion"), json::text_at(object, "kind"));
  std::erase_if(all, [&](const auto& each) {
    const auto selector = schema::LabelSelector::parse(each->spec.labelSelector);
    if (selector.ok() && !selector->matches(metadata.labels) &&
        std::ranges::count(metadata.finalizers, "controllers.shoal.dev/" + each->metadata.name) ==
            0)
      return true;
    const auto& covered = each->spec.namespaces;
    return !covered.empty() && !metadata.namespace_.empty() &&
           std::ranges::count(covered, metadata.namespace_) == 0;
  });
  if (all.empty())
    return Diagnosis{"NoController",
                     "no Controller reconciles this kind in its namespace and with its labels",
                     {"Register one, or ask the operator of this kind: kubectl get controllers"}};
  for (const auto& controller : all) {
    const auto* problem = external::main_problem(controller->status);
    if (controller->status.active && (!problem || problem->type != external::ready_condition))
      continue;
    auto diagnosis = why(view, *controller);
    diagnosis.summary = "its controller does not work: " + diagnosis.summary;
    return found_in("controller/" + controller->metadata.name, std::move(diagnosis));
  }
  return std::nullopt;
}

Diagnosis why_primary(const View& view, const json::Value& object, const meta::ObjectMeta& metadata,
                      bool sees_controllers) {
  const auto api_version = json::text_at(object, "apiVersion"),
             kind = json::text_at(object, "kind");
  if (auto listed =
          why_controller_fails(view, api_version, kind, metadata.namespace_, metadata.name))
    return *listed;
  if (sees_controllers)
    if (auto idle = why_not_reconciled(view, object, metadata)) return *idle;
  // The status lists only some of the failing objects.
  const auto lists_all = [](const auto& each) {
    return std::cmp_less_equal(each->status.failingCount, each->status.failing.size());
  };
  if (!sees_controllers || !std::ranges::all_of(controllers_of(view, api_version, kind), lists_all))
    if (const auto warning = last_warning(view, metadata))
      return {warning->reason,
              warning->message,
              fixes_for(warning->reason),
              {"This is its last warning, of " + warning->lastTimestamp.to_string() +
               ". The problem may have ended since."}};
  if (!metadata.deletionTimestamp.is_zero()) return why_terminating(metadata);
  if (auto unready = why_not_ready(object)) return *unready;
  return healthy("its controller reports no problem");
}

}  // namespace

Diagnosis why(const View&, const Controller& controller) {
  const auto& status = controller.status;
  const auto* problem = external::main_problem(status);
  Diagnosis diagnosis = healthy("it is running, and no object is failing");
  if (problem)
    diagnosis = {problem->reason, problem->message, fixes_for(problem->reason)};
  else if (!status.active)
    diagnosis = {"NoReplica", "no process is active", fixes_for("NoReplica")};
  diagnosis.details = describe_replicas(status);
  for (const auto& condition : status.conditions)
    if (condition.type == external::matches_condition && condition.status == "False" &&
        &condition != problem)
      diagnosis.details.push_back("Also, " + condition.message + ".");
  for (const auto& fight : status.fights)
    diagnosis.details.push_back(object_path(fight.namespace_, fight.name) + ": " +
                                describe_fight(fight));
  for (const auto& each : status.failing)
    diagnosis.details.push_back(fmt::format("{}: {}: {}", object_path(each.namespace_, each.name),
                                            each.reason, each.message));
  return diagnosis;
}

bool has_controller(const View& view, std::string_view api_version, std::string_view kind) {
  return !controllers_of(view, api_version, kind).empty();
}

std::optional<Diagnosis> why_controller_fails(const View& view, std::string_view api_version,
                                              std::string_view kind, const std::string& namespace_,
                                              const std::string& name) {
  for (const auto& controller : controllers_of(view, api_version, kind)) {
    const std::string source = "controller/" + controller->metadata.name;
    for (const auto& fight : controller->status.fights)
      if (fight.namespace_ == namespace_ && fight.name == name)
        return found_in(source, {"FieldFight", describe_fight(fight), fixes_for("FieldFight")});
    for (const auto& each : controller->status.failing)
      if (each.namespace_ == namespace_ && each.name == name)
        return found_in(source, {each.reason, each.message, fixes_for(each.reason),
                                 describe_replicas(controller->status)});
  }
  return std::nullopt;
}

Diagnosis diagnose_primary(const View& view, const json::Value& object, bool sees_controllers) {
  meta::ObjectMeta metadata;
  if (const auto* found = object.find("metadata"))
    (void)schema::decode_json_tree(*found, meta::ObjectMeta::descriptor(), &metadata);
  return found_in(to_lower(json::text_at(object, "kind")) + "/" + metadata.name,
                  why_primary(view, object, metadata, sees_controllers));
}

}  // namespace shoal::advice
