#pragma once
// Thread is the only way to start a thread in shoald. A thread belongs to the actor that starts it.
// Its log lines name that actor, and an exception on it ends that actor, whose supervisor then
// restarts it. Threads that the thread starts belong to the same actor.

#include <functional>
#include <map>
#include <string>
#include <thread>

#include "schema/actor/context.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/status.hpp"
#include "schema/base/time.hpp"

namespace shoal {

// The actor that a thread or a job works for. By default, it is the actor of the calling thread.
struct OwningActor {
  Reentry reentry = current_actor();
  std::string path{log_context().actor};
};

// While it exists, the calling thread works for `owner`, which must outlive it and not change.
class OwnerScope {
 public:
  explicit OwnerScope(const OwningActor& owner) : actor_(owner.reentry), log_(owner.path) {}

 private:
  const ActorScope actor_;
  const LogScope log_;
};

// Runs `action`. If it throws an exception, this logs it and returns it as an error. Use it where
// the damage has a known limit, such as one connection.
Status run_contained(const std::function<void()>& action);
// The same, but an exception also ends the current actor. Returns false then.
bool run_supervised(const std::function<void()>& action);

// Sets the name that `top` and debuggers show. The kernel keeps 15 characters.
void name_this_thread(const std::string& name);

class Thread {
 public:
  Thread() = default;
  Thread(std::string name, std::function<void()> body);
  Thread(Thread&&) = default;
  Thread& operator=(Thread&&) = default;  // joins the previous thread, as the destructor does

  bool joinable() const { return thread_.joinable(); }
  void join() { thread_ = {}; }  // does nothing if there is no thread
  void detach() { thread_.detach(); }
  bool is_current() const { return thread_.get_id() == std::this_thread::get_id(); }

 private:
  std::jthread thread_;
};

// The CPU time of threads is summed up by the path of their actor. The kernel does the counting, so
// a running thread has no overhead. These functions are thread safe.

// Attributes the CPU time of the calling thread to this actor, until the next call or the end of
// the thread.
void charge_thread_to(const std::string& path);

// The result includes the threads that have ended.
std::map<std::string, Duration> thread_time_by_actor();

// Call this when the actor is gone for good.
void forget_thread_time(const std::string& path);

}  // namespace shoal
