#pragma once
// FlowSchemaController maintains the condition Dangling of each FlowSchema. It is True if the
// schema has no effect because its priority level does not exist. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"

namespace shoal::controllers {

struct FlowSchemaController {
  static constexpr std::string_view name = "flow-schema";
  using Primary = flowcontrol::FlowSchema;
  struct Observed {
    objects::Typed<flowcontrol::FlowSchema> schema;
    bool level_exists = false;
  };

  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
