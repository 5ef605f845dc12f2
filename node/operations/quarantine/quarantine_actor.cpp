#include "node/operations/quarantine/quarantine_actor.hpp"

#include "actors/controllers/framework/admit.hpp"
#include "node/base/state/state.hpp"
#include "node/base/writer/writes.capnp.hpp"
#include "node/operations/quarantine/rules/rules.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/operation.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::quarantine {
namespace {

// This actor decodes and writes quarantined objects, so they can make it fail too.
constexpr const char* own_component = "quarantine";
constexpr Duration review_every = 500ms;
constexpr Duration review_retry = 50ms;
constexpr Duration write_timeout = 5s;
constexpr Duration event_repeat = std::chrono::minutes(30);  // Events expire
constexpr size_t examined_at_once_max = 16, writes_at_once_max = 64;

std::string name_of(guard::Failure failure) {
  switch (failure) {
    case guard::Failure::crash:
      return "crash";
    case guard::Failure::stall:
      return "stall";
    case guard::Failure::memory:
      return "memory";
    case guard::Failure::exception:
      break;
  }
  return "exception";
}

objects::Charge charge_of(const guard::StrikeEntry& entry, const NodeName& node) {
  return {std::string(entry.work.component()),
          std::string(entry.work.key()),
          {node, entry.id.load(), name_of(entry.failure)}};
}

void log_strike(const objects::QuarantineRecord& record) {
  const std::string& failure = record.strikes.back().failure;
  if (is_hold(record)) {
    if (is_quarantined(record))
      log_error("namespace_held", {{"objects", record.key},
                                   {"component", record.component},
                                   {"names", record.strikes.size()},
                                   {"id", id_of(record)},
                                   {"times", record.quarantines}});
    return;
  }
  if (!is_quarantined(record))
    return log_warning(
        "object_charged",
        {{"object", record.key}, {"component", record.component}, {"failure", failure}});
  log_error("object_quarantined", {{"object", record.key},
                                   {"component", record.component},
                                   {"failure", failure},
                                   {"id", id_of(record)},
                                   {"times", record.quarantines}});
}

std::string released_ids(const objects::View& view) {
  const auto system = view.get<core::Namespace>("", "kube-system");
  const auto* ids = system ? system->metadata.annotations.get(release_annotation) : nullptr;
  return ids ? *ids : "";
}

// The Events of a hold are stored in its namespace, so that the tenant can read them.
controllers::About about_hold(const objects::View& view, const objects::QuarantineRecord& hold) {
  const std::string name = namespace_of_hold(hold);
  const auto stored = view.snapshot().get(store::namespace_key(name));
  return {"v1", "Namespace", name, name, stored ? stored->uid : Uid()};
}

// An object has one condition, even if several components skip it.
std::string condition_message(const objects::QuarantineRecords& records, const std::string& key) {
  for (const auto& [component, keys] : records.skipped)
    if (const auto stored = records.find(component, key); is_quarantined(stored.record))
      return message_of(stored.record);
  return "";
}

}  // namespace

std::vector<objects::Charge> charges_in(const guard::WorkTable& work, const NodeName& node) {
  std::vector<objects::Charge> charges;
  for (const auto& entry : work.strikes)
    if (entry.is_valid()) charges.push_back(charge_of(entry, node));
  return charges;
}

QuarantineActor::QuarantineActor(Context& context, QuarantineSetup setup)
    : Actor(context), setup_(std::move(setup)), events_(own_component, setup_.node) {}

Status QuarantineActor::start() {
  review_in({});
  return {};
}

void QuarantineActor::on(const ReviewQuarantines&) {
  if (in_flight_ > 0) return;  // another review follows the last outcome
  const objects::View view = setup_.state->view();
  const auto records = view.derived<objects::QuarantineRecords>();
  record_strikes(view, *records);
  if (!setup_.state->leads())
    tracked_.clear();
  else if (in_flight_ == 0)
    maintain(view, *records);
  if (!events_.empty()) write(view, events_.take(view, writes_at_once_max));
  if (!records->all.empty()) review_in(review_every);
}

// A strike stays in the table until a view covers it, so it survives a further crash.
void QuarantineActor::record_strikes(const objects::View& view,
                                     const objects::QuarantineRecords& records) {
  for (auto& entry : setup_.work->strikes) {
    if (!entry.is_valid()) continue;
    const objects::Charge charge = charge_of(entry, setup_.node);
    const auto stored = records.find(charge.component, charge.key);
    if (stored.covers(charge.strike)) {
      entry.id = guard::StrikeEntry::unused;
      continue;
    }
    if (setup_.writer.on_worker()) {
      report_strike(charge);
      continue;
    }
    const auto recording = record_strike(view, charge);
    propose(recording.transaction,
            [written = recording.records] { std::ranges::for_each(written, log_strike); });
  }
}

void QuarantineActor::report_strike(const objects::Charge& charge) {
  if (refused_.contains(charge.strike.id)) return;
  ++in_flight_;
  const auto done = [this, charge](const Result<store::Outcome>& outcome) {
    const bool refused = outcome.status().code() == Code::forbidden;
    if (refused) refused_.insert(charge.strike.id);
    if (refused || node::has_changed(outcome))
      log_warning("object_charged", {{"object", charge.key},
                                     {"component", charge.component},
                                     {"failure", charge.strike.failure}});
    if (--in_flight_ == 0) review_in(review_every);
  };
  setup_.writer.report_strike(
      setup_.node, {charge.component, charge.key, charge.strike.id, charge.strike.failure},
      reply_here<store::Outcome>(6 * write_timeout, done));
}

void QuarantineActor::maintain(const objects::View& view,
                               const objects::QuarantineRecords& records) {
  std::erase_if(tracked_, [&](const auto& each) { return !records.all.contains(each.first); });
  ReviewInput input{.released_ids = released_ids(view), .records = records.all.size()};
  size_t examined = 0;
  for (const auto& [name, stored] : records.all) {
    if (in_flight_ >= writes_at_once_max) return;
    if (has_left_worker(view, stored.record)) {
      propose(stored.remove());
      continue;
    }
    Tracked& tracked = tracked_[name];
    if (tracked.revision != stored.revision) {
      tracked.revision = stored.revision;
      tracked.since = context().now();
      tracked.examined.reset();
      tracked.reported.reset();
    }
    const auto object = view.snapshot().get(stored.record.key);
    if (is_hold(stored.record)) {
      tracked.about = about_hold(view, stored.record);
    } else if (tracked.examined != (object ? object->revision : Revision())) {
      if (++examined > examined_at_once_max) continue;
      examine(view, records, stored.record.key, tracked);
    }
    input.fingerprint = tracked.fingerprint;
    input.unchanged_for = context().now() - tracked.since;
    const auto review = quarantine::review(stored.record, input);
    // Users learn of a quarantine only when a change of the object can end it.
    if (review.action == Review::Action::keep) report(stored.record, tracked);
    carry_out(stored, review, tracked.about);
  }
}

// Computes the fingerprint, and corrects the condition.
void QuarantineActor::examine(const objects::View& view, const objects::QuarantineRecords& records,
                              const std::string& key, Tracked& tracked) {
  const auto stored = view.snapshot().get(key);
  tracked.examined = stored ? stored->revision : Revision();
  tracked.fingerprint = stored ? std::to_string(stored->revision.value) : "";
  tracked.about = {};
  const auto parts = objects::split_key(key);
  const auto kind = stored ? view.find_stored_kind(parts.group, parts.plural) : nullptr;
  if (!kind) return;
  tracked.about = {std::string(kind->api_version), std::string(kind->kind),
                   std::string(parts.namespace_), std::string(parts.name), stored->uid};
  const objects::Quarantine own(view, own_component);
  // The hash of a Secret would let others guess its content.
  if (own.skips(key) || store::encoding_of(*stored) == log::Encoding::encrypted) return;
  const WorkMark mark = own.mark(key);
  const auto object = view.get(*kind, parts.namespace_, parts.name);
  if (!object) return;
  tracked.fingerprint = fingerprint_of(*kind, *object);
  auto changed = with_condition(*kind, *object, condition_message(records, key), context().wall());
  if (!changed) return;
  objects::Plan plan;
  plan.units.push_back(objects::unit_of(objects::update_status_of(*kind, std::move(*changed)),
                                        "show the state of the quarantine"));
  write(view, plan);
}

void QuarantineActor::report(const objects::QuarantineRecord& record, Tracked& tracked) {
  const MonoTime now = context().now();
  if (!is_quarantined(record)) return tracked.reported.reset();
  if (tracked.about.uid.empty() || (tracked.reported && now - *tracked.reported < event_repeat))
    return;
  tracked.reported = now;
  events_.note(tracked.about,
               {true, std::string(objects::quarantined_condition), message_of(record)},
               context().wall(), now);
}

void QuarantineActor::carry_out(const objects::StoredQuarantine& stored, const Review& review,
                                const controllers::About& about) {
  switch (review.action) {
    case Review::Action::keep:
      return;
    case Review::Action::note_fingerprint:
      return propose(stored.replace_with(review.next));
    case Review::Action::forget:
      return propose(stored.remove());
    case Review::Action::release:
      return propose(stored.replace_with(review.next), [this, review, about] {
        if (is_hold(review.next) && !about.uid.empty())
          events_.note(about, {false, "Released", release_message_of(review.next)},
                       context().wall(), context().now());
        log_info("object_released", {{"object", review.next.key},
                                     {"component", review.next.component},
                                     {"reason", review.reason}});
      });
  }
}

void QuarantineActor::write(const objects::View& view, const objects::Plan& plan) {
  api::WriteContext write;
  write.caller = {"system:apiserver", "", {std::string(api::group_masters)}};
  write.manager.name = api::manager_server;
  write.now = context().wall();
  write.seed = context().random().seed();
  for (auto& proposal : controllers::admit(write, view, plan).proposals)
    propose(std::move(proposal.transaction));
}

void QuarantineActor::propose(log::Transaction transaction, std::function<void()> committed) {
  ++in_flight_;
  const auto done = [this, committed](const Result<store::Outcome>& outcome) {
    if (!outcome.ok() || !outcome->committed())
      failed_ = true;
    else if (committed)
      committed();
    // A condition whose write was lost is still missing, although the object has not changed.
    if (!outcome.ok())
      for (auto& [name, tracked] : tracked_) tracked.examined.reset();
    --in_flight_;
    if (in_flight_ != 0) return;
    const Duration delay = failed_ ? review_retry : Duration();
    failed_ = false;
    review_in(delay);
  };
  // If the mailbox is full, the message is destroyed, and its reply reports the error.
  (void)setup_.proposer.send(replica::Propose{std::move(transaction), write_timeout,
                                              reply_here<store::Outcome>(2 * write_timeout, done)});
}

void QuarantineActor::review_in(Duration delay) {
  if (timer_) context().cancel(*timer_);
  timer_ = send_later(delay, ReviewQuarantines{});
}

}  // namespace shoal::quarantine
