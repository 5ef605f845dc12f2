#pragma once
// Monitor has a thread that reports the exits of containers, rotates their logs, and checks the
// health of the runtime. containerd 1.6 sends no events over CRI, so the monitor waits on a pidfd
// for each container, and asks for the exit code when the process has ended. A periodic list finds
// the exits that this misses. Thread safe.

#include <thread>

#include "node/runtime/cri/pods.hpp"
#include "node/runtime/host/files.hpp"

namespace shoal::runtime::cri {

inline constexpr Duration monitor_period = 2s;
// A restart of the runtime must not make the node NotReady, because that evicts its pods.
inline constexpr Duration runtime_outage_max = 30s;

class Monitor {
 public:
  // Both functions are called on the monitor's thread; `tick` once in each monitor_period.
  Monitor(const Client& client, const Pods& pods, EventSink exits, std::function<void()> tick);
  ~Monitor();

  // Reports the exit of the container, also if that has already happened or been reported.
  void watch(const ContainerKey& key, const std::string& id);
  // Returns why the runtime has been unhealthy for more than runtime_outage_max, or nothing.
  std::string problem() const;
  std::optional<Features> features() const;  // as of the runtime's last answer

 private:
  struct Watched {
    ContainerKey key;
    std::string log_path;
    shim::Fd process;
    bool process_known = false;   // the runtime was asked for the pid
    std::optional<MonoTime> due;  // when to ask for the status next
    Duration pause = 5ms;         // between two such questions; grows up to monitor_period
  };

  void run();
  void wait(MonoTime until);
  bool is_finished(const std::string& id, Watched& container);
  void check_health();
  void check_containers();
  void rotate(const std::string& id, const std::string& log_path) const;

  const Client& client_;
  const Pods& pods_;
  const EventSink exits_;
  const std::function<void()> tick_;
  const shim::Fd wake_;
  std::map<std::string, Watched> watched_;  // by id; only the thread uses it

  mutable std::mutex mutex_;
  std::map<std::string, ContainerKey> added_;
  std::string problem_;
  std::optional<Features> features_;
  MonoTime healthy_at_;
  std::atomic<bool> ending_ = false;
  std::thread thread_;
};

}  // namespace shoal::runtime::cri
