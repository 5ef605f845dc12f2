#include "storage/objects/defined_kinds.hpp"

#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::objects {
namespace {

using apiextensions::CustomResourceDefinition;

constexpr const char* definitions_component = "custom-resources";

void note_quarantined_definition(const std::string& name) {
  ReadCheck::note({Code::internal, "the CustomResourceDefinition " + name +
                                       " is quarantined; its status tells how to release it"});
}

const schema::Kind& definition_kind() {
  static const schema::Kind& kind =
      *shoal::find_kind("apiextensions.k8s.io", "v1", "customresourcedefinitions");
  return kind;
}

std::vector<store::ObjectPtr> definitions_in(const store::Snapshot& snapshot,
                                             const Quarantine& quarantine) {
  std::vector<store::ObjectPtr> found;
  snapshot.scan(prefix_of(definition_kind(), {}), {}, [&](const store::ObjectPtr& object) {
    if (!quarantine.skips(object->key)) found.push_back(object);
    return true;
  });
  return found;
}

}  // namespace

const std::vector<schema::KindPtr>& DefinedKinds::kinds_of(const store::ObjectPtr& object,
                                                           const Quarantine& quarantine) {
  Definition& known = definitions_[object->key];
  if (known.object == object) {
    ReadCheck::note(known.read);
    return known.kinds;
  }
  const WorkMark mark = quarantine.mark(object->key);
  auto decoded = decode(definition_kind(), *object);
  known.read = decoded.status();
  known.kinds = decoded.ok() ? custom::kinds_of(decoded->as<CustomResourceDefinition>())
                             : std::vector<schema::KindPtr>();
  known.object = object;  // last, so that an exception leaves no stale kinds behind
  return known.kinds;
}

void DefinedKinds::forget_deleted(const store::Snapshot& snapshot) {
  std::erase_if(definitions_, [&](const auto& entry) { return !snapshot.get(entry.first); });
}

std::shared_ptr<const KindTable> DefinedKinds::table(const View& view) {
  const store::Snapshot& snapshot = view.snapshot();
  Lock lock(mutex_);
  if (table_ && table_at_ == snapshot.revision()) {
    ReadCheck::note(table_read_);
    return table_;
  }
  const Quarantine quarantine(view, definitions_component);
  auto definitions = definitions_in(snapshot, quarantine);
  if (!table_ || definitions != table_from_) {
    std::vector<schema::KindPtr> defined;
    const ReadCheck reads;
    for (const auto& object : definitions)
      for (const auto& kind : kinds_of(object, quarantine)) defined.push_back(kind);
    table_read_ = reads.status();
    forget_deleted(snapshot);
    table_ = std::make_shared<const KindTable>(std::move(defined));
    table_from_ = std::move(definitions);
  }
  table_at_ = snapshot.revision();
  ReadCheck::note(table_read_);
  return table_;
}

schema::KindPtr DefinedKinds::find(const View& view, std::string_view group,
                                   std::string_view version, std::string_view plural) {
  std::string name(plural);
  name.append(".").append(group);
  const auto object = view.snapshot().get(key_of(definition_kind(), {}, name));
  if (!object) return nullptr;
  const Quarantine quarantine(view, definitions_component);
  if (quarantine.skips(object->key)) {
    note_quarantined_definition(name);
    return nullptr;
  }
  Lock lock(mutex_);
  for (const auto& kind : kinds_of(object, quarantine))
    if (version.empty() ? !kind->stored : kind->version == version) return kind;
  return nullptr;
}

void check_quarantined_kinds(const View& view, const std::string& namespace_) {
  const Quarantine quarantine(view, definitions_component);
  for (const auto& key : quarantine.skipped()) {
    const std::string name(split_key(key).name);  // plural.group
    const size_t dot = name.find('.');
    const std::string prefix = name.substr(dot + 1) + "/" + name.substr(0, dot) + "/" + namespace_;
    if (view.snapshot().count(prefix + "/") > 0) note_quarantined_definition(name);
  }
}

}  // namespace shoal::objects
