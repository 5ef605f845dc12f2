#include "schema/apply/apply.hpp"

#include <algorithm>

namespace shoal::apply {
namespace {

// For example "kubectl" using apps/v1, or "web" with subresource "scale" using apps/v1.
std::string shown(const meta::ManagedFieldsEntry& owner) {
  std::string text = "\"" + owner.manager + "\"";
  if (!owner.subresource.empty()) text += " with subresource \"" + owner.subresource + "\"";
  if (owner.operation == operation_update) text += " using " + owner.apiVersion;
  return text;
}

// Returns the first paths of the set, as many as fit into `bytes_left`. Adds the number of all its
// paths to `count`. Each path repeats the elements above it, whose size is `prefix_bytes`.
FieldSet first_paths(const FieldSet& fields, size_t prefix_bytes, size_t& bytes_left,
                     size_t& count) {
  constexpr size_t cause_bytes = 64;
  FieldSet first;
  for (const FieldSet::Node& node : fields.nodes()) {
    const size_t bytes = prefix_bytes + node.element.size();
    const bool listed = node.member && bytes_left > 0;
    if (listed) bytes_left -= std::min(bytes_left, bytes + cause_bytes);
    count += node.member;
    first.append({node.element, listed, first_paths(node.below, bytes, bytes_left, count)});
  }
  return first;
}

}  // namespace

Status conflict_status(const std::vector<Conflict>& conflicts) {
  StatusDetails details;
  std::string list;
  size_t count = 0, bytes_left = 256 << 10;
  std::vector<const Conflict*> by_manager;
  for (const Conflict& conflict : conflicts) by_manager.push_back(&conflict);
  std::ranges::stable_sort(by_manager, {},
                           [](const Conflict* one) -> auto& { return one->owner.manager; });
  for (const Conflict* listed : by_manager) {
    const Conflict& conflict = *listed;
    const std::string owner = shown(conflict.owner);
    list += (list.empty() ? "" : "\n") + ("conflicts with " + owner + ":");
    first_paths(conflict.fields, owner.size(), bytes_left, count)
        .each_path([&](const std::string& path) {
          details.causes.push_back({"FieldManagerConflict", "conflict with " + owner, path});
          list += "\n- " + path;
        });
  }
  std::string message = "Apply failed with " + std::to_string(count);
  if (count == 1)
    message += " conflict: " + details.causes[0].message + ": " + details.causes[0].field;
  else
    message += " conflicts: " + list;
  return {Code::conflict, std::move(message), std::move(details)};
}

}  // namespace shoal::apply
