#pragma once
// AgentActor manages the pods of this node. After a notification, it finds the pods that are bound
// to the node with an index of the replica, and starts an actor for each. Before the node may
// report Ready, the agent begins to stop pods that should not run here any more. Its parts write
// the status of pods and read their logs.

#include <map>
#include <set>

#include "node/agent/agent.hpp"
#include "node/agent/logs/log_readers.hpp"
#include "node/agent/parts/node_parts.hpp"
#include "node/agent/pod/pod_actor.hpp"
#include "node/agent/resources/admission.hpp"
#include "node/agent/status_writer.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::agent {

inline constexpr Duration relist_every = 30s;

class AgentActor final : public Actor<AgentActor, AgentMail> {
 public:
  // `table` is the object that the other actors read as NodeParts::table.
  AgentActor(Context& context, std::shared_ptr<const NodeParts> parts,
             std::shared_ptr<PodTable> table);
  Status start() override;
  void on(const Changed& m);
  void on(const RuntimeExits& m);
  void on(const PodStatusReport& m) { status_writer_.add(m); }
  void on(const PermitGranted& m) { status_writer_.add_permit(m.permit); }
  void on(const PodGone& m);
  void on(const ReadLog& m) { log_readers_.add(m); }
  void on(const StartStaticPods&);
  void on(const SyncPods&);
  void on(const CaughtUp& m);
  void on(const RetryAdoption&);
  void on(const Relist&);
  void on(const SandboxesListed& m);
  void on(const RemoveOrphan& m);
  void on(const SandboxRemoved& m);
  void on(const FoldersListed& m);
  void on(const ChildStopped& m);
  void on(const StatusWritten& m) { status_writer_.on(m); }
  void on(const ReadMoreLog& m) { log_readers_.read(m.stream); }
  void on(const LogChunkRead& m) { log_readers_.on(m); }

 private:
  using RuntimeStatusPtr = std::shared_ptr<const runtime::SandboxStatus>;
  struct Seen {
    Uid uid;
    Revision revision;
    std::vector<std::string> references;  // keys of the objects that configure the pod
    bool is_pending = false;
    bool is_new = false;  // its actor is new, and reads these objects anyway
  };

  void start_pod_actor(const PodName& name, RuntimeStatusPtr runtime_status,
                       std::optional<Rejection> rejection = {}, LastSeen last_seen = {},
                       bool finished = false);
  void await_exits();
  void check_soon();
  void reconcile();
  void list_sandboxes(std::optional<NodeEpoch> adoption);
  void adopt(const SandboxesListed& listed);
  void finish_relist(const SandboxesListed& listed);
  bool stop_orphan(const RuntimeStatusPtr& orphan, size_t same_name_count);
  void remove_folder(const Uid& uid);
  void finish_adoption(NodeEpoch epoch);
  void allocate(const core::Pod& pod);
  void sync_pods(const objects::View& view);
  void count_pending_pods();
  bool is_seen(std::string_view id, const store::Object& object) const;
  void see_pod(const core::Pod& pod, const store::ObjectPtr& stored);
  void see_unreadable(const store::ObjectPtr& stored);
  void see_mirror(const core::Pod& pod, const std::string& id);
  bool may_be_static(const Uid& uid) const;
  void see_own_node(const objects::View& view);
  void see_references(const store::Snapshot& snapshot);
  void check_node(const store::Snapshot& snapshot);

  const AgentSetup& setup() const { return *parts_->setup; }

  std::shared_ptr<const NodeParts> parts_;
  std::shared_ptr<PodTable> table_;
  NodeEpoch epoch_;
  std::optional<NodeEpoch> adopted_;  // the epoch under which the pods were taken over
  bool caught_up_ = false;
  bool adopting_ = false;
  std::set<Uid> orphans_;  // pods that are being killed because they should not run here
  // Pods found by the last adoption whose actors have not started yet.
  std::map<Uid, RuntimeStatusPtr> found_;
  // The pods that were bound to this node when the agent started. Kept until the first adoption.
  std::map<Uid, store::ObjectPtr> before_start_;
  bool reconcile_due_ = false;
  std::optional<MonoTime> relisted_;
  RateLimiter reconciles_;
  std::map<std::string, Seen, std::less<>> seen_;  // by "<namespace>/<name>"
  // Key of a ConfigMap or Secret -> its last known revision.
  std::map<std::string, Revision> references_;
  Revision keys_seen_;
  Revision node_seen_;
  Admission admission_;
  std::set<std::string> mirrors_;   // mirror pods, which have no actors
  std::set<std::string> stopping_;  // pods whose actors are being stopped
  StatusWriter status_writer_{context(), *parts_, adopted_};
  LogReaders log_readers_{context(), setup()};
};

}  // namespace shoal::agent
