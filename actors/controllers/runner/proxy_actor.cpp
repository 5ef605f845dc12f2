#include "actors/controllers/runner/proxy_actor.hpp"

#include "actors/controllers/runner/switchboard.hpp"

namespace shoal::controllers {

ProxyActor::ProxyActor(Context& context, std::shared_ptr<Switchboard> board, std::string path,
                       Ref<ControllerMail> shard)
    : Actor(context),
      board_(std::move(board)),
      proxy_{std::move(path), self()},
      shard_(std::move(shard)) {}

ProxyActor::~ProxyActor() {
  board_->actors.stop(proxy_);
}

Status ProxyActor::start() {
  sync();
  poll_later();
  return {};
}

// Makes up for lost messages, and ends the wait for an actor that does not stop.
void ProxyActor::poll_later() {
  context().later(
      board_->options.bounds.actor_stop_grace,
      [this] {
        sync(true);
        poll_later();
      },
      "poll");
}

void ProxyActor::sync(bool impatient) {
  const auto synced = board_->actors.sync(proxy_, impatient);
  if (synced.changed) (void)shard_.send(Changed{});
  if (synced.removed) context().stop();
  if (!synced.failure.empty()) context().die("the program's actor has failed: " + synced.failure);
}

void ProxyActor::on(const MessageOut& m) {
  board_->actors.forward(proxy_, m);
}

void ProxyActor::on(const MessageIn& m) {
  board_->actors.receive(proxy_, m);
}

}  // namespace shoal::controllers
