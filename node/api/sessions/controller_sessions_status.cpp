// Writes the status of a Controller, and releases its shard.

#include "actors/controllers/external/session_reader.hpp"
#include "node/api/sessions/controller_sessions.hpp"
#include "node/api/sessions/rules/shard_holder.hpp"

namespace shoal::sessions {
namespace {

// The minimum time between two status writes of a node: if the programs have changed, and if only
// their progress has.
constexpr Duration programs_period = 100ms, progress_period = 1s;
constexpr Duration status_outcome_deadline = 45s;  // longer than the proposer keeps trying

// The texts can quote the program.
Progress progress_of(const controllers::ControllerReport& report) {
  using external::printable;
  Progress progress;
  progress.reconciles = static_cast<int64_t>(report.reconciles);
  progress.writes = static_cast<int64_t>(report.writes);
  progress.errors = static_cast<int64_t>(report.errors);
  progress.failing_count = static_cast<int64_t>(report.failing_count);
  for (const auto& each : report.failing) {
    auto& failure = progress.failing.emplace_back();
    failure.namespace_ = each.namespace_;
    failure.name = each.name;
    failure.reason = each.reason;
    failure.message = printable(each.message);
    failure.crashes = static_cast<int32_t>(each.crashes);
  }
  for (const auto& each : report.fights) {
    auto& fight = progress.fights.emplace_back();
    fight.namespace_ = each.namespace_;
    fight.name = each.name;
    fight.object = printable(each.object);
    fight.field = printable(each.field);
    fight.manager = printable(each.manager);
  }
  return progress;
}

}  // namespace

bool ControllerSessions::is_idle() const {
  return programs_.empty() && !active_ && !stopping_ && !writing_ && awaited_ == 0 &&
         context_.now() - written_at_ > progress_period;
}

LocalSessions ControllerSessions::local_sessions(const objects::View& view) const {
  LocalSessions local;
  local.node = setup_->node();
  local.ended.assign(ended_.begin(), ended_.end());
  if (last_report_) local.progress = progress_of(*last_report_);
  if (active_ && view.snapshot().shard_host(shard_) == local.node) {
    if (const auto report = active_->link->report(); report.epoch != 0) {
      local.active = {active_->replica, static_cast<int64_t>(report.epoch), report.problem_reason,
                      report.problem_message, active_->mismatch};
      local.progress = progress_of(report);
    }
  }
  for (const Program& program : programs_)
    if (program.is_candidate() && !(active_ && active_->id == program.id()))
      local.standbys.push_back(listed(program));
  return local;
}

void ControllerSessions::write(const objects::View& view, const Controller& controller) {
  const Duration waited = context_.now() - written_at_;
  if (writing_ || (write_failed_ && waited < programs_period)) return;
  const bool releases =
      !active_ && !has_candidate() && view.snapshot().shard_host(shard_) == setup_->node();
  if (!releases && waited < programs_period) return;
  log::Transaction transaction;
  // The next holder finds the suspects in the status, so it is written together with the release.
  // But a status that cannot be written must not keep the shard here.
  if (controller && !(releases && write_failed_)) {
    auto status =
        next_status(*controller, local_sessions(view), view.snapshot(), shard_, context_.wall());
    const auto& old = controller->status;
    const bool is_urgent = releases || !(status.active == old.active) ||
                           !(status.standbys == old.standbys) || status.epoch != old.epoch;
    if (status == old) {
      ended_.clear();
      last_report_ = nullptr;
    } else if (is_urgent || waited >= progress_period) {
      transaction = status_write(view, controller, std::move(status));
    }
  }
  if (releases) transaction.records.push_back(release_shard(view.snapshot(), shard_));
  if (!transaction.writes.empty() || !transaction.records.empty()) propose(std::move(transaction));
}

// The result is empty if an admission policy refuses the write.
log::Transaction ControllerSessions::status_write(const objects::View& view,
                                                  const Controller& controller,
                                                  external::ControllerStatus status) {
  api::WriteContext write;
  write.caller = {"system:apiserver", "", {std::string(api::group_masters)}};
  write.now = context_.wall();
  const schema::Kind& kind = objects::View::kind_of<external::Controller>();
  schema::Box next(*kind.structure);
  next.as<external::Controller>() = *controller;
  next.as<external::Controller>().status = std::move(status);
  auto planned = api::plan_update(write, view, kind, "", name_, std::move(next), api::Part::status);
  written_at_ = context_.now();
  return planned.ok() ? std::move(planned->transaction) : log::Transaction();
}

void ControllerSessions::propose(log::Transaction transaction) {
  transaction.user = "system:apiserver";
  writing_ = true;
  written_at_ = context_.now();
  const bool has_status = !transaction.writes.empty();
  const auto done = [this, has_status, ended = ended_,
                     report = last_report_](const Result<store::Outcome>& outcome) {
    writing_ = false;
    write_failed_ = !outcome.ok() || !outcome->committed();
    (void)setup_->leads_actor.send(Changed{});
    if (write_failed_ || !has_status) return;
    for (const auto& end : ended) std::erase(ended_, end);
    if (last_report_ == report) last_report_ = nullptr;
  };
  setup_->controllers->propose(std::move(transaction),
                               reply_here<store::Outcome>(context_, status_outcome_deadline, done));
}

}  // namespace shoal::sessions
