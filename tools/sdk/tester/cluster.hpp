#pragma once
// Cluster is a World with one node and the built-in controllers of workloads, as its administrator
// sees it. All writes pass through admission. Not thread safe.

#include "actors/controllers/external/external.capnp.hpp"
#include "actors/controllers/testing/world.hpp"
#include "tools/sdk/scenario/scenario.hpp"

namespace shoal::tester {

// A copy of a stored object. It converts to false if the object does not exist.
struct Stored {
  controllers::ObjectName name = {};  // its kind is null if the object does not exist
  json::Value tree = {};              // with apiVersion and kind
  explicit operator bool() const { return bool(name.kind); }
};

class Cluster {
 public:
  // Objects without an apiVersion that have the kind of `primary` get its apiVersion.
  Cluster(uint64_t seed, scenario::Object primary);

  // With a reviewer, list(), apply() and patch() call the program's conversions, defaults and
  // validation.
  using Reviewer = std::function<Result<external::Reviewed>(const external::Review&)>;
  void set_reviewer(Reviewer reviewer) { reviewer_ = std::move(reviewer); }

  controllers::testing::World& world() { return world_; }
  objects::View view() { return world_.model().view(); }
  MonoTime now() { return world_.clock().mono(); }

  // not_found: the cluster does not serve the kind. The object itself need not exist.
  Result<controllers::ObjectName> name_of(const scenario::Object& object);
  // Returns the objects of the pattern's kind in its namespace.
  Result<std::vector<json::Value>> list(const scenario::Object& pattern);
  // Returns all objects of the kind that the program reconciles.
  std::vector<Stored> primaries();
  // Returns the object with this key of the store, as it is now.
  Stored at(const std::string& key);
  bool is_primary(const scenario::Object& object) const;

  // A server-side apply with force. The uid of a new object depends only on `seed`.
  Status apply(const scenario::Object& object, uint64_t seed);
  // A JSON merge patch. The part is ignored if the kind has no status.
  Status patch(const controllers::ObjectName& name, const json::Value& change,
               api::Part part = api::Part::main);
  Status remove(const controllers::ObjectName& name, objects::Propagation way);
  // Gives the object a new resource version, which causes a reconcile.
  void touch(const controllers::ObjectName& name);

 private:
  // Repeats `plan` until it has all answers of the program that it needs.
  using Planner = std::function<Result<api::PlannedWrite>(api::WriteContext, const schema::Kind&)>;
  Result<api::PlannedWrite> reviewed(const schema::Kind& kind, const Planner& plan);

  Reviewer reviewer_;         // empty if the program reviews nothing
  scenario::Object primary_;  // has only the apiVersion and the kind
  controllers::testing::World world_;
};

// Both use the keys of the store. An empty key names no object.
Stored stored_at(const objects::View& view, const std::string& key);
std::string key_of(const controllers::ObjectName& name);

}  // namespace shoal::tester
