// The Syncs that supervise the monitor and the disk of a replica.

#include <sys/stat.h>

#include <filesystem>

#include "actors/cluster/rules/member.hpp"
#include "node/replicated/rules/sick_disks.hpp"
#include "node/replicated/step.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration daemon_poll_gap = 500ms;
constexpr Duration unreachable_after = 3s;  // a node that has failed is declared dead sooner
// A disk that was taken out must work for this time before it returns. The time doubles if the disk
// fails again within relapse_within, because some disks are slow only under load.
constexpr Duration probation_min = 10s, probation_max = 320s, relapse_within = 10min;

// Runs a daemon's step when its request has changed, the step has failed, or the daemon has ended.
class DaemonSteps {
 public:
  DaemonSteps(std::string kind, const char* step) : kind_(std::move(kind)), name_(step) {}

  std::string folder(const StorageSetup& setup, const StoragePool& pool) const {
    return setup.volumes_dir + "/.ceph/" + pool.spec.id + "/" + kind_;
  }

  // Returns the result of the last step, or nothing until one with this request has ended.
  std::optional<Status> keep(const StorageSetup& setup, const StoragePool& pool,
                             const json::Value& request) {
    const MonoTime now = setup.clock->mono();
    const auto ended = step_.finish(now);
    const bool runs = check_daemon(folder(setup, pool) + "/ceph-" + kind_);
    if (ended) {
      result_ = ended->status();
      started_ = ended->ok() && json::is_true_at(**ended, {"started"});
      if (ended->ok()) release_ = int32_t(json::integer_at(**ended, "release"));
    }
    const bool changed = request != request_;
    if (changed) result_.reset();
    if (step_.running()) return result_;
    const bool died = started_ && !runs;
    if (died) log_warning("ceph_daemon_ended", {{"daemon", "ceph-" + kind_}});
    if (died || !result_ || (!result_->ok() && step_.may_start(now))) {
      request_ = request;
      step_.start(setup, name_, request);
    }
    return result_;
  }

  // The major version of Ceph that the last successful step has reported, or 0.
  int32_t release() const { return release_; }

  // The daemon was killed on purpose, so its end is no crash.
  void forget() {
    started_ = false;
    request_ = {};
  }

  // Stops the daemon after the pool was deleted. Its data stays.
  void stop(const StorageSetup& setup) {
    if (std::exchange(started_, false)) Step().start(setup, "stop", {});
    request_ = {};
  }

 private:
  const std::string kind_;
  const char* const name_;
  Step step_;
  json::Value request_;
  std::optional<Status> result_;
  bool started_ = false;
  int32_t release_ = 0;
};

std::string own_address(const objects::View& view, const StorageSetup& setup) {
  return cluster::members_of(view.snapshot())[setup.node].host;
}

class MonitorSync final : public node::Sync {
 public:
  explicit MonitorSync(StorageSetup setup) : setup_(std::move(setup)) {}
  bool in_progress() const override { return active_; }

  Status run(const objects::View& view, bool) override {
    const auto pool = current_pool(view);
    active_ = false;
    if (!pool) return {};
    std::string name;
    for (const PoolMonitor& each : pool->status.monitors)
      if (each.node == setup_.node) name = each.name;
    active_ = !name.empty() || !read_file(steps_.folder(setup_, *pool) + "/record.json").empty();
    if (!active_) return report(view, pool, "");
    SHOAL_ASSIGN(const auto request, request_of(view, *pool, pool_secret(pool->spec.id),
                                                {{"name", name},
                                                 {"address", own_address(view, setup_)},
                                                 {"formed", pool->status.formed}}));
    if (const auto seen = watch_.finish(setup_.clock->mono()))
      disk_state_ = seen->ok() ? json::text_at(**seen, "state") : "";
    if (name.empty())
      disk_state_.clear();
    else if (pool->status.formed)
      start_watch(*pool, request);
    const std::string advice = " (check the disk of " + setup_.volumes_dir + ")";
    if (disk_state_ == "stopped") {
      steps_.forget();
      return report(view, pool, "is stopped until its disk works" + advice);
    }
    const auto result = steps_.keep(setup_, *pool, request);
    if (!result) return {};
    if (result->ok()) return report(view, pool, disk_state_.empty() ? "" : "is slow" + advice);
    SHOAL_TRY(report(view, pool, "fails: " + result->message()));
    return *result;
  }

 private:
  void start_watch(const StoragePool& pool, json::Value request) {
    if (!watch_.may_start(setup_.clock->mono())) return;
    request.set("folder", steps_.folder(setup_, pool));
    request.set("state", disk_state_);
    watch_.start(setup_, "watch_monitor", request);
  }

  Status report(const objects::View& view, const objects::Typed<StoragePool>& pool,
                const std::string& problem) {
    StoragePool next = *pool;
    for (PoolNode& each : next.status.nodes)
      if (each.name == setup_.node) each.monitorProblem = problem;
    if (next.status == pool->status) return {};
    return writes_.write(setup_, view, pool.revision,
                         only(objects::update_status_of(std::move(next))));
  }

  const StorageSetup setup_;
  DaemonSteps steps_{"mon", "run_monitor"};
  Step watch_;
  std::string disk_state_;  // the last result of watch_monitor() in shoal_ceph/probes.py
  StatusWrites writes_;
  bool active_ = false;
};

// Ceph's format: the type 1 (AES), a time, the length 16, and the key.
std::string new_ceph_key() {
  const uint64_t random[] = {entropy(), entropy()};
  return encode_base64(std::string("\1\0\0\0\0\0\0\0\0\0\20\0", 12) +
                       std::string(reinterpret_cast<const char*>(random), sizeof random));
}

std::vector<objects::Operation> begin_pool(const objects::View& view, StoragePool pool) {
  pool.status = {};
  pool.status.id = pool.spec.id;
  auto writes = only(objects::update_status_of(pool));
  core::Secret keys;
  keys.metadata.namespace_ = secrets_namespace;
  keys.metadata.name = pool_secret(pool.spec.id);
  keys.immutable = true;
  for (const char* name : {"key", "monitor_key"}) keys.data[name] = new_ceph_key();
  if (!pool.spec.id.empty() && !view.get<core::Secret>(secrets_namespace, keys.metadata.name))
    writes.push_back(objects::create_of(std::move(keys)));
  return writes;
}

// Tests the node's disk while that is taken out, because no other node reaches it then.
class Probation {
 public:
  // Returns PoolNode::recoveredFrom.
  int64_t advance(const StorageSetup& setup, const std::string& folder, int64_t taken_out_at,
                  int64_t limit_ms) {
    const MonoTime now = setup.clock->mono();
    if (std::exchange(taken_out_at_, taken_out_at) != taken_out_at) {
      step_ = {};
      passed_ = false;
      if (taken_out_at != 0)
        length_ = now < relapse_until_ ? std::min(2 * length_, probation_max) : probation_min;
    }
    if (taken_out_at == 0) return 0;
    relapse_until_ = now + relapse_within;
    if (const auto result = step_.finish(now)) passed_ = result->ok();
    if (!passed_ && step_.may_start(now))
      step_.start(
          setup, "test_disk",
          json::Members{
              {"folder", folder}, {"seconds", int64_t(length_ / 1s)}, {"crawl_ms", limit_ms}});
    return passed_ ? taken_out_at : 0;
  }

 private:
  int64_t taken_out_at_ = 0;  // the PoolDisk::takenOutAt to which step_ and passed_ belong
  Step step_;
  bool passed_ = false;
  Duration length_{};
  MonoTime relapse_until_;  // a fault before this time doubles length_
};

// It also writes the node's entry in the status of the pool.
class DiskSync final : public node::Sync {
 public:
  explicit DiskSync(StorageSetup setup) : setup_(std::move(setup)) {}
  bool in_progress() const override { return active_; }

  Status run(const objects::View& view, bool) override {
    const auto pool = view.get<StoragePool>("", pool_name);
    active_ = bool(pool);
    if (!pool) {
      steps_.stop(setup_);
      return {};
    }
    // An empty id keeps the status, so that a check that fails can be undone.
    if (!pool->spec.id.empty() && pool->status.id != pool->spec.id)
      return writes_.write(setup_, view, pool.revision, begin_pool(view, *pool));
    StoragePool next = *pool;
    auto& nodes = next.status.nodes;
    const auto found = std::ranges::find(nodes, setup_.node, &PoolNode::name);
    PoolNode& own = found != nodes.end() ? *found : nodes.emplace_back();
    SHOAL_ASSIGN(const auto request, disk_request(view, *pool, own.disk));
    const auto result = steps_.keep(setup_, *pool, request);
    if (!result) return {};
    own.name = setup_.node;
    own.observedGeneration = pool->metadata.generation;
    own.unreachable = unreachable_disks(view, *pool);
    own.problem = result->message();
    own.cephRelease = steps_.release();
    own.lacksCeph = result->code() == Code::not_found;
    if (!pool->spec.id.empty())
      own.disk = json::text_at(
          json::parse_or_null(read_file(steps_.folder(setup_, *pool) + "/record.json")), "uuid");
    for (const PoolDisk& disk : pool->status.disks)
      if (disk.uuid == own.disk)
        own.recoveredFrom = probation_.advance(setup_, steps_.folder(setup_, *pool),
                                               disk.takenOutAt, crawl_ms(disk, pool->status));
    if (next.status == pool->status) return {};
    return writes_.write(setup_, view, pool.revision,
                         only(objects::update_status_of(std::move(next))));
  }

 private:
  std::vector<std::string> unreachable_disks(const objects::View& view, const StoragePool& pool) {
    const MonoTime now = setup_.clock->mono();
    auto before = std::exchange(silent_since_, {});
    std::vector<std::string> names;
    if (!std::ranges::count(pool.status.disks, setup_.node, &PoolDisk::node)) return names;
    for (const PoolNode& other : pool.status.nodes) {
      if (other.disk.empty() || other.name == setup_.node || setup_.is_connected(other.name) ||
          cluster::members_of(view.snapshot())[other.name].dead)
        continue;
      silent_since_.insert(*before.try_emplace(other.name, now).first);
      if (now - before[other.name] >= unreachable_after) names.push_back(other.name);
    }
    return names;
  }

  Result<json::Value> disk_request(const objects::View& view, const StoragePool& pool,
                                   const std::string& reported) const {
    mkdir(setup_.volumes_dir.c_str(), 0700);
    std::error_code error;
    const uint64_t disk_bytes = std::filesystem::space(setup_.volumes_dir, error).capacity;
    const auto device = std::ranges::find(pool.spec.devices, setup_.node, &PoolDevice::node);
    json::Array known;
    for (const PoolDisk& disk : pool.status.disks)
      if (disk.node == setup_.node) known.push_back(disk.uuid);
    json::Members fields{{"node", setup_.node},
                         {"address", own_address(view, setup_)},
                         {"version", pool.metadata.uid + std::to_string(pool.metadata.generation)},
                         {"device", device == pool.spec.devices.end() ? "" : device->path},
                         {"bytes", pool.spec.fileBytes},
                         {"free_min", error ? 0 : int64_t(setup_.reserve(disk_bytes))},
                         {"wanted", !std::ranges::count(pool.spec.excludedNodes, setup_.node)},
                         {"formed", pool.status.formed},
                         {"reported", reported},
                         {"known", std::move(known)}};
    if (!pool.spec.id.empty()) return request_of(view, pool, pool_secret(pool.spec.id), fields);
    fields.push_back({"id", ""});
    return json::Value(std::move(fields));
  }

  const StorageSetup setup_;
  DaemonSteps steps_{"osd", "run_disk"};
  Probation probation_;
  std::map<NodeName, MonoTime> silent_since_;
  StatusWrites writes_;
  bool active_ = false;
};

}  // namespace

node::SyncSpec monitor_sync(const StorageSetup& setup) {
  return {.name = "ceph-mon",
          .sources = {cluster::members_prefix, pools_prefix},
          .make = [setup] { return std::make_unique<MonitorSync>(setup); },
          .poll_gap = daemon_poll_gap};
}

node::SyncSpec disk_sync(const StorageSetup& setup) {
  return {.name = "ceph-osd",
          .sources = {cluster::members_prefix, pools_prefix},
          .make = [setup] { return std::make_unique<DiskSync>(setup); },
          .poll_gap = daemon_poll_gap};
}

}  // namespace shoal::replicated
