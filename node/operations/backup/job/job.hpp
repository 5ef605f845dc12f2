#pragma once
// A job is one run of the program shoal-backup. It is a process of its own, because a trial restore
// needs as much memory as the state, and because it parses the responses of an untrusted server
// (docs/decisions/0044-scheduled-backups.md). Its standard input is a socket to shoald, on which
// each message is one line of JSON. The job exits at once if shoald closes the socket or dies.
//
// The first line is a Task or an Order. The job of a Task writes its Outcome and exits. The job of
// an Order writes one Question at a time, and waits for each AnswerToJob. The last question
// contains its result.

#include <sys/types.h>

#include <memory>

#include "node/operations/backup/protocol/backup_tasks.capnp.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/result.hpp"

namespace shoal::backup {

inline constexpr const char* job_program = "shoal-backup";

inline std::string backup_folder(const std::string& data_dir) {
  return data_dir + "/backups";
}
// This folder contains unencrypted keys, so it is not below backup_folder(), which people copy.
inline std::string trial_folder(const std::string& data_dir) {
  return data_dir + "/backup-trial";
}
// The file that is being saved. The name of its temporary file has the same beginning.
inline std::string unfinished_file(const std::string& data_dir) {
  return backup_folder(data_dir) + "/.unfinished";
}

// The process of a job, as shoald sees it. Only kill() and the destructor block, for at most a
// second. Not thread safe.
class Job {
 public:
  // Starts the program. If that fails, outcome() returns the error. `request` has no line break.
  Job(const std::string& program, const std::string& request);
  ~Job() { kill(""); }
  Job(const Job&) = delete;

  // Returns nothing while the process runs, and afterwards always the same value.
  std::optional<Outcome> outcome();
  // Ends the process. `error` becomes the outcome, unless there is one already.
  void kill(const std::string& error);

  // For the job of an Order. Returns its next line once that is complete, or an error if the
  // process has ended.
  std::optional<Result<std::string>> take_line();
  void send_line(const std::string& line);

  // Becomes readable when outcome() or take_line() may have news. Empty if there is an outcome.
  std::optional<int> descriptor_to_watch() const;

 private:
  Status spawn(const std::string& program, const std::string& request);
  void receive();

  pid_t pid_ = 0;                   // 0 if the program could not start
  Fd process_;                      // its pidfd
  Fd socket_;                       // closed when the job has closed its end
  std::string received_;            // not yet taken
  std::optional<Outcome> outcome_;  // set exactly if no process is left to wait for
};

}  // namespace shoal::backup
