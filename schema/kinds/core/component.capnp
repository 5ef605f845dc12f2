@0xb37ab3a466f3e6c0;
# The state of the control plane.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct ComponentStatus
    $Api.kind(plural = "componentstatuses", short = ["cs"], clusterScoped = true,
      verbs = "get,list",
      columns = [
        (name = "Name", format = "name"),
        (name = "Status", cell = ".conditions.status"),
        (name = "Message", cell = ".conditions.message"),
        (name = "Error", cell = ".conditions.error")]) {
  # Whether a part of the control plane is healthy. Deprecated: use the health endpoints /livez and
  # /readyz instead.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  conditions @1 :List(ComponentCondition) $Api.proto(2) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # Results of the health checks.
}

struct ComponentCondition {
  # Result of a health check.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Healthy.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the component is healthy: True, False or Unknown.
  message @2 :Text $Api.proto(3);
  # Answer of the component.
  error @3 :Text $Api.proto(4);
  # Error of a failed health check.
}
