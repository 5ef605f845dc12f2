// Starts a local cluster through a keeper process, and installs the application in it.

#include "tools/chaos/install/fresh_cluster.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>

#include <filesystem>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/files.hpp"
#include "schema/base/random.hpp"
#include "schema/base/socket_pair.hpp"
#include "tools/client/poll.hpp"
#include "tools/machines/local/containerd.hpp"
#include "tools/machines/local/record.hpp"
#include "tools/machines/remote/subprocess.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t cluster_suffix_length = 5;
constexpr Duration setup_poll_gap = 50ms;

// Prints a line when the cluster is up, and removes it at the end of its input. The output of shoal
// is collected, so that a closed terminal or pipe cannot end it halfway.
constexpr const char* keeper_script = R"(trap : PIPE
if out=$("$0" up --name "$1" --nodes "$2" --runtime cri 2>&1 </dev/null)
then echo; read -r _
else echo "$out" >&2
fi
out=$("$0" down --name "$1" 2>&1) || echo "$out" >&2)";

std::string shoal_program() {
  return local::executable_folder() + "/shoal";
}

std::string kubeconfig_path(const std::string& cluster) {
  return local::cluster_folder(cluster) + "/kubeconfig";
}

}  // namespace

Result<std::string> FreshCluster::reserve() {
  if (geteuid() != 0)
    return Status(Code::forbidden, "a local cluster with containers needs root; use sudo");
  SHOAL_TRY(local::check_container_programs());

  const std::string name = "chaos-" + Random(Seed::from_kernel()).suffix(cluster_suffix_length);
  const char* old_path = std::getenv("PATH");
  const std::string path = local::executable_folder() + ":" + (old_path ? old_path : "/bin");
  setenv("PATH", path.c_str(), /*replace=*/1);
  setenv("KUBECONFIG", kubeconfig_path(name).c_str(), /*replace=*/1);
  return name;
}

Status FreshCluster::bring_up(const std::string& name, int64_t nodes) {
  auto [ours, keepers_end] = socket_pair();
  if (!ours) return local::errno_status("cannot start the cluster");
  lifeline_ = std::move(ours);

  SHOAL_ASSIGN(keeper_,
               node::spawn_program({.command = {"/bin/sh", "-c", keeper_script, shoal_program(),
                                                name, std::to_string(nodes)},
                                    .files = {keepers_end.get(), keepers_end.get(), STDERR_FILENO},
                                    .leads = node::Spawn::Leads::session}));
  keepers_end.reset();  // lets the read below return if the keeper exits

  // This wait needs no time limit, because `shoal up` has its own.
  char newline = 0;
  const ssize_t count = TEMP_FAILURE_RETRY(read(lifeline_.get(), &newline, 1));
  if (count != 1) return {Code::unavailable, "the cluster did not start"};
  SHOAL_ASSIGN(kubeconfig_, read_whole_file(kubeconfig_path(name)));
  return {};
}

// The output of the command goes to stderr, because stdout is reserved for the summary.
Status FreshCluster::run_setup(const std::string& command, MonoTime deadline,
                               const InstallControl& control) {
  SHOAL_ASSIGN(setup_,
               node::spawn_program({.command = {"/bin/sh", "-c", command},
                                    .files = {node::null_device, STDERR_FILENO, STDERR_FILENO},
                                    .leads = node::Spawn::Leads::session}));

  siginfo_t end{};
  client::poll_until(deadline - system_clock().mono(), setup_poll_gap, [&] {
    waitid(P_PID, setup_, &end, WEXITED | WNOHANG | WNOWAIT);
    return end.si_pid != 0 || control.interrupted();
  });

  if (control.interrupted()) return interrupted_installation();
  if (end.si_pid == 0)
    return {Code::conflict, "the command of --setup has not ended; raise --timeout"};
  if (end.si_status == 0) return {};
  return {Code::conflict,
          fmt::format("the command of --setup has ended with {} {}",
                      end.si_code == CLD_EXITED ? "exit code" : "signal", end.si_status)};
}

Result<std::unique_ptr<FreshCluster>> FreshCluster::start(const std::string& name,
                                                          const Installation& installation,
                                                          const json::Array& objects,
                                                          const InstallControl& control) {
  std::unique_ptr<FreshCluster> cluster(new FreshCluster);
  control.say("starting the local cluster " + name);
  SHOAL_TRY(cluster->bring_up(name, installation.nodes));
  if (control.interrupted()) return interrupted_installation();

  for (const std::string& archive : installation.images) {
    control.say("pushing " + archive);
    const auto pushed = remote::output_of(
        {shoal_program(), "push", "--name", name, "-A", std::filesystem::absolute(archive)},
        {.timeout = installation.timeout});
    if (control.interrupted()) return interrupted_installation();
    if (!pushed.ok()) return Status(Code::conflict, pushed.status().message());
  }

  const MonoTime deadline = system_clock().mono() + installation.timeout;
  SHOAL_ASSIGN(const auto connections, Connections::open(cluster->kubeconfig_, name));
  Applier applier(*connections, objects, installation.namespace_, control);
  if (!installation.setup.empty()) {
    SHOAL_TRY(applier.prepare_for_setup());
    control.say("running the setup");
    SHOAL_TRY(cluster->run_setup(installation.setup, deadline, control));
  }
  SHOAL_ASSIGN(cluster->namespaces_, applier.finish(deadline));
  return cluster;
}

FreshCluster::~FreshCluster() {
  if (setup_ != 0) kill(-setup_, SIGKILL);
  lifeline_.reset();
  for (const pid_t child : {setup_, keeper_})
    if (child != 0) TEMP_FAILURE_RETRY(waitpid(child, nullptr, 0));
}

}  // namespace shoal::chaos
