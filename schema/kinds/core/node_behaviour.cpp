#include "schema/kinds/core/node.hpp"

#include <algorithm>
#include <set>

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal {
namespace {

constexpr std::string_view role_prefix = "node-role.kubernetes.io/";
constexpr std::string_view role_label = "kubernetes.io/role";

std::string status_text(const core::Node& node) {
  std::string text = "Unknown";
  for (const auto& condition : node.status.conditions) {
    if (condition.type == "Ready") text = condition.status == "True" ? "Ready" : "NotReady";
  }
  return node.spec.unschedulable ? text + ",SchedulingDisabled" : text;
}

std::string roles_text(const core::Node& node) {
  std::set<std::string> roles;
  for (const auto& [key, value] : node.metadata.labels) {
    if (key.starts_with(role_prefix) && key.size() > role_prefix.size())
      roles.insert(key.substr(role_prefix.size()));
    if (key == role_label && !value.empty()) roles.insert(value);
  }
  return std::string(or_else(joined({roles.begin(), roles.end()}), cell_none));
}

std::string_view address(const core::Node& node, std::string_view type) {
  for (const auto& candidate : node.status.addresses) {
    if (candidate.type == type) return candidate.address;
  }
  return cell_none;
}

void node_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& node = row.as<core::Node>();
  const auto& system = node.status.nodeInfo;
  out.text(node.metadata.name);
  out.text(status_text(node));
  out.text(roles_text(node));
  out.text(ages(node.metadata.creationTimestamp));
  out.text(system.kubeletVersion);
  out.text(address(node, "InternalIP"));
  out.text(address(node, "ExternalIP"));
  out.text(or_else(system.osImage, cell_unknown));
  out.text(std::string(or_else(system.kernelVersion, cell_unknown)) +
           (system.architecture.empty() ? "" : " (" + system.architecture + ")"));
  out.text(or_else(system.containerRuntimeVersion, cell_unknown));
}

void validate_new_node(const schema::Box& object, FieldErrors& errors) {
  const auto& swap = object.as<core::Node>().status.nodeInfo.swap;
  if (swap && swap->capacity.value_or(1) <= 0)
    errors.push_back(schema::invalid("metadata.nodeSwapStatus.capacity",
                                     std::to_string(*swap->capacity), "must be greater than zero"));
}

void validate_node_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const core::NodeSpec &spec = next.as<core::Node>().spec, &before = old.as<core::Node>().spec;
  if (!before.podCIDRs.empty() && spec.podCIDRs != before.podCIDRs)
    errors.push_back(schema::forbidden(
        "spec.podCIDRs", "node updates may not change podCIDR except from \"\" to valid"));
  if (!before.providerID.empty() && spec.providerID != before.providerID)
    errors.push_back(schema::invalid("spec.providerID", "null",
                                     spec.providerID.empty()
                                         ? "field cannot be cleared once set"
                                         : "field cannot be modified once set"));
  if (spec.externalID != before.externalID)
    errors.push_back(schema::forbidden("spec.externalID", "may not be updated"));
  const auto& addresses = next.as<core::Node>().status.addresses;
  for (size_t i = 1; i < addresses.size(); ++i)
    if (std::find(addresses.begin(), addresses.begin() + static_cast<long>(i), addresses[i]) !=
        addresses.begin() + static_cast<long>(i))
      errors.push_back(
          schema::duplicate(item_path("status", "addresses", i), as_json(addresses[i])));
}

void warn_of_node(const schema::Box& object, std::vector<std::string>& warnings) {
  if (!object.as<core::Node>().spec.externalID.empty())
    warnings.emplace_back("spec.externalID: this field is deprecated, and is unused by Kubernetes");
  warn_of_addresses(object.as<core::Node>().spec.podCIDRs, "spec.podCIDRs", warnings);
}

}  // namespace

// A node registers itself together with its status.
const Behaviour core::Node::behaviour{.keeps_status = true,
                                      .validate_create = validate_new_node,
                                      .validate_update = validate_node_update,
                                      .warn = warn_of_node,
                                      .write_row = node_cells};

}  // namespace shoal
