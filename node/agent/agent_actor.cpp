#include "node/agent/agent_actor.hpp"

#include <algorithm>

#include "actors/cluster/rules/join_token.hpp"
#include "node/agent/certificates/trust_bundles.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/resources/node_object.hpp"
#include "node/agent/resources/resources.capnp.hpp"
#include "node/agent/static_pods/manifest.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod_checks.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::agent {
namespace {

constexpr Duration retry_after = 1s;
constexpr Duration leader_retry_after = 50ms;  // an election may take several of these
// From this number of pending pods on, a start takes so long that a later report hardly matters.
constexpr ptrdiff_t many_pending_pods = 16;

// Admits pods to the node. It treats a quarantined pod like one that cannot be read.
constexpr const char* admission_component = "node-admission";

const schema::Kind& pods() {
  return objects::View::kind_of<core::Pod>();
}

// Only its agent changes a simulated runtime, so a relist is unlikely to find anything. A process
// can have thousands of them, which must not all do it at the same time.
Duration relist_delay(const AgentSetup& setup, Random& random) {
  constexpr uint64_t simulated_spread_s = 1200;
  if (setup.hosted_by.empty()) return relist_every;
  return relist_every + std::chrono::seconds(random.below(simulated_spread_s));
}

}  // namespace

store::ResourceFilter watched_resources() {
  auto watched = store::ResourceFilter::of("/persistentvolumeclaims/");
  for (const auto* kind :
       {&pods(), &objects::View::kind_of<core::Node>(), &objects::View::kind_of<core::ConfigMap>(),
        &objects::View::kind_of<core::Secret>()})
    watched.add(store::ResourceFilter::of(objects::prefix_of(*kind, {})));
  watched.add(store::ResourceFilter::of(replicated_volumes_prefix));
  watched.add(store::ResourceFilter::of(trust_bundles_prefix));
  watched.add(store::ResourceFilter::of(objects::quarantines_prefix));
  watched.add(store::ResourceFilter::of(cluster::keys_record_key));
  return watched;
}

AgentActor::AgentActor(Context& context, std::shared_ptr<const NodeParts> parts,
                       std::shared_ptr<PodTable> table)
    : Actor(context), parts_(std::move(parts)), table_(std::move(table)) {
  admission_.reserve_ports(setup().own_ports);
}

Status AgentActor::start() {
  await_exits();
  setup().view().snapshot().by_index("node", setup().node, [&](const store::ObjectPtr& object) {
    before_start_[object->uid] = object;
    return true;
  });
  check_soon();
  send_later(relist_delay(setup(), context().random()), Relist{});
  return {};
}

// Adds the pod to the table and starts its actor, unless it has one already. The actor then
// reconciles the pod.
void AgentActor::start_pod_actor(const PodName& name, RuntimeStatusPtr runtime_status,
                                 std::optional<Rejection> rejection, LastSeen last_seen,
                                 bool finished) {
  const std::string id = name.id();
  const auto entry = table_->find(id);
  const PodRef ref = entry ? entry->ref : make_ref<PodActor>(pod_mailbox_max);
  const bool needs_address = !parts_->runs_images && !rejection && !finished;
  // Add the entry first, because the actor reads it when it starts.
  table_->put(id, {name.uid, ref, std::move(rejection), entry ? entry->allocation : Allocation(),
                   std::move(last_seen),
                   needs_address ? table_->addresses().claim(name.uid) : std::string()});
  auto state = std::make_shared<PodActorState>(
      PodActorState{parts_, std::make_shared<const PodName>(name), ref});
  auto spec = worker<PodActor>(id, ref, std::move(state), std::move(runtime_status));
  spec.shutdown(Shutdown::kill());
  parts_->pods.start_child_unbounded(std::move(spec));
  (void)ref.send(ReconcilePod{});
}

// Static pods do not wait for a leader, so this may happen before the adoption.
void AgentActor::on(const StartStaticPods&) {
  const auto& static_pods = setup().static_pods;
  if (!static_pods || !static_pods->loaded()) return;
  if (!table_->static_pods_adopted()) {
    const StaticPods::Sandboxes found = static_pods->found();
    // A new pod must not get an address that is in use.
    for (const auto& sandbox : found) table_->addresses().hold(sandbox.uid, sandbox.ip);
    for (const auto& sandbox : found) {
      const PodName name{sandbox.pod_namespace, sandbox.name, sandbox.uid};
      if (is_static_uid(name.uid) && !table_->find(name.id()))
        start_pod_actor(name, std::make_shared<const runtime::SandboxStatus>(sandbox));
    }
    table_->mark_static_pods_adopted();
  }
  for (const auto& pod : static_pods->all())
    if (const PodName name = PodName::of(*pod); !table_->find(name.id()))
      start_pod_actor(name, nullptr);
}

void AgentActor::on(const Changed&) {
  check_soon();
}

// The first change is handled immediately. Later changes within a short time are handled together.
void AgentActor::check_soon() {
  if (reconcile_due_) return;
  reconcile_due_ = true;
  const Duration credit = reconcile_gap * (setup().simulated ? 0 : reconcile_burst);
  send_later(reconciles_.delay(context().now(), credit), SyncPods{});
}

void AgentActor::on(const SyncPods&) {
  reconcile_due_ = false;
  reconciles_.charge(context().now(), reconcile_gap);
  reconcile();
}

void AgentActor::reconcile() {
  if (adopting_) return;  // finish_adoption() calls this function again
  // After a restart, the process starts with an older state. Pods that were bound since then are
  // missing from it, and would be killed by mistake.
  if (!caught_up_ && setup().catch_up) {
    adopting_ = true;
    return setup().catch_up(reply_as(CaughtUp{}, runtime_timeout));
  }
  const objects::View view = setup().view();
  const auto& snapshot = view.snapshot();
  NodeEpoch epoch = snapshot.node_epoch(setup().node);
  if (adopted_ != epoch) {
    adopting_ = true;
    return list_sandboxes(epoch);
  }
  sync_pods(view);
  see_references(snapshot);
  check_node(snapshot);
}

void AgentActor::on(const CaughtUp& m) {
  if (!m.status.ok()) return (void)send_later(leader_retry_after, RetryAdoption{});
  caught_up_ = true;
  on(RetryAdoption{});
}

void AgentActor::on(const RetryAdoption&) {
  adopting_ = false;
  reconcile();
}

void AgentActor::list_sandboxes(std::optional<NodeEpoch> adoption) {
  const auto answer = reply_as(SandboxesListed{context().now(), adoption}, runtime_timeout);
  ask(setup().runtime.ref, runtime::ListSandboxes{answer});
}

void AgentActor::on(const SandboxesListed& m) {
  if (!m.adoption) return finish_relist(m);
  if (m.status.ok()) return adopt(m);
  send_later(retry_after, RetryAdoption{});
}

// Before the agent does anything else under a new epoch, it begins to stop pods that are not bound
// to this node any more.
void AgentActor::adopt(const SandboxesListed& listed) {
  on(StartStaticPods{});
  const NodeEpoch epoch = *listed.adoption;
  const objects::View view = setup().view();
  std::set<Uid> bound;
  view.snapshot().by_index("node", setup().node, [&](const store::ObjectPtr& object) {
    bound.insert(object->uid);
    return true;
  });
  auto table = table_->all();
  found_.clear();
  std::map<std::pair<std::string, std::string>, size_t> names;
  for (const auto& each : listed.value) ++names[{each.pod_namespace, each.name}];
  for (const auto& each : listed.value) {
    auto runtime_status = std::make_shared<const runtime::SandboxStatus>(each);
    table_->addresses().hold(runtime_status->uid, runtime_status->ip);
    if (bound.contains(runtime_status->uid) || may_be_static(runtime_status->uid) ||
        stop_orphan(runtime_status,
                    names[{runtime_status->pod_namespace, runtime_status->name}] - 1))
      found_[runtime_status->uid] = runtime_status;
    else
      orphans_.insert(runtime_status->uid);
  }
  before_start_.clear();
  for (const auto& [id, entry] : table)
    if (auto at = found_.find(entry.uid); at != found_.end())
      (void)entry.ref.send(PodRuntimeStatus{at->second, listed.asked});
  if (orphans_.empty()) return finish_adoption(epoch);
  epoch_ = epoch;
  for (const auto& uid : orphans_) on(RemoveOrphan{uid});
}

// Starts an actor for a pod whose object is gone. It stops the pod with its hooks and grace period.
// A successor with the same name starts afterwards. Returns false if another pod has that name.
bool AgentActor::stop_orphan(const RuntimeStatusPtr& orphan, size_t same_name_count) {
  if (is_static_uid(orphan->uid)) return false;
  if (table_->find_uid(orphan->uid)) return true;
  const PodName name{orphan->pod_namespace, orphan->name, orphan->uid};
  if (same_name_count > 0 || table_->find(name.id())) return false;
  start_pod_actor(name, orphan, std::nullopt, {before_start_[orphan->uid], std::nullopt});
  return true;
}

void AgentActor::on(const RemoveOrphan& m) {
  ask(setup().runtime.ref, runtime::RemoveSandbox{m.uid, reply_as(SandboxRemoved{m.uid})});
}

void AgentActor::on(const SandboxRemoved& m) {
  if (!m.status.ok() && m.status.code() != Code::not_found)
    return (void)send_later(retry_after, RemoveOrphan{m.uid});
  table_->addresses().release(m.uid);
  if (setup().files) remove_folder(m.uid);
  orphans_.erase(m.uid);
  if (orphans_.empty()) finish_adoption(epoch_);
}

void AgentActor::finish_adoption(NodeEpoch epoch) {
  epoch_ = epoch;
  adopting_ = false;
  adopted_ = epoch;
  seen_.clear();
  table_->adopt(epoch);
  (void)parts_->registrar.send(AgentReady{epoch});
  reconcile();
  if (!setup().files) return;
  const auto answer = reply_as(FoldersListed{}, runtime_timeout);
  setup().files->post(
      "", "", [answer, pods_dir = setup().pods_dir] { answer.answer(pods_with_files(pods_dir)); });
}

// A pod without a sandbox, such as a completed one, may have been deleted while no agent ran.
void AgentActor::on(const FoldersListed& m) {
  if (!m.status.ok() || adopting_) return;
  std::vector<Uid> stale = m.value;
  const objects::View view = setup().view();
  view.snapshot().by_index("node", setup().node, [&](const store::ObjectPtr& object) {
    std::erase(stale, object->uid);
    return true;
  });
  for (const Uid& uid : stale)
    if (!table_->find_uid(uid) && !may_be_static(uid)) remove_folder(uid);
}

// A large folder must not delay the jobs of the node itself, which have the group "".
void AgentActor::remove_folder(const Uid& uid) {
  setup().files->post("unknown namespaces", uid,
                      [folder = pod_folder(setup().pods_dir, uid)] { remove_pod_folder(folder); });
}

void AgentActor::on(const Relist&) {
  send_later(relist_delay(setup(), context().random()), Relist{});
  seen_.clear();  // makes sure that every pod has an actor
  list_sandboxes(std::nullopt);
}

void AgentActor::finish_relist(const SandboxesListed& listed) {
  const MonoTime asked = listed.asked;
  if (const auto& metrics = setup().metrics; metrics && setup().hosted_by.empty()) {
    metrics->relist_duration.observe(context().now() - asked);
    if (relisted_) metrics->relist_interval.observe(asked - *relisted_);
  }
  relisted_ = asked;
  if (!listed.status.ok()) return;
  std::map<Uid, RuntimeStatusPtr> runtime_status;
  for (const auto& each : listed.value)
    runtime_status[each.uid] = std::make_shared<const runtime::SandboxStatus>(each);
  for (const auto& [id, entry] : table_->all()) {
    auto at = runtime_status.find(entry.uid);
    (void)entry.ref.send(
        PodRuntimeStatus{at == runtime_status.end() ? nullptr : at->second, asked});
    runtime_status.erase(entry.uid);
  }
  // A sandbox without an actor was still being created when its actor died.
  if (!runtime_status.empty()) adopted_.reset();
  check_soon();
}

void AgentActor::sync_pods(const objects::View& view) {
  see_own_node(view);
  if (const auto report = parts_->resources->report()) admission_.see_report(*report);
  std::set<std::string_view> here;  // ids, which point into the snapshot
  std::vector<objects::Typed<core::Pod>> changed;
  const std::string prefix = objects::prefix_of(pods(), "");
  const objects::Quarantine quarantine(view, admission_component);
  view.snapshot().by_index("node", setup().node, [&](const store::ObjectPtr& object) {
    if (!object->key.starts_with(prefix)) return true;
    const auto id = std::string_view(object->key).substr(prefix.size());
    here.insert(here.end(), id);
    if (!is_seen(id, *object)) {
      const auto parts = objects::split_key(object->key);
      const auto pod = view.get<core::Pod>(parts.namespace_, parts.name);
      if (pod && !quarantine.skips(object->key))
        changed.push_back(pod);
      else
        see_unreadable(object);
    }
    return true;
  });
  // Deleted pods make room before new ones are admitted.
  for (const auto& [id, entry] : table_->all_except(here))
    if (!is_static_uid(entry.uid)) {
      seen_.erase(id);
      admission_.forget(id);
      (void)entry.ref.send(ReconcilePod{});
    }
  for (const auto& id : std::set(mirrors_))
    if (!here.contains(id)) {
      mirrors_.erase(id);
      seen_.erase(id);
      admission_.forget(id);
    }
  // Pods that were admitted before keep their place. Among the others, older pods come first.
  std::stable_sort(changed.begin(), changed.end(), [](const auto& a, const auto& b) {
    auto rank = [](const core::Pod& pod) {
      return std::pair(pod.status.startTime.is_zero(), pod.metadata.creationTimestamp);
    };
    return rank(*a) < rank(*b);
  });
  for (const auto& pod : changed)
    see_pod(*pod, view.snapshot().get(
                      objects::key_of(pods(), pod->metadata.namespace_, pod->metadata.name)));
  found_.clear();
  count_pending_pods();
  if (parts_->runs_images)
    for (const auto& pod : changed) allocate(*pod);
}

// A simulated pod starts at once, so it has nothing to gain.
void AgentActor::count_pending_pods() {
  if (setup().simulated) return;
  const auto is_pending = [](const auto& each) { return each.second.is_pending; };
  table_->set_starts_many_pods(std::ranges::count_if(seen_, is_pending) >= many_pending_pods);
}

// A deferred resize is checked again after each relist.
void AgentActor::allocate(const core::Pod& pod) {
  const std::string id = pod.metadata.namespace_ + "/" + pod.metadata.name;
  const WorkMark mark(admission_component, "/pods/" + id);
  auto entry = table_->find(id);
  if (!entry || entry->uid != pod.metadata.uid) return;
  entry->allocation = admission_.allocate(pod);
  table_->put(id, *entry);
  (void)entry->ref.send(ReconcilePod{});
}

// Uses the resources that this process has measured, because the Node may not have them yet.
void AgentActor::see_own_node(const objects::View& view) {
  const auto object =
      view.snapshot().get(objects::key_of(objects::View::kind_of<core::Node>(), "", setup().node));
  if (object && object->revision == node_seen_) return;
  auto stored = view.get<core::Node>("", setup().node);
  if (object && !stored) return;  // without its labels, the node would reject pods
  core::Node node = stored ? *stored : new_node(setup());
  set_resources(setup(), node.status);
  admission_.see_node(node);
}

bool AgentActor::is_seen(std::string_view id, const store::Object& object) const {
  auto seen = seen_.find(id);
  return seen != seen_.end() && seen->second.uid == object.uid &&
         seen->second.revision == object.revision;
}

void AgentActor::see_pod(const core::Pod& pod, const store::ObjectPtr& stored) {
  const WorkMark mark(admission_component, stored->key);
  const PodName name = PodName::of(pod);
  const std::string id = name.id();
  auto& seen = seen_[id];
  if (stopping_.contains(id)) {
    seen = {};
    return;
  }
  bool first = seen.uid != name.uid;
  seen.uid = name.uid;
  seen.revision = stored->revision;
  seen.is_pending = pod.status.phase == "Pending";
  if (setup().static_pods && is_mirror_pod(pod)) return see_mirror(pod, id);
  auto runtime_status = found_.find(name.uid);
  auto rejection = admission_.see(pod, runtime_status != found_.end());
  auto entry = table_->find(id);
  seen.is_new = !entry && runtime_status == found_.end();
  if (!entry || (entry->uid == name.uid && first)) {
    start_pod_actor(name, runtime_status == found_.end() ? nullptr : runtime_status->second,
                    std::move(rejection), {stored, epoch_}, is_terminal(pod.status.phase));
  } else {
    if (entry->uid == name.uid) {
      entry->last_seen = {stored, epoch_};
      table_->put(id, *entry);
    }
    (void)entry->ref.send(ReconcilePod{});
  }
  seen.references = claim_keys(pod);
  // Changes of its configuration do not matter to a finished pod.
  const References refs = is_terminal(pod.status.phase) ? References() : references_of(pod.spec);
  for (const auto& each : refs.config_maps)
    seen.references.push_back(
        objects::key_of(objects::View::kind_of<core::ConfigMap>(), name.namespace_, each));
  for (const auto& each : refs.secrets)
    seen.references.push_back(
        objects::key_of(objects::View::kind_of<core::Secret>(), name.namespace_, each));
  if (uses_trust_bundles(pod.spec)) seen.references.emplace_back(trust_bundles_prefix);
}

// A running pod whose object cannot be read still gets an actor, which reports the problem and
// continues with the existing containers when the object has been repaired.
void AgentActor::see_unreadable(const store::ObjectPtr& stored) {
  const auto parts = objects::split_key(stored->key);
  const PodName name{std::string(parts.namespace_), std::string(parts.name), stored->uid};
  if (const auto runtime_status = found_.find(name.uid);
      runtime_status != found_.end() && !table_->find(name.id()))
    start_pod_actor(name, runtime_status->second, std::nullopt, {stored, epoch_});
}

// A mirror pod only reserves the resources of its static pod.
void AgentActor::see_mirror(const core::Pod& pod, const std::string& id) {
  mirrors_.insert(id);
  // Anybody who may create pods can forge one.
  const auto own = setup().static_pods->find(*pod.metadata.annotations.get(mirror_annotation));
  const bool genuine =
      own && own->metadata.namespace_ + "/" + own->metadata.name == id && mirrors(pod, *own);
  if (genuine || !setup().static_pods->loaded())
    (void)admission_.see(pod, true);
  else
    admission_.forget(id);
  (void)parts_->static_pods.send(StaticPodsChanged{});
  if (auto earlier = table_->find(id)) (void)earlier->ref.send(ReconcilePod{});
}

bool AgentActor::may_be_static(const Uid& uid) const {
  return setup().static_pods && is_static_uid(uid) &&
         (!table_->static_pods_adopted() || table_->find_uid(uid));
}

void AgentActor::see_references(const store::Snapshot& snapshot) {
  // After a rotation of the cluster's keys, pods need new service account tokens.
  const auto record = snapshot.get(cluster::keys_record_key);
  const Revision keys_now = record ? record->revision : Revision();
  const bool rotated = keys_seen_ != keys_now;
  keys_seen_ = keys_now;
  std::map<std::string, Revision> now;
  for (auto& [id, seen] : seen_) {
    bool changed = rotated;
    for (const auto& key : seen.references) {
      const auto [at, first] = now.try_emplace(key);
      Revision& revision = at->second;
      if (const auto object = first ? snapshot.get(key) : nullptr) revision = object->revision;
      if (key.ends_with('/'))  // all objects of a kind
        revision = snapshot.last_change(store::ResourceFilter::bit_of(key));
      auto before = references_.find(key);
      changed = changed || before == references_.end() || before->second != revision;
    }
    const bool was_new = seen.is_new;
    seen.is_new = false;
    if (was_new || !changed) continue;
    if (auto at = table_->find(id)) (void)at->ref.send(ReconcilePod{true});
  }
  references_ = std::move(now);
}

void AgentActor::check_node(const store::Snapshot& snapshot) {
  auto key = objects::key_of(objects::View::kind_of<core::Node>(), "", setup().node);
  auto node = snapshot.get(key);
  Revision revision = node ? node->revision : Revision{};
  if (revision == node_seen_ && node) return;
  node_seen_ = revision;
  (void)parts_->registrar.send(NodeChanged{});
}

// The call fails only if a later incarnation has replaced it, or if the node's actors stop.
void AgentActor::await_exits() {
  using Exits = std::vector<runtime::ContainerExited>;
  const Reply<Exits> reply([self = self()](Result<Exits> exits) {
    if (exits.ok()) self.send_unbounded(RuntimeExits{std::move(*exits)});
  });
  setup().runtime.ref.send_unbounded(runtime::AwaitExits{reply});
}

void AgentActor::on(const RuntimeExits& m) {
  for (const runtime::ContainerExited& exited : m.exits)
    if (auto ref = table_->find_uid(exited.key.pod_uid)) (void)ref.send(PodExit{exited});
  await_exits();
}

// The actor of the pod is finished. It must be stopped, because another pod may have the same name.
void AgentActor::on(const PodGone& m) {
  auto entry = table_->find(m.id);
  if (!entry || entry->uid != m.uid) return;
  if (!stopping_.insert(m.id).second) return;
  parts_->pods.send_unbounded(
      StopChild{m.id, reply_as(ChildStopped{m.id, m.uid}, runtime_timeout)});
}

void AgentActor::on(const ChildStopped& m) {
  stopping_.erase(m.id);
  admission_.forget(m.id);  // the pod's actor may have noticed the deletion first
  table_->erase(m.id);
  if (parts_->resources_actor) parts_->resources_actor.send_unbounded(PodGone{m.id, m.uid});
  if (parts_->prober) parts_->prober.send_unbounded(EndNetworkChecks{m.uid});
  seen_.erase(m.id);
  check_soon();
}

}  // namespace shoal::agent
