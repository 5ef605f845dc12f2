#include "tools/machines/install/own_services.hpp"

#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <filesystem>

#include "actors/cluster/rules/join.hpp"
#include "node/runtime/cri/ctr.hpp"
#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/install/own_machine.hpp"
#include "tools/machines/install/rules/containerd_config.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::install {
namespace {

constexpr const char* containerd_config = "/etc/containerd/config.toml";
constexpr Duration node_patience = std::chrono::minutes(3);

// Root in a user namespace has every capability, but not over the OOM score.
bool is_oom_score_restricted() {
  return prctl(PR_CAPBSET_READ, CAP_SYS_RESOURCE) == 0 ||
         read_file("/proc/self/uid_map").find("4294967295") == std::string::npos;
}

// Returns the lines of the service's current run that are not routine events.
std::string recent_problems(const std::string& invocation) {
  const auto log = remote::output_of(
      {"journalctl", "-q", "-o", "cat", "-n", "200", "_SYSTEMD_INVOCATION_ID=" + invocation});
  remote::Finished problems;
  if (!log.ok()) return "";
  std::string_view last;
  for (const auto line : split_at(*log, '\n')) {
    if (line.find("level=info") != line.npos || line == last) continue;
    last = line;
    problems.err += std::string(line) + "\n";
  }
  return trim(problems.err).empty() ? "" : problems.complaint();
}

Status failure(const std::string& what, const std::string& problems) {
  return {Code::internal, fmt::format("{}{}{}\n`journalctl -u shoal` shows the whole log", what,
                                      problems.empty() ? "" : ":\n", problems)};
}

}  // namespace

Status systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), {"systemctl", "--quiet"});
  return remote::output_of(words, {.timeout = std::chrono::minutes(6)}).status();
}

Status write_config(const std::string& path, const std::string& text) {
  std::error_code error;
  const auto target = std::filesystem::weakly_canonical(path, error);
  std::filesystem::create_directories(target.parent_path(), error);
  struct stat before = {};
  const mode_t mode = stat(target.c_str(), &before) == 0 ? before.st_mode & 0777 : 0644;
  SHOAL_TRY(write_private_file(target, text));
  chmod(target.c_str(), mode);
  return {};
}

Status remember_original_state() {
  return remote::output_of({"/usr/lib/shoal/clean_machine", "remember"}).status();
}

Result<bool> prepare_containerd(const ProgressCallback& say) {
  ContainerdNeeds needs{is_oom_score_restricted()};
  if (access("/opt/cni/bin/ptp", X_OK) != 0) needs.cni_folder = "/usr/lib/cni";
  const std::string before = read_file(containerd_config);
  const std::string after = adapt_containerd_config(before, needs);
  const std::string folder = setup_folder;
  std::error_code error;
  if (after != before) {
    say(fmt::format("changing {} for pods; `shoal reset` restores it", containerd_config));
    SHOAL_TRY(write_private_file(folder + "/containerd.before", before));
    SHOAL_TRY(write_private_file(folder + "/containerd.after", after));
    SHOAL_TRY(write_private_file(folder + "/containerd.restart", ""));
    SHOAL_TRY(write_config(containerd_config, after));
  }
  const bool restart = std::filesystem::exists(folder + "/containerd.restart", error);
  SHOAL_TRY(systemctl({"enable", "containerd"}));
  SHOAL_TRY(systemctl({restart ? "restart" : "start", "containerd"}));
  std::filesystem::remove(folder + "/containerd.restart", error);
  SHOAL_ASSIGN(const auto settings, runtime::cri::read_settings("/run/containerd/containerd.sock"));
  return settings.systemd_cgroups;
}

Status wait_for_node(const std::function<Status()>& is_ready) {
  std::string problems;
  const Status status = retry(node_patience, [&]() -> Status {
    const Status ready = is_ready();
    if (ready.code() != Code::unavailable) return ready;
    SHOAL_ASSIGN(const auto shown,
                 remote::output_of({"systemctl", "show", "-pSubState,InvocationID", "shoal"}));
    const Settings service = settings_in(shown);
    problems = recent_problems(value_of(service, "InvocationID"));
    if (value_of(service, "SubState") != "running") return failure("shoald has stopped", problems);
    if (problems.find(cluster::name_is_taken) != problems.npos)
      return failure("the node cannot join", problems);
    return ready;
  });
  if (status.code() != Code::unavailable) return status;
  return failure("the node is not ready after 3 minutes (" + status.message() + ")", problems);
}

}  // namespace shoal::install
