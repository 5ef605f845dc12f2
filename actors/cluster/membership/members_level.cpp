// The part of MembersActor that handles the feature level.
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/log/directory/version_file.hpp"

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

// Like a feature level, this waits for the programs of the others, and while the level is held. A
// state without this program's own record may be older than the hold.
void MembersActor::exclude_older_programs() {
  if (has_raised_format_ || cluster_->setup.data_dir.empty()) return;
  const auto state = cluster_->snapshot();
  const auto stored = cluster_->records.of(state);
  if (!stored->all.contains(cluster_->name()) || state.get(level_hold_key) ||
      !check_programs_know_workers(stored->all).ok())
    return;
  const Status raised = log::raise_format(cluster_->setup.data_dir);
  has_raised_format_ = raised.ok();
  if (!raised.ok()) log_warning("level_not_noted", {{"reason", raised.message()}});
}

// Repeated at every check until the member record is correct.
void MembersActor::report_levels() {
  const auto own = cluster_->directory.find(cluster_->name());
  const auto leader = cluster_->directory.find(cluster_->setup.leadership->leader());
  if (!own || !leader || (own->levels() == cluster_->setup.self.levels() && own->knows_workers))
    return;
  Member self = *own;
  self.knows_workers = true;
  self.set_levels(cluster_->setup.self.levels());
  (void)cluster_->send(leader->name, Program{std::move(self)});
}

}  // namespace shoal::cluster
