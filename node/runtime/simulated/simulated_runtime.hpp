#pragma once
// SimulatedRuntime runs pods without processes, for thousands of nodes on one machine and for
// deterministic simulation. It uses the given Clock. It answers at once, except that sandboxes and
// containers need some time to start. Those answers and all exits happen in advance(), ordered by
// their time and then by their request.
//
// Annotations of a pod define how its containers behave. Times are in milliseconds. Without
// annotations, containers start and run forever. Those of Jobs end at once; only the commands
// "sleep SECONDS" and "sh -c 'exit CODE'" do what they say.
//   shoal.dev/simulated-ends            they end like those of Jobs; set for init containers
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
// It survives restarts of its actor. Only one incarnation uses it at a time.

#include <map>

#include "node/runtime/mailbox/runtime_ref.hpp"
#include "node/runtime/mailbox/serving.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::runtime {

// How a container of a simulated Job ends.
struct SimulatedEnd {
  Duration after{};
  int32_t code = 0;
};

// Understands "sleep SECONDS" and "sh -c 'exit CODE'". Any other command succeeds at once.
SimulatedEnd end_of(const ContainerSpec& spec);

struct SimulatedOptions {
  Duration sandbox_latency = 5ms;
  Duration start_latency = 20ms;
};

class SimulatedRuntime {
 public:
  explicit SimulatedRuntime(const Clock& clock, SimulatedOptions options = {})
      : clock_(clock), options_(options) {}

  // Does everything that is due now.
  void advance();
  // Returns the time of the next answer or event, if there is one.
  std::optional<MonoTime> due() const;

  void on(const ReadCapabilities& m) const;
  void on(const RunSandbox& m);
  void on(const LimitSandbox& m) const { m.reply.answer(Done{}); }
  void on(const RemoveSandbox& m);
  void on(const ListSandboxes& m) const;
  void on(const EnsureImage& m) const;
  void on(const ListImages& m) const { answer_without_images(m, runtime_name); }
  void on(const RemoveUnusedImages& m) const { answer_without_images(m, runtime_name); }
  void on(const StartContainer& m);
  void on(const ResizeContainer& m) const { answer_without_images(m, runtime_name); }
  void on(const StopContainer& m);
  void on(const RemoveContainer& m);
  void on(const AwaitExits& m) { exits_.await(m); }
  void on(const RunCommand& m);
  void on(const PrepareStream& m) const { answer_without_images(m, runtime_name); }
  void on(const ReadLogChunk& m);
  void on(const ReadStats& m) const;

  static constexpr const char* runtime_name = "simulated";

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
  using Job = std::function<void()>;

  void run_after(Duration delay, Job job);
  Container* find(const ContainerKey& key);
  void begin(const ContainerKey& key, Pod& pod, Container& container);
  void plan_exit(const ContainerKey& key, Container& container, Duration after, Exit exit);
  void end(const ContainerKey& key, Container& container, Exit exit);

  const Clock& clock_;
  const SimulatedOptions options_;
  std::map<Uid, Pod> pods_;
  std::map<std::pair<MonoTime, uint64_t>, Job> jobs_;
  uint64_t sequence_ = 0;
  ExitQueue exits_;
};

// Creates a SimulatedRuntime and its actor. The clock must be that of the actor, and outlive it.
Runtime open_simulated_runtime(const Clock& clock);

}  // namespace shoal::runtime
