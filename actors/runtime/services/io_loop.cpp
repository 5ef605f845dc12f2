#include "actors/runtime/services/io_loop.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <future>

namespace shoal {

IoLoop::IoLoop() : context_(std::make_unique<boost::asio::io_context>(1)) {}

IoLoop::~IoLoop() {
  stop();
}

void IoLoop::run_in_thread(const std::string& name) {
  std::lock_guard lock(mutex_);
  owner_ = current_actor();
  running_ = true;
  thread_ = Thread(name, [this] { run(); });
}

void IoLoop::run() {
  thread_id_ = std::this_thread::get_id();
  const ActorScope scope(owner_);
  const auto work = boost::asio::make_work_guard(*context_);
  while (!run_supervised([this] { context_->run(); })) {
  }
}

void IoLoop::hand_over(Reentry owner) {
  post([this, owner = std::move(owner)] { owner_ = owner; });
}

void IoLoop::stop() {
  context_->stop();
  if (!thread_.joinable()) return;
  thread_.join();
  {
    std::lock_guard lock(mutex_);
    running_ = false;
  }
  // Remaining jobs may own objects that own this loop. Run them now; their sockets are already
  // closed.
  thread_id_ = std::this_thread::get_id();
  context_->restart();
  while (!run_supervised([this] { context_->poll(); })) {
  }
}

void IoLoop::post(std::function<void()> job) {
  boost::asio::post(*context_, std::move(job));
}

void IoLoop::call(const std::function<void()>& job) {
  std::unique_lock lock(mutex_);
  if (here() || !running_) return lock.unlock(), job();
  auto done = std::make_shared<std::promise<void>>();
  post([&job, done] {
    run_supervised(job);
    done->set_value();
  });
  lock.unlock();
  done->get_future().wait();
}

}  // namespace shoal
