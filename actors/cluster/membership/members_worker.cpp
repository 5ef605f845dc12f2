// The part of MembersActor that runs on a worker.
#include "actors/cluster/membership/member_changes.hpp"
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/rules/join.hpp"
#include "actors/cluster/rules/worker_roles.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

// An unchanged record is reported too, because the answer names the current join key.
constexpr Duration record_report_gap = std::chrono::seconds(20);
constexpr Duration record_retry_gap = std::chrono::milliseconds(500);

}  // namespace

void MembersActor::report_record() {
  if (reporting_ || context().now() < report_due_) return;
  reporting_ = true;
  UpdateRecord request{cluster_->setup.self};
  request.wanted.pin = cluster_->setup.identity.key.pin;
  request.reply = reply_here<RecordAnswer>(3 * write_timeout, [this](Result<RecordAnswer> answer) {
    reporting_ = false;
    report_due_ = context().now() + (answer.ok() ? record_report_gap : record_retry_gap);
    rounds_.check(report_due_);
    if (answer.ok()) take_answer(*answer);
  });
  upstream_->ask(record_target, to_remote(WorkerRecordMail(std::move(request))), 2 * write_timeout);
}

// Only a join changes the address (check_worker_host()). Returns whether one was begun.
bool MembersActor::join_from_new_host() {
  const auto members = cluster_->directory.members();
  JoinRequest request{.member = cluster_->setup.self};
  request.member.pin = cluster_->setup.identity.key.pin;
  const auto record = members->find(request.member.name);
  if (record == members->end() || record->second.host == request.member.host) return false;
  const auto replica =
      members->find(choose_upstream(*members, request.member, cluster_->linked_replicas()));
  if (replica == members->end()) return false;
  const auto reply = reply_here<Bytes>(3 * write_timeout, [this](const Result<Bytes>& answer) {
    note_refusal(answer.status().message());
    if (answer.ok() || answer.status().code() == Code::forbidden) return;
    report_due_ = context().now() + record_retry_gap;
    rounds_.check(report_due_);
  });
  cluster_->ask_stranger(replica->second.address(), replica->second.pin, encode(request),
                         2 * write_timeout,
                         [reply](Result<Bytes> answer) { reply.answer(std::move(answer)); });
  return true;
}

void MembersActor::note_refusal(const std::string& refusal) {
  if (refusal_ == refusal) return;
  refusal_ = refusal;
  if (!refusal.empty()) log_error("node_not_registered", {{"reason", refusal}});
}

void MembersActor::take_answer(const RecordAnswer& answer) {
  if (answer.refusal.empty() || !join_from_new_host()) note_refusal(answer.refusal);
  if (answer.issuer == membership_.worker_issuer) return;
  const auto& directory = cluster_->setup.identity_dir;
  const Status kept = directory.empty() ? Status() : save_join_issuer(directory, answer.issuer);
  if (!kept.ok()) return log_warning("members_not_saved", {{"reason", kept.message()}});
  membership_.worker_issuer = answer.issuer;
}

// The next process reads its role from the saved members, so only those count.
void MembersActor::follow_own_role() {
  const auto members = cluster_->setup.identity_dir.empty() ? cluster_->directory.members() : kept_;
  if (!members) return;
  const bool worker = with_known_role(cluster_->setup.self, *members).worker;
  if (worker != cluster_->worker()) cluster_->setup.change_role(worker);
}

}  // namespace shoal::cluster
