#pragma once
// DefaultObjects: the objects that kube-apiserver creates at its first start, besides those of
// bootstrap.hpp: the roles of RBAC with their bindings, priority classes, flow schemas and others.
// Their definitions are in defaults/. Pure.

#include <vector>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

class DefaultObjects {
 public:
  // Parses all definitions. Services of the cluster get addresses from the range.
  explicit DefaultObjects(const Ipv4Range& service_range = api::default_service_range);

  // Creates the objects that do not exist, with one unit for each kind. Existing roles and bindings
  // get the permissions and subjects that they lack, unless an annotation forbids it. Other
  // existing objects are not changed, except that a missing status is added.
  objects::Plan plan(const objects::View& view, WallTime now) const;

 private:
  struct Default {
    schema::KindPtr kind;
    schema::Box object;
    bool has_conditions = false;
  };
  std::vector<Default> all_;  // objects of the same kind are neighbours
};

}  // namespace shoal::controllers
