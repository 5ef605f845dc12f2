#include "actors/cluster/keys/keys_actor.hpp"

#include "actors/cluster/keys/rotation.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "schema/actor/poll_delay.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::keys {
namespace {

constexpr Duration check_every = std::chrono::milliseconds(500);
constexpr Duration outcome_timeout = std::chrono::seconds(31);  // more than a proposal takes
constexpr uint64_t checks_before_helping = 20;
constexpr int step_tries_max = 8;

}  // namespace

Status KeysActor::start() {
  send_later(Duration::zero(), CheckKeys{});
  return {};
}

void KeysActor::install() {
  const auto keys = setup_->keys->current();
  if (keys->generation != installed_ && setup_->install(*keys)) installed_ = keys->generation;
}

void KeysActor::on(const CheckKeys&) {
  install();
  auto work = next_work();
  if (work.writes.empty()) {
    send_later(poll_delay(context().now(), check_every), CheckKeys{});
    return;
  }
  setup_->propose(std::move(work),
                  reply_here<store::Outcome>(outcome_timeout, [this](auto outcome) {
                    const bool committed = outcome.ok() && outcome->committed();
                    send_later(committed ? Duration::zero() : check_every, CheckKeys{});
                  }));
}

log::Transaction KeysActor::next_work() {
  const auto state = setup_->replica->view().snapshot();
  const auto keys = setup_->keys->current();
  const bool leads = setup_->leads();
  auto work = plan_publication(state, setup_->node, setup_->keys->public_key());
  // The leader may be among the nodes that lack the new key, so others help after a while.
  checks_while_inactive_ = keys->active > 0 ? checks_while_inactive_ + 1 : 0;
  if (work.writes.empty() && (leads || checks_while_inactive_ > checks_before_helping))
    work = plan_distribution(state, *keys);
  if (work.writes.empty() && leads) work = plan_cleanup(state);
  if (work.writes.empty() && leads && keys->generation > 0) work = next_secrets(state, *keys);
  return work;
}

// This goes on after a rotation, because a node that is behind can still write with the old key.
log::Transaction KeysActor::next_secrets(const store::Snapshot& state, const KeySet& keys) {
  const std::pair now(keys.generation,
                      state.last_change(store::ResourceFilter::bit_of(secrets_prefix)));
  if (now == encrypted_) return {};
  auto work = plan_encryption(state, keys, cursor_);
  if (work.writes.empty() && cursor_.empty()) encrypted_ = now;
  cursor_ = work.writes.empty() ? "" : work.writes.back().key;
  return work;
}

void KeysActor::on(const Rotate& m) {
  if (m.step == "status") return answer_status(m.reply);
  rotate(m, step_tries_max);
}

void KeysActor::rotate(const Rotate& m, int tries_left) {
  const auto state = setup_->replica->view().snapshot();
  // A new node serves before its next check, and could not read the keys that it creates.
  auto publication = plan_publication(state, setup_->node, setup_->keys->public_key());
  if (!publication.writes.empty() && tries_left > 0) {
    const auto again = [this, m, tries_left](Result<store::Outcome> outcome) {
      if (!outcome.ok()) return m.reply.answer(outcome.status());
      rotate(m, tries_left - 1);
    };
    return setup_->propose(std::move(publication),
                           reply_here<store::Outcome>(outcome_timeout, again));
  }
  auto step =
      plan_step(state, *setup_->keys->current(), m.step, true_clock_of(context().clock()).wall());
  if (!step.ok()) return m.reply.answer(step.status());
  const auto then = [this, m, tries_left](Result<store::Outcome> outcome) {
    if (!outcome.ok()) return m.reply.answer(outcome.status());
    if (outcome->committed()) return answer_status(m.reply);
    if (tries_left == 0) return m.reply.answer(store::to_status(*outcome));
    rotate(m, tries_left - 1);
  };
  setup_->propose(std::move(*step), reply_here<store::Outcome>(outcome_timeout, then));
}

void KeysActor::answer_status(const Reply<RotationStatus>& reply) {
  install();
  const auto state = setup_->replica->view().snapshot();
  reply.answer(rotation_status(state, *setup_->keys->current()));
}

}  // namespace shoal::keys
