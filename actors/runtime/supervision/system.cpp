#include <algorithm>
#include <caf/all.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <chrono>
#include <deque>
#include <thread>

#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/services/thread.hpp"
#include "actors/runtime/supervision/incarnation.hpp"
#include "actors/runtime/supervision/run_queue.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "actors/runtime/supervision/timer_queue.hpp"

namespace shoal {
namespace {

constexpr Duration root_retry = 100ms;  // delay before the root supervisor is restarted

class ThreadNamer final : public caf::thread_hook {
 public:
  explicit ThreadNamer(std::string name) : name_(std::move(name)) {}
  void init(caf::actor_system&) override {}
  void thread_started() override { name_this_thread(name_); }
  void thread_terminates() override {}

 private:
  const std::string name_;
};

struct Config : caf::actor_system_config {
  Config(std::string name, size_t threads, Scheduler scheduler) {
    if (threads == 0)
      set("scheduler.policy", caf::atom("testing"));
    else if (scheduler == Scheduler::consensus)
      use_run_queue(*this);
    else
      set("scheduler.policy", caf::atom("sharing"));  // with work stealing, idle threads poll
    set("scheduler.max-threads", std::max<size_t>(threads, 1));
    // One message of CAF is a whole batch of ours. After it, the actor goes to the end of the
    // queue.
    set("scheduler.max-throughput", size_t{1});
    set("logger.verbosity", caf::atom("quiet"));
    add_thread_hook<ThreadNamer>(std::move(name));
  }
};

// CAF leaves a reference to a system's logger in each thread that creates the system or spawns an
// actor in it. The destructor of the system would wait for that reference forever.
void release_caf_logger() {
  CAF_SET_LOGGER_SYS(nullptr);
}

// The threads of one scheduler. With zero threads, the caller runs the jobs.
struct Workers {
  Workers(std::string name, size_t threads, Scheduler scheduler)
      : config(std::move(name), threads, scheduler), system(config) {
    release_caf_logger();
  }
  Config config;
  caf::actor_system system;
};

std::map<Scheduler, std::unique_ptr<Workers>> make_workers(const SystemOptions& options) {
  std::map<Scheduler, std::unique_ptr<Workers>> all;
  const ThreadCounts& threads = options.threads;
  const auto add = [&all](Scheduler scheduler, std::string name, size_t count) {
    all[scheduler] = std::make_unique<Workers>(std::move(name), count, scheduler);
  };
  add(Scheduler::control, "control", options.deterministic ? 0 : threads.control);
  if (options.deterministic) return all;
  add(Scheduler::consensus, "consensus", threads.consensus);
  add(Scheduler::requests, "requests", threads.short_requests + threads.long_requests);
  return all;
}

// The blocking pool of a deterministic system. Jobs run in the order in which they were posted.
class ManualPool final : public BlockingPool {
 public:
  Status post(BlockingCall call, std::function<void()> job) override {
    if (jobs_.size() >= blocking_jobs_waiting_max)
      return {Code::too_many_requests, "too many calls are waiting"};
    jobs_.emplace_back(OwningActor(), std::move(job));
    return {};
  }
  bool has_job() const { return !jobs_.empty(); }
  void run_one() {
    const auto [owner, job] = std::move(jobs_.front());
    jobs_.pop_front();
    const OwnerScope scope(owner);
    run_supervised(job);
  }

 private:
  std::deque<std::pair<OwningActor, std::function<void()>>> jobs_;
};

std::unique_ptr<TimerQueue> make_timers(const SystemOptions& options) {
  if (options.deterministic) return std::make_unique<TimerQueue>();
  return std::make_unique<TimerThread>(*options.clock);
}

class RealSystem final : public System, public Spawner {
 public:
  explicit RealSystem(SystemOptions options)
      : options_(std::move(options)),
        random_(options_.seed),
        timers_(make_timers(options_)),
        injections_({&registry_, timers_.get(), options_.clock,
                     options_.deterministic ? options_.clock : &system_clock(),
                     options_.deterministic}),
        workers_(make_workers(options_)) {
    if (options_.blocking_pool) return;
    if (!options_.deterministic) own_pool_ = make_blocking_pool(options_.threads.blocking_max);
    options_.blocking_pool = own_pool_ ? own_pool_.get() : &manual_pool_;
  }
  ~RealSystem() override;

  void run(SupervisorFlags flags, std::vector<ActorSpec> children) override;
  void stop(Duration grace) override;
  std::vector<ActorView> tree(const std::string& under) const override;
  std::optional<ActorView> find(const std::string& path) const override;
  Status kill(const std::string& path) override;
  Status suspend(const std::string& path) override { return set_suspended(path, true); }
  Status resume(const std::string& path) override { return set_suspended(path, false); }
  std::shared_ptr<Injection> inject(InjectionSpec spec) override {
    return injections_.add(std::move(spec), options_.seed.variant(++injected_));
  }
  MessageTap& tap() override { return tap_; }
  Timers& timers() override { return *timers_; }
  BlockingPool& blocking_pool() override { return *options_.blocking_pool; }
  const Clock& clock() const override { return *options_.clock; }
  const Clock& true_clock() const override { return *injections_.setup.true_clock; }
  bool run_one() override;
  size_t run_ready(size_t jobs_max) override;
  std::optional<MonoTime> next_timer() const override { return timers_->next(); }
  size_t fire_timers() override { return timers_->fire_due(options_.clock->mono()); }

  std::shared_ptr<IncarnationHandle> spawn(const ActorSpec& spec, const std::string& path,
                                           ChildMonitor monitor, Seed seed,
                                           Scheduler inherited) override;
  void death_noticed(const std::string& path) override;
  void mark_degraded(const std::string& path, bool degraded) override;
  void forget(const std::string& path) override;

 private:
  caf::scheduler::test_coordinator& coordinator() {
    return static_cast<caf::scheduler::test_coordinator&>(
        workers_.at(Scheduler::control)->system.scheduler());
  }
  Result<std::shared_ptr<ActorRecord>> target(const std::string& path) const;
  Status set_suspended(const std::string& path, bool suspended);
  void start_root();
  void wait_for_end(Duration limit);
  void kill_all();

  SystemOptions options_;
  Random random_;
  std::atomic<size_t> alive_{0};
  std::atomic<bool> stopping_{false};
  ActorRegistry registry_;
  ActorSpec root_;
  std::unique_ptr<TimerQueue> timers_;
  Injections injections_;
  std::atomic<uint64_t> injected_{0};
  MessageTap tap_;
  ManualPool manual_pool_;
  std::unique_ptr<BlockingPool> own_pool_;
  std::map<Scheduler, std::unique_ptr<Workers>> workers_;
};

RealSystem::~RealSystem() {
  stop(10s);
  wait_for_end(10s);  // on a slow machine, killed actors may still be using this object
  timers_->clear();
  // CAF would wait forever for the thread of a handler that never returns. Since the process is
  // about to end, leave such threads alone; the guard ends the process if necessary.
  if (alive_ == 0) {
    own_pool_.reset();
    return;
  }
  for (auto& [scheduler, workers] : workers_) (void)workers.release();
  (void)own_pool_.release();
}

void RealSystem::run(SupervisorFlags flags, std::vector<ActorSpec> children) {
  for (ActorSpec& child : children)
    if (child.rules.scheduler == Scheduler::inherited) child.on(Scheduler::control);
  root_ = supervisor(options_.node, flags, std::move(children));
  start_root();
}

void RealSystem::start_root() {
  ChildMonitor monitor;
  monitor.ended = [this](Exit) {
    if (stopping_) return;
    timers_->schedule(options_.clock->mono() + root_retry, [this] {
      if (!stopping_) start_root();
    });
  };
  // The root restarts Raft, so it must not wait for the other schedulers either.
  spawn(root_, options_.node, std::move(monitor), options_.seed, Scheduler::consensus);
}

void RealSystem::stop(Duration grace) {
  if (stopping_.exchange(true)) return;
  injections_.end_all();
  if (auto root = registry_.find(options_.node)) {
    if (auto incarnation = root->incarnation()) incarnation->stop();
  }
  wait_for_end(grace);
  if (alive_ > 0) {
    kill_all();
    wait_for_end(1s);
  }
  injections_.end_all();  // those that began meanwhile
  for (const auto& record : registry_.all()) record->close();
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
    record->suspend(false);
    if (auto incarnation = record->incarnation()) incarnation->kill();
  }
}

std::vector<ActorView> RealSystem::tree(const std::string& under) const {
  std::vector<ActorView> views;
  MonoTime now = options_.clock->mono();
  for (const auto& record : registry_.all(under)) views.push_back(record->view(now));
  if (options_.deterministic) return views;
  for (const auto& [path, time] : thread_time_by_actor()) {
    const auto at = std::ranges::lower_bound(views, path, {}, &ActorView::path);
    if (at != views.end() && at->path == path) at->cpu_time += time;
  }
  return views;
}

std::optional<ActorView> RealSystem::find(const std::string& path) const {
  auto record = registry_.find(path);
  if (!record) return std::nullopt;
  return record->view(options_.clock->mono());
}

Result<std::shared_ptr<ActorRecord>> RealSystem::target(const std::string& path) const {
  auto record = registry_.find(path);
  if (!record) return Status(Code::not_found, "no actor at " + path);
  if (path == options_.node)
    return Status(
        Code::forbidden,
        path + " is the root of its node; name an actor below it, or kill shoald instead");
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
  record->suspend(suspended);
  return {};
}

// The order of ready jobs is derived from the seed, so tests with many seeds find code that depends
// on it.
bool RealSystem::run_one() {
  auto& jobs = coordinator().jobs;
  const size_t choices = jobs.size() + manual_pool_.has_job();
  if (choices == 0) return false;
  auto chosen = jobs.begin() + static_cast<ptrdiff_t>(random_.below(choices));
  if (chosen == jobs.end()) {
    manual_pool_.run_one();
    return true;
  }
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
                                                     ChildMonitor monitor, Seed seed,
                                                     Scheduler inherited) {
  spec.mailbox->set_path(path);
  IncarnationSetup setup;
  setup.spec = spec;
  setup.path = path;
  setup.monitor = std::move(monitor);
  setup.seed = seed;
  setup.record =
      registry_.record(path, spec.kind, spec.rules.type == ChildType::supervisor, spec.mailbox);
  setup.clock = options_.clock;
  setup.timers = timers_.get();
  setup.spawner = this;
  setup.running_page = options_.running_page;
  setup.injections = &injections_;
  setup.tap = &tap_;
  setup.on_crash = &options_.on_crash;
  setup.alive = &alive_;
  setup.blocking_pool = options_.blocking_pool;
  setup.scheduler = spec.rules.scheduler == Scheduler::inherited ? inherited : spec.rules.scheduler;
  Workers& workers = *workers_.at(options_.deterministic ? Scheduler::control : setup.scheduler);
  auto incarnation = spawn_incarnation(workers.system, std::move(setup));
  release_caf_logger();
  return incarnation;
}

void RealSystem::death_noticed(const std::string& path) {
  if (auto record = registry_.find(path)) injections_.reach(*record, Milestone::noticed);
}

void RealSystem::forget(const std::string& path) {
  // The children of a supervisor have ended before it.
  if (const auto record = registry_.find(path); record && record->supervisor())
    for (const auto& below : registry_.all(path)) {
      registry_.forget(below->path());
      forget_thread_time(below->path());
    }
  registry_.forget(path);
  forget_thread_time(path);
}

void RealSystem::mark_degraded(const std::string& path, bool degraded) {
  if (auto record = registry_.find(path)) record->degraded(degraded);
}

}  // namespace

std::unique_ptr<System> System::create(SystemOptions options) {
  return std::make_unique<RealSystem>(std::move(options));
}

void run_for(System& system, ManualClock& clock, Duration d) {
  MonoTime end = clock.mono() + d;
  system.run_ready();
  for (;;) {
    auto next = system.next_timer();
    MonoTime until = next ? std::min(*next, end) : end;
    if (until > clock.mono()) clock.advance(until - clock.mono());
    if (system.fire_timers() == 0 && clock.mono() >= end) break;
    system.run_ready();
  }
  system.run_ready();
}

}  // namespace shoal
