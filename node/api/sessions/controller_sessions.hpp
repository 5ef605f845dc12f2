#pragma once
// ControllerSessions is the part of the LeadsActor for one Controller. It keeps the Controller's
// sessions on this node, activates one of their programs if the node may host the shard, releases
// the shard when none is left, and writes the status. Only that actor may use it.

#include <deque>
#include <optional>
#include <vector>

#include "actors/controllers/runner/program_link.hpp"
#include "node/api/sessions/rules/controller_status.hpp"
#include "node/api/sessions/setup.hpp"

namespace shoal::sessions {

class ControllerSessions {
 public:
  ControllerSessions(Context& context, std::shared_ptr<const SessionsSetup> setup,
                     std::string name);
  ~ControllerSessions();  // closes all connections
  ControllerSessions(const ControllerSessions&) = delete;
  ControllerSessions& operator=(const ControllerSessions&) = delete;

  void add(OpenSession opened, Ref<SessionMail> actor);
  bool has(uint64_t id) const;
  // Returns true if update() should be called at once, because the session has begun or ended.
  bool note(const SessionReport& report);
  // Passes a review to the active program.
  void ask(const cluster::AskController& request) const;
  void end_all(const external::Goodbye& why);
  // Checks the sessions, activates or deactivates a program, and writes the status.
  void update(const objects::View& view);
  size_t sessions() const { return programs_.size(); }  // including those that are closing
  // Whether this object may be destroyed. Call update() first.
  bool is_idle() const;

 private:
  using Controller = objects::Typed<external::Controller>;
  struct Program {
    OpenSession opened;
    Ref<SessionMail> actor;
    api::Time since;
    SessionState state = {};  // as last reported, or with the reason for which this actor ends it
    MonoTime next_check = MonoTime::min();  // of its permission
    std::optional<MonoTime> closed_at = {}, ended_at = {};
    bool is_candidate() const { return state.hello && !state.silent && !state.end; }
    uint64_t id() const { return opened.id; }
    // update_program() tells the session.
    void end(external::Goodbye why) {
      if (!state.end) state.end = std::move(why);
    }
  };
  struct Active {
    uint64_t id = 0;  // of the session
    Ref<SessionMail> actor;
    std::shared_ptr<controllers::ProgramLink> link;
    Uid uid;  // of the Controller
    int64_t generation = 0;
    external::ControllerReplica replica;
    std::string mismatch;
  };

  // controller_sessions.cpp
  void update_program(Program& program, const objects::View& view, bool check_now);
  void check_active(const objects::View& view, const Controller& controller);
  void activate(const objects::View& view, const Controller& controller);
  void deactivate(bool blames_program);
  bool has_candidate() const;
  external::ControllerReplica listed(const Program& program) const;
  api::Time time_now() const;

  // controller_sessions_status.cpp
  void write(const objects::View& view, const Controller& controller);
  LocalSessions local_sessions(const objects::View& view) const;
  log::Transaction status_write(const objects::View& view, const Controller& controller,
                                external::ControllerStatus status);
  void propose(log::Transaction transaction);

  Context& context_;
  const std::shared_ptr<const SessionsSetup> setup_;
  const std::string name_, shard_;
  std::vector<Program> programs_;  // oldest first
  std::optional<Active> active_;
  bool stopping_ = false;  // the actors of the last active program have not ended yet
  size_t awaited_ = 0;     // StartChild requests that the supervisor has not answered yet
  MonoTime next_activation_ = MonoTime::min();
  // These are kept until a status that contains them has been committed.
  std::deque<external::ControllerSessionEnd> ended_;
  std::shared_ptr<const controllers::ControllerReport> last_report_;
  bool writing_ = false;
  bool write_failed_ = false;
  MonoTime written_at_{};
};

}  // namespace shoal::sessions
