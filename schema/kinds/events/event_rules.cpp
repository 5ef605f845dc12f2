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
struct Reported {
  const std::string& space;
  const core::ObjectReference& about;
  bool has_time;
  std::string controller_field;
  const std::string &controller, &instance, &action, &reason, &message;
};

void limit(const std::string& text, const char* field, size_t max_bytes, Faults& faults) {
  if (text.size() > max_bytes)
    faults.push_back(schema::invalid(
        field, "\"\"", "can have at most " + std::to_string(max_bytes) + " characters"));
}

void require_word(const std::string& text, const char* field, Faults& faults) {
  if (text.empty()) faults.push_back(schema::required(field));
  limit(text, field, word_max_bytes, faults);
}

// Events about objects without a namespace are in the namespace default. Those with a time can also
// be in kube-system.
bool is_in_right_namespace(const Reported& event) {
  if (event.about.namespace_.empty())
    return event.space == "default" || (event.has_time && event.space == "kube-system");
  return event.has_time || event.space == event.about.namespace_;
}

void validate_reported(const Reported& event, Faults& faults) {
  if (!is_in_right_namespace(event))
    faults.push_back(schema::invalid("involvedObject.namespace",
                                     schema::quoted(event.about.namespace_),
                                     "does not match event.namespace"));
  if (!event.has_time) return;
  if (event.controller.empty()) faults.push_back(schema::required(event.controller_field));
  add_invalid(faults, event.controller_field, event.controller,
              schema::check_label_key(event.controller));
  require_word(event.instance, "reportingInstance", faults);
  require_word(event.action, "action", faults);
  require_word(event.reason, "reason", faults);
  limit(event.message, "message", message_max_bytes, faults);
}

void validate(const core::Event& event, Faults& faults) {
  validate_reported({event.metadata.namespace_, event.involvedObject, !event.eventTime.is_zero(),
                     "reportingComponent", event.reportingComponent, event.reportingInstance,
                     event.action, event.reason, event.message},
                    faults);
}

void validate(const events::Event& event, Faults& faults) {
  validate_reported({event.metadata.namespace_, event.regarding, !event.eventTime.is_zero(),
                     "reportingController", event.reportingController, event.reportingInstance,
                     event.action, event.reason, event.note},
                    faults);
}

void validate_series(const schema::Boxed<events::EventSeries>& series, Faults& faults) {
  if (series && series->count < 2)
    faults.push_back(schema::invalid("series.count", "\"\"", "should be at least 2"));
}

void require_unset(bool unset, const char* field, Faults& faults) {
  if (!unset) faults.push_back(schema::invalid(field, "\"\"", "needs to be unset"));
}

void keep(const std::string& next, const std::string& old, const char* field, Faults& faults) {
  if (next != old) faults.push_back(schema::invalid(field, schema::quoted(next), immutable));
}

template <class Time>
void keep_time(const Time& next, const Time& old, const char* field, Faults& faults) {
  if (next == old) return;
  faults.push_back(schema::invalid(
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

void validate_event_create(const schema::Box& object, Faults& faults) {
  validate(object.as<core::Event>(), faults);
}

void validate_event_update(const schema::Box& next, const schema::Box&, Faults& faults) {
  validate(next.as<core::Event>(), faults);
}

void validate_new_event_create(const schema::Box& object, Faults& faults) {
  const auto& event = object.as<events::Event>();
  validate(event, faults);
  validate_series(event.series, faults);
  if (event.eventTime.is_zero()) faults.push_back(schema::required("eventTime"));
  if (event.type != "Normal" && event.type != "Warning")
    faults.push_back(schema::invalid("type", "\"\"", "has invalid value: " + event.type));
  require_unset(event.deprecatedFirstTimestamp.is_zero(), "firstTimestamp", faults);
  require_unset(event.deprecatedLastTimestamp.is_zero(), "lastTimestamp", faults);
  require_unset(event.deprecatedCount == 0, "count", faults);
  require_unset(event.deprecatedSource == core::EventSource(), "source", faults);
}

void validate_new_event_update(const schema::Box& next, const schema::Box& old, Faults& faults) {
  const auto &event = next.as<events::Event>(), &before = old.as<events::Event>();
  validate(event, faults);
  if (event.series != before.series) validate_series(event.series, faults);
  if (!(event.regarding == before.regarding))
    faults.push_back(schema::invalid("involvedObject", shown(event.regarding), immutable));
  keep(event.reason, before.reason, "reason", faults);
  keep(event.note, before.note, "message", faults);
  if (!(event.deprecatedSource == before.deprecatedSource))
    faults.push_back(schema::invalid("source", shown(event.deprecatedSource), immutable));
  keep_time(event.deprecatedFirstTimestamp, before.deprecatedFirstTimestamp, "firstTimestamp",
            faults);
  keep_time(event.deprecatedLastTimestamp, before.deprecatedLastTimestamp, "lastTimestamp", faults);
  if (event.deprecatedCount != before.deprecatedCount)
    faults.push_back(schema::invalid("count", std::to_string(event.deprecatedCount), immutable));
  keep(event.type, before.type, "type", faults);
  keep_time(event.eventTime, before.eventTime, "eventTime", faults);
  keep(event.action, before.action, "action", faults);
  if (!(event.related == before.related))
    faults.push_back(
        schema::invalid("related", event.related ? shown(*event.related) : "null", immutable));
  keep(event.reportingController, before.reportingController, "reportingController", faults);
  keep(event.reportingInstance, before.reportingInstance, "reportingInstance", faults);
}

}  // namespace shoal
