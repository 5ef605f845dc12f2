#include "actors/cluster/retention_actor.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration retention_interval = std::chrono::seconds(1);
// Used while a member is low on disk space: deleted objects take space until they are compacted.
constexpr Duration history_when_low = std::chrono::seconds(10);

}  // namespace

RetentionActor::RetentionActor(Context& context, ClusterContextPtr cluster)
    : Actor(context),
      cluster_(std::move(cluster)),
      history_(cluster_->setup.retention.history),
      short_history_(std::min(cluster_->setup.retention.history, history_when_low)),
      events_(cluster_->setup.retention.events),
      rounds_(context, retention_interval, retention_interval, [this] { reconcile(); }) {}

Status RetentionActor::start() {
  rounds_.begin();
  return {};
}

void RetentionActor::on(const CheckRetention&) {
  reconcile();
}

void RetentionActor::reconcile() {
  const auto state = cluster_->snapshot();
  const auto now = context().now();
  history_.note(now, state.revision());
  short_history_.note(now, state.revision());
  events_.note(now, state.revision());
  if (proposing_ || !cluster_->leads()) return;
  auto records = decide_removal(
      state, cluster_->setup.disk->store().window(),
      {cluster_->disks.any_low() ? short_history_.old(now) : history_.old(now), events_.old(now)},
      cluster_->setup.retention.history_bytes_max);
  if (!records.empty()) propose(std::move(records));
}

void RetentionActor::propose(std::vector<log::Record> records) {
  log::Transaction transaction;
  transaction.records = std::move(records);
  proposing_ = true;
  cluster_->propose(std::move(transaction), write_timeout,
                    [back = context().reentry(), this](Result<store::Outcome> outcome) {
                      const bool done = outcome.ok() && outcome->committed();
                      back.post(
                          [this, done] {
                            proposing_ = false;
                            // One expiry removes only a limited number of Events.
                            if (done) reconcile();
                          },
                          "removed");
                    });
}

}  // namespace shoal::cluster
