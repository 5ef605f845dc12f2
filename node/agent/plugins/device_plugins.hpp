#pragma once
// DevicePlugins accepts the registrations of device plugins, watches their devices, and allocates
// them to containers. An allocation is on the disk before its container starts. Used by the owner
// of `jobs`, which must call update() after `wake`, and every few seconds.

#include "node/agent/plugins/device_watch.hpp"
#include "node/agent/plugins/operations.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::http {
class GrpcServer;
}

namespace shoal::plugins {

// After a restart of shoald, devices stay allocatable this long without their plugin.
inline constexpr Duration plugin_return_wait = std::chrono::seconds(30);
// The devices of a plugin that is gone are unhealthy. After this time, they are removed from the
// node's capacity.
inline constexpr Duration lost_devices_life = std::chrono::minutes(5);

class DevicePlugins {
 public:
  DevicePlugins(std::shared_ptr<IoLoop> loop, Folders folders, std::function<void()> wake);
  ~DevicePlugins();

  // Reads the checkpoint, and makes running plugins register again. Call it once, before any other
  // function.
  void start(MonoTime now);
  // Registers a plugin. Thread safe.
  Status add(const std::string& resource, const std::string& socket);
  Status update(MonoTime now);
  const DeviceCheckpoint& checkpoint() const { return saved_; }
  std::set<Uid> pods() const;  // the pods that need release()

  // Adds the devices of the pod to `prepared`. Returns `timeout` while that is in progress.
  Status prepare(Jobs& jobs, const core::Pod& pod, Prepared& prepared, MonoTime now);
  void before_start(Jobs& jobs, const StartRequest& request) const;
  void release(const Uid& pod);

 private:
  struct Link {
    std::unique_ptr<DeviceWatch> watch;  // null: the plugin is gone
    bool listed = false, has_preference = false;
    bool allocating = false;
    MonoTime healthy_until{};  // if the plugin is gone
  };
  struct Failure {
    Status status;
    MonoTime retry_at{};
    Duration backoff{};
  };

  Status accept(const std::string& request);
  void follow(const std::string& resource, Link& link, MonoTime now);
  void allocate(Jobs& jobs, const Uid& pod, const DeviceOrder& order, MonoTime now);

  const std::shared_ptr<IoLoop> loop_;
  const Folders folders_;
  const std::function<void()> wake_;
  DeviceCheckpoint checkpoint_, saved_;
  std::map<std::string, Link> links_;  // by resource
  std::map<Uid, Failure> failures_;    // has an entry for each pod whose allocation is unfinished
  // The following two have a lock, because the gRPC server calls add() on the loop.
  Mutex mutex_;
  std::map<std::string, std::string> registered_
      GUARDED_BY(mutex_);  // sockets by resource, until update()
  std::set<std::string> resources_ GUARDED_BY(mutex_);
  std::unique_ptr<http::GrpcServer> server_;  // the last member, because it uses others on the loop
};

}  // namespace shoal::plugins
