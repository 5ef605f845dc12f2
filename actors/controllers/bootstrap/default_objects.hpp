#pragma once
// DefaultObjects: the objects that kube-apiserver creates at its first start, besides those of
// bootstrap.hpp: the roles of RBAC with their bindings, priority classes, flow schemas and others.
// Their definitions are in defaults/. Pure.

#include <optional>
#include <span>
#include <string_view>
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

// default_roles.cpp: adds missing default permissions and subjects to existing roles and bindings,
// so that an upgraded cluster gets new permissions. Permissions that an administrator has added
// stay.

// Returns nothing if nothing is missing, if the kind is not one of RBAC, or if the annotation
// rbac.authorization.kubernetes.io/autoupdate of the existing object is "false". A binding to
// another role is removed; the next plan then creates the default one.
std::optional<objects::Operation> reconcile_role(const schema::Kind& kind,
                                                 const schema::Box& wanted,
                                                 const schema::Box& existing);

// The contents of the files in defaults/, each a JSON list of objects. The build creates the source
// file of this function.
std::span<const std::string_view> default_texts();

}  // namespace shoal::controllers
