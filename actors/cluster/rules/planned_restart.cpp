#include "actors/cluster/rules/planned_restart.hpp"

#include <charconv>

#include "schema/kinds/core/node.hpp"
#include "storage/objects/view.hpp"

namespace shoal::cluster {

std::map<NodeName, Duration> planned_restarts(const objects::View& view,
                                              const std::set<NodeName>& nodes) {
  std::map<NodeName, Duration> planned;
  for (const auto& name : nodes) {
    const auto node = view.get<core::Node>("", name);
    const auto* text = node ? node->metadata.annotations.get(planned_restart_annotation) : nullptr;
    uint32_t seconds = 0;
    if (text) std::from_chars(text->data(), text->data() + text->size(), seconds);
    if (seconds > 0) planned[name] = std::min(std::chrono::seconds(seconds), planned_restart_max);
  }
  return planned;
}

}  // namespace shoal::cluster
