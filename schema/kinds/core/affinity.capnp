@0xc85738ef802edd7c;
# Where pods may run: affinity, taints, tolerations and spreading.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct Affinity {
  # Rules about the nodes on which a pod may or should run.
  nodeAffinity @0 :NodeAffinity $Api.proto(1);
  # Rules based on the labels of nodes.
  podAffinity @1 :PodAffinity $Api.proto(2);
  # Rules to run near certain other pods.
  podAntiAffinity @2 :PodAntiAffinity $Api.proto(3);
  # Rules to stay away from certain other pods.
}

struct NodeAffinity {
  # Rules based on the labels of nodes.
  requiredDuringSchedulingIgnoredDuringExecution @0 :NodeSelector $Api.proto(1) $Api.atomic;
  # Conditions that a node must meet for the pod to be scheduled there. If the node stops meeting
  # them later, the pod stays.
  preferredDuringSchedulingIgnoredDuringExecution @1 :List(PreferredSchedulingTerm) $Api.proto(2);
  # Conditions that a node should meet. The scheduler prefers nodes with the highest sum of weights.
}

struct NodeSelector $Api.atomic {
  # Selects nodes. At least one term must match.
  nodeSelectorTerms @0 :List(NodeSelectorTerm) $Api.proto(1) $Api.always $Api.listed;
  # The terms. At least one is required.
}

struct NodeSelectorTerm $Api.atomic {
  # Selects nodes. All conditions must be met. A term without conditions selects no nodes.
  matchExpressions @0 :List(NodeSelectorRequirement) $Api.proto(1);
  # Conditions for the labels of a node.
  matchFields @1 :List(NodeSelectorRequirement) $Api.proto(2);
  # Conditions for the fields of a node. Only metadata.name is supported.
}

struct NodeSelectorRequirement {
  # A condition for one label or field of a node.
  key @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Key of the label, or path of the field.
  operator @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # In: the value is one of values. NotIn: it is none of them. Exists, DoesNotExist: the label is
  # present or missing. Gt, Lt: the value is a number greater or less than that in values.
  values @2 :List(Text) $Api.proto(3);
  # Values to compare with: at least one for In and NotIn, exactly one for Gt and Lt, none for
  # Exists and DoesNotExist.
}

struct PreferredSchedulingTerm {
  # Conditions that a node should meet, and their weight.
  weight @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # How much the conditions count, from 1 to 100.
  preference @1 :NodeSelectorTerm $Api.proto(2) $Api.always $Api.listed $Api.atomic;
  # The conditions.
}

struct PodAffinity {
  # Rules to run near certain other pods.
  requiredDuringSchedulingIgnoredDuringExecution @0 :List(PodAffinityTerm) $Api.proto(1);
  # Pods that must run nearby. All terms must be met. If they stop being met later, the pod stays.
  preferredDuringSchedulingIgnoredDuringExecution @1 :List(WeightedPodAffinityTerm) $Api.proto(2);
  # Pods that should run nearby. The scheduler prefers nodes with the highest sum of weights.
}

struct PodAntiAffinity {
  # Rules to stay away from certain other pods.
  requiredDuringSchedulingIgnoredDuringExecution @0 :List(PodAffinityTerm) $Api.proto(1);
  # Pods that must not run nearby. All terms must be met. If they stop being met later, the pod
  # stays.
  preferredDuringSchedulingIgnoredDuringExecution @1 :List(WeightedPodAffinityTerm) $Api.proto(2);
  # Pods that should not run nearby. The scheduler avoids nodes with the highest sum of weights.
}

struct PodAffinityTerm {
  # Selects pods, and says what counts as nearby.
  labelSelector @0 :Meta.LabelSelector $Api.proto(1) $Api.atomic;
  # Selects the pods by label. Unset selects none.
  namespaces @1 :List(Text) $Api.proto(2);
  # Namespaces of the pods. If namespaceSelector is unset as well, the namespace of this pod is
  # used.
  topologyKey @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Node label that says what nearby means: nodes with the same value are near each other.
  # kubernetes.io/hostname means the same node, topology.kubernetes.io/zone the same zone.
  namespaceSelector @3 :Meta.LabelSelector $Api.proto(4) $Api.atomic;
  # Selects the namespaces of the pods by label, in addition to namespaces. An empty selector
  # selects all.
  matchLabelKeys @4 :List(Text) $Api.proto(5);
  # Keys of labels that the selected pods must have with the same values as this pod. Useful with
  # pod-template-hash, to consider only pods of the same version.
  mismatchLabelKeys @5 :List(Text) $Api.proto(6);
  # Keys of labels for which the selected pods must have other values than this pod.
}

struct WeightedPodAffinityTerm {
  # Selects pods, with a weight.
  weight @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # How much the term counts, from 1 to 100.
  podAffinityTerm @1 :PodAffinityTerm $Api.proto(2) $Api.always $Api.listed;
  # The pods, and what counts as nearby.
}

struct Toleration {
  # Allows a pod to run on nodes with matching taints.
  key @0 :Text $Api.proto(1);
  # Key of the taint. Empty, with the operator Exists, tolerates all taints.
  operator @1 :Text $Api.proto(2) $Api.enum(["Equal", "Exists"]);
  # Exists tolerates any value, Equal only the given one. Defaults to Equal.
  value @2 :Text $Api.proto(3);
  # Value of the taint. Must be empty with Exists.
  effect @3 :Text $Api.proto(4)
      $Api.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]);
  # Effect of the taint: NoSchedule, PreferNoSchedule or NoExecute. Empty means all effects.
  tolerationSeconds :union $Api.proto(5) { unset @4 :Void; value @5 :Int64; }
  # Number of seconds that the pod stays on a node after a taint with the effect NoExecute was
  # added. Unset means for ever.
}

struct TopologySpreadConstraint {
  # Spreads pods evenly over parts of the cluster, such as nodes or zones.
  maxSkew @0 :Int32 $Api.proto(1) $Api.always $Api.listed;
  # How many more matching pods one part may have than the part with the fewest. At least 1.
  topologyKey @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Node label that tells the parts apart: kubernetes.io/hostname for nodes,
  # topology.kubernetes.io/zone for zones.
  whenUnsatisfiable @2 :Text $Api.proto(3) $Api.always $Api.required
      $Api.enum(["DoNotSchedule", "ScheduleAnyway"]);
  # DoNotSchedule: the pod waits until it can be placed without exceeding maxSkew. ScheduleAnyway:
  # it is placed where the difference is smallest.
  labelSelector @3 :Meta.LabelSelector $Api.proto(4) $Api.atomic;
  # Selects the pods that are counted.
  minDomains :union $Api.proto(5) { unset @4 :Void; value @5 :Int32; }
  # Lowest number of parts. While there are fewer, the part with the fewest pods counts as empty.
  # Only allowed with DoNotSchedule. Defaults to 1.
  nodeAffinityPolicy @6 :Text $Api.proto(6) $Api.optional $Api.enum(["Honor", "Ignore"]);
  # Whether nodes that do not match the pod's nodeSelector and nodeAffinity are left out (Honor) or
  # counted (Ignore). Defaults to Honor.
  nodeTaintsPolicy @7 :Text $Api.proto(7) $Api.optional $Api.enum(["Honor", "Ignore"]);
  # Whether nodes with taints that the pod does not tolerate are left out (Honor) or counted
  # (Ignore). Defaults to Ignore.
  matchLabelKeys @8 :List(Text) $Api.proto(8);
  # Keys of labels that counted pods must have with the same values as this pod. Useful with
  # pod-template-hash, to count only pods of the same version.
}

struct Taint {
  # Keeps pods away from a node that do not tolerate it.
  key @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Key of the taint.
  value @1 :Text $Api.proto(2);
  # Value of the taint.
  effect @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # NoSchedule: new pods stay away. PreferNoSchedule: new pods stay away if they can. NoExecute:
  # running pods are evicted as well.
  timeAdded @3 :Api.Time $Api.proto(4) $Api.optional;
  # When the taint was added. Set for the effect NoExecute.
}

struct TopologySelectorTerm $Api.atomic {
  # Selects parts of the cluster. All conditions must be met. A term without conditions selects
  # nothing.
  matchLabelExpressions @0 :List(TopologySelectorLabelRequirement) $Api.proto(1);
  # Conditions for the labels of nodes.
}

struct TopologySelectorLabelRequirement {
  # A condition for one label of nodes.
  key @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Key of the label.
  values @1 :List(Text) $Api.proto(2) $Api.always $Api.required;
  # The value must be one of these.
}
