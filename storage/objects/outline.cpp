#include "storage/objects/outline.hpp"

#include <list>
#include <map>

#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::objects {
namespace {

// A copy of a kind whose descriptors list only some fields, so that decoding skips the others.
class PartialKind {
 public:
  using Paths = std::vector<std::string_view>;
  PartialKind(const schema::Kind& whole, const Paths& paths) : kind_(whole) {
    kind_.structure = part_of(*whole.structure, paths);
  }
  const schema::Kind& kind() const { return kind_; }

 private:
  const schema::Struct* part_of(const schema::Struct& whole, const Paths& paths) {
    std::map<std::string_view, Paths> by_field;
    for (const auto path : paths) {
      const size_t dot = path.find('.');
      auto& below = by_field[path.substr(0, dot)];
      if (dot != path.npos) below.push_back(path.substr(dot + 1));
    }
    auto& fields = fields_.emplace_back();
    for (const auto& [name, below] : by_field) {
      SHOAL_CHECK(whole.find(name), "an outline names a field that does not exist");
      auto& field = fields.emplace_back(*whole.find(name));
      if (!below.empty()) field.structure = part_of(*field.structure, below);
    }
    structs_.emplace_back(whole).fields = fields;
    return &structs_.back();
  }

  schema::Kind kind_;
  std::list<std::vector<schema::Field>> fields_;
  std::list<schema::Struct> structs_;
};

// Never destroyed, like other descriptors: a cached value needs its descriptor until the end.
const schema::Kind& node_outline_kind() {
  static const auto* partial =
      new PartialKind(View::kind_of<core::Node>(),
                      {"metadata.name", "metadata.labels", "spec.taints", "status.volumesAttached",
                       "status.conditions.type", "status.conditions.status"});
  return partial->kind();
}

template <class T>
Typed<T> outline_in(const BoxPtr& box) {
  if (!box) return {};
  const T* value = &box->as<T>();
  return {{box, value}, Revision{std::stoull(value->metadata.resourceVersion)}};
}

void add_whole(const View& view, const core::Pod& outline, std::vector<Typed<core::Pod>>& pods) {
  if (auto pod = view.get<core::Pod>(outline.metadata.namespace_, outline.metadata.name))
    pods.push_back(std::move(pod));
}

}  // namespace

const schema::Kind& pod_outline_kind() {
  static const auto* partial =
      new PartialKind(View::kind_of<core::Pod>(), {"metadata.name",
                                                   "metadata.namespace",
                                                   "metadata.uid",
                                                   "metadata.labels",
                                                   "metadata.annotations",
                                                   "metadata.ownerReferences",
                                                   "metadata.finalizers",
                                                   "metadata.creationTimestamp",
                                                   "metadata.deletionTimestamp",
                                                   "metadata.deletionGracePeriodSeconds",
                                                   "spec.nodeName",
                                                   "spec.schedulerName",
                                                   "spec.volumes.name",
                                                   "spec.volumes.ephemeral",
                                                   "spec.volumes.persistentVolumeClaim",
                                                   "spec.resourceClaims",
                                                   "spec.hostname",
                                                   "spec.subdomain",
                                                   "status.phase",
                                                   "status.podIP",
                                                   "status.resourceClaimStatuses",
                                                   "status.conditions.type",
                                                   "status.conditions.status",
                                                   "status.conditions.reason",
                                                   "status.conditions.lastTransitionTime",
                                                   "status.containerStatuses.containerID",
                                                   "status.containerStatuses.restartCount",
                                                   "status.initContainerStatuses.restartCount"});
  return partial->kind();
}

Typed<core::Pod> get_pod_outline(const View& view, std::string_view namespace_,
                                 std::string_view name) {
  return outline_in<core::Pod>(view.get(pod_outline_kind(), namespace_, name));
}

Typed<core::Node> get_node_outline(const View& view, std::string_view name) {
  return outline_in<core::Node>(view.get(node_outline_kind(), "", name));
}

std::vector<Typed<core::Pod>> owned_pod_outlines(const View& view, Owner owner,
                                                 const OutlineTest& suffices) {
  std::vector<Typed<core::Pod>> pods;
  view.each_owned_by(pod_outline_kind(), owner, [&](const BoxPtr& box) {
    if (auto pod = outline_in<core::Pod>(box); suffices(*pod))
      pods.push_back(std::move(pod));
    else
      add_whole(view, *pod, pods);
    return true;
  });
  return pods;
}

void each_pod_outline(const View& view, std::string_view namespace_, const OutlineTest& visit) {
  view.each(pod_outline_kind(), namespace_,
            [&](const BoxPtr& box) { return visit(*outline_in<core::Pod>(box)); });
}

std::vector<Typed<core::Pod>> pods_by_outline(const View& view, std::string_view namespace_,
                                              const OutlineTest& wanted, size_t max) {
  std::vector<Typed<core::Pod>> pods;
  each_pod_outline(view, namespace_, [&](const core::Pod& pod) {
    if (wanted(pod)) add_whole(view, pod, pods);
    return pods.size() < max;
  });
  return pods;
}

std::vector<Typed<core::Node>> node_outlines(const View& view) {
  std::vector<Typed<core::Node>> nodes;
  view.each(node_outline_kind(), "", [&](const BoxPtr& box) {
    nodes.push_back(outline_in<core::Node>(box));
    return true;
  });
  return nodes;
}

void each_node_outline(const View& view, const std::function<bool(const core::Node&)>& visit) {
  view.each(node_outline_kind(), "",
            [&](const BoxPtr& box) { return visit(box->as<core::Node>()); });
}

const schema::Kind& whole_kind(const schema::Kind& kind) {
  if (&kind == &pod_outline_kind()) return View::kind_of<core::Pod>();
  return &kind == &node_outline_kind() ? View::kind_of<core::Node>() : kind;
}

}  // namespace shoal::objects
