#include "node/agent/plugins/driver_sync.hpp"

#include <algorithm>

#include "actors/controllers/framework/pod_facts.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/agent/plugins/device_plugins.hpp"
#include "node/agent/plugins/operations.hpp"
#include "node/agent/plugins/plugin_watcher.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "schema/base/random.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration poll_gap = std::chrono::milliseconds(200);  // while a pod waits
constexpr Duration quiet_wait = std::chrono::seconds(5);       // a longer wait becomes an Event
constexpr Duration republish_gap = std::chrono::minutes(1);
constexpr Duration driver_return_wait = std::chrono::seconds(30);  // before its slices are removed

// The inputs and the results of one run.
struct Round {
  const objects::View& view;
  MonoTime now;
  Plugins plugins;
  std::map<Uid, PodRequest> requests;
  std::map<Uid, objects::Typed<core::Pod>> pods = {};  // of this node
  std::set<std::string> volumes_in_use = {};
  std::vector<objects::Operation> writes = {};
};

// In this file, `timeout` means that something is in progress.
Status unfinished(const UseTracker::Entry* entry) {
  if (entry && !entry->last.status.ok()) return entry->last.status;
  const bool nfs = entry && entry->use.driver.type == DriverType::nfs;
  return {Code::timeout, nfs ? "waiting for the NFS server" : "waiting for the driver"};
}

Status not_registered(const DriverName& driver) {
  return {Code::timeout, "the driver " + driver.name + " is not registered on this node"};
}

Problem problem_of(const Need& need, const Status& status) {
  const std::string rest = "\"" + need.entries.begin()->first + "\" : " + status.message();
  if (need.use.driver.type == DriverType::dra)
    return {"FailedPrepareDynamicResources", "Failed to prepare the resource claim " + rest};
  return {"FailedMount", "MountVolume.SetUp failed for volume " + rest};
}

bool is_worth_reporting(const Status& status, const PodRequest& request, MonoTime now) {
  return !status.ok() && (status.code() != Code::timeout || now - request.since > quiet_wait);
}

class DriverSync final : public node::Sync {
 public:
  DriverSync(DriverSetup setup, const node::SyncWaker& wake)
      : setup_(std::move(setup)),
        folders_{setup_.kubelet_dir},
        watcher_(folders_.registry(), [this](const DriverName& name) { driver_changed(name); }),
        devices_(loop_, folders_, wake),
        tokens_(setup_.tokens, wake),
        remove_slices_at_(setup_.clock->mono() + driver_return_wait),
        jobs_(loop_, *setup_.pool, wake) {
    loop_->run_in_thread("shoal-drivers");
    setup_.requests->on_request(wake);
  }
  ~DriverSync() override { loop_->stop(); }

  Status run(const objects::View& view, bool verify) override;
  bool in_progress() const override { return waiting_; }

 private:
  Status restore();
  Status update_devices(MonoTime now);
  void driver_changed(const DriverName& driver);
  Status accept(const objects::View& view, const core::Node& node, const Plugin& plugin);
  void serve_pods(Round& round);
  void release_deleted(Round& round, const std::set<Uid>& deleted);
  PodAnswer prepare(Round& round, const core::Pod& pod, const PodRequest& request);
  void add_prepared(const Need& need, Prepared& prepared);
  Status set_up(Round& round, const core::Pod& pod, const Need& need);
  Status start_set_up(Round& round, const core::Pod& pod, const Need& need, int64_t expand_bytes);
  Status set_up_nfs(const Need& need, MonoTime now);
  Status release(Round& round, const Uid& pod);
  Status tear_down(Round& round, const UseTracker::Entry& entry);
  void plan_node_writes(Round& round, const core::Node& node);
  Status write_one(const Round& round);
  Result<std::optional<node::NodeWrite>> plan_write(const objects::View& view,
                                                    const objects::Operation& operation) const {
    return setup_.writer.plan(setup_.node, view.snapshot().node_epoch(setup_.node), view, operation,
                              setup_.clock->wall(), Seed::from_kernel());
  }

  const DriverSetup setup_;
  const Folders folders_;
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  PluginWatcher watcher_;
  DevicePlugins devices_;
  node::TokenFetcher tokens_;
  UseTracker tracker_;
  bool restored_ = false, announcing_ = false, waiting_ = false, writing_ = false;
  Status write_error_;
  std::set<Uid> stopped_;  // deleted pods without a sandbox
  bool listing_ = false;
  std::optional<MonoTime> remove_slices_at_;
  Jobs jobs_;  // the last member, because jobs use the others
};

Status DriverSync::run(const objects::View& view, bool) {
  if (!restored_) SHOAL_TRY(restore());
  jobs_.collect();
  const MonoTime now = setup_.clock->mono();
  const auto node = view.get<core::Node>("", setup_.node);
  if (node)
    watcher_.scan(
        jobs_, [this, view, node](auto& plugin) { return accept(view, *node, plugin); }, now);
  const Status devices_saved = update_devices(now);
  Round round{view, now, watcher_.plugins(), setup_.requests->all()};
  waiting_ = !node;
  if (!round.requests.empty() || !tracker_.entries().empty() || !devices_.pods().empty())
    serve_pods(round);
  if (node) plan_node_writes(round, *node);
  SHOAL_TRY(write_one(round));
  return devices_saved;
}

Status DriverSync::update_devices(MonoTime now) {
  const Status saved = devices_.update(now);
  std::set<std::string> resources;
  for (const auto& [name, resource] : devices_.checkpoint().resources) resources.insert(name);
  setup_.requests->set_plugin_resources(std::move(resources));
  for (const auto& start : setup_.requests->take_starts()) devices_.before_start(jobs_, start);
  return saved;
}

Status DriverSync::restore() {
  SHOAL_ASSIGN(const auto uses, open_folders(folders_));
  devices_.start(setup_.clock->mono());
  std::set<Uid> pods = devices_.pods();
  for (const Use& use : uses) {
    tracker_.restore(use);
    pods.insert(use.pod);
  }
  setup_.requests->set_restored(std::move(pods));
  restored_ = true;
  return {};
}

void DriverSync::driver_changed(const DriverName& driver) {
  tracker_.end_backoff(driver);
  if (driver.type == DriverType::dra) remove_slices_at_ = setup_.clock->mono() + driver_return_wait;
}

// All drivers share one CSINode, so one with invalid values would keep the others out of it.
Status DriverSync::accept(const objects::View& view, const core::Node& node, const Plugin& plugin) {
  if (plugin.driver.type == DriverType::device)
    return devices_.add(plugin.driver.name, plugin.endpoint);
  SHOAL_TRY(check_topology(node, plugin));
  for (const auto& write : plan_announcement(view, node, {{plugin.driver, plugin}}))
    SHOAL_TRY(plan_write(view, write));
  return {};
}

void DriverSync::serve_pods(Round& round) {
  for (const auto& pod : round.view.by_index<core::Pod>("node", setup_.node))
    round.pods[pod->metadata.uid] = pod;
  std::set<Uid> deleted;
  for (const auto& [id, entry] : tracker_.entries())
    if (!round.pods.contains(entry.use.pod)) deleted.insert(entry.use.pod);
  for (const Uid& uid : devices_.pods())
    if (!round.pods.contains(uid)) deleted.insert(uid);
  for (const auto& [uid, request] : round.requests) {
    if (request.revision > round.view.revision()) {
      waiting_ = true;  // the view may not contain the pod yet
    } else if (!round.pods.contains(uid)) {
      setup_.requests->forget(uid);
    } else if (request.release) {
      const Status status = release(round, uid);
      const bool report = is_worth_reporting(status, request, round.now);
      setup_.requests->answer(
          uid, {nullptr, status.ok(), {"FailedUnMount", report ? status.message() : ""}});
    } else {
      setup_.requests->answer(uid, prepare(round, *round.pods[uid], request));
    }
  }
  release_deleted(round, deleted);
}

// These pods may have no actor that reports the end of their containers.
void DriverSync::release_deleted(Round& round, const std::set<Uid>& deleted) {
  std::erase_if(stopped_, [&](const Uid& uid) { return !deleted.contains(uid); });
  for (const Uid& uid : stopped_) (void)release(round, uid);
  if (stopped_ == deleted) return;
  waiting_ = true;
  if (listing_) return;
  listing_ = true;
  using All = std::vector<runtime::SandboxStatus>;
  const Reply<All> reply([this, deleted, hand_in = jobs_.hand_in()](auto sandboxes) {
    hand_in([this, deleted, sandboxes] {
      listing_ = false;
      if (!sandboxes.ok()) return;
      stopped_ = deleted;
      for (const auto& sandbox : *sandboxes) stopped_.erase(sandbox.uid);
    });
  });
  runtime::ask(setup_.runtime, runtime::ListSandboxes{reply});
}

// Adds the volumes and devices of a need for which set_up() has succeeded.
void DriverSync::add_prepared(const Need& need, Prepared& prepared) {
  for (const auto& [name, read_only] : need.entries) {
    if (need.spec.csi || need.spec.nfs)
      prepared.volumes[name] = {need.use.target_path, read_only, bool(need.spec.nfs)};
    for (const auto& device : tracker_.find(need.use)->last.devices)
      prepared.devices.emplace(name, device);
  }
}

PodAnswer DriverSync::prepare(Round& round, const core::Pod& pod, const PodRequest& request) {
  PodAnswer answer{request.answer.prepared};  // once the pod may start, that does not change
  if (!controllers::is_active(pod)) return answer;
  const objects::Quarantine quarantine(round.view, "drivers");
  const std::string key = "/pods/" + pod.metadata.namespace_ + "/" + pod.metadata.name;
  if (quarantine.skips(key))
    return {answer.prepared, false, {"FailedMount", "the pod is quarantined"}};
  const WorkMark mark = quarantine.mark(key);
  const auto needs = needs_of(round.view, pod, folders_.kubelet);
  if (!needs.ok()) return {answer.prepared, false, {"FailedMount", needs.status().message()}};
  Prepared prepared;
  bool ready = true;
  for (const Need& need : *needs) {
    if (need.use.attached) round.volumes_in_use.insert(need.use.resource());
    const Status status = set_up(round, pod, need);
    const bool routine = answer.prepared && status.code() == Code::timeout;
    if (!routine && is_worth_reporting(status, request, round.now))
      answer.problem = problem_of(need, status);
    ready = ready && status.ok();
    if (ready) add_prepared(need, prepared);
  }
  if (ready && !answer.prepared) {
    const Status status = devices_.prepare(jobs_, pod, prepared, round.now);
    ready = status.ok();
    if (is_worth_reporting(status, request, round.now))
      answer.problem = {"FailedAllocateDevices", "Cannot allocate devices: " + status.message()};
  }
  if (ready && !answer.prepared) answer.prepared = std::make_shared<Prepared>(std::move(prepared));
  waiting_ |= !answer.prepared;
  return answer;
}

Status DriverSync::set_up(Round& round, const core::Pod& pod, const Need& need) {
  const auto* entry = tracker_.find(need.use);
  const int64_t expand_bytes =
      awaits_expansion(need) ? controllers::storage_in(need.spec.capacity).value() : 0;
  if (entry && entry->ready && entry->last.status.ok() &&
      entry->last.expanded_bytes >= expand_bytes) {
    if (expand_bytes > 0) round.writes.push_back(finish_expansion(need));
    if (need.driver.requiresRepublish != true || round.now < entry->finished + republish_gap)
      return {};
  }
  if (need.spec.nfs) return set_up_nfs(need, round.now);
  if (!round.plugins.contains(need.use.driver)) return not_registered(need.use.driver);
  // A write that is in flight may remove the volume from volumesInUse.
  if (!(writing_ && need.use.attached) && tracker_.may_start(need.use, false, round.now))
    SHOAL_TRY(start_set_up(round, pod, need, expand_bytes));
  return unfinished(entry);
}

Status DriverSync::start_set_up(Round& round, const core::Pod& pod, const Need& need,
                                int64_t expand_bytes) {
  SetUpInput input{round.view, pod, need, round.plugins.at(need.use.driver)};
  for (const auto* other : tracker_.sharing(need.use)) {
    input.staged |= other->ready;
    // The claim may have other devices by now, but the driver would answer with the old ones.
    const auto user = round.pods.find(other->use.pod);
    if (!need.spec.csi && (user == round.pods.end() || controllers::is_finished(*user->second)))
      return {Code::timeout, "the claim is still prepared for a pod that has ended"};
  }
  input.token = [&](const std::string& audience, int64_t seconds) -> Result<DriverToken> {
    SHOAL_ASSIGN(auto issued,
                 tokens_.get(round.view, pod, audience, seconds,
                             true_clock_of(*setup_.clock).wall(), round.now, Seed::from_kernel()));
    return DriverToken{std::move(issued.token), issued.expires};
  };
  SHOAL_ASSIGN(auto plan, plan_set_up(input));
  if (const auto* own = tracker_.find(need.use); own && own->ready) plan.group.reset();
  const Operation operation{jobs_, folders_, need.use, input.plugin};
  tracker_.start(need.use, false, round.now);
  jobs_.start(carry_out_set_up(operation, plan),
              [this, use = need.use, expand_bytes](JobResult result) {
                result.expanded_bytes = expand_bytes;
                tracker_.finish(use, result, setup_.clock->mono());
              });
  return {};
}

Status DriverSync::set_up_nfs(const Need& need, MonoTime now) {
  if (tracker_.may_start(need.use, false, now)) {
    SHOAL_ASSIGN(const auto command, nfs_mount_command(need));
    tracker_.start(need.use, false, now);
    jobs_.start(mount_nfs({jobs_, folders_, need.use}, command),
                [this, use = need.use](const JobResult& result) {
                  tracker_.finish(use, result, setup_.clock->mono());
                });
  }
  return unfinished(tracker_.find(need.use));
}

Status DriverSync::release(Round& round, const Uid& pod) {
  devices_.release(pod);
  Status result;
  for (const auto& [id, entry] : tracker_.entries()) {
    if (entry.use.pod != pod) continue;
    const Status status = tear_down(round, entry);
    result = {status.code(), "Cannot release " + entry.use.resource() + ": " + status.message()};
    waiting_ = true;
  }
  return result;
}

Status DriverSync::tear_down(Round& round, const UseTracker::Entry& entry) {
  const Use use = entry.use;
  const bool registered = round.plugins.contains(use.driver);
  const bool nfs = use.driver.type == DriverType::nfs;
  if (!nfs && !registered && entry.last.progress != Progress::nothing)
    return not_registered(use.driver);
  if (!tracker_.may_start(use, true, round.now)) return unfinished(&entry);
  const Operation operation{jobs_, folders_, use,
                            registered ? round.plugins[use.driver] : Plugin()};
  const bool last = tracker_.sharing(use).size() == 1;
  const auto calls = registered ? plan_tear_down(use, operation.plugin, entry.last.progress, last)
                                : std::vector<Call>();
  tracker_.start(use, true, round.now);
  auto job = nfs ? unmount_nfs(operation) : carry_out_tear_down(operation, calls, last);
  jobs_.start(std::move(job), [this, use](const Status& status) {
    tracker_.finish(use, {status}, setup_.clock->mono());
  });
  return unfinished(&entry);
}

void DriverSync::plan_node_writes(Round& round, const core::Node& node) {
  for (const auto& [id, entry] : tracker_.entries())
    if (entry.use.attached) round.volumes_in_use.insert(entry.use.resource());
  if (!std::ranges::equal(node.status.volumesInUse, round.volumes_in_use)) {
    core::Node next = node;
    next.status.volumesInUse.assign(round.volumes_in_use.begin(), round.volumes_in_use.end());
    round.writes.push_back(objects::update_status_of(std::move(next)));
  }
  if (auto write = devices_.checkpoint().plan_capacity(node))
    round.writes.push_back(std::move(*write));
  // After a restart, the CSINode keeps its drivers until they have been asked.
  announcing_ |= watcher_.has_asked_all();
  if (!announcing_) return;
  const auto more = std::back_inserter(round.writes);
  std::ranges::move(plan_announcement(round.view, node, round.plugins), more);
  if (!remove_slices_at_ || round.now < *remove_slices_at_) return;
  auto removals = plan_slice_removal(round.view, setup_.node, round.plugins);
  if (removals.empty()) remove_slices_at_.reset();
  std::ranges::move(removals, more);
}

// The outcome starts the next run, which plans the remaining writes again.
Status DriverSync::write_one(const Round& round) {
  SHOAL_TRY(std::exchange(write_error_, {}));
  Status refused;
  for (const auto& write : round.writes) {
    if (writing_) break;
    auto planned = plan_write(round.view, write);
    if (!planned.ok()) refused = planned.status();
    if (!planned.ok() || !*planned) continue;
    writing_ = true;
    auto done = [this, hand_in = jobs_.hand_in()](const Result<store::Outcome>& outcome) {
      hand_in([this, status = outcome.status()] {
        writing_ = false;
        write_error_ = status;
      });
    };
    setup_.writer(std::move(**planned), Reply<store::Outcome>(done));
  }
  return refused;
}

}  // namespace

node::SyncSpec driver_sync(DriverSetup setup) {
  const node::SyncWaker wake;
  return {.name = "drivers",
          .sources = {"/persistentvolumeclaims/", "storage.k8s.io/csidrivers/",
                      "storage.k8s.io/volumeattachments/"},
          .make = [setup, wake] { return std::make_unique<DriverSync>(setup, wake); },
          .poll_gap = poll_gap,
          .wake = wake};
}

}  // namespace shoal::plugins
