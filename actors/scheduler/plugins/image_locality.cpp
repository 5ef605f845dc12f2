// ImageLocality prefers nodes that already have the pod's images. An image counts in proportion to
// the share of nodes that have it. Otherwise all pods would go to the first node that pulled it.

#include <algorithm>

#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// The score rises from 0 to score_max between these sizes. The maximum is for each image.
constexpr double bytes_min = 23 << 20;
constexpr double image_bytes_max = 1000 << 20;

std::string with_tag(const std::string& image) {
  const auto last = image.find_last_of(":/");
  return last != image.npos && image[last] == ':' ? image : image + ":latest";
}

struct ImageLocality final : Relation {
  std::vector<const std::map<NodeName, int64_t>*> images;
  double nodes = 0, bytes_max = 0;

  int64_t score(const NodeState& node) const override {
    double bytes = 0;
    for (const auto* holders : images)
      if (const auto here = holders->find(node.name); here != holders->end())
        bytes += double(here->second) * double(holders->size()) / nodes;
    bytes = std::clamp(bytes, bytes_min, bytes_max);
    return int64_t(score_max * (bytes - bytes_min) / (bytes_max - bytes_min));
  }
};

}  // namespace

std::unique_ptr<Relation> image_locality(const Cluster& cluster, const PodClass& pod) {
  auto locality = std::make_unique<ImageLocality>();
  for (const auto& image : pod.images)
    if (const auto* holders = cluster.nodes_with(with_tag(image)))
      locality->images.push_back(holders);
  if (locality->images.empty()) return nullptr;
  locality->nodes = double(cluster.nodes().size());
  locality->bytes_max = image_bytes_max * double(pod.images.size());
  return locality;
}

}  // namespace shoal::scheduler
