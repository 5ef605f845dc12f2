#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "actors/runtime/services/blocking_pool.hpp"
#include "node/base/sync/sync.capnp.hpp"
#include "node/base/sync/sync.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::node {

class SyncActor final : public Actor<SyncActor, SyncMail> {
 public:
  SyncActor(Context& context, SyncRunner* runner) : Actor(context), runner_(*runner) {}
  Status start() override;
  void on(const SourcesChanged&) { run_if_due(); }
  void on(const WakeTimeReached&);
  // These messages exist only to be traced.
  void on(const StepDecided&) {}
  void on(const StepStarted&) {}
  void on(const StepFinished&) {}

 private:
  void wait_for_leader();
  void stop_waiting();
  void verify_regularly();
  void run_if_due();
  void set_wake_time(std::optional<MonoTime> time);
  void finish(const Status& status, Duration took, bool again);

  SyncRunner& runner_;
  bool waiting_ = true;  // for the leader
  bool busy_ = false;    // waiting for the end of a run, or for a retry
  bool verify_ = false;
  Duration backoff_{};
  std::string last_error_;
  std::optional<TimerId> wake_timer_;  // for the time that the last run has asked for
};

// The part that survives a restart of the actor.
struct SyncRunner {
  SyncSetup setup;
  SyncSpec spec;
  store::ResourceFilter sources;
  metrics::Histogram* durations = nullptr;
  metrics::Counter* failures = nullptr;
  // Only `executor` uses these two.
  std::unique_ptr<Sync> sync;
  Status failed_read;  // if it is an error, it has ended the last run of `sync`
  std::unique_ptr<Executor> executor;

  void replace_sync();
  Status run(bool verify);
};

namespace {

constexpr Duration verify_every = std::chrono::seconds(5);
constexpr Duration backoff_min = std::chrono::milliseconds(50);
constexpr Duration pause_max = std::chrono::seconds(1);

// members_of() omits a damaged record, as if its node had been removed.
struct DamagedMembers {
  static constexpr std::string_view sources[] = {cluster::members_prefix};
  static DamagedMembers derive(const objects::View& view) {
    return {cluster::unreadable_members(view.snapshot())};
  }
  std::vector<NodeName> names;
};

}  // namespace

void SyncRunner::replace_sync() {
  failed_read = {};
  sync.reset();
  sync = spec.make();
  sync->context().connect(spec.wake);
}

Status SyncRunner::run(bool verify) {
  const objects::View view = setup.replica->view();
  if (std::ranges::count(spec.sources, cluster::members_prefix) > 0)
    if (const auto damaged = view.derived<DamagedMembers>(); !damaged->names.empty())
      return {Code::internal, "the record of the member " + damaged->names[0] + " cannot be read"};
  for (const Cause& cause : failed_read.details().causes)
    if (objects::is_unreadable(view, cause.field)) return failed_read;
  if (!failed_read.ok()) replace_sync();

  objects::ReadCheck reads;
  Status status;
  failed_read = reads.run_until_failure([&] { status = sync->run(view, verify); });
  return reads.ok() ? status : reads.status();
}

void SyncWaker::operator()() const {
  if (!wanted_->exchange(true)) (void)actor_.send(SourcesChanged{});
}

Status SyncActor::start() {
  if (!runner_.executor) {
    runner_.executor = make_serial_executor(context().blocking_pool(), "sync-" + runner_.spec.name);
    runner_.setup.health->expect(runner_.spec.area, runner_.spec.name, context().now());
  }
  runner_.executor->post([&runner = runner_] { runner.replace_sync(); });
  if (const auto limit = runner_.spec.leader_wait_max)
    context().later(*limit, [this] { stop_waiting(); });
  wait_for_leader();
  verify_regularly();
  return {};
}

void SyncActor::wait_for_leader() {
  runner_.setup.catch_up(reply_here<Done>(verify_every, [this](const Result<Done>& result) {
    if (result.ok()) return stop_waiting();
    if (waiting_) context().later(2 * backoff_min, [this] { wait_for_leader(); });
  }));
}

void SyncActor::stop_waiting() {
  waiting_ = false;
  run_if_due();
}

void SyncActor::verify_regularly() {
  verify_ = true;
  run_if_due();
  context().later(verify_every, [this] { verify_regularly(); });
}

void SyncActor::run_if_due() {
  if (waiting_ || busy_ || !(runner_.spec.wake.take() || verify_)) return;
  busy_ = true;
  runner_.executor->post([this, &runner = runner_, verify = std::exchange(verify_, false),
                          back = context().reentry(), began = context().now()] {
    if (!runner.sync) return;  // make() has failed, which ends the actor
    const Status status = runner.run(verify);
    const bool again = runner.sync->in_progress();
    const auto wake_time = runner.sync->context().take_wake_time();
    const auto conclude = [=, this] {
      set_wake_time(wake_time);
      finish(status, context().now() - began, again);
    };
    back.post(conclude, "finished");
  });
}

void SyncActor::set_wake_time(std::optional<MonoTime> time) {
  if (wake_timer_) context().cancel(*wake_timer_);
  wake_timer_.reset();
  if (!time) return;

  const MonoTime now = context().now();
  wake_timer_ = send_later(std::max(*time, now) - now, WakeTimeReached{});
}

void SyncActor::on(const WakeTimeReached&) {
  runner_.spec.wake();
}

void SyncActor::finish(const Status& status, Duration took, bool again) {
  runner_.durations->observe(took);
  runner_.setup.health->report(runner_.spec.area, runner_.spec.name, status, context().now());
  if (std::exchange(last_error_, status.message()) != status.message()) {
    if (status.ok())
      log_info("sync_recovered", {{"part", runner_.spec.name}});
    else
      log_error("sync_failed", {{"part", runner_.spec.name}, {"error", last_error_}});
  }
  backoff_ = status.ok() ? Duration() : std::clamp(2 * backoff_, backoff_min, verify_every);
  if (!status.ok()) {
    runner_.failures->add();
    verify_ = true;
  }
  if (again) runner_.spec.wake();
  const Duration pause_min = std::max(backoff_, again ? runner_.spec.poll_gap : Duration());
  // The pause limits a slow Sync to about half of a core while its sources change all the time.
  context().later(std::max(pause_min, std::min(took - backoff_min, pause_max)), [this] {
    busy_ = false;
    run_if_due();
  });
}

Syncs::Syncs(const SyncSetup& setup, std::vector<SyncSpec> specs) {
  auto& durations = setup.metrics->histograms(
      "shoal_node_sync_duration_seconds",
      "Time of one update of a part of this node, such as routes or drivers", {"part"},
      metrics::disk_seconds);
  auto& failures = setup.metrics->counters(
      "shoal_node_sync_failures_total",
      "Failed updates of a part of this node, such as routes or drivers", {"part"});
  for (auto& spec : specs) {
    auto& runner = *runners_.emplace_back(std::make_unique<SyncRunner>());
    runner.sources = store::ResourceFilter::of(objects::quarantines_prefix);
    for (const auto prefix : spec.sources) runner.sources.add(store::ResourceFilter::of(prefix));
    runner.durations = &durations.with({spec.name});
    runner.failures = &failures.with({spec.name});
    runner.setup = setup;
    runner.spec = std::move(spec);
  }
}

Syncs::~Syncs() = default;

void Syncs::stop() {
  for (const auto& runner : runners_) {
    runner->executor.reset();
    runner->sync.reset();
  }
}

std::vector<ActorSpec> Syncs::actors() const {
  std::vector<ActorSpec> specs;
  for (const auto& each : runners_)
    specs.push_back(worker<SyncActor>(each->spec.name, each->spec.wake.actor(), each.get()));
  return specs;
}

void Syncs::changed(const store::ResourceFilter& resources) const {
  for (const auto& runner : runners_)
    if (runner->sources.meet(resources)) runner->spec.wake();
}

}  // namespace shoal::node
