#pragma once
// FlowSchemaController maintains the condition Dangling of each FlowSchema. It is True if the
// schema has no effect because its priority level does not exist. Pure.

#include "actors/controllers/sdk/context.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"

namespace shoal::controllers {

struct FlowSchemaController {
  static constexpr std::string_view name = "flow-schema";
  using Context =
      sdk::Context<flowcontrol::FlowSchema, sdk::Reads<flowcontrol::PriorityLevelConfiguration>>;
  static void reconcile(const flowcontrol::FlowSchema& flow, Context& context);
};

}  // namespace shoal::controllers
