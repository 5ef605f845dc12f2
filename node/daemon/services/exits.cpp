#include "node/daemon/services/exits.hpp"

#include <signal.h>
#include <unistd.h>

#include <cstdlib>

#include "actors/cluster/identity/note_files.hpp"
#include "node/guard/decide.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

constexpr int code_disk_failed = 74;  // EX_IOERR

[[noreturn]] void exit_with(int code) {
  flush_log();
  std::_Exit(code);
}

}  // namespace

void exit_failed_disk(const Status& status) {
  log_error("disk_failed", {{"reason", status.message()}});
  exit_with(code_disk_failed);
}

void exit_to_rebuild(const std::string& data_dir, const std::string& why) {
  const auto kept = write_private_file(data_dir + rebuild_file, why + "\n");
  log_error("replica_rebuilt",
            {{"reason", why}, {"kept_at", data_dir + "/damaged"}, {"failed", kept.message()}});
  exit_with(code_disk_failed);
}

void exit_to_change_role(bool worker) {
  log_info("role_changed", {{"role", worker ? "worker" : "replica"}});
  exit_with(code_role_changed);
}

void exit_former_member(const std::string& data_dir, bool is_worker, const Status& why) {
  const bool is_stopping = is_worker && !read_file(cluster::removal_note_of(data_dir)).empty();
  if (is_stopping) return;
  cluster::save_removal_note(data_dir, why);
  log_error("membership_ended", {{"reason", why.message()}});
  if (!is_worker) exit_with(guard::do_not_restart);
  kill(getpid(), SIGPWR);
}

void exit_unknown_level(const Status& why) {
  log_error("unknown_feature_level", {{"reason", why.message()}});
  exit_with(guard::do_not_restart);
}

}  // namespace shoal::daemon
