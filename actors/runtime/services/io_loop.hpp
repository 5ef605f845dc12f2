#pragma once
// IoLoop is a thread that runs sockets and timers. A socket is used only on the thread of its loop;
// other threads call post() or call(). If a handler throws an exception, the actor that the loop
// belongs to dies (thread.hpp). The loop itself continues, so that the sockets can be closed.
// Thread safe, except for run_in_thread() and stop(), which only the loop's owner calls.

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "actors/runtime/services/thread.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/time.hpp"

namespace boost::asio {
class io_context;
}

namespace shoal {

class IoLoop {
 public:
  IoLoop();
  // Stops the loop. One of its own jobs may release the last reference; the thread then ends after
  // that job, and drops the remaining ones.
  ~IoLoop();
  // The loop belongs to the current actor, until another one calls adopt().
  void run_in_thread(const std::string& name);
  // Makes the current actor the owner of the loop. Use it for a loop that outlives incarnations
  // (service.hpp).
  void adopt();
  void stop();  // joins the thread; runs jobs that were posted before
  void post(std::function<void()> job);
  // Runs the job on the loop's thread and waits for it. Without a thread, it runs the job directly.
  void call(const std::function<void()>& job);
  bool here() const { return std::this_thread::get_id() == thread_id_.load(); }
  MonoTime now() const { return system_clock().mono(); }
  boost::asio::io_context& context();

 private:
  struct Core;  // shared with the thread

  const std::shared_ptr<Core> core_;
  Mutex mutex_;
  bool running_ GUARDED_BY(mutex_) = false;
  std::atomic<std::thread::id> thread_id_{};
  Thread thread_;
};

}  // namespace shoal
