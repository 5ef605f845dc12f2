#pragma once
// A job is one run of the program shoal-backup. It is a process of its own, because a trial restore
// needs as much memory as the state, and because it parses the responses of an untrusted server
// (docs/decisions/0044-scheduled-backups.md). Its standard input is a socket to shoald: it reads
// its Task from there, writes its Outcome, and exits at once if shoald closes the socket or dies.

#include <sys/types.h>

#include <memory>

#include "actors/cluster/backup/rules/backup.hpp"
#include "actors/cluster/backup/rules/settings.hpp"
#include "schema/base/fd.hpp"

namespace shoal::backup {

inline constexpr const char* job_program = "shoal-backup";

inline std::string backup_folder(const std::string& data_dir) {
  return data_dir + "/backups";
}
// This folder contains unencrypted keys, so it is not below backup_folder(), which people copy.
inline std::string trial_folder(const std::string& data_dir) {
  return data_dir + "/backup-trial";
}
// The file that is being saved. Its temporary file has the same beginning.
inline constexpr std::string_view unfinished_name = ".unfinished";

struct Task {
  enum class Step : uint8_t { save, upload } step = Step::save;
  std::string data_dir;
  Backup backup;
  Entries entries;  // save: those of key_secret. upload: those of settings_secret.
  // For save: the bytes that must stay free on the disks of the two folders.
  uint64_t free_min = 0, trial_free_min = 0;
  std::string public_key = "";  // for upload: that entry of key_secret
};

struct Outcome {
  bool done = false;  // an upload can be done although the deletion of old backups has failed
  std::string error;
};

// Each text is one line. A Task contains credentials.
std::string print_task(const Task& task);
Result<Task> parse_task(std::string_view line);
std::string print_outcome(const Outcome& outcome);

// A running job. Not thread safe.
class Job {
 public:
  static Result<std::unique_ptr<Job>> start(const std::string& program, const Task& task);
  // `line` is a Task, or an Order for a volume. The job of an order asks questions, one line at a
  // time, and waits for each answer. The last one contains its result.
  static Result<std::unique_ptr<Job>> start(const std::string& program, const std::string& line);
  ~Job();  // kills the process
  Job(const Job&) = delete;

  // Does not block. Returns nothing while the process runs. Do not call it again after it has
  // returned an outcome.
  std::optional<Outcome> outcome();
  // These do not block. take_line() returns "" until a line is complete.
  std::string take_line();
  void send_line(std::string line);

 private:
  Job() = default;
  pid_t pid_ = 0;
  Fd socket_;
  std::string received_;
};

}  // namespace shoal::backup
