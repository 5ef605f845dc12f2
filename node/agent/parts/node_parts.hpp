#pragma once
// The actors of one node share these parts: the setup, references to each other, and the table of
// pods. Created once for each node; outlives all incarnations.

#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "actors/runtime/supervision/supervisor.hpp"
#include "node/agent/lifecycle/pod_input.hpp"
#include "node/agent/lifecycle/static_pod.hpp"
#include "node/agent/parts/address_pool.hpp"
#include "node/agent/parts/pod.capnp.hpp"
#include "node/agent/parts/setup.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal::agent {

inline constexpr Duration runtime_timeout = 10s;  // for read-only requests to the runtime
inline constexpr Duration runtime_retry = 1s;     // after the runtime was unavailable
inline constexpr size_t pod_mailbox_max = 64;

using PodRef = Ref<PodMail>;
class ResourceState;
struct ResourcesMail;

struct PodName {
  std::string namespace_, name;
  Uid uid;
  static PodName of(const core::Pod& pod) {
    return {pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid};
  }
  std::string text() const { return namespace_ + "/" + name; }
  // A static pod can have the same name as a pod of the API. No namespace contains a dot.
  std::string id() const { return namespace_ + (is_static_uid(uid) ? ".static/" : "/") + name; }
};

// The last version of a pod that the agent saw. It determines how to stop the pod when its object
// is gone.
struct LastSeen {
  store::ObjectPtr object;         // null: unknown
  std::optional<NodeEpoch> epoch;  // of the node; nothing: before the agent started
};

// PodTable contains the actor of each pod, and the epoch with which the agent has taken over the
// node. It survives restarts of the agent and the registrar, so other actors can continue. Thread
// safe.
class PodTable {
 public:
  explicit PodTable(const std::string& cidr) : addresses_(cidr) {}

  struct Entry {
    Uid uid;
    PodRef ref;
    std::optional<Rejection> rejection;
    Allocation allocation = {};
    LastSeen last_seen = {};
  };
  std::map<std::string, Entry> all() const {
    std::lock_guard lock(mutex_);
    return entries_;
  }
  std::map<std::string, Entry> all_except(const std::set<std::string_view>& ids) const {
    std::lock_guard lock(mutex_);
    std::map<std::string, Entry> others;
    for (const auto& entry : entries_)
      if (!ids.contains(entry.first)) others.insert(entry);
    return others;
  }
  std::optional<Entry> find(const std::string& id) const {
    std::lock_guard lock(mutex_);
    auto at = entries_.find(id);
    return at == entries_.end() ? std::nullopt : std::optional(at->second);
  }
  PodRef find_uid(const Uid& uid) const {
    std::lock_guard lock(mutex_);
    auto at = by_uid_.find(uid);
    return at == by_uid_.end() ? PodRef() : at->second;
  }
  void put(const std::string& id, Entry entry) {
    std::lock_guard lock(mutex_);
    by_uid_[entry.uid] = entry.ref;
    entries_[id] = std::move(entry);
  }
  void erase(const std::string& id) {
    std::lock_guard lock(mutex_);
    if (auto at = entries_.find(id); at != entries_.end()) {
      addresses_.release(at->second.uid);
      by_uid_.erase(at->second.uid);
      entries_.erase(at);
    }
  }
  void adopt(NodeEpoch epoch) {
    std::lock_guard lock(mutex_);
    adopted_ = epoch;
  }
  std::optional<NodeEpoch> adopted() const {
    std::lock_guard lock(mutex_);
    return adopted_;
  }
  std::string claim_address(const Uid& uid) {
    std::lock_guard lock(mutex_);
    return addresses_.claim(uid);
  }
  void hold_address(const Uid& uid, const std::string& address) {
    std::lock_guard lock(mutex_);
    addresses_.hold(uid, address);
  }
  void release_address(const Uid& uid) {
    std::lock_guard lock(mutex_);
    addresses_.release(uid);
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, Entry> entries_;  // by "<namespace>/<name>"
  std::map<Uid, PodRef> by_uid_;
  AddressPool addresses_;
  std::optional<NodeEpoch> adopted_;
};

struct NodeParts {
  std::shared_ptr<const AgentSetup> setup;
  AgentRef agent;
  Ref<RegistrarMail> registrar;
  Ref<StaticPodsMail> static_pods;     // only with AgentSetup::static_pods
  Ref<ResourcesMail> resources_actor;  // only with AgentSetup::machine
  Ref<ProberMail> prober;  // null: simulated pods have no network, and pass every network check
  SupervisorRef pods = make_supervisor_ref();
  std::shared_ptr<PodTable> table;
  std::shared_ptr<const ResourceState> resources;
  std::string runtime_name;
  bool runs_images = false;  // runtime::Capabilities::images
};

// For quarantine, the actors of a pod, of its containers and of its probes count as one component.
inline WorksOnObject work_on(const PodName& pod) {
  return {"agent", "/pods/" + pod.text()};
}

}  // namespace shoal::agent
