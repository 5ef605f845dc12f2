#pragma once
// The interface of a controller. A controller is one small struct of pure functions:
//
//   struct ReplicaSetController {
//     static constexpr std::string_view name = "replicaset";
//     using Primary = apps::ReplicaSet;
//     struct Observed { … };                     // everything the decision needs, at one revision
//     static Observed observe(const objects::View& view, const ObjectName& object);
//     static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
//     static std::vector<Watch> watches();       // other kinds whose changes matter
//   };
//
// and one row of the table in table/controllers.cpp. A plan depends only on a view, the time and a
// seed. The actors (controller_actor, workload_actor) take the view, call these functions and carry
// out the plan.
//
// A controller may rely on these guarantees:
// - Every primary object is reconciled when its shard starts, when the object or something that it
//   watches has changed, and when its `requeue_after` is due. Reconciles may be merged, repeated or
//   late, so only the current state counts. A deleted object is reconciled once more; observe()
//   must handle that.
// - An object is not reconciled while units of its last plan have no outcome, and the next view
//   includes the committed ones. A controller therefore needs no memory between reconciles, except
//   for the ages of facts in Inputs::times.
// - A unit has preconditions from the view it was planned on, and is refused if they have changed.
//
// A controller in another process gets the same guarantees from the same actors
// (runner/external_controller.hpp).

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "actors/controllers/framework/fact_times.hpp"
#include "schema/base/random.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::api {
struct Tokens;
}
namespace shoal::meta {
struct ObjectMeta;
}
namespace shoal::usage {
struct Table;
}

namespace shoal::controllers {

class KeptOutlines;   // kept_outlines.hpp
class RecordedReads;  // recorded_reads.hpp
struct PodAllowance;  // slow_start.hpp

// Names a primary object, which may or may not exist. Ordered by kind, namespace and name, never by
// address.
struct ObjectName {
  schema::KindPtr kind;
  std::string namespace_;  // the namespace; empty for cluster-scoped objects
  std::string name;

  // "default/web"; also the path of the object's actor below its controller's.
  std::string path() const;
  bool operator==(const ObjectName& other) const { return (*this <=> other) == 0; }
  std::strong_ordering operator<=>(const ObjectName& other) const;
};

// A unit that was refused.
struct Refused {
  std::string why;  // why the unit was planned
  Status status;
};
inline constexpr size_t refused_kept_max = 8;  // further reasons are only counted
// The result of the object's last plan. Empty after a restart of the shard.
struct LastPlan {
  uint32_t committed = 0;  // units
  uint32_t refused = 0;
  std::vector<Refused> reasons;  // at most refused_kept_max, the first ones
};

// The delays before the pods of a dead node are replaced. Flags of shoald set them.
struct FailoverTimes {
  Duration default_toleration = std::chrono::minutes(5);  // of the taint `unreachable`
  Duration early_replacement = std::chrono::seconds(3);   // after a node was declared dead
};

// A report of a unit with this `field` is not about the plan's object, but about the object that
// the unit's first operation changes.
inline constexpr const char* about_target = "(target)";

// Everything a decision may depend on besides the observed objects.
struct Inputs {
  WallTime now{};
  Seed seed = 0;  // differs for every reconcile; used to generate names
  LastPlan last;
  // Use this for all delays, and never compare timestamps of objects with `now`. Never null.
  FactTimes* times = nullptr;
  const api::Tokens* tokens = nullptr;  // issues tokens of service accounts; null: there are none
  const usage::Table* usage = nullptr;  // resource usage of autoscaled pods; null: not measured
  FailoverTimes failover = {};
  // The time since which this node has known a leader; max() if it knows none now.
  WallTime leader_since = WallTime::min();
  // The controller records its reads here, and the object is reconciled again when one changes.
  // Null unless the row has `records_reads`, and in tests of single plans.
  RecordedReads* reads = nullptr;
  PodAllowance* new_pods = nullptr;  // see may_create_pods(); null: no backpressure
  // An observe() with a third parameter gets this. It only saves work, and may be null.
  KeptOutlines* kept = nullptr;
};

// A change as watches report it. `before` is null for a new object, `after` for a deleted one.
// Pods are outlines (storage/objects/outline.hpp), because most nodes see every change of every
// pod.
struct ObjectChange {
  schema::KindPtr kind;
  objects::BoxPtr before, after;
  // Returns the same change with all fields. Unset if no field is missing.
  std::function<ObjectChange()> whole = {};
  // The metadata of `after`, or of `before` if the object was deleted.
  const meta::ObjectMeta& metadata() const;
};

// A kind whose changes matter (null: all kinds, including those of CustomResourceDefinitions), and
// a function that adds to `out` the primary objects to reconcile after a change. The default
// function adds the object's controller (the ownerReference with controller: true) before and after
// the change.
struct Watch {
  using Enqueues = void (*)(const ObjectChange& seen, const objects::View& view,
                            std::vector<ObjectName>& out);
  const schema::Kind* kind = nullptr;
  Enqueues enqueues = nullptr;
};
template <class T>
Watch watch(Watch::Enqueues enqueues = nullptr) {
  return {&objects::View::kind_of<T>(), enqueues};
}

// A controller with its type erased, as stored in the table and run by the actors.
struct ControllerRow {
  // "deployment"; part of actor paths, of shard names and of the service account's name.
  std::string_view name;
  uint32_t shards = 1;
  std::vector<const schema::Kind*> primaries;
  std::vector<Watch> watches;
  objects::Plan (*reconcile)(const objects::View& view, const ObjectName& object,
                             const Inputs& inputs);
  bool records_reads = false;  // see Inputs::reads
  // Set only for an external controller: the user name of its service account. Its row has no kinds
  // and no function, because they are known only at run time.
  std::string external_user = {};

  // system:serviceaccount:kube-system:deployment-controller
  std::string user() const;
  std::string shard(uint32_t number) const;         // deployment-0, external:website
  store::ResourceFilter watched_resources() const;  // kinds whose changes may require a reconcile
  bool watches_every_kind() const;
};

// Returns the objects that must be reconciled because of this change, primary objects included;
// sorted, without duplicates.
std::vector<ObjectName> keys_to_enqueue(const ControllerRow& row, const ObjectChange& seen,
                                        const objects::View& view);
// Returns the kind of the object with this key. If it is a custom resource whose definition has
// been deleted, the result can only be used to read its metadata.
schema::KindPtr kind_of_key(const objects::View& view, std::string_view key);
// Returns all existing primary objects, in order.
std::vector<ObjectName> all_primaries(const ControllerRow& row, const objects::View& view);

template <class C>
ControllerRow row() {
  ControllerRow made;
  made.name = C::name;
  if constexpr (requires { C::primaries(); }) {
    made.primaries = C::primaries();  // controllers with several primary kinds
  } else {
    made.primaries = {&objects::View::kind_of<typename C::Primary>()};
  }
  made.watches = C::watches();
  if constexpr (requires { C::records_reads; }) made.records_reads = C::records_reads;
  made.reconcile = [](const objects::View& view, const ObjectName& object, const Inputs& inputs) {
    if constexpr (requires { C::observe(view, object, inputs.kept); })
      return C::reconcile(C::observe(view, object, inputs.kept), inputs);
    else
      return C::reconcile(C::observe(view, object), inputs);
  };
  return made;
}

// Reconciles one object and checks its reads. An object that cannot be decoded looks absent, so the
// controller could wrongly conclude that an owner is gone or that a namespace is empty. Such a plan
// is replaced by a warning Event, and the object is reconciled again later.
objects::Plan checked_reconcile(const ControllerRow& row, const objects::View& view,
                                const ObjectName& object, const Inputs& inputs);

// Adds the Event and the retry for a failed read to a plan.
void report_unreadable(const Status& failure, objects::Plan& plan);

}  // namespace shoal::controllers
