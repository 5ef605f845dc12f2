#pragma once
// LeadsActor (path external/leads) admits the sessions of programs on this node, and keeps a
// ControllerSessions for each Controller that has sessions here or whose status or shard needs a
// correction. It ends all sessions if the node cannot keep up with the cluster, so that the
// programs connect elsewhere. If it is killed, the sessions end too. It has no timer while no
// Controller exists.

#include <map>

#include "node/api/sessions/controller_sessions.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::sessions {

class LeadsActor final : public Actor<LeadsActor, LeadsMail> {
 public:
  LeadsActor(Context& context, std::shared_ptr<const SessionsSetup> setup);
  Status start() override;
  void on(const Changed&);
  void on(const OpenSession& m);
  void on(const SessionReport& m);
  void on(const cluster::AskController& m);

 private:
  void update();
  void sweep(const objects::View& view);
  void tick_after(Duration delay);
  void check_catch_up();
  std::optional<external::Goodbye> why_unfit(const objects::View& view) const;
  Status check_room(const std::string& controller) const;
  ControllerSessions& sessions_of(const std::string& controller);
  size_t sessions() const;

  const std::shared_ptr<const SessionsSetup> setup_;
  std::map<std::string, ControllerSessions> controllers_;
  MonoTime swept_at_{};
  std::optional<Revision> swept_;  // the last change of any Controller at swept_at_
  std::optional<TimerId> timer_;
  MonoTime timer_at_{};
  uint32_t unconfirmed_ticks_ = 0;  // since the leader has confirmed that this replica is current
  bool confirming_ = false;
};

// The key prefix of Controller objects.
inline constexpr std::string_view controllers_prefix = "shoal.dev/controllers/";

}  // namespace shoal::sessions
