// ImageArchitecture keeps a pod on the nodes that can run its pushed images. The cluster does not
// know the architectures of images in a registry.

#include <algorithm>

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/images/image_lookup.hpp"

namespace shoal::scheduler {
namespace {

constexpr size_t listed_bytes_max = 200;  // users can edit the annotation, and messages quote it
constexpr int64_t name_steps = 30;        // to parse the name of an image

struct ImageArchitecture final : Relation {
  std::map<std::string, std::string> built_for;  // a list of architectures, and an image with it

  Verdict check(const NodeState& node) const override {
    const auto* own = node.labels.get("kubernetes.io/arch");
    for (const auto& [architectures, image] : built_for)
      if (own && std::ranges::count(split_at(architectures, ','), *own) == 0)
        return Refusal{
            {"node(s) didn't match the architecture of a pushed image (" + architectures + ")"},
            false,
            image + " is not built for linux/" + *own};
    return {};
  }
};

}  // namespace

std::unique_ptr<Relation> image_architecture(const Cluster& cluster, const PodClass& pod) {
  const auto& all = cluster.pushed_images.all;
  if (all.empty()) return nullptr;
  const auto list = [&](const std::string& namespace_) {
    std::vector<const images::PushedImage*> found;
    const std::string prefix = pod_key(namespace_, "");
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix); ++at)
      found.push_back(at->second.get());
    cluster.work.add(static_cast<int64_t>(found.size()) * name_steps);
    return found;
  };
  auto relation = std::make_unique<ImageArchitecture>();
  for (const auto& text : pod.images) {
    const auto name = oci::parse_name(text);
    if (!name.ok() || !cluster.work.add(name_steps)) continue;
    const auto* image =
        images::find_version<const images::PushedImage*>(list, pod.namespace_, *name);
    if (!image) continue;
    if (const auto* listed = image->metadata.annotations.get(images::architectures_annotation))
      relation->built_for.emplace(listed->substr(0, listed_bytes_max), image->spec.image);
  }
  if (relation->built_for.empty()) return nullptr;
  return relation;
}

}  // namespace shoal::scheduler
