#pragma once
// EventAggregator turns the reports of decisions into core/v1 Events, which have an eventTime like
// those of newer Kubernetes clients. Repeats of a report about the same object become one Event
// with a series. Many different messages with one reason become a combined Event. The reports about
// each object are rate-limited. Writing Events never delays other work, so Events can be lost.
// Bounded; pure: the time is an argument.

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "schema/base/rate_limiter.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

// The object that an Event is about.
struct About {
  std::string api_version, kind, namespace_, name;
  Uid uid;
};

struct EventBounds {
  size_t kept_max = 4096;     // Events remembered
  uint32_t similar_max = 10;  // different messages with the same reason, before they are combined
  Duration similar_for = std::chrono::minutes(10);
  // One object may have this many reports in a burst, and then one per `refill`.
  uint32_t burst_max = 25;
  Duration refill = std::chrono::minutes(5);
};

class EventAggregator {
 public:
  // `host` is the reporting instance. With `of_machine`, for components that belong to a machine
  // such as the kubelet, it is also the Event's source host.
  EventAggregator(std::string component, std::string host, EventBounds bounds = {},
                  bool of_machine = false);

  void note(const About& about, const objects::Report& report, WallTime now, MonoTime mono);
  bool empty() const { return pending_.empty(); }

  // Returns the next Events to write, based on `view`: at most units_max units with one Event each.
  objects::Plan take(const objects::View& view, size_t units_max);
  // The same for a writer that cannot read Events. Each unit is a creation, also for a repeat.
  objects::Plan take_unread(size_t units_max) { return take(nullptr, units_max); }

 private:
  struct Line {
    About about;
    objects::Report report;
    std::string name;  // the Event's name
    WallTime first{}, last{};
    uint32_t count = 0;
    bool pending = false;
  };
  struct Similar {
    uint32_t messages = 0;
    MonoTime at{};
  };
  bool allowed(const Uid& uid, MonoTime now);
  std::string line_key(const About& about, objects::Report& report, MonoTime now);
  WallTime distinct(WallTime now);
  void forget_oldest();
  objects::Plan take(const objects::View* view, size_t units_max);
  objects::Unit unit_of(const objects::View* view, const Line& line) const;

  std::string component_, host_;
  EventBounds bounds_;
  bool of_machine_;
  std::map<std::string, Line> lines_;
  std::deque<std::string> order_;    // of lines_, oldest first
  std::deque<std::string> pending_;  // keys of lines_
  std::map<Uid, RateLimiter> budgets_;
  std::map<std::string, Similar> similar_;
  WallTime last_time_{};  // the last time that distinct() returned
};

}  // namespace shoal::controllers
