@0xc07a6b9d51e2f384;
# The annotations with which schema files describe the API's types, and the value types that
# Kubernetes writes as strings or numbers. The schema compiler reads them. Ids and ordinals must not
# change; add new ones at the end.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::schema::annotation");

# ---- Value types. Their C++ classes are in schema/model/api.

struct Time { unixSeconds @0 :Int64; }
# In JSON: RFC 3339 with whole seconds. Unset: a null pointer.

struct MicroTime { unixMicros @0 :Int64; }
# In JSON: RFC 3339 with six digits after the decimal point. Unset: a null pointer.

struct Duration { nanos @0 :Int64; }
# In JSON: a duration in Go's notation, for example 1h30m0s.

struct IntOrString { text @0 :Text; number @1 :Int32; }
# The text, or the number if there is no text.

struct Quantity { text @0 :Text; }
# The canonical text of a quantity, for example 100m or 1536Mi.

struct Json { text @0 :Text; }
# Any JSON value as compact text.

struct Entry(Value) { key @0 :Text; value @1 :Value; }
# An entry of a map. A map is a list of entries, sorted by key; each key occurs once.

# ---- Files

annotation package(file) :Package;
# The API group and version of the types in this file.

struct Package {
  namespace @0 :Text;  # the C++ namespace within shoal::
  group @1 :Text;      # empty for the core group
  version @2 :Text;
  openapi @3 :Text;    # prefix of the types' OpenAPI names, for example io.k8s.api.apps.v1
}

annotation includes(file) :List(Text);
# The generated header also includes the headers of these files, which are in the same folder.

# ---- Kinds

annotation kind(struct) :Kind;
# The API serves this struct as a resource.

struct Kind {
  plural @0 :Text;
  singular @1 :Text;       # empty: the kind in lower case
  short @2 :List(Text);
  categories @3 :List(Text);
  clusterScoped @4 :Bool;
  verbs @5 :Text;          # empty: all verbs
  status @6 :Bool;         # has a status subresource
  scale @7 :Scale;
  subresources @8 :List(Subresource);  # subresources other than status and scale
  columns @9 :List(Column);
  group @10 :Text;         # where it differs from the file's
  generation @11 :Bool = true;
  # metadata.generation counts the changes of everything but metadata and status.
  selectable @12 :List(Text);
  # Fields that ?fieldSelector= may name, besides metadata.name and metadata.namespace.
  nameFormat @13 :Text = "dns1123-subdomain";
  # The format of valid names; see the annotation format.
  returnsDeleted @14 :Bool;
  # DELETE answers with the object as it was, instead of a Status.
  adoptable @15 :Bool;
  # Objects without a controller are indexed by namespace, for controllers that may adopt them.
  indexes @16 :List(Index);
  # Further ways to find objects without reading all of them. Every kind is indexed by its owners.
  behaviour @17 :Bool;
  # The kind has rules that the schema cannot express: see schema/kinds/common/behaviour.hpp.
}

struct Index { name @0 :Text; path @1 :Text; }
# Finds objects by the text at a path, where that is not empty: (name = "node", path = "spec.nodeName").

struct Scale { specReplicas @0 :Text; statusReplicas @1 :Text; selector @2 :Text; }
# The JSON paths of the two replica counts and of the selector.

struct Subresource {
  name @0 :Text;
  kind @1 :Text;
  group @2 :Text;
  version @3 :Text;
  verbs @4 :Text;
}
# If group and version are empty, they are those of the kind that has the subresource.

struct Column {
  # A column of `kubectl get`. Priority 1 means that only `-o wide` shows it.
  name @0 :Text;
  type @1 :Text = "string";
  format @2 :Text;
  priority @3 :Int32;
  cell @4 :Text;
  # What a cell shows: a path (.spec.replicas), or text with paths in braces
  # ({.status.readyReplicas}/{.spec.replicas}). A path through a list gives all values, with commas
  # between them. Without it, the column Name shows the object's name, the column Age the time since
  # it was created, and the kind's behaviour writes the cells of other columns.
  none @5 :Text;
  # What a cell shows when there is nothing at the path.
  count @6 :Bool;
  # A cell shows the number of elements at the path.
  doc @7 :Text;
  # What the column means. By default, the description of the field at the path.
}

# ---- Structs

annotation atomic(struct, field, union) :Void;
# Apply replaces the whole map or struct instead of merging it.

annotation untagged(struct) :Void;
# In JSON, a value is written as its one member that is set, without the member's name. The members
# have different JSON types, so that a reader can tell them apart.

annotation otherMembers(field) :Void;
# The field holds all members of the JSON object that no other field describes, as a JSON object. It
# must be the last field of its struct, of the type Json.

annotation openapiName(struct) :Text;
# The OpenAPI name, if it is not the package's prefix followed by the struct's name.

# ---- Fields. The target "union" is for optional scalars:
# `n :union { unset @0 :Void; value @1 :Int32; }`.

annotation proto(field, union) :UInt16;
# The protobuf field number.

annotation embed(field, union) :UInt16;
# The field sits in a protobuf message that is embedded under this number. In a message within that
# message, it is 256 times the outer number plus the inner one: 0x202.

annotation json(field, union) :Text;
# The JSON name, if Cap'n Proto does not allow it as a field name.

annotation always(field, union) :Void;
# The field is printed even if it is empty: numbers and text as zero values, structs as {}, and
# fields that can be unset as null.

annotation optional(field) :Void;
# The field can be unset, which differs from an empty value. For text and value types. Structs are
# optional unless they have the annotation `always`.

annotation required(field, union) :Void;
# Validation refuses an empty value.

annotation listed(field, union) :Void;
# OpenAPI lists the field as required, although validation accepts an empty value.

annotation immutable(field, union) :Void;
# The field cannot be changed after the object was created.

annotation default(field, union) :Text;
# The default value, as JSON. It is used if the field is missing.

annotation min(field, union) :Int64;
annotation max(field, union) :Int64;
# Limits for the value of a number, or for the length of a text or list.

annotation enum(field, union) :List(Text);
# The accepted values.

annotation format(field, union) :Text;
# The name of a format.
# - For text: dns1123-label, dns1123-subdomain, qualified-name, ip, port-name and others.
# - For a number: file-mode; error messages then show the limits as octal numbers.
# - For IntOrString: port.
# - For quantities: thousandths; defaults round them up to three digits after the decimal point.
# - For an enumeration: open; OpenAPI lists the values, but validation accepts others, too.
# - For a struct: open; its content is not validated.
# - For a set or a keyed list: unique; an element that occurs twice is refused.
# - For an immutable field: hidden; the error does not show the value. Kubernetes checks these fields
#   declaratively.

annotation oneOf(field, union) :Text;
# Only one field of each group may be set.

annotation listMap(field) :List(Text);
# The list's elements are identified by these fields.

annotation set(field) :Void;
# Apply merges the list as a set. Validation refuses repeated elements only with the format unique.

annotation patchMergeKey(field) :Text;
# Strategic merge patch merges the list's elements by this field. Empty: the elements are plain
# values and are merged as a set.

annotation patchReplace(field) :Void;
# Strategic merge patch replaces the whole struct, and does not look for directives in it.

annotation retainKeys(field) :Void;
# Strategic merge patch removes fields that the patch does not contain.

annotation granular(field) :Void;
# Apply merges the struct by its fields, although its type is atomic.

annotation since(field, union) :UInt16;
# The feature level of the cluster that introduced the field. On a cluster with a lower level, the API
# drops the field with a warning.
