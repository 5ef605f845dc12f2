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

#include "actors/cluster/backup/s3/s3.hpp"
#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/keys/key_set.hpp"
#include "actors/cluster/recovery/encrypted_backup.hpp"
#include "actors/cluster/recovery/recovery.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/job/recovery_key.hpp"
#include "node/operations/backup/restic/restic.hpp"
#include "node/operations/backup/state_rules/deletions.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::backup {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t mib = 1 << 20;
constexpr Duration connect_timeout = 10s;
// A node that is not current is asked again and again, for this long.
constexpr Duration catch_up_patience = 30s;
constexpr Duration catch_up_gap = 1s;
constexpr size_t outcome_error_bytes_max = 600;

constexpr int nice_level = 5;
constexpr int io_priority_of_process = 1;  // IOPRIO_WHO_PROCESS
// The lowest priority of the class "best effort". The class "idle" could starve a backup.
constexpr int io_priority = (2 << 13) | 7;
constexpr int oom_score_killed_first = 1000;

// The node and its pods come first, also when memory runs out.
void lower_priorities() {
  setpriority(PRIO_PROCESS, 0, nice_level);
  syscall(SYS_ioprio_set, io_priority_of_process, 0, io_priority);
  std::ofstream("/proc/self/oom_score_adj") << oom_score_killed_first;
}

void exit_with_parent() {
  std::thread([] {
    pollfd closed{.fd = STDIN_FILENO, .events = POLLRDHUP};
    while (poll(&closed, 1, /*timeout=*/-1) <= 0) continue;
    _exit(1);
  }).detach();
}

// ---- Saving the state

// Returns the free space on the disk of `folder` that exceeds `free_bytes_min`.
uint64_t spare_bytes(const std::string& folder, uint64_t free_bytes_min) {
  std::error_code error;
  const uint64_t free_bytes = fs::space(folder, error).available;
  if (error || free_bytes < free_bytes_min) return 0;
  return free_bytes - free_bytes_min;
}

uint64_t available_memory_bytes() {
  constexpr std::string_view label = "MemAvailable:";
  const std::string text = read_file("/proc/meminfo");
  const size_t at = text.find(label);
  if (at == text.npos) return UINT64_MAX;

  const uint64_t kib = std::strtoull(&text[at + label.size()], nullptr, /*base=*/10);
  return kib * 1024;
}

Entries secret_of(const Task& task) {
  Entries entries;
  for (const auto& [name, value] : task.entries) entries[name] = value;
  return entries;
}

Result<cluster::LiveSnapshot> save_state(const Task& task, const std::string& file) {
  SHOAL_ASSIGN(const auto key, public_half(secret_of(task)));
  SHOAL_ASSIGN(const auto node, link::client_of(task.data_dir));
  SHOAL_ASSIGN(const auto link, link::ClientLink::open(node, connect_timeout));

  const std::string folder = backup_folder(task.data_dir);
  const auto has_room = [&](uint64_t bytes) -> Status {
    if (spare_bytes(folder, task.free_bytes_min) >= bytes) return {};
    return {Code::too_many_requests,
            fmt::format("the disk of {} is too full: backups leave {} MiB free for the node and "
                        "its pods; free some space",
                        folder, task.free_bytes_min / mib)};
  };

  // The name of the file has the current time, so an older state would displace newer backups.
  const MonoTime deadline = system_clock().mono() + catch_up_patience;
  for (;;) {
    auto saved = cluster::save_live_snapshot(*link, system_clock().wall(), {file, key},
                                             cluster::Freshness::current, has_room);
    const bool is_behind = saved.status().code() == Code::unavailable;
    if (!is_behind || system_clock().mono() > deadline) return saved;
    std::this_thread::sleep_for(catch_up_gap);
  }
}

Status check_room_for_trial(const Task& task, uint64_t state_bytes) {
  const uint64_t disk_bytes = 2 * state_bytes + 16 * mib;
  const uint64_t memory_bytes = 3 * state_bytes + 128 * mib;
  const auto lack_of = [](const char* resource, uint64_t bytes) {
    return Status(Code::too_many_requests,
                  fmt::format("the backup was saved, but not restored on trial, which needs {} MiB "
                              "of free {}",
                              bytes / mib, resource));
  };

  if (spare_bytes(task.data_dir, task.trial_free_bytes_min) < disk_bytes)
    return lack_of("disk space", disk_bytes + task.trial_free_bytes_min);
  if (available_memory_bytes() < memory_bytes) return lack_of("memory", memory_bytes);
  return {};
}

// Does what `shoal backup restore` does after the loss of all machines, and reads the result like a
// node that starts. If the recovery key is the user's own, the node's keys take its place.
Status restore_on_trial(const Task& task, const std::string& file,
                        const cluster::Secrets& secrets) {
  cluster::RestoreRequest request{
      .file = file,
      .data_dir = trial_folder(task.data_dir),
      .member = MemberId{entropy()},
      .now = system_clock().wall(),
      .needs_all_secrets = true};  // older backups may have them, and must not be displaced

  if (task.entries.contains(sealed_key_entry)) {
    const auto rotated = keys::decode_key_set(secrets.rotated_keys);
    const DataKeys data_keys = rotated.ok() ? rotated->data_keys : DataKeys{secrets.data_key};
    SHOAL_ASSIGN(request.recovery_key, private_half(secret_of(task), data_keys));
  } else {
    mkdir(request.data_dir.c_str(), 0700);
    SHOAL_TRY(cluster::save_cluster_secrets(request.data_dir + "/identity", secrets));
  }

  SHOAL_TRY(cluster::restore_snapshot(request));
  return cluster::inspect(request.data_dir).status();
}

// The file has its untried name during the trial, so that it stays if this process is killed.
// shoald deletes the trial's folder.
Status save_and_try(const Task& task, const Backup& backup) {
  const std::string folder = backup_folder(task.data_dir) + "/";
  Backup untried = backup;
  untried.tried = false;
  const std::string file = folder + untried.name();

  SHOAL_ASSIGN(const auto saved, save_state(task, unfinished_file(task.data_dir)));
  SHOAL_TRY(rename_durably(unfinished_file(task.data_dir), file));

  SHOAL_TRY(check_room_for_trial(task, saved.summary.bytes));
  const Status trial = restore_on_trial(task, file, saved.secrets);
  if (trial.ok()) return rename_durably(file, folder + backup.name());

  if (proves_damage(trial)) {
    SHOAL_CHECK(file.ends_with(".untried"), "a trial deletes no backup that has passed one");
    unlink(file.c_str());
  }
  return {trial.code(), "the trial restore has failed: " + trial.message()};
}

// ---- Uploading a backup

Result<Backup> upload_encrypted(const Task& task, const Backup& backup, const Bucket& bucket) {
  SHOAL_ASSIGN(const auto key, public_half({{public_key_entry, task.public_key}}));
  const std::string file = backup_folder(task.data_dir) + "/" + backup.name();
  SHOAL_ASSIGN(const auto pieces, cluster::encrypt_backup(file, key));
  return upload_backup(bucket, backup, pieces);
}

Outcome discard_upload(const Bucket& bucket, const Backup& upload) {
  std::string error = bucket.location() + " has accepted the upload, but has not stored all of it";
  const Status deleted = delete_backup(bucket, upload);
  if (!deleted.ok())
    error += "; delete " + upload.name() + " there, because this has failed: " + deleted.message();
  return {.error = error};
}

// The upload counts as done even if old backups cannot be listed or deleted.
Outcome clean_bucket(const Settings& settings, const Backup& uploaded) {
  const auto failed_to_delete = [](const Status& cause) {
    return Outcome{.done = true, .error = "old backups cannot be deleted: " + cause.message()};
  };
  const Bucket& bucket = *settings.bucket;
  const auto listed = list_bucket(bucket, uploaded.series());
  const bool is_no_bucket = listed.status().code() == Code::invalid;
  if (is_no_bucket) return {.error = listed.status().message()};
  if (!listed.ok()) return failed_to_delete(listed.status());

  const int64_t now_s = unix_seconds(system_clock().wall());
  const BucketCleanup cleanup = plan_bucket_cleanup(*listed, uploaded, settings.retention, now_s);
  const bool has_upload = std::ranges::count(*listed, uploaded) > 0;
  if (cleanup.upload_is_incomplete) {
    SHOAL_CHECK(!has_upload, "a complete upload is never discarded");
    return discard_upload(bucket, uploaded);
  }

  SHOAL_CHECK(has_upload && keeps_newest_good(*listed, cleanup.expired, now_s),
              "old backups expire only after a complete upload, and the newest good one stays");
  for (const Backup& expired : cleanup.expired) {
    const Status deleted = delete_backup(bucket, expired);
    if (!deleted.ok()) return failed_to_delete(deleted);
  }
  return {.done = true};
}

Outcome upload_and_clean(const Task& task, const Backup& backup) {
  const auto settings = parse_settings(secret_of(task));
  if (!settings.ok() || !settings->bucket) return {.error = "the settings name no bucket"};

  const auto uploaded = upload_encrypted(task, backup, *settings->bucket);
  if (!uploaded.ok()) return {.error = uploaded.status().message()};
  return clean_bucket(*settings, *uploaded);
}

// ---- The conversation with shoald

std::string not_understood(const std::string& reason) {
  return "shoal-backup does not understand its task, so restart shoald: " + reason;
}

Outcome run_task(const json::Value& request) {
  const auto task = node::message_from_json<Task>(request);
  if (!task.ok()) return {.error = not_understood(task.status().message())};
  const auto backup = parse_backup(task->name, task->bytes);
  if (!backup) return {.error = not_understood(task->name + " is not the name of a backup")};

  if (task->step == TaskStep::upload) return upload_and_clean(*task, *backup);
  const Status saved = save_and_try(*task, *backup);
  return {.done = saved.ok(), .error = saved.message()};
}

Result<std::string> ask_node(const Question& question) {
  std::string line;
  const bool sent = write_all(STDIN_FILENO, print_question(question) + "\n");
  if (sent) std::getline(std::cin, line);

  const auto answer = node::parse_message<AnswerToJob>(line);
  if (answer.ok() && answer->text) return *answer->text;
  if (answer.ok() && answer->error) return Status(Code::internal, *answer->error);
  return Status(Code::internal, "shoald does not answer");
}

Outcome run_order(const json::Value& request) {
  const auto order = node::message_from_json<Order>(request);
  const auto sign = [](const FileRequest& file) { return ask_node({file}); };
  const OrderResult result = order.ok()
                                 ? carry_out_order(*order, sign)
                                 : OrderResult{.error = not_understood(order.status().message())};

  // shoald ends this process instead of answering.
  const auto answer = ask_node({ResultReport{result}});
  return {.done = answer.ok()};
}

int run_job() {
  signal(SIGPIPE, SIG_IGN);
  umask(077);
  lower_priorities();
  exit_with_parent();

  std::string line;
  std::getline(std::cin, line);
  const json::Value request = json::parse_or_null(line);
  const bool is_order = request.find("ticket") != nullptr;
  Outcome outcome = is_order ? run_order(request) : run_task(request);

  outcome.error = outcome.error.substr(0, outcome_error_bytes_max);
  const bool sent = write_all(STDIN_FILENO, node::print_message(outcome) + "\n");
  return sent ? 0 : 1;
}

}  // namespace
}  // namespace shoal::backup

int main(int argc, char**) {
  struct stat input{};
  const bool input_is_socket = fstat(STDIN_FILENO, &input) == 0 && S_ISSOCK(input.st_mode);
  if (argc > 1 || !input_is_socket) {
    std::cerr << "shoald runs shoal-backup for scheduled backups; see `shoal backup --help`\n";
    return 2;
  }
  _exit(shoal::backup::run_job());  // another thread still runs, so no destructors may
}
