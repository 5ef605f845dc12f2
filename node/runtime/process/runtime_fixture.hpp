#pragma once
// A fixture for tests with real shims. Each test gets a runtime with its own folder and cgroup, and
// functions that wait for the answers of the runtime. Everything is removed at the end.

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <future>

#include "actors/runtime/services/blocking_pool.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::runtime {

class RealShims : public testing::Test {
 protected:
  void SetUp() override {
    static int count = 0;
    name_ = "shoal-test-" + std::to_string(getpid()) + "-" + std::to_string(++count);
    dir_ = "/tmp/" + name_;
    std::filesystem::create_directories(dir_ + "/volume");
    pool_ = make_blocking_pool(16);  // shims inherit the namespaces and settings of this thread
    open();
  }
  void TearDown() override {
    for (const SandboxStatus& pod : list()) EXPECT_TRUE(remove(pod.uid).ok());
    runtime_.reset();
    shim::remove_cgroup(shim::host_cgroups(), "/" + name_);
    std::filesystem::remove_all(dir_);
    for (const std::string& root : shim::host_cgroups().roots())
      EXPECT_FALSE(std::filesystem::exists(root + "/" + name_)) << "a cgroup is left behind";
  }
  void open() {
    ProcessOptions options{.pool = pool_.get(),
                           .shim_path = SHOAL_SHIM,
                           .pods_dir = dir_ + "/pods",
                           .hidden_paths = {"/var/lib"}};
    auto opened = open_process_driver(options);
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    runtime_ = std::move(*opened);
    await_exits(*runtime_);
  }
  void await_exits(Driver& driver) {
    using Exits = std::vector<ContainerExited>;
    driver.serve(AwaitExits{Reply<Exits>([this, &driver](const Result<Exits>& more) {
      if (!more.ok()) return;
      await_exits(driver);
      Lock lock(mutex_);
      exits_.insert(exits_.end(), more->begin(), more->end());
      changed_.notify_all();
    })});
  }
  bool is_root() const { return runtime_->capabilities().pod_network; }
  pid_t shim_of(const Uid& uid) const {
    return atoi(shim::read_file(dir_ + "/pods/" + uid + "/shim/shim").c_str());
  }
  // `pid` is a number as a shell prints it. A zombie does not run.
  static bool runs(const std::string& pid) {
    const auto status = shim::read_file("/proc/" + std::to_string(std::stoi(pid)) + "/status");
    return !status.empty() && status.find("State:\tZ") == status.npos &&
           status.find("State:\tX") == status.npos;
  }

  // Sends a message to the runtime and waits for its answer.
  template <class Message>
  auto call(Message message) {
    auto future = expect(message.reply);
    runtime_->serve(std::move(message));
    return future.get();
  }
  template <class T>
  static std::future<Result<T>> expect(Reply<T>& reply) {
    const auto promise = std::make_shared<std::promise<Result<T>>>();
    reply = Reply<T>([promise](Result<T> value) { promise->set_value(std::move(value)); });
    return promise->get_future();
  }
  SandboxSpec sandbox(const Uid& uid) const {
    SandboxSpec spec;
    spec.uid = uid;
    spec.pod_namespace = "default";
    spec.name = "pod-" + uid;
    spec.cgroup_parent = "/" + name_;
    return spec;
  }
  ContainerSpec shell(const std::string& script, const std::string& name = "app") const {
    ContainerSpec spec;
    spec.name = name;
    spec.command = {"sh", "-c", script};
    spec.log_path = dir_ + "/logs/" + name + ".log";
    return spec;
  }
  Result<std::string> run(const SandboxSpec& spec) {
    SHOAL_ASSIGN(const NewSandbox made, call(RunSandbox{std::make_shared<SandboxSpec>(spec)}));
    return made.ip;
  }
  Status start(const Uid& uid, const ContainerSpec& spec) {
    return call(StartContainer{uid, std::make_shared<ContainerSpec>(spec)}).status();
  }
  Status stop(const ContainerKey& key, Duration grace) {
    return call(StopContainer{key, grace}).status();
  }
  Status remove(const Uid& uid) { return call(RemoveSandbox{uid}).status(); }
  Result<ExecResult> exec(const ContainerKey& key, std::vector<std::string> command,
                          Duration timeout = 10s) {
    return call(RunCommand{key, std::move(command), timeout});
  }
  std::vector<SandboxStatus> list() {
    auto all = call(ListSandboxes{});
    return all.ok() ? *all : std::vector<SandboxStatus>();
  }
  std::string log(const std::string& name = "app") const {
    return shim::read_file(dir_ + "/logs/" + name + ".log", 64 << 20);
  }
  // The output of the container without timestamps and stream names.
  std::string reported(const std::string& name = "app") const {
    std::string text, lines = log(name);
    for (size_t at = 0; at < lines.size(); at = lines.find('\n', at) + 1)
      text += lines.substr(at + 40, lines.find('\n', at) - at - 39);
    return text;
  }
  Exit exit_of(const std::string& name = "app", uint32_t attempt = 0, Duration within = 20s) {
    Lock lock(mutex_);
    Exit exit;
    exit.code = -1;
    changed_.wait_for(lock, within, [&]() REQUIRES(mutex_) {
      for (const ContainerExited& each : exits_)
        if (each.key.name == name && each.key.attempt == attempt) {
          exit = each.exit;
          return true;
        }
      return false;
    });
    return exit;
  }

  std::string name_, dir_;
  Mutex mutex_;
  ConditionVariable changed_;
  std::vector<ContainerExited> exits_ GUARDED_BY(mutex_);
  std::unique_ptr<BlockingPool> pool_;
  std::shared_ptr<Driver> runtime_;
};

}  // namespace shoal::runtime
