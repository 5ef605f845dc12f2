@0xddd49c84feb599f3;
# Devices such as GPUs: which there are, and who may use them.

using Api = import "/schema/api.capnp";
using Affinity = import "/schema/kinds/core/affinity.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "resource", group = "resource.k8s.io", version = "v1",
    openapi = "io.k8s.api.resource.v1");

struct DeviceClass
    $Api.kind(plural = "deviceclasses", clusterScoped = true, returnsDeleted = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Age")]) {
  # Describes a type of device that users can ask for, for example a GPU model.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always $Api.format("dns1123-subdomain");
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :DeviceClassSpec $Api.proto(2) $Api.always;
  # Which devices belong to the class, and how they are configured.
}

struct DeviceClassSpec {
  # Which devices belong to a class.
  selectors @0 :List(DeviceSelector) $Api.proto(1) $Api.max(32);
  # Conditions that a device must meet. All must match. At most 32.
  config @1 :List(DeviceClassConfiguration) $Api.proto(2) $Api.max(32);
  # Settings for the drivers of the devices. At most 32.
  extendedResourceName @2 :Text $Api.proto(4) $Api.optional;
  # Name of an extended resource, for example example.com/gpu. Pods that request it get devices of
  # this class. Unset means none.
}

struct DeviceSelector {
  # A condition for devices. Exactly one field must be set.
  cel @0 :CELDeviceSelector $Api.proto(1);
  # An expression in the Common Expression Language (CEL).
}

struct CELDeviceSelector {
  # A condition for devices as a CEL expression.
  expression @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # An expression that returns true if a device matches. It can use device.driver, device.attributes
  # and device.capacity: device.attributes["dra.example.com"].model == "a100".
}

struct DeviceClassConfiguration {
  # Settings for the drivers of devices in a class.
  opaque @0 :OpaqueDeviceConfiguration $Api.proto(1) $Api.embed(1);
  # Settings in a format that only the driver understands.
}

struct OpaqueDeviceConfiguration {
  # Settings in a format that only the driver understands.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the driver that the settings are for.
  parameters @1 :Api.Json $Api.proto(2) $Api.always $Api.listed;
  # The settings. At most 10 KiB.
}

struct DeviceTaintRule
    $Api.kind(plural = "devicetaintrules", clusterScoped = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Key", cell = ".spec.taint.key"),
        (name = "Value", cell = ".spec.taint.value"),
        (name = "Effect", cell = ".spec.taint.effect"),
        (name = "TimeAdded", cell = ".spec.taint.timeAdded"),
        (name = "Age")]) {
  # Adds a taint to devices, for example because they are broken. Pods that do not tolerate it
  # cannot use them.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :DeviceTaintRuleSpec $Api.proto(2) $Api.always $Api.listed;
  # The devices and the taint.
  status @2 :DeviceTaintRuleStatus $Api.proto(3) $Api.always;
  # Progress of applying the rule. Written by the system.
}

struct DeviceTaintRuleSpec {
  # Which devices get which taint.
  deviceSelector @0 :DeviceTaintSelector $Api.proto(1);
  # Selects the devices. Unset selects none; an empty selector selects all.
  taint @1 :DeviceTaint $Api.proto(2) $Api.always $Api.listed;
  # The taint.
}

struct DeviceTaintSelector {
  # Selects devices. All fields that are set must match.
  driver @0 :Text $Api.proto(2) $Api.optional;
  # Name of the driver.
  pool @1 :Text $Api.proto(3) $Api.optional;
  # Name of the pool. Only useful together with driver.
  device @2 :Text $Api.proto(4) $Api.optional;
  # Name of the device. Only useful together with driver and pool.
}

struct DeviceTaint {
  # A taint on a device.
  key @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Key of the taint.
  value @1 :Text $Api.proto(2) $Api.format("label-value");
  # Value of the taint.
  effect @2 :Text $Api.proto(3) $Api.always $Api.required
      $Api.enum(["NoExecute", "NoSchedule", "None"]);
  # NoSchedule: new pods that do not tolerate the taint cannot use the device. NoExecute: pods that
  # use it are evicted, too. None: no effect, which is useful to try a rule.
  timeAdded @3 :Api.Time $Api.proto(4) $Api.optional;
  # When the taint was added. Set by the system.
}

struct DeviceTaintRuleStatus {
  # Progress of applying a rule.
  conditions @0 :List(Meta.Condition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type") $Api.max(8);
  # The latest observations. EvictionInProgress tells how many pods remain to be evicted.
}

struct ResourceClaim
    $Api.kind(plural = "resourceclaims", generation = false, returnsDeleted = true,
      behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "State",
          doc = "pending, or allocated and reserved, or deleted while it is being deleted."),
        (name = "Age")]) {
  # Asks for devices, such as GPUs, for the use by pods.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ResourceClaimSpec $Api.proto(2) $Api.always $Api.immutable $Api.format("hidden");
  # The devices that are needed. Cannot be changed.
  status @2 :ResourceClaimStatus $Api.proto(3) $Api.always;
  # The devices that were allocated, and the pods that use them. Written by the system.
}

struct ResourceClaimSpec {
  # The devices that are needed.
  devices @0 :DeviceClaim $Api.proto(1) $Api.always;
  # The devices.
}

struct DeviceClaim {
  # Devices that are needed, and how they relate to each other.
  requests @0 :List(DeviceRequest) $Api.proto(1) $Api.always $Api.max(32);
  # The requests, each for one or more devices of the same type. All must be met. At most 32.
  constraints @1 :List(DeviceConstraint) $Api.proto(2) $Api.max(32);
  # Conditions that devices of several requests must meet together. At most 32.
  config @2 :List(DeviceClaimConfiguration) $Api.proto(3) $Api.max(32);
  # Settings for the drivers of the devices. At most 32.
}

struct DeviceRequest {
  # Asks for one or more devices of the same type. Exactly one of exactly and firstAvailable must be
  # set.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name by which pods, constraints and settings refer to the request.
  exactly @1 :ExactDeviceRequest $Api.proto(2);
  # The devices that are needed.
  firstAvailable @2 :List(DeviceSubRequest) $Api.proto(3) $Api.max(8);
  # Alternatives, in order of preference. The first that can be met is used. At most 8.
}

struct ExactDeviceRequest {
  # Asks for one or more devices of the same type.
  deviceClassName @0 :Text $Api.proto(1) $Api.always $Api.required $Api.format("dns1123-subdomain");
  # Name of the DeviceClass that the devices belong to.
  selectors @1 :List(DeviceSelector) $Api.proto(2) $Api.max(32);
  # Further conditions that a device must meet. All must match. At most 32.
  allocationMode @2 :Text $Api.proto(3)
      $Api.enum(["All", "ExactCount"]);
  # ExactCount: a certain number of devices. All: all matching devices of a pool. Defaults to
  # ExactCount.
  count @3 :Int64 $Api.proto(4);
  # Number of devices. Only allowed with ExactCount. Defaults to 1.
  adminAccess :union $Api.proto(5) { unset @4 :Void; value @5 :Bool; }
  # Whether the devices are used for administration and monitoring, even while others use them. Only
  # allowed in namespaces with the label resource.kubernetes.io/admin-access: "true".
  tolerations @6 :List(DeviceToleration) $Api.proto(6);
  # Taints of devices that are accepted. At most 16.
  capacity @7 :CapacityRequirements $Api.proto(7);
  # How much of a shared device is needed.
  derivedAttributes @8 :List(DeviceDerivedAttribute) $Api.proto(8) $Api.max(32);
  # Attributes that are computed for each device and that constraints can refer to. At most 32.
}

struct DeviceToleration {
  # A taint that is accepted on devices.
  key @0 :Text $Api.proto(1) $Api.format("label-key");
  # Key of the taint. Empty, with the operator Exists, accepts all taints.
  operator @1 :Text $Api.proto(2) $Api.default("\"Equal\"") $Api.enum(["Equal", "Exists"]);
  # Exists accepts any value, Equal only the given one. Defaults to Equal.
  value @2 :Text $Api.proto(3);
  # Value of the taint. Must be empty with Exists.
  effect @3 :Text $Api.proto(4) $Api.enum(["NoExecute", "NoSchedule", "None"]);
  # Effect of the taint. Empty means all effects.
  tolerationSeconds :union $Api.proto(5) { unset @4 :Void; value @5 :Int64; }
  # Number of seconds for which a taint with the effect NoExecute is accepted. Unset means for ever.
}

struct CapacityRequirements {
  # How much of a shared device is needed.
  requests @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1);
  # The amount of each capacity. A capacity that is not listed is used as the device's requestPolicy
  # says.
}

struct DeviceDerivedAttribute {
  # An attribute that is computed for each device.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the attribute.
  expression @1 :Text $Api.proto(2) $Api.always $Api.required;
  # A CEL expression that returns the value.
}

struct DeviceSubRequest {
  # One alternative of a request for devices.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the alternative. It is referred to as REQUEST/NAME.
  deviceClassName @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the DeviceClass that the devices belong to.
  selectors @2 :List(DeviceSelector) $Api.proto(3) $Api.max(32);
  # Further conditions that a device must meet. All must match. At most 32.
  allocationMode @3 :Text $Api.proto(4) $Api.enum(["All", "ExactCount"]);
  # ExactCount: a certain number of devices. All: all matching devices of a pool. Defaults to
  # ExactCount.
  count @4 :Int64 $Api.proto(5);
  # Number of devices. Only allowed with ExactCount. Defaults to 1.
  tolerations @5 :List(DeviceToleration) $Api.proto(6);
  # Taints of devices that are accepted. At most 16.
  capacity @6 :CapacityRequirements $Api.proto(7);
  # How much of a shared device is needed.
  derivedAttributes @7 :List(DeviceDerivedAttribute) $Api.proto(8) $Api.max(32);
  # Attributes that are computed for each device and that constraints can refer to. At most 32.
}

struct DeviceConstraint {
  # A condition that devices of several requests must meet together. Exactly one of matchAttribute
  # and distinctAttribute must be set.
  requests @0 :List(Text) $Api.proto(1) $Api.max(32);
  # Names of the requests. Empty means all requests of the claim.
  matchAttribute @1 :Text $Api.proto(2) $Api.optional;
  # Name of an attribute that must have the same value for all devices, for example the NUMA node.
  distinctAttribute @2 :Text $Api.proto(3) $Api.optional;
  # Name of an attribute that must have a different value for each device.
}

struct DeviceClaimConfiguration {
  # Settings for the drivers of allocated devices.
  requests @0 :List(Text) $Api.proto(1) $Api.max(32);
  # Names of the requests that the settings apply to. Empty means all.
  opaque @1 :OpaqueDeviceConfiguration $Api.proto(1) $Api.embed(2);
  # Settings in a format that only the driver understands.
}

struct ResourceClaimStatus {
  # The devices that were allocated for a claim.
  allocation @0 :AllocationResult $Api.proto(1);
  # The allocated devices. Unset until the claim has been allocated.
  reservedFor @1 :List(ResourceClaimConsumerReference) $Api.proto(2) $Api.listMap(["uid"])
      $Api.patchMergeKey("uid") $Api.max(256);
  # Pods and other objects that may use the devices. Devices are released when the list is empty. At
  # most 256.
  devices @2 :List(AllocatedDeviceStatus) $Api.proto(4)
      $Api.listMap(["driver", "device", "pool", "shareID"]);
  # State of each allocated device, as its driver reports it.
}

struct AllocationResult {
  # Devices that were allocated for a claim.
  devices @0 :DeviceAllocationResult $Api.proto(1) $Api.always;
  # The devices.
  nodeSelector @1 :Affinity.NodeSelector $Api.proto(3) $Api.atomic;
  # Nodes from which the devices can be used. Unset means all nodes.
  allocationTimestamp @2 :Api.Time $Api.proto(5) $Api.optional;
  # When the devices were allocated.
}

struct DeviceAllocationResult {
  # Devices that were allocated for a claim.
  results @0 :List(DeviceRequestAllocationResult) $Api.proto(1) $Api.max(32);
  # The devices.
  config @1 :List(DeviceAllocationConfiguration) $Api.proto(2) $Api.max(64);
  # Settings for the drivers, combined from the claim and its classes.
}

struct DeviceRequestAllocationResult {
  # A device that was allocated for a request.
  request @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the request, with REQUEST/NAME for an alternative.
  driver @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the driver.
  pool @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the pool that the device belongs to.
  device @3 :Text $Api.proto(4) $Api.always $Api.listed;
  # Name of the device.
  adminAccess :union $Api.proto(5) { unset @4 :Void; value @5 :Bool; }
  # Whether the device is used for administration and monitoring.
  tolerations @6 :List(DeviceToleration) $Api.proto(6);
  # Taints that were accepted.
  bindingConditions @7 :List(Text) $Api.proto(7) $Api.max(4);
  # Conditions that must be true in the status of the device before the pod is bound to its node.
  bindingFailureConditions @8 :List(Text) $Api.proto(8) $Api.max(4);
  # Conditions that make the system choose other devices if one becomes true.
  shareID @9 :Text $Api.proto(9) $Api.optional;
  # Identifies this use of a device that is shared.
  consumedCapacity @10 :List(Api.Entry(Api.Quantity)) $Api.proto(10);
  # How much of the device's capacities is used.
  skipNodeOperations @11 :List(Text) $Api.proto(11) $Api.set
      $Api.enum(["*", "NodePrepareResources", "NodeUnprepareResources"]);
  # Calls that the node does not make to the driver: NodePrepareResources, NodeUnprepareResources or
  # * for both.
}

struct DeviceAllocationConfiguration {
  # Settings for the driver of an allocated device.
  source @0 :Text $Api.proto(1) $Api.always $Api.required $Api.enum(["FromClaim", "FromClass"]);
  # Where the settings come from: FromClass or FromClaim.
  requests @1 :List(Text) $Api.proto(2) $Api.max(32);
  # Names of the requests that the settings apply to. Empty means all.
  opaque @2 :OpaqueDeviceConfiguration $Api.proto(1) $Api.embed(3);
  # Settings in a format that only the driver understands.
}

struct ResourceClaimConsumerReference {
  # An object that may use the devices of a claim.
  apiGroup @0 :Text $Api.proto(1);
  # API group of the object. Empty for the core group.
  resource @1 :Text $Api.proto(3) $Api.always $Api.required;
  # Resource of the object, for example pods.
  name @2 :Text $Api.proto(4) $Api.always $Api.required;
  # Name of the object.
  uid @3 :Text $Api.proto(5) $Api.always $Api.required;
  # UID of the object.
}

struct AllocatedDeviceStatus {
  # State of an allocated device, as its driver reports it.
  driver @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the driver.
  pool @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Name of the pool that the device belongs to.
  device @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Name of the device.
  shareID @3 :Text $Api.proto(7) $Api.optional;
  # Identifies this use of a device that is shared.
  conditions @4 :List(Meta.Condition) $Api.proto(4) $Api.always $Api.listMap(["type"]) $Api.max(8);
  # The latest observations about the device. At most 8.
  data @5 :Api.Json $Api.proto(5) $Api.optional;
  # Further information from the driver. At most 10 KiB.
  networkData @6 :NetworkDeviceData $Api.proto(6);
  # Addresses of a network device.
}

struct NetworkDeviceData {
  # Addresses of a network device.
  interfaceName @0 :Text $Api.proto(1) $Api.max(256);
  # Name of the network interface in the pod.
  ips @1 :List(Text) $Api.proto(2) $Api.max(16);
  # IP addresses in CIDR notation, for example 192.0.2.5/24. At most 16.
  hardwareAddress @2 :Text $Api.proto(3) $Api.max(128);
  # Hardware address, for example the MAC address.
}

struct ResourceClaimTemplate
    $Api.kind(plural = "resourceclaimtemplates", generation = false, returnsDeleted = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Age")]) {
  # Describes ResourceClaims that are created for pods: each pod that refers to the template gets a
  # claim of its own.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ResourceClaimTemplateSpec $Api.proto(2) $Api.always $Api.immutable;
  # Describes the claims. Cannot be changed.
}

struct ResourceClaimTemplateSpec {
  # Describes the ResourceClaims that are created from a template.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Labels and annotations of the created claims.
  spec @1 :ResourceClaimSpec $Api.proto(2) $Api.always;
  # The devices that are needed.
}

struct ResourceSlice
    $Api.kind(plural = "resourceslices", clusterScoped = true, returnsDeleted = true,
      selectable = ["spec.nodeName", "spec.driver", "spec.pool.name"],
      columns = [
        (name = "Name", format = "name"),
        (name = "Node", cell = ".spec.nodeName"),
        (name = "Driver", cell = ".spec.driver"),
        (name = "Pool", cell = ".spec.pool.name"),
        (name = "Age")]) {
  # Lists devices of a driver, usually those of one node. Published by the driver.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ResourceSliceSpec $Api.proto(2) $Api.always $Api.listed;
  # The devices and where they are.
}

struct ResourceSliceSpec {
  # The devices of a slice. Exactly one of nodeName, nodeSelector, allNodes and
  # perDeviceNodeSelection must be set.
  driver @0 :Text $Api.proto(1) $Api.always $Api.required $Api.immutable;
  # Name of the driver. Cannot be changed.
  pool @1 :ResourcePool $Api.proto(2) $Api.always $Api.listed;
  # The pool that the devices belong to.
  nodeName @2 :Text $Api.proto(3) $Api.optional $Api.immutable;
  # Name of the node that has the devices. Cannot be changed.
  nodeSelector @3 :Affinity.NodeSelector $Api.proto(4) $Api.atomic;
  # Selects the nodes from which the devices can be used.
  allNodes :union $Api.proto(5) { unset @4 :Void; value @5 :Bool; }
  # Whether the devices can be used from all nodes.
  devices @6 :List(Device) $Api.proto(6);
  # The devices. At most 128.
  perDeviceNodeSelection :union $Api.proto(7) { unset @7 :Void; value @8 :Bool; }
  # Whether each device says itself from which nodes it can be used.
  sharedCounters @9 :List(CounterSet) $Api.proto(8) $Api.max(8);
  # Counters that limit which devices can be used at the same time, for example the parts of a
  # divided GPU. At most 8.
  partitionTypeAttribute @10 :Text $Api.proto(9) $Api.optional;
  # Name of the attribute that tells the types of parts of a divided device apart.
  skipNodeOperations @11 :List(Text) $Api.proto(10) $Api.set
      $Api.enum(["*", "NodePrepareResources", "NodeUnprepareResources"]);
  # Calls that the node does not make to the driver: NodePrepareResources, NodeUnprepareResources or
  # * for both.
}

struct ResourcePool {
  # A set of devices that a driver manages together.
  name @0 :Text $Api.proto(1) $Api.always $Api.required $Api.immutable;
  # Name of the pool, often that of the node.
  generation @1 :Int64 $Api.proto(2) $Api.always $Api.listed;
  # Number of the pool's version. All slices of a version belong together; older ones are ignored.
  resourceSliceCount @2 :Int64 $Api.proto(3) $Api.always $Api.listed;
  # Number of slices in this version. Until all exist, the pool is incomplete.
}

struct Device {
  # A device.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the device, unique within the pool.
  attributes @1 :List(Api.Entry(DeviceAttribute)) $Api.proto(2);
  # Properties of the device, by name. Selectors can use them.
  capacity @2 :List(Api.Entry(DeviceCapacity)) $Api.proto(3);
  # Capacities of the device, by name. Selectors can use them.
  consumesCounters @3 :List(DeviceCounterConsumption) $Api.proto(4) $Api.max(2);
  # How much of the slice's sharedCounters the device needs. At most 2.
  nodeName @4 :Text $Api.proto(5) $Api.optional;
  # Name of the node that has the device. Only allowed with perDeviceNodeSelection.
  nodeSelector @5 :Affinity.NodeSelector $Api.proto(6) $Api.atomic $Api.format("open");
  # Selects the nodes from which the device can be used. Only allowed with perDeviceNodeSelection.
  allNodes :union $Api.proto(7) { unset @6 :Void; value @7 :Bool; }
  # Whether the device can be used from all nodes. Only allowed with perDeviceNodeSelection.
  taints @8 :List(DeviceTaint) $Api.proto(8) $Api.max(16);
  # Taints of the device. At most 16.
  bindsToNode :union $Api.proto(9) { unset @9 :Void; value @10 :Bool; }
  # Whether the claim can only be used on the chosen node once the device is allocated. Defaults to
  # false.
  bindingConditions @11 :List(Text) $Api.proto(10) $Api.max(4);
  # Conditions that must be true in the status of the device before the pod is bound to its node. At
  # most 4.
  bindingFailureConditions @12 :List(Text) $Api.proto(11) $Api.max(4);
  # Conditions that make the system choose other devices if one becomes true. At most 4.
  allowMultipleAllocations :union $Api.proto(12) { unset @13 :Void; value @14 :Bool; }
  # Whether several claims can share the device. Defaults to false.
  nodeAllocatableResources @15 :List(Api.Entry(NodeAllocatableResource)) $Api.proto(14);
  # Resources of the node, such as CPU and memory, that using the device takes up.
}

struct DeviceAttribute {
  # Value of an attribute. Exactly one field must be set.
  int :union $Api.proto(2) { unset @0 :Void; value @1 :Int64; }
  # A number.
  bool :union $Api.proto(3) { unset @2 :Void; value @3 :Bool; }
  # True or false.
  string @4 :Text $Api.proto(4) $Api.optional $Api.max(64);
  # A text of at most 64 characters.
  version @5 :Text $Api.proto(5) $Api.optional $Api.max(64);
  # A semantic version, for example 1.2.3.
  ints @6 :List(Int64) $Api.proto(6);
  # Several numbers.
  bools @7 :List(Bool) $Api.proto(7);
  # Several truth values.
  strings @8 :List(Text) $Api.proto(8);
  # Several texts.
  versions @9 :List(Text) $Api.proto(9);
  # Several semantic versions.
}

struct DeviceCapacity {
  # A capacity of a device.
  value @0 :Api.Quantity $Api.proto(1) $Api.always $Api.listed;
  # How much the device has.
  requestPolicy @1 :CapacityRequestPolicy $Api.proto(2);
  # How much a claim can take of a shared device. By default, all of it.
}

struct CapacityRequestPolicy {
  # How much a claim can take of a capacity of a shared device.
  default @0 :Api.Quantity $Api.proto(1) $Api.optional $Api.always;
  # What a claim takes that does not ask for the capacity.
  validValues @1 :List(Api.Quantity) $Api.proto(3);
  # Amounts that can be taken. Others are rounded up to the next one.
  validRange @2 :CapacityRequestPolicyRange $Api.proto(4);
  # Range of amounts that can be taken.
}

struct CapacityRequestPolicyRange {
  # Range of amounts that can be taken of a capacity.
  min @0 :Api.Quantity $Api.proto(1) $Api.optional $Api.listed;
  # Smallest amount.
  max @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # Largest amount. Unset means all that the device has.
  step @2 :Api.Quantity $Api.proto(3) $Api.optional;
  # Amounts are min plus a multiple of this. Others are rounded up.
}

struct DeviceCounterConsumption {
  # How much a device needs of a set of counters.
  counterSet @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the set.
  counters @1 :List(Api.Entry(Counter)) $Api.proto(2) $Api.required $Api.format("dns1123-label");
  # The amount of each counter.
  compatibilityGroups @2 :List(Text) $Api.proto(3) $Api.format("dns1123-label") $Api.max(2);
  # Groups of devices that can be in use at the same time. Devices without a common group exclude
  # each other.
}

struct Counter {
  # An amount.
  value @0 :Api.Quantity $Api.proto(1) $Api.always $Api.listed;
  # The amount.
}

struct NodeAllocatableResource {
  # How much of a node's resource using a device takes up.
  mapping @0 :NodeAllocatableMapping $Api.proto(3);
  # The amount that depends on the device.
  overhead @1 :NodeAllocatableOverhead $Api.proto(4);
  # Fixed amounts in addition.
}

struct NodeAllocatableMapping {
  # Computes an amount of a node's resource from a device.
  capacityKey @0 :Text $Api.proto(1) $Api.optional;
  # Name of the capacity that the amount is computed from.
  capacityMultiplier @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # Amount for each unit of the capacity.
  deviceMultiplier @2 :Api.Quantity $Api.proto(3) $Api.optional;
  # Amount for each device.
}

struct NodeAllocatableOverhead {
  # Fixed amounts of a node's resource.
  perPod @0 :Api.Quantity $Api.proto(1) $Api.optional;
  # Amount for each pod that uses the device.
  perContainer @1 :Api.Quantity $Api.proto(2) $Api.optional;
  # Amount for each container that uses the device.
}

struct CounterSet {
  # A set of counters.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the set.
  counters @1 :List(Api.Entry(Counter)) $Api.proto(2) $Api.required $Api.format("dns1123-label");
  # The counters and how much there is of each.
}
