#pragma once
// Monitor reports the exits of containers, rotates their logs, and checks the health of the
// runtime. containerd 1.6 sends no events over CRI, so the monitor waits on a pidfd for each
// container, and asks for the exit code when the process has ended. A periodic list finds the exits
// that this misses. Used only on the client's loop, except for problem() and features().

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/task_limiter.hpp"
#include "node/runtime/cri/pods.hpp"
#include "node/runtime/mailbox/serving.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::runtime::cri {

inline constexpr Duration monitor_period = 2s;
// A restart of the runtime must not make the node NotReady, because that evicts its pods.
inline constexpr Duration runtime_outage_max = 30s;

class Monitor {
 public:
  Monitor(Client& client, Pods& pods, BlockingPool& pool, ExitQueue& exits);

  // After stop(), start() asks again for all containers that were watched, so no exit is lost.
  void start();
  void stop();
  // Reports the exit of the container, also if that has already happened or been reported.
  void watch(const ContainerKey& key, const std::string& id);
  // Returns why the runtime has been unhealthy for more than runtime_outage_max, or nothing.
  std::string problem() const;
  std::optional<Features> features() const;  // as of the runtime's last answer

 private:
  struct Watched {
    ContainerKey key;
    std::string log_path;
    Fd process;
    bool process_known = false;  // the runtime was asked for the pid
    bool asking = false;
    Wait wait;             // for the end of the process, or for the next query
    Duration pause = 5ms;  // between two queries; grows up to monitor_period
  };

  void ask(const std::string& id);
  void answered(const std::string& id, const Result<ContainerStatus>& status);
  void ask_after_pause(const std::string& id);
  Task<> check_regularly();
  void note_health(const Result<v1::StatusResponse>& status);
  Task<> check_containers();

  Client& client_;
  Pods& pods_;
  BlockingPool& pool_;
  ExitQueue& exits_;
  std::map<std::string, Watched> watched_;  // by id

  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_);
  std::optional<Features> features_ GUARDED_BY(mutex_);
  MonoTime healthy_at_ GUARDED_BY(mutex_);

  TaskLimiter questions_;
  TaskGroup tasks_;
};

}  // namespace shoal::runtime::cri
