@0xbc6853da6661dd4f;
# Horizontal pod autoscalers.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "autoscaling_v2", group = "autoscaling", version = "v2",
    openapi = "io.k8s.api.autoscaling.v2");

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
  # Changes the number of pods of a workload automatically, depending on metrics such as CPU usage.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :HorizontalPodAutoscalerSpec $Api.proto(2) $Api.always $Api.listed;
  # The workload, the limits and the metrics.
  status @2 :HorizontalPodAutoscalerStatus $Api.proto(3) $Api.always;
  # The current state of the autoscaler. Written by the system.
}

struct HorizontalPodAutoscalerSpec {
  # What is scaled, between which limits and by which metrics.
  scaleTargetRef @0 :CrossVersionObjectReference $Api.proto(1) $Api.always $Api.listed;
  # The workload to scale. It must have the scale subresource.
  minReplicas :union $Api.proto(2) $Api.default("1")
      $Api.min(0) { unset @1 :Void; value @2 :Int32; }
  # Lowest number of pods. Defaults to 1. 0 is only allowed with a metric of type Object or
  # External.
  maxReplicas @3 :Int32 $Api.proto(3) $Api.always $Api.listed;
  # Highest number of pods. It cannot be lower than minReplicas.
  metrics @4 :List(MetricSpec) $Api.proto(4);
  # Metrics that determine the number of pods. With several, the highest number that any of them
  # asks for is used. Defaults to an average CPU usage of 80% of the request.
  behavior @5 :HorizontalPodAutoscalerBehavior $Api.proto(5);
  # How fast the number of pods may go up and down.
}

struct CrossVersionObjectReference {
  # Refers to an object in the same namespace.
  kind @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Kind of the object.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the object.
  apiVersion @2 :Text $Api.proto(3);
  # API version of the object, for example apps/v1.
}

struct MetricSpec {
  # A metric and its target value. Besides type, exactly the field that belongs to it must be set.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Type of the metric: Resource, ContainerResource, Pods, Object or External.
  object @1 :ObjectMetricSource $Api.proto(2);
  # For type Object: a metric that describes one object, for example the requests per second of an
  # Ingress.
  pods @2 :PodsMetricSource $Api.proto(3);
  # For type Pods: a metric that each pod reports, averaged over all pods.
  resource @3 :ResourceMetricSource $Api.proto(4);
  # For type Resource: the CPU or memory usage of the pods.
  containerResource @4 :ContainerResourceMetricSource $Api.proto(7);
  # For type ContainerResource: the CPU or memory usage of one container in each pod.
  external @5 :ExternalMetricSource $Api.proto(5);
  # For type External: a metric from outside the cluster, for example the length of a queue.
}

struct ObjectMetricSource {
  # A metric that describes one object.
  describedObject @0 :CrossVersionObjectReference $Api.proto(1) $Api.always $Api.listed
      $Api.format("open");
  # The object.
  target @1 :MetricTarget $Api.proto(2) $Api.always $Api.listed;
  # The value to aim for.
  metric @2 :MetricIdentifier $Api.proto(3) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
}

struct MetricTarget {
  # The value of a metric to aim for. Besides type, exactly the field that belongs to it must be
  # set.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Which kind of value is given: Utilization, Value or AverageValue.
  value @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # For type Value: the total value.
  averageValue @2 :Api.Quantity $Api.proto(3) $Api.optional;
  # For type AverageValue: the average for each pod.
  averageUtilization :union $Api.proto(4) { unset @3 :Void; value @4 :Int32; }
  # For type Utilization: the average usage over all pods, as a percentage of the request. Only for
  # resource metrics.
}

struct MetricIdentifier {
  # Name of a metric.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric.
  selector @1 :Meta.LabelSelector $Api.proto(2) $Api.atomic $Api.format("open");
  # Selects time series of the metric by label. By default, only the name is used.
}

struct PodsMetricSource {
  # A metric that each pod reports.
  metric @0 :MetricIdentifier $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
  target @1 :MetricTarget $Api.proto(2) $Api.always $Api.listed;
  # The average to aim for.
}

struct ResourceMetricSource {
  # The CPU or memory usage of pods.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: cpu or memory.
  target @1 :MetricTarget $Api.proto(2) $Api.always $Api.listed;
  # The value to aim for.
}

struct ContainerResourceMetricSource {
  # The CPU or memory usage of one container in each pod.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: cpu or memory.
  target @1 :MetricTarget $Api.proto(2) $Api.always $Api.listed;
  # The value to aim for.
  container @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Name of the container.
}

struct ExternalMetricSource {
  # A metric from outside the cluster.
  metric @0 :MetricIdentifier $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
  target @1 :MetricTarget $Api.proto(2) $Api.always $Api.listed;
  # The value to aim for.
}

struct HorizontalPodAutoscalerBehavior {
  # How fast the number of pods may change.
  scaleUp @0 :HPAScalingRules $Api.proto(1);
  # Limits for adding pods. By default, every 15 seconds the number of pods may double or grow by 4,
  # whichever is more, without waiting.
  scaleDown @1 :HPAScalingRules $Api.proto(2);
  # Limits for removing pods. By default, the number of pods may drop to minReplicas at once, but
  # only to the highest number that was recommended in the last 300 seconds.
}

struct HPAScalingRules {
  # Limits for changes in one direction.
  stabilizationWindowSeconds :union $Api.proto(3) { unset @0 :Void; value @1 :Int32; }
  # Number of seconds for which past recommendations are taken into account, so that the number of
  # pods does not go up and down all the time. From 0 to 3600. Defaults to 0 for adding and 300 for
  # removing pods.
  selectPolicy @2 :Text $Api.proto(1) $Api.optional;
  # Which of the policies applies: Max, the one that allows the largest change; Min, the smallest
  # change; Disabled, no change in this direction. Defaults to Max.
  policies @3 :List(HPAScalingPolicy) $Api.proto(2);
  # Largest changes within a period. At least one is needed if the list is given.
  tolerance @4 :Api.Quantity $Api.proto(4) $Api.optional;
  # How far the metric may be from its target without any change, as a fraction: 0.1 means 10%.
  # Defaults to 0.1 for the whole cluster.
}

struct HPAScalingPolicy {
  # The largest change within a period.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Pods: value is a number of pods. Percent: value is a percentage of the current pods.
  value @1 :Int32 $Api.proto(2) $Api.always $Api.listed;
  # Size of the change. Greater than 0.
  periodSeconds @2 :Int32 $Api.proto(3) $Api.always $Api.listed;
  # Length of the period in seconds. From 1 to 1800.
}

struct HorizontalPodAutoscalerStatus {
  # The current state of an autoscaler.
  observedGeneration :union $Api.proto(1) { unset @0 :Void; value @1 :Int64; }
  # The metadata.generation that the controller has acted on.
  lastScaleTime @2 :Api.Time $Api.proto(2) $Api.optional;
  # When the number of pods was last changed.
  currentReplicas @3 :Int32 $Api.proto(3) $Api.min(0);
  # Number of pods that exist.
  desiredReplicas @4 :Int32 $Api.proto(4) $Api.always $Api.listed $Api.min(0);
  # Number of pods that the autoscaler has last asked for.
  currentMetrics @5 :List(MetricStatus) $Api.proto(5) $Api.always $Api.format("open");
  # The last values of the metrics.
  conditions @6 :List(HorizontalPodAutoscalerCondition) $Api.proto(6) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the autoscaler, one for each type of condition.
}

struct MetricStatus {
  # The last value of a metric. Besides type, only the field that belongs to it is set.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Type of the metric: Resource, ContainerResource, Pods, Object or External.
  object @1 :ObjectMetricStatus $Api.proto(2);
  # Value of a metric that describes one object.
  pods @2 :PodsMetricStatus $Api.proto(3);
  # Value of a metric that each pod reports.
  resource @3 :ResourceMetricStatus $Api.proto(4);
  # CPU or memory usage of the pods.
  containerResource @4 :ContainerResourceMetricStatus $Api.proto(7);
  # CPU or memory usage of one container in each pod.
  external @5 :ExternalMetricStatus $Api.proto(5);
  # Value of a metric from outside the cluster.
}

struct ObjectMetricStatus {
  # Value of a metric that describes one object.
  metric @0 :MetricIdentifier $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
  current @1 :MetricValueStatus $Api.proto(2) $Api.always $Api.listed;
  # The last value.
  describedObject @2 :CrossVersionObjectReference $Api.proto(3) $Api.always $Api.listed;
  # The object.
}

struct MetricValueStatus {
  # The last value of a metric.
  value @0 :Api.Quantity $Api.proto(1) $Api.optional;
  # The total value.
  averageValue @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # The average for each pod.
  averageUtilization :union $Api.proto(3) { unset @2 :Void; value @3 :Int32; }
  # The average usage over all pods, as a percentage of the request.
}

struct PodsMetricStatus {
  # Value of a metric that each pod reports.
  metric @0 :MetricIdentifier $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
  current @1 :MetricValueStatus $Api.proto(2) $Api.always $Api.listed;
  # The last value.
}

struct ResourceMetricStatus {
  # CPU or memory usage of pods.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: cpu or memory.
  current @1 :MetricValueStatus $Api.proto(2) $Api.always $Api.listed;
  # The last value.
}

struct ContainerResourceMetricStatus {
  # CPU or memory usage of one container in each pod.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the resource: cpu or memory.
  current @1 :MetricValueStatus $Api.proto(2) $Api.always $Api.listed;
  # The last value.
  container @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Name of the container.
}

struct ExternalMetricStatus {
  # Value of a metric from outside the cluster.
  metric @0 :MetricIdentifier $Api.proto(1) $Api.always $Api.listed;
  # Name of the metric, and optionally a selector.
  current @1 :MetricValueStatus $Api.proto(2) $Api.always $Api.listed;
  # The last value.
}

struct HorizontalPodAutoscalerCondition {
  # One observation about an autoscaler.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # AbleToScale: the number of pods can be read and changed. ScalingActive: the metrics are
  # available. ScalingLimited: the desired number is held back by minReplicas or maxReplicas.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
  observedGeneration :union $Api.proto(6) $Api.min(0) { unset @5 :Void; value @6 :Int64; }
  # The metadata.generation that the condition refers to.
}
