#include "node/runtime/process/process_runtime.hpp"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "node/runtime/host/cgroup.hpp"
#include "node/runtime/logs/read_log.hpp"
#include "node/runtime/process/process_driver.hpp"
#include "node/runtime/process/records.hpp"
#include "node/runtime/protections.hpp"

namespace shoal::runtime {
namespace {

Status busy() {
  return Status(Code::unavailable, "the runtime has too much to do, or is closing");
}

class ProcessRuntime final : public Runtime {
 public:
  ProcessRuntime(ProcessOptions options, std::string isolation, EventSink events)
      : isolation_(isolation),
        pool_(*options.pool),
        driver_(std::move(options), std::move(isolation), std::move(events)) {}

  std::shared_ptr<IoLoop> loop() const override { return driver_.loop(); }
  void reset() override { driver_.reconnect(); }

  Capabilities capabilities() const override {
    bool root = isolation_ == "root";
    bool cgroups = root && shim::host_cgroups().version != shim::CgroupVersion::none;
    return {.name = "process",
            .version = "1",
            .pod_network = root,
            .mounts = isolation_ != "plain",
            .resource_limits = cgroups,
            .features = Features{{{.recursive_read_only = isolation_ != "plain"}}, true}};
  }

  void run_sandbox(SandboxSpec spec, Answer<std::string> answer) override {
    if (Status checked = check_sandbox(spec); !checked.ok()) return answer(checked);
    if (Status checked = check(spec.requirements); !checked.ok()) return answer(checked);
    post([=, this] { driver_.run_sandbox(spec, answer); }, answer);
  }

  void limit_sandbox(const Uid& uid, Resources limits, Done done) override {
    post([=, this] { done(write_limits(uid, limits)); }, done);
  }

  void remove_sandbox(const Uid& uid, Done done) override {
    post([=, this] { driver_.remove_sandbox(uid, done); }, done);
  }

  void start_container(const Uid& uid, ContainerSpec spec, Answer<std::string> answer) override {
    if (Status checked = check_container(spec); !checked.ok()) return answer(checked);
    if (Status checked = check(spec.requirements); !checked.ok()) return answer(checked);
    if (spec.command.empty() && spec.args.empty())
      return answer({Code::invalid,
                     "containers.command: Required value: this runtime runs programs of the node"});
    auto reply = [answer](const Result<std::string>& result) {
      answer(result.ok() ? std::string() : result);
    };
    post([=, this] { driver_.start_container(uid, spec, reply); }, answer);
  }

  void stop_container(const ContainerKey& key, Duration grace, Done done) override {
    send(key.pod_uid, shim::Verb::stop, shim::encode(ref(key, grace.count())), done);
  }

  void remove_container(const ContainerKey& key, Done done) override {
    send(key.pod_uid, shim::Verb::remove, shim::encode(ref(key, 0)), done);
  }

  void list(Answer<std::vector<SandboxStatus>> answer) override {
    post([=, this] { driver_.list(answer); }, answer);
  }

  void exec_sync(const ContainerKey& key, std::vector<std::string> command, Duration timeout,
                 Answer<ExecResult> answer) override {
    shim::ExecRequest request{key.name, key.attempt, std::move(command), timeout.count()};
    auto reply = [answer](Result<std::string> result) {
      ExecResult exec;
      if (!result.ok()) return answer(result.status());
      if (!shim::decode(*result, exec))
        return answer(Status(Code::internal, "the pod's shim answered something unreadable"));
      answer(std::move(exec));
    };
    Duration bound = timeout + driver_.request_timeout();
    std::string payload = shim::encode(request);
    post([=, this] { driver_.ask(key.pod_uid, shim::Verb::exec, payload, bound, reply); }, answer);
  }

  void read_log(const ContainerKey&, const std::string& log_path, uint64_t offset,
                Answer<LogChunk> answer) override {
    read(
        "container-logs", [=] { return read_log_chunk(log_path, offset); }, answer);
  }

  void stats(const Uid& uid, Answer<std::vector<ContainerStats>> answer) override {
    read("container-stats", std::bind_front(read_stats, uid, driver_.folder(uid)), answer);
  }

 private:
  Status check(const std::vector<Requirement>& requirements) const {
    using enum Protection;
    Protections offered{default_seccomp, strict_groups};  // no image defines groups
    if (isolation_ != "plain") offered.insert({read_only_root, recursive_read_only});
    if (isolation_ == "root") offered.insert(sysctls);
    return check_requirements(requirements, offered, "the process runtime");
  }

  static shim::ContainerRef ref(const ContainerKey& key, int64_t argument) {
    return {key.name, key.attempt, argument};
  }

  template <class Refused>
  void post(std::function<void()> job, const Refused& refused) {
    if (!driver_.post(std::move(job))) refused(busy());
  }

  // Runs `work` in the pool, and answers on the loop.
  template <class Work, class T>
  void read(const char* kind, Work work, Answer<T> answer) {
    const auto job = [work, answer, loop = driver_.loop()] {
      loop->post([answer, result = work()] { answer(result); });
    };
    if (!pool_.post({kind}, job).ok()) answer(busy());
  }

  void send(const Uid& uid, shim::Verb verb, std::string payload, Done done) {
    auto reply = [done](Result<std::string> result) { done(result.status()); };
    post([=, this] { driver_.ask(uid, verb, payload, driver_.request_timeout(), reply); }, done);
  }

  static Result<std::vector<ContainerStats>> read_stats(const Uid& uid, const std::string& folder) {
    SandboxSpec spec;
    if (!read_sandbox_spec(folder, spec))
      return Status(Code::not_found, "pod " + uid + " has no sandbox on this node");
    std::vector<ContainerStats> all;
    if (spec.cgroup_parent.empty()) return all;
    shim::CgroupLayout layout = shim::host_cgroups();
    std::string pod = shim::pod_cgroup(spec.cgroup_parent, uid);
    std::error_code error;
    std::set<std::string> cgroups;
    for (const auto& entry : std::filesystem::directory_iterator(layout.memory + pod, error))
      if (entry.is_directory(error)) cgroups.insert(entry.path().filename());
    for (const std::string& name : cgroups) all.push_back(stats_of(layout, pod + "/" + name));
    return all;
  }

  static ContainerStats stats_of(const shim::CgroupLayout& layout, const std::string& cgroup) {
    const std::string leaf = cgroup.substr(cgroup.rfind('/') + 1);
    const shim::CgroupUsage usage = shim::cgroup_usage(layout, cgroup);
    return {leaf.substr(0, leaf.rfind('.')), usage.cpu_ns, usage.working_set_bytes, usage.pids};
  }

  Status write_limits(const Uid& uid, const Resources& limits) const {
    SandboxSpec spec;
    if (!read_sandbox_spec(driver_.folder(uid), spec) || spec.cgroup_parent.empty()) return {};
    const std::string cgroup = shim::pod_cgroup(spec.cgroup_parent, uid);
    std::string error;
    return shim::make_cgroup(layout_, cgroup, limits, error) ? Status()
                                                             : Status(Code::internal, error);
  }

  const shim::CgroupLayout layout_ = shim::host_cgroups();
  const std::string isolation_;
  BlockingPool& pool_;
  ProcessDriver driver_;
};

// Runs the shim to find this out, so that the check uses the same code as a real start.
Result<std::string> probe(const std::string& shim_path) {
  FILE* reported = popen(("'" + shim_path + "' --probe").c_str(), "re");
  if (reported == nullptr)
    return Status(Code::internal, shim::with_errno("cannot run " + shim_path));
  char word[16] = {};
  bool read = fscanf(reported, "%15s", word) == 1;
  pclose(reported);
  if (!read) return Status(Code::internal, "cannot run " + shim_path);
  return std::string(word);
}

}  // namespace

std::string beside_own_executable(const std::string& program) {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / program;
}

Result<std::unique_ptr<Runtime>> open_process_runtime(ProcessOptions options, EventSink events) {
  if (options.shim_path.empty()) options.shim_path = beside_own_executable("shoal-shim");
  if (options.pods_dir.empty() || options.pods_dir[0] != '/')
    return Status(Code::invalid, "the folder for pods must be an absolute path");
  if (!shim::make_folders(options.pods_dir, 0700))
    return Status(Code::internal, shim::with_errno("cannot make " + options.pods_dir));
  SHOAL_ASSIGN(std::string isolation, probe(options.shim_path));
  return std::unique_ptr<Runtime>(std::make_unique<ProcessRuntime>(
      std::move(options), std::move(isolation), std::move(events)));
}

}  // namespace shoal::runtime
