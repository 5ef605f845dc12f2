#include "actors/controllers/revisions/history.hpp"

#include <algorithm>
#include <tuple>

#include "actors/api/writes/registry/versions.hpp"
#include "actors/controllers/framework/name_hash.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t name_base_max = 223;  // leaves room for the hash in a name of 253 characters

// Clients compare this text with the one that they compute from the object.
std::string data_of(const core::PodTemplateSpec& pods) {
  json::Value tree = api::tree_of(schema::Box::of(pods));
  tree.set("$patch", "replace");
  return R"({"spec":{"template":)" + json::go_print(std::move(tree)) + "}}";
}

std::string name_of(const Versioned& object, const std::string& hash) {
  return object.metadata.name.substr(0, name_base_max) + "-" + hash;
}

// Another version of this program may write the same template differently, for example because a
// field with a default was added.
std::optional<size_t> find_current_revision(const Revisions& owned, const std::string& data,
                                            const core::PodTemplateSpec& pods) {
  for (size_t i = owned.size(); i-- > 0;)
    if (owned[i]->data.text() == data) return i;
  for (size_t i = owned.size(); i-- > 0;)
    if (template_of(*owned[i]) == pods) return i;
  return std::nullopt;
}

apps::ControllerRevision new_revision(const Versioned& object, int64_t number) {
  apps::ControllerRevision revision;
  std::string data = data_of(object.pods);
  const std::string hash = name_hash(data, object.collisions);
  auto& metadata = revision.metadata;
  metadata.name = name_of(object, hash);
  metadata.namespace_ = object.metadata.namespace_;
  metadata.labels = object.pods.metadata.labels;
  metadata.labels[object.hash_label] = hash;
  metadata.annotations = object.metadata.annotations;
  metadata.ownerReferences.push_back(controller_reference(object.kind, object.metadata));
  revision.data = api::Json::trusted(std::move(data));
  revision.revision = number;
  return revision;
}

}  // namespace

History history_of(const objects::View& view, const Versioned& object) {
  History history;
  const auto& metadata = object.metadata;
  for (auto& revision : view.owned_by<apps::ControllerRevision>(metadata))
    if (controlled_by(revision->metadata, metadata.uid))
      history.owned.push_back(std::move(revision));
  std::ranges::sort(history.owned, {}, [](const auto& revision) {
    const auto& of = revision->metadata;
    return std::tuple(revision->revision, of.creationTimestamp.unix_s(), std::string_view(of.name));
  });
  history.unowned = view.by_index<apps::ControllerRevision>("unowned", metadata.namespace_);
  const std::string data = data_of(object.pods);
  history.current = find_current_revision(history.owned, data, object.pods);
  if (!history.current)
    history.name_taken = bool(view.get<apps::ControllerRevision>(
        metadata.namespace_, name_of(object, name_hash(data, object.collisions))));
  return history;
}

bool update_history(const History& history, const Versioned& object, objects::Plan& plan) {
  const auto& all = history.owned;
  const int64_t next = all.empty() ? 1 : std::min<int64_t>(all.back()->revision, INT64_MAX - 1) + 1;
  if (!history.current) {
    auto revision = new_revision(object, next);
    std::string why = "create revision " + revision.metadata.name;
    plan.units.push_back(objects::unit_of(objects::create_of(std::move(revision)), std::move(why)));
    return true;
  }
  if (*history.current + 1 == all.size()) return false;
  apps::ControllerRevision again = *all[*history.current];
  again.revision = next;
  std::string why = "return to revision " + again.metadata.name;
  plan.units.push_back(objects::unit_of(objects::update_of(std::move(again)), std::move(why)));
  return true;
}

void clean_up_history(const History& history, const std::set<std::string>& used, int32_t limit,
                      objects::Plan& plan) {
  if (limit < 0) return;
  Revisions unused;
  for (const auto& revision : history.owned)
    if (!used.contains(revision->metadata.name)) unused.push_back(revision);
  for (int64_t i = 0; i < int64_t(unused.size()) - limit; ++i) {
    const auto& revision = *unused[size_t(i)];
    plan.units.push_back(objects::unit_of(objects::remove_of(revision),
                                          "clean up revision " + revision.metadata.name));
  }
}

std::optional<core::PodTemplateSpec> template_of(const apps::ControllerRevision& revision) {
  auto patch = json::parse(revision.data.text());
  auto* spec = patch.ok() ? patch->find("spec") : nullptr;
  auto* pods = spec ? spec->find("template") : nullptr;
  if (!pods || !pods->is_object()) return std::nullopt;
  pods->erase("$patch");
  core::PodTemplateSpec decoded;
  const auto& type = core::PodTemplateSpec::descriptor();
  if (!schema::decode_json_tree(*pods, type, &decoded).ok()) return std::nullopt;
  schema::apply_defaults(type, &decoded, rules());
  return decoded;
}

}  // namespace shoal::controllers
