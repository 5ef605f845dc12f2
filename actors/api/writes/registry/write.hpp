#pragma once
// Plans writes: turns a request and a view of the state into a transaction with preconditions, or
// into an error. Contains the rules for metadata, generations, finalizers and deletion that all
// kinds share. Pure: the time and the seed for names and uids are part of the context. The
// preconditions cover everything the plan relies on, so the transaction is refused if the state has
// changed since. The caller then plans again with a newer view, or answers Conflict.

#include <optional>
#include <string>
#include <vector>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "schema/base/random.hpp"
#include "schema/base/result.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/log/transaction.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// The names under which the parts of the control plane write, as in Kubernetes.
inline constexpr std::string_view manager_controllers = "kube-controller-manager",
                                  manager_scheduler = "kube-scheduler", manager_node = "kubelet",
                                  manager_server = "kube-apiserver";

// `namespace_` is the request's namespace; empty for cluster-scoped kinds.
Result<PlannedWrite> plan_create(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 schema::Box object);

// The part of the object that an update replaces. `scale` is for changes of the main part through
// the subresource scale. The caller runs admission for it, because the plugins see a Scale.
// `named`: the part that the manager's subresource names, see Behaviour::parts.
enum class Part : uint8_t { main, status, scale, named };
Result<PlannedWrite> plan_update(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 const std::string& name, schema::Box next, Part part);

struct RemoveOptions {
  std::optional<Uid> uid;  // preconditions
  std::optional<std::string> resource_version;
  std::optional<int64_t> grace_s;
  std::optional<objects::Propagation> propagation;
  bool admitted = false;  // the plugins have accepted this already, as an eviction
  std::vector<std::string> dropped_finalizers;  // removed in the same write
  // Changes the object before it is deleted.
  void (*prepare)(schema::Box& object, WallTime now) = nullptr;
};
Result<PlannedWrite> plan_remove(const WriteContext& context, const objects::View& view,
                                 const schema::Kind& kind, const std::string& namespace_,
                                 const std::string& name, const RemoveOptions& options);

// Assigns a node to a pod. `sequence` is the node's placement sequence at the time of the decision;
// the binding is refused if the free capacity of the node may have changed since. Without it the
// binding is not guarded. This is for other schedulers; the node itself then checks whether the pod
// fits.
Result<PlannedWrite> plan_bind(const WriteContext& context, const objects::View& view,
                               const std::string& namespace_, const std::string& pod,
                               const NodeName& node,
                               std::optional<uint64_t> sequence = std::nullopt);

// Sets a namespace's spec.finalizers. An empty `version` matches any stored version.
Result<PlannedWrite> plan_finalizers(const WriteContext& context, const objects::View& view,
                                     const std::string& namespace_,
                                     const std::vector<std::string>& finalizers,
                                     const std::string& version);

// Plans one operation of a controller's plan, with the same rules.
Result<PlannedWrite> plan_operation(const WriteContext& context, const objects::View& view,
                                    const objects::Operation& operation);

inline constexpr std::string_view finalizer_orphan = "orphan";
inline constexpr std::string_view finalizer_foreground = "foregroundDeletion";

}  // namespace shoal::api
