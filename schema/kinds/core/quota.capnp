@0xaec622d6766d12f2;
# Limits for the use of resources in a namespace.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct ResourceQuota
    $Api.kind(plural = "resourcequotas", short = ["quota"], generation = false,
      returnsDeleted = true, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Request", doc = "Used and allowed amount of each resource that is not a limit."),
        (name = "Limit", doc = "Used and allowed amount of the limits of containers."),
        (name = "Age")]) {
  # Limits how much of the cluster a namespace may use: CPU, memory, storage, or the number of
  # objects of a kind. Requests that would exceed the limit are refused.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ResourceQuotaSpec $Api.proto(2) $Api.always;
  # The limits.
  status @2 :ResourceQuotaStatus $Api.proto(3) $Api.always;
  # The limits and how much of them is used. Written by the system.
}

struct ResourceQuotaSpec {
  # The limits for a namespace.
  hard @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # The limit for each resource: requests.cpu, limits.memory, pods, requests.storage,
  # count/deployments.apps and others.
  scopes @1 :List(Text) $Api.proto(2)
      $Api.enum(["BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating",
          "PriorityClass", "Terminating", "VolumeAttributesClass"]);
  # Counts only objects to which all of these apply. Terminating, NotTerminating: pods with and
  # without activeDeadlineSeconds. BestEffort, NotBestEffort: pods without and with requests or
  # limits. PriorityClass: pods with a priority class. CrossNamespacePodAffinity: pods whose
  # affinity refers to other namespaces. VolumeAttributesClass: claims with such a class. By default
  # all objects count.
  scopeSelector @2 :ScopeSelector $Api.proto(3) $Api.atomic;
  # Counts only objects that match, like scopes, but with operators and values. Both must match when
  # both are set.
}

struct ScopeSelector $Api.atomic {
  # Selects the objects that a quota counts. All expressions must match.
  matchExpressions @0 :List(ScopedResourceSelectorRequirement) $Api.proto(1);
  # The expressions.
}

struct ScopedResourceSelectorRequirement {
  # Selects objects by one scope.
  scopeName @0 :Text $Api.proto(1) $Api.always $Api.required
      $Api.enum(["BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating",
          "PriorityClass", "Terminating", "VolumeAttributesClass"]);
  # Name of the scope: Terminating, NotTerminating, BestEffort, NotBestEffort, PriorityClass,
  # CrossNamespacePodAffinity or VolumeAttributesClass.
  operator @1 :Text $Api.proto(2) $Api.always $Api.required
      $Api.enum(["DoesNotExist", "Exists", "In", "NotIn"]);
  # How values are compared: In, NotIn, Exists or DoesNotExist.
  values @2 :List(Text) $Api.proto(3);
  # Values to compare with. Required for In and NotIn; must be empty for Exists and DoesNotExist.
}

struct ResourceQuotaStatus {
  # The limits of a quota and how much of them is used.
  hard @0 :List(Api.Entry(Api.Quantity)) $Api.proto(1) $Api.format("thousandths");
  # The limit for each resource that is in effect.
  used @1 :List(Api.Entry(Api.Quantity)) $Api.proto(2) $Api.format("thousandths");
  # How much of each resource the namespace uses.
}

struct LimitRange
    $Api.kind(plural = "limitranges", short = ["limits"], generation = false, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Created At", type = "date", cell = ".metadata.creationTimestamp")]) {
  # Sets limits and defaults for the resources of single pods, containers and claims in a namespace.
  # New objects that exceed the limits are refused.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :LimitRangeSpec $Api.proto(2) $Api.always;
  # The limits and defaults.
}

struct LimitRangeSpec {
  # The limits and defaults of a LimitRange.
  limits @0 :List(LimitRangeItem) $Api.proto(1) $Api.always $Api.listed;
  # The limits, for one type of object each.
}

struct LimitRangeItem {
  # Limits and defaults for one type of object.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Type of object that the limits apply to: Container, Pod or PersistentVolumeClaim.
  max @1 :List(Api.Entry(Api.Quantity)) $Api.proto(2) $Api.format("thousandths");
  # Highest allowed value for each resource.
  min @2 :List(Api.Entry(Api.Quantity)) $Api.proto(3) $Api.format("thousandths");
  # Lowest allowed value for each resource.
  default @3 :List(Api.Entry(Api.Quantity)) $Api.proto(4) $Api.format("thousandths");
  # Resource limits of containers that do not set their own.
  defaultRequest @4 :List(Api.Entry(Api.Quantity)) $Api.proto(5) $Api.format("thousandths");
  # Resource requests of containers that do not set their own.
  maxLimitRequestRatio @5 :List(Api.Entry(Api.Quantity)) $Api.proto(6) $Api.format("thousandths");
  # How many times higher than its request a limit may be, for each resource.
}
