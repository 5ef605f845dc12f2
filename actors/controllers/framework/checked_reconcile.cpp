#include "actors/controllers/framework/checked_reconcile.hpp"

#include "actors/controllers/framework/slow_start.hpp"

#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

// The change that repairs or deletes the object may enqueue nothing, because it cannot be decoded.
constexpr Duration unreadable_retry = std::chrono::seconds(10);

}  // namespace

objects::Plan checked_reconcile(const ControllerRow& row, const objects::View& view,
                                const ObjectName& object, const Inputs& inputs) {
  const objects::ReadCheck reads;
  auto plan = row.reconcile(view, object, inputs);
  if (reads.ok()) return plan;
  if (inputs.new_pods) inputs.new_pods->asked = 0;  // or it would get one turn after another
  objects::Plan instead;
  report_unreadable(reads.status(), instead);
  return instead;
}

void report_unreadable(const Status& failure, objects::Plan& plan) {
  plan.reports.push_back({true, "StorageReadError", failure.message()});
  plan.requeue_after = std::min(plan.requeue_after.value_or(unreadable_retry), unreadable_retry);
}

}  // namespace shoal::controllers
