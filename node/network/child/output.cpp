#include "node/network/child/output.hpp"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr size_t pipe_bytes = 1 << 20, line_bytes_max = 64 << 10, recent_bytes_max = 1024;
constexpr int logged_lines_per_second_max = 20;
constexpr auto batch_gap = std::chrono::milliseconds(20);

bool add_to(const Fd& events, const Fd& watched, uint32_t flags) {
  epoll_event event{EPOLLIN | flags, {.fd = watched.get()}};
  return epoll_ctl(events.get(), EPOLL_CTL_ADD, watched.get(), &event) == 0;
}

}  // namespace

Result<std::unique_ptr<ChildOutput>> ChildOutput::open(const ChildSpec& spec,
                                                       const std::string& path) {
  auto output = std::make_unique<ChildOutput>(spec, path);
  mkfifo(path.c_str(), 0600);
  output->pipe_ = output->open_pipe();
  output->events_.reset(epoll_create1(EPOLL_CLOEXEC));
  output->stop_.reset(eventfd(0, EFD_CLOEXEC));
  if (!add_to(output->events_, output->pipe_, 0) || !add_to(output->events_, output->stop_, 0))
    return failure_to("open " + path);
  fcntl(output->pipe_.get(), F_SETPIPE_SZ, int(pipe_bytes));
  output->thread_ = Thread(spec.name + "-output", [self = output.get()] { self->run(); });
  return output;
}

ChildOutput::~ChildOutput() {
  eventfd_write(stop_.get(), 1);
}

// A writer that can also read never gets SIGPIPE.
Fd ChildOutput::open_pipe() const {
  return Fd(::open(path_.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
}

void ChildOutput::watch(const Fd& pidfd) {
  add_to(events_, pidfd, EPOLLONESHOT);
}

std::string ChildOutput::take_recent() {
  read_lines();
  Lock lock(mutex_);
  return std::string(trim(std::exchange(recent_, {})));
}

void ChildOutput::run() {
  for (;;) {
    epoll_event event{};
    if (epoll_wait(events_.get(), &event, 1, -1) != 1) continue;
    if (event.data.fd == stop_.get()) return;
    if (event.data.fd == pipe_.get()) {
      std::this_thread::sleep_for(batch_gap);
      read_lines();
    } else if (spec_.on_exit) {
      spec_.on_exit();
    }
  }
}

void ChildOutput::read_lines() {
  Lock lock(mutex_);
  char buffer[16384];
  for (ssize_t size;
       unfinished_.size() < pipe_bytes && (size = read(pipe_.get(), buffer, sizeof buffer)) > 0;)
    unfinished_.append(buffer, size);
  const std::string text = std::move(unfinished_);
  auto lines = split_at(text, '\n');
  unfinished_ = lines.back().substr(0, line_bytes_max);
  lines.pop_back();
  if (spec_.on_output && !lines.empty()) spec_.on_output(lines);
  for (const auto line : lines) log_line(line);
}

void ChildOutput::log_line(std::string_view line) {
  recent_.append(line).append(" ");
  if (recent_.size() > recent_bytes_max) recent_.erase(0, recent_.size() - recent_bytes_max);
  if (logged_lines_.per_second(std::chrono::steady_clock::now(), logged_lines_per_second_max))
    log_info("child_output", {{"child", spec_.name}, {"line", line}});
}

}  // namespace shoal::network
