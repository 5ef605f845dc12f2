#include "actors/api/fairness/gate/flow_series.hpp"

namespace shoal::fairness {
namespace {

constexpr double flow_seconds[] = {0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30};
const metrics::Labels flow_labels = {"flow_schema", "priority_level"};

}  // namespace

FlowSeries::FlowSeries(metrics::Registry& r, const FlowRules::Schema& of, const LevelLimits& limits)
    : schema(of.name),
      schema_uid(of.uid),
      level(limits.name),
      level_uid(limits.uid),
      dispatched(r.counters("apiserver_flowcontrol_dispatched_requests_total",
                            "Requests that got seats", flow_labels)
                     .with({schema, level})),
      rejected(r.counters("apiserver_flowcontrol_rejected_requests_total",
                          "Requests that got no seats: queue-full, concurrency-limit, time-out or "
                          "cancelled",
                          {"flow_schema", "priority_level", "reason"})),
      in_queue(r.gauges("apiserver_flowcontrol_current_inqueue_requests",
                        "Requests that wait for seats", flow_labels)
                   .with({schema, level})),
      executing(r.gauges("apiserver_flowcontrol_current_executing_requests",
                         "Running requests of a priority level", flow_labels)
                    .with({schema, level})),
      seats(
          r.gauges("apiserver_flowcontrol_current_executing_seats",
                   "Seats in use; a seat is a unit of concurrency, and a large list takes several",
                   flow_labels)
              .with({schema, level})),
      waits(r.histograms("apiserver_flowcontrol_request_wait_duration_seconds",
                         "Time that requests waited for seats",
                         {"flow_schema", "priority_level", "execute"}, flow_seconds)),
      waits_before_start(waits.with({schema, level, "true"})),
      executions(r.histograms("apiserver_flowcontrol_request_execution_seconds",
                              "Time that requests occupied seats", flow_labels, flow_seconds)
                     .with({schema, level})) {}

}  // namespace shoal::fairness
