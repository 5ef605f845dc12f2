#pragma once
// DeviceWatch watches the devices of one device plugin on an I/O loop, until the plugin ends the
// stream or the object is destroyed. Its state has a lock, because the loop writes it and the
// thread of a Sync reads it.

#include "actors/runtime/tasks/task_group.hpp"
#include "node/agent/plugins/rules/devices.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::plugins {

class DeviceWatch {
 public:
  struct State {
    bool pre_start = false, has_preference = false;  // the options of the plugin
    std::optional<DeviceHealth> devices;             // not set before the first list
    std::optional<std::string> ended;                // the reason
  };

  // `wake` is called on the loop after each change of the state.
  DeviceWatch(std::shared_ptr<IoLoop> loop, std::string socket, std::function<void()> wake);

  const std::string& socket() const { return socket_; }
  State state() const;

 private:
  Task<Status> read_options();
  Task<Status> follow();
  void change(const std::function<void(State&)>& edit);

  const std::shared_ptr<IoLoop> loop_;
  const std::string socket_;
  const std::function<void()> wake_;
  mutable Mutex mutex_;
  State state_ GUARDED_BY(mutex_);
  TaskGroup task_{loop_};
};

}  // namespace shoal::plugins
