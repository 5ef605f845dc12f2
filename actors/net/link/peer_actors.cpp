#include "actors/net/link/peer_actors.hpp"

#include "actors/runtime/services/service.hpp"

namespace shoal::link {
namespace {

class PeerLink final : public Service {
 public:
  explicit PeerLink(std::function<void()> on_death) : on_death_(std::move(on_death)) {}
  ~PeerLink() override {
    if (on_death_) on_death_();
  }
  void drain() override { on_death_ = nullptr; }

 private:
  std::function<void()> on_death_;
};

}  // namespace

ActorSpec PeerActors::tree() const {
  return supervisor("links", {.strategy = Strategy::simple_one_for_one}, {}, supervisor_);
}

void PeerActors::add(const NodeName& peer) {
  if (peers_.insert(peer).second) start(peer);
}

void PeerActors::start(const NodeName& peer) {
  const auto on_death = [gate = gate_, reconnect = reconnect_, peer] {
    gate->post([reconnect, peer] { reconnect(peer); });
  };
  const auto open = [on_death](Context&) -> Result<std::unique_ptr<Service>> {
    return std::unique_ptr<Service>(std::make_unique<PeerLink>(on_death));
  };
  supervisor_.start_child_unbounded(service(peer, "PeerLink", open));
}

// If the peer is added again while its actor is stopping, the supervisor refuses the new actor. It
// is started when the old one has ended.
void PeerActors::remove(const NodeName& peer) {
  if (peers_.erase(peer) == 0) return;
  const auto ended = [gate = gate_, weak = weak_from_this(), peer](const Result<Done>&) {
    gate->post([weak, peer] {
      if (const auto self = weak.lock(); self && self->peers_.contains(peer)) self->start(peer);
    });
  };
  supervisor_.send_unbounded(StopChild{peer, Reply<Done>(ended)});
}

}  // namespace shoal::link
