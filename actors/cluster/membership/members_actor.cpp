#include "actors/cluster/membership/members_actor.hpp"

#include <filesystem>

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/identity/note_files.hpp"
#include "actors/cluster/membership/member_changes.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

// While members are changing.
constexpr Duration members_check_soon = std::chrono::milliseconds(100);
constexpr Duration members_check_seldom = std::chrono::seconds(2);
constexpr Duration change_deadline = std::chrono::seconds(2);
constexpr Duration tokens_check_every = std::chrono::minutes(1);

}  // namespace

MembersActor::MembersActor(Context& context, ClusterContextPtr cluster,
                           std::shared_ptr<UpstreamRequests> upstream)
    : Actor(context),
      cluster_(std::move(cluster)),
      upstream_(std::move(upstream)),
      rounds_(context, members_check_soon, members_check_seldom, [this] { reconcile(); }),
      spread_(cluster_->setup.spread_after),
      membership_(context, cluster_) {}

Status MembersActor::start() {
  rounds_.begin();
  return {};
}

void MembersActor::on(const CheckMembers&) {
  reconcile();
}

void MembersActor::reconcile() {
  membership_.reconcile();
  if (asking_) {
    requeue_after_ = true;
    return;
  }
  save_members_file();
  follow_own_role();
  if (cluster_->witness())
    return report_levels();  // never leads, and was registered when it joined
  if (cluster_->worker()) return report_record();
  if (!register_self(cluster_)) rounds_.soon();
  if (!cluster_->leads()) return;
  write_token_file();
  drop_expired_tokens();
  asking_ = true;
  cluster_->setup.raft.send_unbounded(replica::GetStatus{
      reply_here<raft::RaftStatus>(status_deadline, [this](Result<raft::RaftStatus> status) {
        asking_ = false;
        if (status.ok() && status->role == raft::Role::leader)
          judge(*status);
        else
          rounds_.soon();  // RaftActor has not yet published its latest state
        if (requeue_after_) {
          requeue_after_ = false;
          reconcile();
        }
      })});
}

// A new leader may not have applied all entries of earlier leaders. Members that joined with these
// entries would be unknown and be removed. Therefore it waits until it has applied an entry of its
// own term.
bool MembersActor::knows_members(const raft::RaftStatus& status) const {
  return cluster_->setup.disk->log().term(cluster_->snapshot().applied()) == status.term;
}

void MembersActor::judge(const raft::RaftStatus& status) {
  if (!knows_members(status)) return rounds_.soon();
  // Uses the state and not the directory, which is updated later.
  const auto stored = cluster_->records.of(cluster_->snapshot());
  if (!stored->unreadable.empty()) return;
  raise_level(status);
  const auto members = std::make_shared<const Members>(without_workers(stored->all));
  if (!settled(*members, status)) rounds_.soon();
  // This leader is being removed from the cluster, so another member must complete the change.
  if (!members->empty() && !find_member(*members, status.id)) {
    for (MemberId id : status.membership.voters) {
      if (id == status.id || status.membership.is_witness(id)) continue;
      cluster_->setup.raft.send_unbounded(replica::TransferLeadership{id, {}});
      return;
    }
    return;
  }
  auto change = decide_membership(*members, status);
  if (!change) change = spread_.due(decide_spread(*members, status), context().now());
  if (!change) return;
  asking_ = true;
  cluster_->setup.raft.send_unbounded(replica::ChangeMembers{
      std::move(*change), reply_here<Done>(change_deadline, [this](Result<Done> done) {
        asking_ = false;
        if (!done.ok() && done.status().code() != Code::conflict)
          log_warning("membership_not_changed", {{"reason", done.status().message()}});
      })});
}

// Saves the addresses of the replicas, in case this node loses its log (identity.hpp).
void MembersActor::save_members_file() {
  const auto& directory = cluster_->setup.identity_dir;
  if (directory.empty()) return;
  const auto all = cluster_->directory.members();
  auto now = std::make_shared<Members>(members_to_save(*all, cluster_->name()));
  if (!now->contains(cluster_->name())) return;
  const bool saved = kept_ && *kept_ == *now;
  if (noted_count_ == all->size() && saved) return;
  noted_count_ = all->size();
  // An existing note is kept up to date after --init was removed.
  std::error_code error;
  if (cluster_->setup.init ||
      std::filesystem::is_regular_file(cluster_note_of(cluster_->setup.data_dir), error))
    if (auto noted = save_cluster_note(cluster_->setup.data_dir, cluster_->name(), *all);
        !noted.ok())
      log_error("cluster_note_not_saved", {{"reason", noted.message()},
                                           {"remedy",
                                            "remove --init, because this machine would not notice "
                                            "the loss of its data directory"}});
  if (saved) return;
  auto status = save_members(directory, *now);
  if (status.ok())
    kept_ = std::move(now);
  else
    log_warning("members_not_saved", {{"reason", status.message()}});
}

// A node that has created or restored a cluster writes a first token for its administrator, but
// only while it is alone.
void MembersActor::write_token_file() {
  const auto& directory = cluster_->setup.data_dir;
  if (token_asked_ || directory.empty() || !cluster_->founder()) return;
  if (!cluster_->directory.find(cluster_->setup.self.id) ||
      cluster_->directory.members()->size() > 1)
    return;
  const std::string path = directory + "/join-token";
  token_asked_ = true;
  std::error_code error;
  if (std::filesystem::exists(path, error)) return;
  make_token(cluster_, join_token_life, JoinRole::node,
             reply_here<std::string>(write_timeout, [this, path](Result<std::string> text) {
               auto status = text.ok() ? write_private_file(path, *text + "\n") : text.status();
               if (status.ok()) return;
               token_asked_ = false;
               log_warning("join_token_not_written", {{"reason", status.message()}});
             }));
}

void MembersActor::drop_expired_tokens() {
  if (!token_checks_.once_per(context().now(), tokens_check_every)) return;
  const auto state = cluster_->snapshot();
  const auto validity = token_validity(*cluster_);
  if (!validity.ok()) return;
  auto transaction = plan_token_cleanup(state, *validity);
  if (!transaction.writes.empty())
    cluster_->propose(std::move(transaction), write_timeout, [](auto) {});
}

}  // namespace shoal::cluster
