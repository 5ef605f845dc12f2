#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/scheduling/scheduling.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

void validate_priority_update(const schema::Box& next, const schema::Box& old,
                              std::vector<Cause>& errors) {
  // The policy cannot change, so its value does not matter.
  std::erase_if(errors, [](const Cause& cause) {
    return cause.field == "preemptionPolicy" && !cause.message.ends_with("immutable");
  });
  if (next.as<scheduling::PriorityClass>().value != old.as<scheduling::PriorityClass>().value)
    errors.push_back(schema::forbidden("value", "may not be changed in an update."));
}

}  // namespace

const Behaviour scheduling::PriorityClass::behaviour{.validate_update = validate_priority_update};

}  // namespace shoal
