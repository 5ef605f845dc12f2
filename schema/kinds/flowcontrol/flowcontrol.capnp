@0xaa40682c2c6fca4c;
# How the API server shares its capacity between clients.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "flowcontrol", group = "flowcontrol.apiserver.k8s.io", version = "v1",
    openapi = "io.k8s.api.flowcontrol.v1");

struct FlowSchema
    $Api.kind(plural = "flowschemas", clusterScoped = true, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "PriorityLevel", cell = ".spec.priorityLevelConfiguration.name", none = "<none>"),
        (name = "MatchingPrecedence", cell = ".spec.matchingPrecedence"),
        (name = "DistinguisherMethod", cell = ".spec.distinguisherMethod.type", none = "<none>"),
        (name = "Age"),
        (name = "MissingPL", doc = "Whether the priority level is missing.")]) {
  # Assigns requests to a priority level, by who makes them and what they ask for.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :FlowSchemaSpec $Api.proto(2) $Api.always $Api.listed;
  # Which requests match, and their priority level.
  status @2 :FlowSchemaStatus $Api.proto(3) $Api.always;
  # The current state of the schema. Written by the system.
}

struct FlowSchemaSpec {
  # Which requests match a FlowSchema, and their priority level.
  priorityLevelConfiguration @0 :PriorityLevelConfigurationReference $Api.proto(1) $Api.always
      $Api.listed;
  # The priority level of matching requests. If it does not exist, the schema is ignored.
  matchingPrecedence @1 :Int32 $Api.proto(2) $Api.always $Api.default("1000");
  # Order in which schemas are tried; the one with the lowest number that matches a request is used.
  # From 1 to 10000. Defaults to 1000.
  distinguisherMethod @2 :FlowDistinguisherMethod $Api.proto(3);
  # How matching requests are divided into flows, which get equal shares of the capacity. By
  # default, all belong to one flow.
  rules @3 :List(PolicyRulesWithSubjects) $Api.proto(4);
  # The requests that match. At least one rule must match. Without rules, none do.
}

struct PriorityLevelConfigurationReference {
  # Refers to a priority level.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the PriorityLevelConfiguration.
}

struct FlowDistinguisherMethod {
  # How requests are divided into flows.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # ByUser: one flow for each user. ByNamespace: one flow for each namespace.
}

struct PolicyRulesWithSubjects {
  # Requests by certain subjects. A request matches if it is made by one of the subjects and one of
  # the resource or URL rules matches.
  subjects @0 :List(Subject) $Api.proto(1) $Api.always $Api.listed;
  # Who makes the requests.
  resourceRules @1 :List(ResourcePolicyRule) $Api.proto(2);
  # Requests for resources.
  nonResourceRules @2 :List(NonResourcePolicyRule) $Api.proto(3);
  # Requests for URLs that are not resources.
}

struct Subject {
  # A user, a group or a service account. Besides kind, exactly the field that belongs to it must be
  # set.
  kind @0 :Text $Api.proto(1) $Api.always $Api.required;
  # User, Group or ServiceAccount.
  user @1 :UserSubject $Api.proto(2) $Api.format("open");
  # The user.
  group @2 :GroupSubject $Api.proto(3) $Api.format("open");
  # The group.
  serviceAccount @3 :ServiceAccountSubject $Api.proto(4) $Api.format("open");
  # The service account.
}

struct UserSubject {
  # A user.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the user. * means all users.
}

struct GroupSubject {
  # A group of users.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the group, for example system:authenticated. * means all groups.
}

struct ServiceAccountSubject {
  # A service account.
  namespace @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Namespace of the service account.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the service account. * means all of the namespace.
}

struct ResourcePolicyRule {
  # Requests for resources. All fields must match.
  verbs @0 :List(Text) $Api.proto(1) $Api.always $Api.listed $Api.set;
  # Verbs of the requests: get, list, create and others. * means all.
  apiGroups @1 :List(Text) $Api.proto(2) $Api.always $Api.listed $Api.set;
  # API groups of the resources. * means all.
  resources @2 :List(Text) $Api.proto(3) $Api.always $Api.listed $Api.set;
  # The resources, for example services or nodes/status. * means all.
  clusterScope @3 :Bool $Api.proto(4);
  # Whether requests match that do not name a namespace. Defaults to false.
  namespaces @4 :List(Text) $Api.proto(5) $Api.always $Api.set;
  # Namespaces of the requests. * means all. Empty means that only requests without a namespace
  # match, which requires clusterScope.
}

struct NonResourcePolicyRule {
  # Requests for URLs that are not resources. Both fields must match.
  verbs @0 :List(Text) $Api.proto(1) $Api.always $Api.listed $Api.set;
  # HTTP methods in lower case. * means all.
  nonResourceURLs @1 :List(Text) $Api.proto(6) $Api.always $Api.listed $Api.set;
  # Paths of the URLs: /healthz, or /healthz/* for all below. * means all.
}

struct FlowSchemaStatus {
  # The current state of a FlowSchema.
  conditions @0 :List(FlowSchemaCondition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations. Dangling: the priority level does not exist.
}

struct FlowSchemaCondition {
  # One observation about a FlowSchema.
  type @0 :Text $Api.proto(1) $Api.listed;
  # Dangling.
  status @1 :Text $Api.proto(2);
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}

struct PriorityLevelConfiguration
    $Api.kind(plural = "prioritylevelconfigurations", clusterScoped = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Type", cell = ".spec.type"),
        (name = "NominalConcurrencyShares",
          cell = ".spec.limited.nominalConcurrencyShares", none = "<none>"),
        (name = "Queues", cell = ".spec.limited.limitResponse.queuing.queues", none = "<none>"),
        (name = "HandSize", cell = ".spec.limited.limitResponse.queuing.handSize",
          none = "<none>"),
        (name = "QueueLengthLimit",
          cell = ".spec.limited.limitResponse.queuing.queueLengthLimit", none = "<none>"),
        (name = "Age")]) {
  # A priority level: a share of the server's capacity for the requests that FlowSchemas assign to
  # it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :PriorityLevelConfigurationSpec $Api.proto(2) $Api.always $Api.listed;
  # The share, and what happens to requests that exceed it.
  status @2 :PriorityLevelConfigurationStatus $Api.proto(3) $Api.always;
  # The current state of the priority level. Written by the system.
}

struct PriorityLevelConfigurationSpec {
  # The capacity of a priority level.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Limited: requests are limited, and wait or are refused when there are too many. Exempt: requests
  # are never held back.
  limited @1 :LimitedPriorityLevelConfiguration $Api.proto(2);
  # The limits. Required for the type Limited, otherwise not allowed.
  exempt @2 :ExemptPriorityLevelConfiguration $Api.proto(3);
  # Settings for the type Exempt.
}

struct LimitedPriorityLevelConfiguration {
  # The limits of a priority level.
  nominalConcurrencyShares :union $Api.proto(1)
      $Api.default("30") $Api.always { unset @0 :Void; value @1 :Int32; }
  # Share of the server's capacity, relative to those of the other levels: a level with 30 may
  # handle three times as many requests at once as one with 10. Defaults to 30.
  limitResponse @2 :LimitResponse $Api.proto(2) $Api.always $Api.listed;
  # What happens to requests that exceed the limit.
  lendablePercent :union $Api.proto(3) $Api.default("0") { unset @3 :Void; value @4 :Int32; }
  # Percentage of the share that other levels may use while it is free. From 0 to 100. Defaults to
  # 0.
  borrowingLimitPercent :union $Api.proto(4) { unset @5 :Void; value @6 :Int32; }
  # How much more than its own share the level may borrow, as a percentage of the share. Unset means
  # no limit.
}

struct LimitResponse {
  # What happens to requests that exceed the limit.
  type @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Queue: they wait until they can be handled. Reject: they are refused.
  queuing @1 :QueuingConfiguration $Api.proto(2);
  # Settings for the type Queue.
}

struct QueuingConfiguration {
  # Queues in which requests wait.
  queues @0 :Int32 $Api.proto(1) $Api.default("64") $Api.always;
  # Number of queues. More queues make it less likely that one client holds up others. Defaults to
  # 64.
  handSize @1 :Int32 $Api.proto(2) $Api.default("8") $Api.always;
  # Number of queues that each flow can use. A request joins the shortest of them. It cannot be
  # higher than queues. Defaults to 8.
  queueLengthLimit @2 :Int32 $Api.proto(3) $Api.default("50") $Api.always;
  # Highest number of requests in a queue; further ones are refused. Defaults to 50.
}

struct ExemptPriorityLevelConfiguration {
  # Settings for a priority level whose requests are never held back.
  nominalConcurrencyShares :union $Api.proto(1)
      $Api.default("0") { unset @0 :Void; value @1 :Int32; }
  # Share of the server's capacity that is reserved, relative to those of the other levels. Defaults
  # to 0.
  lendablePercent :union $Api.proto(2) $Api.default("0") { unset @2 :Void; value @3 :Int32; }
  # Percentage of the share that other levels may use while it is free. From 0 to 100. Defaults to
  # 0.
}

struct PriorityLevelConfigurationStatus {
  # The current state of a priority level.
  conditions @0 :List(PriorityLevelConfigurationCondition) $Api.proto(1) $Api.listMap(["type"])
      $Api.patchMergeKey("type");
  # The latest observations about the priority level.
}

struct PriorityLevelConfigurationCondition {
  # One observation about a priority level.
  type @0 :Text $Api.proto(1) $Api.listed;
  # Type of the condition.
  status @1 :Text $Api.proto(2);
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
}
