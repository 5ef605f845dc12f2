#pragma once
// ProxyActor stands for one long-lived actor of an external program. Each incarnation starts that
// actor with a new id, and stops it when it ends, also by a kill. If the actor fails, the proxy
// fails, so that its supervisor restarts both with backoff. Reports and messages of the actor pass
// through the proxy's mailbox, where traces and faults see them.

#include "actors/controllers/runner/actor_table.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::controllers {

class ProxyActor final : public Actor<ProxyActor, ProxyMail> {
 public:
  ProxyActor(Context& context, std::shared_ptr<ExternalState> external_state, std::string path,
             Ref<ControllerMail> shard);
  ~ProxyActor() override;
  Status start() override;

  void on(const Configured&) { sync(); }
  void on(const external::ActorReport&) { sync(); }
  void on(const external::ActorEnded&) { sync(); }
  void on(const MessageOut& m);
  void on(const MessageIn& m);
  void on(const PollProxy&);

 private:
  void sync(bool force_start = false);

  std::shared_ptr<ExternalState> external_state_;
  Proxy proxy_;
  Ref<ControllerMail> shard_;
};

}  // namespace shoal::controllers
