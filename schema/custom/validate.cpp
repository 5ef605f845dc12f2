
#include "schema/model/walk/validate.hpp"
#include "schema/custom/checks.hpp"
#include "schema/custom/scale.hpp"

namespace shoal::custom {
namespace {

// Checks the status alone. Messages then contain paths below it, but causes have complete paths.
CheckResult check_status(const json::Value& object, const json::Value* old, const Node& root) {
  const json::Value* status = object.find("status");
  const Node* node = root.field("status");
  if (!status || !node) return {};
  return check_value(*status, old ? old->find("status") : nullptr, *node, Path()).below("status");
}

CheckResult check_all_lists(const json::Value& object, const Node& root) {
  CheckResult outcome;
  check_lists(object, root, Path(), outcome);
  return outcome;
}

}  // namespace

std::optional<Cause> find_malformed(const json::Value& object, const Schema& schema) {
  CheckResult outcome;
  check_embedded(object, schema.root(), Path(), outcome);
  for (Cause& cause : outcome.causes)
    if (cause.message.ends_with("must be a string") || cause.message.ends_with("must be an object"))
      return std::move(cause);
  return {};
}

void validate(const json::Value& object, const json::Value* old, const Schema& schema,
              std::vector<Cause>& causes, Part part, const ScalePaths* scale) {
  const Node& root = schema.root();
  CheckResult outcome = part == Part::status ? check_status(object, old, root)
                                             : check_value(object, old, root, Path());
  std::vector<Cause> of_scale;
  if (scale) validate_scale(object, *scale, part, of_scale);
  for (Cause& cause : of_scale) outcome.add(std::move(cause));
  if (part == Part::object) check_embedded(object, root, Path(), outcome);
  // An object that had duplicates before this rule was added can still be changed.
  CheckResult lists = check_all_lists(object, root);
  if (!lists.ok() && (!old || check_all_lists(*old, root).ok())) outcome.merge(std::move(lists));
  check_rules(object, old, root, causes, outcome);
  causes.insert(causes.end(), outcome.causes.begin(), outcome.causes.end());
}

}  // namespace shoal::custom
