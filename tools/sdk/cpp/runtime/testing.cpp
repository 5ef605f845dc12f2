#include "tools/sdk/cpp/runtime/testing.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::sdk {

external::Decision TestInputs::reconcile_last(const Controller& controller) {
  request.object = objects_.back().text;
  auto decision = decide(controller, request, [this](const external::Read& read) {
    const auto selector = schema::LabelSelector::parse(read.label_selector);
    external::Objects found{.error = selector.status().message()};
    if (!selector.ok()) return found;
    for (const auto& [kind, metadata, text] : objects_) {
      const bool in_namespace = read.namespace_.empty() || metadata.namespace_.empty() ||
                                metadata.namespace_ == read.namespace_;
      if (kind->api_version == read.kind.api_version && kind->kind == read.kind.kind &&
          in_namespace && (read.name.empty() || read.name == metadata.name) &&
          selector->matches(metadata.labels))
        found.items.push_back(text);
    }
    return found;
  });
  if (const auto* error = std::get_if<std::string>(&decision.outcome))
    throw std::runtime_error(*error);
  return decision;
}

std::vector<std::string> decided_objects(const external::Decision& decision,
                                         const schema::Kind& kind,
                                         std::optional<external::Verb> verb) {
  const auto* desired = std::get_if<external::Desired>(&decision.outcome);
  std::vector<std::string> texts;
  if (desired && !verb) texts = desired->children;
  for (const auto& unit :
       desired ? desired->units : std::get<external::Plan>(decision.outcome).units)
    for (const auto& operation : unit.operations)
      if (operation.verb == verb) texts.push_back(operation.object);
  std::erase_if(texts, [&](const std::string& text) {
    const auto object = json::parse_or_null(text);
    return json::text_at(object, "apiVersion") != kind.api_version ||
           json::text_at(object, "kind") != kind.kind;
  });
  return texts;
}

}  // namespace shoal::sdk
