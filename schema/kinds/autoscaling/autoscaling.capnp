@0xaba802080afa74be;
# The scale of a workload: its number of pods.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "autoscaling", group = "autoscaling", version = "v1",
    openapi = "io.k8s.api.autoscaling.v1");

struct Scale {
  # The number of pods of a workload. It is the scale subresource of Deployments, StatefulSets and
  # others.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ScaleSpec $Api.proto(2) $Api.always;
  # The desired number of pods.
  status @2 :ScaleStatus $Api.proto(3) $Api.always;
  # The current number of pods. Written by the system.
}

struct ScaleSpec {
  # The desired number of pods.
  replicas @0 :Int32 $Api.proto(1) $Api.min(0);
  # Number of pods that should run.
}

struct ScaleStatus {
  # The current number of pods.
  replicas @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # Number of pods that exist.
  selector @1 :Text $Api.proto(2);
  # Selects the pods, in the text form of a label selector: app=web,tier in (a,b).
}
