#include "node/runtime/cri/ctr.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <cstring>
#include <thread>

#include "node/base/spawn/spawn.hpp"
#include "node/runtime/cri/pod_files.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/socket_pair.hpp"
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

node::Spawn ctr_command(const CtrCall& call, const std::vector<std::string>& words) {
  // ctr gets its own timeout, so that it also ends if shoald dies.
  const std::string limit = "--timeout=" + std::to_string(call.timeout / 1s + 1) + "s";
  std::vector<std::string> all = {"ctr", "--address=" + call.socket, "--namespace=k8s.io", limit};
  all.insert(all.end(), words.begin(), words.end());
  return {.command = all, .environment = call.environment};
}

// CtrProcess runs one command of ctr or containerd. The destructor kills it if it is still running.
class CtrProcess {
 public:
  explicit CtrProcess(const CtrCall& call)
      : call_(call), deadline_(system_clock().mono() + call.timeout) {}
  ~CtrProcess() {
    if (pid_ == 0) return;
    kill(pid_, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
  }

  Status start(node::Spawn spawn, CtrFiles files) {
    if (!errors_) return ctr_error("cannot run ctr");
    spawn.files = {files.input, files.output, errors_.get()};
    const auto pid = node::spawn_program(spawn);
    if (!pid.ok())
      return {Code::internal, "cannot run " + spawn.command.front() +
                                  ", a program of containerd: " + pid.status().message()};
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
    const std::string text = shim::read_end(descriptor_path(errors_.get()), ctr_message_bytes_max);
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

Result<std::string> output_of(const CtrCall& call, const node::Spawn& spawn) {
  const Fd output(memfd_create("ctr", MFD_CLOEXEC));
  if (!output) return ctr_error("cannot run ctr");
  CtrProcess process(call);
  SHOAL_TRY(process.start(spawn, {.output = output.get()}));
  SHOAL_TRY(process.finish());
  const auto size = size_t(lseek(output.get(), 0, SEEK_END));
  if (size > ctr_output_bytes_max) return Status(Code::too_large, "ctr has printed too much");
  std::string text(size, '\0');
  if (pread(output.get(), text.data(), size, 0) != ssize_t(size))
    return ctr_error("cannot read the output of ctr");
  return text;
}

// Reads a file of /proc in which each word ends with a zero byte.
std::optional<std::vector<std::string>> words_in(const std::string& path) {
  const std::string text = shim::read_file(path);
  if (text.empty()) return std::nullopt;
  const auto words = split_at(std::string_view(text).substr(0, text.size() - 1), '\0');
  return std::vector<std::string>(words.begin(), words.end());
}

// By default, ctr 2 leaves pulls and imports to containerd's transfer service, which has its own
// settings for registries and snapshotters. ctr 1.6 lacks the flag that prevents this.
Result<std::vector<std::string>> local_transfer(const CtrCall& call, const std::string& verb) {
  SHOAL_ASSIGN(const std::string help, ctr_output(call, {"images", verb, "--help"}));
  std::vector<std::string> words = {"images", verb, snapshotter_flag(call)};
  if (help.find("--local ") != help.npos) words.push_back("--local");
  return words;
}

}  // namespace

Status ctr_import(const CtrCall& call, const oci::Loadable& image) {
  SHOAL_ASSIGN(auto words, local_transfer(call, "import"));
  words.push_back("-");
  auto [own, other] = socket_pair();
  if (!own) return ctr_error("cannot run ctr");
  CtrProcess ctr(call);
  SHOAL_TRY(ctr.start(ctr_command(call, words), {.input = other.get()}));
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

Status import_program(const std::string& program, const std::string& name, const CtrCall& call) {
  SHOAL_ASSIGN(std::string content, read_whole_file(program));
  return ctr_import(call, oci::pause_image(name, std::move(content)));
}

void sync_unpacked_images(const std::string& folder) {
  const Fd opened(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened || syncfs(opened.get()) != 0)
    log_warning("images_not_synced", {{"reason", file_status(folder).message()}});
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
  SHOAL_ASSIGN(auto words, local_transfer(call, "pull"));
  words.insert(words.end(), {"--hosts-dir=" + hosts, name});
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
  SHOAL_TRY(ctr.start(ctr_command(call, words), files));
  return ctr.finish();
}

Result<std::string> ctr_output(const CtrCall& call, const std::vector<std::string>& words) {
  return output_of(call, ctr_command(call, words));
}

pid_t process_behind(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const Fd link(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (connect(link.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      getsockopt(link.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
    return 0;
  return peer.pid > 1 && peer.uid == geteuid() ? peer.pid : 0;
}

std::optional<std::vector<std::string>> environment_behind(const std::string& socket) {
  return words_in("/proc/" + std::to_string(process_behind(socket)) + "/environ");
}

Result<ContainerdSettings> read_settings(const std::string& socket) {
  const std::string process = "/proc/" + std::to_string(process_behind(socket));
  node::Spawn dump{.command = {"containerd"}};
  // The running program may be older than the installed one, and may have the flag --config.
  if (const auto words = words_in(process + "/cmdline");
      words && shim::read_file(process + "/comm") == "containerd\n")
    dump = {.command = *words, .path = process + "/exe", .folder = process + "/cwd"};
  dump.command.insert(dump.command.end(), {"config", "dump"});
  const CtrCall call{socket, "", 30s, [] { return false; }};
  auto text = output_of(call, dump);
  // containerd 1 runs without its main file, but refuses to dump its settings then.
  if (text.status().message().ends_with("/containerd/config.toml: no such file or directory")) {
    dump.command.back() = "default";
    text = output_of(call, dump);
  }
  if (text.ok()) return parse_config_dump(*text);
  if (text.status().code() == Code::timeout)
    return Status(Code::timeout, "`containerd config dump` has not ended within 30 seconds");
  return Status(Code::invalid, "`containerd config dump` fails: " + text.status().message());
}

}  // namespace shoal::runtime::cri
