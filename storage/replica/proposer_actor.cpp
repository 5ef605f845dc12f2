#include "storage/replica/proposer_actor.hpp"

#include <utility>

#include "storage/replica/replica_metrics.hpp"

namespace shoal::replica {
namespace {

constexpr Duration check_every = std::chrono::milliseconds(50);
constexpr size_t submit_batch_max = 256;  // transactions in one message to the leader

}  // namespace

ProposerActor::ProposerActor(Context& context, std::shared_ptr<const ProposerSetup> setup)
    : Actor(context), setup_(std::move(setup)) {
  if (setup_->metrics) metrics_ = std::make_unique<ProposerMetrics>(*setup_->metrics);
}
ProposerActor::~ProposerActor() = default;

Status ProposerActor::start() {
  submit(setup_->outbox->waiting());
  check_later();
  return {};
}

void ProposerActor::on(const Propose& m) {
  if (const auto needed = log::level_of(m.transaction);
      needed > log::level_first && needed > setup_->feature_level())
    return m.reply.answer(Status(Code::unavailable, "the cluster has not risen to feature level " +
                                                        std::to_string(needed) + " yet"));
  auto bytes = setup_->outbox->add(m.transaction, context().now() + m.timeout, m.reply);
  if (metrics_ && !bytes.ok()) metrics_->failed.add();
  if (bytes.ok() && !timed_) timed_.emplace(setup_->outbox->newest(), context().now());
  if (bytes.ok() && setup_->outbox->open()) {
    // This message follows those that are already in the mailbox, so that their transactions are
    // sent together.
    if (gathered_.empty()) incarnation().send(SubmitGathered{});
    gathered_.push_back(*std::move(bytes));
  }
  measure();
  check_later();
}

void ProposerActor::on(const Outcomes& m) {
  auto& outbox = *setup_->outbox;
  bool begins = false;
  for (const auto& applied : *m.all) {
    if (applied.origin != outbox.origin()) continue;
    begins |= outbox.outcome(applied.sequence, applied.outcome);
    if (!timed_ || timed_->first != applied.sequence) continue;
    if (metrics_) metrics_->seconds.observe(context().now() - timed_->second);
    timed_.reset();
  }
  measure();
  if (!begins) return;
  submit(outbox.waiting());
  check_later();
}

void ProposerActor::on(const LeaderChanged& m) {
  if (m.leader) submit(setup_->outbox->waiting());
}

// The timer runs only while transactions are waiting.
void ProposerActor::check_later() {
  if (reconcile_due_ || setup_->outbox->size() == 0) return;
  reconcile_due_ = true;
  send_later(check_every, CheckTimeouts{});
}

void ProposerActor::on(const CheckTimeouts&) {
  reconcile_due_ = false;
  auto now = context().now();
  const auto before = setup_->outbox->size();
  setup_->outbox->expire(now);
  auto overdue = setup_->outbox->overdue(now - setup_->repeat_after - setup_->allowance(), now);
  if (const auto expired = before - setup_->outbox->size(); expired > 0) {
    if (metrics_) metrics_->failed.add(expired);
    timed_.reset();
  }
  if (metrics_) metrics_->repeated.add(overdue.size());
  submit(std::move(overdue));
  measure();
  check_later();
}

void ProposerActor::measure() {
  if (metrics_) metrics_->pending.set(static_cast<int64_t>(setup_->outbox->size()));
}

void ProposerActor::submit(std::vector<Bytes> transactions) {
  size_t from = 0;
  while (from < transactions.size()) {
    size_t to = std::min(transactions.size(), from + submit_batch_max);
    if (!setup_->route->submit({transactions.begin() + static_cast<long>(from),
                                transactions.begin() + static_cast<long>(to)}))
      return;  // there is no leader; the next leader gets all waiting transactions
    from = to;
  }
}

}  // namespace shoal::replica
