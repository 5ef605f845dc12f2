// `shoal storage`, with its verbs `enable` and `status`.

#include "tools/cli/storage.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "tools/cli/cluster_control.hpp"
#include "tools/cli/command.hpp"
#include "tools/client/replicated/pool_setup.hpp"

namespace shoal::cli {
namespace {

using replicated::StoragePool;

constexpr Duration pool_check_wait_max = 90s, pool_write_wait_max = 30s;
constexpr Duration storage_read_timeout = 10s;
// A node that has just joined can count as down, or as a worker, for a moment.
constexpr Duration new_member_wait_max = 10s;

Result<replicated::PoolWish> pool_wish(const Arguments& arguments) {
  replicated::PoolWish wish{.anew = arguments.has("new"), .force = arguments.has("force")};
  if (wish.force && !wish.anew) return Status(Code::bad_request, "--force needs --new");
  if (!arguments.words().empty())
    return Status(Code::bad_request, "'" + arguments.words()[0] + "' is not understood");
  for (const auto& text : arguments.all("disk")) {
    const auto parts = split_at(text, '=');
    if (parts.size() != 2 || parts[0].empty() || !parts[1].starts_with("/dev/") ||
        !wish.devices.emplace(parts[0], parts[1]).second)
      return Status(Code::bad_request, "--disk takes one device for each node, such as a=/dev/sdb");
  }
  if (!arguments.has("size")) return wish;
  const auto size = api::Quantity::parse(arguments.get("size"));
  wish.file_bytes = size.ok() ? size->value() : 0;
  if (wish.file_bytes >= replicated::file_bytes_min) return wish;
  return Status(Code::bad_request, "--size must be at least 2Gi");
}

class PoolSetup {
 public:
  PoolSetup(ApiSession& session, const Arguments& arguments, replicated::PoolWish wish)
      : session_(session), cluster_(control_of(session, arguments)), wish_(std::move(wish)) {}

  Status run(Duration timeout) {
    SHOAL_TRY(read_members());
    SHOAL_TRY(read_pool());
    const StoragePool before = pool_;
    if (!before.metadata.deletionTimestamp.is_zero())
      return {Code::conflict,
              "the StoragePool is being deleted, and waits until it has no volumes"};
    SHOAL_ASSIGN(auto spec, wanted_spec(before.spec, wish_, members_));
    if (!before.spec.id.empty() && !wish_.force) SHOAL_TRY(check_existing_pool());
    if (before.spec.id != spec.id)
      say("replacing the pool " + before.spec.id + "; its disks are not erased");
    SHOAL_TRY(write_spec(before.spec, spec));
    if (const Status checked = await_checks(); !checked.ok()) {
      SHOAL_TRY(before.metadata.uid.empty() ? delete_pool(spec) : write_spec(spec, before.spec));
      return {checked.code(), checked.message() + "\nNothing was changed."};
    }
    if (spec.id.empty()) {
      const auto checked = spec;
      spec.id = Random(Seed::from_kernel()).uuid();
      spec.cephRelease = judge_checks(pool_, wish_, members_).ceph_release;
      SHOAL_TRY(write_spec(checked, spec));
    } else if (wish_.file_bytes > 0) {
      say("--size applies to nodes that join later; existing files keep their size");
    }
    for (const auto& [node, path] : wish_.devices)
      if (!members_.contains(node)) say(node + " is no member; it uses " + path + " if it joins");
    return await_pool(timeout);
  }

 private:
  Status read_members() {
    using enum replicated::Candidate;
    SHOAL_ASSIGN(const auto state, cluster_->state());
    for (const auto& node : state.nodes) {
      const auto replica = node.connected ? running : down;
      members_[node.name] = node.worker || node.witness ? without_replica : replica;
    }
    return {};
  }

  // If there is no pool, `pool_` becomes empty.
  Status read_pool() {
    const auto object = cluster_->send("GET", replicated::pool_path);
    if (!object.ok() && object.status().code() != Code::not_found) return object.status();
    pool_ = {};
    if (!object.ok()) return {};
    return schema::decode_json_tree(*object, StoragePool::descriptor(), &pool_);
  }

  // The nodes write the status all the time, so conflicts are normal.
  Status change_pool(const replicated::StoragePoolSpec& from, const replicated::StoragePoolSpec& to,
                     const std::function<Result<std::string>()>& send) {
    return cluster_->poll(pool_write_wait_max, [&]() -> Status {
      SHOAL_TRY(read_pool());
      if (pool_.spec == to) return {};
      if (pool_.spec != from) return {Code::gone, "another command has changed the StoragePool"};
      const Status sent = send().status();
      if (sent.ok()) return {Code::timeout, "the StoragePool has not changed yet"};
      return sent.code() == Code::unavailable ? sent : Status(Code::gone, sent.message());
    });
  }

  Status write_spec(const replicated::StoragePoolSpec& from,
                    const replicated::StoragePoolSpec& to) {
    return change_pool(from, to, [&] {
      pool_.metadata.name = replicated::pool_name;
      pool_.spec = to;
      json::Writer out;
      schema::encode_json(StoragePool::descriptor(), &pool_, out);
      return pool_.metadata.uid.empty() ? session_.send("POST", replicated::pools_path, out.take())
                                        : session_.send("PUT", replicated::pool_path, out.take());
    });
  }

  Status delete_pool(const replicated::StoragePoolSpec& from) {
    return change_pool(from, {}, [&] {
      return session_.send("DELETE", replicated::pool_path,
                           fmt::format(R"({{"preconditions":{{"resourceVersion":"{}"}}}})",
                                       pool_.metadata.resourceVersion));
    });
  }

  // After a restore of the cluster, the last check describes the old machines.
  Status check_existing_pool() {
    if (!wish_.anew && (pool_.status.id != pool_.spec.id || !pool_.status.formed)) return {};
    say("checking the existing pool");
    const int64_t last_s = pool_.status.health.checkedAt;
    const Status checked = cluster_->poll(pool_check_wait_max, [&]() -> Status {
      SHOAL_TRY(read_pool());
      return pool_.status.health.checkedAt != last_s ? Status() : Status(Code::conflict, "");
    });
    if (checked.code() != Code::conflict) SHOAL_TRY(checked);
    const bool answers =
        checked.ok() && redundancy_of(pool_, {}, pool_.status.health.checkedAt).monitors > 0;
    if (answers && wish_.anew)
      return {Code::conflict, "the pool answers, and --new would abandon its data; omit --new"};
    if (!answers && !wish_.anew)
      return {Code::unavailable,
              "the pool exists, but does not answer; see `shoal storage status`, and start its "
              "nodes.\nIf their data is gone for good, as after a restore on new machines, add "
              "--new, and then run `shoal volume restore --all`."};
    return wish_.anew ? check_disks_are_gone(pool_, members_) : Status();
  }

  Status await_checks() {
    say("the nodes check their packages, memory and disks");
    replicated::NodeChecks checks;
    const MonoTime began = cluster_->now();
    bool has_explained = false;
    const Status waited = cluster_->poll(pool_check_wait_max, [&]() -> Status {
      SHOAL_TRY(read_pool());
      SHOAL_TRY(read_members());
      checks = judge_checks(pool_, wish_, members_);
      const bool is_late = cluster_->now() - began > new_member_wait_max;
      const bool may_improve = !checks.verdict.ok() && checks.has_absent && !is_late;
      if (checks.complete && !may_improve) return {};
      if (is_late && !has_explained) {
        has_explained = true;
        for (const auto& problem : checks.problems) say("still waiting; " + problem);
      }
      return {Code::conflict, ""};
    });
    for (const auto& problem : checks.problems) say(problem);
    return waited.ok() || waited.code() == Code::conflict ? checks.verdict : waited;
  }

  Status await_pool(Duration timeout) {
    std::string said;
    return cluster_->poll(timeout, [&]() -> Status {
      SHOAL_TRY(read_pool());
      std::string awaited = awaited_of(pool_, wish_, members_);
      if (awaited.empty()) {
        const auto found =
            cluster_->send("GET", "/apis/storage.k8s.io/v1/storageclasses/replicated");
        if (found.ok() && json::text_at(*found, "provisioner") == replicated::driver_name)
          return {};
        if (found.ok())
          return {Code::gone, "the StorageClass replicated has another provisioner; delete it"};
        awaited = "the StorageClass";
      }
      for (const auto& problem : known_problems(pool_)) awaited += " (" + problem + ")";
      if (said != awaited) {
        said = awaited;
        say("waiting for " + awaited);
      }
      return {Code::timeout,
              "the time is over, and the nodes continue; see `shoal storage status`"};
    });
  }

  ApiSession& session_;
  const std::unique_ptr<upgrade::ClusterControl> cluster_;
  const replicated::PoolWish wish_;
  replicated::Candidates members_;
  StoragePool pool_;  // as last read
};

// Returns whether the pool is healthy.
Result<bool> print_storage(ApiSession& session, const Arguments& arguments) {
  const auto get = [&](const std::string& target) { return session.send("GET", target); };
  SHOAL_ASSIGN(const auto overview, read_storage(get));
  if (overview.json.is_null())
    return Status(Code::not_found, "the cluster has no pool; see `shoal storage enable --help`");
  print(arguments.json() ? json::print(overview.json) + "\n"
                         : overview.line + "\n" + overview.tables);
  return overview.healthy;
}

Status run_storage_enable(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto wish, pool_wish(arguments));
  SHOAL_ASSIGN(const auto timeout, timeout_of(arguments, std::chrono::hours(24)));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  advise_to_repeat_on_interrupt();
  SHOAL_TRY(PoolSetup(session, arguments, wish).run(timeout));
  say("claims can now use `storageClassName: replicated`");
  return print_storage(session, arguments).status();
}

Status run_storage_status(const Arguments& arguments) {
  if (!arguments.words().empty()) return {Code::bad_request, "the command takes no name"};
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  session.set_timeout(storage_read_timeout);
  auto healthy = print_storage(session, arguments);
  if (healthy.status().code() == Code::unavailable && session.switch_to_leader(arguments).ok())
    healthy = print_storage(session, arguments);
  SHOAL_TRY(healthy);
  return *healthy ? Status() : Status(Code::unavailable, "the storage is not healthy");
}

std::vector<Command> storage_verbs() {
  return {
      {"storage enable", "[--disk NODE=DEVICE]... [--size SIZE] [--new [--force]] [-o json]",
       "Creates the StorageClass replicated, whose volumes have three copies",
       "Each node that is neither a worker nor a witness contributes an empty device, or else a\n"
       "file. Three such nodes are needed. They, and each node that mounts a volume, need the\n"
       "package shoal-storage, which `shoal create --storage` installs.\n"
       "The nodes first check themselves. If too few are fit or a device is refused, nothing\n"
       "changes, and the exit code is 1. You can interrupt and repeat the command.\n\n"
       "  shoal storage enable --size 20Gi\n"
       "  shoal storage enable --disk a=/dev/sdb --disk b=/dev/sdb --disk c=/dev/sdb\n"
       "  shoal storage enable --disk d=/dev/sdb   # later, before d joins\n"
       "  shoal storage enable --new               # after a restore on new machines\n",
       with_cluster_options(
           {{"disk", "NODE=DEVICE", "the empty block device of a node", "", true},
            {"size", "SIZE", "of the file on each node without a device (at first 50Gi)"},
            {"new", "", "replace a pool that is lost with an empty one"},
            {"force", "", "with --new: even if the old pool works, or nodes have its disks"},
            {"timeout", "DURATION", "how long to wait; the nodes continue afterwards", "10m"}}),
       run_storage_enable},
      {"storage status", "[-o json]", "Shows the disks, the volumes, and the failures they survive",
       "NO-OUTAGE is the number of further nodes that may fail while a volume keeps working.\n"
       "NO-LOSS is the number that may be destroyed while a copy and most monitors remain.\n"
       "The exit code is 1 unless a check of the last minute has found three copies and three\n"
       "monitors, their nodes are alive, no disk is sick, and no volume is lost, stalled\n"
       "or nearly full.\n",
       with_cluster_options({}), run_storage_status}};
}

}  // namespace

Result<replicated::PoolOverview> read_storage(const GetBody& get) {
  advice::ObjectCopies copies;
  for (const auto* kind : replicated::overview_kinds()) {
    const Status status = copy_objects(get, *kind, "", copies);
    if (status.code() != Code::not_found) SHOAL_TRY(status);  // an older cluster lacks the kind
    if (!copies.view().get<StoragePool>("", replicated::pool_name)) break;
  }
  return replicated::pool_overview(copies.view(), unix_seconds(system_clock().wall()));
}

Command storage_command() {
  return {.name = "storage",
          .usage = "(enable | status) ...",
          .summary = "Sets up and shows volumes that follow their pod to another node",
          .help = "Ceph keeps three copies of them. Copies are no backup; see `shoal volume`.\n",
          .verbs = storage_verbs};
}

}  // namespace shoal::cli
