#include "node/runtime/process/process_runtime.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <set>

#include "actors/runtime/tasks/task_limiter.hpp"
#include "node/runtime/logs/pod_logs.hpp"
#include "node/runtime/process/shims.hpp"
#include "node/runtime/runtime.hpp"
#include "node/runtime/shim/host/cgroup.hpp"

namespace shoal::runtime {
namespace {

constexpr const char* runtime_name = "process";

ContainerStats stats_of(const shim::CgroupLayout& layout, const std::string& cgroup) {
  const std::string leaf = cgroup.substr(cgroup.rfind('/') + 1);
  const shim::CgroupUsage usage = shim::cgroup_usage(layout, cgroup);
  return {leaf.substr(0, leaf.rfind('.')), usage.cpu_ns, usage.working_set_bytes, usage.pids};
}

Result<std::vector<ContainerStats>> read_stats(const shim::CgroupLayout& layout,
                                               const std::string& folder, const Uid& uid) {
  SandboxSpec spec;
  if (!read_sandbox_spec(folder, uid, spec))
    return Status(Code::not_found, "pod " + uid + " has no sandbox on this node");
  std::vector<ContainerStats> all;
  if (spec.cgroup_parent.empty()) return all;
  std::string pod = shim::pod_cgroup(spec.cgroup_parent, uid);
  std::error_code error;
  std::set<std::string> cgroups;
  for (const auto& entry : std::filesystem::directory_iterator(layout.memory + pod, error))
    if (entry.is_directory(error)) cgroups.insert(entry.path().filename());
  for (const std::string& name : cgroups) all.push_back(stats_of(layout, pod + "/" + name));
  return all;
}

Status write_limits(const shim::CgroupLayout& layout, const Resources& limits,
                    const std::string& folder, const Uid& uid) {
  SandboxSpec spec;
  if (!read_sandbox_spec(folder, uid, spec) || spec.cgroup_parent.empty()) return {};
  std::string error;
  if (shim::make_cgroup(layout, shim::pod_cgroup(spec.cgroup_parent, uid), limits, error))
    return {};
  return Status(Code::internal, error);
}

class ProcessDriver final : public Driver {
 public:
  explicit ProcessDriver(ProcessOptions options) : options_(std::move(options)) {
    loop_->run_in_thread("shoal-shims");
  }
  ~ProcessDriver() override {
    loop_->call([this] {
      calls_.cancel();
      shims_.close();
    });
    loop_->stop();
  }

  std::shared_ptr<IoLoop> loop() const override { return loop_; }
  void reset() override { shims_.reconnect(); }

  Capabilities capabilities() const override {
    return {.name = runtime_name,
            .version = "1",
            .pod_network = geteuid() == 0,
            .features = Features{{{.recursive_read_only = true}}, true}};
  }

  void serve(const RuntimeMail& mail) override {
    std::visit([this](const auto& m) { on(m); }, mail);
  }

 private:
  void on(const ReadCapabilities& m) { m.reply.answer(capabilities()); }

  void on(const RunSandbox& m) {
    const Status checked = check_process_sandbox(*m.spec);
    if (!checked.ok()) return m.reply.answer(checked);
    answer_with(calls_, changes_.run(m.spec->uid, shims_.run_sandbox(m.spec)), m.reply);
  }

  void on(const LimitSandbox& m) {
    auto write = shims_.in_folder(m.uid, std::bind_front(write_limits, layout_, m.limits));
    answer_with(calls_, changes_.run(m.uid, std::move(write)), m.reply);
  }

  void on(const RemoveSandbox& m) {
    answer_with(calls_, changes_.run(m.uid, shims_.remove_sandbox(m.uid)), m.reply);
  }

  void on(const ListSandboxes& m) { answer_with(calls_, shims_.list(), m.reply); }
  void on(const EnsureImage& m) { m.reply.answer(Image()); }
  void on(const ListImages& m) { answer_without_images(m, runtime_name); }
  void on(const RemoveUnusedImages& m) { answer_without_images(m, runtime_name); }
  void on(const ResizeContainer& m) { answer_without_images(m, runtime_name); }
  void on(const PrepareStream& m) { answer_without_images(m, runtime_name); }

  void on(const StartContainer& m) {
    const Status checked = check_process_container(*m.spec);
    if (!checked.ok()) return m.reply.answer(checked);
    answer_with(calls_, start_container(m.pod_uid, m.spec), m.reply);
  }

  void on(const StopContainer& m) {
    const shim::Stop stop{m.key.name, m.key.attempt, m.grace};
    answer_with(calls_, order(m.key.pod_uid, stop), m.reply);
  }

  void on(const RemoveContainer& m) {
    answer_with(calls_, order(m.key.pod_uid, shim::Remove{m.key.name, m.key.attempt}), m.reply);
  }

  void on(const AwaitExits& m) {
    loop_->post([this, m] { exits_.await(m); });
  }

  void on(const RunCommand& m) {
    const shim::Execute execute{m.key.name, m.key.attempt, m.command, m.timeout};
    calls_.start(shims_.ask(m.key.pod_uid, execute, m.timeout), [reply = m.reply](auto answer) {
      reply.answer(content_of<ExecResult>(std::move(answer)));
    });
  }

  void on(const ReadLogChunk& m) {
    const auto read = std::bind_front(read_log_chunk, m.path, m.offset, m.file);
    answer_with(calls_, in_pool(loop_, *options_.pool, {"container-logs"}, read), m.reply);
  }

  void on(const ReadStats& m) {
    const auto read = std::bind_front(read_stats, layout_, shims_.folder(m.uid), m.uid);
    answer_with(calls_, in_pool(loop_, *options_.pool, {"container-stats"}, read), m.reply);
  }

  // It waits for the limits of the pod, but a start that hangs does not delay the pod's removal.
  Task<Result<std::string>> start_container(Uid uid, std::shared_ptr<const ContainerSpec> spec) {
    auto earlier_changes = changes_.run(uid, no_change());
    SHOAL_CO_TRY(co_await earlier_changes);
    auto starting = shims_.start_container(uid, spec);
    co_return co_await starting;
  }
  static Task<Status> no_change() { co_return Status(); }

  Task<Status> order(Uid uid, shim::Call call) {
    auto asking = shims_.ask(uid, std::move(call));
    const Shims::Answer answer = co_await asking;
    co_return answer.status();
  }

  const ProcessOptions options_;
  const shim::CgroupLayout layout_ = shim::host_cgroups();
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  ExitQueue exits_;
  Shims shims_{loop_, options_, exits_};
  // One change at a time for each pod. Pods do not wait for each other, because a shim may hang.
  // It only orders the changes of each pod. A pod whose shim hangs holds one place.
  TaskLimiter changes_{loop_, tasks_waiting_max};
  TaskGroup calls_{loop_};
};

}  // namespace

std::string beside_own_executable(const std::string& program) {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / program;
}

Result<std::shared_ptr<Driver>> open_process_driver(ProcessOptions options) {
  if (options.shim_path.empty()) options.shim_path = beside_own_executable("shoal-shim");
  if (options.pods_dir.empty() || options.pods_dir[0] != '/')
    return Status(Code::invalid, "the folder for pods must be an absolute path");
  if (!shim::make_folders(options.pods_dir, 0700))
    return Status(Code::internal, shim::with_errno("cannot make " + options.pods_dir));
  if (access(options.shim_path.c_str(), X_OK) != 0)
    return Status(Code::internal, shim::with_errno("cannot run " + options.shim_path));
  return std::shared_ptr<Driver>(std::make_shared<ProcessDriver>(std::move(options)));
}

}  // namespace shoal::runtime
