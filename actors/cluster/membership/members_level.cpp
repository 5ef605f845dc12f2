// The part of MembersActor that handles the feature level.
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/rules/upgrade.hpp"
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

// The member record says `knows_workers` only once an older program cannot start here, because such
// a program would leave the record as it is.
void MembersActor::exclude_older_programs() {
  const std::string& directory = cluster_->setup.data_dir;
  if (excludes_older_ || excluding_) return;
  if (directory.empty()) return void(excludes_older_ = true);
  const auto version = log::read_version(directory);
  excludes_older_ =
      version.ok() && (!*version || (*version)->format >= log::directory_format_level);
  if (excludes_older_ || cluster_->snapshot().get(level_hold_key)) return;
  // After a restart, the state may be older than the hold.
  excluding_ = true;
  cluster_->setup.catch_up(reply_here<Done>(write_timeout, [this](const Result<Done>& current) {
    excluding_ = false;
    if (current.ok() && !cluster_->snapshot().get(level_hold_key))
      if (const Status raised = log::raise_format(cluster_->setup.data_dir); !raised.ok())
        return log_warning("level_not_noted", {{"reason", raised.message()}});
    rounds_.soon();
  }));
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
