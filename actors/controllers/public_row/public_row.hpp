#pragma once
// Makes a row of the table from a controller that uses the public interface (sdk/context.hpp):
//
//   struct FlowSchemaController {
//     static constexpr std::string_view name = "flow-schema";
//     static void reconcile(const FlowSchema& schema, sdk::Context<FlowSchema, ...>& context);
//   };
//
// Its reads and its decision pass through the same code as those of a controller in another
// process, but are not authorized. Its kinds must be built-in ones. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/sdk/context.hpp"

namespace shoal::controllers {

// Returns the row without its name and its function.
ControllerRow kinds_row(const sdk::Controller& controller);
objects::Plan reconcile_public(const sdk::Controller& controller, const objects::View& view,
                               const ObjectName& object, const Inputs& inputs);

template <class C>
ControllerRow public_row() {
  static const sdk::Controller controller = sdk::controller(C::name, C::reconcile);
  ControllerRow made = kinds_row(controller);
  made.name = C::name;
  made.reconcile = [](const objects::View& view, const ObjectName& object, const Inputs& inputs) {
    return reconcile_public(controller, view, object, inputs);
  };
  return made;
}

}  // namespace shoal::controllers
