// Plans each write with the functions of the API server, and commits it to the World.

#include "tools/sdk/tester/cluster.hpp"

#include "actors/api/rest/apply_call.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/writes/webhook/hooks.hpp"
#include "actors/api/writes/webhook/webhook_calls.hpp"
#include "actors/controllers/external/webhook_reviews.hpp"
#include "actors/controllers/table/controllers.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "schema/model/patch/patch.hpp"
#include "storage/objects/key.hpp"

namespace shoal::tester {
namespace {

using controllers::ObjectName;

constexpr size_t review_rounds_max = 32;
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

// The API server reaches the program through a webhook, whose requests this function answers.
webhook::Response response_to(const webhook::ReviewRequest& request,
                              const Cluster::Reviewer& reviewer) {
  if (!external::is_review_url(request.address.url))
    return Status(Code::unavailable, "the test calls no webhooks");
  SHOAL_ASSIGN(const auto asked, external::read_review(request.address.url, request.body));
  SHOAL_ASSIGN(const auto answer, reviewer(asked.review));
  return external::webhook_response(asked, answer);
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
  for (const auto& kind : *kinds) {
    const bool has_version = version.empty() || kind.api_version == version;
    if (kind.kind == wanted && has_version)
      return ObjectName{&kind, kind.namespaced ? object.namespace_() : "", object.name()};
  }
  const std::string of_version = version.empty() ? "" : " of " + version;
  return Status(Code::not_found, "the kind " + wanted + of_version + " is not served");
}

Result<api::PlannedWrite> Cluster::reviewed(const schema::Kind& kind, const Planner& plan) {
  api::WriteContext context = world_.model().context();
  context.manager.name = user_manager;
  if (!reviewer_ || kind.kind != primary_.kind()) return plan(context, kind);

  const auto calls =
      std::make_shared<webhook::WebhookCalls>(std::make_shared<webhook::HookTable>());
  context.webhook_calls = calls;
  const schema::KindPtr converting = custom::is_converted_by_webhook(kind)
                                         ? custom::with_converter(kind, calls->conversions())
                                         : &kind;

  for (size_t round = 0; round < review_rounds_max; ++round) {
    auto planned = plan(context, *converting);
    SHOAL_TRY(calls->conversions()->failure());
    if (!calls->is_waiting()) return planned;
    for (const auto& request : calls->take_reviews())
      calls->answer(request.id, response_to(request, reviewer_));
  }
  return Status(Code::internal, "the request needs too many calls of the program");
}

Result<std::vector<json::Value>> Cluster::list(const scenario::Object& pattern) {
  SHOAL_ASSIGN(const ObjectName name, name_of(pattern));
  std::vector<json::Value> found;
  const auto read = [&](const api::WriteContext&, const schema::Kind& kind) {
    found.clear();
    view().each(kind, name.namespace_, [&](const objects::BoxPtr& box) {
      found.push_back(typed_tree(kind, *box));
      return true;
    });
    return api::PlannedWrite();
  };

  // Only a read of another version than the stored one needs the program. reviewed() draws a random
  // number from the World, so other reads avoid it.
  if (name.kind->stored && reviewer_)
    SHOAL_TRY(reviewed(*name.kind, read));
  else
    read({}, *name.kind);
  return found;
}

std::vector<Stored> Cluster::primaries() {
  std::vector<Stored> found;
  const auto pattern = name_of(primary_);
  if (!pattern.ok()) return found;

  const objects::View now = view();
  for (const auto& name : controllers::all_primaries({.primaries = {pattern->kind.get()}}, now)) {
    const auto object = now.get(*name.kind, name.namespace_, name.name);
    found.push_back({name, typed_tree(*name.kind, *object)});
  }
  return found;
}

Stored Cluster::at(const std::string& key) {
  return stored_at(view(), key);
}

Status Cluster::apply(const scenario::Object& object, uint64_t seed) {
  SHOAL_ASSIGN(const ObjectName name, name_of(object));
  api::Call call;
  call.target.namespace_ = name.namespace_;
  call.target.name = name.name;
  call.body = Bytes::copy(json::print(object.tree));

  const api::WriteOptions options{.field_validation = api::FieldValidation::strict,
                                  .field_manager = user_manager,
                                  .force = true};
  const auto plan = [&](api::WriteContext context, const schema::Kind& kind) {
    context.seed = seed;
    call.kind = &kind;
    return api::plan_apply(context, view(), call, options);
  };
  return world_.model().commit(reviewed(*name.kind, plan));
}

Status Cluster::patch(const ObjectName& name, const json::Value& change, api::Part part) {
  if (!name.kind->has_status) part = api::Part::main;
  const auto plan = [&](api::WriteContext context,
                        const schema::Kind& kind) -> Result<api::PlannedWrite> {
    const auto old = view().get(kind, name.namespace_, name.name);
    if (!old)
      return Status(Code::not_found, std::string(kind.kind) + " " + name.name + " does not exist");

    const json::Value patched = patch::apply_merge_patch(typed_tree(kind, *old), change);
    SHOAL_ASSIGN(auto body, api::read_tree({kind.structure, kind.api_version, kind.kind, &kind},
                                           patched, api::FieldValidation::strict));
    if (part == api::Part::status) context.manager.subresource = "status";
    return api::plan_update(context, view(), kind, name.namespace_, name.name,
                            std::move(body.value), part);
  };
  return world_.model().commit(reviewed(*name.kind, plan));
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
  if (!kind) return {};
  const auto box = view.get(*kind, parts.namespace_, parts.name);
  if (!box) return {};
  return {{kind, std::string(parts.namespace_), std::string(parts.name)}, typed_tree(*kind, *box)};
}

std::string key_of(const ObjectName& name) {
  return objects::key_of(*name.kind, name.namespace_, name.name);
}

}  // namespace shoal::tester
