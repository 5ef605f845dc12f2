#include "node/runtime/images/rules/copies.hpp"

#include <algorithm>

#include "actors/cluster/rules/placement.hpp"

namespace shoal::images {
namespace {

bool has_copy_of(const PushedImage& image, const NodeName& node) {
  return std::ranges::count(image.status.nodes, node) > 0;
}

bool has_problem(const PushedImage& image, const NodeName& node) {
  return std::ranges::count(image.status.problems, node, &ImageProblem::node) > 0;
}

NodeName take_best(const std::string& key, std::vector<NodeName>& candidates) {
  const NodeName best = cluster::host_of(key, candidates);
  std::erase(candidates, best);
  return best;
}

}  // namespace

std::vector<NodeName> holders_of(const PushedImage& image, const ImageNodes& nodes) {
  // An image that exists nowhere is a problem on every node, so the list must end somewhere.
  constexpr size_t holders_max = 2 * copies_wanted;
  const std::string key =
      image.metadata.namespace_ + "/" + image.spec.image.substr(0, image.spec.image.rfind(':'));
  std::vector<NodeName> holders;
  size_t able = 0;
  std::vector<NodeName> candidates = nodes.replicas;
  while (!candidates.empty() && able < copies_wanted && holders.size() < holders_max) {
    holders.push_back(take_best(key, candidates));
    able += !has_problem(image, holders.back());
  }
  return holders;
}

CopyAction copy_action_of(const NodeName& node, const PushedImage& image, const ImageNodes& nodes) {
  const auto holders = holders_of(image, nodes);
  if (std::ranges::count(holders, node)) return CopyAction::hold;
  const auto copies =
      std::ranges::count_if(holders, [&](const auto& each) { return has_copy_of(image, each); });
  return size_t(copies) >= copies_wanted ? CopyAction::drop : CopyAction::keep;
}

PushedImageStatus with_report(PushedImageStatus status, const NodeName& node, bool has_copy,
                              const std::string& problem, const ImageNodes& nodes) {
  const auto is_outdated = [&](const NodeName& name) {
    return name == node || !nodes.members.contains(name);
  };
  std::erase_if(status.nodes, is_outdated);
  std::erase_if(status.problems, [&](const ImageProblem& each) { return is_outdated(each.node); });
  if (nodes.members.contains(node) && has_copy) status.nodes.push_back(node);
  if (nodes.members.contains(node) && !problem.empty()) status.problems.push_back({node, problem});
  status.wantedCopies = int32_t(std::min(copies_wanted, nodes.replicas.size()));
  std::ranges::sort(status.nodes);
  std::ranges::sort(status.problems, {}, &ImageProblem::node);
  return status;
}

std::vector<NodeName> sources_of(const PushedImage& image, const NodeName& asking,
                                 const ImageNodes& nodes) {
  // Other nodes may have some of the blobs, from other versions or from an upload.
  std::vector<NodeName> groups[2], sources;
  for (const NodeName& node : nodes.replicas) groups[!has_copy_of(image, node)].push_back(node);
  for (auto& group : groups) {
    std::erase(group, asking);
    while (!group.empty() && sources.size() < sources_max)
      sources.push_back(take_best(asking, group));  // spreads the load
  }
  return sources;
}

}  // namespace shoal::images
