#include "tools/sdk/tester/cluster.hpp"

#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/controllers/table/controllers.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"
#include "storage/objects/key.hpp"

namespace shoal::tester {
namespace {

using controllers::ObjectName;

constexpr const char* user_manager = "scenario";
constexpr const char* only_node = R"({"apiVersion": "v1", "kind": "Node",
  "metadata": {"name": "n1",
    "labels": {"kubernetes.io/hostname": "n1", "kubernetes.io/os": "linux"}},
  "status": {"conditions": [{"type": "Ready", "status": "True"}]}})";

std::span<const controllers::ControllerRow> built_in_rows() {
  static const auto rows = [] {
    std::vector<controllers::ControllerRow> chosen;
    for (const char* name :
         {"cronjob", "custom-resource", "daemonset", "deployment", "disruption",
          "garbage-collector", "job", "job-orphan-pod", "namespace", "pv-protection",
          "pvc-protection", "replicaset", "service-account", "statefulset"}) {
      const auto* row = controllers::find_controller(name);
      SHOAL_CHECK(row, "the table has this controller");
      chosen.push_back(*row);
    }
    return chosen;
  }();
  return rows;
}

json::Value typed_tree(const schema::Kind& kind, const schema::Box& object) {
  json::Value tree = controllers::testing::tree_of(kind, object);
  tree.set("apiVersion", kind.api_version);
  tree.set("kind", kind.kind);
  return tree;
}

}  // namespace

Cluster::Cluster(uint64_t seed, scenario::Object primary)
    : primary_(std::move(primary)), world_(built_in_rows(), seed) {
  world_.set_kubelet(true);
  // An object that waits for a retry must not look as if it were at rest.
  world_.queue_bounds().back_off_max = 1s;
  auto node = controllers::testing::objects_of(only_node, {}, KindTable::built_in());
  SHOAL_CHECK(node.ok(), "the node is valid");
  world_.model().put(*node->front().kind, std::move(node->front().object));
}

bool Cluster::is_primary(const scenario::Object& object) const {
  return object.kind() == primary_.kind() &&
         (object.api_version().empty() || object.api_version() == primary_.api_version());
}

Result<ObjectName> Cluster::name_of(const scenario::Object& object) {
  const std::string version = (is_primary(object) ? primary_ : object).api_version();
  const std::string wanted = object.kind();
  const auto kinds = world_.kinds();
  for (const auto& kind : *kinds)
    if (kind.kind == wanted && (version.empty() || kind.api_version == version))
      return ObjectName{&kind, kind.namespaced ? object.namespace_() : "", object.name()};
  return Status(Code::not_found, "the kind " + wanted + (version.empty() ? "" : " of " + version) +
                                     " is not served");
}

Result<std::vector<json::Value>> Cluster::list(const scenario::Object& pattern) {
  SHOAL_ASSIGN(const ObjectName name, name_of(pattern));
  std::vector<json::Value> found;
  view().each(*name.kind, name.namespace_, [&](const objects::BoxPtr& box) {
    found.push_back(typed_tree(*name.kind, *box));
    return true;
  });
  return found;
}

std::vector<Stored> Cluster::primaries() {
  std::vector<Stored> found;
  const auto any = name_of(primary_);
  if (!any.ok()) return found;
  const objects::View now = view();
  for (const auto& name : controllers::all_primaries({.primaries = {any->kind.get()}}, now))
    found.push_back(
        {name, typed_tree(*name.kind, *now.get(*name.kind, name.namespace_, name.name))});
  return found;
}

Status Cluster::apply(const scenario::Object& object, uint64_t seed) {
  SHOAL_ASSIGN(const ObjectName name, name_of(object));
  api::Call call;
  call.kind = name.kind;
  call.target.namespace_ = name.namespace_;
  call.target.name = name.name;
  call.body = Bytes::copy(json::print(object.tree));
  api::WriteContext context = world_.model().context();
  context.seed = seed;
  context.manager.name = user_manager;
  const api::WriteOptions options{false, api::FieldValidation::strict, user_manager, true};
  return world_.model().commit(api::plan_apply(context, view(), call, options));
}

Status Cluster::patch(const ObjectName& name, const json::Value& change, bool status) {
  const schema::Kind& kind = *name.kind;
  const auto old = view().get(kind, name.namespace_, name.name);
  if (!old) return {Code::not_found, std::string(kind.kind) + " " + name.name + " does not exist"};
  SHOAL_ASSIGN(auto body, api::read_tree({kind.structure, kind.api_version, kind.kind, &kind},
                                         patch::apply_merge_patch(typed_tree(kind, *old), change),
                                         api::FieldValidation::strict));
  api::WriteContext context = world_.model().context();
  context.manager.name = user_manager;
  status &= kind.has_status;
  if (status) context.manager.subresource = "status";
  return world_.model().commit(api::plan_update(context, view(), kind, name.namespace_, name.name,
                                                std::move(body.value),
                                                status ? api::Part::status : api::Part::main));
}

Status Cluster::remove(const ObjectName& name, objects::Propagation way) {
  api::RemoveOptions options;
  options.propagation = way;
  auto& model = world_.model();
  return model.commit(
      api::plan_remove(model.context(), view(), *name.kind, name.namespace_, name.name, options));
}

void Cluster::touch(const ObjectName& name) {
  if (const auto stored = view().get(*name.kind, name.namespace_, name.name))
    world_.model().put(*name.kind, stored->clone());
}

Stored stored_at(const objects::View& view, const std::string& key) {
  if (key.empty()) return {};
  const auto parts = objects::split_key(key);
  const auto kind = view.find_stored_kind(parts.group, parts.plural);
  const auto box = kind ? view.get(*kind, parts.namespace_, parts.name) : nullptr;
  if (!box) return {};
  return {{kind, std::string(parts.namespace_), std::string(parts.name)}, typed_tree(*kind, *box)};
}

std::string key_of(const ObjectName& name) {
  return objects::key_of(*name.kind, name.namespace_, name.name);
}

}  // namespace shoal::tester
