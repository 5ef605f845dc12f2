#pragma once
// PluginWatcher finds the registration sockets of drivers in a folder, and registers the drivers. A
// driver stays registered until its socket is removed or replaced. Used by the owner of `jobs`.

#include "node/agent/plugins/jobs.hpp"
#include "node/agent/plugins/rules/plugin.hpp"

namespace shoal::plugins {

inline constexpr size_t registrations_inflight_max = 16;

class PluginWatcher {
 public:
  // Decides whether the node accepts a driver. Runs on the loop of the jobs.
  using Accept = std::function<Status(const Plugin&)>;

  // `changed` is called when a driver has registered or is gone.
  PluginWatcher(std::string folder, std::function<void(const DriverName&)> changed)
      : folder_(std::move(folder)), changed_(std::move(changed)) {}

  void scan(Jobs& jobs, const Accept& accept, MonoTime now);
  // If a driver has several sockets, as during its rolling update, the newest one is used.
  Plugins plugins() const;
  bool has_asked_all() const;  // each socket has answered or failed at least once

 private:
  struct Identity {
    int64_t created_ns;
    uint64_t inode;
    std::string path;
    auto operator<=>(const Identity&) const = default;
  };
  struct Socket {
    std::optional<Result<Plugin>> result;
    bool busy = false;
    MonoTime retry_at{};
    Duration backoff{};
    bool registered() const { return result && result->ok(); }
  };
  std::set<Identity> find_sockets() const;
  void finish(const Identity& identity, const Result<Plugin>& result);

  const std::string folder_;
  const std::function<void(const DriverName&)> changed_;
  std::map<Identity, Socket> sockets_;
  size_t inflight_ = 0;
};

}  // namespace shoal::plugins
