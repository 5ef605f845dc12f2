#include "tools/sdk/project/manifests/ownership.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::project {
namespace {

// Returns who else has written the object. Empty: it does not exist, or it is our own.
std::string other_manager(const json::Value& live) {
  bool ours = live.is_null();
  for (const auto& entry : json::list_at(json::at(live, "metadata"), "managedFields")) {
    const auto manager = json::text_at(entry, "manager");
    const auto& fields = json::at(entry, "fieldsV1");
    const bool only_status =
        fields.is_object() && fields.members().size() == 1 && fields.find("f:status");
    ours |= manager == run_manager;
    if (manager != run_manager && !only_status && !manager.empty()) return manager;
  }
  return ours ? "" : "another client";
}

bool is_managed_by(const json::Value& live, std::string_view manager) {
  for (const auto& entry : json::list_at(json::at(live, "metadata"), "managedFields"))
    if (json::text_at(entry, "manager") == manager) return true;
  return false;
}

// The server adds defaults, and omits empty values.
bool has_all_of(const json::Value& live, const json::Value& wanted) {
  if (wanted.is_object())
    return std::ranges::all_of(wanted.members(), [&](const json::Member& member) {
      return has_all_of(json::at(live, member.key), member.value);
    });
  if (wanted.is_array() && live.is_array())
    return std::ranges::equal(live.elements(), wanted.elements(), has_all_of);
  if (live.is_null())
    return wanted.is_null() || wanted == json::Value(false) || wanted == json::Value("") ||
           wanted == json::Value::array();
  return live == wanted;
}

Status check_unchanged(const WantedObject& object, const std::string& manager) {
  json::Value wanted = object.manifest;
  wanted.set("metadata", json::Value::object());
  if (const auto* annotations = json::at(object.manifest, "metadata").find("annotations"))
    wanted.find("metadata")->set("annotations", *annotations);
  if (has_all_of(object.live, wanted)) return {};
  return {Code::conflict,
          fmt::format("{} was written by {} and differs from what the program needs, so nothing "
                      "was changed. Use another cluster, or overwrite it with --force",
                      kubectl_name(object.manifest), manager)};
}

Result<std::string> notice_about(const WantedObject& controller, const std::string& manager,
                                 const InstallChoices& choices) {
  const auto deployed =
      fmt::format("{} was deployed by {}", kubectl_name(controller.manifest), manager);
  const auto active =
      json::text_at(json::at(json::at(controller.live, "status"), "active"), "replica");
  if (choices.force) return deployed + "; overwriting it and joining its replicas (--force)";
  if (active.empty() || choices.connected)
    return deployed + "; using its objects and its permissions as they are";
  return Status(Code::conflict,
                fmt::format("{}, and its replica {} is active, so nothing was changed. Scale its "
                            "Deployment to zero, use another cluster, or join it with --force",
                            deployed, active));
}

}  // namespace

Result<InstallPlan> plan_install(const std::vector<WantedObject>& objects,
                                 const InstallChoices& choices) {
  InstallPlan plan;
  for (const auto& object : objects) {
    const auto manager = other_manager(object.live);
    if (json::text_at(object.manifest, "kind") != "Controller" || manager.empty()) continue;
    SHOAL_ASSIGN(plan.notice, notice_about(object, manager, choices));
  }
  const bool hands_off = !plan.notice.empty() && !choices.force;
  for (const auto& object : objects) {
    const auto kind = json::text_at(object.manifest, "kind");
    const auto manager = other_manager(object.live);
    if (hands_off) {
      if (kind == "Controller" || kind == "CustomResourceDefinition")
        SHOAL_TRY(check_unchanged(object, manager.empty() ? "another client" : manager));
    } else if (manager.empty()) {
      plan.apply.push_back(object.manifest);
      plan.own.push_back(object.manifest);
    } else if (!choices.force) {
      SHOAL_TRY(check_unchanged(object, manager));
      if (kind == "CustomResourceDefinition")
        plan.notice =
            fmt::format("{} was written by {}; another operator may be managing its objects",
                        kubectl_name(object.manifest), manager);
    } else if (kind != "Namespace") {
      plan.apply.push_back(object.manifest);
    }
  }
  return plan;
}

Status check_deployable(const std::vector<WantedObject>& objects) {
  for (const auto& object : objects) {
    const auto manager = other_manager(object.live);
    if (!manager.empty() && !is_managed_by(object.live, deploy_manager))
      SHOAL_TRY(check_unchanged(object, manager));
    if (!json::at(object.live, {"spec", "namespaces"}).is_null() &&
        json::at(object.manifest, {"spec", "namespaces"}).is_null())
      return {Code::conflict, kubectl_name(object.manifest) +
                                  " works only in some namespaces, so nothing was changed. Repeat "
                                  "--watch-namespace, or give it all namespaces with --force"};
  }
  return {};
}

std::vector<std::string_view> deploying_managers(const json::Value& live) {
  if (is_managed_by(live, run_manager)) return {run_manager, deploy_manager};
  return {deploy_manager};
}

std::string kubectl_name(const json::Value& manifest) {
  const auto kind = to_lower(json::text_at(manifest, "kind"));
  return fmt::format("{}/{}", kind == "customresourcedefinition" ? "crd" : kind,
                     json::text_at(json::at(manifest, "metadata"), "name"));
}

}  // namespace shoal::project
