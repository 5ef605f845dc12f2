@0xb73e45a45cbd0b3c;
# Horizontal pod autoscalers in version v1, which only knows the CPU.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "autoscaling", group = "autoscaling", version = "v1",
    openapi = "io.k8s.api.autoscaling.v1");

struct HorizontalPodAutoscaler
    $Api.kind(plural = "horizontalpodautoscalers", short = ["hpa"], categories = ["all"],
      behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Reference", cell = "{.spec.scaleTargetRef.kind}/{.spec.scaleTargetRef.name}"),
        (name = "Targets", doc = "Current value and target of each metric."),
        (name = "MinPods", cell = "{.spec.minReplicas}", none = "<unset>"),
        (name = "MaxPods", cell = ".spec.maxReplicas"),
        (name = "Replicas", cell = ".status.currentReplicas"),
        (name = "Age")]) {
  # Changes the number of pods of a workload automatically, depending on its CPU usage. Version v2
  # offers more metrics.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :HorizontalPodAutoscalerSpec $Api.proto(2) $Api.always $Api.listed;
  # The workload, the limits and the target.
  status @2 :HorizontalPodAutoscalerStatus $Api.proto(3) $Api.always;
  # The current state of the autoscaler. Written by the system.
}

struct HorizontalPodAutoscalerSpec {
  # What is scaled, between which limits.
  scaleTargetRef @0 :CrossVersionObjectReference $Api.proto(1) $Api.always $Api.listed $Api.atomic;
  # The workload to scale. It must have the scale subresource.
  minReplicas :union $Api.proto(2) $Api.default("1")
      $Api.min(1) { unset @1 :Void; value @2 :Int32; }
  # Lowest number of pods. Defaults to 1.
  maxReplicas @3 :Int32 $Api.proto(3) $Api.always $Api.listed $Api.min(1);
  # Highest number of pods. It cannot be lower than minReplicas.
  targetCPUUtilizationPercentage :union $Api.proto(4) { unset @4 :Void; value @5 :Int32; }
  # Average CPU usage to aim for, over all pods, as a percentage of the requested CPU. Defaults to
  # 80.
}

struct CrossVersionObjectReference $Api.atomic {
  # Refers to an object in the same namespace.
  kind @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Kind of the object.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the object.
  apiVersion @2 :Text $Api.proto(3);
  # API version of the object, for example apps/v1.
}

struct HorizontalPodAutoscalerStatus {
  # The current state of an autoscaler.
  observedGeneration :union $Api.proto(1) { unset @0 :Void; value @1 :Int64; }
  # The metadata.generation that the controller has acted on.
  lastScaleTime @2 :Api.Time $Api.proto(2) $Api.optional;
  # When the number of pods was last changed.
  currentReplicas @3 :Int32 $Api.proto(3) $Api.always $Api.listed $Api.min(0);
  # Number of pods that exist.
  desiredReplicas @4 :Int32 $Api.proto(4) $Api.always $Api.listed $Api.min(0);
  # Number of pods that the autoscaler has last asked for.
  currentCPUUtilizationPercentage :union $Api.proto(5) { unset @5 :Void; value @6 :Int32; }
  # Average CPU usage over all pods, as a percentage of the requested CPU. Unset while it is
  # unknown.
}
