// Events are served in two API groups. Both show the same cells.

#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/events/event_rules.hpp"
#include "schema/kinds/events/events.hpp"

namespace shoal {
namespace {

// The values that the table shows, the same for both API groups of Events.
struct EventRow {
  std::string first, last;
  int64_t count;
  std::string_view type, reason, message, name;
  const core::ObjectReference& about;
  std::string source;
};

template <class Series>
void count_series(const schema::Boxed<Series>& series, const AgeFormatter& ages, EventRow& shown) {
  if (series) {
    shown.last = ages(series->lastObservedTime);
    shown.count = series->count;
  } else if (shown.count == 0) {
    shown.count = 1;
  }
}

std::string source_text(const core::EventSource& source, std::string_view controller,
                        std::string_view instance) {
  auto component = or_else(source.component, controller);
  auto host = or_else(source.host, instance);
  if (host.empty()) return std::string(component);
  return std::string(component) + ", " + std::string(host);
}

std::string object_text(const core::ObjectReference& about) {
  const std::string text = to_lower(about.kind);
  return about.name.empty() ? text : text + "/" + about.name;
}

// Events from newer clients have only an eventTime.
std::string first_age(const AgeFormatter& ages, const api::Time& first,
                      const api::MicroTime& event) {
  return first.is_zero() ? ages(event) : ages(first);
}

void write_event(const EventRow& shown, json::Writer& out) {
  out.text(shown.last);
  out.text(shown.type);
  out.text(shown.reason);
  out.text(object_text(shown.about));
  out.text(shown.about.fieldPath);
  out.text(shown.source);
  out.text(trim(shown.message));
  out.text(shown.first);
  out.integer(shown.count);
  out.text(shown.name);
}

// The two API groups name the fields differently, so an update forgets the managers of the other.
template <class Event>
void forget_other_group(schema::Box& next, const schema::Box&) {
  std::erase_if(next.as<Event>().metadata.managedFields, [](const meta::ManagedFieldsEntry& entry) {
    return (entry.apiVersion == "v1") != std::is_same_v<Event, core::Event>;
  });
}

void event_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& event = row.as<core::Event>();
  auto first = first_age(ages, event.firstTimestamp, event.eventTime);
  EventRow shown{
      .first = first,
      .last = event.lastTimestamp.is_zero() ? first : ages(event.lastTimestamp),
      .count = event.count,
      .type = event.type,
      .reason = event.reason,
      .message = event.message,
      .name = event.metadata.name,
      .about = event.involvedObject,
      .source = source_text(event.source, event.reportingComponent, event.reportingInstance)};
  count_series(event.series, ages, shown);
  write_event(shown, out);
}

void new_event_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& event = row.as<events::Event>();
  auto first = first_age(ages, event.deprecatedFirstTimestamp, event.eventTime);
  EventRow shown{
      .first = first,
      .last = event.deprecatedLastTimestamp.is_zero() ? first : ages(event.deprecatedLastTimestamp),
      .count = event.deprecatedCount,
      .type = event.type,
      .reason = event.reason,
      .message = event.note,
      .name = event.metadata.name,
      .about = event.regarding,
      .source =
          source_text(event.deprecatedSource, event.reportingController, event.reportingInstance)};
  count_series(event.series, ages, shown);
  write_event(shown, out);
}

}  // namespace

const Behaviour core::Event::behaviour{.validate_create = validate_event_create,
                                       .prepare_update = forget_other_group<core::Event>,
                                       .validate_update = validate_event_update,
                                       .write_row = event_cells};
const Behaviour events::Event::behaviour{.validate_create = validate_new_event_create,
                                         .prepare_update = forget_other_group<events::Event>,
                                         .validate_update = validate_new_event_update,
                                         .conversion = &event_conversion,
                                         .write_row = new_event_cells};

}  // namespace shoal
