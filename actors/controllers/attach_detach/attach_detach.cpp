#include "actors/controllers/attach_detach/attach_detach.hpp"

#include <algorithm>

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/framework/pod_index.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "storage/objects/outline.hpp"

namespace shoal::controllers {
namespace {

using objects::Typed;
using objects::View;
using storage::VolumeAttachment;
using OnNode = AttachDetachController::OnNode;

// The unique name of a PersistentVolume or an attachment; empty if it is not of this controller.
std::string unique_name_in(const objects::BoxPtr& box) {
  if (!box) return {};
  if (box->is<VolumeAttachment>()) {
    const auto* name = box->as<VolumeAttachment>().metadata.annotations.get(attached_volume_key);
    return name ? *name : "";
  }
  const auto& volume = box->as<core::PersistentVolume>();
  if (!has_csi_driver(volume)) return {};
  return unique_volume_name(volume.spec.csi->driver, volume.spec.csi->volumeHandle);
}

const schema::Kind& volume_kind() {
  return View::kind_of<core::PersistentVolume>();
}

struct VolumeIndex {
  static constexpr std::string_view sources[] = {"/persistentvolumes/"};
  static VolumeIndex derive(const View& view) {
    VolumeIndex index;
    view.each(volume_kind(), "", [&](const objects::BoxPtr& box) {
      if (const auto unique = unique_name_in(box); !unique.empty())
        index.names[unique].push_back(box->as<core::PersistentVolume>().metadata.name);
      return true;
    });
    return index;
  }
  std::vector<std::string> of(const std::string& unique) const {
    return names.contains(unique) ? names.at(unique) : std::vector<std::string>();
  }
  std::map<std::string, std::vector<std::string>> names;  // by unique name
};

struct ListingNodes {
  static constexpr std::string_view sources[] = {"/nodes/"};
  static ListingNodes derive(const View& view) {
    ListingNodes index;
    for (const auto& node : objects::node_outlines(view))
      for (const auto& volume : node->status.volumesAttached)
        index.by_volume.emplace(volume.name, node->metadata.name);
    return index;
  }
  std::multimap<std::string, NodeName> by_volume;
};

std::optional<ObjectName> representative(const View& view, const std::string& unique) {
  if (unique.empty()) return {};
  if (const auto volumes = view.derived<VolumeIndex>()->of(unique); !volumes.empty())
    return ObjectName{&volume_kind(), "", volumes[0]};
  if (const auto attachments = attachments_of(view, unique); !attachments.empty())
    return ObjectName{&View::kind_of<VolumeAttachment>(), "", attachments[0]->metadata.name};
  return {};
}

bool needs_volumes(const core::Pod& pod) {
  const bool stopped = is_terminating(pod.metadata) && pod.metadata.deletionGracePeriodSeconds == 0;
  return !pod.spec.nodeName.empty() && !is_finished(pod) && !stopped;
}

void add_nodes_of_pods(const View& view, const Typed<core::PersistentVolume>& volume,
                       std::map<NodeName, OnNode>& nodes) {
  const auto& reference = volume->spec.claimRef;
  if (!reference || !needs_attachment(view, *volume)) return;
  const auto claim = view.get<core::PersistentVolumeClaim>(reference->namespace_, reference->name);
  if (!claim || claim->spec.volumeName != volume->metadata.name ||
      !is_reserved_for(*volume, *claim))
    return;
  for (const auto& pod :
       pods_with_claim(view, reference->namespace_, ClaimKind::volume, reference->name))
    for (const auto& each : pod->spec.volumes)
      if (needs_volumes(*pod) && claim_of(*pod, each) == reference->name &&
          (!each.ephemeral || controlled_by(claim->metadata, pod->metadata.uid)))
        nodes[pod->spec.nodeName].wanted = volume;
}

bool reports_ready(const core::Node& node) {
  return std::ranges::any_of(node.status.conditions, [](const auto& condition) {
    return condition.type == "Ready" && condition.status == "True";
  });
}

bool is_out_of_service(const core::Node& node) {
  return std::ranges::any_of(node.spec.taints, [](const auto& taint) {
    return taint.key == "node.kubernetes.io/out-of-service";
  });
}

bool may_detach(const std::string& unique, const OnNode& on, const Inputs& inputs,
                objects::Plan& plan) {
  if (on.node) {
    if (!std::ranges::count(on.node->status.volumesInUse, unique)) return true;
    if (is_out_of_service(*on.node)) return true;
  }
  const std::string& fact = on.attachment->metadata.uid;
  if (on.node && reports_ready(*on.node)) {
    inputs.times->forget(fact);
    return false;
  }
  const Duration left = inputs.times->seen(fact) + unmount_wait_max - inputs.now;
  if (left <= Duration::zero()) return true;
  plan.requeue_after = std::min(left, plan.requeue_after.value_or(left));
  return false;
}

VolumeAttachment new_attachment(const std::string& unique, const OnNode& on) {
  VolumeAttachment attachment;
  attachment.metadata.name = attachment_name(*on.wanted->spec.csi, on.node->metadata.name);
  attachment.metadata.annotations[attached_volume_key] = unique;
  attachment.spec.attacher = on.wanted->spec.csi->driver;
  attachment.spec.nodeName = on.node->metadata.name;
  attachment.spec.source.persistentVolumeName = on.wanted->metadata.name;
  return attachment;
}

void list_as_attached(core::Node node, const std::string& unique, bool attached,
                      objects::Unit& unit) {
  auto& all = node.status.volumesAttached;
  const bool listed = std::erase_if(all, [&](const auto& each) { return each.name == unique; }) > 0;
  if (listed == attached) return;
  if (attached) all.push_back({unique, ""});
  std::ranges::sort(all, {}, &core::AttachedVolume::name);
  unit.operations.push_back(objects::update_status_of(std::move(node)));
}

void enqueue_volume(const View& view, const std::string& unique, std::vector<ObjectName>& out) {
  if (auto object = representative(view, unique)) out.push_back(std::move(*object));
}

void enqueue_representative(const ObjectChange& seen, const View& view,
                            std::vector<ObjectName>& out) {
  for (const auto& box : {seen.before, seen.after}) enqueue_volume(view, unique_name_in(box), out);
}

void enqueue_bound_volume(const View& view, const core::PersistentVolumeClaim& claim,
                          std::vector<ObjectName>& out) {
  enqueue_volume(view, unique_name_in(view.get(volume_kind(), "", claim.spec.volumeName)), out);
}

void enqueue_volumes_of(const View& view, const core::Pod& pod, std::vector<ObjectName>& out) {
  for (const auto& volume : pod.spec.volumes)
    if (const auto name = claim_of(pod, volume); !name.empty())
      if (const auto claim = view.get<core::PersistentVolumeClaim>(pod.metadata.namespace_, name))
        enqueue_bound_volume(view, *claim, out);
}

void enqueue_for_claim(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  const auto& box = seen.after ? seen.after : seen.before;
  enqueue_bound_volume(view, box->as<core::PersistentVolumeClaim>(), out);
}

void enqueue_for_consumer(const ObjectChange& seen, const View& view,
                          std::vector<ObjectName>& out) {
  const bool before = seen.before && needs_volumes(seen.before->as<core::Pod>());
  const bool after = seen.after && needs_volumes(seen.after->as<core::Pod>());
  if (before != after)
    enqueue_volumes_of(view, (after ? seen.after : seen.before)->as<core::Pod>(), out);
}

void enqueue_for_node(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  if (!seen.before)
    for (const auto& pod : view.by_index<core::Pod>("node", seen.metadata().name))
      enqueue_volumes_of(view, *pod, out);
  // A volume that both versions list as attached and in use is affected only by the node's health.
  std::map<std::string, int> mentions;
  bool healthy = true;
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const auto& node = box->as<core::Node>();
    for (const auto& unique : node.status.volumesInUse) ++mentions[unique];
    for (const auto& volume : node.status.volumesAttached) ++mentions[volume.name];
    healthy = healthy && reports_ready(node) && !is_out_of_service(node);
  }
  for (const auto& [unique, count] : mentions)
    if (count != 4 || !healthy) enqueue_volume(view, unique, out);
}

void enqueue_for_driver(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  for (const auto& volume : view.list<core::PersistentVolume>(""))
    if (volume->spec.csi && volume->spec.csi->driver == seen.metadata().name)
      out.push_back({&volume_kind(), "", volume->metadata.name});
}

}  // namespace

std::vector<const schema::Kind*> AttachDetachController::primaries() {
  return {&volume_kind(), &View::kind_of<VolumeAttachment>()};
}

AttachDetachController::Observed AttachDetachController::observe(const View& view,
                                                                 const ObjectName& object) {
  Observed observed{unique_name_in(view.get(*object.kind, "", object.name)), {}};
  auto& [unique, nodes] = observed;
  if (representative(view, unique) != object) return {};
  for (const auto& volume : view.derived<VolumeIndex>()->of(unique))
    add_nodes_of_pods(view, view.get<core::PersistentVolume>("", volume), nodes);
  for (const auto& each : attachments_of(view, unique))
    nodes[each->spec.nodeName].attachment = each;
  // Somebody else may have deleted an attachment.
  const auto listing = view.derived<ListingNodes>();
  for (auto [at, end] = listing->by_volume.equal_range(unique); at != end; ++at)
    nodes.try_emplace(at->second);
  for (auto& [node, on] : nodes) on.node = view.get<core::Node>("", node);
  return observed;
}

objects::Plan AttachDetachController::reconcile(const Observed& observed, const Inputs& inputs) {
  const auto& [unique, nodes] = observed;
  objects::Plan plan;
  bool taken = std::ranges::any_of(nodes, [](auto& each) { return bool(each.second.attachment); });
  for (const auto& [node, on] : nodes) {
    objects::Unit unit{.why = "update the attached volumes of " + node};
    const bool exists = on.attachment && !is_terminating(on.attachment->metadata);
    bool attached = exists && on.attachment->status.attached;
    if (exists && on.wanted) inputs.times->forget(on.attachment->metadata.uid);
    if (exists && !on.wanted && may_detach(unique, on, inputs, plan)) {
      unit = objects::unit_of(objects::remove_of(*on.attachment), "detach from " + node);
      attached = false;
    } else if (!on.attachment && on.wanted && on.node &&
               (!taken || allows_many_nodes(*on.wanted))) {
      unit = objects::unit_of(objects::create_of(new_attachment(unique, on)), "attach to " + node);
      taken = true;
    }
    if (on.node) list_as_attached(*on.node, unique, attached, unit);
    if (!unit.operations.empty()) plan.units.push_back(std::move(unit));
  }
  return plan;
}

std::vector<Watch> AttachDetachController::watches() {
  return {watch<core::PersistentVolume>(enqueue_representative),
          watch<VolumeAttachment>(enqueue_representative),
          watch<core::PersistentVolumeClaim>(enqueue_for_claim),
          watch<core::Pod>(enqueue_for_consumer),
          watch<core::Node>(enqueue_for_node),
          watch<storage::CSIDriver>(enqueue_for_driver)};
}

}  // namespace shoal::controllers
