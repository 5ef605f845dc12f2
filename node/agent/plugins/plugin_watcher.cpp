#include "node/agent/plugins/plugin_watcher.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "node/agent/plugins/rules/use_tracker.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration registration_timeout = std::chrono::seconds(10);
constexpr Duration node_info_timeout = std::chrono::minutes(1);  // drivers may ask their cloud
constexpr const char* get_info = "/pluginregistration.Registration/GetInfo";
constexpr const char* notify = "/pluginregistration.Registration/NotifyRegistrationStatus";

Task<Result<Plugin>> examine(const Jobs& jobs, Result<Plugin> described,
                             PluginWatcher::Accept accept) {
  SHOAL_CO_ASSIGN(Plugin plugin, described);
  if (plugin.driver.type == DriverType::csi) {
    SHOAL_CO_ASSIGN(const auto node,
                    co_await jobs.call_for<csi::NodeDescription>(
                        plugin.endpoint, plugin.service + "NodeGetInfo", "", node_info_timeout));
    SHOAL_CO_ASSIGN(
        const auto capabilities,
        co_await jobs.call_for<csi::NodeCapabilities>(
            plugin.endpoint, plugin.service + "NodeGetCapabilities", "", node_info_timeout));
    read_csi_node(node, capabilities, plugin);
  }
  if (plugin.driver.type != DriverType::dra) SHOAL_CO_TRY(accept(plugin));
  co_return std::move(plugin);
}

Task<Result<Plugin>> register_at(const Jobs& jobs, std::string socket,
                                 PluginWatcher::Accept accept) {
  SHOAL_CO_ASSIGN(const auto info, co_await jobs.call_for<registration::PluginDescription>(
                                       socket, get_info, "", registration_timeout));
  const auto plugin = co_await examine(jobs, read_plugin(info, socket), accept);
  const registration::Outcome outcome{plugin.ok(), plugin.status().message()};
  const auto notified =
      co_await jobs.call(socket, notify, protobuf::print(outcome), registration_timeout);
  if (plugin.ok()) SHOAL_CO_TRY(notified);
  co_return plugin;
}

}  // namespace

std::set<PluginWatcher::Identity> PluginWatcher::find_sockets() const {
  std::set<Identity> found;
  std::error_code error;
  std::filesystem::recursive_directory_iterator at(folder_, error), end;
  for (; at != end; at.increment(error)) {
    struct stat facts{};
    if (at->path().filename().string().starts_with('.')) continue;
    if (stat(at->path().c_str(), &facts) != 0 || !S_ISSOCK(facts.st_mode)) continue;
    found.insert(
        {facts.st_ctim.tv_sec * 1'000'000'000 + facts.st_ctim.tv_nsec, facts.st_ino, at->path()});
  }
  return found;
}

void PluginWatcher::scan(Jobs& jobs, const Accept& accept, MonoTime now) {
  const auto found = find_sockets();
  for (const auto& [identity, socket] : sockets_) {
    if (found.contains(identity) || !socket.registered()) continue;
    log_info("driver_gone", {{"socket", identity.path}});
    changed_((*socket.result)->driver);
  }
  std::erase_if(sockets_, [&](const auto& each) { return !found.contains(each.first); });
  for (const Identity& identity : found) {
    Socket& socket = sockets_[identity];
    if (socket.registered() || socket.busy || now < socket.retry_at) continue;
    // Only pods that may mount the folder of plugins can fill these places, until calls time out.
    if (inflight_ == registrations_inflight_max) continue;
    socket.backoff = next_backoff(retry_min, retry_max, socket.backoff);
    socket.retry_at = now + socket.backoff;
    socket.busy = true;
    ++inflight_;
    jobs.start(register_at(jobs, identity.path, accept),
               [this, identity](const Result<Plugin>& result) { finish(identity, result); });
  }
}

void PluginWatcher::finish(const Identity& identity, const Result<Plugin>& result) {
  --inflight_;
  const auto found = sockets_.find(identity);
  if (found == sockets_.end()) return;
  found->second.busy = false;
  const auto before = std::exchange(found->second.result, result);
  const std::string error = result.status().message();
  if (result.ok()) {
    log_info("driver_registered", {{"driver", result->driver.name}, {"socket", identity.path}});
    changed_(result->driver);
  } else if (!before || before->status().message() != error) {
    log_error("driver_refused", {{"socket", identity.path}, {"error", error}});
  }
}

Plugins PluginWatcher::plugins() const {
  Plugins all;
  for (const auto& [identity, socket] : sockets_)
    if (socket.registered()) all[(*socket.result)->driver] = **socket.result;
  return all;
}

bool PluginWatcher::has_asked_all() const {
  return std::ranges::all_of(sockets_, [](auto& each) { return each.second.result.has_value(); });
}

}  // namespace shoal::plugins
