#pragma once
// Container is one container of a pod, as its shim manages it: it starts and stops the container,
// copies its output to the log, and records how it ended. Called by the shim's loop; never blocks
// on the container.

#include <optional>
#include <string>

#include "node/runtime/log_format.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/init.hpp"
#include "node/runtime/state.hpp"

namespace shoal::shim {

// The resources that all containers of a pod share.
struct PodContext {
  std::string folder;  // the shim's folder
  CgroupLayout layout;
  std::vector<std::string> hidden;  // see RootFsSpec
  runtime::SandboxSpec sandbox;
  Sandbox network;
};

class Container {
 public:
  Container(PodContext& pod, runtime::ContainerSpec spec);

  // Returns false and sets `error` if no process could be created. Otherwise, call started() for
  // the result.
  bool start(std::string& error);
  // Returns the result of the start: nothing while it is pending, "" if the container has started,
  // or an error message.
  std::optional<std::string> started();
  void stop(int64_t grace_ns, int64_t now_ns);
  bool signal(int number);
  void kill_now();
  // The time (CLOCK_BOOTTIME) at which SIGKILL will be sent; 0: none is planned.
  int64_t kill_at() const { return kill_at_; }
  // Copies new output of the container to its log.
  void read_output();
  // Call this after the container's init process was reaped. The container is then dying.
  void init_ended(int wait_status);
  // Call this when no process of a dying container is left. Reads the remaining output, determines
  // how the container ended, and writes its record.
  void ended();
  void forget();  // deletes the container's records

  const runtime::ContainerSpec& spec() const { return spec_; }
  const runtime::ContainerStatus& status() const { return status_; }
  pid_t init() const { return init_; }
  bool starting() const { return bool(error_); }
  bool dying() const { return init_status_.has_value(); }
  std::string cgroup() const;
  int out() const { return out_.get(); }
  int err() const { return err_.get(); }
  int error() const { return error_.get(); }

 private:
  bool open_log(std::string& error);
  RootFsSpec prepare_root_fs() const;
  void pump(Fd& fd, runtime::LogSplitter& splitter);
  void write_log(std::string_view text);
  void write_record(const char* suffix, bool synced);

  PodContext& pod_;
  const runtime::ContainerSpec spec_;
  runtime::ContainerStatus status_;
  pid_t init_ = 0;                  // 0 before the start, and after the process was reaped
  std::optional<int> init_status_;  // its wait status; only set while the container is dying
  Fd out_, err_, error_, exit_, log_;
  runtime::LogSplitter out_lines_{runtime::LogStream::out}, err_lines_{runtime::LogStream::err};
  std::string start_error_;
  uint64_t log_bytes_ = 0;  // size of the current log file
  int64_t kill_at_ = 0;
  bool asked_ = false;  // the stop signal was sent
};

WallTime wall_now();
int64_t boot_now_ns();

}  // namespace shoal::shim
