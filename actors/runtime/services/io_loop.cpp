#include "actors/runtime/services/io_loop.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <future>
#include <optional>

#include "actors/runtime/services/thread.hpp"

namespace shoal {

struct IoLoop::Core {
  // Handlers run until `run` returns without an exception.
  void run_as_owner(const std::function<void()>& run) {
    work_for(OwningActor(owner));
    while (!run_supervised(run)) {
    }
    scope.reset();
  }
  void work_for(OwningActor next) {
    scope.reset();
    owner = std::move(next);
    scope.emplace(owner);
  }

  // These three belong to the thread that runs the handlers.
  OwningActor owner;
  std::optional<OwnerScope> scope;
  bool has_own_thread = false;
  boost::asio::io_context context{1};
};

IoLoop::IoLoop() : core_(std::make_shared<Core>()) {}

IoLoop::~IoLoop() {
  if (thread_.is_current()) thread_.detach();
  stop();
}

boost::asio::io_context& IoLoop::context() {
  return core_->context;
}

void IoLoop::run_in_thread(const std::string& name) {
  Lock lock(mutex_);
  core_->owner = OwningActor();
  running_ = true;
  thread_ = Thread(name, [this, core = core_] {
    thread_id_ = std::this_thread::get_id();
    const auto work = boost::asio::make_work_guard(core->context);
    core->has_own_thread = true;
    core->run_as_owner([&core] { core->context.run(); });
    core->has_own_thread = false;
  });
}

void IoLoop::adopt() {
  post([core = core_.get(), owner = OwningActor()] {
    if (!core->scope) return;
    core->work_for(owner);
    if (core->has_own_thread) charge_thread_to(owner.path);
  });
}

void IoLoop::stop() {
  context().stop();
  if (!thread_.joinable()) return;
  thread_.join();
  {
    Lock lock(mutex_);
    running_ = false;
  }
  // Remaining jobs may own objects that own this loop. Run them now; their sockets are already
  // closed.
  thread_id_ = std::this_thread::get_id();
  context().restart();
  core_->run_as_owner([this] { context().poll(); });
}

void IoLoop::post(std::function<void()> job) {
  boost::asio::post(context(), std::move(job));
}

void IoLoop::call(const std::function<void()>& job) {
  Lock lock(mutex_);
  if (here() || !running_) {
    lock.unlock();
    return job();
  }
  auto done = std::make_shared<std::promise<void>>();
  post([&job, done] {
    run_supervised(job);
    done->set_value();
  });
  lock.unlock();
  done->get_future().wait();
}

}  // namespace shoal
