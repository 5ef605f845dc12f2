
#include "schema/base/text.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal {
namespace {

void validate_new_revision(const schema::Box& object, FieldErrors& errors) {
  const std::string& data = object.as<apps::ControllerRevision>().data.text();
  if (data.empty() || data == "null")
    errors.push_back(schema::required("data", "data is mandatory"));
  else if (data.front() != '{')
    errors.push_back(schema::required("data", "data must be a valid JSON object"));
}

// KIND.GROUP/NAME in lower case: statefulset.apps/web
void write_controller(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  for (const auto& owner : object.as<apps::ControllerRevision>().metadata.ownerReferences) {
    if (!owner.controller.value_or(false)) continue;
    std::string kind = to_lower(owner.kind);
    const size_t slash = owner.apiVersion.find('/');
    if (slash != std::string::npos) kind += "." + owner.apiVersion.substr(0, slash);
    return out.text(kind + "/" + owner.name);
  }
  out.text(cell_none);
}

const Cell controller_revision_cells[] = {{"Controller", write_controller}};

}  // namespace

const Behaviour apps::ControllerRevision::behaviour{.validate_create = validate_new_revision,
                                                    .cells = controller_revision_cells};

}  // namespace shoal
