#pragma once
// Observer records samples of the cluster's state, each verdict about a node, the crashes that the
// members report, and the overload of this machine. It also keeps scaling the Deployment tick, so
// that a controller or a scheduler that is stuck shows in the samples. Thread safe, except for
// start() and stop().

#include <atomic>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/merged_watch.hpp"
#include "tools/chaos/workload/trackers.hpp"

namespace shoal::chaos {

// The path of a collection in a namespace. `resource` may end with a name or a query.
std::string core_path(const std::string& namespace_, std::string_view resource);
std::string apps_path(const std::string& namespace_, std::string_view resource);
std::string slices_path(const std::string& namespace_, const std::string& service);
std::string web_slices_path(const std::string& namespace_);
// Lists the Nodes of the members, without the thousands of simulated nodes that they may host.
std::string member_nodes_path(const std::vector<std::string>& members);

class Observer {
 public:
  // It takes four samples a second, divided by `slowdown`, and fewer with more than 10 members.
  Observer(Connections& connections, Recorder& recorder, std::string namespace_, int slowdown);

  Status start(const std::stop_token& interrupt);
  void stop();

  // The newest complete sample; it has no nodes if there is none yet.
  Sample latest() const;
  // Returns the timeout, or a longer one while even the fastest node answers slowly.
  Duration scaled_timeout(Duration timeout) const;
  // Stops scaling tick and reporting its waiting work, for a cluster on which that cannot work.
  void give_up_ticks() { ticks_ = false; }
  bool has_ticks() const { return ticks_; }

 private:
  // What the pings of one node have shown. A ping needs no quorum.
  struct Pings {
    bool answered = true;  // whether the last finished ping succeeded
    Duration took{0};      // its duration, also if it failed
    Moment failed;         // when the last failure became known
  };
  void run_pinger(const std::string& node, const std::stop_token& stop);
  void run_sampler(const std::stop_token& stop);
  void run_ticker(const std::stop_token& stop);
  void run_load_meter(const std::stop_token& stop);
  Sample take_sample(const std::stop_token& stop);
  void note_verdict(const json::Value& node);

  Connections& connections_;
  Recorder& recorder_;
  const std::string namespace_;
  const std::string nodes_path_;         // member_nodes_path()
  const Duration interval_;              // between two samples, and between two pings of a node
  std::atomic<bool> ticks_ = true;       // false for good after give_up_ticks()
  std::atomic<uint64_t> work_done_ = 0;  // as in Sample; it never decreases

  mutable Mutex mutex_;
  Duration next_sample_ GUARDED_BY(mutex_){0};  // the latest time that a sampler has claimed
  std::string reader_ GUARDED_BY(mutex_);       // the node that answered the last sample
  std::map<std::string, Pings> pings_ GUARDED_BY(mutex_);  // by route, after its first ping
  Sample latest_ GUARDED_BY(mutex_);                       // the complete sample that began last

  CrashTracker crashes_;  // under the lock of the recorder
  // By member: whether its Node has the unreachable taint. Only the events of nodes_ use it.
  std::map<std::string, bool> dead_;
  MergedWatch nodes_;
  std::vector<std::jthread> threads_;
};

}  // namespace shoal::chaos
