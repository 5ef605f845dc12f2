#include "node/workers/writes/rules/confine.hpp"

#include <algorithm>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/authorization/node_authorizer.hpp"
#include "actors/api/writes/registry/write_steps.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "node/workers/writes/rules/kind_rules.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/codec/capnp/message.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/model/walk/element_access.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::workers {
namespace {

using Verb = objects::Operation::Verb;

constexpr unsigned bit_of(Verb verb) {
  return 1u << static_cast<unsigned>(verb);
}
constexpr unsigned creates = bit_of(Verb::create), updates = bit_of(Verb::update),
                   reports = bit_of(Verb::update_status), removes = bit_of(Verb::remove);

// These say whether an object belongs to the requester. For a creation, it is the new object.
bool has_node_name(const Requester& by, const objects::Operation& named, const schema::Box&) {
  return named.name == by.node;
}
bool is_own_lease(const Requester& by, const objects::Operation& named, const schema::Box&) {
  return named.name == by.node && named.namespace_ == "kube-node-lease";
}
template <class T>
bool is_on_node(const Requester& by, const objects::Operation&, const schema::Box& object) {
  return object.as<T>().spec.nodeName == by.node;
}
bool has_folder_here(const Requester& by, const objects::Operation&, const schema::Box& volume) {
  const auto folder = controllers::local_folder_of(volume.as<core::PersistentVolume>());
  return folder && check_node({by.worker, folder->node, by.view}).ok();
}
bool is_writer(const Requester& by, const objects::Operation&, const schema::Box& volume) {
  return volume.as<replicated::ReplicatedVolume>().status.writer.node == by.node;
}
bool is_checked_elsewhere(const Requester&, const objects::Operation&, const schema::Box&) {
  return true;
}

Reason part_of_node(const Write& write) {
  return plain_metadata(write, "Node", write.by.node);
}
Reason no_further_rule(const Write&) {
  return "";
}

struct KindRule {
  std::string_view group, version, plural;
  unsigned verbs;
  // The node authorizer must allow these verbs too. A kubelet does not use the others.
  unsigned authorized;
  bool (*owns)(const Requester&, const objects::Operation&, const schema::Box&);
  Reason (*check)(const Write&);
  size_t max_kib;
};
// clang-format off
constexpr KindRule kind_rules[] = {
    {"", "v1", "pods", creates | reports | removes, ~0u, is_on_node<core::Pod>, pod_rule, 256},
    {"coordination.k8s.io", "v1", "leases", creates | updates, ~0u, is_own_lease, part_of_node, 16},
    {"", "v1", "nodes", creates | updates | reports, ~0u, has_node_name, node_rule, 128},
    {"", "v1", "events", creates, ~0u, is_checked_elsewhere, event_rule, 4},
    {"storage.k8s.io", "v1", "csinodes", creates | updates, ~0u, has_node_name, part_of_node, 32},
    {"", "v1", "persistentvolumeclaims", reports, ~0u, is_checked_elsewhere, claim_rule, 16},
    {"", "v1", "persistentvolumes", updates, 0, has_folder_here, volume_rule, 256},
    {"shoal.dev", "v1alpha1", "replicatedvolumes", reports, 0, is_writer, writer_rule, 64},
    {"resource.k8s.io", "v1", "resourceslices", removes, 0,
     is_on_node<resource::ResourceSlice>, no_further_rule, 0},
    {"certificates.k8s.io", "", "podcertificaterequests", creates | removes, 0,
     is_on_node<certificates::PodCertificateRequest>, certificate_rule, 32}};
// clang-format on

const KindRule* rule_of(std::string_view plural) {
  const auto found = std::ranges::find(kind_rules, plural, &KindRule::plural);
  return found == std::end(kind_rules) ? nullptr : found;
}

bool is_ascii(std::string_view text) {
  return std::ranges::none_of(text, [](unsigned char c) { return c >= 0x80; });
}

// A message can hold values that JSON cannot. One of them would break all clients that list the
// kind. Repairs texts, and returns false for other such values.
bool make_printable(const schema::Struct& type, void* value) {
  constexpr int64_t year_10000_s = 253'402'300'800;
  const auto is_printable = [](int64_t s) { return s >= -api::unix_epoch_s && s < year_10000_s; };
  using schema::element_as, schema::Type;
  for (const schema::Field& field : type.fields) {
    void* held = schema::member(field, value);
    for (size_t i = 0, count = schema::count(field, held); i < count; ++i) {
      void* element = schema::element_at(field, held, i);
      bool ok = is_ascii(schema::key_at(field, held, i));
      if (field.type == Type::structure) ok = ok && make_printable(*field.structure, element);
      if (field.type == Type::time)
        ok = ok && is_printable(element_as<api::Time>(element).unix_s());
      if (field.type == Type::micro_time) {
        const int64_t us = element_as<api::MicroTime>(element).unix_us();
        ok = ok && is_printable(us / 1'000'000 - (us % 1'000'000 < 0));
      }
      if (!ok) return false;
      if (field.type != Type::text || is_ascii(element_as<std::string>(element))) continue;
      element_as<std::string>(element) = json::repair_utf8(element_as<std::string>(element));
    }
  }
  return true;
}

Status check_form(objects::Operation& operation) {
  const schema::Kind& kind = *operation.kind;
  const auto is_segment = [](const std::string& text) {
    return std::ranges::all_of(text,
                               [](unsigned char c) { return c > ' ' && c < 127 && c != '/'; });
  };
  if (operation.name.empty() || kind.namespaced == operation.namespace_.empty() ||
      !is_segment(operation.name) || !is_segment(operation.namespace_))
    return api::bad_request("the request has no valid name and namespace for its kind");
  const bool replaces = operation.verb == Verb::update || operation.verb == Verb::update_status;
  if ((operation.verb != Verb::create && operation.uid.empty()) ||
      (replaces && !operation.expected))
    return api::bad_request("the write of a worker must name the version that it replaces");
  if (operation.verb == Verb::remove) return {};
  auto& metadata = objects::metadata_of(kind, operation.object);
  if (metadata.name != operation.name || metadata.namespace_ != operation.namespace_ ||
      (operation.verb == Verb::create && !metadata.generateName.empty()))
    return api::bad_request("the object has another name or namespace than the request");
  metadata.managedFields.clear();
  if (make_printable(*kind.structure, operation.object.get())) return {};
  return api::bad_request("the object contains a time or a key that clients could not read");
}

// The worker cannot read Events, so it sends each repeat as a creation with a higher count.
Result<bool> repeat_event(const core::Event& stored, Revision revision, objects::Operation& write) {
  const core::Event sent = write.object.as<core::Event>();
  if (stored.reportingInstance != sent.reportingInstance ||
      stored.reportingComponent != sent.reportingComponent ||
      !(stored.involvedObject == sent.involvedObject))
    return api::forbidden(api::resource_name(*write.kind), write.name, "others have written it");
  if (sent.count <= stored.count) return false;
  core::Event& next = write.object.as<core::Event>();
  next = stored;
  next.message = sent.message;
  next.count = sent.count;
  next.lastTimestamp = sent.lastTimestamp;
  next.series = sent.series;
  write.verb = Verb::update;
  write.uid = stored.metadata.uid;
  write.expected = revision;
  return true;
}

}  // namespace

std::string pod_id(std::string_view namespace_, std::string_view name, std::string_view uid) {
  return std::string(namespace_).append("/").append(name).append("/").append(uid);
}

const schema::Kind* writable_kind(std::string_view plural) {
  const KindRule* rule = rule_of(plural);
  if (!rule) return nullptr;
  if (rule->version.empty()) return &objects::View::kind_of<certificates::PodCertificateRequest>();
  return find_kind(rule->group, rule->version, rule->plural);
}

api::Attributes attributes_of(const objects::Operation& operation) {
  api::Attributes wanted;
  wanted.verb = operation.verb == Verb::create   ? "create"
                : operation.verb == Verb::remove ? "delete"
                                                 : "update";
  wanted.group = operation.kind->group;
  wanted.version = operation.kind->version;
  wanted.resource = operation.kind->plural;
  if (operation.verb == Verb::update_status) wanted.subresource = "status";
  wanted.namespace_ = operation.namespace_;
  wanted.name = operation.name;
  return wanted;
}

Status check_node(const Requester& by) {
  // A member may have the name of a simulated node.
  if (by.node == by.worker.name || (cluster::represents(by.worker, by.node) &&
                                    !by.view.snapshot().get(cluster::member_key(by.node))))
    return {};
  return {Code::forbidden, "the worker " + by.worker.name + " can act only as its own nodes"};
}

Result<bool> confine_write(const Requester& by, objects::Operation& operation) {
  SHOAL_TRY(check_form(operation));
  SHOAL_TRY(check_node(by));
  const schema::Kind& kind = *operation.kind;
  const auto refuse = [&](const Reason& why) {
    return api::forbidden(api::resource_name(kind), operation.name,
                          "node \"" + by.node + "\" is on a worker, and " + why);
  };
  const KindRule* rule = rule_of(kind.plural);
  if (!rule || !(rule->verbs & bit_of(operation.verb))) return refuse("cannot do this");
  if (rule->authorized & bit_of(operation.verb))
    if (const auto decision = api::decide_for_node(by.view, by.node, attributes_of(operation));
        !decision.allowed)
      return refuse("is not authorized: " + decision.reason);
  const auto key = objects::key_of(kind, operation.namespace_, operation.name);
  const auto stored = by.view.snapshot().get(key);
  const bool is_new = operation.verb == Verb::create;
  const auto old = is_new ? nullptr : by.view.get(kind, operation.namespace_, operation.name);
  if (!is_new && !old) return api::not_found(api::resource_name(kind), operation.name);
  if (!rule->owns(by, operation, old ? *old : operation.object))
    return refuse("the object is not its own");
  if (old && stored->uid != operation.uid)
    return api::not_found(api::resource_name(kind), operation.name);
  if (old && operation.expected && operation.expected != stored->revision)
    return api::conflict(api::resource_name(kind), operation.name, api::object_modified);
  if (old) operation.expected = stored->revision;
  const Write write{by, operation, old.get()};
  if (const Reason why = check_size(write, rule->max_kib); !why.empty()) return refuse(why);
  if (operation.verb == Verb::update) {
    auto& metadata = objects::metadata_of(kind, operation.object);
    metadata.managedFields = objects::metadata_of(kind, *old).managedFields;
    metadata.resourceVersion = objects::metadata_of(kind, *old).resourceVersion;
  }
  if (const Reason why = rule->check(write); !why.empty()) return refuse(why);
  if (stored && operation.object.is<core::Event>())
    if (const auto event = by.view.get<core::Event>(operation.namespace_, operation.name))
      return repeat_event(*event, event.revision, operation);
  return true;
}

Reason check_size(const Write& write, size_t max_kib) {
  if (write.is(Verb::remove)) return "";
  const schema::Box& object = write.operation.object;
  if (schema::encode_message(object.type(), object.get()).size() <= max_kib << 10) return "";
  return "cannot write more than " + std::to_string(max_kib) + " KiB into this object";
}

Reason plain_metadata(const Write& write, std::string_view owner_kind, std::string_view owner) {
  static const meta::ObjectMeta none;
  const schema::Kind& kind = *write.operation.kind;
  const auto& next = objects::metadata_of(kind, write.operation.object);
  const auto& old = write.old ? objects::metadata_of(kind, *write.old) : none;
  if (!(next.labels == old.labels) || !(next.annotations == old.annotations) ||
      next.finalizers != old.finalizers || next.generateName != old.generateName)
    return "cannot change labels, annotations or finalizers of this kind";
  const auto& owners = next.ownerReferences;
  if (owners == old.ownerReferences) return "";
  const bool is_own = owners.size() == 1 && owners[0].apiVersion == "v1" &&
                      owners[0].kind == owner_kind && owners[0].name == owner &&
                      !owners[0].blockOwnerDeletion.value_or(false);
  return is_own && !owner.empty() ? "" : "cannot give the object this owner";
}

}  // namespace shoal::workers
