#include "node/agent/resources/resources_actor.hpp"

#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/resources/eviction/victims.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/resources/node_object.hpp"
#include "node/agent/resources/node_shutdown.hpp"
#include "schema/actor/poll_delay.hpp"

namespace shoal::agent {
namespace {

constexpr Duration measure_node_every = 1s;
constexpr Duration check_shutdown_every = 250ms;
constexpr Duration list_images_every = 10s;
constexpr Duration keep_reserves_every = 60s;  // they are created only if the disk has enough room
constexpr Duration image_call_timeout = 30s;
constexpr Duration pod_stats_timeout = 5s;  // afterwards, pods are ranked without the runtime
constexpr Duration release_timeout = 30s;   // after the grace period of an evicted pod
constexpr Duration reserve_delay = 2s;      // likewise
// containerd measures layers every 10 seconds, and deletes them some seconds after their container.
constexpr Duration postponement = 15s;
constexpr Duration postponement_max = 120s;  // while the disk gains room, or the runtime is silent

}  // namespace

Status ResourcesActor::start() {
  if (const auto before = state_->report())
    report_ = *before;
  else if (const auto node = setup().view().get<core::Node>("", setup().node))
    report_ = report_in(node->status);
  for (const auto& condition : report_.pressures) history_.resume(condition, context().now());
  publish();
  on(RefreshImages{});
  on(CheckShutdown{});
  on(MeasureNode{});
  return {};
}

void ResourcesActor::on(const LimitExceeded& m) {
  const PodRef actor = parts_->table->find_uid(m.uid);
  if (!actor || state_->evicted(m.uid)) return;
  state_->evict(m.uid, m.eviction);
  (void)actor.send(ReconcilePod{});
}

ResourcesActor::Pods ResourcesActor::active_pods() const {
  Pods pods = setup().static_pods ? setup().static_pods->all() : Pods();
  for (auto& pod : setup().view().by_index<core::Pod>("node", setup().node))
    if (pod && !is_terminal(pod->status.phase) && parts_->table->find_uid(pod->metadata.uid))
      pods.push_back(std::move(pod.value));
  return pods;
}

void ResourcesActor::on(const RefreshImages&) {
  ask(setup().runtime.ref, runtime::ListImages{reply_as(ImagesListed{}, image_call_timeout)});
}

void ResourcesActor::on(const ImagesListed& m) {
  if (m.status.ok()) image_folder_ = m.value.folder;
  send_later(image_folder_ ? list_images_every : measure_node_every, RefreshImages{});
  if (!m.status.ok()) return;
  report_.images = node_images(m.value);
  publish();
}

void ResourcesActor::publish() {
  if (const auto before = state_->report(); before && *before == report_) return;
  state_->set_report(report_);
  (void)parts_->registrar.send(NodeChanged{});
}

void ResourcesActor::on(const MeasureNode&) {
  // Only a measurement that begins after the victim is gone can justify another eviction.
  if (victim_) {
    const auto state = state_->evicted(victim_->uid);
    const bool overdue =
        adopted_at_ && context().now() > std::max(victim_->killed, *adopted_at_) + release_timeout;
    if (!state || state->released || overdue) {
      victim_.reset();
      shortage_.reset();
      postponed_.reset();
      follows_victim_ = true;
    }
  }
  await_victim();
  setup().measuring->post([self = incarnation(), machine = setup().machine, pods = active_pods(),
                           folder = image_folder_] {
    self.send(NodeMeasured{machine->levels(folder), machine->configure_cgroups(pods)});
  });
}

void ResourcesActor::on(const NodeMeasured& m) {
  const auto& [levels, cgroups] = m;
  send_later(measure_node_every, MeasureNode{});
  if (!cgroups.ok() && cgroups.message() != cgroup_error_)
    warn("FailedNodeAllocatableEnforcement", cgroups.message());
  cgroup_error_ = cgroups.message();
  const bool was_short = shortage_.has_value();
  shortage_ = history_.observe(setup().machine->policy, levels, context().now());
  report_.pressures = history_.conditions();
  publish();
  manage_reserve();
  if (parts_->table->adopted() && !adopted_at_) adopted_at_ = context().now();
  if (!shortage_) {
    images_removed_ = follows_victim_ = false;
    return postponed_.reset();
  }
  const Signal signal = shortage_->signal;
  if (!was_short)
    warn("EvictionThresholdMet", std::string("Attempting to reclaim ") + resource_of(signal));
  // A hard threshold ends the grace period that a soft one has granted.
  if (victim_ && shortage_->grace_max < victim_->grace) victim_.reset();
  // Only pods with an actor are ranked, and they get their actors just after the adoption.
  const bool sees_all_pods = adopted_at_ && context().now() >= *adopted_at_ + measure_node_every;
  if (!victim_ && sees_all_pods && reclaiming_.try_emplace(signal).second) reclaim(signal);
}

// Pods that were evicted for their own limits, or before a restart, also make room.
void ResourcesActor::await_victim() {
  if (victim_) return;
  if (const auto next = state_->next_to_await())
    victim_ = {next->first, context().now() + next->second, next->second};
}

// The reserve is released only when the victim can no longer fill the space.
void ResourcesActor::manage_reserve() {
  const auto machine = setup().machine;
  if (shortage_ || victim_) reserves_kept_.reset();
  if (victim_ && context().now() > victim_->killed + reserve_delay) {
    setup().measuring->post([machine] { machine->release_reserve(); });
  } else if (!shortage_ &&
             (!reserves_kept_ || context().now() > *reserves_kept_ + keep_reserves_every)) {
    reserves_kept_ = context().now();
    setup().measuring->post([machine] { machine->keep_reserves(); });
  }
}

// Unused images are removed first. The next measurement shows whether that was enough.
void ResourcesActor::reclaim(Signal signal) {
  const bool images_help = signal >= Signal::image_bytes ||
                           (is_disk(signal) && shortage_->images == ImageLocation::same_disk);
  if (!images_help || images_removed_) return collect_stats(signal);
  images_removed_ = true;
  ask(setup().runtime.ref,
      runtime::RemoveUnusedImages{reply_as(ImagesRemoved{signal}, image_call_timeout)});
}

void ResourcesActor::collect_stats(Signal signal) {
  Pods pods = active_pods();
  std::erase_if(pods, [](const auto& pod) { return is_critical(*pod); });
  if (pods.empty()) reclaiming_.erase(signal);
  for (const auto& pod : pods) {
    const auto answer = reply_as(StatsRead{signal, pod, pods.size()}, pod_stats_timeout);
    ask(setup().runtime.ref, runtime::ReadStats{pod->metadata.uid, answer});
  }
}

void ResourcesActor::on(const StatsRead& m) {
  std::vector<PodUsage>& all = reclaiming_[m.signal];
  add_stats(all.emplace_back(PodUsage{m.pod}), answer_in(m));
  if (all.size() < m.candidates) return;
  Executor& executor = is_disk(m.signal) ? *setup().counting_files : *setup().measuring;
  executor.post([self = incarnation(), machine = setup().machine, signal = m.signal,
                 pods = std::exchange(all, {})]() mutable {
    for (PodUsage& pod : pods) {
      if (is_disk(signal)) {
        machine->measure_files(pod);
        machine->measure_unreported_files(pod);
      } else {
        machine->measure_cgroup(pod);
      }
    }
    self.send(PodsMeasured{signal, std::move(pods)});
  });
}

void ResourcesActor::on(const PodsMeasured& m) {
  const Signal signal = m.signal;
  std::vector<PodUsage> pods = m.pods;
  reclaiming_.erase(signal);
  await_victim();
  if (victim_ || !shortage_ || shortage_->signal != signal) return;
  std::erase_if(pods, [&](const PodUsage& each) {
    const auto before = state_->evicted(each.pod->metadata.uid);
    return before && (before->released || before->eviction.grace <= shortage_->grace_max);
  });
  const PodUsage* chosen = choose_victim(*shortage_, pods);
  const PodRef actor = chosen ? parts_->table->find_uid(chosen->pod->metadata.uid) : PodRef();
  if (!actor || postpone_eviction(pods, *chosen)) return;
  postponed_.reset();
  state_->evict(chosen->pod->metadata.uid, eviction_for(*shortage_, *chosen));
  if (setup().metrics) setup().metrics->evictions.with({name_of(shortage_->signal)}).add();
  images_removed_ = false;
  await_victim();
  (void)actor.send(ReconcilePod{});
}

// An eviction cannot be undone, so it waits for a while if it may be needless or hit the wrong pod.
// Returns true if it must wait for the next measurement.
bool ResourcesActor::postpone_eviction(const std::vector<PodUsage>& pods, const PodUsage& chosen) {
  if (!is_disk(shortage_->signal)) return false;
  if (!follows_victim_ && !is_uncertain(*shortage_, pods, chosen)) return false;
  const MonoTime now = context().now();
  if (!postponed_) postponed_ = {now, now + postponement};
  // A runtime that does not report a pod is unlikely to stop it.
  if (shortage_->receding || chosen.stats_failed) postponed_->until = now + postponement;
  return now < std::min(postponed_->until, postponed_->since + postponement_max);
}

// After a restart of shoald, its replica lacks recent pods until it has caught up with the leader.
bool ResourcesActor::knows_pods() const {
  return parts_->table->adopted() && (!setup().static_pods || setup().static_pods->loaded());
}

// Includes pods that have ended because of the shutdown, but still have a sandbox or volumes.
ResourcesActor::Pods ResourcesActor::pods_to_shut_down() const {
  Pods pods = setup().static_pods ? setup().static_pods->all() : Pods();
  for (auto& pod : setup().view().by_index<core::Pod>("node", setup().node))
    if (pod && !is_mirror_pod(*pod)) pods.push_back(std::move(pod.value));
  std::erase_if(pods, [this](const auto& pod) {
    const auto state = state_->evicted(pod->metadata.uid);
    return state ? state->released : is_terminal(pod->status.phase);
  });
  return pods;
}

void ResourcesActor::on(const CheckShutdown&) {
  send_later(poll_delay(context().now(), check_shutdown_every), CheckShutdown{});
  const auto began = setup().shutdown->began();
  if (!began) return;
  report_.shutting_down = true;
  publish();
  const Duration elapsed = context().now() - *began;
  const Duration grace_max = setup().machine->policy.shutdown_grace_max;
  if (!knows_pods() && elapsed < shutdown_group_time_max(grace_max)) return;
  const Pods pods = pods_to_shut_down();
  for (auto& [uid, eviction] : shutdown_victims(pods, elapsed, grace_max)) {
    const PodRef actor = parts_->table->find_uid(uid);
    if (!actor || state_->evicted(uid)) continue;
    state_->evict(uid, std::move(eviction));
    (void)actor.send(ReconcilePod{});
  }
  const auto node = setup().view().get<core::Node>("", setup().node);
  const bool reported = !node || !is_ready(*node) || elapsed > shutdown_cleanup_max;
  if (pods.empty() && reported) setup().shutdown->finish();
}

void ResourcesActor::warn(const char* reason, std::string message) {
  const auto node = setup().view().get<core::Node>("", setup().node);
  if (node && setup().record_event)
    setup().record_event("", setup().node, node->metadata.uid,
                         {true, reason, std::move(message), {}});
}

}  // namespace shoal::agent
