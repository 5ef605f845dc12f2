#pragma once
// DeviceWatch follows the devices of one device plugin on a thread of its own, until the plugin
// ends the stream or the object is destroyed. Thread safe.

#include <atomic>
#include <mutex>
#include <thread>

#include "node/agent/drivers/rules/devices.hpp"

namespace shoal::plugins {

class DeviceWatch {
 public:
  struct State {
    bool pre_start = false, has_preference = false;  // the options of the plugin
    std::optional<DeviceHealth> devices;             // not set before the first list
    std::optional<std::string> ended;                // the reason
  };

  // `wake` is called on the thread after each change of the state.
  DeviceWatch(std::string socket, std::function<void()> wake);
  ~DeviceWatch();

  const std::string& socket() const { return socket_; }
  State state() const;

 private:
  Status follow();
  void change(const std::function<void(State&)>& edit);

  const std::string socket_;
  const std::function<void()> wake_;
  mutable std::mutex mutex_;
  State state_;
  std::atomic<bool> cancelled_ = false;
  std::thread thread_;
};

}  // namespace shoal::plugins
