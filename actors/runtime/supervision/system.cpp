#include <caf/all.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <chrono>
#include <csignal>
#include <thread>

#include "actors/runtime/supervision/incarnation.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "actors/runtime/supervision/timer_queue.hpp"

namespace shoal {
namespace {

constexpr Duration root_retry = 100ms;  // delay before the root supervisor is restarted

struct Config : caf::actor_system_config {
  Config(const SystemOptions& options, size_t threads) {
    set("scheduler.policy", options.deterministic ? caf::atom("testing") : caf::atom("sharing"));
    set("scheduler.max-threads", threads);
    // Without a limit, one actor could keep others from running. Cells limit their batches as well.
    set("scheduler.max-throughput", size_t{50});
    set("logger.verbosity", caf::atom("quiet"));
  }
};

// A scheduler with one thread. Unlike that of a detached actor, the thread outlives restarts.
struct DedicatedThread {
  explicit DedicatedThread(const SystemOptions& options) : config(options, 1), system(config) {}
  Config config;
  caf::actor_system system;
};

std::unique_ptr<TimerQueue> make_timers(const SystemOptions& options) {
  if (options.deterministic) return std::make_unique<TimerQueue>();
  return std::make_unique<TimerThread>(*options.clock);
}

void fault() {
  std::raise(SIGSEGV);
}

void spin_for_ever() {
  static std::atomic<uint64_t> turns{0};
  for (;;) turns.fetch_add(1, std::memory_order_relaxed);
}

class RealSystem final : public System, public Spawner {
 public:
  explicit RealSystem(SystemOptions options)
      : options_(std::move(options)),
        random_(options_.seed),
        timers_(make_timers(options_)),
        config_(std::make_unique<Config>(options_, options_.threads)),
        caf_(std::make_unique<caf::actor_system>(*config_)) {
    if (!options_.deterministic && !options_.dedicated_path.empty())
      dedicated_ = std::make_unique<DedicatedThread>(options_);
  }
  ~RealSystem() override;

  void run(SupervisorFlags flags, std::vector<ActorSpec> children) override;
  void stop(Duration grace) override;
  std::vector<ActorView> tree() const override;
  std::optional<ActorView> find(const std::string& path) const override;
  Status kill(const std::string& path) override;
  Status suspend(const std::string& path) override { return set_suspended(path, true); }
  Status resume(const std::string& path) override { return set_suspended(path, false); }
  Status crash(const std::string& path) override { return inject(path, fault, "chaos.crash"); }
  Status spin(const std::string& path) override {
    if (options_.deterministic) return {Code::invalid, "a spin would stop the simulation"};
    return inject(path, spin_for_ever, "chaos.spin");
  }
  Timers& timers() override { return *timers_; }
  const Clock& clock() const override { return *options_.clock; }
  bool run_one() override;
  size_t run_ready(size_t jobs_max) override;
  std::optional<MonoTime> next_timer() const override { return timers_->next(); }
  size_t fire_timers() override { return timers_->fire_due(options_.clock->mono()); }

  std::shared_ptr<IncarnationHandle> spawn(const ActorSpec& spec, const std::string& path,
                                           ChildEvent child_event, NotifyParent notify,
                                           uint64_t seed) override;
  void supervisor_started(const std::string& path) override;
  void mark_degraded(const std::string& path, bool degraded) override;
  void forget(const std::string& path) override { registry_.forget(path); }

 private:
  caf::scheduler::test_coordinator& coordinator() {
    return static_cast<caf::scheduler::test_coordinator&>(caf_->scheduler());
  }
  Result<std::shared_ptr<Record>> target(const std::string& path) const;
  Status set_suspended(const std::string& path, bool suspended);
  Status inject(const std::string& path, std::function<void()> job, std::string_view name);
  void start_root();
  void wait_for_end(Duration limit);
  void kill_all();

  SystemOptions options_;
  Random random_;
  std::atomic<size_t> alive_{0};
  std::atomic<bool> stopping_{false};
  Registry registry_;
  ActorSpec root_;
  std::unique_ptr<TimerQueue> timers_;
  std::unique_ptr<Config> config_;
  std::unique_ptr<caf::actor_system> caf_;
  std::unique_ptr<DedicatedThread> dedicated_;
};

RealSystem::~RealSystem() {
  stop(10s);
  timers_->clear();
  // CAF would wait forever for the thread of a handler that never returns. Since the process is
  // about to end, leave such threads alone; the guard ends the process if necessary.
  if (alive_ == 0) return;
  (void)dedicated_.release();
  (void)caf_.release();
  (void)config_.release();
}

void RealSystem::run(SupervisorFlags flags, std::vector<ActorSpec> children) {
  flags.exceeded = Exceeded::degrade;  // failures of children never end the root
  root_ = supervisor(options_.node, flags, std::move(children));
  start_root();
}

void RealSystem::start_root() {
  auto notify = [this](ChildEvent child_event) {
    if (child_event.what != ChildEvent::What::ended || stopping_) return;
    timers_->schedule(options_.clock->mono() + root_retry, [this] {
      if (!stopping_) start_root();
    });
  };
  spawn(root_, options_.node, ChildEvent{}, std::move(notify), options_.seed);
}

void RealSystem::stop(Duration grace) {
  if (stopping_.exchange(true)) return;
  if (auto root = registry_.find(options_.node)) {
    if (auto incarnation = root->incarnation()) incarnation->stop();
  }
  wait_for_end(grace);
  if (alive_ > 0) {
    kill_all();
    wait_for_end(1s);
  }
  for (const auto& record : registry_.all()) record->mailbox()->close();
}

void RealSystem::wait_for_end(Duration limit) {
  if (options_.deterministic) {
    run_ready(1'000'000);
    return;
  }
  auto until = std::chrono::steady_clock::now() + limit;
  while (alive_ > 0 && std::chrono::steady_clock::now() < until) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

void RealSystem::kill_all() {
  for (const auto& record : registry_.all()) {
    record->mailbox()->suspend(false);
    if (auto incarnation = record->incarnation()) incarnation->kill();
  }
}

std::vector<ActorView> RealSystem::tree() const {
  std::vector<ActorView> views;
  MonoTime now = options_.clock->mono();
  for (const auto& record : registry_.all()) views.push_back(record->view(now));
  return views;
}

std::optional<ActorView> RealSystem::find(const std::string& path) const {
  auto record = registry_.find(path);
  if (!record) return std::nullopt;
  return record->view(options_.clock->mono());
}

Result<std::shared_ptr<Record>> RealSystem::target(const std::string& path) const {
  auto record = registry_.find(path);
  if (!record) return Status(Code::not_found, "no actor at " + path);
  if (path == options_.node) return Status(Code::forbidden, "the root is left alone");
  return record;
}

Status RealSystem::kill(const std::string& path) {
  SHOAL_ASSIGN(auto record, target(path));
  auto incarnation = record->incarnation();
  if (!incarnation) return {Code::unavailable, path + " is not running"};
  incarnation->kill();
  return {};
}

Status RealSystem::set_suspended(const std::string& path, bool suspended) {
  SHOAL_ASSIGN(auto record, target(path));
  if (record->supervisor()) return {Code::invalid, "a supervisor cannot be suspended"};
  record->mailbox()->suspend(suspended);
  return {};
}

Status RealSystem::inject(const std::string& path, std::function<void()> job,
                          std::string_view name) {
  SHOAL_ASSIGN(auto record, target(path));
  auto letter = std::make_unique<JobLetter>(record->mailbox()->generation(), std::move(job));
  letter->name = name;
  record->mailbox()->post_unbounded(std::move(letter));
  return {};
}

// The order of ready jobs is derived from the seed, so tests with many seeds find code that depends
// on it.
bool RealSystem::run_one() {
  auto& jobs = coordinator().jobs;
  if (jobs.empty()) return false;
  auto chosen = jobs.begin() + static_cast<ptrdiff_t>(random_.below(jobs.size()));
  std::rotate(jobs.begin(), chosen, chosen + 1);
  coordinator().run_once();
  return true;
}

size_t RealSystem::run_ready(size_t jobs_max) {
  size_t ran = 0;
  while (ran < jobs_max && run_one()) ++ran;
  return ran;
}

std::shared_ptr<IncarnationHandle> RealSystem::spawn(const ActorSpec& spec, const std::string& path,
                                                     ChildEvent child_event, NotifyParent notify,
                                                     uint64_t seed) {
  IncarnationSetup world;
  world.spec = spec;
  world.path = path;
  world.child_event = std::move(child_event);
  world.notify = std::move(notify);
  world.seed = seed;
  world.record =
      registry_.record(path, spec.kind, spec.rules.type == ChildType::supervisor, spec.mailbox);
  world.clock = options_.clock;
  world.timers = timers_.get();
  world.spawner = this;
  world.running_page = options_.running_page;
  world.on_crash = &options_.on_crash;
  world.alive = &alive_;
  if (!dedicated_ || path != options_.dedicated_path)
    return spawn_incarnation(*caf_, std::move(world));
  auto incarnation = spawn_incarnation(dedicated_->system, std::move(world));
  // Spawning leaves a reference to the system's logger in the calling thread. The destructor of the
  // dedicated system would wait for that reference forever.
  CAF_SET_LOGGER_SYS(caf_.get());
  return incarnation;
}

void RealSystem::supervisor_started(const std::string& path) {
  auto record = registry_.find(path);
  if (!record) return;
  if (auto incarnation = record->incarnation()) incarnation->announce();
}

void RealSystem::mark_degraded(const std::string& path, bool degraded) {
  if (auto record = registry_.find(path)) record->degraded(degraded);
}

}  // namespace

std::unique_ptr<System> System::create(SystemOptions options) {
  return std::make_unique<RealSystem>(std::move(options));
}

}  // namespace shoal
