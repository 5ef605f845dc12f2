#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/base/spawn/spawn.hpp"
#include "node/network/kernel/netlink.hpp"
#include "node/network/kernel/scripts.hpp"
#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr int tool_timeout_ms = 120'000;
constexpr size_t error_bytes_max = 1024, output_bytes_max = 32u << 20;

// `files` become its standard input, output and error.
Result<pid_t> start_tool(const std::vector<std::string>& command, const std::vector<int>& files) {
  const std::string path = find_tool(command[0]);
  if (path.empty()) return Status(Code::unavailable, command[0] + ": No such file or directory");
  const auto pid = node::spawn_program({command, path, files, node::no_variables});
  if (!pid.ok()) return Status(Code::unavailable, command[0] + ": " + pid.status().message());
  return pid;
}

std::string content_of(const Fd& file, size_t bytes_max) {
  std::string text(std::min<size_t>(lseek(file.get(), 0, SEEK_END), bytes_max), '\0');
  text.resize(std::max<ssize_t>(0, pread(file.get(), text.data(), text.size(), 0)));
  return text;
}

}  // namespace

std::string find_tool(const std::string& name) {
  if (name.starts_with('/')) return name;
  const char* variable = std::getenv("PATH");
  const std::string folders = std::string(variable ? variable : "") + ":/usr/sbin:/usr/bin:/sbin";
  for (const auto folder : split_at(folders, ':')) {
    const std::string path = std::string(folder) + "/" + name;
    if (folder.starts_with('/') && access(path.c_str(), X_OK) == 0) return path;
  }
  return "";
}

// The input is complete before the tool starts, so a crash of shoald cannot make it apply a part.
Result<std::string> run_tool(const std::vector<std::string>& command, const std::string& script) {
  const std::string name = command[0].substr(command[0].rfind('/') + 1);
  const Fd input(memfd_create("script", MFD_CLOEXEC)), output(memfd_create("output", MFD_CLOEXEC)),
      errors(memfd_create("errors", MFD_CLOEXEC));
  if (!errors || pwrite(input.get(), script.data(), script.size(), 0) != std::ssize(script))
    return outcome(errno, "write a script for " + name);
  SHOAL_ASSIGN(const pid_t pid, start_tool(command, {input.get(), output.get(), errors.get()}));
  const Fd process(int(syscall(SYS_pidfd_open, pid, 0)));
  pollfd ended{process.get(), POLLIN};
  if (process && poll(&ended, 1, tool_timeout_ms) == 0) kill(pid, SIGKILL);
  int status = -1;
  TEMP_FAILURE_RETRY(waitpid(pid, &status, 0));
  if (status == 0) return content_of(output, output_bytes_max);
  const std::string text = content_of(errors, error_bytes_max);
  return Status(Code::unavailable,
                name + (text.empty() ? " has crashed or timed out" : ": " + text));
}

Status run_nft(const std::string& script) {
  return run_tool({nft_path, "-f", "-"}, script).status();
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
