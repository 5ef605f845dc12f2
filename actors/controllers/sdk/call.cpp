#include "actors/controllers/sdk/call.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <tuple>

#include "actors/controllers/sdk/set_fields.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::sdk {

struct Call {
  struct Child {
    const schema::Kind* kind;
    schema::Box object;
  };
  using ChildName = std::tuple<std::string_view, std::string_view, std::string, std::string>;

  const Controller& controller;
  const external::Reconcile& reconcile;
  const Reader& read;
  external::Decision& decision;

  void* primary = nullptr;
  std::vector<schema::Box> objects = {};  // everything that was read
  std::map<const schema::Kind*, std::vector<const void*>> observed = {};
  std::map<ChildName, size_t> child_numbers = {};  // by apiVersion, kind, namespace and name
  std::vector<Child> children = {};                // in the order of their declaration
  schema::Box status = {};
  bool finalizer = false;
  std::vector<external::Unit> units = {};
  bool is_plan = false;
  std::map<ChildName, std::string> sources = {};  // the JSON of `objects`
};

namespace {

meta::ObjectMeta& metadata_of(const schema::Kind& kind, void* object) {
  return *reinterpret_cast<meta::ObjectMeta*>(static_cast<char*>(object) + kind.metadata_offset);
}

const meta::ObjectMeta& primary_metadata(const Call& call) {
  return metadata_of(*call.controller.primary, call.primary);
}

external::Kind name_of(const schema::Kind& kind) {
  return {std::string(kind.api_version), std::string(kind.kind)};
}

std::vector<external::Kind> names_of(const std::vector<const schema::Kind*>& kinds) {
  std::vector<external::Kind> out;
  for (const schema::Kind* kind : kinds) out.push_back(name_of(*kind));
  return out;
}

Call::ChildName full_name_of(const Call& call, const schema::Kind& kind, const void* object) {
  const meta::ObjectMeta& metadata = metadata_of(kind, const_cast<void*>(object));
  const bool is_default = kind.namespaced && metadata.namespace_.empty() && call.primary;
  return {kind.api_version, kind.kind, (is_default ? primary_metadata(call) : metadata).namespace_,
          metadata.name};
}

void* keep_object(Call& call, const schema::Kind& kind, std::string_view text) {
  void* object = call.objects.emplace_back(*kind.structure).get();
  read_fields(text, *kind.structure, object);
  call.sources[full_name_of(call, kind, object)] = text;
  return object;
}

std::vector<const void*> read_objects(Call& call, const schema::Kind& kind,
                                      std::string_view namespace_, std::string_view name,
                                      std::string_view selector) {
  const external::Objects found =
      call.read({call.reconcile.id, name_of(kind), std::string(kind.namespaced ? namespace_ : ""),
                 std::string(name), std::string(selector)});
  if (!found.error.empty()) throw std::runtime_error(found.error);
  std::vector<const void*> out;
  for (const auto& text : found.items) out.push_back(keep_object(call, kind, text));
  return out;
}

// A child may be a copy of an object that was read. The fields that the server maintains are not
// part of the desired state.
std::string child_text(const schema::Kind& kind, schema::Box& child) {
  meta::ObjectMeta& metadata = metadata_of(kind, child.get());
  metadata.uid = metadata.resourceVersion = "";
  metadata.generation = 0;
  metadata.creationTimestamp = {};
  metadata.managedFields.clear();
  return set_fields(kind, child.get());
}

external::Outcome outcome_of(Call& call) {
  std::erase_if(call.units, [](const auto& unit) { return unit.operations.empty(); });
  if (call.is_plan) {
    if (!call.children.empty() || call.status || call.finalizer)
      throw std::logic_error(
          "with child(), status() or keep_finalizer(), call transaction() without plan()");
    return external::Plan{std::move(call.units)};
  }
  external::Desired desired;
  desired.units = std::move(call.units);
  for (auto& [kind, object] : call.children) desired.children.push_back(child_text(*kind, object));
  if (call.status) {
    const schema::Field& field = *call.status.type().find("status");
    desired.status = set_fields(*field.structure, schema::member(field, call.status.get()));
  }
  desired.finalizer = call.finalizer;
  return desired;
}

external::Verb protocol_verb(Verb verb) {
  switch (verb) {
    case Verb::create:
      return external::Verb::create;
    case Verb::update:
      return external::Verb::update;
    case Verb::update_status:
      return external::Verb::update_status;
    case Verb::apply:
      return external::Verb::apply;
    case Verb::remove:
      break;
  }
  return external::Verb::delete_;
}

// Whether the current exception is of a type that at(), value() or std::stoi() throws.
bool is_accidental_failure() {
  try {
    throw;
  } catch (const std::out_of_range&) {
    return true;
  } catch (const std::bad_optional_access&) {
    return true;
  } catch (const std::invalid_argument& error) {
    const std::string_view text = error.what();  // only the name of the function
    return text.starts_with("sto") && text.find(' ') == text.npos;
  } catch (...) {
    return false;
  }
}

}  // namespace

external::Description describe(const Controller& controller) {
  return {controller.name,
          name_of(*controller.primary),
          std::string(controller.definition),
          names_of(controller.children),
          names_of(controller.reads),
          names_of(controller.writes),
          {controller.actor_types.begin(), controller.actor_types.end()},
          controller.label_selector,
          names_of(controller.optional_children),
          names_of(controller.replaced_children),
          /*probes=*/true};
}

external::Decision decide(const Controller& controller, const external::Reconcile& reconcile,
                          const Reader& read) {
  external::Decision decision;
  decision.reconcile = reconcile.id;
  try {
    Call call{controller, reconcile, read, decision};
    call.primary = keep_object(call, *controller.primary, reconcile.object);
    controller.reconcile(call.primary, call);
    decision.outcome = outcome_of(call);
  } catch (...) {
    decision.outcome = current_failure();
    decision.accidental = is_accidental_failure();
    decision.requeue_after_ms = 0;
    decision.actors.clear();
  }
  return decision;
}

std::string current_failure() {
  try {
    throw;
  } catch (const std::exception& error) {
    return *error.what() ? error.what() : "an exception without a message";
  } catch (...) {
    return "an exception that is not a std::exception";
  }
}

void UntypedTransaction::add(Verb verb, const schema::Kind& kind, const void* object) {
  std::string text = set_fields(kind, object);
  const auto source = call_->sources.find(full_name_of(*call_, kind, object));
  if ((verb == Verb::update || verb == Verb::update_status) && source != call_->sources.end())
    text = with_unknown_fields(*kind.structure, text, source->second);
  call_->units[unit_].operations.push_back({protocol_verb(verb), std::move(text)});
}

bool UntypedContext::terminating() const {
  return !primary_metadata(call_).deletionTimestamp.is_zero();
}

void UntypedContext::keep_finalizer() {
  call_.finalizer = true;
}

void UntypedContext::event(std::string reason, std::string message) {
  call_.decision.events.push_back({false, std::move(reason), std::move(message)});
}

void UntypedContext::warning(std::string reason, std::string message) {
  call_.decision.events.push_back({true, std::move(reason), std::move(message)});
}

void UntypedContext::requeue_after(Duration delay) {
  // In the protocol, 0 means never.
  const auto ms = static_cast<uint64_t>(
      std::max<int64_t>(1, std::chrono::ceil<std::chrono::milliseconds>(delay).count()));
  uint64_t& shortest = call_.decision.requeue_after_ms;
  if (shortest == 0 || ms < shortest) shortest = ms;
}

WallTime UntypedContext::now() const {
  return WallTime(std::chrono::milliseconds(call_.reconcile.now_unix_ms));
}

api::Time UntypedContext::timestamp() const {
  return api::Time::from_unix_ns(to_unix_ns(now()));
}

uint64_t UntypedContext::seed() const {
  return call_.reconcile.seed;
}

const std::vector<std::string>& UntypedContext::refusals() const {
  return call_.reconcile.refusals;
}

bool UntypedContext::selected() const {
  return !call_.reconcile.deselected;
}

void UntypedContext::metric(std::string name, double value,
                            const api::StringMap<std::string>& labels) {
  call_.decision.metrics.push_back({std::move(name), {}, value});
  for (const auto& [label, text] : labels)
    call_.decision.metrics.back().labels.push_back({label, text});
}

bool UntypedContext::is_defined(const schema::Kind& kind) const {
  return std::ranges::none_of(call_.reconcile.missing_kinds, [&](const external::Kind& missing) {
    return missing.api_version == kind.api_version && missing.kind == kind.kind;
  });
}

const void* UntypedContext::primary() const {
  return call_.primary;
}

const std::string& UntypedContext::own_namespace() const {
  return primary_metadata(call_).namespace_;
}

void* UntypedContext::desired_child(const schema::Kind& kind, std::string_view namespace_,
                                    std::string_view name) {
  if (name.empty()) throw std::logic_error("a child " + std::string(kind.kind) + " needs a name");
  if (namespace_ == own_namespace()) namespace_ = {};
  const auto [number, is_new] = call_.child_numbers.try_emplace(
      {kind.api_version, kind.kind, std::string(namespace_), std::string(name)},
      call_.children.size());
  if (is_new) {
    call_.children.push_back({&kind, schema::Box(*kind.structure)});
    meta::ObjectMeta& metadata = metadata_of(kind, call_.children.back().object.get());
    metadata.namespace_ = namespace_;
    metadata.name = name;
  }
  return call_.children[number->second].object.get();
}

void* UntypedContext::desired_status() {
  if (!call_.status) call_.status = schema::Box(*call_.controller.primary->structure);
  return call_.status.get();
}

void UntypedContext::put_condition(std::vector<meta::Condition>& desired,
                                   const std::vector<meta::Condition>& old, std::string type,
                                   bool holds, std::string reason, std::string message) const {
  const auto known = std::ranges::find(desired, type, &meta::Condition::type);
  meta::Condition& condition = known == desired.end() ? desired.emplace_back() : *known;
  condition.status = holds ? "True" : "False";
  const auto before = std::ranges::find(old, type, &meta::Condition::type);
  const bool unchanged = before != old.end() && before->status == condition.status;
  condition.lastTransitionTime = unchanged ? before->lastTransitionTime : timestamp();
  condition.observedGeneration = primary_metadata(call_).generation;
  condition.type = std::move(type);
  condition.reason = std::move(reason);
  condition.message = std::move(message);
}

void UntypedContext::use_plan() {
  call_.is_plan = true;
}

UntypedTransaction UntypedContext::add_transaction(std::string why) {
  call_.units.push_back({{}, std::move(why)});
  return {call_, call_.units.size() - 1};
}

const std::vector<const void*>& UntypedContext::observed_children(const schema::Kind& kind) {
  const auto [found, is_new] = call_.observed.try_emplace(&kind);
  if (!is_new) return found->second;
  const schema::TypeMeta wanted{std::string(kind.api_version), std::string(kind.kind)};
  for (const auto& text : call_.reconcile.children) {
    // Most children of other kinds need not be parsed.
    if (text.find('"' + wanted.kind + '"') == std::string::npos) continue;
    const auto document = schema::JsonDocument::parse(text);
    const auto type = document.ok() ? document->type() : document.status();
    if (!type.ok()) throw std::runtime_error("cannot read a child: " + type.status().message());
    if (*type == wanted) found->second.push_back(keep_object(call_, kind, text));
  }
  return found->second;
}

const void* UntypedContext::read_one(const schema::Kind& kind, std::string_view namespace_,
                                     std::string_view name) {
  if (name.empty()) return nullptr;  // in the protocol, this would be a list
  if (kind.namespaced && namespace_.empty())
    throw std::logic_error("get() needs the namespace of the " + std::string(kind.kind) + " " +
                           std::string(name));
  const auto found = read_objects(call_, kind, namespace_, name, "");
  return found.empty() ? nullptr : found.front();
}

std::vector<const void*> UntypedContext::read_all(const schema::Kind& kind,
                                                  std::string_view namespace_,
                                                  std::string_view selector) {
  return read_objects(call_, kind, namespace_, "", selector);
}

bool UntypedContext::desired_actor(std::string_view type, std::string_view name,
                                   const schema::Struct& config_type, const void* config,
                                   const schema::Struct& report_type, void* report,
                                   std::string& failure) {
  auto& desired = call_.decision.actors;
  if (std::ranges::find(desired, name, &external::DesiredActor::name) != desired.end())
    throw std::logic_error("the actor " + std::string(name) + " is declared twice");
  desired.push_back({std::string(name), std::string(type), set_fields(config_type, config)});
  const auto& running = call_.reconcile.actors;
  const auto state = std::ranges::find(running, name, &external::ActorState::name);
  if (state == running.end()) return false;
  failure = state->failure;
  if (!state->report.empty()) read_fields(state->report, report_type, report);
  return !state->report.empty();
}

}  // namespace shoal::sdk
