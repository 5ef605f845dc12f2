@0xf47df7cdd6eb12d8;
# Evictions.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "policy", group = "policy", version = "v1",
    openapi = "io.k8s.api.policy.v1");

struct Eviction {
  # Asks for a pod to be stopped and deleted. It is refused if a PodDisruptionBudget does not allow
  # it. It is the eviction subresource of pods.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  deleteOptions @1 :Meta.DeleteOptions $Api.proto(2);
  # Options for deleting the pod.
}
