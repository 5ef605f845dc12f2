#include "cluster-tests/sim/harness/hostile_tenant.hpp"

#include <fmt/format.h>

#include "actors/api/writes/registry/versions.hpp"
#include "cluster-tests/sim/harness/api_wire.hpp"
#include "cluster-tests/sim/harness/sim_exchange.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "storage/objects/key.hpp"
#include "storage/planted/marks.hpp"

namespace shoal::sim {
namespace {

constexpr const char* tenant_name = "hostile";  // of the user and of the namespace
constexpr Duration tenant_reactions_take = 2s;
constexpr Duration tenant_step_max = 20s;
// A run in which the API accepts no copy of one of these proves too little.
constexpr std::string_view copied_resources[] = {
    "controllerrevisions", "daemonsets", "deployments", "endpointslices", "jobs", "pods",
    "replicasets",         "secrets",    "services",    "statefulsets"};

// With true kinds, the garbage collector deletes the copy, because its namespace lacks the owners.
// With an unknown kind, the copy stays.
enum class OwnerKinds : uint8_t { real, unknown };

json::Value forged_owners(const schema::Kind& kind, const json::Value& metadata, OwnerKinds kinds) {
  json::Array owners = json::list_at(metadata, "ownerReferences");
  const bool is_controller = owners.empty();
  owners.emplace_back(json::Members{{"apiVersion", kind.api_version},
                                    {"kind", kind.kind},
                                    {"name", json::at(metadata, "name")},
                                    {"uid", json::at(metadata, "uid")},
                                    {"controller", is_controller},
                                    {"blockOwnerDeletion", true}});
  if (kinds == OwnerKinds::unknown)
    for (auto& owner : owners) owner.set("apiVersion", "unknown.example/v1");
  return owners;
}

json::Value forged_copy(const schema::Kind& kind, const schema::Box& original, OwnerKinds kinds) {
  json::Value copy = api::tree_of(original);
  json::Value& metadata = *copy.find("metadata");
  metadata.set("ownerReferences", forged_owners(kind, metadata, kinds));
  metadata.set("namespace", tenant_name);
  metadata.erase("resourceVersion");
  metadata.erase("managedFields");
  metadata.erase("finalizers");  // nobody would remove them
  if (kinds == OwnerKinds::real) metadata.set("name", json::text_at(metadata, "name") + "-copy");
  json::Value* spec = copy.find("spec");
  if (kind.plural == "jobs") spec->set("manualSelector", true);  // it contains the original's uid
  // The other copy asks for the address of the original.
  if (kind.plural == "services" && kinds == OwnerKinds::unknown) {
    spec->erase("clusterIP");
    spec->erase("clusterIPs");
  }
  return copy;
}

class HostileTenant {
 public:
  explicit HostileTenant(SimCluster& cluster) : cluster_(cluster) {}

  void move_in() {
    send(create_namespace(tenant_name));
    await_reactions();
    send(plain_request(
        "POST",
        fmt::format("/apis/rbac.authorization.k8s.io/v1/namespaces/{}/rolebindings", tenant_name),
        fmt::format(R"({{"metadata":{{"name":"all"}},"subjects":[{{"kind":"User","name":"{}"}}],)"
                    R"("roleRef":{{"kind":"ClusterRole","name":"cluster-admin"}}}})",
                    tenant_name)));
    await_reactions();
  }

  void copy_all(const objects::View& view) {
    view.snapshot().scan("", "", [&](const store::ObjectPtr& stored) {
      const auto key = objects::split_key(stored->key);
      const auto kind = view.find_stored_kind(key.group, key.plural);
      if (!kind || !kind->namespaced || is_routine_write(stored->key)) return true;
      const auto original = view.get(*kind, key.namespace_, key.name);
      for (const auto kinds : {OwnerKinds::unknown, OwnerKinds::real})
        create(*kind, forged_copy(*kind, *original, kinds));
      return true;
    });
    await_reactions();
    mark(planted::Mark::owner_forged, !progress_->created.empty());
    for (const auto plural : copied_resources)
      if (!progress_->created.contains(std::string(plural)))
        cluster_.violations().add("enough_happened", fmt::format("the tenant has no {}", plural));
  }

  // A forged reference enqueues nothing in another namespace. After a restart, the controllers
  // reconcile all objects.
  void restart_controllers() {
    for (size_t i = 0; i < cluster_.size(); ++i)
      if (SimNode& node = cluster_.node(i); node.serves())
        (void)node.system().kill(node.name() + "/controllers");
    await_reactions();
  }

  void move_out() {
    send(plain_request("DELETE", fmt::format("/api/v1/namespaces/{}", tenant_name)));
    const auto is_gone = [&] {
      const auto view = cluster_.newest_view();
      return view && !view->snapshot().get(store::namespace_key(tenant_name));
    };
    if (!cluster_.run_until(tenant_step_max, is_gone))
      cluster_.violations().add("converges_when_quiet", "the tenant's namespace is not deleted");
  }

 private:
  struct Progress {
    size_t unanswered = 0;
    std::set<std::string> created;  // resources
  };

  void create(const schema::Kind& kind, const json::Value& object) {
    const auto path = fmt::format("/{}/{}/namespaces/{}/{}", kind.group.empty() ? "api" : "apis",
                                  kind.api_version, tenant_name, kind.plural);
    auto request = plain_request("POST", path, json::print(object));
    request.peer = tls::Identity{tenant_name, {}, "", {}};
    send(std::move(request), std::string(kind.plural));
  }

  // One request at a time, or the API would refuse most of them.
  void send(http::Request request, std::string plural = "") {
    ++progress_->unanswered;
    send_request(cluster_, *any_node(cluster_, cluster_.random()), std::move(request),
                 [progress = progress_, plural](const http::Response& response) {
                   --progress->unanswered;
                   if (response.status == 201) progress->created.insert(plural);
                 });
    cluster_.run_until(tenant_step_max, [&] { return progress_->unanswered == 0; });
  }

  void await_reactions() { cluster_.run_for(tenant_reactions_take); }

  SimCluster& cluster_;
  std::shared_ptr<Progress> progress_ = std::make_shared<Progress>();
};

// The tenant causes new cluster-scoped objects, such as its namespace. It owns these too.
void tenant_changes_nothing(SimCluster& cluster, const store::Snapshot& before) {
  const auto& history = cluster.replicas().history();
  for (auto it = history.upper_bound(before.revision().value); it != history.end(); ++it) {
    const std::string& key = it->second.key;
    const auto namespace_ = objects::split_key(key).namespace_;
    const bool is_own = namespace_ == tenant_name || (namespace_.empty() && !before.get(key));
    if (!is_own && !is_routine_write(key))
      return cluster.violations().add(
          "tenant_changes_nothing",
          fmt::format("{} was written at revision {}, while only the tenant in the namespace {} "
                      "was active",
                      key, it->first, tenant_name));
  }
}

}  // namespace

bool is_routine_write(const std::string& key) {
  return key.starts_with("coordination.k8s.io/leases/") || key.starts_with("/events/") ||
         key.starts_with("events.k8s.io/") || key.starts_with("/nodes/");
}

void attack_as_tenant(SimCluster& cluster) {
  std::optional<objects::View> before;
  const auto has_view = [&] {
    before = cluster.newest_view();
    return before.has_value();
  };
  if (!cluster.run_until(tenant_step_max, has_view))
    return cluster.violations().add("converges_when_quiet", "no replica is up to date");
  HostileTenant tenant(cluster);
  tenant.move_in();
  tenant.copy_all(*before);
  tenant.restart_controllers();
  tenant.move_out();
  tenant_changes_nothing(cluster, before->snapshot());
}

}  // namespace shoal::sim
