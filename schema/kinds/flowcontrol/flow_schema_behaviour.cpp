#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"

namespace shoal {
namespace {

void write_missing_level(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  std::string_view missing = "?";
  for (const auto& condition : object.as<flowcontrol::FlowSchema>().status.conditions)
    if (condition.type == "Dangling") missing = condition.status;
  out.text(missing);
}

const Cell flow_schema_cells[] = {{"MissingPL", write_missing_level}};

}  // namespace

const Behaviour flowcontrol::FlowSchema::behaviour{.cells = flow_schema_cells};

}  // namespace shoal
