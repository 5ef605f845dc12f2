#pragma once
// ProxyActor stands for one long-lived actor of an external program. Each incarnation starts that
// actor with a new id, and stops it when it ends, also by a kill. If the actor fails, the proxy
// fails, so that its supervisor restarts both with backoff. Reports and messages of the actor pass
// through the proxy's mailbox, where traces and faults see them.

#include "actors/controllers/runner/controllers.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::controllers {

class ProxyActor final : public Actor<ProxyActor, ProxyMail> {
 public:
  ProxyActor(Context& context, std::string path, Ref<ControllerMail> shard, Duration poll_period);
  ~ProxyActor() override;
  Status start() override;

  void on(const Configured&) { sync(); }
  void on(const external::ActorReport&) { sync(); }
  void on(const external::ActorEnded&) { sync(); }
  void on(const MessageOut& m) { (void)m.receiver.send(MessageIn{proxy_.path, m.message}); }
  void on(const MessageIn& m) { shard_.send_unbounded(PassMessage{proxy_, m}); }
  // Makes up for lost messages, and ends the wait for an actor that does not stop.
  void on(const PollProxy&) { sync(true, true); }
  void on(const ProxySynced& m);

 private:
  void sync(bool force_start = false, bool polls_again = false);

  const Proxy proxy_;
  const Ref<ControllerMail> shard_;
  const Duration poll_period_;
};

}  // namespace shoal::controllers
