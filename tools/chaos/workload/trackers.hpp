#pragma once
// Trackers follow what the API says about pods and members, and record the deaths and the ready
// pods in a Run. Pure. Not thread safe.

#include <set>

#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {

// A pod or a probe has recovered when it has worked for this long. A program that crashes at its
// start is Ready for a moment.
inline constexpr Duration steady_after = 2s;

// Records the crashes of processes and actors that the members report in their Peers.
class CrashTracker {
 public:
  // Takes a list of Peers that was read within `read`. Lists may arrive out of order. The crashes
  // in the first answer of a member happened before the run.
  void update(const json::Value& peers, Period read, Deaths& deaths);

 private:
  struct Member {
    // When the newest list that had this member was requested. New crashes happened after that.
    Duration asked{0};
    // The number of the last crash that was seen, for each incarnation of shoald, which is named by
    // its status.startedAt. Numbers never decrease. Empty until the member has answered.
    std::map<std::string, int64_t> last_crashes;
  };
  void update_member(const json::Value& peer, Period read, Deaths& deaths);

  std::map<std::string, Member> members_;  // by name
};

// Records how many writes of deposed controllers each replica has refused or committed.
class LateWriteTracker {
 public:
  // Takes the page /metrics of a node that has just served a linearizable read. The counts on its
  // first page are from before the run.
  void update(const std::string& node, std::string_view metrics, Duration now, Run& run);

 private:
  // The values of a node's two counters at one time.
  struct Reading {
    Duration at{0};
    uint64_t refused = 0;    // since the start of its shoald
    uint64_t committed = 0;  // survives restarts
  };
  std::map<std::string, Reading> last_readings_;  // by node
};

// A workload that has fewer steady pods than it should.
struct Shortage {
  std::string workload;     // for example "Deployment shop/web"
  std::string sentence;     // for the user
  bool lacks_pods = false;  // too few pods exist, ready or not, so it may have been scaled down
  bool crashing = false;    // a container has ended by itself, and does not run steadily again
  bool backs_off = false;   // a node delays a restart, because faults ended a container too often
};

// Follows the pods of the application and the run's own pods. It records the deaths of their
// containers, and how many pods of each of the user's workloads are ready. A workload is the set of
// pods with one owner, or a single pod without an owner.
class PodTracker {
 public:
  // An empty `application_namespace` means all namespaces.
  PodTracker(std::string own_namespace, std::string application_namespace)
      : own_namespace_(std::move(own_namespace)),
        application_namespace_(std::move(application_namespace)) {}

  // Takes a list of all pods. Those that it lacks are gone.
  void replace(const json::Value& list, Duration now, Run& run);
  // Takes an event of a watch. `gone` means that its type is DELETED.
  void update(const json::Value& pod, bool gone, Duration now, Run& run);
  // Takes an Event with the reason Killing, which may say that a container has failed a probe.
  void note_stop(const json::Value& event, Duration now, Run& run);
  // Records the claims that are bound to a folder which an administrator has chosen.
  void note_volumes(const json::Value& list, Run& run) const;

  // Returns whether the application has no workload.
  bool empty() const { return groups_.empty(); }
  // Returns whether a pod of the application is not ready yet, but only needs time.
  bool has_starting_pods() const;
  // From now on, each workload must have at least as many ready pods as are steady now. The first
  // call sets the baseline. Workloads that appear later are ignored.
  void expect_steady_pods(Duration now, Run& run);
  // Lowers the number of pods that the workload must have. It never raises that number.
  void scaled_to(const std::string& workload, uint64_t replicas, Duration now, Run& run);

  // A pod that one of the faults has killed is not steady until its status has shown that.
  std::vector<Shortage> shortages(Duration now, const std::vector<FaultRecord>& faults) const;
  // Returns how many ready pods all workloads lack together, whether the others are steady or not.
  size_t missing_pods() const;
  // Returns when the readiness probes must have failed, if these faults have left a pod hanging.
  Duration readiness_known_at(const std::vector<FaultRecord>& faults) const;

 private:
  struct Pod {
    std::string name;      // NAMESPACE/NAME
    std::string workload;  // its key in groups_; it stays the same if the owner changes
    std::string node;      // empty until it is scheduled
    std::string trouble;   // pod_trouble()

    bool ready = false;      // change it only with set_ready(), which updates the group
    bool starting = false;   // it belongs to the application, is not ready, and has no trouble
    bool simulated = false;  // its containers end with every shoald, so their deaths do not count
    // It has not been steady at the baseline, or at any recovery since. Its deaths do not count.
    bool was_broken = false;
    // A container has ended since the last recovery, and the last one to do so either exited by
    // itself or will not restart.
    bool has_failed = false;
    // A container has ended so often that its node delays the next restart for long.
    bool has_long_backoff = false;
    // The same, and SIGKILL ended that container last. It implies has_long_backoff.
    bool has_long_backoff_after_kill = false;

    Duration changed{0};   // when `ready` last changed or a container was seen to end
    Duration last_end{0};  // when a container was last seen to end; at most `changed`
    // The longest time that its readiness probes can take to notice that it hangs.
    Duration readiness_lag{0};

    std::map<std::string, int64_t> ends;  // by container: how often it has ended; never decreases
    // By container: "liveness" or "startup", from the Event that announces its stop until its death
    // is recorded.
    std::map<std::string, std::string> failed_probes;

    bool is_steady(Duration now) const { return ready && now - changed >= steady_after; }
  };

  // The pods of one workload.
  struct Group {
    std::set<Uid> pods;  // each is in pods_
    uint64_t ready = 0;  // how many of them are ready
    // How many must be steady for a recovery: the most that were steady at the baseline or at a
    // recovery, unless the workload was scaled down since. 0 before the baseline.
    uint64_t wanted = 0;
    size_t record = 0;  // its index in Run::workloads; valid from the baseline on
  };

  bool belongs_to_application(const std::string& namespace_, const std::string& workload) const;
  void note_ends(const json::Value& object, Pod& pod, Duration now, Run& run) const;
  void set_ready(Pod& pod, bool ready, Duration now, Run& run);
  void record(const Group& group, Duration now, Run& run) const;
  void remove(const Uid& uid, Duration now, Run& run);

  const std::string own_namespace_;
  const std::string application_namespace_;  // empty means all
  bool has_baseline_ = false;                // expect_steady_pods() has been called
  // The pods of the application and the run's own, until they succeed or their deletion begins.
  std::map<Uid, Pod> pods_;
  // The user's workloads, by name. From the baseline on, none is added or removed.
  std::map<std::string, Group> groups_;
};

}  // namespace shoal::chaos
