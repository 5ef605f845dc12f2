#include "node/runtime/shim/container.hpp"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>

#include "node/runtime/shim/host/log_files.hpp"
#include "node/runtime/shim/protocol/protocol.hpp"
#include "schema/base/files.hpp"

namespace shoal::shim {
namespace {

// If a container writes faster than the shim can read, its writes block when the pipe is full.
constexpr int pipe_bytes = 256 << 10;
constexpr size_t log_end_bytes = 32 << 10;  // holds the lines of a termination message

bool make_pipe(Fd& near, Fd& far, bool we_read) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return false;
  near.reset(ends[we_read ? 0 : 1]);
  far.reset(ends[we_read ? 1 : 0]);
  if (we_read) fcntl(near.get(), F_SETFL, O_NONBLOCK);
  return true;
}

}  // namespace

WallTime wall_now() {
  timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return wall_from_unix_ns(int64_t(now.tv_sec) * 1'000'000'000 + now.tv_nsec);
}

int64_t boot_now_ns() {
  timespec now;
  clock_gettime(CLOCK_BOOTTIME, &now);
  return int64_t(now.tv_sec) * 1'000'000'000 + now.tv_nsec;
}

Container::Container(PodContext& pod, runtime::ContainerSpec spec)
    : pod_(pod), spec_(std::move(spec)) {
  status_.name = spec_.name;
  status_.attempt = spec_.attempt;
  status_.log_path = spec_.log_path;
  status_.image = spec_.image;
}

std::string Container::cgroup() const {
  if (pod_.sandbox.cgroup_parent.empty()) return {};
  return container_cgroup(pod_.sandbox.cgroup_parent, pod_.sandbox.uid, spec_.name, spec_.attempt);
}

bool Container::open_log(std::string& error) {
  size_t slash = spec_.log_path.rfind('/');
  make_folders(spec_.log_path.substr(0, slash));
  log_.reset(open(spec_.log_path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640));
  if (!log_) error = with_errno("cannot open the log " + spec_.log_path);
  return bool(log_);
}

RootFsSpec Container::prepare_root_fs() const {
  RootFsSpec root_fs{pod_.folder + "/fs", pod_.hidden, {}, spec_.working_dir};
  std::vector<runtime::Mount>& mounts = root_fs.mounts;
  if (!pod_.sandbox.host_network || !pod_.sandbox.host_aliases.empty())
    mounts.push_back({pod_.folder + "/hosts", "/etc/hosts"});
  if (!pod_.sandbox.resolver.servers.empty())
    mounts.push_back({pod_.folder + "/resolv.conf", "/etc/resolv.conf"});
  mounts.insert(mounts.end(), spec_.mounts.begin(), spec_.mounts.end());
  if (spec_.termination_message_path.empty()) return root_fs;

  const std::string file = pod_.folder + "/" + record_file(spec_.name, spec_.attempt, "message");
  const Fd made(open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (made && fchmod(made.get(), 0666) == 0)
    mounts.push_back({file, spec_.termination_message_path});
  return root_fs;
}

bool Container::start(std::string& error) {
  if (!open_log(error)) return false;
  if (!cgroup().empty()) {
    if (!make_cgroup(pod_.layout, cgroup(), spec_.resources, error)) return false;
    for (const auto& [file, value] :
         container_cgroup_files(pod_.layout, pod_.sandbox.cgroup_parent))
      write_file(pod_.layout.memory + cgroup() + "/" + file, value);
  }
  const InitSpec init{spec_, pod_.network, prepare_root_fs(), getpid()};
  InitPipes far;
  Fd go;
  bool piped = make_pipe(go, far.go, false) && make_pipe(out_, far.out, true) &&
               make_pipe(err_, far.err, true) && make_pipe(error_, far.error, true) &&
               make_pipe(exit_, far.status, true);
  if (piped) fcntl(out_.get(), F_SETPIPE_SZ, pipe_bytes);
  if (piped) init_ = fork();
  if (piped && init_ == 0) {
    go.reset();
    run_init(init, std::move(far));
  }
  if (init_ <= 0) {
    error = with_errno("cannot start a process");
    error_.reset();
    return false;
  }
  if (!cgroup().empty()) enter_cgroup(pod_.layout, cgroup(), init_);
  return write(go.get(), "g", 1) == 1;
}

std::optional<std::string> Container::started() {
  char buffer[512];
  for (;;) {
    ssize_t n = read(error_.get(), buffer, sizeof buffer);
    if (n < 0 && errno == EAGAIN) return std::nullopt;
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) break;
    if (start_error_.size() < 4096) start_error_.append(buffer, size_t(n));
  }
  error_.reset();
  if (!start_error_.empty()) return start_error_;
  status_.state = runtime::ContainerState::running;
  status_.pid = init_;
  status_.started = wall_now();
  write_record("started", false);
  return std::string();
}

void Container::stop(int64_t grace_ns, int64_t now_ns) {
  if (status_.state == runtime::ContainerState::exited) return;
  int64_t at = now_ns + std::max<int64_t>(grace_ns, 0);
  kill_at_ = kill_at_ == 0 ? at : std::min(kill_at_, at);
  if (grace_ns > 0 && !asked_) asked_ = signal(spec_.stop_signal);
  if (grace_ns <= 0) kill_now();
}

bool Container::signal(int number) {
  return init_ > 0 && kill(init_, number) == 0;
}

void Container::kill_now() {
  kill_at_ = 0;
  signal(SIGKILL);
  if (!cgroup().empty()) kill_cgroup(pod_.layout, cgroup());
}

// `text` consists of complete lines in the log's format, so files always end after a complete line.
void Container::write_log(std::string_view text) {
  if (log_bytes_ > 0 && log_bytes_ + text.size() > runtime::log_file_bytes_max &&
      runtime::rotate_log(spec_.log_path)) {
    std::string ignored;
    open_log(ignored);
    log_bytes_ = 0;
  }
  log_bytes_ += text.size();
  // If the disk is full, output is lost, but the container keeps running.
  write_all(log_.get(), text);
}

void Container::pump(Fd& fd, runtime::LogSplitter& lines) {
  constexpr int reads_max = 16;  // afterwards, other descriptors are read
  char buffer[32 << 10];
  std::string text;
  for (int i = 0; fd && i < reads_max; ++i) {
    ssize_t n = read(fd.get(), buffer, sizeof buffer);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) break;
    if (n == 0) {
      lines.finish(wall_now(), text);
      fd.reset();
    } else {
      lines.feed({buffer, size_t(n)}, wall_now(), text);
    }
  }
  write_log(text);
}

void Container::read_output() {
  pump(out_, out_lines_);
  pump(err_, err_lines_);
}

void Container::write_record(const char* suffix, bool synced) {
  shim::write_record(pod_.folder, record_file(spec_.name, spec_.attempt, suffix), encode(status_),
                     synced);
}

void Container::init_ended(int wait_status) {
  init_ = 0;
  init_status_ = wait_status;
  kill_now();
}

void Container::ended() {
  const int init_status = *init_status_;
  init_status_.reset();
  // All processes of the container have ended, so no more output will be written to the pipes. The
  // number of rounds is limited, because a process outside of the container may hold one of the
  // descriptors.
  constexpr int rounds_max = 64;
  for (int i = 0; i < rounds_max && (out_ || err_); ++i) read_output();
  std::string rest;
  out_lines_.finish(wall_now(), rest);
  err_lines_.finish(wall_now(), rest);
  write_log(rest);
  runtime::Exit& exit = status_.exit;
  int status = init_status;
  // The program's status is missing if it was killed together with its init process.
  if (read(exit_.get(), &status, sizeof status) != sizeof status && WIFEXITED(init_status))
    status = SIGKILL;
  exit.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  exit.code = WIFSIGNALED(status) ? 128 + exit.signal : WEXITSTATUS(status);
  exit.oom_killed =
      exit.code == 128 + SIGKILL && !cgroup().empty() && was_oom_killed(pod_.layout, cgroup());
  exit.started = status_.started;
  exit.finished = wall_now();
  exit.message = read_file(pod_.folder + "/" + record_file(spec_.name, spec_.attempt, "message"),
                           runtime::termination_message_bytes_max);
  if (spec_.message_from_log && exit.message.empty() && exit.code != 0)
    exit.message = runtime::end_of_log(read_end(spec_.log_path, log_end_bytes));
  status_.state = runtime::ContainerState::exited;
  status_.pid = 0;
  kill_at_ = 0;
  out_.reset();
  err_.reset();
  exit_.reset();
  log_.reset();
  if (!cgroup().empty()) remove_cgroup(pod_.layout, cgroup());
  if (start_error_.empty()) write_record("exit", true);
}

void Container::forget() {
  for (const char* suffix : {"started", "exit", "message"})
    unlink((pod_.folder + "/" + record_file(spec_.name, spec_.attempt, suffix)).c_str());
}

}  // namespace shoal::shim
