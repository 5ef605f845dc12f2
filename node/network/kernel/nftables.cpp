#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/network/kernel/netlink.hpp"
#include "node/network/kernel/scripts.hpp"

namespace shoal::network {
namespace {

constexpr int nft_timeout_ms = 120'000;
constexpr size_t error_bytes_max = 1024;

Result<pid_t> start_nft(int input, int errors) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, errors, STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  const char* arguments[] = {nft_path, "-f", "-", nullptr};
  char* environment[] = {nullptr};
  pid_t pid = 0;
  const int error =
      posix_spawn(&pid, nft_path, &files, nullptr, const_cast<char**>(arguments), environment);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0)
    return Status(Code::unavailable, nft_path + (": " + std::string(std::strerror(error))));
  return pid;
}

}  // namespace

// The script is complete before nft starts, so a crash of shoald cannot make it apply only a part.
Status run_nft(const std::string& script) {
  const OwnedFd input(memfd_create("script", MFD_CLOEXEC)),
      errors(memfd_create("errors", MFD_CLOEXEC));
  if (errors.fd < 0 || pwrite(input.fd, script.data(), script.size(), 0) != std::ssize(script))
    return {Code::unavailable,
            std::string("cannot write a script for nft: ") + std::strerror(errno)};
  SHOAL_ASSIGN(const pid_t pid, start_nft(input.fd, errors.fd));
  const OwnedFd process(syscall(SYS_pidfd_open, pid, 0));
  pollfd ended{process.fd, POLLIN};
  if (process.fd >= 0 && poll(&ended, 1, nft_timeout_ms) == 0) kill(pid, SIGKILL);
  int status = -1;
  TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
  if (status == 0) return {};
  std::string text(error_bytes_max, '\0');
  text.resize(std::max<ssize_t>(0, pread(errors.fd, text.data(), text.size(), 0)));
  return {Code::unavailable, text.empty() ? "nft has crashed or timed out" : "nft: " + text};
}

bool can_run_nft() {
  return access(nft_path, X_OK) == 0 &&
         read_counter("shoal-none", "none").status().code() == Code::not_found;
}

Status apply_table(Table& table, bool verify) {
  if (verify && !has_rules(table, Table::probe_chain)) table.reset();
  const auto elements = table.take_elements(element_changes_max);
  const std::string saved = save_dynamic_sets(table.name(), table.dynamic_sets_to_restore());
  const std::string script = table.take_script() + saved;
  Status status = script.empty() ? change_elements(table.name(), elements) : run_nft(script);
  if (!status.ok()) table.reset();
  return status;
}

}  // namespace shoal::network
