#pragma once
// AgentActor manages the pods of this node. After a notification, it finds the pods that are bound
// to the node with an index of the replica, and starts an actor for each. Before the node may
// report Ready, the agent begins to stop pods that should not run here any more. It also writes the
// status of pods. Writes are limited in number and guarded by the node's epoch.

#include <deque>
#include <map>
#include <set>

#include "node/agent/admission.hpp"
#include "node/agent/log_reader.hpp"
#include "node/agent/node_parts.hpp"
#include "node/agent/pod_actor.hpp"
#include "node/agent/pod_measures.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::agent {

inline constexpr Duration relist_every = 30s;

class AgentActor final
    : public Actor<AgentActor, Changed, RuntimeExit, RuntimeDue,
                   std::shared_ptr<const PodStatusReport>, std::shared_ptr<const PodGone>,
                   std::shared_ptr<const ReadLog>> {
 public:
  AgentActor(Context& context, std::shared_ptr<const NodeParts> parts);
  Status start() override;
  void on(const Changed& m);
  void on(const RuntimeExit& m);
  void on(const RuntimeDue& m);
  void on(const std::shared_ptr<const PodStatusReport>& m);
  void on(const std::shared_ptr<const PodGone>& m);
  void on(const std::shared_ptr<const ReadLog>& m);

 private:
  using RuntimeStatusPtr = std::shared_ptr<const runtime::SandboxStatus>;
  struct Seen {
    Uid uid;
    Revision revision;
    std::vector<std::string> references;  // keys of the objects that configure the pod
  };

  // agent_actor.cpp: managing pods
  void check_soon();
  void reconcile();
  void catch_up();
  void adopt(NodeEpoch epoch);
  void adopted(NodeEpoch epoch, std::vector<runtime::SandboxStatus> all, MonoTime asked);
  bool stop_orphan(const RuntimeStatusPtr& orphan, size_t namesakes);
  void kill_orphan(const Uid& uid);
  void finish_adoption(NodeEpoch epoch);
  void remove_stale_folders();
  void allocate(const core::Pod& pod);
  void relist();
  void bring_pods(const objects::View& view);
  bool is_seen(std::string_view id, const store::Object& object) const;
  void see_pod(const core::Pod& pod, const store::ObjectPtr& stored);
  void see_unreadable(const store::ObjectPtr& stored);
  void see_mirror(const core::Pod& pod, const std::string& id);
  bool may_be_static(const Uid& uid) const;
  void see_own_node(const objects::View& view);
  void see_references(const store::Snapshot& snapshot);
  void check_node(const store::Snapshot& snapshot);

  // log_reader.cpp: one step of a log reader
  void read_log(const std::shared_ptr<void>& session);

  // agent_writes.cpp: writing status
  void write_next();
  bool has_spare_permit();
  void write(const PodStatusReport& report);
  Result<std::optional<log::Transaction>> plan(const PodStatusReport& report);

  const AgentSetup& setup() const { return *parts_->setup; }

  std::shared_ptr<const NodeParts> parts_;
  NodeEpoch epoch_;
  bool caught_up_ = false;
  bool adopting_ = false;
  bool adopted_ = false;
  std::set<Uid> orphans_;       // pods that are being killed because they should not run here
  std::map<Uid, RuntimeStatusPtr>
      found_;  // pods found by the last adoption whose actors have not started yet
  // The pods of this node in the state with which the agent started, until the first adoption.
  std::map<Uid, store::ObjectPtr> before_start_;
  bool reconcile_due_ = false;
  std::optional<MonoTime> relisted_;
  MonoTime looked_{};
  std::map<std::string, Seen, std::less<>> seen_;  // by "<namespace>/<name>"
  // Key of a ConfigMap or Secret -> its last known revision.
  std::map<std::string, Revision> references_;
  Revision keys_seen_;
  Revision node_seen_;
  Admission admission_;
  std::set<std::string> mirrors_;   // mirror pods, which have no actors
  std::set<std::string> stopping_;  // pods whose actors are being stopped
  std::deque<std::shared_ptr<const PodStatusReport>> waiting_;
  size_t inflight_ = 0;
  std::vector<WritePermits::Permit> permits_;  // one for each write in flight
  bool awaits_permit_ = false;
  ReportGauge runtime_status_;
  size_t log_readers_ = 0;
  std::optional<TimerId> due_;
};

}  // namespace shoal::agent
