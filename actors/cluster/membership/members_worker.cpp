// The part of MembersActor that runs on a worker.
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/membership/worker_records.hpp"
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

void MembersActor::take_answer(const RecordAnswer& answer) {
  if (std::exchange(refusal_, answer.refusal) != answer.refusal && !refusal_.empty())
    log_error("node_not_registered", {{"reason", refusal_}});
  if (answer.issuer == membership_.worker_issuer) return;
  const auto& directory = cluster_->setup.identity_dir;
  const Status kept = directory.empty() ? Status() : keep_join_issuer(directory, answer.issuer);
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
