@0xa228fa2a680c6e64;
# Definitions of custom resources.

using Api = import "/schema/api.capnp";
using Meta = import "/schema/kinds/common/meta.capnp";

$Api.package(namespace = "apiextensions", group = "apiextensions.k8s.io", version = "v1",
    openapi = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1");

struct CustomResourceDefinition
    $Api.kind(plural = "customresourcedefinitions", short = ["crd", "crds"],
      categories = ["api-extensions"], clusterScoped = true, behaviour = true, status = true,
      columns = [
        (name = "Name", format = "name"),
        (name = "Scope", cell = ".spec.scope"),
        (name = "Versions",
          doc = "Versions of the kind, with the one in which objects are stored."),
        (name = "Created At", type = "date", cell = ".metadata.creationTimestamp"),
        (name = "Group", priority = 1, cell = ".spec.group"),
        (name = "Kind", priority = 1, cell = ".spec.names.kind"),
        (name = "ShortNames", priority = 1, cell = ".spec.names.shortNames"),
        (name = "Established", type = "boolean", priority = 1,
          doc = "Whether the kind is served.")]) {
  # Adds a kind of objects to the API. Its name must be PLURAL.GROUP, for example
  # widgets.example.com.
  metadata @0 :Meta.ObjectMeta $Api.proto(1) $Api.always;
  # Standard metadata of the object: name, namespace, labels, annotations and owners.
  spec @1 :CustomResourceDefinitionSpec $Api.proto(2) $Api.always $Api.listed;
  # The names, versions and schemas of the new kind.
  status @2 :CustomResourceDefinitionStatus $Api.proto(3) $Api.always;
  # Whether the new kind is served. Written by the system.
}

struct CustomResourceDefinitionSpec {
  # Describes a custom kind.
  group @0 :Text $Api.proto(1) $Api.always $Api.required;
  # API group of the kind, for example example.com. Cannot be changed.
  names @1 :CustomResourceDefinitionNames $Api.proto(3) $Api.always $Api.listed;
  # Names of the kind in URLs, objects and commands.
  scope @2 :Text $Api.proto(4) $Api.always $Api.required;
  # Namespaced: each object belongs to a namespace. Cluster: objects have no namespace. Cannot be
  # changed.
  versions @3 :List(CustomResourceDefinitionVersion) $Api.proto(7) $Api.always $Api.listed
      $Api.format("open");
  # Versions of the kind, for example v1 and v2beta1. Exactly one of them is used to store objects.
  conversion @4 :CustomResourceConversion $Api.proto(9) $Api.format("open")
      $Api.default("{\"strategy\":\"None\"}");
  # How objects are converted between versions. By default, only apiVersion is changed.
  preserveUnknownFields @5 :Bool $Api.proto(10);
  # Deprecated; must be false. Set x-kubernetes-preserve-unknown-fields in the schema instead.
}

struct CustomResourceDefinitionNames {
  # Names of a custom kind.
  plural @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Name in URLs: /apis/GROUP/VERSION/namespaces/NAMESPACE/PLURAL. In lower case.
  singular @1 :Text $Api.proto(2);
  # Singular name for commands, in lower case. Defaults to kind in lower case.
  shortNames @2 :List(Text) $Api.proto(3);
  # Short names for commands, for example po for pods. In lower case.
  kind @3 :Text $Api.proto(4) $Api.always $Api.listed;
  # Name of the kind in objects, usually in CamelCase and singular.
  listKind @4 :Text $Api.proto(5);
  # Name of the kind of lists. Defaults to kind followed by List.
  categories @5 :List(Text) $Api.proto(6);
  # Groups of resources that the kind belongs to. kubectl get all lists those in the group all.
}

struct CustomResourceDefinitionVersion {
  # One version of a custom kind.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Name of the version: v1, v2beta1.
  served @1 :Bool $Api.proto(2) $Api.always $Api.listed;
  # Whether the version is available in the API.
  storage @2 :Bool $Api.proto(3) $Api.always $Api.listed;
  # Whether objects are stored in this version. Must be true for exactly one version.
  deprecated @3 :Bool $Api.proto(7);
  # Whether users of this version get a warning. Defaults to false.
  deprecationWarning @4 :Text $Api.proto(8) $Api.optional;
  # Text of the warning. Only allowed if deprecated is true. By default it names the version and its
  # replacement.
  schema @5 :CustomResourceValidation $Api.proto(4);
  # Schema that objects must match. Fields that it does not know are removed.
  subresources @6 :CustomResourceSubresources $Api.proto(5);
  # Subresources that objects have. By default none.
  additionalPrinterColumns @7 :List(CustomResourceColumnDefinition) $Api.proto(6);
  # Columns for kubectl get. By default there is one for the age.
  selectableFields @8 :List(SelectableField) $Api.proto(9);
  # Fields that can be used in field selectors. At most 8.
}

struct CustomResourceValidation {
  # Schema of a version.
  openAPIV3Schema @0 :JSONSchemaProps $Api.proto(1);
  # The schema in OpenAPI v3 format.
}

struct JSONSchemaProps {
  # A JSON schema in the form that OpenAPI v3 defines. Custom resources need a structural schema:
  # each field has a type.
  id @0 :Text $Api.proto(1);
  # Identifier of the schema. Not allowed.
  schema @1 :Text $Api.proto(2) $Api.json("$schema");
  # URL of the schema's own schema. Not allowed.
  ref @2 :Text $Api.proto(3) $Api.optional $Api.json("$ref");
  # Reference to another schema. Not allowed.
  description @3 :Text $Api.proto(4);
  # Describes the value. kubectl explain shows it.
  type @4 :Text $Api.proto(5);
  # Type of the value: object, array, string, integer, number or boolean.
  format @5 :Text $Api.proto(6);
  # Format of the value, for example date-time, int32, ipv4 or uuid. Unknown formats are ignored.
  title @6 :Text $Api.proto(7);
  # Title of the schema.
  default @7 :Api.Json $Api.proto(8) $Api.optional;
  # Value of the field when it is missing in an object.
  maximum :union $Api.proto(9) { unset @8 :Void; value @9 :Float64; }
  # Highest allowed number.
  exclusiveMaximum @10 :Bool $Api.proto(10);
  # Whether the number must be lower than maximum. Defaults to false.
  minimum :union $Api.proto(11) { unset @11 :Void; value @12 :Float64; }
  # Lowest allowed number.
  exclusiveMinimum @13 :Bool $Api.proto(12);
  # Whether the number must be higher than minimum. Defaults to false.
  maxLength :union $Api.proto(13) { unset @14 :Void; value @15 :Int64; }
  # Highest allowed number of characters.
  minLength :union $Api.proto(14) { unset @16 :Void; value @17 :Int64; }
  # Lowest allowed number of characters.
  pattern @18 :Text $Api.proto(15);
  # Regular expression that the text must match.
  maxItems :union $Api.proto(16) { unset @19 :Void; value @20 :Int64; }
  # Highest allowed number of elements.
  minItems :union $Api.proto(17) { unset @21 :Void; value @22 :Int64; }
  # Lowest allowed number of elements.
  uniqueItems @23 :Bool $Api.proto(18);
  # Whether all elements must differ. Must be false; use x-kubernetes-list-type: set.
  multipleOf :union $Api.proto(19) { unset @24 :Void; value @25 :Float64; }
  # The number must be a multiple of this one.
  enum @26 :List(Api.Json) $Api.proto(20);
  # The allowed values.
  maxProperties :union $Api.proto(21) { unset @27 :Void; value @28 :Int64; }
  # Highest allowed number of fields.
  minProperties :union $Api.proto(22) { unset @29 :Void; value @30 :Int64; }
  # Lowest allowed number of fields.
  required @31 :List(Text) $Api.proto(23);
  # Names of fields that must be present.
  items @32 :JSONSchemaPropsOrArray $Api.proto(24);
  # Schema of the elements of an array.
  allOf @33 :List(JSONSchemaProps) $Api.proto(25);
  # The value must match all of these schemas.
  oneOf @34 :List(JSONSchemaProps) $Api.proto(26);
  # The value must match exactly one of these schemas.
  anyOf @35 :List(JSONSchemaProps) $Api.proto(27);
  # The value must match at least one of these schemas.
  not @36 :JSONSchemaProps $Api.proto(28);
  # The value must not match this schema.
  properties @37 :List(Api.Entry(JSONSchemaProps)) $Api.proto(29);
  # Schema of each field of an object.
  additionalProperties @38 :JSONSchemaPropsOrBool $Api.proto(30);
  # Schema of the fields that properties does not list, or whether there may be any. Cannot be
  # combined with properties.
  patternProperties @39 :List(Api.Entry(JSONSchemaProps)) $Api.proto(31);
  # Schemas of fields whose names match a regular expression. Not allowed.
  dependencies @40 :List(Api.Entry(JSONSchemaPropsOrStringArray)) $Api.proto(32);
  # Fields or schemas that another field requires. Not allowed.
  additionalItems @41 :JSONSchemaPropsOrBool $Api.proto(33);
  # Schema of further elements of an array. Not allowed.
  definitions @42 :List(Api.Entry(JSONSchemaProps)) $Api.proto(34);
  # Schemas that references can name. Not allowed.
  externalDocs @43 :ExternalDocumentation $Api.proto(35);
  # Where to find more documentation.
  example @44 :Api.Json $Api.proto(36) $Api.optional;
  # An example of a value.
  nullable @45 :Bool $Api.proto(37);
  # Whether null is allowed. Defaults to false.
  xKubernetesPreserveUnknownFields :union $Api.proto(38)
      $Api.json("x-kubernetes-preserve-unknown-fields") { unset @46 :Void; value @47 :Bool; }
  # Whether fields that the schema does not know are kept. By default they are removed.
  xKubernetesEmbeddedResource @48 :Bool $Api.proto(39) $Api.json("x-kubernetes-embedded-resource");
  # Whether the value is a complete object with apiVersion, kind and metadata. Defaults to false.
  xKubernetesIntOrString @49 :Bool $Api.proto(40) $Api.json("x-kubernetes-int-or-string");
  # Whether the value is an integer or a text. Then type must be unset. Defaults to false.
  xKubernetesListMapKeys @50 :List(Text) $Api.proto(41) $Api.json("x-kubernetes-list-map-keys");
  # Fields that identify the elements of a list with x-kubernetes-list-type: map.
  xKubernetesListType @51 :Text $Api.proto(42) $Api.optional $Api.json("x-kubernetes-list-type");
  # How a list is merged by server-side apply. atomic: it is replaced. set: its elements are unique
  # values. map: its elements are objects that are identified by x-kubernetes-list-map-keys.
  # Defaults to atomic.
  xKubernetesMapType @52 :Text $Api.proto(43) $Api.optional $Api.json("x-kubernetes-map-type");
  # How an object is merged by server-side apply. granular: field by field. atomic: it is replaced.
  # Defaults to granular.
  xKubernetesValidations @53 :List(ValidationRule) $Api.proto(44) $Api.listMap(["rule"])
      $Api.patchMergeKey("rule") $Api.json("x-kubernetes-validations");
  # Rules in the Common Expression Language (CEL) that the value must meet.
}

struct JSONSchemaPropsOrArray $Api.untagged {
  # A schema, or a list of schemas.
  schema @0 :JSONSchemaProps $Api.proto(1);
  # A schema.
  schemas @1 :List(JSONSchemaProps) $Api.proto(2);
  # A list of schemas.
}

struct JSONSchemaPropsOrBool $Api.untagged {
  # A schema, or whether any value is allowed.
  schema @0 :JSONSchemaProps $Api.proto(2);
  # A schema.
  allows :union $Api.proto(1) { unset @1 :Void; value @2 :Bool; }
  # Whether any value is allowed.
}

struct JSONSchemaPropsOrStringArray $Api.untagged {
  # A schema, or a list of field names.
  schema @0 :JSONSchemaProps $Api.proto(1);
  # A schema.
  property @1 :List(Text) $Api.proto(2);
  # Names of fields.
}

struct ExternalDocumentation {
  # Where to find more documentation.
  description @0 :Text $Api.proto(1);
  # What the documentation contains.
  url @1 :Text $Api.proto(2);
  # Address of the documentation.
}

struct ValidationRule {
  # A rule that a value must meet.
  rule @0 :Text $Api.proto(1) $Api.always $Api.required;
  # A CEL expression that returns true if the value is valid. self is the value, oldSelf the value
  # before an update: self.minReplicas <= self.replicas.
  message @1 :Text $Api.proto(2);
  # Message for the user when the rule is not met. By default it contains the rule.
  messageExpression @2 :Text $Api.proto(3);
  # A CEL expression that returns the message. It takes precedence over message.
  reason @3 :Text $Api.proto(4) $Api.optional
      $Api.enum(["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid",
          "FieldValueRequired"]);
  # Machine-readable reason for the failure: FieldValueInvalid, FieldValueForbidden,
  # FieldValueRequired or FieldValueDuplicate. Defaults to FieldValueInvalid.
  fieldPath @4 :Text $Api.proto(5);
  # Path of the field that the message refers to, relative to the value: .spec.replicas. By default
  # the value itself.
  optionalOldSelf :union $Api.proto(6) { unset @5 :Void; value @6 :Bool; }
  # Whether a rule that uses oldSelf is also evaluated when there is no old value. oldSelf is then
  # optional. Defaults to false.
}

struct CustomResourceSubresources {
  # Subresources of a custom kind.
  status @0 :CustomResourceSubresourceStatus $Api.proto(1);
  # Adds the subresource status. Then status can only be changed through it, and other changes
  # increase metadata.generation.
  scale @1 :CustomResourceSubresourceScale $Api.proto(2);
  # Adds the subresource scale, which kubectl scale and autoscalers use.
}

struct CustomResourceSubresourceStatus {
  # The subresource status. It has no settings.
}

struct CustomResourceSubresourceScale {
  # Where the subresource scale finds its values in an object.
  specReplicasPath @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path of the desired number of pods, below .spec: .spec.replicas.
  statusReplicasPath @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Path of the current number of pods, below .status: .status.replicas.
  labelSelectorPath @2 :Text $Api.proto(3) $Api.optional;
  # Path of the label selector in text form, below .status or .spec. Needed for autoscalers.
}

struct CustomResourceColumnDefinition {
  # A column for kubectl get.
  name @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Title of the column.
  type @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Type of the value: integer, number, string, boolean or date.
  format @2 :Text $Api.proto(3);
  # Format of the value, for example name for the name of the object.
  description @3 :Text $Api.proto(4);
  # Describes the column.
  priority @4 :Int32 $Api.proto(5);
  # Importance of the column. Columns with a priority above 0 are only shown with -o wide. Defaults
  # to 0.
  jsonPath @5 :Text $Api.proto(6) $Api.always $Api.required;
  # Path of the value in an object: .spec.replicas.
}

struct SelectableField {
  # A field that can be used in field selectors.
  jsonPath @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path of the field: .spec.color. It must be a text, an integer or a boolean.
}

struct CustomResourceConversion {
  # How objects are converted between versions.
  strategy @0 :Text $Api.proto(1) $Api.always $Api.required;
  # None only changes apiVersion. Webhook calls a webhook. Defaults to None.
  webhook @1 :WebhookConversion $Api.proto(2);
  # The webhook. Required for the strategy Webhook.
}

struct WebhookConversion {
  # A webhook that converts objects between versions.
  clientConfig @0 :WebhookClientConfig $Api.proto(2);
  # How to reach the webhook.
  conversionReviewVersions @1 :List(Text) $Api.proto(3) $Api.always $Api.listed;
  # Versions of ConversionReview that the webhook understands, in order of preference.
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
  namespace @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Namespace of the Service.
  name @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Name of the Service.
  path @2 :Text $Api.proto(3) $Api.optional;
  # Path of the URL. Defaults to /.
  port :union $Api.proto(4) $Api.default("443") { unset @3 :Void; value @4 :Int32; }
  # Port of the Service. Defaults to 443.
}

struct CustomResourceDefinitionStatus {
  # Whether a custom kind is served.
  conditions @0 :List(CustomResourceDefinitionCondition) $Api.proto(1) $Api.always
      $Api.listMap(["type"]);
  # The latest observations about the definition, one for each type of condition.
  acceptedNames @1 :CustomResourceDefinitionNames $Api.proto(2) $Api.always;
  # The names that are in use. They may differ from those in spec if another kind has taken them.
  storedVersions @2 :List(Text) $Api.proto(3) $Api.always;
  # Versions in which objects have ever been stored. Before a version can be removed from spec, its
  # objects must be stored anew and it must be removed here.
  observedGeneration @3 :Int64 $Api.proto(4);
  # The metadata.generation that the system has acted on.
}

struct CustomResourceDefinitionCondition {
  # One observation about a definition.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Established: the kind is served. NamesAccepted: the names are free. NonStructuralSchema: a
  # schema has errors. Terminating: the definition and its objects are being deleted.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  lastTransitionTime @2 :Api.Time $Api.proto(3) $Api.always;
  # When the status last changed from one value to another.
  reason @3 :Text $Api.proto(4);
  # Reason for the last change, as one word in CamelCase.
  message @4 :Text $Api.proto(5);
  # Details about the last change, for people.
  observedGeneration @5 :Int64 $Api.proto(6);
  # The metadata.generation that the condition refers to.
}
