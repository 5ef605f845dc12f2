#include "tools/operations/advice/object_copies.hpp"

#include "schema/base/json/parse.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/store/store.hpp"

namespace shoal::advice {

Result<std::string> ObjectCopies::add_page(const schema::Kind& kind, std::string_view text) {
  const Status malformed(Code::internal, "the answer is not a list of " + std::string(kind.plural));
  const auto page = json::parse(text);
  const auto* items = page.ok() ? page->find("items") : nullptr;
  if (!items || !items->is_array()) return malformed;
  for (const auto& item : items->elements()) {
    schema::Box box(*kind.structure);
    if (!schema::decode_json_tree(item, *kind.structure, box.get()).ok()) return malformed;
    auto& metadata = objects::metadata_of(kind, box);
    metadata.managedFields.clear();
    auto encoded = objects::encode(kind, box);
    auto object = std::make_shared<store::Object>();
    object->key = objects::key_of(kind, metadata.namespace_, metadata.name);
    object->uid = metadata.uid;
    object->revision = Revision{std::strtoull(metadata.resourceVersion.c_str(), nullptr, 10)};
    object->indexes = std::move(encoded.indexes);
    object->raw_encoding = encoded.encoding;
    object->raw_body = std::move(encoded.body);
    objects_[object->key] = object;
  }
  const auto* metadata = page->find("metadata");
  const auto* next = metadata ? metadata->find("continue") : nullptr;
  return std::string(next ? next->text_or_empty() : "");
}

objects::View ObjectCopies::view() const {
  store::Content content;
  for (const auto& [key, object] : objects_) content.objects.push_back(object);
  store::Store store;
  store.load(std::move(content));
  return {store.snapshot(), std::make_shared<objects::Cache>()};
}

}  // namespace shoal::advice
