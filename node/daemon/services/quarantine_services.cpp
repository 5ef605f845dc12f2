// The services that keep one object from crashing the cluster (docs/reference/quarantine.md).

#include "node/daemon/services/services.hpp"
#include "node/guard/watchdog/work_recorder.hpp"
#include "node/operations/quarantine/quarantine_actor.hpp"

namespace shoal::daemon {
namespace {

void measure_quarantines(metrics::Registry& registry, const node::State& state) {
  registry.gauges_read("shoal_quarantined_objects",
                       "Objects that a component skips, because they have made it fail twice",
                       {"component"}, [&state](const metrics::Registry::Emit& emit) {
                         const auto records = state.view().derived<objects::QuarantineRecords>();
                         std::map<std::string, int> counts;
                         for (const auto& [key, stored] : records->all)
                           counts[stored.record.component] +=
                               is_quarantined(stored.record) && !is_hold(stored.record);
                         for (const auto& [component, count] : counts) emit({component}, count);
                       });
}

}  // namespace

Status skip_charged_objects(Parts& node) {
  if (const auto* work = guard::recorded_work())
    objects::skip_until_recorded(node.state->view(),
                                 quarantine::charges_in(*work, node.options.name));
  return {};
}

Status add_quarantine(Parts& node) {
  measure_quarantines(node.metrics, *node.state);
  if (!guard::recorded_work()) return {};  // a test runs this node inside its own process
  const auto actor = make_ref<quarantine::QuarantineActor>();
  node.add(worker<quarantine::QuarantineActor>(
      "quarantine", actor,
      quarantine::QuarantineSetup{node.options.name, node.state.get(), guard::recorded_work(),
                                  node.proposer, node.writer()}));
  guard::report_strikes_to(Notifier(actor, quarantine::ReviewQuarantines{}));
  node.state->on_changed([actor, records = store::ResourceFilter::of(objects::quarantines_prefix)](
                             const store::ResourceFilter& changed, Revision) {
    if (records.meet(changed)) (void)actor.send(quarantine::ReviewQuarantines{});
  });
  return {};
}

}  // namespace shoal::daemon
