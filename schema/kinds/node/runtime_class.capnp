@0xdde3dd481ec08fd6;
# Runtime classes: how the containers of a pod are run.

using Api = import "/schema/api.capnp";
using Affinity = import "/schema/kinds/core/affinity.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "runtime_class", group = "node.k8s.io", version = "v1",
    openapi = "io.k8s.api.node.v1");

struct RuntimeClass
    $Api.kind(plural = "runtimeclasses", clusterScoped = true, generation = false,
      columns = [
        (name = "Name", format = "name"),
        (name = "Handler", cell = ".handler"),
        (name = "Age")]) {
  # Names a container runtime configuration, so that pods can choose it by runtimeClassName, for
  # example one with stronger isolation.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  handler @1 :Text $Api.proto(2) $Api.always $Api.required $Api.immutable $Api.format("hidden");
  # Name of the configuration on the nodes. It must exist on each node that the pods can run on.
  # Cannot be changed.
  overhead @2 :Overhead $Api.proto(3);
  # Resources that a pod of this class needs in addition to those of its containers.
  scheduling @3 :Scheduling $Api.proto(4);
  # Nodes that support the class. By default, all nodes are assumed to.
}

struct Overhead {
  # Resources that running a pod needs in addition to those of its containers.
  podFixed @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1);
  # The amount of each resource, the same for each pod.
}

struct Scheduling {
  # Nodes that support a RuntimeClass.
  nodeSelector @0 :List(Api.Entry(Text)) $Api.proto(1) $Api.atomic;
  # Labels that nodes with support for the class have. They are combined with the nodeSelector of
  # the pod.
  tolerations @1 :List(Affinity.Toleration) $Api.proto(2);
  # Tolerations that are added to pods of this class.
}
