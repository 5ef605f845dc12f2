#include "actors/controllers/decision/draft_builder.hpp"

#include <xxhash.h>

#include <algorithm>

#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/writes/registry/metadata_rules.hpp"
#include "actors/api/writes/registry/versions.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/apply/tree.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/extent.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::decision {
namespace {

constexpr size_t why_bytes_max = 256, reason_bytes_max = 128, message_bytes_max = 1024;

std::string_view text_in(const json::Value* object, std::string_view name) {
  const json::Value* found = object ? object->find(name) : nullptr;
  return found ? found->text_or_empty() : std::string_view();
}

std::string shortened(std::string_view text, size_t bytes_max) {
  return json::repair_utf8(text.substr(0, bytes_max));
}

Status too_much_work() {
  return {Code::too_large, "the objects of the decision have more than " +
                               std::to_string(work_bytes_max >> 20) + " MiB in all"};
}

// The same as merge(live, configuration, rule) == live, but it copies only lists and values.
bool is_merged(const json::Value& live, const json::Value& configuration, const apply::Rule& rule) {
  if ((rule.form != apply::Form::record && rule.form != apply::Form::map) || !live.is_object() ||
      !configuration.is_object())
    return apply::merge(live, configuration, rule) == live;
  const json::MemberIndex in_live(&live);
  return std::ranges::all_of(configuration.members(), [&](const json::Member& wanted) {
    const json::Value* found = in_live.find(wanted.key);
    const auto inner = found ? rule.member(wanted.key) : std::nullopt;
    return found && is_merged(*found, wanted.value, inner ? inner->rule : apply::Rule());
  });
}

// Returns whether the manager owns exactly the fields of the configuration, and they have these
// values. This is several times faster than an apply. It is false if defaults have changed a value.
bool is_in_force(const schema::Kind& kind, const schema::Box& stored,
                 const apply::FieldOwner& manager, json::Value configuration) {
  const auto& entries = objects::metadata_of(kind, stored).managedFields;
  const auto own = std::ranges::find_if(entries, [&](const auto& entry) {
    return entry.manager == manager.name && entry.operation == apply::operation_apply &&
           entry.subresource == manager.subresource && entry.apiVersion == manager.api_version;
  });
  if (own == entries.end()) return false;
  const auto versions = api::versions_of(kind);
  const auto rule = versions->rule(kind.api_version);
  if (!rule) return false;
  configuration.erase("apiVersion");
  configuration.erase("kind");
  std::vector<std::string> errors;
  const apply::FieldSet fields = apply::without_identity(
      apply::without_branches(apply::fields_of(configuration, *rule, errors),
                              api::unownable_fields(kind, manager.subresource)));
  if (!errors.empty() || apply::print_fields(fields) != own->fieldsV1.text()) return false;
  schema::Box bare = stored.clone();
  objects::metadata_of(kind, bare).managedFields.clear();
  if (kind.has_status && !configuration.find("status"))
    api::clear_field(*kind.structure, "status", bare);
  return is_merged(api::tree_of(bare), configuration, *rule);
}

Result<schema::Box> merged_object(const Draft& draft, const std::string& manager, WallTime now,
                                  const json::Value& configuration, const schema::Box* stored) {
  api::Call call;
  call.kind = draft.target.kind;
  call.target.name = draft.target.name;
  for (const auto& subresource : call.kind->subresources)
    if (subresource.name == draft.wanted.subresource) call.subresource = &subresource;
  api::WriteContext context;
  context.manager = {manager, draft.wanted.subresource};
  context.now = now;
  const api::WriteOptions options{.field_manager = manager, .force = true};
  auto merged = api::applied_object(context, call, options, configuration, stored,
                                    api::Emptied::as_configured);
  // Like Kubernetes, the API server reports a field that does not exist as its own error.
  if (merged.status().code() == Code::internal) return api::bad_request(merged.status().message());
  return merged;
}

// stringData is never stored. The controller must own the keys in data to remove them.
void move_string_data(json::Value& secret) {
  const json::Value &texts = json::at(secret, "stringData"), &data = json::at(secret, "data");
  if (!texts.is_object() || !(data.is_object() || data.is_null())) return;
  json::Members merged;
  for (const auto& [key, value] : texts.members())
    merged.push_back({key, value.is_text() ? json::Value(encode_base64(value.text())) : value});
  const json::MemberIndex in_texts(&texts);
  if (data.is_object())
    for (const json::Member& member : data.members())
      if (!in_texts.find(member.key)) merged.push_back(member);
  secret.erase("stringData");
  secret.set("data", std::move(merged));
}

}  // namespace

uint64_t Draft::settled_with(const Bytes& encoded) const {
  return XXH3_64bits_withSeed(encoded.data(), encoded.size(), hash);
}

std::string Draft::why() const {
  if (!target.kind) return "read the decision";
  const std::string_view verb = applied ? "apply" : std::string_view(wanted.verb);
  return std::string(verb) + (wanted.subresource.empty() ? " " : " the status of ") + target.text();
}

Result<Drafts> DraftBuilder::draft(const std::string& namespace_, const std::string& name,
                                   const external::Decision& decision) {
  SHOAL_TRY(access_.caller());
  const auto& named = access_.scope().spec.primary;
  SHOAL_ASSIGN(auto kind, find_kind(access_.view(), named.apiVersion, named.kind));
  primary_ = {std::move(kind), namespace_, name};
  SHOAL_ASSIGN(object_, access_.get(primary_));
  if (object_) {
    const auto& metadata = objects::metadata_of(*primary_.kind, *object_);
    uid_ = metadata.uid;
    terminating_ = controllers::is_terminating(metadata);
  }
  Drafts drafts;
  if (const auto* asked = std::get_if<external::Plan>(&decision.outcome))
    SHOAL_TRY(plan(asked->units, drafts));
  if (const auto* asked = std::get_if<external::Desired>(&decision.outcome); asked && object_)
    SHOAL_TRY(desired(*asked, drafts));
  if (work_bytes_ > work_bytes_max) return too_much_work();
  if (object_) events(decision.events, drafts);
  return drafts;
}

Result<json::Value> DraftBuilder::parse_json(std::string_view text) {
  if (text.size() > object_bytes_max)
    return {Code::too_large,
            "an object has more than " + std::to_string(object_bytes_max >> 20) + " MiB"};
  work_bytes_ += text.size();
  if (work_bytes_ > work_bytes_max) return too_much_work();
  SHOAL_TRY(json::check_values(text));
  auto tree = json::parse(text);
  if (!tree.ok()) return api::bad_request("an object is not JSON: " + tree.status().message());
  if (!tree->is_object()) return api::bad_request("a value is not a JSON object");
  return tree;
}

Result<DraftBuilder::Parsed> DraftBuilder::identify(json::Value tree) {
  const auto api_version = text_in(&tree, "apiVersion"), kind_name = text_in(&tree, "kind");
  json::Value* metadata = tree.find("metadata");
  if (api_version.empty() || kind_name.empty() || !metadata || !metadata->is_object())
    return api::bad_request("an object needs apiVersion, kind and metadata");
  SHOAL_ASSIGN(auto kind, find_kind(access_.view(), api_version, kind_name));
  std::string_view namespace_ = text_in(metadata, "namespace");
  if (namespace_.empty()) namespace_ = primary_.namespace_;
  SHOAL_ASSIGN(RequestTarget target,
               RequestTarget::of(std::move(kind), namespace_, text_in(metadata, "name")));
  if (target.kind->namespaced && target.namespace_.empty())
    return api::bad_request("the new " + std::string(kind_name) + " needs a namespace");
  metadata->erase("managedFields");
  metadata->erase("namespace");
  if (target.kind->namespaced) metadata->set("namespace", target.namespace_);
  return Parsed{std::move(target), std::move(tree)};
}

Status DraftBuilder::authorize(Draft& draft, api::Attributes wanted, std::string_view body) {
  draft.wanted = std::move(wanted);
  if (access_.scope().audit.policy) draft.body = body;
  return access_.check(draft.wanted);
}

// Call this only after the request is authorized: errors must not reveal whether an object exists.
Status DraftBuilder::load(Draft& draft) {
  if (draft.target.name.empty())
    return api::bad_request("the " + std::string(draft.target.kind->kind) + " needs metadata.name");
  if (const auto held = access_.view().snapshot().get(draft.target.key())) {
    work_bytes_ += store::body_size(*held);
    if (work_bytes_ > work_bytes_max) return too_much_work();
    draft.stored_body = store::body_of(*held);
  }
  SHOAL_ASSIGN(draft.stored, access_.get(draft.target));
  return {};
}

// `text` determines the configuration. The draft is authorized and loaded.
Status DraftBuilder::apply(Draft& draft, json::Value& configuration, std::string_view text,
                           bool may_replace) {
  const schema::Kind& kind = *draft.target.kind;
  if (kind.group.empty() && kind.kind == "Secret") move_string_data(configuration);
  const apply::FieldOwner manager{access_.scope().manager(), std::string(kind.api_version),
                                  draft.wanted.subresource};
  // The configuration of a child also contains the uid of its owner.
  draft.hash =
      XXH3_64bits_withSeed(text.data(), text.size(), XXH3_64bits(uid_.data(), uid_.size()));
  const uint64_t settled = draft.settled_with(draft.stored_body);
  if (draft.stored &&
      (known_.contains(settled) || is_in_force(kind, *draft.stored, manager, configuration))) {
    settled_.insert(settled);
    return {};
  }
  if (!draft.stored) SHOAL_TRY(access_.check(draft.target.request("create")));
  SHOAL_ASSIGN(schema::Box merged,
               merged_object(draft, manager.name, now_, configuration, draft.stored.get()));
  if (may_replace && draft.stored) {
    SHOAL_ASSIGN(draft.replacement,
                 merged_object(draft, manager.name, now_, configuration, nullptr));
  }
  auto& metadata = objects::metadata_of(kind, merged);
  if (!draft.stored) {
    if (!metadata.uid.empty()) return api::not_found(api::resource_name(kind), draft.target.name);
    metadata.resourceVersion.clear();
    draft.operation = objects::create_of(kind, std::move(merged));
  } else if (manager.subresource.empty()) {
    draft.operation = objects::update_of(kind, std::move(merged));
  } else {
    draft.operation = objects::update_status_of(kind, std::move(merged));
  }
  return {};
}

// A create, or an update of the object or its status.
Status DraftBuilder::replace(Draft& draft, std::string_view text) {
  const schema::Kind& kind = *draft.target.kind;
  const bool creates = draft.wanted.verb == "create";
  if (!creates) SHOAL_TRY(load(draft));
  SHOAL_ASSIGN(api::Body body,
               api::read_body({kind.structure, kind.api_version, kind.kind, &kind},
                              api::Media::json, text, api::FieldValidation::strict));
  SHOAL_TRY(body.wrong_kind);
  // The write goes to the target that was authorized, however a repeated key was decoded.
  auto& metadata = objects::metadata_of(kind, body.value);
  metadata.namespace_ = draft.target.namespace_;
  metadata.name = draft.target.name;
  metadata.managedFields.clear();  // the program must not write the entries of other managers
  if (creates)
    draft.operation = objects::create_of(kind, std::move(body.value));
  else if (draft.wanted.subresource.empty())
    draft.operation = objects::update_of(kind, std::move(body.value));
  else
    draft.operation = objects::update_status_of(kind, std::move(body.value));
  return {};
}

// Deleting an object that does not exist succeeds.
Status DraftBuilder::remove(Draft& draft, const json::Value& tree) {
  SHOAL_TRY(load(draft));
  if (!draft.stored) return {};
  const schema::Kind& kind = *draft.target.kind;
  const auto& stored = objects::metadata_of(kind, *draft.stored);
  const auto uid = text_in(tree.find("metadata"), "uid");
  const auto version = text_in(tree.find("metadata"), "resourceVersion");
  if ((!uid.empty() && uid != stored.uid) ||
      (!version.empty() && version != stored.resourceVersion))
    return api::conflict(api::resource_name(kind), stored.name, api::object_modified);
  if (controllers::is_terminating(stored)) return {};
  draft.operation =
      version.empty() ? objects::remove_of(kind, stored) : objects::remove_unchanged(kind, stored);
  return {};
}

Status DraftBuilder::operation(Draft& draft, const external::Operation& asked) {
  SHOAL_ASSIGN(json::Value tree, parse_json(asked.object));
  SHOAL_ASSIGN(Parsed parsed, identify(std::move(tree)));
  const RequestTarget& target = draft.target = std::move(parsed.target);
  switch (asked.verb) {
    case external::Verb::create:
      // As in the API, a rule with resourceNames does not allow this verb.
      SHOAL_TRY(authorize(draft,
                          RequestTarget{target.kind, target.namespace_, ""}.request("create"),
                          asked.object));
      if (!access_.scope().covers(target.home())) return access_.check(target.request("create"));
      return replace(draft, asked.object);
    case external::Verb::update:
      SHOAL_TRY(authorize(draft, target.request("update"), asked.object));
      return replace(draft, asked.object);
    case external::Verb::update_status:
      SHOAL_TRY(authorize(draft, target.request("update", "status"), asked.object));
      if (!target.kind->has_status)
        return api::bad_request(target.text() + " has no subresource status; use update");
      return replace(draft, asked.object);
    case external::Verb::apply:
      draft.applied = true;
      SHOAL_TRY(authorize(draft, target.request("patch"), asked.object));
      SHOAL_TRY(load(draft));
      return apply(draft, parsed.tree, asked.object);
    case external::Verb::delete_:
      SHOAL_TRY(authorize(draft, target.request("delete"), {}));
      return remove(draft, parsed.tree);
  }
  return api::bad_request("an operation has an unknown verb");
}

Status DraftBuilder::plan(const std::vector<external::Unit>& units, Drafts& drafts) {
  size_t count = 0;
  for (const auto& unit : units) count += std::max<size_t>(1, unit.operations.size());
  if (count > operations_max)
    return {Code::too_large, "the plan has " + std::to_string(count) + " operations, but at most " +
                                 std::to_string(operations_max) + " are allowed"};
  for (const auto& unit : units) {
    Batch batch{{}, shortened(unit.why, why_bytes_max)};
    for (const auto& asked : unit.operations) {
      Draft draft;
      draft.refused = operation(draft, asked);
      if (matters(draft)) batch.drafts.push_back(std::move(draft));
    }
    if (!batch.drafts.empty()) drafts.units.push_back(std::move(batch));
  }
  return {};
}

void DraftBuilder::events(const std::vector<external::Event>& events, Drafts& drafts) {
  if (events.empty()) return;
  // The Events about cluster-scoped objects are in the default namespace.
  const RequestTarget target{shoal::find_kind("", "v1", "events"),
                             primary_.kind->namespaced ? primary_.namespace_ : "default", ""};
  Draft& draft = drafts.events.emplace(Draft{target});
  draft.refused = authorize(draft, target.request("create"), {});
  if (!draft.refused.ok()) return;
  for (const auto& event : std::span(events).first(std::min(events.size(), events_max)))
    drafts.reports.push_back({event.warning, shortened(event.reason, reason_bytes_max),
                              shortened(event.message, message_bytes_max), ""});
}

}  // namespace shoal::decision
