#include "node/operations/quarantine/rules/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/store/key.hpp"

namespace shoal::quarantine {
namespace {

constexpr Duration second_release_delay = std::chrono::minutes(1);
constexpr int release_delay_factor = 4;
constexpr Duration release_delay_max = std::chrono::hours(24);
constexpr Duration first_strike_kept_for = std::chrono::hours(1);
constexpr Duration history_kept_for = std::chrono::hours(24);
constexpr Duration uncertain_hold_max = std::chrono::hours(1);

// The work of these components on an object interprets nothing that another tenant has written.
// Any other component may charge an innocent object.
bool blames_reliably(std::string_view component) {
  constexpr std::string_view reliable[] = {"admission",
                                           "agent",
                                           "cronjob-controller",
                                           "custom-resources",
                                           "deployment-controller",
                                           "device-allocations",
                                           "job-controller",
                                           "policy-selectors",
                                           "quarantine",
                                           "replicaset-controller",
                                           "statefulset-controller"};
  return std::ranges::count(reliable, component) > 0;
}

// Returns the time after which the quarantine ends by itself, if it does.
std::optional<Duration> duration_of(const QuarantineRecord& record) {
  const Duration delay = release_delay(record.quarantines + 1);
  if (blames_reliably(record.component))
    return is_hold(record) ? std::optional(delay) : std::nullopt;
  return is_hold(record) ? std::min(delay, uncertain_hold_max) : delay;
}

// The strikes stay with a change of the spec. Otherwise an owner who changes the object after each
// crash would never be stopped.
Review review_free(const QuarantineRecord& record, const ReviewInput& input) {
  const Duration kept_for = record.quarantines > 0 ? history_kept_for : first_strike_kept_for;
  const bool crowded = input.records > records_max && record.strikes.empty();
  const bool expired = crowded || input.unchanged_for >= kept_for;
  return {expired ? Review::Action::forget : Review::Action::keep};
}

Review release(const QuarantineRecord& record, std::string_view reason) {
  return {Review::Action::release, {record.component, record.key, {}, record.quarantines}, reason};
}

// One further strike begins the next quarantine.
Review release_on_probation(QuarantineRecord record) {
  while (is_quarantined(record)) record.strikes.pop_back();
  record.fingerprint.clear();
  return {Review::Action::release, record, is_hold(record) ? "expired" : "retry"};
}

std::string subject_of_hold(const QuarantineRecord& hold) {
  return fmt::format("Hold of {} in the component {}", store::split_key(hold.key).plural,
                     hold.component);
}

std::string release_command(const QuarantineRecord& record) {
  return fmt::format(
      "An administrator can end it with: kubectl annotate --overwrite namespace kube-system {}={}",
      release_annotation, id_of(record));
}

std::string message_of_hold(const QuarantineRecord& hold) {
  return fmt::format(
      "{}: shoal has failed on {} of them in this namespace, so the component skips {} for {} min. "
      "{}",
      subject_of_hold(hold), hold.strikes.size(),
      hold.strikes.size() >= objects::strikes_until_full_hold ? "all of them" : "new ones",
      *duration_of(hold) / std::chrono::minutes(1), release_command(hold));
}

json::Value json_of(const schema::Kind& kind, const schema::Box& object) {
  json::Writer text;
  schema::encode_json(*kind.structure, object.get(), text);
  return json::parse_or_null(text.view());
}

// A custom resource is assumed to support conditions only if it already has some.
bool has_conditions(const schema::Kind& kind, const json::Value& object) {
  const auto* status = kind.has_status ? kind.structure->find("status") : nullptr;
  if (!status) return false;
  if (status->structure) return status->structure->find("conditions") != nullptr;
  return json::at(json::at(object, "status"), "conditions").is_array();
}

}  // namespace

QuarantineRecord with_strike(QuarantineRecord record, objects::Strike strike) {
  const bool was_quarantined = is_quarantined(record);
  record.strikes.push_back(std::move(strike));
  if (!was_quarantined && is_quarantined(record)) ++record.quarantines;
  return record;
}

RecordedStrike record_strike(const objects::View& view, const objects::Charge& charge) {
  const auto records = view.derived<objects::QuarantineRecords>();
  const auto stored = records->find(charge.component, charge.key);
  const auto struck = with_strike(stored.record, charge.strike);
  RecordedStrike out{stored.replace_with(struck), {struck}};
  // A name that has a record is slowed down by its own delays. The cluster needs kube-system.
  const auto parts = store::split_key(charge.key);
  if (stored.revision != Revision() || parts.namespace_.empty() ||
      parts.namespace_ == "kube-system")
    return out;
  const auto hold = records->find(charge.component,
                                  store::key_prefix(parts.group, parts.plural, parts.namespace_));
  if (hold.record.strikes.size() >= objects::strikes_until_full_hold) return out;
  auto next = with_strike(hold.record, charge.strike);
  if (next.strikes.size() == objects::strikes_until_hold) next.held_since = view.revision().value;
  const log::Transaction second = hold.replace_with(next);
  out.transaction.preconditions.push_back(second.preconditions.front());
  out.transaction.writes.push_back(second.writes.front());
  out.records.push_back(std::move(next));
  return out;
}

Duration release_delay(uint32_t quarantines) {
  if (quarantines <= 1) return {};
  Duration delay = second_release_delay;
  for (uint32_t n = 2; n < quarantines && delay < release_delay_max; ++n)
    delay *= release_delay_factor;
  return std::min(delay, release_delay_max);
}

Review review(const QuarantineRecord& record, const ReviewInput& input) {
  if (!is_quarantined(record)) return review_free(record, input);
  if (input.released_ids.find(id_of(record)) != std::string::npos)
    return release(record, "administrator");
  if (const auto duration = duration_of(record); duration && input.unchanged_for >= *duration)
    return release_on_probation(record);
  if (is_hold(record)) return {};
  const bool exists = !input.fingerprint.empty();
  if (exists && record.fingerprint.empty()) {
    Review noted{Review::Action::note_fingerprint, record};
    noted.next.fingerprint = input.fingerprint;
    return noted;
  }
  if (exists && record.fingerprint == input.fingerprint) return {};
  if (input.unchanged_for < release_delay(record.quarantines)) return {};
  return release(record, exists ? "changed" : "deleted");
}

std::string id_of(const QuarantineRecord& record) {
  const auto& last = record.strikes.back();
  return sha256_hex(fmt::format("{} {} {}", last.node, last.id, record.key)).substr(0, 12);
}

std::string message_of(const QuarantineRecord& record) {
  if (is_hold(record)) return message_of_hold(record);
  const auto retry = duration_of(record);
  std::vector<std::string> failures;
  for (const auto& each : record.strikes) failures.push_back(each.failure + " on " + each.node);
  const auto minutes = release_delay(record.quarantines) / std::chrono::minutes(1);
  return fmt::format(
      "The component {} of shoal skips this object, because it has failed twice while it worked "
      "on it ({}). Change or delete the object to end the quarantine{}. {}{}",
      record.component, fmt::join(failures, ", "),
      minutes == 0 ? "" : fmt::format(", which lasts at least {} min this time", minutes),
      retry ? fmt::format("Another object may be the cause, so it is tried again after {} min. ",
                          *retry / std::chrono::minutes(1))
            : "",
      release_command(record));
}

std::string release_message_of(const QuarantineRecord& hold) {
  return subject_of_hold(hold) + ": it has ended";
}

std::string namespace_of_hold(const QuarantineRecord& hold) {
  return std::string(store::split_key(hold.key).name);  // a prefix has one part less than a key
}

std::string fingerprint_of(const schema::Kind& kind, const schema::Box& object) {
  json::Value tree = json_of(kind, object);
  json::Value metadata = json::Value::object();
  for (const auto* field : {"uid", "labels", "annotations", "deletionTimestamp"})
    metadata.set(field, json::at(json::at(tree, "metadata"), field));
  tree.set("metadata", std::move(metadata));
  tree.erase("status");
  return sha256_hex(json::print(tree));
}

std::optional<schema::Box> with_condition(const schema::Kind& kind, const schema::Box& object,
                                          const std::string& message, WallTime now) {
  json::Value tree = json_of(kind, object);
  if (!has_conditions(kind, tree)) return std::nullopt;
  json::Value status = json::at(tree, "status");
  json::Array conditions = json::list_at(status, "conditions");
  const auto is_ours = [](const json::Value& each) {
    return json::text_at(each, "type") == objects::quarantined_condition;
  };
  const auto found = std::ranges::find_if(conditions, is_ours);
  if (found == conditions.end() ? message.empty() : json::text_at(*found, "message") == message)
    return std::nullopt;
  std::erase_if(conditions, is_ours);
  if (!message.empty())
    conditions.emplace_back(json::Members{
        {"type", objects::quarantined_condition},
        {"status", "True"},
        {"reason", "RepeatedFailure"},
        {"message", message},
        {"lastTransitionTime", api::Time::from_unix_ns(to_unix_ns(now)).to_string()}});
  status.set("conditions", std::move(conditions));
  tree.set("status", std::move(status));
  schema::Box changed(*kind.structure);
  if (!schema::decode_json_tree(tree, *kind.structure, changed.get()).ok()) return std::nullopt;
  return changed;
}

}  // namespace shoal::quarantine
