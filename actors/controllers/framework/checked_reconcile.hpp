#pragma once
// Reconciles one object and checks its reads. An object that cannot be decoded looks absent, so the
// controller could wrongly conclude that an owner is gone or that a namespace is empty. Such a plan
// is replaced by a warning Event, and the object is reconciled again later. Pure.

#include "actors/controllers/framework/controller.hpp"

namespace shoal::controllers {

objects::Plan checked_reconcile(const ControllerRow& row, const objects::View& view,
                                const ObjectName& object, const Inputs& inputs);

// Adds the Event and the retry for a failed read to a plan.
void report_unreadable(const Status& failure, objects::Plan& plan);

}  // namespace shoal::controllers
