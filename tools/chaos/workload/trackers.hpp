#pragma once
// Trackers follow what the API says about pods and members, and record the deaths and the ready
// pods in a Run. Pure. Not thread safe.

#include <set>

#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {

// A pod or a probe has recovered when it has worked for this long. A program that crashes at its
// start is Ready for a moment.
inline constexpr Duration steady_after = 2s;

class CrashTracker {
 public:
  // Takes a list of Peers that was read within `read`. Lists may arrive out of order. The crashes
  // in the first answer of a member happened before the run.
  void update(const json::Value& peers, Period read, Deaths& deaths);

 private:
  struct Member {
    Duration asked{0};                       // for its newest answer
    std::map<std::string, int64_t> numbers;  // of the last crash, by the start of the process
  };
  std::map<std::string, Member> members_;
};

class LateWriteTracker {
 public:
  // Takes the page /metrics of a node that has just served a linearizable read. The counts on its
  // first page are from before the run.
  void update(const std::string& node, std::string_view metrics, Duration now, Run& run);

 private:
  struct Look {
    Duration at{0};
    uint64_t refused = 0, committed = 0;
  };
  std::map<std::string, Look> looks_;  // the last one, by node
};

// A workload that has fewer steady pods than it should.
struct Shortage {
  std::string workload;
  std::string sentence;
  bool lacks_pods = false;  // they are not only unready: it may have been scaled down
  bool crashing = false;    // a container has ended, and does not run steadily again
  bool backs_off = false;   // its node delays the restart, because it was killed several times
};

class PodTracker {
 public:
  // The application is in the namespace `only`, or in all if that is empty.
  PodTracker(std::string own_namespace, std::string only)
      : own_(std::move(own_namespace)), only_(std::move(only)) {}

  void replace(const json::Value& list, Duration now, Run& run);
  void update(const json::Value& pod, bool gone, Duration now, Run& run);
  // Takes an Event with the reason Killing, which may say that a container has failed a probe.
  void note_stop(const json::Value& event, Duration now, Run& run);
  // Records the claims that are bound to a folder which an administrator has chosen.
  void note_volumes(const json::Value& list, Run& run) const;

  bool empty() const { return groups_.empty(); }
  bool has_starting_pods() const;
  // From now on, each workload must have at least as many ready pods as are steady now. The first
  // call sets the baseline. Workloads that appear later are ignored.
  void expect_steady_pods(Duration now, Run& run);
  void scaled_to(const std::string& workload, uint64_t replicas, Duration now, Run& run);

  // A pod that one of the faults has killed is not steady until its status has shown that.
  std::vector<Shortage> shortages(Duration now, const std::vector<FaultRecord>& faults) const;
  size_t missing_pods() const;
  // Returns when the readiness probes must have failed, if these faults have left a pod hanging.
  Duration readiness_known_at(const std::vector<FaultRecord>& faults) const;

 private:
  struct Pod {
    std::string name;  // NAMESPACE/NAME
    std::string workload, node, trouble;
    bool ready = false, starting = false, backs_off = false;
    bool simulated = false;   // its containers end with every shoald
    bool was_broken = false;  // since before the first fault
    bool has_failed = false;  // since the last recovery, a container ended by itself or for good
    bool awaits_late_restart = false;
    Duration changed{0}, last_end{0};
    Duration readiness_lag{0};
    std::map<std::string, int64_t> ends;               // how often each container has ended
    std::map<std::string, std::string> failed_probes;  // of containers that are being stopped

    bool is_steady(Duration now) const { return ready && now - changed >= steady_after; }
  };
  struct Group {
    std::set<Uid> pods;
    uint64_t ready = 0, wanted = 0;
    size_t record = 0;  // its index in Run::workloads
  };
  void note_ends(const json::Value& object, Pod& pod, Duration now, Run& run) const;
  void set_ready(Pod& pod, bool ready, Duration now, Run& run);
  void record(const Group& group, Duration now, Run& run) const;
  void remove(const Uid& uid, Duration now, Run& run);

  const std::string own_, only_;
  bool has_baseline_ = false;
  std::map<Uid, Pod> pods_;
  std::map<std::string, Group> groups_;  // without the run's own pods
};

}  // namespace shoal::chaos
