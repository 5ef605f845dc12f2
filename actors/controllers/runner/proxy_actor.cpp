#include "actors/controllers/runner/proxy_actor.hpp"

#include "actors/controllers/runner/external_state.hpp"

namespace shoal::controllers {

ProxyActor::ProxyActor(Context& context, std::shared_ptr<ExternalState> external_state,
                       std::string path, Ref<ControllerMail> shard)
    : Actor(context),
      external_state_(std::move(external_state)),
      proxy_{std::move(path), self()},
      shard_(std::move(shard)) {}

ProxyActor::~ProxyActor() {
  external_state_->link->actors.stop(proxy_);
}

Status ProxyActor::start() {
  sync();
  send_later(external_state_->options.bounds.actor_stop_grace, PollProxy{});
  return {};
}

// Makes up for lost messages, and ends the wait for an actor that does not stop.
void ProxyActor::on(const PollProxy&) {
  sync(true);
  send_later(external_state_->options.bounds.actor_stop_grace, PollProxy{});
}

void ProxyActor::sync(bool force_start) {
  const auto synced = external_state_->link->actors.sync(proxy_, force_start);
  if (synced.changed) (void)shard_.send(Changed{});
  if (synced.removed) context().stop();
  if (!synced.failure.empty()) context().die("the program's actor has failed: " + synced.failure);
}

void ProxyActor::on(const MessageOut& m) {
  external_state_->link->actors.forward(proxy_, m);
}

void ProxyActor::on(const MessageIn& m) {
  external_state_->link->actors.receive(proxy_, m);
}

}  // namespace shoal::controllers
