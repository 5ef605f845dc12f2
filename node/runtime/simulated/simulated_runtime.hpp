#pragma once
// SimulatedRuntime runs pods without processes, for thousands of nodes on one machine and for
// deterministic simulation. It uses the given Clock. All answers and events happen in advance(),
// ordered by their time and then by their request. The runtime calls `wake` to say when advance()
// should be called next; additional calls are harmless.
//
// Annotations of a pod define how its containers behave. Times are in milliseconds. Without
// annotations, containers start and run forever. Those of Jobs end at once; only the commands
// "sleep SECONDS" and "sh -c 'exit CODE'" do what they say.
//   shoal.dev/simulated-pull-error      the image is missing, and pulls fail with this message
//   shoal.dev/simulated-start-ms        how long a start takes
//   shoal.dev/simulated-start-error     every start fails with this message
//   shoal.dev/simulated-exit-after-ms   containers end this long after their start,
//   shoal.dev/simulated-exit-code       with this code (137 with simulated-oom "true")
//   shoal.dev/simulated-cpu-milli       the CPU that a running container uses, in millicores
//   shoal.dev/simulated-memory-mib      its memory, in MiB
//   shoal.dev/simulated-stop-ms         how long a container needs to end after SIGTERM (default 0)
//   shoal.dev/simulated-probe-code      exit code of every exec (default 0)
// Append ".<container>" to a key to set it for a single container.
//
// Thread safe. Callbacks run without the lock, and only one advance() runs at a time.

#include <map>
#include <mutex>

#include "node/runtime/runtime.hpp"
#include "node/runtime/simulated/simulated_command.hpp"

namespace shoal::runtime {

struct SimulatedOptions {
  Duration sandbox_latency = 5ms;
  Duration start_latency = 20ms;
};

class SimulatedRuntime final : public Runtime {
 public:
  // Requests a call of advance() at the time `at` or soon after. Called without the lock, from any
  // function.
  using Wake = std::function<void(MonoTime at)>;
  SimulatedRuntime(const Clock& clock, Wake wake, EventSink events, SimulatedOptions options = {});
  ~SimulatedRuntime() override;

  // Does everything that is due now.
  void advance();
  // Returns the time of the next answer or event, if there is one.
  std::optional<MonoTime> due() const;

  Capabilities capabilities() const override;
  void run_sandbox(SandboxSpec spec, Answer<std::string> answer) override;
  void remove_sandbox(const Uid& uid, Done done) override;
  void ensure_image(ImageRequest request, std::function<void()> pulling,
                    Answer<Image> answer) override;
  void start_container(const Uid& uid, ContainerSpec spec, Answer<std::string> answer) override;
  void stop_container(const ContainerKey& key, Duration grace, Done done) override;
  void remove_container(const ContainerKey& key, Done done) override;
  void list(Answer<std::vector<SandboxStatus>> answer) override;
  void exec_sync(const ContainerKey& key, std::vector<std::string> command, Duration timeout,
                 Answer<ExecResult> answer) override;
  void read_log(const ContainerKey& key, const std::string& log_path, uint64_t offset,
                Answer<LogChunk> answer) override;
  void stats(const Uid& uid, Answer<std::vector<ContainerStats>> answer) override;

 private:
  struct Container {
    ContainerStatus status;
    std::optional<SimulatedEnd> end;  // what the command says; nothing: it runs forever
    uint64_t ends = 0;                // identifies the planned exit; a new plan gets a new number
  };
  struct Pod {
    SandboxStatus status;
    Pairs script;         // the annotations for the simulation
    bool of_job = false;  // its containers end
    std::map<std::pair<std::string, uint32_t>, Container> containers;
  };
  // A job accesses the pods with the lock held. It returns a callback that is called without the
  // lock.
  using Callback = std::function<void()>;
  using Job = std::function<Callback()>;

  void at(Duration delay, Job job);
  void now(Job job) { at(Duration::zero(), std::move(job)); }
  Container* find(const ContainerKey& key);
  void begin(const ContainerKey& key, Pod& pod, Container& container);
  void plan_exit(const ContainerKey& key, Container& container, Duration after, Exit exit);
  Callback end(const ContainerKey& key, Exit exit);

  const Clock& clock_;
  const Wake wake_;
  const EventSink events_;
  const SimulatedOptions options_;
  mutable std::mutex mutex_;
  std::mutex advancing_;
  std::map<Uid, Pod> pods_;
  std::map<std::pair<MonoTime, uint64_t>, Job> jobs_;
  uint64_t sequence_ = 0;
};

}  // namespace shoal::runtime
