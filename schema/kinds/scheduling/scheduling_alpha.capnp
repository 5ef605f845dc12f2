@0xaaed3449584d7e85;
# Groups of pods that are scheduled together, as jobs refer to them.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "scheduling", group = "scheduling.k8s.io", version = "v1alpha3",
    openapi = "io.k8s.api.scheduling.v1alpha3");

struct WorkloadPodGroupSchedulingPolicy {
  # How a group of pods is scheduled. Exactly one field must be set.
  basic @0 :WorkloadPodGroupBasicSchedulingPolicy $Api.proto(1);
  # Schedules each pod on its own, as usual.
  gang @1 :WorkloadPodGroupGangSchedulingPolicy $Api.proto(2);
  # Schedules pods only when enough of them can be placed at the same time.
}

struct WorkloadPodGroupBasicSchedulingPolicy {
  # Each pod is scheduled on its own.
}

struct WorkloadPodGroupGangSchedulingPolicy {
  # Pods are scheduled together or not at all.
  minCount :union $Api.proto(1) $Api.min(1) { unset @0 :Void; value @1 :Int32; }
  # Number of pods that must fit into the cluster at the same time before any of them is scheduled.
  # At least 1.
}

struct WorkloadPodGroupSchedulingConstraints {
  # Where the pods of a group may be placed relative to each other.
  topology @0 :List(TopologyConstraint) $Api.proto(1) $Api.max(1);
  # The pods of the group are placed in the same part of the cluster. At most one constraint.
}

struct TopologyConstraint {
  # Places pods in the same part of the cluster.
  key @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("qualified-name");
  # Node label that tells the parts apart, for example topology.kubernetes.io/rack. All pods run on
  # nodes with the same value.
}

struct WorkloadPodGroupDisruptionMode {
  # How pods of a group may be evicted. Exactly one field must be set.
  single @0 :WorkloadPodGroupSingleDisruptionMode $Api.proto(1);
  # Pods may be evicted one by one.
  all @1 :WorkloadPodGroupAllDisruptionMode $Api.proto(2);
  # Pods may only be evicted all together.
}

struct WorkloadPodGroupSingleDisruptionMode {
  # Pods of the group may be evicted one by one.
}

struct WorkloadPodGroupAllDisruptionMode {
  # Pods of the group may only be evicted all together.
}

struct WorkloadPodGroupResourceClaim {
  # A resource claim that all pods of a group share. Exactly one of resourceClaimName and
  # resourceClaimTemplateName must be set.
  name @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-label");
  # Name by which pods of the group refer to the claim.
  resourceClaimName @1 :Text $Api.proto(2) $Api.optional $Api.format("dns1123-subdomain");
  # Name of an existing ResourceClaim in the same namespace.
  resourceClaimTemplateName @2 :Text $Api.proto(3) $Api.optional $Api.format("dns1123-subdomain");
  # Name of a ResourceClaimTemplate in the same namespace, from which one claim is created for the
  # group.
}
