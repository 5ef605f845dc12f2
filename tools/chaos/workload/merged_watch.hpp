#pragma once
// MergedWatch watches one collection on several nodes at once, and reports each event once and in
// order, as soon as any node has sent it. A fault on one node therefore delays nothing. Thread
// safe.

#include <thread>

#include "schema/base/mutex.hpp"
#include "tools/chaos/workload/connections.hpp"
#include "tools/chaos/workload/recorder.hpp"

namespace shoal::chaos {

class MergedWatch {
 public:
  // These callbacks are called one at a time, on any thread, and must not block.
  struct Events {
    // Called at the start, and again if no node could resume the watch. Events in between are lost.
    std::function<void(const json::Value& list)> listed;
    // Called for each event, including bookmarks.
    std::function<void(const json::Value& event)> received;
  };

  // `target` is the path of the collection and a query, which may be empty: "/api/v1/nodes?".
  MergedWatch(Connections& connections, const Recorder& recorder, std::string target, Events events)
      : connections_(connections),
        recorder_(recorder),
        target_(std::move(target)),
        events_(std::move(events)) {}

  // Lists the collection, and starts the threads.
  Status start(const std::stop_token& interrupt);
  void stop() { threads_.clear(); }

 private:
  Status list(const std::stop_token& stop);
  // Watches on this route. After an error, it moves on by `stride`, which is the number of threads,
  // so that no two of them share a route.
  void follow(size_t route, size_t stride, const std::stop_token& stop);
  void receive(const json::Value& event);
  // Notes that a node has answered 410. Returns whether no node has continued for a while since.
  bool note_expiry();

  Connections& connections_;
  const Recorder& recorder_;
  const std::string target_;
  const Events events_;
  Mutex mutex_;
  Revision position_ GUARDED_BY(mutex_);     // all events up to here have been reported
  Moment expired_since_ GUARDED_BY(mutex_);  // when a node first answered 410 at this position
  std::vector<std::jthread> threads_;
};

// Returns the code of the Status in an ERROR event, 500 for a line that is no event, and else 0.
int error_code_of(const json::Value& event);

}  // namespace shoal::chaos
