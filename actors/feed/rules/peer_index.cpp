#include "actors/feed/rules/peer_index.hpp"

#include <algorithm>
#include <bit>

#include "actors/feed/rules/visible.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/store/key.hpp"

namespace shoal::feed {

void PodSet::set(size_t pod, bool contained) {
  if (contains(pod) == contained) return;
  if (pod / 64 >= words_.size()) words_.resize(pod / 64 + 1);
  words_[pod / 64] ^= uint64_t(1) << pod % 64;
}

void PodSet::add(const PodSet& other) {
  words_.resize(std::max(words_.size(), other.words_.size()));
  for (size_t at = 0; at < other.words_.size(); ++at) words_[at] |= other.words_[at];
}

std::vector<size_t> PodSet::differences(const PodSet& other) const {
  std::vector<size_t> pods;
  for (size_t at = 0; at < std::max(words_.size(), other.words_.size()); ++at)
    for (uint64_t bits = word(at) ^ other.word(at); bits != 0; bits &= bits - 1)
      pods.push_back(at * 64 + size_t(std::countr_zero(bits)));
  return pods;
}

void PeerIndex::follow(const objects::View& view, const objects::Quarantine& quarantine,
                       const std::string& namespace_) {
  if (!followed_.try_emplace(namespace_).second) return;
  read_policies(view, quarantine, namespace_);
  apply_budget(view, quarantine, namespace_);
}

bool PeerIndex::has_policies(const std::string& namespace_) const {
  return !followed_.at(namespace_).empty();
}

std::string PeerIndex::first_beyond_budget(const std::string& namespace_) const {
  for (const auto& [key, policy] : followed_.at(namespace_))
    if (!policy.is_selecting) return key;
  return unread_.contains(namespace_) ? unread_.at(namespace_) : "";
}

// Calls select() for the policies within the budget. Returns true if one of them has changed.
bool PeerIndex::select_all(const objects::Quarantine& quarantine, const std::string& namespace_,
                           Policies& policies, std::span<const Group> groups) const {
  bool changed = false;
  for (auto& [key, policy] : policies) {
    if (!policy.is_selecting) break;
    const WorkMark mark = quarantine.mark(key);
    changed |= select(namespace_, policy, groups);
  }
  return changed;
}

PeerIndex::Changes PeerIndex::update(const objects::View& view,
                                     const objects::Quarantine& quarantine,
                                     const std::set<std::string>& keys) {
  Changes changes;
  ByNamespace touched;
  for (const size_t pod : std::exchange(deleted_, {})) unused_.push_back(pod);
  for (const std::string& key : keys) {
    if (key.starts_with(pods_prefix)) {
      if (has_pods_) read_pod(view, quarantine, key, touched, changes);
    } else if (key.starts_with(namespaces_prefix)) {
      const auto found = by_namespace_.find(key.substr(namespaces_prefix.size()));
      if (found != by_namespace_.end()) touched[found->first].merge(std::set(found->second));
    } else if (key.starts_with(policies_prefix)) {
      const auto found = followed_.find(std::string(store::split_key(key).namespace_));
      if (found == followed_.end()) continue;
      found->second.erase(key);
      changes.namespaces.insert(found->first);
    }
  }
  for (const std::string& name : changes.namespaces) read_policies(view, quarantine, name);
  if (touched.empty() && changes.namespaces.empty()) return changes;
  const auto groups = groups_of(view, touched);
  for (auto& [name, policies] : followed_) {
    const bool budget_changed = apply_budget(view, quarantine, name);
    const bool selection_changed = select_all(quarantine, name, policies, groups);
    if (budget_changed || selection_changed) changes.namespaces.insert(name);
  }
  return changes;
}

// Keeps the policies that it has, and omits those that exceed the budget with any number of pods.
void PeerIndex::read_policies(const objects::View& view, const objects::Quarantine& quarantine,
                              const std::string& namespace_) {
  Policies& policies = followed_.at(namespace_);
  Policies before = std::exchange(policies, {});
  unread_.erase(namespace_);
  size_t own_terms = 0, wide_terms = 0;
  const std::string prefix = std::string(policies_prefix) + namespace_ + "/";
  view.snapshot().scan(prefix, {}, [&](const store::ObjectPtr& object) {
    if (quarantine.skips(object->key)) return true;
    const WorkMark mark = quarantine.mark(object->key);
    auto known = before.extract(object->key);
    Policy policy = known ? std::move(known.mapped()) : Policy{PeerRules(view, object->key)};
    own_terms += policy.rules.own_terms();
    policy.own_terms = own_terms;
    wide_terms += policy.rules.wide_terms();
    policy.wide_terms = wide_terms;
    if (policies.size() == namespace_policies_max ||
        (own_terms + wide_terms) * compared_pods_min > namespace_comparisons_max) {
      unread_[namespace_] = object->key;
      return false;
    }
    policies.emplace(object->key, std::move(policy));
    return true;
  });
  if (policies.empty() || has_pods_) return;
  has_pods_ = true;
  ByNamespace touched;
  Changes unused;
  view.snapshot().scan(pods_prefix, {}, [&](const store::ObjectPtr& pod) {
    read_pod(view, quarantine, pod->key, touched, unused);
    return true;
  });
}

void PeerIndex::read_pod(const objects::View& view, const objects::Quarantine& quarantine,
                         const std::string& key, ByNamespace& touched, Changes& changes) {
  const WorkMark mark = quarantine.mark(key);
  std::optional<Peer> next = quarantine.skips(key) ? std::nullopt : read_peer(view, key);
  if (!next && !numbers_.contains(key)) return;
  if (unused_.empty()) {
    unused_.push_back(pods_.size());
    pods_.emplace_back();
  }
  const auto [entry, is_new] = numbers_.try_emplace(key, unused_.back());
  const size_t pod = entry->second;
  if (is_new) unused_.pop_back();
  if (!is_new && next && next->fingerprint == pods_[pod].fingerprint) return;
  const std::string namespace_(store::split_key(key).namespace_);
  touched[namespace_].insert(pod);
  changes.pods.push_back(pod);
  set_address(pod, false, touched);
  pods_[pod] = next ? std::move(*next) : Peer{key};
  set_address(pod, true, touched);
  if (next) return void(by_namespace_[namespace_].insert(pod));
  numbers_.erase(entry);
  deleted_.push_back(pod);
  by_namespace_.at(namespace_).erase(pod);
  if (by_namespace_.at(namespace_).empty()) by_namespace_.erase(namespace_);
}

// Adds the pod that loses or gets the address in return to `touched`.
void PeerIndex::set_address(size_t pod, bool shown, ByNamespace& touched) {
  const Peer& peer = pods_[pod];
  if (peer.address.empty()) return;
  auto& holders = holders_[peer.address];
  const Holder holder{peer.created, peer.key, pod};
  if (!shown) holders.erase(holder);
  if (!holders.empty()) {
    const Holder& first = *holders.begin();
    touched[std::string(store::split_key(first.key).namespace_)].insert(first.pod);
  }
  if (shown) holders.insert(holder);
  if (holders.empty()) holders_.erase(peer.address);
}

// The result is sorted by name.
std::vector<PeerIndex::Group> PeerIndex::groups_of(const objects::View& view,
                                                   const ByNamespace& pods) const {
  std::vector<Group> groups;
  for (const auto& [name, numbers] : pods) {
    Group& group = groups.emplace_back(Group{name});
    if (const auto found = view.get<core::Namespace>("", name))
      group.labels = found->metadata.labels;
    for (const size_t pod : numbers) {
      const auto holders = holders_.find(pods_[pod].address);
      group.pods.emplace_back(pod,
                              holders != holders_.end() && holders->second.begin()->pod == pod);
    }
  }
  return groups;
}

// Fills the policies that are new in the budget, and empties those that have left it. Returns true
// if there are any.
bool PeerIndex::apply_budget(const objects::View& view, const objects::Quarantine& quarantine,
                             const std::string& namespace_) {
  Policies& policies = followed_.at(namespace_);
  if (policies.empty()) return false;
  ByNamespace own;
  const auto found = by_namespace_.find(namespace_);
  const size_t own_pods = found == by_namespace_.end() ? 0 : found->second.size();
  std::optional<std::vector<Group>> own_groups, all_groups;
  bool changed = false;
  for (auto& [key, policy] : policies) {
    const size_t cost = policy.own_terms * std::max(own_pods, compared_pods_min) +
                        policy.wide_terms * std::max(numbers_.size(), compared_pods_min);
    const bool fits = cost <= namespace_comparisons_max;
    if (policy.is_selecting == fits) continue;
    policy.is_selecting = fits;
    changed = true;
    policy.isolated = policy.peers = {};
    if (!fits) continue;
    const bool is_wide = policy.rules.wide_terms() > 0;
    if (own.empty() && own_pods > 0) own.insert(*found);
    auto& groups = is_wide ? all_groups : own_groups;
    if (!groups) groups = groups_of(view, is_wide ? by_namespace_ : own);
    const WorkMark mark = quarantine.mark(key);
    select(namespace_, policy, *groups);
  }
  return changed;
}

// Returns true if one of these pods is or was a peer, or if the isolated pods have changed.
bool PeerIndex::select(const std::string& namespace_, Policy& policy,
                       std::span<const Group> groups) const {
  if (policy.rules.wide_terms() == 0)
    groups = std::ranges::equal_range(groups, std::string_view(namespace_), {}, &Group::name);
  bool changed = false;
  for (const Group& group : groups) {
    const bool is_own = group.name == namespace_;
    const auto selectors = policy.rules.selectors_in(is_own, group.labels);
    for (const auto& [pod, has_address] : group.pods) {
      const bool is_peer = has_address && policy.rules.selects(selectors, pods_[pod]);
      const bool is_isolated = is_own && pods_[pod].form && policy.rules.isolates(pods_[pod]);
      changed |=
          is_peer || policy.peers.contains(pod) || is_isolated != policy.isolated.contains(pod);
      policy.peers.set(pod, is_peer);
      policy.isolated.set(pod, is_isolated);
    }
  }
  return changed;
}

void PeerIndex::add_peers(const std::string& namespace_, const std::vector<std::string>& pods,
                          PodSet& peers) const {
  if (!has_policies(namespace_)) return;
  std::vector<size_t> numbers;
  for (const std::string& key : pods)
    if (const auto found = numbers_.find(key); found != numbers_.end())
      numbers.push_back(found->second);
  for (const auto& entry : followed_.at(namespace_)) {
    const Policy& policy = entry.second;
    if (!policy.is_selecting) break;
    if (std::ranges::any_of(numbers, [&](size_t pod) { return policy.isolated.contains(pod); }))
      peers.add(policy.peers);
  }
}

store::ObjectPtr PeerIndex::form_of(const std::string& key, const PodSet& peers) const {
  const auto found = numbers_.find(key);
  if (found == numbers_.end() || !peers.contains(found->second)) return nullptr;
  return pods_[found->second].form;
}

}  // namespace shoal::feed
