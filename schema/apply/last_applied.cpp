#include "schema/apply/last_applied.hpp"

#include "schema/apply/tree.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::apply {
namespace {

using json::Value;

constexpr std::string_view annotation = "kubectl.kubernetes.io/last-applied-configuration";

template <class Tree>
auto* annotations_of(Tree& object) {
  auto* metadata = object.find("metadata");
  return metadata ? metadata->find("annotations") : nullptr;
}

}  // namespace

FieldSet client_side_fields(const Value& live, const std::string& api_version, const Rule& rule) {
  const Value* annotations = annotations_of(live);
  const Value* text = annotations ? annotations->find(annotation) : nullptr;
  if (!text || !text->is_text()) return {};
  auto last = json::parse(text->text());
  if (!last) return {};
  const Value* version = last->find("apiVersion");
  if (!version || version->text_or_empty() != api_version) return {};
  last->erase("apiVersion");
  last->erase("kind");
  std::vector<std::string> errors;
  const FieldSet fields = fields_of(*last, rule, errors);
  if (!errors.empty()) return {};
  const Changes since = compare(rule, *last, live);
  return subtract(subtract(subtract(fields, since.modified), since.added), since.removed);
}

void renew_last_applied(Value& object, Value configuration) {
  Value* annotations = annotations_of(object);
  Value* text = annotations ? annotations->find(annotation) : nullptr;
  if (!text || text->text_or_empty().empty()) return;
  if (Value* own = annotations_of(configuration)) own->erase(annotation);
  *text = json::go_print(std::move(configuration)) + "\n";
}

}  // namespace shoal::apply
