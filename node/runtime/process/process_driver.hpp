#pragma once
// ProcessDriver starts shims, keeps the connections to them, and carries out the calls to the
// process runtime. It is used only on its loop; only post() and the const functions are thread
// safe.

#include <atomic>

#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/process/shim_link.hpp"

namespace shoal::runtime {

class ProcessDriver {
 public:
  ProcessDriver(ProcessOptions options, std::string isolation, EventSink events);
  ~ProcessDriver();
  ProcessDriver(const ProcessDriver&) = delete;

  // Returns false if process_queue_max jobs are already waiting.
  bool post(std::function<void()> job);
  const std::shared_ptr<IoLoop>& loop() const { return loop_; }

  using Reply = ShimLink::Reply;
  // Replaces the connections, and reports the exits that have happened meanwhile.
  void reconnect();
  void run_sandbox(const SandboxSpec& spec, Reply reply);
  void remove_sandbox(const Uid& uid, Done done);
  void start_container(const Uid& uid, const ContainerSpec& spec, Reply reply);
  void ask(const Uid& uid, shim::Verb verb, const std::string& payload, Duration timeout,
           Reply reply);
  void list(Answer<std::vector<SandboxStatus>> answer);
  std::string folder(const Uid& uid) const { return options_.pods_dir + "/" + uid + "/shim"; }
  Duration request_timeout() const { return options_.request_timeout; }

 private:
  struct Pod {
    ShimLink link;
    shim::Fd starter;  // pidfd of the program that starts the shim; the shim itself keeps running
    int starter_pid = 0;
    Wait wait;  // for the link or the starter
    std::vector<std::function<void()>> after_start;
    bool removing = false;
    // The shim is of an older version and cannot start a container of this pod.
    bool outdated = false;
  };

  void start_as(const Uid& uid, std::vector<std::string> forms, Reply reply);
  void adopt();
  void await(const Uid& uid);
  void serve(const Uid& uid, bool ready);
  bool start_shim(const Uid& uid, Pod& pod, std::string& error);
  void shim_started(const Uid& uid, Pod& pod);
  void link_lost(const Uid& uid, Pod& pod);
  void clean_up(const Uid& uid);
  void exited(const Uid& uid, const ContainerStatus& status);

  const ProcessOptions options_;
  const std::string isolation_;
  const EventSink events_;
  const std::shared_ptr<IoLoop> loop_ = std::make_shared<IoLoop>();
  std::map<Uid, Pod> pods_;
  uint64_t reconnects_ = 0;
  std::atomic<size_t> jobs_waiting_ = 0;
  std::atomic<bool> ending_ = false;
};

}  // namespace shoal::runtime
