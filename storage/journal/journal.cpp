#include "storage/journal/journal.hpp"

#include <algorithm>

#include "storage/store/key.hpp"

namespace shoal::journal {
namespace {

// The server makes uids of 36 bytes. A tenant can put a far longer one into an owner reference,
// where it names no object and would only enlarge the journal.
constexpr size_t owner_bytes_max = 64;

bool is_recorded(std::string_view key) {
  return !key.starts_with("/events/") && !key.starts_with("coordination.k8s.io/leases/");
}

// Maps each key that has a precondition on its version to this version; 0: it must not exist.
using Versions = std::vector<std::pair<std::string_view, Revision>>;

Versions replaced_versions(const log::Transaction& transaction) {
  Versions versions;
  for (const auto& precondition : transaction.preconditions) {
    if (const auto* at = std::get_if<log::precondition::AtRevision>(&precondition))
      versions.emplace_back(at->key, at->revision);
    else if (const auto* absent = std::get_if<log::precondition::Absent>(&precondition))
      versions.emplace_back(absent->key, Revision{});
  }
  std::ranges::sort(versions);
  return versions;
}

void describe_write(const log::Write& write, const Versions& versions, Record& record) {
  record.key = write.key;
  record.uid = write.uid;
  for (const auto& index : write.indexes)
    if (index.index == store::owner_index && store::owner_uid(index).size() <= owner_bytes_max &&
        record.owners.size() < owners_max)
      record.owners.emplace_back(store::owner_uid(index));
  const auto version = std::ranges::lower_bound(versions, std::string_view(write.key), {},
                                                &Versions::value_type::first);
  const bool known = version != versions.end() && version->first == write.key;
  if (known) record.previous = version->second;
  const bool creates = known && !record.previous;
  record.verb = !write.body ? Verb::remove : creates ? Verb::create : Verb::update;
}

}  // namespace

std::vector<PendingRecord> pending_records_of(const log::Transaction& transaction,
                                              const Cause& cause, std::string_view actor,
                                              WallTime now) {
  std::vector<PendingRecord> pending;
  Versions versions;
  for (size_t position = 0; position < transaction.writes.size(); ++position) {
    const log::Write& write = transaction.writes[position];
    if (!is_recorded(write.key)) continue;
    if (pending.empty()) versions = replaced_versions(transaction);
    auto record = std::make_shared<Record>();
    describe_write(write, versions, *record);
    record->trigger = cause.wake.trigger;
    record->cause = cause.wake.first;
    record->later_cause = cause.wake.last;
    record->actor = actor;
    if (cause.wake.trigger == Trigger::request) {
      record->user = transaction.user.substr(0, reason_bytes_max);
      record->trace = transaction.trace.value;
    }
    record->reason = cause.reason_of ? cause.reason_of(write).substr(0, reason_bytes_max)
                                     : cause.reason.substr(0, reason_bytes_max);
    record->proposed = now;
    pending.push_back({position, std::move(record)});
  }
  return pending;
}

void Journal::add(RecordPtr record) {
  records_.push_back(std::move(record));
  if (records_.size() <= records_max_) return;
  forgotten_ = std::max(forgotten_, records_.front()->revision);
  records_.pop_front();
}

Journal::Selection Journal::select(std::string_view namespace_) const {
  Selection selection{{}, forgotten_};
  for (const RecordPtr& record : records_) {
    const std::string_view own = store::split_key(record->key).namespace_;
    if (namespace_.empty() || own.empty() || own == namespace_) selection.records.push_back(record);
  }
  return selection;
}

}  // namespace shoal::journal
