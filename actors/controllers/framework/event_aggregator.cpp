#include "actors/controllers/framework/event_aggregator.hpp"

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t about_name_max = 236;  // an Event's name has at most 253 bytes
constexpr size_t message_max_bytes = 1024;
constexpr std::string_view combined = "(combined from similar events): ";

// The API refuses longer messages. Does not cut a character of UTF-8 into parts.
std::string shortened(const std::string& message) {
  if (message.size() <= message_max_bytes) return message;
  size_t size = message_max_bytes;
  while (size > 0 && (static_cast<unsigned char>(message[size]) & 0xc0) == 0x80) --size;
  return message.substr(0, size);
}

// Events about cluster-scoped objects are stored in the namespace `default`.
std::string namespace_of(const About& about) {
  return about.namespace_.empty() ? "default" : about.namespace_;
}

core::Event event_of(const About& about, const objects::Report& report) {
  core::Event event;
  event.metadata.namespace_ = namespace_of(about);
  auto& object = event.involvedObject;
  object.apiVersion = about.api_version;
  object.kind = about.kind;
  object.namespace_ = about.namespace_;
  object.name = about.name;
  object.uid = about.uid;
  object.fieldPath = report.field;
  event.reason = report.reason;
  event.action = report.reason;
  event.type = report.warning ? "Warning" : "Normal";
  return event;
}

}  // namespace

EventAggregator::EventAggregator(std::string component, std::string host, EventBounds bounds,
                                 bool of_machine)
    : component_(std::move(component)),
      host_(std::move(host)),
      bounds_(bounds),
      of_machine_(of_machine) {}

bool EventAggregator::allowed(const Uid& uid, MonoTime now) {
  if (budgets_.size() > bounds_.kept_max) budgets_.clear();
  return budgets_[uid].take(now, bounds_.refill, bounds_.burst_max * bounds_.refill);
}

// Returns the key of the Event that counts this report. If the reason came with too many different
// messages, changes the report to a combined one.
std::string EventAggregator::line_key(const About& about, objects::Report& report, MonoTime now) {
  std::string group = about.uid + (report.field.empty() ? "" : "\n" + report.field) + "\n" +
                      report.reason + (report.warning ? "!" : "");
  std::string key = group + "\n" + report.message;
  if (lines_.contains(key)) return key;
  if (similar_.size() > bounds_.kept_max) similar_.clear();
  Similar& similar = similar_[group];
  if (now - similar.at > bounds_.similar_for) similar = {0, now};
  if (++similar.messages <= bounds_.similar_max) return key;
  report.message = std::string(combined) + report.message;
  return group + "\n";
}

void EventAggregator::forget_oldest() {
  while (order_.size() > bounds_.kept_max) {
    auto line = lines_.find(order_.front());
    if (line != lines_.end() && line->second.pending) return;  // take() must write it first
    if (line != lines_.end()) lines_.erase(line);
    order_.pop_front();
  }
}

// Makes the times distinct, so that simultaneous Events of one process keep their order.
WallTime EventAggregator::distinct(WallTime now) {
  last_time_ = std::max(now, last_time_ + std::chrono::microseconds(1));
  // The clock was set back, so restart from the current time.
  if (last_time_ - now > std::chrono::seconds(1)) last_time_ = now;
  return last_time_;
}

void EventAggregator::note(const About& about, const objects::Report& reported, WallTime now,
                           MonoTime mono) {
  if (pending_.size() >= bounds_.kept_max || !allowed(about.uid, mono)) return;
  objects::Report report = reported;
  std::string key = line_key(about, report, mono);
  auto [at, fresh] = lines_.try_emplace(key);
  Line& line = at->second;
  if (fresh) {
    order_.push_back(key);
    line.about = about;
    line.first = distinct(now);
    // The names have the same length and grow with time, so an object's Events are listed in order.
    line.name =
        about.name.substr(0, about_name_max) + "." + to_hex(uint64_t(to_unix_ns(line.first)));
  }
  line.report = std::move(report);
  line.last = now;
  ++line.count;
  if (!line.pending) {
    line.pending = true;
    pending_.push_back(key);
  }
  forget_oldest();
}

objects::Unit EventAggregator::unit_of(const objects::View* view, const Line& line) const {
  objects::Operation operation;
  operation.kind = &objects::View::kind_of<core::Event>();
  operation.namespace_ = namespace_of(line.about);
  operation.name = line.name;
  core::Event event = event_of(line.about, line.report);
  const auto stored = view ? view->get<core::Event>(operation.namespace_, line.name)
                           : objects::Typed<core::Event>();
  if (stored) {
    event = *stored;
    operation.verb = objects::Operation::Verb::update;
    operation.uid = event.metadata.uid;
    operation.expected = stored.revision;
  } else {
    event.metadata.name = line.name;
    event.eventTime = api::MicroTime::from_unix_ns(to_unix_ns(line.first));
    event.firstTimestamp = api::Time::from_unix_s(unix_seconds(line.first));
    event.source.component = component_;
    if (of_machine_) event.source.host = host_;
    event.reportingComponent = component_;
    event.reportingInstance = host_;
  }
  event.message = shortened(line.report.message);
  // Many clients know only these fields, which newer ones replace by eventTime and series.
  event.count = static_cast<int32_t>(line.count);
  event.lastTimestamp = api::Time::from_unix_s(unix_seconds(line.last));
  if (line.count > 1)
    event.series = core::EventSeries{static_cast<int32_t>(line.count),
                                     api::MicroTime::from_unix_ns(to_unix_ns(line.last))};
  operation.object = schema::Box::of(std::move(event));
  objects::Unit unit;
  unit.operations.push_back(std::move(operation));
  unit.why = "tell of " + line.report.reason;
  return unit;
}

objects::Plan EventAggregator::take(const objects::View& view, size_t units_max) {
  return take(&view, units_max);
}

objects::Plan EventAggregator::take(const objects::View* view, size_t units_max) {
  objects::Plan plan;
  while (!pending_.empty() && plan.units.size() < units_max) {
    Line& line = lines_.at(pending_.front());
    pending_.pop_front();
    line.pending = false;
    plan.units.push_back(unit_of(view, line));
  }
  return plan;
}

}  // namespace shoal::controllers
