#include "node/runtime/cri/ctr.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <cstring>
#include <thread>

#include "node/base/spawn/spawn.hpp"
#include "node/runtime/cri/pod_files.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr int cancel_check_ms = 100;
constexpr size_t ctr_message_bytes_max = 2048, ctr_output_bytes_max = 64 << 20;
constexpr size_t password_bytes_max = 4000;  // a terminal buffers 4,095

Status ctr_error(const std::string& what) {
  return {Code::internal, shim::with_errno(what)};
}

std::string snapshotter_flag(const CtrCall& call) {
  return "--snapshotter=" + call.snapshotter;
}

// CtrProcess runs one ctr command. The destructor kills the process if it is still running.
class CtrProcess {
 public:
  explicit CtrProcess(const CtrCall& call)
      : call_(call), deadline_(system_clock().mono() + call.timeout) {}
  ~CtrProcess() {
    if (pid_ == 0) return;
    kill(pid_, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
  }

  Status start(const std::vector<std::string>& words, CtrFiles files) {
    if (!errors_) return ctr_error("cannot run ctr");
    // ctr gets its own timeout, so that it also ends if shoald dies.
    const std::string limit = "--timeout=" + std::to_string(call_.timeout / 1s + 1) + "s";
    std::vector<std::string> all = {"ctr", "--address=" + call_.socket, "--namespace=k8s.io",
                                    limit};
    all.insert(all.end(), words.begin(), words.end());
    const auto pid = node::spawn_program({.command = all,
                                          .files = {files.input, files.output, errors_.get()},
                                          .environment = call_.environment});
    if (!pid.ok())
      return {Code::internal, "cannot run ctr, a program of containerd: " + pid.status().message()};
    pid_ = *pid;
    return {};
  }

  // Returns success if ctr has stopped reading; finish() then reports why.
  Status send(int socket, std::string_view bytes) const {
    while (!bytes.empty()) {
      SHOAL_TRY(await(socket, POLLOUT));
      const ssize_t count = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (count < 0 && errno != EAGAIN && errno != EINTR) return {};
      bytes.remove_prefix(size_t(std::max<ssize_t>(count, 0)));
    }
    return {};
  }

  Status finish() {
    const Fd process(int(syscall(SYS_pidfd_open, pid_, 0)));
    if (!process) return ctr_error("cannot wait for ctr");
    SHOAL_TRY(await(process.get(), POLLIN));
    int status = -1;
    waitpid(std::exchange(pid_, 0), &status, 0);
    if (status == 0) return {};
    const std::string text =
        shim::read_end("/proc/self/fd/" + std::to_string(errors_.get()), ctr_message_bytes_max);
    std::string_view line = split_at(trim(text), '\n').back();
    if (line.starts_with("ctr: ")) line.remove_prefix(5);
    return {Code::internal, line.empty() ? "ctr has failed" : json::repair_utf8(line)};
  }

 private:
  Status await(int fd, short event) const {
    for (pollfd awaited{fd, event, 0};;) {
      if (call_.cancelled()) return {Code::unavailable, "the call was cancelled"};
      if (system_clock().mono() > deadline_)
        return {Code::timeout, "it took longer than --image-pull-seconds allows"};
      if (poll(&awaited, 1, cancel_check_ms) > 0) return {};
    }
  }

  const CtrCall& call_;
  const MonoTime deadline_;
  const Fd errors_{memfd_create("ctr", MFD_CLOEXEC)};
  pid_t pid_ = 0;
};

Status send_content(const CtrProcess& ctr, int socket, const oci::TarFile& file) {
  SHOAL_TRY(ctr.send(socket, file.content));
  if (file.path.empty()) return {};
  const Fd source(open(file.path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!source) return ctr_error("cannot read " + file.path);
  std::string piece;
  for (uint64_t offset = 0; offset < file.path_bytes; offset += piece.size()) {
    piece.resize(std::min<uint64_t>(oci::piece_bytes, file.path_bytes - offset));
    errno = EIO;  // for a short read
    if (read(source.get(), piece.data(), piece.size()) != ssize_t(piece.size()))
      return ctr_error("cannot read " + file.path);
    SHOAL_TRY(ctr.send(socket, oci::piece_header(file, offset)));
    SHOAL_TRY(ctr.send(socket, piece));
  }
  return {};
}

// Every user can read the arguments of a process. The only other way to give ctr a password is to
// type it into a terminal.
struct Terminal {
  Fd keyboard, input;
};

Result<Terminal> terminal_with(std::string password) {
  if (password.size() > password_bytes_max)
    return Status(Code::invalid, "the password of the registry is longer than 4,000 bytes");
  // A line break would end the password. Some registries take a JSON document as the password, and
  // JSON treats line breaks like spaces.
  std::ranges::replace_if(password, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  password += '\n';
  Terminal terminal;
  terminal.keyboard.reset(posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC));
  const int keyboard = terminal.keyboard.get();
  char name[64];
  if (unlockpt(keyboard) == 0 && ptsname_r(keyboard, name, sizeof name) == 0)
    terminal.input.reset(open(name, O_RDWR | O_NOCTTY | O_CLOEXEC));
  termios mode{};
  const bool known = tcgetattr(terminal.input.get(), &mode) == 0;
  cfmakeraw(&mode);
  if (!known || tcsetattr(terminal.input.get(), TCSANOW, &mode) != 0 ||
      write(keyboard, password.data(), password.size()) != ssize_t(password.size()))
    return ctr_error("cannot open a terminal for ctr");
  return terminal;
}

}  // namespace

Status ctr_import(const CtrCall& call, const oci::Loadable& image) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return ctr_error("cannot run ctr");
  Fd own(ends[0]), other(ends[1]);
  CtrProcess ctr(call);
  SHOAL_TRY(ctr.start({"images", "import", snapshotter_flag(call), "-"}, {.input = other.get()}));
  other.reset();
  for (const oci::TarFile& file : image) {
    SHOAL_TRY(ctr.send(own.get(), oci::tar_header(file)));
    SHOAL_TRY(send_content(ctr, own.get(), file));
    SHOAL_TRY(ctr.send(own.get(), oci::tar_padding(file)));
  }
  SHOAL_TRY(ctr.send(own.get(), oci::tar_end()));
  own.reset();
  return ctr.finish();
}

Status ctr_pull(const CtrCall& call, const CtrPull& pull) {
  const auto& [name, login, files, folder, hosts_dir] = pull;
  std::string hosts = hosts_dir;
  if (!files.hosts.empty()) {
    // Each version of the settings has its own folder, so a change disturbs no pull in progress.
    hosts = folder + "/" + sha256_hex(files.hosts + files.ca).substr(0, 16);
    if (!files.ca.empty())
      SHOAL_TRY(write_driver_file(hosts + "/_default", "ca.crt", files.ca, 0600));
    SHOAL_TRY(write_driver_file(hosts + "/_default", "hosts.toml", files.hosts, 0600));
  }
  std::vector<std::string> words = {"images", "pull", snapshotter_flag(call),
                                    "--hosts-dir=" + hosts, name};
  // By default, ctr 2 leaves the pull to containerd's transfer service. ctr 1.6 lacks the flag.
  SHOAL_ASSIGN(const std::string help, ctr_output(call, {"images", "pull", "--help"}));
  if (help.find("--local ") != help.npos) words.insert(words.end() - 1, "--local");
  if (login.username.empty()) return run_ctr(call, words);
  SHOAL_ASSIGN(const Terminal terminal, terminal_with(login.password));
  words.insert(words.end() - 1, "--user=" + login.username);
  return run_ctr(call, words, {.input = terminal.input.get()});
}

// CRI learns of an image from an event, and then labels it.
Status await_cri(const CtrCall& call, const std::string& name) {
  const std::string filter = "name==\"" + name + R"(",labels."io.cri-containerd.image"!=managed)";
  for (int i = 0; i < 100; ++i, std::this_thread::sleep_for(100ms)) {
    const auto unknown = ctr_output(call, {"images", "ls", "--quiet", filter});
    if (!unknown.ok()) return {Code::unavailable, unknown.status().message()};
    if (unknown->empty()) return {};
  }
  return {Code::timeout, "containerd does not list the image that it has pulled"};
}

Status find_snapshot(const CtrCall& call, const std::string& chain_id) {
  return run_ctr(call, {"snapshots", snapshotter_flag(call), "info", chain_id});
}

Status run_ctr(const CtrCall& call, const std::vector<std::string>& words, CtrFiles files) {
  CtrProcess ctr(call);
  SHOAL_TRY(ctr.start(words, files));
  return ctr.finish();
}

Result<std::string> ctr_output(const CtrCall& call, const std::vector<std::string>& words) {
  const Fd output(memfd_create("ctr", MFD_CLOEXEC));
  if (!output) return ctr_error("cannot run ctr");
  SHOAL_TRY(run_ctr(call, words, {.output = output.get()}));
  const auto size = size_t(lseek(output.get(), 0, SEEK_END));
  if (size > ctr_output_bytes_max) return Status(Code::too_large, "ctr has printed too much");
  std::string text(size, '\0');
  if (pread(output.get(), text.data(), size, 0) != ssize_t(size))
    return ctr_error("cannot read the output of ctr");
  return text;
}

}  // namespace shoal::runtime::cri
