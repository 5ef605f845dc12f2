#pragma once
// IoLoop is a thread that runs sockets and timers. A connection is used only on the thread of its
// loop; other threads call post().

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "schema/base/time.hpp"

namespace boost::asio {
class io_context;
}

namespace shoal::http {

class IoLoop {
 public:
  IoLoop();
  ~IoLoop();  // stops
  void run_in_thread(const std::string& name);
  void stop();  // joins the thread; runs jobs that were posted before
  void post(std::function<void()> job);
  bool here() const { return std::this_thread::get_id() == thread_id_.load(); }
  MonoTime now() const { return system_clock().mono(); }
  boost::asio::io_context& context() { return *context_; }

 private:
  std::unique_ptr<boost::asio::io_context> context_;
  std::thread thread_;
  std::atomic<std::thread::id> thread_id_{};
};

}  // namespace shoal::http
