#include "actors/runtime/tasks/waits.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

namespace shoal {
namespace {

constexpr Duration poll_without_descriptor = 50ms;

}  // namespace

struct Wait::State {
  explicit State(IoLoop& loop) : descriptor(loop.context()), timer(loop.context()) {}
  std::function<void(bool)> close() {
    boost::system::error_code ignored;
    descriptor.close(ignored);
    timer.cancel();
    return std::exchange(then, nullptr);
  }
  void finish(bool ready) {
    if (then) close()(ready);
  }

  boost::asio::posix::stream_descriptor descriptor;  // a duplicate of the caller's
  boost::asio::steady_timer timer;
  std::function<void(bool)> then;
};

void Wait::Cancel::operator()(State* state) {
  state->close();
  kept.reset();
}

Wait::Wait(IoLoop& loop, int fd, Readiness readiness, MonoTime deadline,
           std::function<void(bool)> then) {
  using Descriptor = boost::asio::posix::stream_descriptor;
  const auto state = std::make_shared<State>(loop);
  state_ = {state.get(), Cancel{state}};
  state->then = std::move(then);
  boost::system::error_code error;
  const int duplicate = fd < 0 ? -1 : fcntl(fd, F_DUPFD_CLOEXEC, 0);
  if (duplicate >= 0) state->descriptor.assign(duplicate, error);
  if (error) ::close(duplicate);
  const bool watched = state->descriptor.is_open();
  const auto ready = [state](auto) { state->finish(true); };
  if (watched && readiness != Readiness::writable)
    state->descriptor.async_wait(Descriptor::wait_read, ready);
  if (watched && readiness != Readiness::readable)
    state->descriptor.async_wait(Descriptor::wait_write, ready);
  // If the process has run out of descriptors, the caller polls.
  const MonoTime now = loop.now();
  const bool polls = fd >= 0 && !watched && now + poll_without_descriptor < deadline;
  if (!polls && deadline == MonoTime::max()) return;
  state->timer.expires_after(polls ? poll_without_descriptor : deadline - now);
  state->timer.async_wait([state, polls](auto) { state->finish(polls); });
}

Task<bool> until_ready(std::shared_ptr<IoLoop> loop, int fd, Readiness readiness,
                       MonoTime deadline) {
  Completion<bool> ready(loop);
  const Wait wait(*loop, fd, readiness, deadline, ready.callback());
  co_return co_await ready;
}

Task<> pause_for(std::shared_ptr<IoLoop> loop, Duration duration) {
  const MonoTime end = loop->now() + duration;
  co_await until_ready(loop, -1, Readiness::readable, end);
}

}  // namespace shoal
