// The part of MembersActor that handles the feature level.
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {

void MembersActor::raise_level(const raft::RaftStatus& status) {
  if (raising_ || !cluster_->setup.self.levels().know(cluster_->snapshot().feature_level() + 1))
    return;
  auto transaction = plan_raise(cluster_->snapshot(), status.membership.members());
  if (!transaction) return;
  raising_ = true;
  auto reply =
      reply_here<store::Outcome>(2 * write_timeout, [this](Result<store::Outcome> outcome) {
        raising_ = false;
        if (!outcome.ok() || !outcome->committed()) return;  // the next check will try again
        const auto level = cluster_->snapshot().feature_level();
        log_info("feature_level", {{"level", level}});
        reconcile();
      });
  cluster_->propose(std::move(*transaction), write_timeout,
                    [reply](Result<store::Outcome> outcome) { reply.answer(std::move(outcome)); });
}

// Repeated at every check until the member record is correct.
void MembersActor::report_levels() {
  const auto own = cluster_->directory.find(cluster_->name());
  const auto leader = cluster_->directory.find(cluster_->setup.leadership->leader());
  if (!own || !leader || own->levels() == cluster_->setup.self.levels()) return;
  Member self = *own;
  self.set_levels(cluster_->setup.self.levels());
  (void)cluster_->send(leader->name, Program{std::move(self)});
}

}  // namespace shoal::cluster
