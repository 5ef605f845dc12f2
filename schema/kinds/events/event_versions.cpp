#include "schema/kinds/events/event_rules.hpp"

#include "schema/kinds/core/core.hpp"
#include "schema/kinds/events/events.hpp"

namespace shoal {
namespace {

template <class To, class From>
schema::Boxed<To> series_of(const schema::Boxed<From>& from) {
  if (!from) return std::nullopt;
  To to;
  to.count = from->count;
  to.lastObservedTime = from->lastObservedTime;
  return to;
}

void event_from_stored(const schema::Box& stored, schema::Box& object) {
  const auto& from = stored.as<core::Event>();
  auto& to = object.as<events::Event>();
  to.metadata = from.metadata;
  to.eventTime = from.eventTime;
  to.series = series_of<events::EventSeries>(from.series);
  to.reportingController = from.reportingComponent;
  to.reportingInstance = from.reportingInstance;
  to.action = from.action;
  to.reason = from.reason;
  to.regarding = from.involvedObject;
  to.related = from.related;
  to.note = from.message;
  to.type = from.type;
  to.deprecatedSource = from.source;
  to.deprecatedFirstTimestamp = from.firstTimestamp;
  to.deprecatedLastTimestamp = from.lastTimestamp;
  to.deprecatedCount = from.count;
}

void event_to_stored(const schema::Box& object, schema::Box& stored) {
  const auto& from = object.as<events::Event>();
  auto& to = stored.as<core::Event>();
  to.metadata = from.metadata;
  to.eventTime = from.eventTime;
  to.series = series_of<core::EventSeries>(from.series);
  to.reportingComponent = from.reportingController;
  to.reportingInstance = from.reportingInstance;
  to.action = from.action;
  to.reason = from.reason;
  to.involvedObject = from.regarding;
  to.related = from.related;
  to.message = from.note;
  to.type = from.type;
  to.source = from.deprecatedSource;
  to.firstTimestamp = from.deprecatedFirstTimestamp;
  to.lastTimestamp = from.deprecatedLastTimestamp;
  to.count = from.deprecatedCount;
}

}  // namespace

const Conversion event_conversion{&core::Event::descriptor(), event_from_stored, event_to_stored};

}  // namespace shoal
