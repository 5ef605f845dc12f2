#pragma once
// For tests and the simulator: computes from scratch which objects a worker sees. This is the
// definition with which they compare the results of Router. Pure.

#include <algorithm>
#include <map>
#include <set>

#include "actors/feed/rules/peer_index.hpp"
#include "actors/feed/rules/visible.hpp"
#include "storage/store/key.hpp"

namespace shoal::feed {

inline std::vector<Grant> grants_of(const objects::View& view,
                                    const objects::Quarantine& quarantine,
                                    const cluster::Member& worker) {
  std::vector<Grant> grants;
  const auto nodes = cluster::represented_nodes(worker);
  for (const NodeName& node : nodes) grants.push_back(grant_of_node(node));
  std::set<std::pair<NodeName, std::string>> groups;
  view.snapshot().scan("", {}, [&](const store::ObjectPtr& object) {
    const NodeName owner = owner_of(view, *object);
    if (!std::ranges::count(nodes, owner)) return true;
    grants.push_back(grant_of_owned(view, object->key));
    if (object->key.starts_with(pods_prefix))
      groups.emplace(owner, store::split_key(object->key).namespace_);
    return true;
  });
  for (const auto& [node, namespace_] : groups) {
    References none;
    grants.push_back(grant_of_pods(view, quarantine, node, namespace_, none));
  }
  return grants;
}

// By key. Whole objects are those of the store, so Secrets are still encrypted.
inline std::map<std::string, store::ObjectPtr> visible_set(const objects::View& view,
                                                           const cluster::Member& worker) {
  const objects::Quarantine quarantine(view, feed_component);
  std::map<std::string, store::ObjectPtr> visible;
  PeerIndex index;
  PodSet peers;
  const auto add_whole = [&](const store::ObjectPtr& object) {
    if (object) visible[object->key] = object;
    return true;
  };
  for (const Grant& grant : grants_of(view, quarantine, worker)) {
    for (const std::string& key : grant.keys)
      if (key.ends_with('/'))
        view.snapshot().scan(key, {}, add_whole);
      else
        add_whole(view.snapshot().get(key));
    if (grant.pods.empty()) continue;
    const std::string namespace_(store::split_key(grant.pods[0]).namespace_);
    index.follow(view, quarantine, namespace_);
    index.add_peers(namespace_, grant.pods, peers);
  }
  for (const size_t pod : peers.differences({}))
    visible.emplace(index.key_of(pod), index.form_of(index.key_of(pod), peers));
  view.snapshot().scan("", {}, [&](const store::ObjectPtr& object) {
    if (auto form = shared_form(view, object)) visible.emplace(object->key, std::move(form));
    return true;
  });
  return visible;
}

}  // namespace shoal::feed
