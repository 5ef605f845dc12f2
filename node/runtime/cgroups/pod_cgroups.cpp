#include "node/runtime/cgroups/pod_cgroups.hpp"

#include <systemd/sd-bus.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/result.hpp"

namespace shoal::runtime {
namespace {

// A slice of systemd, with a connection of its own to the system bus.
class Slice {
 public:
  explicit Slice(const std::string& folder)
      : name_(folder.substr(folder.rfind('/') + 1)), opened_(sd_bus_open_system(&bus_)) {
    constexpr uint64_t timeout_us = 10'000'000;
    if (opened_ >= 0) sd_bus_set_method_call_timeout(bus_, timeout_us);
  }
  Slice(const Slice&) = delete;
  ~Slice() { sd_bus_close_unref(bus_); }

  // systemd forgets a transient unit and its properties when it stops.
  Status start() {
    return call("StartTransientUnit", "org.freedesktop.systemd1.UnitExists", "ssa(sv)a(sa(sv))",
                "replace", 1, "Description", "s", name_.c_str(), 0);
  }
  Status stop() { return call("StopUnit", "org.freedesktop.systemd1.NoSuchUnit", "ss", "replace"); }
  Status set(const char* property, int64_t value) {
    constexpr int until_reboot = 1;
    if (value <= 0) return {};
    return call("SetUnitProperties", "", "sba(sv)", until_reboot, 1, property, "t", value);
  }

 private:
  template <class... Arguments>
  Status call(const char* method, const char* harmless_error, const char* types,
              Arguments... arguments) {
    if (opened_ < 0)
      return {Code::internal, std::string("--cgroup-driver systemd needs systemd and D-Bus: ") +
                                  std::strerror(-opened_)};
    sd_bus_error error = {};
    Status status;
    if (sd_bus_call_method(bus_, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                           "org.freedesktop.systemd1.Manager", method, &error, nullptr, types,
                           name_.c_str(), arguments...) < 0 &&
        !sd_bus_error_has_name(&error, harmless_error))
      status = {Code::internal,
                "systemd cannot change " + name_ + ": " + (error.message ? error.message : method)};
    sd_bus_error_free(&error);
    return status;
  }

  const std::string name_;
  sd_bus* bus_ = nullptr;
  const int opened_;  // negative: an error number
};

// systemd stores quotas in whole percent of a core, and the kernel stores memory in whole pages.
Resources as_stored(Resources limits) {
  const int64_t percent_us = limits.cpu_period_us / 100, page = getpagesize();
  limits.cpu_quota_us = (limits.cpu_quota_us + percent_us - 1) / percent_us * percent_us;
  if (int64_t& bytes = limits.memory_limit_bytes; bytes > page) bytes -= bytes % page;
  return limits;
}

Status ensure_slice(const shim::CgroupLayout& layout, const std::string& folder,
                    const Resources& limits) {
  const auto writes = limit_writes(layout, folder, limits);
  const auto holds = [](const auto& each) {
    return shim::read_file(each.file) == each.value + "\n";
  };
  if (!writes.empty() && std::ranges::all_of(writes, holds)) return {};
  const bool v2 = layout.version == shim::CgroupVersion::v2;
  Slice slice(folder);
  SHOAL_TRY(slice.start());
  if (limits.cpu_shares > 0)
    SHOAL_TRY(v2 ? slice.set("CPUWeight", shim::weight_of(limits.cpu_shares))
                 : slice.set("CPUShares", limits.cpu_shares));
  SHOAL_TRY(
      slice.set("CPUQuotaPerSecUSec", limits.cpu_quota_us * 1'000'000 / limits.cpu_period_us));
  SHOAL_TRY(slice.set(v2 ? "MemoryMax" : "MemoryLimit", limits.memory_limit_bytes));
  return slice.set("TasksMax", limits.pids_limit);
}

bool is_slice(const std::string& folder) {
  return folder.ends_with(".slice");
}

}  // namespace

Status ensure_cgroup(const shim::CgroupLayout& layout, const std::string& folder,
                     const Resources& limits) {
  if (is_slice(folder)) return ensure_slice(layout, folder, as_stored(limits));
  std::string error;
  if (folder.empty() || make_cgroup(layout, folder, limits, error)) return {};
  return {Code::internal, error};
}

Status remove_pod_cgroup(const shim::CgroupLayout& layout, const std::string& folder) {
  if (folder.empty()) return {};
  if (is_slice(folder) && access((layout.pids + folder).c_str(), F_OK) == 0 && sd_booted() > 0)
    SHOAL_TRY(Slice(folder).stop());
  remove_dying_cgroup(layout, folder);
  if (layout.version == shim::CgroupVersion::v2) return {};
  // runc creates the pod's cgroup in every hierarchy, but removes only those of the containers.
  std::error_code error;
  for (const auto& hierarchy : std::filesystem::directory_iterator("/sys/fs/cgroup", error))
    shim::remove_cgroup({.version = shim::CgroupVersion::v1, .cpu = hierarchy.path()}, folder);
  return {};
}

}  // namespace shoal::runtime
