#pragma once
// ControllerSessions is the part of the LeadsActor for one Controller. It keeps the Controller's
// sessions on this node, activates one of their programs if the node may host the shard, releases
// the shard when none is left, and writes the status. Only that actor may use it.

#include <deque>
#include <optional>
#include <vector>

#include "actors/controllers/runner/external_controller.hpp"
#include "node/api/sessions/rules/controller_status.hpp"
#include "node/api/sessions/setup.hpp"

namespace shoal::sessions {

class Replicas {
 public:
  Replicas(Context& context, std::shared_ptr<const SessionsSetup> setup, std::string name);
  ~Replicas();  // closes all connections
  Replicas(const Replicas&) = delete;
  Replicas& operator=(const Replicas&) = delete;

  void add(std::shared_ptr<Session> session);
  void end_all(const external::Goodbye& why);
  // Checks the sessions, activates or deactivates a program, and writes the status.
  void update(const objects::View& view);
  size_t sessions() const { return replicas_.size(); }  // including those that are closing
  // Whether this object may be destroyed. Call update() first.
  bool is_idle() const;

 private:
  using Controller = objects::Typed<external::Controller>;
  struct Replica {
    std::shared_ptr<Session> session;
    api::Time since;
    SessionState state = {};
    MonoTime next_check = MonoTime::min();  // of its permission
    std::optional<MonoTime> closed_at = {}, ended_at = {};
    bool can_lead() const { return state.hello && !state.silent && !state.end; }
  };
  struct Lead {
    std::shared_ptr<Session> session;
    std::shared_ptr<controllers::ProgramLink> link;
    Uid uid;  // of the Controller
    int64_t generation = 0;
    external::ControllerReplica replica;
    std::string mismatch;
  };

  // replicas.cpp
  void update_replica(Replica& replica, const objects::View& view, bool check_now);
  void check_lead(const objects::View& view, const Controller& controller);
  void start_lead(const objects::View& view, const Controller& controller);
  void end_lead(bool blames_program);
  bool has_candidate() const;
  external::ControllerReplica listed(const Replica& replica) const;
  api::Time time_now() const;

  // replicas_status.cpp
  void write(const objects::View& view, const Controller& controller);
  LocalSessions local_sessions(const objects::View& view) const;
  log::Transaction status_write(const objects::View& view, const Controller& controller,
                                external::ControllerStatus status);
  void propose(log::Transaction transaction);

  Context& context_;
  const std::shared_ptr<const SessionsSetup> setup_;
  const std::string name_, shard_;
  std::vector<Replica> replicas_;  // oldest first
  std::optional<Lead> lead_;
  bool stopping_ = false;  // the actors of the last active program have not ended yet
  size_t awaited_ = 0;     // StartChild requests that the supervisor has not answered yet
  MonoTime next_lead_ = MonoTime::min();
  // These are kept until a status that contains them has been committed.
  std::deque<external::ControllerSessionEnd> ended_;
  std::shared_ptr<const controllers::ControllerReport> last_report_;
  bool writing_ = false;
  bool write_failed_ = false;
  MonoTime written_at_{};
};

}  // namespace shoal::sessions
