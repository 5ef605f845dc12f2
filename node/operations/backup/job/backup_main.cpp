// shoal-backup carries out one Task or one Order for shoald; see job.hpp.

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <thread>

#include "actors/cluster/backup/rules/schedule.hpp"
#include "actors/cluster/backup/s3/s3.hpp"
#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/keys/key_set.hpp"
#include "actors/cluster/recovery/encrypted_backup.hpp"
#include "actors/cluster/recovery/recovery.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/job/recovery_key.hpp"
#include "node/operations/backup/restic/restic.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::backup {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t mib = 1 << 20;
constexpr Duration connect_timeout = std::chrono::seconds(10);
constexpr Duration catch_up_patience = std::chrono::seconds(30),
                   catch_up_gap = std::chrono::seconds(1);
constexpr int nice_level = 5;
// The lowest priority of the class "best effort". The class "idle" could starve a backup.
constexpr int io_priority = (2 << 13) | 7;

// The node and its pods come first, also when memory runs out.
void lower_priorities() {
  setpriority(PRIO_PROCESS, 0, nice_level);
  syscall(SYS_ioprio_set, 1, 0, io_priority);
  std::ofstream("/proc/self/oom_score_adj") << 1000;
}

void exit_with_parent() {
  std::thread([] {
    pollfd closed{STDIN_FILENO, POLLRDHUP, 0};
    while (poll(&closed, 1, -1) <= 0) continue;
    _exit(1);
  }).detach();
}

uint64_t spare_bytes(const std::string& folder, uint64_t free_min) {
  std::error_code error;
  const uint64_t free = fs::space(folder, error).available;
  return error || free < free_min ? 0 : free - free_min;
}

uint64_t available_memory() {
  const std::string text = read_file("/proc/meminfo");
  const size_t at = text.find("MemAvailable:");
  return at == text.npos ? UINT64_MAX
                         : std::strtoull(&text[text.find(':', at) + 1], nullptr, 10) << 10;
}

Result<cluster::LiveSnapshot> save_state(const Task& task, const std::string& file) {
  const std::string folder = backup_folder(task.data_dir);
  SHOAL_ASSIGN(const auto key, public_half(task.entries));
  SHOAL_ASSIGN(const auto node, link::client_of(task.data_dir));
  SHOAL_ASSIGN(const auto link, link::ClientLink::open(node, connect_timeout));
  const auto has_room = [&](uint64_t bytes) -> Status {
    if (spare_bytes(folder, task.free_min) >= bytes) return {};
    return {Code::too_many_requests,
            fmt::format("the disk of {} is too full: backups leave {} MiB free for the node and "
                        "its pods; free some space",
                        folder, task.free_min / mib)};
  };
  // The name of the file has the current time, so an older state would displace newer backups.
  const MonoTime deadline = system_clock().mono() + catch_up_patience;
  for (;; std::this_thread::sleep_for(catch_up_gap)) {
    auto saved = cluster::save_live_snapshot(*link, system_clock().wall(), {file, key},
                                             cluster::Freshness::current, has_room);
    if (saved.status().code() != Code::unavailable || system_clock().mono() > deadline)
      return saved;
  }
}

Status check_room_for_trial(const Task& task, uint64_t bytes) {
  const uint64_t disk = 2 * bytes + 16 * mib, memory = 3 * bytes + 128 * mib;
  const char* lack = "the backup was saved, but not restored on trial, which needs";
  if (spare_bytes(task.data_dir, task.trial_free_min) < disk)
    return {Code::too_many_requests,
            fmt::format("{} {} MiB of free disk space", lack, (disk + task.trial_free_min) / mib)};
  if (available_memory() < memory)
    return {Code::too_many_requests, fmt::format("{} {} MiB of free memory", lack, memory / mib)};
  return {};
}

// Does what `shoal backup restore` does after the loss of all machines, and reads the result like a
// node that starts. If the recovery key is the user's own, the node's keys take its place.
Status restore_on_trial(const Task& task, const std::string& file,
                        const cluster::Secrets& secrets) {
  cluster::RestoreRequest request{file, trial_folder(task.data_dir), std::nullopt,
                                  MemberId{entropy()}, system_clock().wall()};
  request.needs_all_secrets = true;  // older backups may have them, and must not be displaced
  if (task.entries.contains(sealed_key_entry)) {
    const auto rotated = keys::decode_key_set(secrets.rotated_keys);
    const DataKeys data_keys = rotated.ok() ? rotated->data_keys : DataKeys{secrets.data_key};
    SHOAL_ASSIGN(request.recovery_key, private_half(task.entries, data_keys));
  } else {
    mkdir(request.data_dir.c_str(), 0700);
    SHOAL_TRY(cluster::save_cluster_secrets(request.data_dir + "/identity", secrets));
  }
  SHOAL_TRY(cluster::restore_snapshot(request));
  return cluster::inspect(request.data_dir).status();
}

// The file has its untried name during the trial, so that it stays if this process is killed.
// shoald deletes the trial's folder.
Status save(const Task& task) {
  const std::string folder = backup_folder(task.data_dir) + "/";
  Backup untried = task.backup;
  untried.tried = false;
  const std::string unfinished = folder + std::string(unfinished_name);
  const std::string file = folder + untried.name();
  SHOAL_ASSIGN(const auto saved, save_state(task, unfinished));
  SHOAL_TRY(rename_durably(unfinished, file));
  SHOAL_TRY(check_room_for_trial(task, saved.summary.bytes));
  const Status trial = restore_on_trial(task, file, saved.secrets);
  if (trial.ok()) return rename_durably(file, folder + task.backup.name());
  if (trial.code() == Code::bad_request) unlink(file.c_str());  // it is damaged
  return {trial.code(), "the trial restore has failed: " + trial.message()};
}

Result<Backup> upload_encrypted(const Task& task, const Bucket& bucket) {
  SHOAL_ASSIGN(const auto key, public_half({{public_key_entry, task.public_key}}));
  const std::string file = backup_folder(task.data_dir) + "/" + task.backup.name();
  SHOAL_ASSIGN(const auto pieces, cluster::encrypt_backup(file, key));
  return upload_backup(bucket, task.backup, pieces);
}

Status prune_bucket(const Settings& settings, const Backups& stored) {
  const int64_t now_s = unix_seconds(system_clock().wall());
  for (const auto& backup : expired_backups(stored, settings.retention, now_s))
    SHOAL_TRY(delete_backup(*settings.bucket, backup));
  return {};
}

// Under its final name, an incomplete upload would be chosen for a restore and would displace a
// good backup.
Outcome discard_upload(const Bucket& bucket, const Backup& backup) {
  std::string error = bucket.location() + " has accepted the upload, but has not stored all of it";
  if (const Status deleted = delete_backup(bucket, backup); !deleted.ok())
    error += "; delete " + backup.name() + " there, because this has failed: " + deleted.message();
  return {false, error};
}

// Any web server or proxy can answer an upload with success, so only the listing proves it.
Outcome upload(const Task& task) {
  const auto settings = parse_settings(task.entries);
  if (!settings.ok() || !settings->bucket) return {false, "the settings name no bucket"};
  const Bucket& bucket = *settings->bucket;
  const auto uploaded = upload_encrypted(task, bucket);
  if (!uploaded.ok()) return {false, uploaded.status().message()};
  // A restored copy of the cluster has another series, so a rehearsal deletes no real backups.
  const auto stored = list_bucket(bucket, uploaded->series());
  if (stored.status().code() == Code::invalid) return {false, stored.status().message()};
  if (stored.ok() && !std::ranges::count(*stored, *uploaded))
    return discard_upload(bucket, *uploaded);
  const Status pruned = stored.ok() ? prune_bucket(*settings, *stored) : stored.status();
  return {true, pruned.ok() ? "" : "old backups cannot be deleted: " + pruned.message()};
}

Result<std::string> ask_node(const json::Value& question) {
  std::string line;
  if (write_all(STDIN_FILENO, json::print(question) + "\n")) std::getline(std::cin, line);
  const json::Value answer = json::parse_or_null(line);
  if (answer.find("text")) return json::text_at(answer, "text");
  return Status(Code::internal, json::text_at(answer, "error", "shoald does not answer"));
}

Outcome carry_out(std::string_view line) {
  if (const json::Value order = json::parse_or_null(line); order.find("ticket")) {
    const OrderResult result = carry_out_order(order_in(order), ask_node);
    // shoald ends this process instead of answering.
    return {ask_node(json::Members{{"ask", "report"}, {"result", json_of(result)}}).ok()};
  }
  const auto task = parse_task(line);
  if (task.ok() && task->step == Task::Step::upload) return upload(*task);
  const Status status = task.ok() ? save(*task) : task.status();
  return {status.ok(), status.message()};
}

}  // namespace
}  // namespace shoal::backup

int main(int argc, char**) {
  using namespace shoal::backup;
  struct stat input{};
  if (argc > 1 || fstat(STDIN_FILENO, &input) != 0 || !S_ISSOCK(input.st_mode)) {
    std::cerr << "shoald runs shoal-backup for scheduled backups; see `shoal backup --help`\n";
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  umask(077);
  lower_priorities();
  exit_with_parent();
  std::string line;
  std::getline(std::cin, line);
  const std::string answer = print_outcome(carry_out(line));
  _exit(send(STDIN_FILENO, answer.data(), answer.size(), 0) < 0);
}
