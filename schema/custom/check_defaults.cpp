#include "schema/custom/checks.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

void check_default(const json::Value& value, const Node& node, const Path& path, Outcome& outcome) {
  json::Value pruned = value;
  prune_value(pruned, node);
  const std::string place = path.in_brackets();
  if (pruned != value)
    outcome.add(schema::invalid(place, shown(value), "must not have unknown fields"));
  Outcome embedded;
  check_embedded(value, node, path, embedded);
  if (!embedded.ok()) return outcome.merge(std::move(embedded));
  outcome.merge(check_value(value, nullptr, node, Path()).below(place));
}

}  // namespace

void check_defaults(const Node& node, const Path& path, Outcome& outcome) {
  if (node.default_value) check_default(*node.default_value, node, path.field("default"), outcome);
  if (node.items) check_defaults(*node.items, path.field("items"), outcome);
  for (const Field& field : node.fields)
    check_defaults(field.node, path.field("properties").key(field.name), outcome);
}

}  // namespace shoal::custom
