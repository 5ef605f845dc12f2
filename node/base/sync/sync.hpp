#pragma once
// A Sync keeps a part of this machine in line with the replicated state: its routes, its packet
// filter, the folders of its volumes. That work blocks, so it runs in the blocking pool. A
// supervised actor decides when it runs: after a change, after a failure, when something that it
// waits for has happened, and every few seconds, so that it can repair what other programs have
// changed.

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/base/health/health_board.hpp"
#include "schema/actor/actor_spec.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::node {

struct SyncMail;

// The handle with which any thread asks for a run of a Sync. It contains the Ref of the Sync's
// actor. Copies refer to the same Sync.
class SyncWaker {
 public:
  void operator()() const;
  // For the actor. take() returns whether a run was asked for since its last call.
  const Ref<SyncMail>& actor() const { return actor_; }
  bool take() const { return wanted_->exchange(false); }

 private:
  Ref<SyncMail> actor_{std::make_shared<Mailbox>()};
  std::shared_ptr<std::atomic<bool>> wanted_ = std::make_shared<std::atomic<bool>>(false);
};

class DescriptorWatch;

// SyncContext lets a Sync say what it waits for, and what it does. Only Sync::run() may use it.
class SyncContext {
 public:
  SyncContext();
  ~SyncContext();

  // These ask for another run. A request holds only until the next run, which must repeat it if the
  // Sync still waits. A run may also come earlier, so it must check what it has waited for.
  void wake_at(MonoTime time);
  // `descriptor` is a socket, a pipe, or the pidfd of a process whose end the Sync waits for. It
  // may be closed at any time.
  void wake_when_readable(int descriptor);
  // Other threads, such as those that deliver an answer, call a copy of this.
  const SyncWaker& waker() const { return waker_; }

  // These show a step in `shoal trace`. `object` is KIND/NAME or KIND/NAMESPACE/NAME. No argument
  // except `result` may contain a secret or the text of an error.
  void trace_decided(std::string object, std::string step, std::string reason) const;
  void trace_started(std::string object, std::string step) const;
  void trace_finished(std::string object, std::string step, Status result) const;

  // For the actor. take_wake_time() returns the earliest time of wake_at() since its last call.
  void connect(SyncWaker waker) { waker_ = std::move(waker); }
  std::optional<MonoTime> take_wake_time() { return std::exchange(wake_time_, std::nullopt); }

 private:
  SyncWaker waker_;
  std::optional<MonoTime> wake_time_;
  std::unique_ptr<DescriptorWatch> descriptors_;  // null until the Sync waits for a descriptor
};

// One thread at a time uses a Sync. It is replaced by a new one when its actor restarts. Threads
// that it starts belong to that actor.
class Sync {
 public:
  virtual ~Sync() = default;
  // With `verify`, it also checks that earlier results are still in place. An error is logged, and
  // the run is repeated with backoff.
  //
  // A Sync never takes an unreadable object for a deleted one, because that read ends the run. The
  // Sync then keeps its threads and children, but does not run again. A new one replaces it when
  // the object is repaired. To continue without such an object, call objects::is_unreadable().
  virtual Status run(const objects::View& view, bool verify) = 0;
  // While this is true after a run, the next run follows after poll_gap, even without a change.
  // A Sync that knows what it waits for tells its context instead.
  virtual bool in_progress() const { return false; }

  SyncContext& context() { return context_; }

 private:
  SyncContext context_;
};

struct SyncSpec {
  std::string name;                       // of the actor, and the label of its metrics
  std::vector<std::string_view> sources;  // key prefixes of the resources that it reads
  std::function<std::unique_ptr<Sync>()> make;
  // A replica that has just started may be far behind, so the first run waits until it has caught
  // up with the leader. By default, it waits without a limit, and the results of the previous
  // process stay in place.
  std::optional<Duration> leader_wait_max = {};
  Duration poll_gap = std::chrono::milliseconds(50);
  SyncWaker wake = {};
  // The row of `shoal status` that reports the Sync if it hangs or keeps failing.
  cluster::Area area = cluster::Area::nodes;
};

struct SyncSetup {
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  metrics::Registry* metrics = nullptr;                                   // must outlive the Syncs
  std::shared_ptr<HealthBoard> health = std::make_shared<HealthBoard>();  // gets each result
};

struct SyncRunner;

// Owns a set of Syncs, and creates their actors.
class Syncs {
 public:
  Syncs(const SyncSetup& setup, std::vector<SyncSpec> specs);
  ~Syncs();

  std::vector<ActorSpec> actors() const;
  // Call this when the local replica has applied changes of these resources. Thread safe.
  void changed(const store::ResourceFilter& resources) const;
  // Waits for the runs in progress. Call this after the actors have stopped.
  void stop();

 private:
  std::vector<std::unique_ptr<SyncRunner>> runners_;
};

}  // namespace shoal::node
