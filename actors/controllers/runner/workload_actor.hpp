#pragma once
// WorkloadActor reconciles one primary object of a controller on request: it takes the newest view,
// calls the controller's functions, passes the plan through admission, which may have to wait for
// webhooks, and replies with the result. It keeps no state, so it may be killed at any time and is
// stopped when idle. It skips an object that is quarantined for the controller.

#include <memory>

#include "actors/controllers/runner/messages.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::controllers {

class WorkloadActor final : public Actor<WorkloadActor, WorkloadMail> {
 public:
  WorkloadActor(Context& context, std::shared_ptr<const ControllersSetup> setup,
                std::shared_ptr<const ControllerRow> row, ObjectName name);
  void on(const Reconcile& m);

 private:
  struct Planned;
  void reconcile(const objects::View& view, const Reconcile& request);
  void admit_plan(const std::shared_ptr<Planned>& planned);

  std::shared_ptr<const ControllersSetup> setup_;
  std::shared_ptr<const ControllerRow> row_;
  ObjectName name_;
  Duration last_cost_{};  // of the last reconcile
  MonoTime rests_until_{};
};

// The name under which objects are quarantined for a controller.
inline std::string component_of(const ControllerRow& row) {
  return std::string(row.name) + "-controller";
}

using WorkloadRef = Ref<WorkloadActor::Mail>;

}  // namespace shoal::controllers
