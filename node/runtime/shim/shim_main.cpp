// shoal-shim --dir FOLDER [--hide PATH]...
//   Runs one pod. FOLDER must exist and belong only to this pod. The command returns 0 as soon as
//   the shim's socket is open.

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "node/runtime/shim/shim.hpp"

namespace shoal::shim {
namespace {

int fail(const std::string& what) {
  std::string line = "shoal-shim: " + with_errno(what) + "\n";
  [[maybe_unused]] ssize_t reported = write(2, line.data(), line.size());
  return 1;
}

// A socket's path is limited to 107 bytes. Using the folder's descriptor avoids this limit.
bool listen_in(const std::string& folder, Fd& listener) {
  Fd dir(open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!dir) return false;
  unlinkat(dir.get(), socket_file, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d/%s", dir.get(),
           socket_file);
  listener.reset(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  mode_t before = umask(0177);
  bool bound =
      listener && bind(listener.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  umask(before);
  return bound && listen(listener.get(), int(clients_max)) == 0;
}

// Writes "<pid> <start time in clock ticks since boot>". The PID alone could later belong to
// another process.
bool leave_identity(const std::string& folder) {
  std::string stat = read_file("/proc/self/stat");
  size_t at = stat.rfind(')');
  constexpr int fields_to_start_time = 20;
  for (int i = 0; i < fields_to_start_time && at != std::string::npos; ++i)
    at = stat.find(' ', at + 1);
  if (at == std::string::npos) return false;
  std::string started = stat.substr(at + 1, stat.find(' ', at + 1) - at - 1);
  return write_record(folder, identity_file, std::to_string(getpid()) + " " + started + "\n",
                      false);
}

Fd child_signals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGCHLD);
  sigaddset(&set, SIGTERM);
  // Only SIGKILL ends a shim at once, because it is responsible for running containers.
  for (int number : {SIGINT, SIGHUP, SIGPIPE}) signal(number, SIG_IGN);
  signal(SIGCHLD, SIG_DFL);
  sigprocmask(SIG_SETMASK, &set, nullptr);
  return Fd(signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK));
}

// Containers inherit these settings, and must not get those that shoald has chosen for itself.
void reset_inherited_settings() {
  umask(022);
  setpriority(PRIO_PROCESS, 0, 0);
  prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
}

int keep_pod(PodContext pod) {
  syscall(SYS_close_range, 3u, ~0u, 0u);
  Fd listener;
  if (!listen_in(pod.folder, listener)) return fail("cannot listen in " + pod.folder);
  pid_t child = fork();
  if (child < 0) return fail("fork");
  if (child > 0) _exit(0);
  setsid();
  reset_inherited_settings();
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  dup2(null, 0);
  dup2(null, 1);
  dup2(null, 2);
  close(null);
  if (chdir("/") != 0 || !leave_identity(pod.folder)) return 1;
  pod.layout = host_cgroups();
  Fd signals = child_signals();
  return Shim(std::move(pod), std::move(listener), std::move(signals)).run();
}

}  // namespace
}  // namespace shoal::shim

int main(int argc, char** argv) {
  using namespace shoal::shim;
  PodContext pod;
  // Unknown flags are ignored, because a shoald of 0.1.0 passes --isolation during an upgrade.
  for (int i = 1; i + 1 < argc; i += 2) {
    const std::string flag = argv[i], value = argv[i + 1];
    if (flag == "--dir") pod.folder = value;
    if (flag == "--hide") pod.hidden.push_back(value);
  }
  if (pod.folder.empty() || pod.folder[0] != '/') {
    fputs("usage: shoal-shim --dir FOLDER [--hide PATH]...\n", stderr);
    return 2;
  }
  return keep_pod(std::move(pod));
}
