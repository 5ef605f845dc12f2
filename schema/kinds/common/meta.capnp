@0xe7afb7fb510a194f;
# Metadata that every object has, and values that requests and answers share.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "meta", group = "meta.k8s.io", version = "v1",
    openapi = "io.k8s.apimachinery.pkg.apis.meta.v1");

struct ObjectMeta {
  # Metadata that every object has: its name, its labels and its relations to other objects.
  name @0 :Text $Api.proto(1) $Api.immutable;
  # Name of the object. It is unique among objects of the same kind in the namespace and cannot be
  # changed.
  generateName @1 :Text $Api.proto(2);
  # Prefix for a name. If name is empty, the server adds a random suffix to it. The name that the
  # object got is in name.
  namespace @2 :Text $Api.proto(3) $Api.immutable;
  # Namespace that the object belongs to. Defaults to the namespace of the request. Empty for kinds
  # without a namespace. Cannot be changed.
  selfLink @3 :Text $Api.proto(4);
  # Deprecated. Always empty.
  uid @4 :Text $Api.proto(5) $Api.immutable;
  # Identifies the object over time, even if its name is used again after its deletion. Set by the
  # system.
  resourceVersion @5 :Text $Api.proto(6);
  # Version of the object. It changes with each update. Send it back with an update to make sure
  # that nobody else has changed the object in the meantime. Do not interpret the value.
  generation @6 :Int64 $Api.proto(7) $Api.min(0);
  # Counts the changes of the desired state. It does not count changes of metadata and status. Set
  # by the system.
  creationTimestamp @7 :Api.Time $Api.proto(8) $Api.immutable;
  # CreationTimestamp is a timestamp of the moment when the object was created. Set by the system.
  deletionTimestamp @8 :Api.Time $Api.proto(9) $Api.optional $Api.immutable;
  # When the object will be deleted, or should have been. It is set by the system when the deletion
  # is requested. The object disappears when the time has passed and finalizers is empty.
  deletionGracePeriodSeconds :union $Api.proto(10)
      $Api.immutable $Api.min(0) { unset @9 :Void; value @10 :Int64; }
  # Number of seconds that the object has to shut down before it is deleted. Only set together with
  # deletionTimestamp.
  labels @11 :List(Api.Entry(Text)) $Api.proto(11);
  # Keys and values for organizing objects. Selectors use them to find objects.
  annotations @12 :List(Api.Entry(Text)) $Api.proto(12);
  # Keys and values for tools and people. Selectors cannot use them, and they may be long.
  ownerReferences @13 :List(OwnerReference) $Api.proto(13) $Api.listMap(["uid"])
      $Api.patchMergeKey("uid");
  # Objects that this object depends on. It is deleted automatically when all of them are gone. At
  # most one can be the managing controller.
  finalizers @14 :List(Text) $Api.proto(14) $Api.set $Api.patchMergeKey("");
  # Tasks that must be done before the object can be deleted. Whoever does a task removes its entry.
  # The object stays until the list is empty.
  managedFields @15 :List(ManagedFieldsEntry) $Api.proto(17);
  # Which client last set which fields. Used by server-side apply to find conflicts. You normally do
  # not need it.
}

struct OwnerReference $Api.atomic {
  # Refers to an owner: an object in the same namespace, or one without a namespace.
  apiVersion @0 :Text $Api.proto(5) $Api.always $Api.listed;
  # API version of the owner.
  kind @1 :Text $Api.proto(1) $Api.always $Api.listed;
  # Kind of the owner.
  name @2 :Text $Api.proto(3) $Api.always $Api.listed;
  # Name of the owner.
  uid @3 :Text $Api.proto(4) $Api.always $Api.listed;
  # UID of the owner.
  controller :union $Api.proto(6) { unset @4 :Void; value @5 :Bool; }
  # Whether the owner is the controller that manages this object. Defaults to false.
  blockOwnerDeletion :union $Api.proto(7) { unset @6 :Void; value @7 :Bool; }
  # Whether the owner stays, when it is deleted in the foreground, until this object is gone.
  # Defaults to false.
}

struct ManagedFieldsEntry {
  # Fields that one client has set.
  manager @0 :Text $Api.proto(1);
  # Name of the client, for example kubectl.
  operation @1 :Text $Api.proto(2);
  # How the fields were set. Apply: by server-side apply. Update: by any other change.
  apiVersion @2 :Text $Api.proto(3);
  # API version that the names of the fields refer to.
  time @3 :Api.Time $Api.proto(4) $Api.optional;
  # When the entry last changed.
  fieldsType @4 :Text $Api.proto(6);
  # Format of the list of fields. Always FieldsV1.
  fieldsV1 @5 :Api.Json $Api.proto(7) $Api.optional;
  # The fields, as a tree of names that begin with f: (fields), k: and v: (elements of lists).
  subresource @6 :Text $Api.proto(8);
  # Subresource through which the fields were set, for example status. Empty for the object itself.
}

struct LabelSelector $Api.atomic {
  # Selects objects by label. All conditions must be met. An empty selector selects all objects; an
  # unset one selects none.
  matchLabels @0 :List(Api.Entry(Text)) $Api.proto(1);
  # Labels that an object must have, with exactly these values.
  matchExpressions @1 :List(LabelSelectorRequirement) $Api.proto(2);
  # Further conditions.
}

struct LabelSelectorRequirement {
  # A condition for one label.
  key @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Key of the label.
  operator @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # In: the value is one of values. NotIn: it is none of them, or the label is missing. Exists: the
  # label is present. DoesNotExist: it is missing.
  values @2 :List(Text) $Api.proto(3);
  # Values to compare with. Required for In and NotIn; must be empty for Exists and DoesNotExist.
}

struct Condition {
  # One observation about an object.
  type @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # Type of the condition.
  status @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # Whether the condition holds: True, False or Unknown.
  observedGeneration @2 :Int64 $Api.proto(3);
  # The metadata.generation that the condition refers to. While it is lower than that of the object,
  # the condition may be out of date.
  lastTransitionTime @3 :Api.Time $Api.proto(4) $Api.always $Api.listed;
  # When the status last changed from one value to another.
  reason @4 :Text $Api.proto(5) $Api.always $Api.listed;
  # Reason for the last change, as one word in CamelCase.
  message @5 :Text $Api.proto(6) $Api.always $Api.listed;
  # Details about the last change, for people. May be empty.
}

struct ListMeta {
  # Metadata of a list.
  selfLink @0 :Text $Api.proto(1);
  # Deprecated. Always empty.
  resourceVersion @1 :Text $Api.proto(2);
  # Version of the data that the list shows. A watch can begin with it.
  continue @2 :Text $Api.proto(3);
  # Token for the next page of a list that was requested with a limit. Empty on the last page.
  remainingItemCount :union $Api.proto(4) { unset @3 :Void; value @4 :Int64; }
  # Number of objects on the pages that follow. Unset if there are none, or if the request had a
  # selector.
  shardInfo @5 :ShardInfo $Api.proto(5);
  # Part of the objects that the list contains, if the request asked for only a part.
}

struct ShardInfo {
  # Part of the objects that a list contains.
  selector @0 :Text $Api.proto(1) $Api.always $Api.required;
  # The selector of the request.
}

struct Status {
  # Result of a request that does not return an object.
  metadata @0 :ListMeta $Api.proto(1) $Api.always;
  # Metadata of the answer. Usually empty.
  status @1 :Text $Api.proto(2);
  # Success or Failure.
  message @2 :Text $Api.proto(3);
  # Describes the result, for people.
  reason @3 :Text $Api.proto(4);
  # Machine-readable reason for a failure, for example NotFound or Conflict.
  details @4 :StatusDetails $Api.proto(5);
  # Further information about a failure.
  code @5 :Int32 $Api.proto(6);
  # HTTP status code.
}

struct StatusDetails {
  # Further information about a failure.
  name @0 :Text $Api.proto(1);
  # Name of the object.
  group @1 :Text $Api.proto(2);
  # API group of the object.
  kind @2 :Text $Api.proto(3);
  # Resource or kind of the object.
  uid @3 :Text $Api.proto(6);
  # UID of the object.
  causes @4 :List(StatusCause) $Api.proto(4);
  # The single errors, for example one for each invalid field.
  retryAfterSeconds @5 :Int32 $Api.proto(5);
  # Number of seconds to wait before the request should be repeated.
}

struct StatusCause {
  # A single error.
  reason @0 :Text $Api.proto(1);
  # Machine-readable type of the error, for example FieldValueRequired.
  message @1 :Text $Api.proto(2);
  # Describes the error, for people.
  field @2 :Text $Api.proto(3);
  # Path of the invalid field, for example spec.containers[0].image.
}

struct DeleteOptions {
  # Options for deleting objects.
  gracePeriodSeconds :union $Api.proto(1) { unset @0 :Void; value @1 :Int64; }
  # Number of seconds that the object has to shut down. 0 deletes it at once. By default the object
  # or its kind decides.
  preconditions @2 :Preconditions $Api.proto(2);
  # Conditions that the object must meet. Otherwise the deletion is refused.
  orphanDependents :union $Api.proto(3) { unset @3 :Void; value @4 :Bool; }
  # Deprecated: use propagationPolicy. Whether objects that depend on this one are kept.
  propagationPolicy @5 :Text $Api.proto(4) $Api.optional;
  # What happens to objects that depend on this one. Background: they are deleted afterwards.
  # Foreground: they are deleted first. Orphan: they are kept. By default the kind and the object's
  # finalizers decide.
  dryRun @6 :List(Text) $Api.proto(5);
  # With the value All, the request is checked but nothing is deleted.
  ignoreStoreReadErrorWithClusterBreakingPotential :union
      $Api.proto(6) { unset @7 :Void; value @8 :Bool; }
  # Whether the object is deleted even if its stored data cannot be read. Finalizers and dependent
  # objects are ignored then, which can leave the cluster in a bad state. Defaults to false.
}

struct Preconditions {
  # Conditions that an object must meet.
  uid @0 :Text $Api.proto(1) $Api.optional;
  # The object must have this UID.
  resourceVersion @1 :Text $Api.proto(2) $Api.optional;
  # The object must have this version.
}

struct FieldSelectorRequirement {
  # A condition for one field.
  key @0 :Text $Api.proto(1) $Api.always $Api.required;
  # Path of the field.
  operator @1 :Text $Api.proto(2) $Api.always $Api.required;
  # In, NotIn, Exists or DoesNotExist.
  values @2 :List(Text) $Api.proto(3);
  # Values to compare with. Required for In and NotIn; must be empty for Exists and DoesNotExist.
}

struct GroupResource {
  # Names a resource.
  group @0 :Text $Api.proto(1) $Api.always $Api.listed;
  # API group of the resource. Empty for the core group.
  resource @1 :Text $Api.proto(2) $Api.always $Api.listed;
  # The resource, for example deployments.
}

struct TextList $Api.untagged {
  # A list of texts as a value of a map.
  items @0 :List(Text) $Api.proto(1);
  # The texts.
}
