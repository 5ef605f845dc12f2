@0xe5659b742e0a7b89;
# Pod disruption budgets.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "policy", group = "policy", version = "v1",
    openapi = "io.k8s.api.policy.v1");

struct PodDisruptionBudget
    $Api.kind(plural = "poddisruptionbudgets", short = ["pdb"], status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Min Available", cell = ".spec.minAvailable", none = "N/A"),
        (name = "Max Unavailable", cell = ".spec.maxUnavailable", none = "N/A"),
        (name = "Allowed Disruptions", type = "integer", cell = ".status.disruptionsAllowed"),
        (name = "Age")]) {
  # Limits how many pods of an application may be down at the same time because of voluntary
  # disruptions, such as draining a node. It cannot prevent failures.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :PodDisruptionBudgetSpec $Api.proto(2) $Api.always;
  # The pods and the limit.
  status @2 :PodDisruptionBudgetStatus $Api.proto(3) $Api.always;
  # How many disruptions are currently allowed. Written by the system.
}

struct PodDisruptionBudgetSpec {
  # Which pods a budget protects, and how many of them must stay.
  minAvailable @0 :Api.IntOrString $Api.proto(1) $Api.optional;
  # How many of the selected pods must still be available after an eviction: a number or a
  # percentage. 100% prevents all evictions. Cannot be combined with maxUnavailable.
  selector @1 :Meta.LabelSelector $Api.proto(2) $Api.atomic $Api.patchReplace;
  # Selects the pods by label. An empty selector selects all pods in the namespace; an unset one
  # selects none.
  maxUnavailable @2 :Api.IntOrString $Api.proto(3) $Api.optional;
  # How many of the selected pods may be unavailable after an eviction: a number or a percentage. 0
  # prevents all evictions. Cannot be combined with minAvailable.
  unhealthyPodEvictionPolicy @3 :Text $Api.proto(4) $Api.optional
      $Api.enum(["AlwaysAllow", "IfHealthyBudget"]);
  # When pods that are not ready may be evicted. IfHealthyBudget: only while enough other pods are
  # healthy. AlwaysAllow: always. Defaults to IfHealthyBudget.
}

struct PodDisruptionBudgetStatus {
  # How many disruptions a budget currently allows.
  observedGeneration @0 :Int64 $Api.proto(1);
  # The metadata.generation that this status refers to. While it is lower than metadata.generation,
  # no evictions are allowed.
  disruptedPods @1 :List(Api.Entry(Api.Time)) $Api.proto(2);
  # Pods whose eviction was allowed but that still exist, with the time of the eviction.
  disruptionsAllowed @2 :Int32 $Api.proto(3) $Api.always $Api.min(0);
  # Number of pods that may be evicted now.
  currentHealthy @3 :Int32 $Api.proto(4) $Api.always $Api.min(0);
  # Number of pods that are healthy.
  desiredHealthy @4 :Int32 $Api.proto(5) $Api.always $Api.min(0);
  # Number of pods that must stay healthy.
  expectedPods @5 :Int32 $Api.proto(6) $Api.always $Api.min(0);
  # Number of pods that the budget counts.
  conditions @6 :List(Meta.Condition) $Api.proto(7) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations. DisruptionAllowed tells whether evictions are allowed now, and why not.
}
