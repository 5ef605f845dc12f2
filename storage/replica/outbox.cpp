#include "storage/replica/outbox.hpp"

#include <algorithm>
#include <utility>

#include "schema/base/check.hpp"

namespace shoal::replica {
namespace {

constexpr size_t probes_max = 8;
constexpr size_t repeated_at_once_max = 256;

Status unconfirmed() {
  return {Code::timeout, "the write was not confirmed in time; it may have happened"};
}

}  // namespace

Outbox::Outbox(log::Origin origin) : origin_(std::move(origin)) {
  begin(origin_.instance);
}

void Outbox::begin(uint64_t instance) {
  origin_.instance = instance;
  open_ = false;
  pending_.erase(opening);
  log::Transaction transaction;
  transaction.origin = origin_;
  transaction.sequence = {opening};
  transaction.records.push_back(log::record::OriginOpen{origin_.name, origin_.instance});
  auto bytes = log::encode(transaction);
  if (bytes.ok()) pending_.emplace(opening, Pending{*bytes, MonoTime{}, MonoTime::max(), {}});
  next_ = std::max(next_, opening + 1);
}

// Gives waiting transactions to the new instance, in the same order. Encoding does not fail here,
// because the origin's name has not changed.
void Outbox::renumber() {
  SHOAL_CHECK(!open_, "only transactions that were never sent move to another instance");
  for (auto& [sequence, pending] : pending_) {
    auto transaction = log::decode_transaction(pending.bytes);
    if (!transaction.ok()) continue;
    transaction->origin = origin_;
    if (auto bytes = log::encode(*transaction); bytes.ok()) pending.bytes = *bytes;
    pending.submitted = {};
  }
}

Result<Bytes> Outbox::add(log::Transaction transaction, MonoTime deadline,
                          Reply<store::Outcome> reply) {
  Status refused;
  if (!pending_.empty() && next_ - pending_.begin()->first >= proposals_in_flight_max)
    refused = {Code::too_many_requests, "too many writes of this node are under way; try again"};
  transaction.origin = origin_;
  transaction.sequence = {next_};
  auto bytes = refused.ok() ? log::encode(transaction) : Result<Bytes>(refused);
  if (!bytes.ok()) {
    reply.answer(bytes.status());
    return bytes.status();
  }
  // A transaction whose deadline has already passed is still sent once. `submitted` is set when it
  // is sent.
  pending_.emplace(next_++, Pending{*bytes, MonoTime{}, deadline, std::move(reply)});
  SHOAL_CHECK(pending_.size() <= proposals_in_flight_max,
              "the store remembers all that may be repeated");
  return bytes;
}

// Answers all transactions without knowing their outcomes. This node may have missed them, because
// it installed a snapshot instead of applying the entries.
void Outbox::give_up() {
  SHOAL_CHECK(open_, "only transactions that were sent have an unknown outcome");
  auto unknown = std::exchange(pending_, {});
  for (auto& [sequence, pending] : unknown) pending.reply.answer(unconfirmed());
}

bool Outbox::outcome(OriginSequence sequence, const store::Outcome& outcome) {
  auto found = pending_.find(sequence.value);
  if (found == pending_.end()) return false;
  // If the instance is closed, neither this transaction nor the waiting ones can be committed under
  // it.
  bool closed = outcome.refusal == store::Refusal::origin;
  const bool reused = outcome.digest && outcome.digest != store::digest_of(found->second.bytes);
  if ((closed || reused) && open_) {
    give_up();
    begin(std::max(closed ? outcome.have : 0, origin_.instance) + 1);
    return true;
  }
  // The opening is repeated.
  if (sequence.value == opening && !closed && !outcome.committed()) return false;
  auto reply = std::move(found->second.reply);
  pending_.erase(found);
  bool begins = closed || sequence.value == opening;
  if (closed) {
    begin(std::max(outcome.have, origin_.instance) + 1);
    renumber();
  } else if (begins) {
    open_ = true;
  }
  reply.answer(outcome);
  return begins;
}

std::vector<Bytes> Outbox::waiting() const {
  SHOAL_CHECK(!open_ || !pending_.contains(opening), "an origin is opened once");
  std::vector<Bytes> all;
  all.reserve(pending_.size());
  for (const auto& [sequence, pending] : pending_)
    if (open_ || sequence == opening) all.push_back(pending.bytes);
  return all;
}

// A late transaction is usually just waiting in an overloaded cluster, and copies of all of them
// would multiply the load. It counts as lost only if a later one has been answered. The newest few
// are repeated anyway: if everything was lost, their answers reveal it.
std::vector<Bytes> Outbox::overdue(MonoTime before, MonoTime now) {
  std::vector<Bytes> late;
  size_t newer = pending_.size();
  for (auto& [sequence, pending] : pending_) {
    --newer;
    if (!open_ && sequence != opening) continue;
    if (pending.submitted == MonoTime{}) pending.submitted = now;
    if (pending.submitted > before || late.size() == repeated_at_once_max) continue;
    const bool overtaken = sequence + newer + 1 < next_;
    if (open_ && !overtaken && newer >= probes_max) continue;
    pending.submitted = now;
    late.push_back(pending.bytes);
  }
  return late;
}

void Outbox::expire(MonoTime now) {
  for (auto it = pending_.begin(); it != pending_.end();) {
    if (it->second.deadline > now) {
      ++it;
      continue;
    }
    SHOAL_CHECK(it->first != opening, "the opening of an origin never expires");
    auto reply = std::move(it->second.reply);
    it = pending_.erase(it);
    reply.answer(unconfirmed());
  }
}

}  // namespace shoal::replica
