#include "actors/timeline/timeline.hpp"

#include <algorithm>
#include <set>

#include "schema/base/text.hpp"
#include "storage/store/key.hpp"

namespace shoal::timeline {
namespace {

using journal::Record;
using journal::Trigger;

struct Entry {
  const Record* record = nullptr;
  const NodeName* node = nullptr;
  Revision cause = {};      // lower than its own revision; 0: none
  Entry* parent = nullptr;  // the entry of the cause, if a node remembers it
  bool selected = false;
  // Set for selected entries, in the order of revisions: the nearest ancestor that is shown, or the
  // entry itself, and the number of hidden entries up to there.
  const Entry* shown = nullptr;
  int64_t hidden = 0;
};
using Entries = std::map<Revision, Entry>;

const Record* record_at(const Entries& entries, Revision revision) {
  const auto found = entries.find(revision);
  return found == entries.end() ? nullptr : found->second.record;
}

// Others may have written the object in between, for example to add a label.
Revision own_last_write(const Entries& entries, const Record& record) {
  constexpr int versions_max = 32;
  const Record* before = record_at(entries, record.previous);
  for (int i = 0; before && i < versions_max; ++i) {
    if (before->actor == record.actor) return before->revision;
    before = record_at(entries, before->previous);
  }
  return record.previous;
}

Revision cause_of(const Entries& entries, const Record& record) {
  if (record.trigger == Trigger::version) return record.previous;
  if (record.trigger == Trigger::progress && !record.cause) return own_last_write(entries, record);
  // A controller's own writes enqueue objects, too. The write of somebody else explains more.
  const Record* first = record_at(entries, record.cause);
  const Record* later = record_at(entries, record.later_cause);
  const bool prefers_later =
      later && later->actor != record.actor && (!first || first->actor == record.actor);
  return prefers_later ? record.later_cause : record.cause;
}

Entries connect(const Journals& journals) {
  Entries entries;
  for (const auto& [node, page] : journals.pages)
    for (const Record& record : page.records)
      entries.emplace(record.revision, Entry{&record, &node});
  for (auto& [revision, entry] : entries) {
    const Revision cause = cause_of(entries, *entry.record);
    if (cause >= revision) continue;
    entry.cause = cause;
    if (const auto found = entries.find(cause); found != entries.end())
      entry.parent = &found->second;
  }
  return entries;
}

// Adds the dependents that only the journals still know.
std::set<std::string_view> family_of(const Subject& subject, const Entries& entries) {
  std::vector<std::string_view> open(subject.family.begin(), subject.family.end());
  std::multimap<std::string_view, std::string_view> dependents;
  const auto home = store::split_key(subject.key).namespace_;
  for (const auto& [revision, entry] : entries) {
    if (entry.record->key == subject.key) open.push_back(entry.record->uid);
    // An owner reference does not reach into another namespace.
    if (!home.empty() && store::split_key(entry.record->key).namespace_ != home) continue;
    for (const auto& owner : entry.record->owners) dependents.emplace(owner, entry.record->uid);
  }
  std::set<std::string_view> family;
  while (!open.empty()) {
    const std::string_view uid = open.back();
    open.pop_back();
    if (uid.empty() || !family.insert(uid).second) continue;
    for (auto [at, end] = dependents.equal_range(uid); at != end; ++at) open.push_back(at->second);
  }
  return family;
}

// Returns the number of entries that are left out because of steps_max.
size_t select_entries(const Subject& subject, Entries& entries) {
  const auto family = family_of(subject, entries);
  for (auto& [revision, entry] : entries)
    entry.selected = entry.record->key == subject.key || family.contains(entry.record->uid) ||
                     (entry.parent && entry.parent->selected);
  std::set<const Entry*> causes;
  size_t kept = 0, left_out = 0;
  for (auto at = entries.rbegin(); at != entries.rend(); ++at) {
    Entry& entry = at->second;
    const bool is_cause = causes.erase(&entry) > 0;
    const bool wanted = is_cause || (entry.selected && entry.record->proposed >= subject.since);
    entry.selected = wanted && kept < (is_cause ? 2 : 1) * steps_max;
    kept += entry.selected;
    left_out += wanted && !entry.selected;
    if (entry.selected && entry.parent) causes.insert(entry.parent);
  }
  return left_out;
}

const char* trigger_name(Trigger trigger) {
  switch (trigger) {
    case Trigger::unknown:
      return "Unknown";
    case Trigger::request:
      return "Request";
    case Trigger::change:
    case Trigger::version:
      return "Change";
    case Trigger::timer:
      return "Timer";
    case Trigger::retry:
      return "Retry";
    case Trigger::scan:
      return "Scan";
    case Trigger::progress:
      return "Progress";
    case Trigger::observation:
      return "Observation";
  }
  return "Unknown";
}

double seconds_of(Duration duration) {
  return static_cast<double>(duration / 1us) / 1e6;
}

live::TimelineStep step_of(const Entry& entry, std::string kind, const Reader& reader) {
  const Record& record = *entry.record;
  live::TimelineStep step;
  step.revision = static_cast<int64_t>(record.revision.value);
  step.trigger = trigger_name(record.trigger);
  if (!entry.parent) step.lostCause = static_cast<int64_t>(entry.cause.value);
  step.hiddenCauses = entry.hidden;
  if (const Entry* parent = entry.shown) {
    step.parent = static_cast<int64_t>(parent->record->revision.value);
    step.delaySeconds = seconds_of(record.proposed - parent->record->proposed);
  }
  step.time = api::MicroTime::from_unix_ns(to_unix_ns(record.proposed));
  step.commitSeconds = seconds_of(record.took);
  step.node = *entry.node;
  step.actor = record.actor;
  if (reader.sees_other_users || record.user == reader.user) step.user = record.user;
  if (record.trace) step.request = to_hex(record.trace);
  step.verb = record.verb == journal::Verb::create   ? "Create"
              : record.verb == journal::Verb::update ? "Update"
                                                     : "Delete";
  const auto key = store::split_key(record.key);
  step.object.apiGroup = key.group;
  step.object.kind = std::move(kind);
  step.object.namespace_ = key.namespace_;
  step.object.name = key.name;
  step.object.uid = record.uid;
  step.reason = record.reason;
  return step;
}

// The time and the revision from which on the nodes should have records.
std::pair<WallTime, Revision> beginning_of(const Subject& subject, const Entries& entries) {
  for (const auto& [revision, entry] : entries) {
    if (entry.record->key != subject.key) continue;
    if (entry.record->verb == journal::Verb::create) return {entry.record->proposed, revision};
    break;
  }
  return {subject.created_at, subject.created};
}

void note_gaps(const Subject& subject, const Journals& journals, const Entries& entries,
               std::vector<std::string>& missing) {
  for (const auto& node : journals.silent)
    missing.push_back(node + " did not answer, so its writes are missing.");
  const auto [time, revision] = beginning_of(subject, entries);
  for (const auto& [node, page] : journals.pages) {
    if (page.started > std::max(time, subject.since))
      missing.push_back(node + " started at " +
                        api::Time::from_unix_ns(to_unix_ns(page.started)).to_string() +
                        " and does not remember earlier writes.");
    if (page.forgotten && page.forgotten >= revision)
      missing.push_back(node + " has dropped writes up to revision " +
                        std::to_string(page.forgotten.value) + " to make room for newer ones.");
  }
}

}  // namespace

live::TimelineStatus build(const Subject& subject, const Journals& journals, const Reader& reader) {
  Entries entries = connect(journals);
  const size_t left_out = select_entries(subject, entries);
  live::TimelineStatus status;
  size_t hidden = 0;
  for (auto& [revision, entry] : entries) {
    if (!entry.selected) continue;
    if (entry.parent) {
      entry.shown = entry.parent->shown;
      entry.hidden = entry.parent->hidden;
    }
    std::string kind = reader.readable_kind(entry.record->key);
    if (kind.empty()) {
      ++entry.hidden;
      ++hidden;
      continue;
    }
    status.steps.push_back(step_of(entry, std::move(kind), reader));
    entry.shown = &entry;
    entry.hidden = 0;
  }
  note_gaps(subject, journals, entries, status.missing);
  if (hidden)
    status.missing.push_back("Steps of objects that you may not get: " + std::to_string(hidden) +
                             ".");
  if (left_out)
    status.missing.push_back("Older steps that exceed the limit: " + std::to_string(left_out) +
                             ".");
  return status;
}

}  // namespace shoal::timeline
