#pragma once
// Agents contains the agents of all nodes that this process represents: its own, with the selected
// runtime, and any number of simulated ones. Owns their runtimes.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/agent/agent.hpp"
#include "node/options/options.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::daemon {

// The settings that all agents of a process share.
struct AgentsSetup {
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  node::NodeWriter writer;
  agent::EventRecorder record_event;  // for the real node; simulated nodes report none
  decltype(agent::AgentSetup::find_killing_fault) find_killing_fault;  // may be null
  node::TokenSource tokens;
  std::shared_ptr<runtime::ImageSource> image_source;  // may be null
  metrics::Registry* metrics = nullptr;
  const Clock* clock = nullptr;
  std::string pod_cidr;    // of the real node
  std::string address;     // of its member record
  agent::NodeFacts facts;  // of the machine
  // See Environment::open_runtime.
  std::function<Result<std::vector<ActorSpec>>(agent::AgentSetup&)> open_runtime;
};

// Chooses the container runtime. Without --runtime, a node keeps the one that it used before.
// Writes no files. The error says why the runtime cannot be used, and what to do.
Status choose_runtime(options::Options& options);

// Frees disk space. Call this before opening the replica, which fails while a pod keeps the disk
// full.
void make_room_to_start(const options::Options& options);

// Opens the runtime that the options select, and adds it to `setup` with everything else that real
// containers need. Returns the actors that belong to it. The error says what the runtime needs on
// this machine, and what to do.
Result<std::vector<ActorSpec>> open_containers(const options::Options& options,
                                               agent::AgentSetup& setup);

class Agents {
 public:
  static Result<std::unique_ptr<Agents>> create(const options::Options& options,
                                                AgentsSetup common);
  ~Agents();

  // Returns the actors for the node's tree: agent, registrar and pods. Those of simulated nodes are
  // below "simulated".
  std::vector<ActorSpec> tree();
  std::vector<runtime::RuntimeRef> runtimes() const;
  const agent::AgentSetup& own_setup() const { return *own_.setup; }
  // Stops the pods of the real node permanently. Blocks for a bounded time until they have stopped.
  void stop_pods(const Clock& clock) const;
  // Call this when the local replica has applied changes of these kinds.
  void changed(const store::ResourceFilter& of, Revision revision) const;
  // Returns null unless this process represents the node.
  std::shared_ptr<const agent::AgentSetup> setup_of(const std::string& node) const;
  agent::AgentSetups setups() const;
  // These convert between a pod's uid in the API and in the runtime, which differ for static pods.
  Uid runtime_uid(const Uid& in_api) const;
  std::function<Uid(const Uid&)> api_uids() const;
  // Notifies the simulated nodes whose pods or Node objects have changed. They write no volumes, so
  // they need no other changes: a pod that lacks a ConfigMap or Secret retries every few seconds.
  void notify_simulated(const std::vector<store::Change>& changes) const;
  // Call this when a snapshot has replaced the state.
  void notify_all_simulated(Revision revision) const;
  // Returns the agent of a node that this process represents, or null.
  const agent::AgentRef* find(const std::string& node) const;

 private:
  struct Hosted {
    std::shared_ptr<const agent::AgentSetup> setup;
    agent::AgentRef agent;
  };
  Hosted own_;
  std::vector<ActorSpec> runtime_actors_;
  std::vector<Hosted> simulated_;
  std::map<NodeName, agent::AgentRef, std::less<>> simulated_by_name_;
};

}  // namespace shoal::daemon
