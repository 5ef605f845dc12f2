#include "storage/objects/defined_kinds.hpp"

#include <algorithm>

#include "schema/custom_kinds/custom_kind.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::objects {
namespace {

using apiextensions::CustomResourceDefinition;

const schema::Kind& definition_kind() {
  static const schema::Kind& kind =
      *shoal::find_kind("apiextensions.k8s.io", "v1", "customresourcedefinitions");
  return kind;
}

std::vector<store::ObjectPtr> definitions_in(const store::Snapshot& snapshot) {
  std::vector<store::ObjectPtr> found;
  snapshot.scan(prefix_of(definition_kind(), {}), {}, [&](const store::ObjectPtr& object) {
    found.push_back(object);
    return true;
  });
  return found;
}

}  // namespace

const std::vector<schema::KindPtr>& DefinedKinds::kinds_of(const store::ObjectPtr& object) {
  Definition& known = definitions_[object->key];
  if (known.object == object) return ReadCheck::note(known.read), known.kinds;
  auto decoded = decode(definition_kind(), *object);
  known.read = decoded.status();
  known.object = object;
  known.kinds = decoded.ok() ? custom::kinds_of(decoded->as<CustomResourceDefinition>())
                             : std::vector<schema::KindPtr>();
  return known.kinds;
}

void DefinedKinds::forget_deleted(const store::Snapshot& snapshot) {
  std::erase_if(definitions_, [&](const auto& entry) { return !snapshot.get(entry.first); });
}

std::shared_ptr<const KindTable> DefinedKinds::table(const store::Snapshot& snapshot) {
  std::lock_guard lock(mutex_);
  if (table_ && table_at_ == snapshot.revision()) return ReadCheck::note(table_read_), table_;
  auto definitions = definitions_in(snapshot);
  if (!table_ || definitions != table_from_) {
    std::vector<schema::KindPtr> defined;
    const ReadCheck reads;
    for (const auto& object : definitions)
      for (const auto& kind : kinds_of(object)) defined.push_back(kind);
    table_read_ = reads.status();
    forget_deleted(snapshot);
    table_ = std::make_shared<const KindTable>(std::move(defined));
    table_from_ = std::move(definitions);
  }
  table_at_ = snapshot.revision();
  ReadCheck::note(table_read_);
  return table_;
}

schema::KindPtr DefinedKinds::find(const store::Snapshot& snapshot, std::string_view group,
                                   std::string_view version, std::string_view plural) {
  std::string name(plural);
  name.append(".").append(group);
  const auto object = snapshot.get(key_of(definition_kind(), {}, name));
  if (!object) return nullptr;
  std::lock_guard lock(mutex_);
  for (const auto& kind : kinds_of(object))
    if (version.empty() ? !kind->stored : kind->version == version) return kind;
  return nullptr;
}

}  // namespace shoal::objects
