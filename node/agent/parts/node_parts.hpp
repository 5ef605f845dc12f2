#pragma once
// The actors of one node share these parts: the setup, references to each other, and the table of
// pods. Created once for each node; outlives all incarnations.

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "actors/runtime/supervision/supervisor.hpp"
#include "node/agent/lifecycle/pod_input.hpp"
#include "node/agent/lifecycle/static_pod.hpp"
#include "node/agent/parts/address_pool.hpp"
#include "node/agent/parts/pod.capnp.hpp"
#include "node/agent/parts/setup.hpp"
#include "schema/base/published.hpp"
#include "schema/base/work_mark.hpp"

namespace shoal::agent {

inline constexpr Duration runtime_timeout = 10s;  // for read-only requests to the runtime
inline constexpr Duration runtime_retry = 1s;     // after the runtime was unavailable
// Each pod has its own mailbox, so it can fill no other.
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

// PodTable contains the actor and the address of each pod, and the epoch with which the agent has
// taken over the node. It survives restarts of actors. Only AgentActor changes it; any thread may
// call the const functions, which read published snapshots.
class PodTable {
 public:
  explicit PodTable(const std::string& cidr) : addresses_(cidr) {}

  struct Entry {
    Uid uid;
    PodRef ref;
    std::optional<Rejection> rejection;
    Allocation allocation = {};
    LastSeen last_seen = {};
    std::string address = {};  // for a new sandbox; empty: the pod has none from the node's range
  };
  // An id is a result of PodName::id().
  std::map<std::string, Entry> all() const { return all_except({}); }
  std::map<std::string, Entry> all_except(const std::set<std::string_view>& ids) const;
  std::optional<Entry> find(const std::string& id) const;
  PodRef find_uid(const Uid& uid) const;
  std::optional<NodeEpoch> adopted() const { return *adopted_.get(); }
  // Whether the static pods that an earlier process has left running have got their actors.
  bool static_pods_adopted() const { return *static_pods_adopted_.get(); }
  // Whether so many pods are pending that they report their progress together (PodReporter).
  bool starts_many_pods() const { return *starts_many_pods_.get(); }

  void put(const std::string& id, Entry entry);
  void erase(const std::string& id);  // also releases the pod's address
  void adopt(NodeEpoch epoch) { adopted_.publish(epoch); }
  void mark_static_pods_adopted() { static_pods_adopted_.publish(true); }
  void set_starts_many_pods(bool many) { starts_many_pods_.publish(many); }
  AddressPool& addresses() { return addresses_; }

 private:
  // Each entry is published separately, so the index is copied only when a pod comes or goes.
  struct Row {
    std::string id;
    Uid uid;
    Published<Entry> entry;
  };
  using Rows = std::vector<std::shared_ptr<Row>>;
  struct Index {
    Rows by_id, by_uid;  // sorted
  };
  std::shared_ptr<Row> row_of(const std::string& id) const;

  Published<Index> index_;
  Published<std::optional<NodeEpoch>> adopted_;
  Published<bool> static_pods_adopted_, starts_many_pods_;
  AddressPool addresses_;
};

struct NodeParts {
  std::shared_ptr<const AgentSetup> setup;
  AgentRef agent;
  Ref<RegistrarMail> registrar;
  Ref<StaticPodsMail> static_pods;     // only with AgentSetup::static_pods
  Ref<ResourcesMail> resources_actor;  // only with AgentSetup::machine
  Ref<ProberMail> prober;  // null: simulated pods have no network, and pass every network check
  SupervisorRef pods = make_supervisor_ref();
  std::shared_ptr<const PodTable> table;
  std::shared_ptr<const ResourceState> resources;
  std::string runtime_name;
  bool runs_images = false;  // runtime::Capabilities::images
};

// For quarantine, the actors of a pod, of its containers and of its probes count as one component.
inline WorksOnObject work_on(const PodName& pod) {
  return {"agent", "/pods/" + pod.text()};
}

}  // namespace shoal::agent
