#include "actors/scheduler/node_evaluator.hpp"

#include <algorithm>

#include "schema/base/random.hpp"

namespace shoal::scheduler {
namespace {

// Converts a raw score. `least` and `most` are the lowest and highest raw scores of the remaining
// nodes.
int64_t scaled(Scale scale, int64_t raw, int64_t least, int64_t most) {
  switch (scale) {
    case Scale::none:
      return raw;
    case Scale::up_to_max:
      return most ? raw * score_max / most : 0;
    case Scale::down_from_max:
      return most ? score_max - raw * score_max / most : score_max;
    case Scale::between:
      return most > least ? (raw - least) * score_max / (most - least) : 0;
    case Scale::spread:
      if (raw < 0) return 0;
      return most ? (most + least - raw) * score_max / most : score_max;
  }
  return 0;
}

// Reasons can quote names of any length, and are kept for each node.
std::string shortened(std::string text) {
  constexpr size_t reason_max_bytes = 1024;
  if (text.size() <= reason_max_bytes) return text;
  size_t end = reason_max_bytes;
  while (end > 0 && (text[end] & 0xc0) == 0x80) --end;  // inside a UTF-8 character
  return text.substr(0, end) + "...";
}

int64_t steps_of_relations(const PodClass& pod) {
  const size_t terms = pod.near.size() + pod.apart.size() + pod.spread.size() + pod.images.size();
  const size_t claims = pod.claims.size() + pod.resource_claims.size();
  return static_cast<int64_t>(1 + terms / 2 + lookup_steps * (claims + pod.disks.size()));
}

}  // namespace

NodeState copy_of(const NodeState& node, Work& work) {
  const size_t entries = node.nominees.size() + node.labels.size() + node.ports.size() +
                         node.disks.size() + node.claims.size();
  work.add(lookup_steps * static_cast<int64_t>(entries));
  return node;
}

NodeEvaluator::NodeEvaluator(const Cluster& cluster, ClassPtr pod, const Profile& profile)
    : cluster_(cluster),
      profile_(profile),
      pod_(std::move(pod)),
      local_steps_(lookup_steps + steps_to_match_node(*pod_) + steps_to_count(*pod_)),
      relation_steps_(steps_of_relations(*pod_)) {
  cluster.work.add(local_steps_ + 8 * lookup_steps * std::ssize(pod_->labels));
  for (const auto& precondition : profile.preconditions) {
    if (auto obstacle = precondition.check(cluster, *pod_)) {
      obstacle_ = shortened(*std::move(obstacle));
      return;
    }
  }
  known_.resize(cluster.nodes().size());
  for (const auto& row : profile.relations)
    if (auto relation = row.prepare(cluster, *pod_))
      relations_.push_back({&row, std::move(relation)});
}

int64_t NodeEvaluator::local_steps(const NodeState& node) const {
  return local_steps_ + std::ssize(node.taints) * std::ssize(pod_->tolerations);
}

const NodeEvaluator::Known& NodeEvaluator::local(const NodeState& node) {
  auto& known = known_[node.position];
  if (known.generation == node.generation) return known;
  known.generation = node.generation;
  known.fits = false;
  cluster_.work.add(local_steps(node));
  for (const auto& filter : profile_.filters)
    if (filter.check(*pod_, node)) return known;
  known.fits = true;
  for (size_t i = 0; i < profile_.scores.size(); ++i)
    if (const auto& row = profile_.scores[i]; row.weight)
      known.scores[i] = static_cast<int32_t>(row.score(*pod_, node));
  return known;
}

bool NodeEvaluator::fits(const NodeState& node) {
  if (!cluster_.work.add(relation_steps_)) return false;
  for (const auto& [row, relation] : relations_)
    if (row->filters && !relation->fits(node)) return false;
  return local(node).fits && (node.nominees.empty() || !check(node));
}

Verdict NodeEvaluator::run_filters(const NodeState& node) const {
  if (!cluster_.work.add(local_steps(node) + relation_steps_)) return Refusal{};
  for (const auto& filter : profile_.filters)
    if (auto verdict = filter.check(*pod_, node)) return verdict;
  for (const auto& [row, relation] : relations_)
    if (auto verdict = row->filters ? relation->check(node) : Verdict()) return verdict;
  return cluster_.work.is_exhausted() ? Refusal{} : Verdict();
}

Verdict NodeEvaluator::check(const NodeState& node) {
  if (obstacle_) return Refusal{{*obstacle_}, false, ""};
  if (auto verdict = run_filters(node); verdict || node.nominees.empty()) return verdict;
  NodeState fuller = copy_of(node, cluster_.work);
  const auto count_nominees = [&](PodCount pods) {
    for (const auto& [key, nominee] : node.nominees) {
      if (nominee->priority < pod_->priority || cluster_.work.is_exhausted()) continue;
      fuller.count(*nominee, pods.all);
      count(*nominee, node.position, pods);
    }
  };
  count_nominees(one_pod);
  auto verdict = run_filters(fuller);
  count_nominees(-one_pod);
  return verdict;
}

const std::vector<uint32_t>& NodeEvaluator::feasible(size_t start, size_t enough,
                                                     size_t& examined) {
  feasible_.clear();
  examined = 0;
  const auto& nodes = cluster_.nodes();
  if (obstacle_) return feasible_;
  for (size_t at = start; examined < nodes.size() && feasible_.size() < enough; ++examined, ++at) {
    if (at >= nodes.size()) at = 0;
    if (fits(*nodes[at])) feasible_.push_back(static_cast<uint32_t>(at));
  }
  if (cluster_.work.is_exhausted()) feasible_.clear();
  return feasible_;
}

template <class Raw>
void NodeEvaluator::add_scores(int64_t weight, Scale scale, Raw raw) {
  if (weight == 0) return;
  int64_t least = INT64_MAX, most = 0;
  if (scale == Scale::between) most = INT64_MIN;
  for (size_t i = 0; i < feasible_.size(); ++i) {
    raw_[i] = raw(feasible_[i]);
    if (scale == Scale::spread && raw_[i] < 0) continue;
    least = std::min(least, raw_[i]);
    most = std::max(most, raw_[i]);
  }
  if (std::ranges::count(raw_, raw_.front()) == std::ssize(raw_)) return;  // it favours no node
  for (size_t i = 0; i < feasible_.size(); ++i)
    totals_[i] += weight * scaled(scale, raw_[i], least, most);
}

size_t NodeEvaluator::best(uint64_t seed) {
  const auto& nodes = cluster_.nodes();
  raw_.assign(feasible_.size(), 0);
  totals_.assign(feasible_.size(), 0);
  for (size_t i = 0; i < profile_.scores.size(); ++i)
    add_scores(profile_.scores[i].weight, profile_.scores[i].scale,
               [&](uint32_t node) { return known_[node].scores[i]; });
  for (const auto& [row, relation] : relations_)
    add_scores(row->weight, row->scale,
               [&](uint32_t node) { return relation->score(*nodes[node]); });
  const int64_t highest = *std::max_element(totals_.begin(), totals_.end());
  auto ties = static_cast<uint64_t>(std::count(totals_.begin(), totals_.end(), highest));
  uint64_t skip = Random(seed).below(ties);
  for (size_t i = 0; i < totals_.size(); ++i)
    if (totals_[i] == highest && skip-- == 0) return feasible_[i];
  return feasible_.front();
}

void NodeEvaluator::count(const PodClass& pod, size_t node, PodCount pods) {
  cluster_.work.add(steps_to_count(pod));
  for (auto& [row, relation] : relations_) relation->count(pod, node, pods);
}

std::vector<RefusedNode> NodeEvaluator::refusals() {
  std::vector<RefusedNode> out;
  for (size_t node = 0; node < cluster_.nodes().size(); ++node) {
    auto verdict = check(*cluster_.nodes()[node]);
    if (cluster_.work.is_exhausted()) break;
    if (!verdict) continue;
    int64_t bytes = std::ssize(verdict->detail);
    for (auto& reason : verdict->reasons) {
      bytes += std::ssize(reason);
      reason = shortened(std::move(reason));
    }
    cluster_.work.add(bytes / 4);
    out.push_back({{cluster_.nodes()[node]->name, std::move(verdict->reasons),
                    shortened(std::move(verdict->detail))},
                   verdict->resolvable});
  }
  return out;
}

}  // namespace shoal::scheduler
