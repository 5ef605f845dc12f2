@0xd2db3e0b628902e8;
# Policies and webhooks that check or change objects before they are stored.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "admissionregistration", group = "admissionregistration.k8s.io",
    version = "v1", openapi = "io.k8s.api.admissionregistration.v1");

struct MutatingAdmissionPolicy
    $Api.kind(plural = "mutatingadmissionpolicies", categories = ["api-extensions"],
      clusterScoped = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Mutations", type = "integer", cell = ".spec.mutations", count = true),
        (name = "ParamKind", cell = "{.spec.paramKind.apiVersion}/{.spec.paramKind.kind}",
          none = "<unset>"),
        (name = "Age")]) {
  # Changes objects before they are stored, by expressions in the Common Expression Language (CEL).
  # It takes effect once a MutatingAdmissionPolicyBinding names it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :MutatingAdmissionPolicySpec $Api.proto(2) $Api.always;
  # Which objects are changed, and how.
}

struct MutatingAdmissionPolicySpec {
  # Which objects a policy changes, and how.
  paramKind @0 :ParamKind $Api.proto(1) $Api.atomic;
  # Kind of the objects that hold parameters for the policy. Unset means that there are no
  # parameters.
  matchConstraints @1 :MatchResources $Api.proto(2) $Api.atomic;
  # Objects and operations that the policy applies to. Required.
  variables @2 :List(Variable) $Api.proto(3);
  # Named expressions that the other expressions can use as variables.NAME. An expression can use
  # those listed before it.
  mutations @3 :List(Mutation) $Api.proto(4);
  # The changes, applied in order. At least one.
  failurePolicy @4 :Text $Api.proto(5) $Api.optional $Api.default("\"Fail\"")
      $Api.enum(["Fail", "Ignore"]);
  # What happens when an expression cannot be evaluated or the policy is wrongly configured. Fail
  # refuses the request, Ignore skips the policy. Defaults to Fail.
  matchConditions @5 :List(MatchCondition) $Api.proto(6) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Expressions that must all be true for the policy to apply. At most 64.
  reinvocationPolicy @6 :Text $Api.proto(7) $Api.enum(["IfNeeded", "Never"]);
  # Whether the policy is applied again when another one has changed the object after it: Never or
  # IfNeeded. Required.
}

struct ParamKind $Api.atomic {
  # Kind of the objects that hold parameters for a policy.
  apiVersion @0 :Text $Api.proto(1);
  # API version of the objects, for example example.com/v1.
  kind @1 :Text $Api.proto(2);
  # Kind of the objects.
}

struct MatchResources $Api.atomic {
  # Selects requests by the object and the operation. All fields that are set must match.
  namespaceSelector @0 :Meta.LabelSelector $Api.proto(1) $Api.atomic $Api.default("{}");
  # Selects objects by the labels of their namespace. An empty selector, which is the default,
  # selects all. Namespaces themselves are selected by their own labels; other objects without a
  # namespace always match.
  objectSelector @1 :Meta.LabelSelector $Api.proto(2) $Api.atomic $Api.default("{}");
  # Selects objects by their own labels, before or after the change. Users can avoid the policy by
  # changing labels, so it is not suited for security rules. An empty selector, which is the
  # default, selects all.
  resourceRules @2 :List(NamedRuleWithOperations) $Api.proto(3);
  # Operations and resources that match. At least one rule must match.
  excludeResourceRules @3 :List(NamedRuleWithOperations) $Api.proto(4);
  # Operations and resources that do not match, even if resourceRules include them.
  matchPolicy @4 :Text $Api.proto(7) $Api.optional $Api.default("\"Equivalent\"")
      $Api.enum(["Equivalent", "Exact"]);
  # Whether requests match that use another version of the same resource. Exact: no. Equivalent:
  # yes; the object is converted to a version that the rules name. Defaults to Equivalent.
}

struct NamedRuleWithOperations $Api.atomic {
  # Operations on resources, optionally only for objects with certain names.
  resourceNames @0 :List(Text) $Api.proto(1);
  # Names of the objects. Empty means all.
  operations @1 :List(Text) $Api.proto(1) $Api.embed(2)
      $Api.enum(["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]);
  # CREATE, UPDATE, DELETE, CONNECT or * for all of them. Required.
  apiGroups @2 :List(Text) $Api.proto(1) $Api.embed(0x202);
  # API groups of the resources. * means all. Required.
  apiVersions @3 :List(Text) $Api.proto(2) $Api.embed(0x202);
  # API versions of the resources. * means all. Required.
  resources @4 :List(Text) $Api.proto(3) $Api.embed(0x202);
  # The resources: pods, pods/log for a subresource, */scale for a subresource of all resources,
  # pods/* for all subresources, * for all resources without subresources, */* for everything.
  # Required.
  scope @5 :Text $Api.proto(4) $Api.embed(0x202) $Api.optional $Api.default("\"*\"")
      $Api.enum(["*", "Cluster", "Namespaced"]);
  # Cluster: only objects without a namespace. Namespaced: only objects in a namespace. *: both.
  # Defaults to *.
}

struct Variable $Api.atomic {
  # A named expression.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name by which other expressions use it: variables.NAME.
  expression @1 :Text $Api.proto(2) $Api.always $Api.required;
  # A CEL expression whose value the variable gets when it is first used.
}

struct Mutation {
  # One change of an object. Besides patchType, exactly the field that belongs to it must be set.
  patchType @0 :Text $Api.proto(2) $Api.always $Api.required
      $Api.enum(["ApplyConfiguration", "JSONPatch"]);
  # ApplyConfiguration or JSONPatch.
  applyConfiguration @1 :ApplyConfiguration $Api.proto(3);
  # The change as a partial object that is merged, as in server-side apply.
  jsonPatch @2 :JSONPatch $Api.proto(4);
  # The change as a JSON patch.
}

struct ApplyConfiguration {
  # A change as a partial object.
  expression @0 :Text $Api.proto(1);
  # A CEL expression that returns the partial object, for example Object{spec: Object.spec{replicas:
  # 3}}. It can use object, oldObject, request, params, namespaceObject and variables.
}

struct JSONPatch {
  # A change as a JSON patch.
  expression @0 :Text $Api.proto(1);
  # A CEL expression that returns a list of JSONPatch values, for example [JSONPatch{op: "add",
  # path: "/spec/replicas", value: 3}]. It can use object, oldObject, request, params,
  # namespaceObject and variables.
}

struct MatchCondition {
  # A condition for a policy or webhook to apply.
  name @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name of the condition, used in logs and metrics. Unique within the list.
  expression @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # A CEL expression that returns true or false. It can use object, oldObject, request and
  # authorizer.
}

struct MutatingAdmissionPolicyBinding
    $Api.kind(plural = "mutatingadmissionpolicybindings", categories = ["api-extensions"],
      clusterScoped = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "PolicyName", cell = ".spec.policyName"),
        (name = "ParamRef", doc = "The object with the parameters."),
        (name = "Age")]) {
  # Puts a MutatingAdmissionPolicy into effect, optionally with parameters and only for some
  # objects.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :MutatingAdmissionPolicyBindingSpec $Api.proto(2) $Api.always;
  # The policy, its parameters and the objects.
}

struct MutatingAdmissionPolicyBindingSpec {
  # Puts a policy into effect.
  policyName @0 :Text $Api.proto(1);
  # Name of the MutatingAdmissionPolicy. If it does not exist, the binding has no effect. Required.
  paramRef @1 :ParamRef $Api.proto(2) $Api.atomic;
  # The object with the parameters. Required if the policy has a paramKind, otherwise not allowed.
  matchResources @2 :MatchResources $Api.proto(3) $Api.atomic;
  # Limits the policy to some of the objects that it matches. By default it applies to all of them.
}

struct ParamRef $Api.atomic {
  # Refers to objects with parameters for a policy. Exactly one of name and selector must be set.
  name @0 :Text $Api.proto(1);
  # Name of the object.
  namespace @1 :Text $Api.proto(2);
  # Namespace of the object. By default, that of the object that is being checked. Not allowed if
  # the parameters have no namespace.
  selector @2 :Meta.LabelSelector $Api.proto(3) $Api.atomic;
  # Selects objects by label. The policy is applied once for each of them.
  parameterNotFoundAction @3 :Text $Api.proto(4) $Api.optional;
  # What happens when no object is found: Allow lets the request pass, Deny applies the
  # failurePolicy of the policy. Required.
}

struct MutatingWebhookConfiguration
    $Api.kind(plural = "mutatingwebhookconfigurations", categories = ["api-extensions"],
      clusterScoped = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Webhooks", type = "integer", cell = ".webhooks", count = true),
        (name = "Age")]) {
  # Lists webhooks that may change objects before they are stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  webhooks @1 :List(MutatingWebhook) $Api.proto(2) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # The webhooks, called one after another.
}

struct MutatingWebhook {
  # A webhook that may change objects before they are stored.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Full name of the webhook, for example defaults.example.com. Unique within the list.
  clientConfig @1 :WebhookClientConfig $Api.proto(2) $Api.always $Api.listed;
  # How to reach the webhook.
  rules @2 :List(RuleWithOperations) $Api.proto(3);
  # Operations on resources for which the webhook is called. At least one rule must match. Changes
  # of webhook configurations and admission policies themselves are never sent.
  failurePolicy @3 :Text $Api.proto(4) $Api.optional $Api.default("\"Fail\"")
      $Api.enum(["Fail", "Ignore"]);
  # What happens when the webhook cannot be reached or answers with an error. Fail refuses the
  # request, Ignore lets it pass. Defaults to Fail.
  matchPolicy @4 :Text $Api.proto(9) $Api.optional $Api.default("\"Equivalent\"")
      $Api.enum(["Equivalent", "Exact"]);
  # Whether requests match that use another version of the same resource. Exact: no. Equivalent:
  # yes; the object is converted to a version that the rules name. Defaults to Equivalent.
  namespaceSelector @5 :Meta.LabelSelector $Api.proto(5) $Api.atomic $Api.default("{}");
  # Selects objects by the labels of their namespace. An empty selector, which is the default,
  # selects all. Namespaces themselves are selected by their own labels; other objects without a
  # namespace always match.
  objectSelector @6 :Meta.LabelSelector $Api.proto(11) $Api.atomic $Api.default("{}");
  # Selects objects by their own labels, before or after the change. An empty selector, which is the
  # default, selects all.
  sideEffects @7 :Text $Api.proto(6) $Api.optional $Api.always $Api.required
      $Api.enum(["None", "NoneOnDryRun", "Some", "Unknown"]);
  # Whether the webhook changes anything besides the object. None: no. NoneOnDryRun: not for
  # requests with dryRun. Webhooks with other side effects are not allowed. Required.
  timeoutSeconds :union $Api.proto(7) $Api.default("10") { unset @8 :Void; value @9 :Int32; }
  # Number of seconds to wait for an answer. From 1 to 30. Defaults to 10.
  admissionReviewVersions @10 :List(Text) $Api.proto(8) $Api.always $Api.listed;
  # Versions of AdmissionReview that the webhook understands, in order of preference: v1 or v1beta1.
  # Required.
  reinvocationPolicy @11 :Text $Api.proto(10) $Api.optional $Api.default("\"Never\"")
      $Api.enum(["IfNeeded", "Never"]);
  # Whether the webhook is called again when another one has changed the object after it: Never or
  # IfNeeded. Defaults to Never.
  matchConditions @12 :List(MatchCondition) $Api.proto(12) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Expressions that must all be true for the webhook to be called. At most 64.
}

struct WebhookClientConfig {
  # How to reach a webhook. Exactly one of url and service must be set.
  url @0 :Text $Api.proto(3) $Api.optional;
  # Address of the webhook: https://HOST:PORT/PATH, without user and query.
  service @1 :ServiceReference $Api.proto(1);
  # Service in the cluster that is the webhook.
  caBundle @2 :Data $Api.proto(2);
  # Root certificates that the webhook's certificate is checked with, PEM encoded. By default, those
  # of the API server's system.
}

struct ServiceReference {
  # A Service that is reached over HTTPS.
  namespace @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Namespace of the Service.
  name @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Name of the Service.
  path @2 :Text $Api.proto(3) $Api.optional;
  # Path of the URL. Defaults to /.
  port :union $Api.proto(4) $Api.default("443") { unset @3 :Void; value @4 :Int32; }
  # Port of the Service. Defaults to 443.
}

struct RuleWithOperations {
  # Operations on resources.
  operations @0 :List(Text) $Api.proto(1)
      $Api.enum(["*", "CONNECT", "CREATE", "DELETE", "UPDATE"]);
  # CREATE, UPDATE, DELETE, CONNECT or * for all of them. Required.
  apiGroups @1 :List(Text) $Api.proto(1) $Api.embed(2);
  # API groups of the resources. * means all. Required.
  apiVersions @2 :List(Text) $Api.proto(2) $Api.embed(2);
  # API versions of the resources. * means all. Required.
  resources @3 :List(Text) $Api.proto(3) $Api.embed(2);
  # The resources: pods, pods/log for a subresource, */scale for a subresource of all resources,
  # pods/* for all subresources, * for all resources without subresources, */* for everything.
  # Required.
  scope @4 :Text $Api.proto(4) $Api.embed(2) $Api.optional $Api.default("\"*\"")
      $Api.enum(["*", "Cluster", "Namespaced"]);
  # Cluster: only objects without a namespace. Namespaced: only objects in a namespace. *: both.
  # Defaults to *.
}

struct ValidatingAdmissionPolicy
    $Api.kind(plural = "validatingadmissionpolicies", categories = ["api-extensions"],
      clusterScoped = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Validations", type = "integer", cell = ".spec.validations", count = true),
        (name = "ParamKind", cell = "{.spec.paramKind.apiVersion}/{.spec.paramKind.kind}",
          none = "<unset>"),
        (name = "Age")]) {
  # Checks objects before they are stored, by expressions in the Common Expression Language (CEL).
  # It takes effect once a ValidatingAdmissionPolicyBinding names it.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ValidatingAdmissionPolicySpec $Api.proto(2) $Api.always;
  # Which objects are checked, and how.
  status @2 :ValidatingAdmissionPolicyStatus $Api.proto(3) $Api.always;
  # Result of checking the expressions. Written by the system.
}

struct ValidatingAdmissionPolicySpec {
  # Which objects a policy checks, and how.
  paramKind @0 :ParamKind $Api.proto(1) $Api.atomic;
  # Kind of the objects that hold parameters for the policy. Unset means that there are no
  # parameters.
  matchConstraints @1 :MatchResources $Api.proto(2) $Api.atomic;
  # Objects and operations that the policy applies to. Required.
  validations @2 :List(Validation) $Api.proto(3);
  # The checks. At least one of validations and auditAnnotations is required.
  failurePolicy @3 :Text $Api.proto(4) $Api.optional $Api.default("\"Fail\"")
      $Api.enum(["Fail", "Ignore"]);
  # What happens when an expression cannot be evaluated or the policy is wrongly configured. Fail
  # applies the validationActions of the binding, Ignore skips the policy. Defaults to Fail.
  auditAnnotations @4 :List(AuditAnnotation) $Api.proto(5);
  # Values that are added to the audit log.
  matchConditions @5 :List(MatchCondition) $Api.proto(6) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Expressions that must all be true for the policy to apply. At most 64.
  variables @6 :List(Variable) $Api.proto(7) $Api.listMap(["name"]) $Api.patchMergeKey("name");
  # Named expressions that the other expressions can use as variables.NAME. An expression can use
  # those listed before it.
}

struct Validation {
  # One check of an object.
  expression @0 :Text $Api.proto(1) $Api.always $Api.required;
  # A CEL expression that returns true if the object is valid, for example object.spec.replicas <=
  # 5. It can use object, oldObject, request, params, namespaceObject, variables and authorizer.
  message @1 :Text $Api.proto(2);
  # Message for the user when the check fails. By default it contains the expression.
  reason @2 :Text $Api.proto(3) $Api.optional;
  # Machine-readable reason for the failure: Unauthorized, Forbidden, Invalid or
  # RequestEntityTooLarge. Defaults to Invalid.
  messageExpression @3 :Text $Api.proto(4);
  # A CEL expression that returns the message. It takes precedence over message.
}

struct AuditAnnotation {
  # A value that is added to the audit log.
  key @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Key of the value in the audit log, unique within the policy. The name of the policy is put
  # before it.
  valueExpression @1 :Text $Api.proto(2) $Api.always $Api.required;
  # A CEL expression that returns the value. With null, nothing is added.
}

struct ValidatingAdmissionPolicyStatus {
  # Result of checking the expressions of a policy.
  observedGeneration @0 :Int64 $Api.proto(1);
  # The metadata.generation that was checked.
  typeChecking @1 :TypeChecking $Api.proto(2);
  # Problems in the expressions. Unset until they have been checked.
  conditions @2 :List(Meta.Condition) $Api.proto(3) $Api.listMap(["type"]);
  # The latest observations about the policy.
}

struct TypeChecking {
  # Problems in the expressions of a policy.
  expressionWarnings @0 :List(ExpressionWarning) $Api.proto(1);
  # The problems.
}

struct ExpressionWarning {
  # A problem in an expression.
  fieldRef @0 :Text $Api.proto(2) $Api.always $Api.required;
  # Path of the expression, for example spec.validations[0].expression.
  warning @1 :Text $Api.proto(3) $Api.always $Api.required;
  # Details about the problem, for people.
}

struct ValidatingAdmissionPolicyBinding
    $Api.kind(plural = "validatingadmissionpolicybindings", categories = ["api-extensions"],
      clusterScoped = true, behaviour = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "PolicyName", cell = ".spec.policyName"),
        (name = "ParamRef", doc = "The object with the parameters."),
        (name = "Age")]) {
  # Puts a ValidatingAdmissionPolicy into effect, optionally with parameters and only for some
  # objects.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :ValidatingAdmissionPolicyBindingSpec $Api.proto(2) $Api.always $Api.listed;
  # The policy, its parameters, the objects and what happens to invalid ones.
}

struct ValidatingAdmissionPolicyBindingSpec {
  # Puts a policy into effect.
  policyName @0 :Text $Api.proto(1) $Api.required;
  # Name of the ValidatingAdmissionPolicy. If it does not exist, the binding has no effect.
  # Required.
  paramRef @1 :ParamRef $Api.proto(2) $Api.atomic;
  # The object with the parameters. Required if the policy has a paramKind, otherwise not allowed.
  matchResources @2 :MatchResources $Api.proto(3) $Api.atomic;
  # Limits the policy to some of the objects that it matches. By default it applies to all of them.
  validationActions @3 :List(Text) $Api.proto(4) $Api.required $Api.set
      $Api.enum(["Audit", "Deny", "Warn"]);
  # What happens when a check fails. Deny refuses the request, Warn sends a warning to the user,
  # Audit adds the failure to the audit log. Deny and Warn cannot be combined. Required.
}

struct ValidatingWebhookConfiguration
    $Api.kind(plural = "validatingwebhookconfigurations", categories = ["api-extensions"],
      clusterScoped = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Webhooks", type = "integer", cell = ".webhooks", count = true),
        (name = "Age")]) {
  # Lists webhooks that may refuse objects before they are stored.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  webhooks @1 :List(ValidatingWebhook) $Api.proto(2) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # The webhooks, called at the same time.
}

struct ValidatingWebhook {
  # A webhook that may refuse objects before they are stored.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Full name of the webhook, for example rules.example.com. Unique within the list.
  clientConfig @1 :WebhookClientConfig $Api.proto(2) $Api.always $Api.listed;
  # How to reach the webhook.
  rules @2 :List(RuleWithOperations) $Api.proto(3);
  # Operations on resources for which the webhook is called. At least one rule must match. Changes
  # of webhook configurations and admission policies themselves are never sent.
  failurePolicy @3 :Text $Api.proto(4) $Api.optional $Api.default("\"Fail\"")
      $Api.enum(["Fail", "Ignore"]);
  # What happens when the webhook cannot be reached or answers with an error. Fail refuses the
  # request, Ignore lets it pass. Defaults to Fail.
  matchPolicy @4 :Text $Api.proto(9) $Api.optional $Api.default("\"Equivalent\"")
      $Api.enum(["Equivalent", "Exact"]);
  # Whether requests match that use another version of the same resource. Exact: no. Equivalent:
  # yes; the object is converted to a version that the rules name. Defaults to Equivalent.
  namespaceSelector @5 :Meta.LabelSelector $Api.proto(5) $Api.atomic $Api.default("{}");
  # Selects objects by the labels of their namespace. An empty selector, which is the default,
  # selects all. Namespaces themselves are selected by their own labels; other objects without a
  # namespace always match.
  objectSelector @6 :Meta.LabelSelector $Api.proto(10) $Api.atomic $Api.default("{}");
  # Selects objects by their own labels, before or after the change. An empty selector, which is the
  # default, selects all.
  sideEffects @7 :Text $Api.proto(6) $Api.optional $Api.always $Api.required
      $Api.enum(["None", "NoneOnDryRun", "Some", "Unknown"]);
  # Whether the webhook changes anything besides the object. None: no. NoneOnDryRun: not for
  # requests with dryRun. Webhooks with other side effects are not allowed. Required.
  timeoutSeconds :union $Api.proto(7) $Api.default("10") { unset @8 :Void; value @9 :Int32; }
  # Number of seconds to wait for an answer. From 1 to 30. Defaults to 10.
  admissionReviewVersions @10 :List(Text) $Api.proto(8) $Api.always $Api.listed;
  # Versions of AdmissionReview that the webhook understands, in order of preference: v1 or v1beta1.
  # Required.
  matchConditions @11 :List(MatchCondition) $Api.proto(11) $Api.listMap(["name"])
      $Api.patchMergeKey("name");
  # Expressions that must all be true for the webhook to be called. At most 64.
}
