#pragma once
// Injector injects the faults of a run, follows each one to its end and keeps their records. Thread
// safe.

#include <atomic>
#include <map>

#include "schema/base/mutex.hpp"
#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

class Injector {
 public:
  // `local_cluster` is its name, or empty.
  Injector(Connections& connections, RunControl& control, std::string local_cluster);

  // Injects the faults together, and blocks until each is over or the wait for its node times out.
  // If the run is halted, ends them at once. Returns the first refusal by a node; such a fault gets
  // no record.
  Status inject(const std::vector<FaultTarget>& targets);

  std::vector<FaultRecord> records() const;
  // Whether the current step, or else the last one, has a fault on this node.
  bool has_hit(const std::string& node) const;
  // Until this time of the run, a fault may keep a node from answering.
  Duration silent_until() const { return silent_until_; }

 private:
  // Belongs to the thread of one fault.
  struct Injection {
    uint64_t number = 0;  // from 1; the progress shows it as #1
    FaultRecord record;   // other threads see it only after publish()
    // When the node armed the fault, on the run's clock. Empty until the node has reported it.
    std::optional<Duration> armed;
  };

  Status inject_one(const FaultTarget& target);
  Status carry_out(Injection& injection, const FaultTarget& target);
  Status create(Injection& injection, const live::FaultSpec& spec);
  void follow(Injection& injection);
  bool poll(Injection& injection);
  Status power_cycle(Injection& injection);
  void publish(const Injection& injection);
  void say(const Injection& injection, const std::string& text);

  Connections& connections_;
  RunControl& control_;
  const std::string local_cluster_;
  std::atomic<uint64_t> last_number_ = 0;  // of an Injection
  std::atomic<Duration> silent_until_{};

  mutable Mutex mutex_;
  // The last published record of each fault, by its number. A refused fault is removed.
  std::map<uint64_t, FaultRecord> records_ GUARDED_BY(mutex_);
  // The faults of the current step, or else of the last one.
  std::vector<FaultTarget> newest_targets_ GUARDED_BY(mutex_);
};

}  // namespace shoal::chaos
