#include "actors/feed/rules/router.hpp"

#include <algorithm>

#include "actors/cluster/feed_protocol/mirror.hpp"
#include "storage/store/held_body.hpp"

namespace shoal::feed {
namespace {

// Returns the prefix with which a Grant names all objects beside this one.
std::string_view folder_of(std::string_view key) {
  return key.substr(0, key.rfind('/') + 1);
}

store::Resources routed_resources() {
  store::Resources all;
  for (const std::string_view prefix : fed_resources()) all.add(store::Resources::of(prefix));
  return all;
}

// Returns the record of a worker that still has this key.
std::optional<cluster::Member> record_of(const objects::View& view, const cluster::Member& worker) {
  const auto stored = view.snapshot().get(cluster::member_key(worker.name));
  if (!stored) return std::nullopt;
  const auto record = cluster::decode_member(store::body_of(*stored));
  if (!record.ok() || !record->worker || record->name != worker.name || record->pin != worker.pin)
    return std::nullopt;
  return *record;
}

}  // namespace

Router::Router(objects::View view)
    : view_(std::move(view)), quarantine_(view_, feed_component), catalog_(view_) {}

// Returns `unavailable` if the window does not reach that far yet.
Result<std::set<std::string>> Router::changed_keys(const objects::LocalReplica& replica,
                                                   Revision through) const {
  static const store::Resources wanted = routed_resources();
  std::set<std::string> keys;
  for (Revision at = view_.revision(); at < through;) {
    SHOAL_ASSIGN(const store::Changes read, replica.changes_of(wanted, at, 4096));
    if (read.through <= at) return Status(Code::unavailable, "the window is behind the view");
    for (const store::Change& change : read.changes)
      if (change.revision <= through) keys.insert(change.key());
    at = read.through;
  }
  return keys;
}

Result<std::set<NodeName>> Router::advance(const objects::LocalReplica& replica) {
  objects::View next = replica.view();
  if (next.snapshot().cluster_epoch() != view_.snapshot().cluster_epoch())
    return Status(Code::expired, "a new cluster epoch has begun");
  auto keys = changed_keys(replica, next.revision());
  // The store publishes a view before its changes. It notifies its listeners after both.
  if (keys.status().code() == Code::unavailable) return std::set<NodeName>();
  SHOAL_TRY(keys.status());
  view_ = std::move(next);
  const auto before = std::exchange(quarantine_, {view_, feed_component});
  std::ranges::set_symmetric_difference(before.skipped(), quarantine_.skipped(),
                                        std::inserter(*keys, keys->end()));
  concerned_.clear();
  for (const std::string& key : *keys) {
    if (key.starts_with(cluster::members_prefix)) check_member(key);
    route_object(key, catalog_.update_shared(view_, key));
  }
  // This comes last, because the grants that end now must still report the deletion of objects.
  route_grants(*keys);
  for (const NodeName& worker : concerned_)
    if (is_open(worker) && sessions_.at(worker).unsent.size() > unsent_keys_max) close(worker);
  return std::exchange(concerned_, {});
}

void Router::check_member(const std::string& key) {
  const NodeName name = key.substr(cluster::members_prefix.size());
  const std::string node = std::string(nodes_prefix) + name;
  if (catalog_.update_shared(view_, node)) route_object(node, true);
  const auto session = sessions_.find(name);
  if (session == sessions_.end()) return;
  const auto record = record_of(view_, session->second.member);
  if (record && cluster::represented_nodes(*record) == session->second.nodes) return;
  close(name);
  concerned_.insert(name);
}

void Router::route_object(const std::string& key, bool is_shared) {
  if (is_shared)
    for (const auto& [worker, session] : sessions_) mark(worker, key);
  for (const std::string_view granted : {std::string_view(key), folder_of(key)})
    for (const auto& [worker, count] : by_key_.of(granted)) mark(worker, key);
  if (key.starts_with(namespaces_prefix) && !is_shared) return;  // its labels are the same
  catalog_.update_peers(view_, quarantine_, key, [this](const auto& policy, const auto& pod) {
    for (const auto& [worker, count] : by_policy_.of(policy))
      if (!gets_whole(worker, pod)) mark(worker, pod);
  });
}

void Router::route_grants(const std::set<std::string>& keys) {
  std::set<std::string> sources;
  for (const std::string& key : keys) {
    if (key.starts_with(pods_prefix) || may_have_owner(key)) sources.insert(key);
    for (const std::string_view input : {std::string_view(key), folder_of(key)})
      for (const auto& [source, count] : by_input_.of(input)) sources.insert(source);
  }
  for (const std::string& source : sources) {
    const auto& owners = by_node_.of(catalog_.update_owner(view_, source));
    for (const auto& [worker, count] : Relation::Values(by_source_.of(source)))
      if (!owners.contains(worker)) set_grant(worker, source, {});
    for (const auto& [worker, count] : owners)
      set_grant(worker, source, grant_of_object(view_, quarantine_, source));
  }
}

// Adds the new grant before it removes the old one, so that their common objects are not sent.
void Router::set_grant(const NodeName& worker, const std::string& source, Grant grant) {
  auto& grants = sessions_.at(worker).grants;
  const auto old = grants.extract(source);
  if (old && old.mapped() == grant) return void(grants.emplace(source, std::move(grant)));
  if (!grant.keys.empty()) by_source_.add(source, worker);
  for (const std::string& key : grant.keys)
    if (by_key_.add(key, worker)) mark_granted(worker, key);
  for (const std::string& input : grant.inputs) by_input_.add(input, source);
  for (const std::string& policy : grant.policies) {
    policies_of_.add(worker, policy);
    catalog_.follow(view_, policy);
    if (by_policy_.add(policy, worker)) mark_peers(worker, policy);
  }
  if (!grant.keys.empty()) grants.emplace(source, std::move(grant));
  if (!old) return;
  by_source_.remove(source, worker);
  for (const std::string& key : old.mapped().keys)
    if (by_key_.remove(key, worker)) mark_granted(worker, key);
  for (const std::string& input : old.mapped().inputs) by_input_.remove(input, source);
  for (const std::string& policy : old.mapped().policies) {
    policies_of_.remove(worker, policy);
    if (by_policy_.remove(policy, worker)) mark_peers(worker, policy);
    if (by_policy_.of(policy).empty()) catalog_.drop(policy);
  }
}

void Router::mark(const NodeName& worker, const std::string& key) {
  sessions_.at(worker).unsent.insert(key);
  concerned_.insert(worker);
}

// The worker has got or lost one of Grant::keys.
void Router::mark_granted(const NodeName& worker, const std::string& key) {
  if (!key.ends_with('/')) return mark(worker, key);
  view_.snapshot().scan(key, {}, [&](const store::ObjectPtr& object) {
    mark(worker, object->key);
    return true;
  });
}

// The worker has begun or ceased to need these peers. It may have some for another reason.
void Router::mark_peers(const NodeName& worker, const std::string& policy) {
  for (const auto& peer : catalog_.peers_of(policy)) {
    const auto has_too = [&](const auto& other) {
      return other.first != policy && catalog_.peers_of(other.first).contains(peer.first);
    };
    if (!gets_whole(worker, peer.first) && std::ranges::none_of(policies_of_.of(worker), has_too))
      mark(worker, peer.first);
  }
}

bool Router::gets_whole(const NodeName& worker, const std::string& key) const {
  return by_key_.of(key).contains(worker) || by_key_.of(folder_of(key)).contains(worker);
}

store::ObjectPtr Router::form_for(const NodeName& worker, const std::string& key) const {
  if (gets_whole(worker, key)) return view_.snapshot().get(key);
  if (const auto shared = catalog_.shared().find(key); shared != catalog_.shared().end())
    return shared->second.object;
  for (const auto& [policy, count] : policies_of_.of(worker)) {
    const Forms& peers = catalog_.peers_of(policy);
    if (const auto peer = peers.find(key); peer != peers.end()) return peer->second.object;
  }
  return nullptr;
}

Result<Transfer> Router::open(const cluster::Member& worker, std::vector<uint64_t> held) {
  close(worker.name);
  const auto record = record_of(view_, worker);
  if (!record)
    return Status(Code::forbidden, "this replica does not know the worker " + worker.name);
  Session& session = sessions_[worker.name] = {*record, cluster::represented_nodes(*record)};
  for (const NodeName& node : session.nodes) {
    by_node_.add(node, worker.name);
    set_grant(worker.name, node, grant_of_node(node));
    for (const std::string& key : catalog_.objects_of(view_, node))
      set_grant(worker.name, key, grant_of_object(view_, quarantine_, key));
  }
  Transfer transfer{.end = end_for(session)};
  for (const std::string_view prefix : fed_resources()) transfer.end.readable.emplace_back(prefix);
  std::ranges::sort(held);
  std::vector<uint64_t> valid;
  const auto offer = [&](const Form& form) {
    if (std::ranges::binary_search(held, form.fingerprint))
      valid.push_back(form.fingerprint);
    else
      transfer.objects.push_back(form.object);
  };
  const auto own = std::exchange(session.unsent, {});
  for (const auto& [key, form] : catalog_.shared())
    if (!own.contains(key)) offer(form);
  for (const std::string& key : own)
    if (const auto object = form_for(worker.name, key)) offer(Form(object));
  std::ranges::sort(valid);
  held.erase(std::unique(held.begin(), held.end()), held.end());
  std::ranges::set_difference(held, valid, std::back_inserter(transfer.end.outdated));
  return transfer;
}

void Router::close(const NodeName& worker) {
  const auto found = sessions_.find(worker);
  if (found == sessions_.end()) return;
  Session& session = found->second;
  while (!session.grants.empty()) set_grant(worker, std::string(session.grants.begin()->first), {});
  for (const NodeName& node : session.nodes) by_node_.remove(node, worker);
  sessions_.erase(found);
}

Transfer Router::take(const NodeName& worker) {
  Session& session = sessions_.at(worker);
  Transfer transfer{.end = end_for(session)};
  for (const std::string& key : std::exchange(session.unsent, {}))
    if (auto object = form_for(worker, key))
      transfer.objects.push_back(std::move(object));
    else
      transfer.removed.push_back(key);
  return transfer;
}

BatchEnd Router::end_for(Session& session) const {
  const store::Snapshot& state = view_.snapshot();
  BatchEnd end{state.applied(), state.revision(), state.cluster_epoch().value,
               state.feature_level()};
  const auto add_epoch = [&](const NodeName& node) {
    const NodeEpoch epoch = state.node_epoch(node);
    const auto [sent, first] = session.epochs.try_emplace(node);
    if (std::exchange(sent->second, epoch) != epoch || first)
      end.records.push_back({store::join(store::record_key::node, node), epoch.value});
  };
  add_epoch(session.member.name);
  // The epoch of a simulated node is raised only together with a write of its Node, and a new
  // session begins with all its Nodes unsent. So a batch costs nothing for the unchanged ones.
  for (auto key = session.unsent.lower_bound(std::string(nodes_prefix));
       key != session.unsent.end() && key->starts_with(nodes_prefix); ++key)
    if (const NodeName node = key->substr(nodes_prefix.size());
        cluster::represents(session.member, node))
      add_epoch(node);
  // The range is set when the cluster is created.
  if (!std::exchange(session.knows_pod_range, true))
    state.claims(cluster::cluster_cidr_pool, [&](std::string_view range, std::string_view holder) {
      end.records.push_back(
          {store::claim_key(cluster::cluster_cidr_pool, range), 0, std::string(holder)});
      return false;
    });
  return end;
}

}  // namespace shoal::feed
