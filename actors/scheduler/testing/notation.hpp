#pragma once
// Parses nodes and pods from a line of text, for tests:
//
//   node n1 cpu=4 memory=8Gi pods=110 zone=a disk=ssd {taints: [{key: a, effect: NoSchedule}]}
//   pod web-1 on=n1 cpu=500m owner=web app=web {hostNetwork: true}
//
// Unknown words become labels. The part in braces is YAML of the spec. Pure.

#include <string_view>

#include "schema/base/result.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::scheduler::testing {

// Every node gets the label kubernetes.io/hostname; zone=a adds topology.kubernetes.io/zone. The
// defaults are cpu=8 memory=32Gi pods=110. image=BYTES gives it the image that all pods use.
Result<core::Node> node_of(std::string_view words);
// The namespace is `default` unless ns= is given. Other words: memory=, storage=, port= (a host
// port), priority=, claim=, group=NAME/MIN_COUNT, started= and created= (in seconds),
// phase=, owner= (uid of the controller), leaving (being deleted), lost (it is replaced early).
Result<core::Pod> pod_of(std::string_view words);

// Any other object, as its plural, its name and YAML: `storageclasses fast {provisioner: x}`.
struct AnyObject {
  const schema::Kind* kind;
  std::string key;
  schema::Box box;
};
Result<AnyObject> object_of(std::string_view words);

}  // namespace shoal::scheduler::testing
