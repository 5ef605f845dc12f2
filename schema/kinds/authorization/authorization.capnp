@0xe40f79ac6655f7ae;
# Questions about what somebody may do.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "authorization", group = "authorization.k8s.io", version = "v1",
    openapi = "io.k8s.api.authorization.v1");

struct LocalSubjectAccessReview
    $Api.kind(plural = "localsubjectaccessreviews", verbs = "create") {
  # Asks whether a user or group may do something in one namespace. The answer is in the status;
  # nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :SubjectAccessReviewSpec $Api.proto(2) $Api.always $Api.listed;
  # The question. Its namespace must be that of the request.
  status @2 :SubjectAccessReviewStatus $Api.proto(3) $Api.always;
  # The answer. Written by the system.
}

struct SubjectAccessReviewSpec {
  # The question whether a user may do something. Exactly one of resourceAttributes and
  # nonResourceAttributes must be set, and at least one of user and groups.
  resourceAttributes @0 :ResourceAttributes $Api.proto(1);
  # An action on a resource.
  nonResourceAttributes @1 :NonResourceAttributes $Api.proto(2);
  # A request for a URL that is not a resource.
  user @2 :Text $Api.proto(3);
  # Name of the user.
  groups @3 :List(Text) $Api.proto(4);
  # Groups that the user belongs to.
  extra @4 :List(Api.Entry(Meta.TextList)) $Api.proto(5);
  # Further attributes of the user, as the authenticator would give them.
  uid @5 :Text $Api.proto(6);
  # UID of the user.
}

struct ResourceAttributes {
  # An action on a resource.
  namespace @0 :Text $Api.proto(1);
  # Namespace of the objects. Empty means all namespaces, or that the resource has none.
  verb @1 :Text $Api.proto(2);
  # The action: get, list, watch, create, update, patch, delete, proxy or another. * means all.
  group @2 :Text $Api.proto(3);
  # API group of the resource. * means all.
  version @3 :Text $Api.proto(4);
  # API version of the resource. * means all.
  resource @4 :Text $Api.proto(5);
  # The resource, for example pods. * means all.
  subresource @5 :Text $Api.proto(6);
  # The subresource, for example log. Empty means the resource itself.
  name @6 :Text $Api.proto(7);
  # Name of the object. Empty means all.
  fieldSelector @7 :FieldSelectorAttributes $Api.proto(8);
  # Limits the action to objects that match by field.
  labelSelector @8 :LabelSelectorAttributes $Api.proto(9);
  # Limits the action to objects that match by label.
}

struct FieldSelectorAttributes {
  # A field selector. Only one field can be set.
  rawSelector @0 :Text $Api.proto(1);
  # The selector in text form, as in a URL.
  requirements @1 :List(Meta.FieldSelectorRequirement) $Api.proto(2);
  # The selector as a list of conditions that must all be met.
}

struct LabelSelectorAttributes {
  # A label selector. Only one field can be set.
  rawSelector @0 :Text $Api.proto(1);
  # The selector in text form, as in a URL.
  requirements @1 :List(Meta.LabelSelectorRequirement) $Api.proto(2);
  # The selector as a list of conditions that must all be met.
}

struct NonResourceAttributes {
  # A request for a URL that is not a resource.
  path @0 :Text $Api.proto(1);
  # Path of the URL, for example /healthz.
  verb @1 :Text $Api.proto(2);
  # HTTP method in lower case, for example get.
}

struct SubjectAccessReviewStatus {
  # Whether an action is allowed.
  allowed @0 :Bool $Api.proto(1) $Api.always $Api.listed;
  # Whether the action is allowed.
  denied @1 :Bool $Api.proto(4);
  # Whether the action was explicitly forbidden. If both fields are false, no authorizer had an
  # opinion, and the action is not allowed.
  reason @2 :Text $Api.proto(2);
  # Why the action is or is not allowed.
  evaluationError @3 :Text $Api.proto(3);
  # An error that occurred during the check. The answer can still be correct.
}

struct SelfSubjectAccessReview
    $Api.kind(plural = "selfsubjectaccessreviews", clusterScoped = true, verbs = "create") {
  # Asks whether the user who makes the request may do something (`kubectl auth can-i`). The answer
  # is in the status; nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :SelfSubjectAccessReviewSpec $Api.proto(2) $Api.always $Api.listed;
  # The question.
  status @2 :SubjectAccessReviewStatus $Api.proto(3) $Api.always;
  # The answer. Written by the system.
}

struct SelfSubjectAccessReviewSpec {
  # The question whether the current user may do something. Exactly one field must be set.
  resourceAttributes @0 :ResourceAttributes $Api.proto(1);
  # An action on a resource.
  nonResourceAttributes @1 :NonResourceAttributes $Api.proto(2);
  # A request for a URL that is not a resource.
}

struct SelfSubjectRulesReview
    $Api.kind(plural = "selfsubjectrulesreviews", clusterScoped = true, verbs = "create") {
  # Asks what the user who makes the request may do in a namespace (`kubectl auth can-i --list`).
  # The answer may be incomplete, so it must not be used to decide about access. Nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :SelfSubjectRulesReviewSpec $Api.proto(2) $Api.always $Api.listed;
  # The question.
  status @2 :SubjectRulesReviewStatus $Api.proto(3) $Api.always;
  # The answer. Written by the system.
}

struct SelfSubjectRulesReviewSpec {
  # The question what the current user may do.
  namespace @0 :Text $Api.proto(1);
  # Namespace to ask about. Required.
}

struct SubjectRulesReviewStatus {
  # What a user may do in a namespace.
  resourceRules @0 :List(ResourceRule) $Api.proto(1) $Api.always $Api.listed;
  # Actions on resources that are allowed.
  nonResourceRules @1 :List(NonResourceRule) $Api.proto(2) $Api.always $Api.listed;
  # Requests for other URLs that are allowed.
  incomplete @2 :Bool $Api.proto(3) $Api.always $Api.listed;
  # Whether the lists may be incomplete, for example because an authorizer cannot list its rules.
  evaluationError @3 :Text $Api.proto(4);
  # An error that occurred while the rules were collected.
}

struct ResourceRule {
  # Actions on resources that are allowed.
  verbs @0 :List(Text) $Api.proto(1) $Api.always $Api.listed;
  # The actions: get, list, watch, create, update, patch, delete, proxy and others. * means all.
  apiGroups @1 :List(Text) $Api.proto(2);
  # API groups of the resources. * means all.
  resources @2 :List(Text) $Api.proto(3);
  # The resources. * means all, */foo the subresource foo of all.
  resourceNames @3 :List(Text) $Api.proto(4);
  # Names of the objects. Empty means all.
}

struct NonResourceRule {
  # Requests for URLs that are allowed and that are not resources.
  verbs @0 :List(Text) $Api.proto(1) $Api.always $Api.listed;
  # HTTP methods in lower case. * means all.
  nonResourceURLs @1 :List(Text) $Api.proto(2);
  # Paths of the URLs. A * is possible as the last element.
}

struct SubjectAccessReview
    $Api.kind(plural = "subjectaccessreviews", clusterScoped = true, verbs = "create") {
  # Asks whether a user or group may do something. The answer is in the status; nothing is stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :SubjectAccessReviewSpec $Api.proto(2) $Api.always $Api.listed;
  # The question.
  status @2 :SubjectAccessReviewStatus $Api.proto(3) $Api.always;
  # The answer. Written by the system.
}
