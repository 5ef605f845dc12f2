#pragma once
// PodRequests connects the actors of pods with the Sync that calls the drivers. It survives
// restarts of both. Thread safe; callbacks run on any thread, and must only send a message.

#include <functional>
#include <mutex>
#include <set>

#include "node/plugins/rules/prepared.hpp"

namespace shoal::plugins {

struct Problem {
  std::string reason;   // of the Event
  std::string message;  // empty: there is no problem
  bool operator==(const Problem&) const = default;
};

struct PodAnswer {
  std::shared_ptr<const Prepared> prepared;  // null: the pod must wait
  bool released = false;                     // drivers hold nothing for the pod
  Problem problem = {};
  bool operator==(const PodAnswer&) const = default;
};

struct PodRequest {
  Revision revision;     // of a view that contains the pod
  bool release = false;  // the pod's containers have ended for good
  MonoTime since;
  std::function<void()> notify;  // called when the answer has changed
  PodAnswer answer = {};
};

class PodRequests {
 public:
  // For pods. Can be repeated, and returns the current answer.
  PodAnswer ask(const Uid& pod, PodRequest request);

  // For the Sync.
  void on_request(std::function<void()> wake);
  std::map<Uid, PodRequest> all() const;
  void answer(const Uid& pod, const PodAnswer& answer);
  void forget(const Uid& pod);
  // Names the pods of an earlier process. Afterwards, pods that never asked are released at once.
  void set_restored(std::set<Uid> pods);

 private:
  mutable std::mutex mutex_;
  std::map<Uid, PodRequest> requests_;
  std::optional<std::set<Uid>> restored_;
  std::function<void()> wake_;
};

}  // namespace shoal::plugins
