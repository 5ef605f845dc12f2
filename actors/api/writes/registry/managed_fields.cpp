#include "actors/api/writes/registry/managed_fields.hpp"

#include <algorithm>
#include <map>
#include <span>

#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "schema/apply/apply.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/access_path.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

using apply::FieldSet;

// Whether the set contains the path or one below it.
bool has(const FieldSet& fields, std::span<const std::string> path) {
  const FieldSet* set = &fields;
  for (const std::string& step : path) {
    const FieldSet::Node* node = set->find(step);
    if (!node) return false;
    set = &node->below;
  }
  return true;
}

// An empty list that was null before counts as a change, although both are stored in the same way.
void add_empty_lists(const std::vector<std::string>& paths, const schema::Box& next,
                     apply::Changes& changes) {
  for (std::string_view rest : paths) {
    const auto held = schema::get_at(next.type(), next.get(), rest);
    if (held && held->is_array() && !held->elements().empty()) continue;  // by a default
    std::vector<std::string> path;
    while (!rest.empty()) {
      const size_t dot = std::min(rest.find('.'), rest.size());
      path.push_back("f:" + std::string(rest.substr(0, dot)));
      rest.remove_prefix(std::min(dot + 1, rest.size()));
    }
    if (!has(changes.removed, path) && !has(changes.modified, path)) changes.modified.insert(path);
  }
}

// An update has restored most of these fields already, but a new object may keep its status.
void drop_unownable(const RecordedWrite& written, apply::Changes& changes) {
  FieldSet unownable = unownable_fields(written.kind, written.subresource);
  // Some stored kinds have a status, but no subresource for it.
  if (!written.kind.has_status && !custom::as_custom(written.kind) &&
      written.kind.verbs != "create")
    unownable.insert({"f:status"});
  for (FieldSet* fields : {&changes.added, &changes.modified, &changes.removed})
    if (std::ranges::any_of(unownable.nodes(),
                            [&](auto& top) { return fields->find(top.element); }))
      *fields = apply::without_branches(*fields, unownable);
}

// Whether the set has an item of a list that lacks all fields of its key.
bool has_nameless_item(const FieldSet& fields) {
  return std::ranges::any_of(fields.nodes(), [](const FieldSet::Node& node) {
    return node.element == "k:{}" || has_nameless_item(node.below);
  });
}

// Validation lets only these items be stored without a key.
bool has_nameless_secret(const schema::Box& object) {
  return object.is<core::ServiceAccount>() &&
         std::ranges::count(object.as<core::ServiceAccount>().secrets, "",
                            &core::ObjectReference::name) != 0;
}

using VersionedChanges = std::map<std::string, apply::Changes, std::less<>>;

// What the write changes, in terms of its own version and of those of the entries.
Result<VersionedChanges> changes_in_each(const RecordedWrite& written,
                                         const apply::Entries& entries,
                                         const std::vector<std::string>& empty_lists) {
  const schema::Kind& kind = written.kind;
  const schema::Box empty = written.old ? schema::Box() : schema::Box(*kind.structure);
  const schema::Box& old = written.old ? *written.old : empty;
  VersionedChanges changes;
  SHOAL_ASSIGN(apply::Changes own, changes_in(kind.api_version, kind, old, written.next));
  if (has_nameless_item(own.added) || has_nameless_item(own.removed) || has_nameless_secret(old))
    return Status(Code::internal, "an item of a list has no key");
  add_empty_lists(empty_lists, written.next, own);
  if (!written.old || !empty_lists.empty() || kind.kind == "CertificateSigningRequest")
    drop_unownable(written, own);
  changes.emplace(kind.api_version, std::move(own));
  for (const auto& entry : entries) {
    if (changes.contains(entry.apiVersion)) continue;
    auto other =
        changes_in(entry.apiVersion, kind, old, written.sent ? *written.sent : written.next);
    if (other)
      changes.emplace(entry.apiVersion, std::move(*other));
    else if (other.status().code() != Code::not_found)
      return other.status();
  }
  return changes;
}

// The managers that Kubernetes uses when it writes its default objects.
constexpr std::string_view manager_flow_defaults = "api-priority-and-fairness-config-producer-v1",
                           manager_default_range = "kubernetes-service-cidr-controller";

std::string_view manager_name(const WriteContext& context, const RecordedWrite& written) {
  if (context.by_client || context.manager.name != manager_server) return context.manager.name;
  if (written.kind.group == "flowcontrol.apiserver.k8s.io" && written.subresource.empty())
    return manager_flow_defaults;
  if (written.kind.kind == "FlowSchema") return manager_flow_control;
  if (written.kind.kind == "ServiceCIDR" && written.subresource == "status")
    return manager_default_range;
  return manager_server;
}

// The condition of a FlowSchema, or that of the default ServiceCIDR, which has no reason.
apply::Entries with_applied_condition(apply::Entries entries, const apply::FieldOwner& manager,
                                      api::Time now) {
  const bool of_range = manager.name == manager_default_range;
  std::vector<std::string> path = {"f:status", "f:conditions",
                                   of_range ? R"(k:{"type":"Ready"})" : R"(k:{"type":"Dangling"})"};
  FieldSet fields;
  fields.insert(path);
  path.emplace_back();
  for (const char* name : {"f:lastTransitionTime", "f:message", "f:reason", "f:status", "f:type"}) {
    path.back() = name;
    if (!of_range || path.back() != "f:reason") fields.insert(path);
  }
  std::erase_if(entries, [&](const auto& entry) { return entry.manager == manager.name; });
  entries.push_back(apply::make_entry(manager, apply::operation_apply, fields, now));
  apply::sort_entries(entries);
  return entries;
}

// The entries that the write starts from.
apply::Entries entries_before(const RecordedWrite& written, apply::Entries sent) {
  const apply::Entries none;
  const auto& stored =
      written.old ? objects::metadata_of(written.kind, *written.old).managedFields : none;
  // Only writes of the object itself can change its managed fields.
  if (!written.subresource.empty() || sent.empty() || sent == stored) return stored;
  if (apply::is_reset(sent)) return none;
  auto checked = apply::checked(std::move(sent));
  if (!checked) return stored;
  return std::move(*checked);
}

}  // namespace

apply::Entries managed_fields(const WriteContext& context, const RecordedWrite& written,
                              apply::Entries sent) {
  const schema::Kind& kind = written.kind;
  if (context.manager.name.empty()) return sent;
  auto entries = entries_before(written, std::move(sent));
  // After a reset, fields are tracked again from the next server-side apply on.
  if (written.old && entries.empty()) return entries;
  const auto changes = changes_in_each(written, entries, context.manager.empty_lists);
  // Like Kubernetes, keeps the entries if the changes cannot be named in one of their versions.
  if (!changes) return entries_before(written, {});
  adapt_to_schema(kind, entries);
  const auto find_changes = [&](std::string_view api_version) -> const apply::Changes* {
    const auto found = changes->find(api_version);
    return found == changes->end() ? nullptr : &found->second;
  };
  const apply::FieldOwner manager{std::string(manager_name(context, written)),
                                  std::string(kind.api_version), std::string(written.subresource)};
  const api::Time now = api::Time::from_unix_ns(to_unix_ns(context.now));
  if (!context.by_client &&
      (manager.name == manager_flow_control || manager.name == manager_default_range))
    return with_applied_condition(std::move(entries), manager, now);
  return apply::after_update(std::move(entries), manager, now, find_changes);
}

void keep_times(const schema::Kind& kind, schema::Box& next, const schema::Box& old) {
  auto& entries = objects::metadata_of(kind, next).managedFields;
  const auto& stored = objects::metadata_of(kind, old).managedFields;
  if (entries == stored || !apply::equal_except_times(entries, stored)) return;
  auto renewed = std::exchange(entries, stored);
  if (!schema::equal(*kind.structure, next.get(), old.get())) entries = std::move(renewed);
}

}  // namespace shoal::api
