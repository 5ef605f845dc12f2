#pragma once
// PodRequests connects the actors of pods with the Sync that calls the drivers. It survives
// restarts of both. It has a lock, because the Sync runs on a thread of the blocking pool.

#include <functional>
#include <set>

#include "node/agent/parts/pod.capnp.hpp"
#include "node/agent/plugins/rules/prepared.hpp"
#include "node/base/sync/sync.hpp"
#include "schema/actor/ref.hpp"
#include "schema/actor/reply.hpp"
#include "schema/base/mutex.hpp"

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
  Ref<agent::PodMail> actor;  // is notified when the answer has changed
  PodAnswer answer = {};
};

inline constexpr Duration device_call_timeout = std::chrono::seconds(30);

// Asks device plugins to prepare the devices of a container that is about to start.
struct StartRequest {
  Uid pod;
  std::string container;
  Reply<Done> reply;
};

class PodRequests {
 public:
  // The following functions are for the actors of pods. ask() can be repeated, and returns the
  // current answer.
  PodAnswer ask(const Uid& pod, PodRequest request);
  void before_start(StartRequest request);
  // Whether a device plugin has registered the resource. True as long as that is not known.
  bool may_have_plugin(const std::string& resource) const;

  // The following functions are for the Sync.
  void on_request(node::SyncWaker wake);
  std::map<Uid, PodRequest> all() const;
  void answer(const Uid& pod, const PodAnswer& answer);
  void forget(const Uid& pod);
  std::vector<StartRequest> take_starts();
  void set_plugin_resources(std::set<std::string> resources);
  // Sets the pods for which an earlier process has set up volumes or devices. Afterwards, other
  // pods that never asked are released at once.
  void set_restored(std::set<Uid> pods);

 private:
  mutable Mutex mutex_;
  std::map<Uid, PodRequest> requests_ GUARDED_BY(mutex_);
  std::optional<std::set<Uid>> restored_ GUARDED_BY(mutex_);
  std::map<std::pair<Uid, std::string>, StartRequest> starts_ GUARDED_BY(mutex_);
  std::optional<std::set<std::string>> plugin_resources_ GUARDED_BY(mutex_);
  std::optional<node::SyncWaker> wake_ GUARDED_BY(mutex_);
};

}  // namespace shoal::plugins
