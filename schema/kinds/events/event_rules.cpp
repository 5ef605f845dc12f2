#include "schema/kinds/events/event_rules.hpp"

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/events/events.hpp"

namespace shoal {
namespace {

constexpr size_t word_max_bytes = 128;
constexpr size_t message_max_bytes = 1024;
constexpr const char* immutable = "field is immutable";

// The fields that both API groups have, under different names. Kubernetes reports errors with the
// names of the core group, except for the controller.
struct EventFields {
  const std::string& space;
  const core::ObjectReference& about;
  bool has_time;
  std::string controller_field;
  const std::string &controller, &instance, &action, &reason, &message;
};

void limit(const std::string& text, const char* field, size_t max_bytes, FieldErrors& errors) {
  if (text.size() > max_bytes)
    errors.push_back(schema::invalid(
        field, "\"\"", "can have at most " + std::to_string(max_bytes) + " characters"));
}

void require_word(const std::string& text, const char* field, FieldErrors& errors) {
  if (text.empty()) errors.push_back(schema::required(field));
  limit(text, field, word_max_bytes, errors);
}

// Events about objects without a namespace are in the namespace default. Those with a time can also
// be in kube-system.
bool is_in_right_namespace(const EventFields& event) {
  if (event.about.namespace_.empty())
    return event.space == "default" || (event.has_time && event.space == "kube-system");
  return event.has_time || event.space == event.about.namespace_;
}

void validate_event_fields(const EventFields& event, FieldErrors& errors) {
  if (!is_in_right_namespace(event))
    errors.push_back(schema::invalid("involvedObject.namespace",
                                     schema::quoted(event.about.namespace_),
                                     "does not match event.namespace"));
  if (!event.has_time) return;
  if (event.controller.empty()) errors.push_back(schema::required(event.controller_field));
  add_invalid(errors, event.controller_field, event.controller,
              schema::check_label_key(event.controller));
  require_word(event.instance, "reportingInstance", errors);
  require_word(event.action, "action", errors);
  require_word(event.reason, "reason", errors);
  limit(event.message, "message", message_max_bytes, errors);
}

void validate(const core::Event& event, FieldErrors& errors) {
  validate_event_fields({event.metadata.namespace_, event.involvedObject,
                         !event.eventTime.is_zero(), "reportingComponent", event.reportingComponent,
                         event.reportingInstance, event.action, event.reason, event.message},
                        errors);
}

void validate(const events::Event& event, FieldErrors& errors) {
  validate_event_fields({event.metadata.namespace_, event.regarding, !event.eventTime.is_zero(),
                         "reportingController", event.reportingController, event.reportingInstance,
                         event.action, event.reason, event.note},
                        errors);
}

void validate_series(const schema::Boxed<events::EventSeries>& series, FieldErrors& errors) {
  if (series && series->count < 2)
    errors.push_back(schema::invalid("series.count", "\"\"", "should be at least 2"));
  if (series && series->lastObservedTime.is_zero())
    errors.push_back(schema::required("series.lastObservedTime"));
}

void require_unset(bool unset, const char* field, FieldErrors& errors) {
  if (!unset) errors.push_back(schema::invalid(field, "\"\"", "needs to be unset"));
}

void keep(const std::string& next, const std::string& old, const char* field, FieldErrors& errors) {
  if (next != old) errors.push_back(schema::invalid(field, schema::quoted(next), immutable));
}

template <class Time>
void keep_time(const Time& next, const Time& old, const char* field, FieldErrors& errors) {
  if (next == old) return;
  errors.push_back(schema::invalid(
      field, next.is_zero() ? "null" : schema::quoted(next.to_string()), immutable));
}

// Kubernetes shows these two types with the names that their fields have in Go.
std::string shown(const core::ObjectReference& about) {
  return "{\"Kind\":" + schema::quoted(about.kind) +
         ",\"Namespace\":" + schema::quoted(about.namespace_) +
         ",\"Name\":" + schema::quoted(about.name) + ",\"UID\":" + schema::quoted(about.uid) +
         ",\"APIVersion\":" + schema::quoted(about.apiVersion) +
         ",\"ResourceVersion\":" + schema::quoted(about.resourceVersion) +
         ",\"FieldPath\":" + schema::quoted(about.fieldPath) + "}";
}

std::string shown(const core::EventSource& source) {
  return "{\"Component\":" + schema::quoted(source.component) +
         ",\"Host\":" + schema::quoted(source.host) + "}";
}

}  // namespace

void validate_event_create(const schema::Box& object, FieldErrors& errors) {
  validate(object.as<core::Event>(), errors);
}

void validate_event_update(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  validate(next.as<core::Event>(), errors);
}

void validate_new_event_create(const schema::Box& object, FieldErrors& errors) {
  const auto& event = object.as<events::Event>();
  validate(event, errors);
  validate_series(event.series, errors);
  if (event.eventTime.is_zero()) errors.push_back(schema::required("eventTime"));
  if (event.type != "Normal" && event.type != "Warning")
    errors.push_back(schema::invalid("type", "\"\"", "has invalid value: " + event.type));
  require_unset(event.deprecatedFirstTimestamp.is_zero(), "firstTimestamp", errors);
  require_unset(event.deprecatedLastTimestamp.is_zero(), "lastTimestamp", errors);
  require_unset(event.deprecatedCount == 0, "count", errors);
  require_unset(event.deprecatedSource == core::EventSource(), "source", errors);
}

void validate_new_event_update(const schema::Box& next, const schema::Box& old,
                               FieldErrors& errors) {
  const auto &event = next.as<events::Event>(), &before = old.as<events::Event>();
  validate(event, errors);
  if (event.series != before.series) validate_series(event.series, errors);
  if (!(event.regarding == before.regarding))
    errors.push_back(schema::invalid("involvedObject", shown(event.regarding), immutable));
  keep(event.reason, before.reason, "reason", errors);
  keep(event.note, before.note, "message", errors);
  if (!(event.deprecatedSource == before.deprecatedSource))
    errors.push_back(schema::invalid("source", shown(event.deprecatedSource), immutable));
  keep_time(event.deprecatedFirstTimestamp, before.deprecatedFirstTimestamp, "firstTimestamp",
            errors);
  keep_time(event.deprecatedLastTimestamp, before.deprecatedLastTimestamp, "lastTimestamp", errors);
  if (event.deprecatedCount != before.deprecatedCount)
    errors.push_back(schema::invalid("count", std::to_string(event.deprecatedCount), immutable));
  keep(event.type, before.type, "type", errors);
  keep_time(event.eventTime, before.eventTime, "eventTime", errors);
  keep(event.action, before.action, "action", errors);
  if (!(event.related == before.related))
    errors.push_back(
        schema::invalid("related", event.related ? shown(*event.related) : "null", immutable));
  keep(event.reportingController, before.reportingController, "reportingController", errors);
  keep(event.reportingInstance, before.reportingInstance, "reportingInstance", errors);
}

}  // namespace shoal
