#pragma once
// Limits of the estimated costs of rules in a CustomResourceDefinition, with the errors of
// Kubernetes. Internal to this module. Pure.

#include <optional>
#include <string>
#include <vector>

#include "schema/custom/errors.hpp"
#include "schema/custom/schema.hpp"

namespace shoal::custom {

// How often a value can occur in an object; nothing if its schema does not limit it.
using Occurrences = std::optional<uint64_t>;

// The occurrences of the elements or fields of a value that itself occurs `times`.
Occurrences occurrences_inside(const Node& node, const Occurrences& times);

class RuleCosts {
 public:
  // Adds the cost of one evaluation of a rule about values of this schema. Reports it at once if it
  // is too high alone.
  void add_rule(uint64_t cost, const Node& node, const Occurrences& times, std::string field,
                CheckResult& outcome);
  // A message is only computed once.
  void add_message(uint64_t cost, std::string field, CheckResult& outcome);
  // Reports the sum of all costs if it is too high. `field` is the place of the schema.
  void finish(std::string field, CheckResult& outcome) const;

 private:
  struct Row {
    std::string field;
    uint64_t cost;
  };
  void add(std::string_view what, uint64_t cost, std::string field, CheckResult& outcome);

  uint64_t total_ = 0;
  std::vector<Row> expensive_;  // the most expensive ones, sorted
};

// Estimates Node::max_elements and Node::min_bytes as Kubernetes does. The costs of rules depend on
// them. They must already be set in the node's children.
void estimate_sizes(Node& node);

}  // namespace shoal::custom
