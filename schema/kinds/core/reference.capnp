@0xa4f4ae49f93c292f;
# References from one object to another.

using Api = import "/schema/api.capnp";

$Api.package(namespace = "core", group = "", version = "v1",
    openapi = "io.k8s.api.core.v1");

struct ObjectReference $Api.atomic {
  # Refers to an object, or to a part of one.
  kind @0 :Text $Api.proto(1);
  # Kind of the object.
  namespace @1 :Text $Api.proto(2);
  # Namespace of the object.
  name @2 :Text $Api.proto(3);
  # Name of the object.
  uid @3 :Text $Api.proto(4);
  # UID of the object.
  apiVersion @4 :Text $Api.proto(5);
  # API version of the object.
  resourceVersion @5 :Text $Api.proto(6);
  # Version of the object that is meant, if it matters.
  fieldPath @6 :Text $Api.proto(7);
  # Part of the object that is meant, for example spec.containers{web} for the container web. Empty
  # for the whole object.
}

struct LocalObjectReference $Api.atomic {
  # Refers to an object in the same namespace.
  name @0 :Text $Api.proto(1) $Api.default("\"\"");
  # Name of the object.
}

struct TypedLocalObjectReference $Api.atomic {
  # Refers to an object of any kind in the same namespace.
  apiGroup @0 :Text $Api.proto(1) $Api.optional $Api.always;
  # API group of the object. Unset means the core group.
  kind @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Kind of the object.
  name @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the object.
}

struct TypedObjectReference {
  # Refers to an object of any kind.
  apiGroup @0 :Text $Api.proto(1) $Api.optional $Api.always;
  # API group of the object. Unset means the core group.
  kind @1 :Text $Api.proto(2) $Api.always $Api.required;
  # Kind of the object.
  name @2 :Text $Api.proto(3) $Api.always $Api.required;
  # Name of the object.
  namespace @3 :Text $Api.proto(4) $Api.optional;
  # Namespace of the object. Defaults to the namespace of the object that contains the reference.
}
