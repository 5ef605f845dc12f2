// The objects that all workers get.

#include <algorithm>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "actors/cluster/feed/receiver.hpp"
#include "actors/cluster/rules/join_token.hpp"
#include "actors/cluster/rules/node_addresses.hpp"
#include "actors/cluster/rules/node_annotations.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "actors/dns/dns_settings.hpp"
#include "actors/feed/rules/reduce.hpp"
#include "schema/codec/mail/mail.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "storage/objects/quarantine_records.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::feed {
namespace {

using objects::View;
using store::ObjectPtr;

// A worker writes the annotations of its Node, and all other workers get them.
constexpr size_t shared_annotation_bytes_max = 2048;

// The services of a worker quarantine objects of these resources.
constexpr std::string_view quarantined_resources[] = {pods_prefix, policies_prefix,
                                                      "/persistentvolumes/", "/services/",
                                                      "discovery.k8s.io/endpointslices/"};

ObjectPtr share_whole(const View&, const ObjectPtr& object) {
  return object;
}

// A worker needs the API address to protect it from Services.
ObjectPtr share_settings(const View&, const ObjectPtr& object) {
  const auto parts = objects::split_key(object->key);
  const bool is_needed = parts.name == dns::settings_name || parts.name == api::api_settings_name;
  return parts.namespace_ == "kube-system" && is_needed ? object : nullptr;
}

ObjectPtr share_public_image(const View&, const ObjectPtr& object) {
  return objects::split_key(object->key).namespace_ == images::shared_namespace ? object : nullptr;
}

ObjectPtr share_address(const View& view, const ObjectPtr& object) {
  const auto address = read_as<networking::IPAddress>(view, object->key);
  return address && controllers::is_load_balancer_address(*address) ? object : nullptr;
}

ObjectPtr share_namespace(const View& view, const ObjectPtr& object) {
  const auto whole = read_as<core::Namespace>(view, object->key);
  if (!whole) return unreadable_form(*object);
  auto reduced = named_like(*whole);
  reduced.metadata.labels = whole->metadata.labels;
  return encode_reduced(*object, std::move(reduced));
}

// Simulated nodes are not members, and other nodes send them no packets.
ObjectPtr share_node(const View& view, const ObjectPtr& object) {
  if (!view.snapshot().get(cluster::member_key(objects::split_key(object->key).name)))
    return nullptr;
  const auto whole = read_as<core::Node>(view, object->key);
  if (!whole) return unreadable_form(*object);
  auto reduced = named_like(*whole);
  for (const char* name : {cluster::networks_annotation, cluster::probe_annotation})
    if (const auto* text = whole->metadata.annotations.get(name))
      if (text->size() <= shared_annotation_bytes_max) reduced.metadata.annotations[name] = *text;
  // Each node protects these from the external IPs of Services.
  if (const auto external = cluster::addresses_of(*whole).external; !external.empty())
    reduced.status.addresses = {{"ExternalIP", external}};
  const auto& conditions = whole->status.conditions;
  const auto found = std::ranges::find(conditions, "Ready", &core::NodeCondition::type);
  if (found != conditions.end() && found->status == "True") {
    auto& ready = reduced.status.conditions.emplace_back();
    ready.type = found->type;
    ready.status = found->status;
  }
  return encode_reduced(*object, std::move(reduced));
}

// A policy without its rules isolates the same pods and allows nothing. With it, a worker knows
// that its pods must not forge their addresses, and it does not leave its static pods open.
ObjectPtr share_policy(const View& view, const ObjectPtr& object) {
  const auto whole = read_as<networking::NetworkPolicy>(view, object->key);
  if (!whole) return unreadable_form(*object);
  auto reduced = named_like(*whole);
  reduced.spec.podSelector = whole->spec.podSelector;
  reduced.spec.policyTypes = whole->spec.policyTypes;
  return encode_reduced(*object, std::move(reduced));
}

// The fingerprint would allow to guess the spec of the object.
ObjectPtr share_quarantine(const View&, const ObjectPtr& object) {
  auto record = mail::decode<objects::QuarantineRecord>(store::body_of(*object));
  if (!record.ok()) return nullptr;
  const auto is_about = [&](std::string_view prefix) { return record->key.starts_with(prefix); };
  if (std::ranges::none_of(quarantined_resources, is_about)) return nullptr;
  record->fingerprint.clear();
  return reduced_form(*object, mail::encode(*record).bytes);
}

// The agent only has to notice a rotation, after which its pods need new tokens.
ObjectPtr share_rotation(const View&, const ObjectPtr& object) {
  return reduced_form(*object, Bytes::copy(std::to_string(object->revision.value)));
}

// A client of Ceph only has to find the monitors.
ObjectPtr share_pool(const View& view, const ObjectPtr& object) {
  const auto whole = read_as<replicated::StoragePool>(view, object->key);
  if (!whole) return unreadable_form(*object);
  auto reduced = named_like(*whole);
  reduced.spec.id = whole->spec.id;
  reduced.status.id = whole->status.id;
  reduced.status.formed = whole->status.formed;
  reduced.status.monitors = whole->status.monitors;
  return encode_reduced(*object, std::move(reduced));
}

struct Sharing {
  std::string_view prefix;
  ObjectPtr (*form)(const View& view, const ObjectPtr& object);
};
constexpr Sharing sharings[] = {{"/configmaps/", share_settings},
                                {namespaces_prefix, share_namespace},
                                {nodes_prefix, share_node},
                                {"/services/", share_whole},
                                {"certificates.k8s.io/clustertrustbundles/", share_whole},
                                {"discovery.k8s.io/endpointslices/", share_whole},
                                {"networking.k8s.io/ipaddresses/", share_address},
                                {policies_prefix, share_policy},
                                {"networking.k8s.io/servicecidrs/", share_whole},
                                {"node.k8s.io/runtimeclasses/", share_whole},
                                {"shoal.dev/imageconfigs/", share_whole},
                                {"shoal.dev/keys/", share_rotation},
                                {"shoal.dev/levelholds/", share_whole},
                                {cluster::members_prefix, share_whole},
                                {"shoal.dev/pushedimages/", share_public_image},
                                {objects::quarantines_prefix, share_quarantine},
                                {"shoal.dev/storagepools/", share_pool},
                                {"storage.k8s.io/csidrivers/", share_whole}};
static_assert(cluster::keys_record_key.starts_with("shoal.dev/keys/") &&
              cluster::level_hold_key.starts_with("shoal.dev/levelholds/"));

const Sharing* sharing_of(std::string_view key) {
  for (const Sharing& sharing : sharings)
    if (key.starts_with(sharing.prefix)) return &sharing;
  return nullptr;
}

}  // namespace

bool may_be_shared(std::string_view key) {
  return sharing_of(key) != nullptr;
}

ObjectPtr shared_form(const View& view, const ObjectPtr& object) {
  const Sharing* sharing = object ? sharing_of(object->key) : nullptr;
  return sharing ? sharing->form(view, object) : nullptr;
}

ObjectPtr reduced_form(const store::Object& object, Bytes body) {
  return std::make_shared<const store::Object>(store::Object{object.key,
                                                             object.uid,
                                                             object.revision,
                                                             object.created,
                                                             flag_reduced,
                                                             {},
                                                             log::Encoding::packed,
                                                             std::move(body)});
}

// A worker has no keys, so it cannot decode an encrypted body.
ObjectPtr unreadable_form(const store::Object& object) {
  return std::make_shared<const store::Object>(store::Object{object.key,
                                                             object.uid,
                                                             object.revision,
                                                             object.created,
                                                             flag_reduced,
                                                             {},
                                                             log::Encoding::encrypted,
                                                             Bytes()});
}

}  // namespace shoal::feed
