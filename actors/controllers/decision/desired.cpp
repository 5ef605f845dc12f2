// The writes that make the children, the status and the finalizer of an object as desired.

#include <xxhash.h>

#include <algorithm>

#include "actors/controllers/decision/draft_builder.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/apply/managers.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::decision {
namespace {

json::Value identity_of(const RequestTarget& target) {
  json::Value metadata = json::Value::object();
  metadata.set("name", target.name);
  if (target.kind->namespaced) metadata.set("namespace", target.namespace_);
  json::Value object = json::Value::object();
  object.set("apiVersion", target.kind->api_version);
  object.set("kind", target.kind->kind);
  object.set("metadata", std::move(metadata));
  return object;
}

// Adds the owner, and removes the fields of the server, so that a program can return an object that
// it has read.
void make_child(json::Value& child, const schema::Kind& kind, const RequestTarget& owner,
                const std::string& uid) {
  if (kind.has_status) child.erase("status");
  json::Value& metadata = *child.find("metadata");
  for (const char* name : {"uid", "resourceVersion", "generation", "creationTimestamp",
                           "deletionTimestamp", "deletionGracePeriodSeconds"})
    metadata.erase(name);
  json::Value* owners = metadata.find("ownerReferences");
  if (!owners || !owners->is_array())
    owners = &metadata.set("ownerReferences", json::Value::array());
  std::erase_if(owners->elements(), [&](const json::Value& reference) {
    const json::Value* other = reference.find("uid");
    return other && other->text_or_empty() == uid;
  });
  json::Value& reference = owners->elements().emplace_back(json::Value::object());
  reference.set("apiVersion", owner.kind->api_version);
  reference.set("kind", owner.kind->kind);
  reference.set("name", owner.name);
  reference.set("uid", uid);
  reference.set("controller", true);
  reference.set("blockOwnerDeletion", true);
}

void annotate_with_hash(json::Value& child) {
  json::Value& metadata = *child.find("metadata");
  if (json::at(metadata, "annotations").is_null())
    metadata.set("annotations", json::Value::object());
  json::Value& annotations = *metadata.find("annotations");
  if (!annotations.is_object()) return;  // the apply reports it
  annotations.erase(configuration_annotation);
  const std::string text = json::print(child);
  annotations.set(configuration_annotation, std::to_string(XXH3_64bits(text.data(), text.size())));
}

// Several controllers may give children of the same kind to the same object.
bool is_of_another_controller(const meta::ObjectMeta& child, const std::string& manager) {
  bool of_another = false;
  for (const auto& entry : child.managedFields) {
    if (entry.manager == manager) return false;
    if (entry.manager.starts_with("controller/") && entry.subresource.empty()) of_another = true;
  }
  return of_another;
}

}  // namespace

Status DraftBuilder::desired(const external::Desired& desired, Drafts& drafts) {
  if (desired.children.size() > operations_max)
    return {Code::too_large, "the decision has " + std::to_string(desired.children.size()) +
                                 " children, but at most " + std::to_string(operations_max) +
                                 " are allowed"};
  for (const auto& named : access_.scope().spec.children) {
    if (access_.scope().lacks(access_.view(), named.apiVersion, named.kind)) continue;
    SHOAL_ASSIGN(auto kind, find_kind(access_.view(), named.apiVersion, named.kind));
    child_kinds_.push_back(std::move(kind));
  }
  std::set<std::string> listed;
  for (const std::string& text : desired.children) {
    Draft draft;
    draft.refused = child(draft, text, listed, drafts);
    if (matters(draft)) drafts.children.drafts.push_back(std::move(draft));
  }
  if (!terminating_) SHOAL_TRY(prune(listed, drafts.children));
  // A transaction writes an object only once. The write causes another reconcile for the status.
  Draft own{primary_};
  own.refused = finalizer(own, desired.finalizer);
  if (matters(own))
    drafts.finalizer = desired.finalizer ? Drafts::Finalizer::added : Drafts::Finalizer::removed;
  if (!matters(own) && !desired.status.empty()) own.refused = status(own, desired.status);
  if (matters(own)) drafts.primary = std::move(own);
  return plan(desired.units, drafts);
}

Status DraftBuilder::child(Draft& draft, std::string_view text, std::set<std::string>& listed,
                           Drafts& drafts) {
  SHOAL_ASSIGN(json::Value tree, parse_json(text));
  if (access_.scope().lacks(access_.view(), json::text_at(tree, "apiVersion"),
                            json::text_at(tree, "kind")))
    return {};
  SHOAL_ASSIGN(Parsed parsed, identify(std::move(tree)));
  const RequestTarget& target = draft.target = std::move(parsed.target);
  const schema::Kind& kind = *target.kind;
  draft.applied = true;
  const auto* declared = access_.scope().child_kind(kind.api_version, kind.kind);
  if (!declared)
    return api::bad_request(std::string(kind.kind) + " of " + std::string(kind.api_version) +
                            " is not in spec.children of the Controller; declare it as a child");
  if (primary_.kind->namespaced && target.namespace_ != primary_.namespace_)
    return {Code::forbidden, target.text() + " cannot be a child of " + primary_.text() +
                                 ": children must be in the namespace of their owner"};
  SHOAL_TRY(authorize(draft, target.request("patch"), text));
  SHOAL_TRY(access_.check(RequestTarget{target.kind, target.namespace_, ""}.request("list")));
  SHOAL_TRY(load(draft));
  if (!listed.insert(target.key()).second)
    return api::bad_request(target.text() + " is listed twice among the children");
  const auto* stored = draft.stored ? &objects::metadata_of(kind, *draft.stored) : nullptr;
  if (!stored || !controllers::controlled_by(*stored, uid_)) {
    if (terminating_) return {};
    // The watch of the children does not cover the object that has this name.
    if (stored) reads_.get(kind, target.namespace_, target.name);
    if (stored) SHOAL_TRY(check_owner(draft));
  }
  const bool may_replace = declared->replace && !terminating_;
  if (stored && controllers::is_terminating(*stored)) {
    if (may_replace) drafts.awaited = target.text();
    return {};  // it is created again afterwards
  }
  make_child(parsed.tree, kind, primary_, uid_);
  if (declared->replace) annotate_with_hash(parsed.tree);
  return apply(draft, parsed.tree, text, may_replace);
}

// The author of a primary object often chooses the names of its children. This must not give the
// author the existing objects with these names. Only an earlier child without an owner is adopted.
Status DraftBuilder::check_owner(const Draft& draft) const {
  const auto& stored = objects::metadata_of(*draft.target.kind, *draft.stored);
  const std::string refused = draft.target.text() + " cannot become a child of " + primary_.text();
  if (const auto* owner = controllers::controller_of(stored)) {
    const std::string other = stored.managedFields.empty()
                                  ? ""
                                  : " and managed by " + stored.managedFields.front().manager;
    // The garbage collector soon deletes the children of an earlier object with this name.
    if (owner->kind == primary_.kind->kind && owner->name == primary_.name)
      return {Code::conflict, refused + ": it still belongs to an earlier object with that name"};
    return {Code::already_exists, refused + ": it is controlled by " + owner->kind + " " +
                                      owner->name + other + "; choose another name"};
  }
  const std::string manager = access_.scope().manager();
  const auto is_applied = [&](const meta::ManagedFieldsEntry& entry) {
    return entry.manager == manager && entry.operation == apply::operation_apply &&
           entry.subresource.empty();
  };
  if (stored.uid != uid_ && std::ranges::any_of(stored.managedFields, is_applied)) return {};
  return {Code::already_exists,
          refused + ": it exists, and this controller has not created it; " +
              "delete it, or give it an owner reference with controller: true"};
}

Status DraftBuilder::prune(const std::set<std::string>& listed, Batch& batch) {
  std::set<std::string> pruned;  // two of the kinds may be versions of one resource
  for (const auto& kind : child_kinds_) {
    SHOAL_ASSIGN(const auto found,
                 access_.children(*kind, primary_, uid_, ReadBounds().visited_max));
    for (const auto& box : found) {
      const auto& metadata = objects::metadata_of(*kind, *box);
      Draft draft{RequestTarget{kind, metadata.namespace_, metadata.name}};
      if (listed.contains(draft.target.key()) || controllers::is_terminating(metadata) ||
          is_of_another_controller(metadata, access_.scope().manager()) ||
          !access_.check(RequestTarget{kind, metadata.namespace_, ""}.request("list")).ok())
        continue;
      if (pruned.size() == operations_max) return {};  // the next reconcile deletes more
      if (!pruned.insert(draft.target.key()).second) continue;
      draft.refused = authorize(draft, draft.target.request("delete"), {});
      // Somebody may be removing the owner, to keep the object.
      if (draft.refused.ok()) draft.operation = objects::remove_unchanged(*kind, metadata);
      batch.drafts.push_back(std::move(draft));
    }
  }
  return {};
}

Status DraftBuilder::finalizer(Draft& draft, bool wanted) {
  const schema::Kind& kind = *primary_.kind;
  const std::string name = access_.scope().finalizer();
  const bool has = std::ranges::count(objects::metadata_of(kind, *object_).finalizers, name) != 0;
  if (has == wanted || (wanted && terminating_)) return {};
  schema::Box next = object_->clone();
  auto& finalizers = objects::metadata_of(kind, next).finalizers;
  if (wanted)
    finalizers.push_back(name);
  else
    std::erase(finalizers, name);
  const std::string key = wanted ? "finalizers" : "$deleteFromPrimitiveList/finalizers";
  SHOAL_TRY(authorize(draft, primary_.request("patch"),
                      R"({"metadata":{")" + key + R"(":[")" + name + R"("]}})"));
  draft.stored = object_;
  draft.operation = objects::update_of(kind, std::move(next));
  return {};
}

Status DraftBuilder::status(Draft& draft, std::string_view text) {
  const std::string_view subresource = primary_.kind->has_status ? "status" : "";
  draft.applied = true;
  draft.wanted.subresource = subresource;
  SHOAL_ASSIGN(json::Value value, parse_json(text));
  SHOAL_TRY(authorize(draft, primary_.request("patch", subresource),
                      R"({"status":)" + std::string(text) + "}"));
  SHOAL_TRY(load(draft));
  json::Value configuration = identity_of(primary_);
  configuration.set("status", std::move(value));
  return apply(draft, configuration, text);
}

}  // namespace shoal::decision
