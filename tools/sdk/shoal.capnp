@0xd3b1f6a4c2e89751;
# The annotations and value types for the schema of a controller. Import this file with
#
#   using Shoal = import "/shoal.capnp";
#
# A schema gives the structs of C++, the classes of Python, and the CustomResourceDefinition.
# docs/reference/controller-schema.md has the rules.

# ---- Resources

annotation resource(struct) :Resource;
# The struct is a custom resource, and its name is the kind. It gets `metadata` by itself. A field
# named `status` becomes the status subresource.

struct Resource {
  group @0 :Text;              # required, for example example.com
  version @1 :Text = "v1";
  plural @2 :Text;             # empty: the English plural of the kind, in lower case
  shortNames @3 :List(Text);
  categories @4 :List(Text);
  clusterScoped @5 :Bool;
  foreign @6 :Bool;            # somebody else installs its definition
  kind @7 :Text;               # empty: the struct's name. Structs of one kind are its versions.
}

annotation scale(struct) :Scale;
# The resource has the scale subresource, for `kubectl scale` and the HorizontalPodAutoscaler.

struct Scale {
  spec @0 :Text = ".spec.replicas";      # the desired number
  status @1 :Text = ".status.replicas";  # the observed number
  selector @2 :Text;                     # the label selector of the pods, for an autoscaler
}

annotation rule(struct, field) :Rule;
# The API refuses a value for which the expression is false. It may be repeated.

struct Rule {
  cel @0 :Text;  # `self` is the value, and `oldSelf` the value before an update
  message @1 :Text;
}

# ---- Fields. A default is written as usual: `replicas @0 :Int32 = 1;`.

annotation required(field) :Void;
# The API refuses an object without this field.

annotation immutable(field) :Void;
# The API refuses a change of this field's value.

annotation min(field) :Int64;
annotation max(field) :Int64;
# Bounds for the value of a number, or for the length of a text, list or map.

annotation enum(field) :List(Text);
# The accepted values of a text.

annotation pattern(field) :Text;
# A regular expression (RE2) that a text must match.

annotation listMap(field) :List(Text);
# These fields identify the elements of a list of structs. Server-side apply merges such a list.

annotation column(field) :Text;
# `kubectl get` shows the field in a column with this heading.

annotation json(field) :Text;
# The name in JSON, if Cap'n Proto does not allow it as the name of a field.

# ---- Value types

struct Time {}
# A point in time: RFC 3339, with whole seconds.

struct Quantity {}
# An amount such as 100m or 2Gi.

struct IntOrString {}
# A number or a text, such as 80, "http" or "25%".

struct Json {}
# Any JSON value.

struct Condition {}
# Kubernetes' standard condition. Use it as `conditions @0 :List(Shoal.Condition);`.

struct PodSpec {}
struct PodTemplateSpec {}
struct Container {}
struct ResourceRequirements {}
# These four are the types of Kubernetes' core API.

struct Map(Value) {}
# A JSON object with any keys. Value is Text, Data or a struct: `labels @0 :Shoal.Map(Text);`.
