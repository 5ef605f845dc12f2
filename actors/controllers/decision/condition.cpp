// The condition with which shoald explains why the status of a decision is not stored. No manager
// owns it, so it does not disturb the fields that the controller applies.

#include <algorithm>

#include "actors/api/rest/body.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "actors/controllers/decision/draft_builder.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::decision {
namespace {

constexpr size_t condition_message_bytes_max = 1024;

// A null `wanted` removes the condition. Returns whether the status has changed.
bool put_condition(json::Value& status, const std::string& type, json::Value wanted) {
  json::Array all = json::list_at(status, "conditions");
  const auto old = std::ranges::find(
      all, type, [](const json::Value& each) { return json::text_at(each, "type"); });
  if (old == all.end()) {
    if (wanted.is_null()) return false;
    all.push_back(std::move(wanted));
  } else if (wanted.is_null()) {
    all.erase(old);
  } else {
    wanted.set("lastTransitionTime", json::at(*old, "lastTransitionTime"));
    if (wanted == *old) return false;
    *old = std::move(wanted);
  }
  if (all.empty())
    status.erase("conditions");
  else
    status.set("conditions", std::move(all));
  return true;
}

}  // namespace

std::optional<Draft> DraftBuilder::with_condition(std::optional<Draft> status,
                                                  const std::string& reason,
                                                  const std::string& message) {
  // Each built-in kind has its own type of conditions, and its own controller that writes them.
  if (!object_ || !custom::as_custom(*primary_.kind) || !primary_.kind->has_status ||
      (status && !status->refused.ok()))
    return status;
  const schema::Kind& kind = *primary_.kind;
  const std::string type = access_.scope().name + ".shoal.dev/Applied";
  json::Value wanted;
  if (!reason.empty())
    wanted = json::Members{
        {"type", type},
        {"status", "False"},
        {"reason", reason},
        {"message", json::repair_utf8(message.substr(0, condition_message_bytes_max))},
        {"observedGeneration", objects::metadata_of(kind, *object_).generation},
        {"lastTransitionTime", api::Time::from_unix_ns(to_unix_ns(now_)).to_string()}};
  json::Value tree = api::tree_of(status ? status->operation.object : *object_);
  if (!tree.find("status")) tree.set("status", json::Value::object());
  if (!put_condition(*tree.find("status"), type, std::move(wanted))) return status;
  auto body = api::read_tree({kind.structure, kind.api_version, kind.kind, &kind}, tree,
                             api::FieldValidation::ignore);
  if (!body.ok()) return status;
  if (!status) {
    status = Draft{.target = primary_, .stored = object_, .applied = true};
    if (!authorize(*status, primary_.request("patch", "status"), {}).ok()) return std::nullopt;
  }
  status->operation = objects::update_status_of(kind, std::move(body->value));
  return status;
}

}  // namespace shoal::decision
