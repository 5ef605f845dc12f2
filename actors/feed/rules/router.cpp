#include "actors/feed/rules/router.hpp"

#include <algorithm>

#include "actors/cluster/feed/receiver.hpp"
#include "storage/store/key.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::feed {
namespace {

// Returns the prefix with which a Grant names all objects beside this one.
std::string_view folder_of(std::string_view key) {
  return key.substr(0, key.rfind('/') + 1);
}

// The source of the grant for the pods on a node that are in the namespace of `pod`.
std::string group_source(const NodeName& node, std::string_view pod) {
  return "@" + node + "/" + std::string(store::split_key(pod).namespace_);
}
NodeName node_of_group(const std::string& source) {
  return source.substr(1, source.rfind('/') - 1);
}
std::string namespace_of_group(const std::string& source) {
  return source.substr(source.rfind('/') + 1);
}

std::string objects_warning(const NodeName& node) {
  return "The pods of this namespace on the worker " + node + " name more than " +
         std::to_string(references_max) + " objects or " +
         std::to_string(referenced_bytes_max >> 20) +
         " MiB, so this pod does not get all of its objects; move or delete some pods";
}

std::string policies_warning(const std::string& policy) {
  return "The NetworkPolicies of this namespace are too many or too large for workers, so " +
         std::string(store::split_key(policy).name) +
         " and those with later names match no pods of other nodes; merge or delete some";
}

store::ResourceFilter routed_resources() {
  store::ResourceFilter all;
  for (const std::string_view prefix : fed_resources()) all.add(store::ResourceFilter::of(prefix));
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
  static const store::ResourceFilter wanted = routed_resources();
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
  outdated_peers_.clear();
  for (auto key = keys->begin(); key != keys->end();) {
    if (key->starts_with(cluster::members_prefix)) check_member(*key);
    const bool is_shared = catalog_.update_shared(view_, *key);
    route_object(*key, is_shared);
    const bool has_same_labels = key->starts_with(namespaces_prefix) && !is_shared;
    key = has_same_labels ? keys->erase(key) : std::next(key);
  }
  const auto changes = peers_.update(view_, quarantine_, *keys);
  for (const std::string& namespace_ : changes.namespaces)
    for (const auto& [worker, count] : by_namespace_.of(namespace_)) outdated_peers_.insert(worker);
  // This comes later, because the grants that end now must still report the deletion of objects.
  route_grants(*keys);
  for (const NodeName& worker : outdated_peers_)
    if (is_open(worker)) update_peers(worker, changes.pods);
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
}

void Router::route_grants(const std::set<std::string>& keys) {
  std::set<std::string> groups;
  for (const std::string& key : keys) {
    for (const auto& [source, count] : by_input_.of(key)) groups.insert(source);
    if (!key.starts_with(pods_prefix) && !may_have_owner(key)) continue;
    const NodeName node = catalog_.update_owner(view_, key);
    const auto& owners = by_node_.of(node);
    for (const auto& [worker, count] : Relation::Values(by_source_.of(key)))
      if (!owners.contains(worker)) set_grant(worker, key, {});
    for (const auto& [worker, count] : owners) set_grant(worker, key, grant_of_owned(view_, key));
    if (!owners.empty() && key.starts_with(pods_prefix)) groups.insert(group_source(node, key));
  }
  for (const std::string& source : groups)
    for (const auto& [worker, count] : by_node_.of(node_of_group(source)))
      update_group(worker, source);
}

void Router::update_group(const NodeName& worker, const std::string& source) {
  auto& references = sessions_.at(worker).references;
  References& known = references[source];
  const std::string namespace_ = namespace_of_group(source);
  set_grant(worker, source,
            grant_of_pods(view_, quarantine_, node_of_group(source), namespace_, known));
  if (known.empty()) references.erase(source);
}

// Adds the new grant before it removes the old one, so that their common objects are not sent.
void Router::set_grant(const NodeName& worker, const std::string& source, Grant grant) {
  auto& grants = sessions_.at(worker).grants;
  const auto old = grants.extract(source);
  if (old && old.mapped() == grant) return void(grants.emplace(source, std::move(grant)));
  for (const std::string& pod : grant.over_budget_pods)
    if (!old || !std::ranges::binary_search(old.mapped().over_budget_pods, pod))
      budget_warnings_.emplace_back(pod, objects_warning(node_of_group(source)));
  if (!grant.keys.empty()) by_source_.add(source, worker);
  for (const std::string& key : grant.keys)
    if (by_key_.add(key, worker)) mark_granted(worker, key);
  for (const std::string& input : grant.inputs) by_input_.add(input, source);
  const std::string namespace_ = namespace_of_group(source);  // used only for grants with pods
  if (!grant.pods.empty()) {
    by_namespace_.add(namespace_, worker);
    peers_.follow(view_, quarantine_, namespace_);
  }
  if ((old ? old.mapped().pods != grant.pods : !grant.pods.empty()) &&
      peers_.has_policies(namespace_))
    outdated_peers_.insert(worker);
  if (!grant.keys.empty()) grants.emplace(source, std::move(grant));
  if (!old) return;
  by_source_.remove(source, worker);
  for (const std::string& key : old.mapped().keys)
    if (by_key_.remove(key, worker)) mark_granted(worker, key);
  for (const std::string& input : old.mapped().inputs) by_input_.remove(input, source);
  if (old.mapped().pods.empty()) return;
  by_namespace_.remove(namespace_, worker);
  if (by_namespace_.of(namespace_).empty()) peers_.drop(namespace_);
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

void Router::update_peers(const NodeName& worker, const std::vector<size_t>& changed_pods) {
  Session& session = sessions_.at(worker);
  PodSet peers;
  const auto reported = std::exchange(session.ignored_policies, {});
  for (auto at = session.grants.lower_bound("@");
       at != session.grants.end() && at->first.starts_with('@'); ++at) {
    if (at->second.pods.empty()) continue;
    const std::string namespace_ = namespace_of_group(at->first);
    peers_.add_peers(namespace_, at->second.pods, peers);
    const std::string policy = peers_.first_beyond_budget(namespace_);
    if (!policy.empty() && session.ignored_policies.insert(policy).second &&
        !reported.contains(policy))
      budget_warnings_.emplace_back(at->second.pods.front(), policies_warning(policy));
  }
  std::vector<size_t> changed = peers.differences(session.peers);
  for (const size_t pod : changed_pods)
    if (peers.contains(pod)) changed.push_back(pod);
  for (const size_t pod : changed)
    if (!gets_whole(worker, peers_.key_of(pod))) mark(worker, peers_.key_of(pod));
  session.peers = std::move(peers);
}

bool Router::gets_whole(const NodeName& worker, const std::string& key) const {
  return by_key_.of(key).contains(worker) || by_key_.of(folder_of(key)).contains(worker);
}

store::ObjectPtr Router::form_for(const NodeName& worker, const std::string& key) const {
  if (gets_whole(worker, key)) return view_.snapshot().get(key);
  if (const auto shared = catalog_.shared().find(key); shared != catalog_.shared().end())
    return shared->second.object;
  return peers_.form_of(key, sessions_.at(worker).peers);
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
    std::set<std::string> groups;
    for (const std::string& key : catalog_.objects_of(view_, node)) {
      set_grant(worker.name, key, grant_of_owned(view_, key));
      if (key.starts_with(pods_prefix)) groups.insert(group_source(node, key));
    }
    for (const std::string& source : groups) update_group(worker.name, source);
  }
  update_peers(worker.name, {});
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
    if (!first && sent->second == epoch) return;
    sent->second = epoch;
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
  if (!session.knows_pod_range) {
    session.knows_pod_range = true;
    state.claims(cluster::cluster_cidr_pool, [&](std::string_view range, std::string_view holder) {
      end.records.push_back(
          {store::claim_key(cluster::cluster_cidr_pool, range), 0, std::string(holder)});
      return false;
    });
  }
  return end;
}

}  // namespace shoal::feed
