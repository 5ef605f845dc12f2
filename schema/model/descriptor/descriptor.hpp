#pragma once
// Descriptors: the API's types as data. The schema compiler generates one Struct for each Cap'n
// Proto struct. JSON, protobuf, storage, defaults, validation, patches, tables, OpenAPI and
// discovery are implemented once for all types, as functions that traverse a Struct ("walks"). A
// walk gets a value as `void*` together with its Struct and accesses the members by their offsets
// and through the functions in Access. All descriptors are constants with static lifetime.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

namespace shoal {
struct Behaviour;  // schema/kinds/common/behaviour.hpp
}

namespace shoal::schema {

struct Struct;

// The type of one element of a field. The C++ type is in square brackets. In the Cap'n Proto
// message, value types are structs of schema/api.capnp, and an unset value is a null pointer. Their
// layouts are in parentheses: (data words, pointers).
enum class Type : uint8_t {
  boolean,        // [bool]
  int32,          // [int32_t]
  int64,          // [int64_t]
  float64,        // [double]
  text,           // [std::string]
  data,           // [std::string], base64 in JSON
  int_or_string,  // [api::IntOrString] (1, 1): pointer 0 = text; when null, 32 bits at 0 = number
  quantity,       // [api::Quantity] (0, 1): canonical text
  time,           // [api::Time] (1, 0): 64 bits of Unix seconds; null when zero
  micro_time,     // [api::MicroTime] (1, 0): 64 bits of Unix microseconds; null when zero
  duration,       // [api::Duration] (1, 0): 64 bits of nanoseconds
  json,           // [api::Json] (0, 1): compact text of any JSON value (managed fields, extensions)
  structure,      // [the struct that Field::structure describes]
};

// The number of elements, and the C++ type of the member.
enum class Shape : uint8_t {
  single,    // T
  optional,  // std::optional<T>: an unset value differs from zero
  list,      // std::vector<T>
  map,  // api::StringMap<T>, sorted by key; in the message a list of structs (0, 2): key, value
};

// Whether a field is printed if it is empty.
enum class Emit : uint8_t { present, nonzero, always_zero, always_struct, always_null };

enum class ListType : uint8_t { atomic, set, map };

// Functions to access a member without knowing its type. Those that make no sense for the field's
// shape are null.
struct Access {
  size_t (*size)(const void* member);               // number of elements; for an optional 0 or 1
  const void* (*at)(const void* member, size_t i);  // element i; for a map its value
  void* (*at_mutable)(void* member, size_t i);
  std::string_view (*key)(const void* member, size_t i);  // map only
  // Adds a zero element and returns it; sets an optional.
  void* (*append)(void* member, std::string_view map_key);
  void (*erase)(void* member, size_t i);
  void (*clear)(void* member);
  void (*reserve)(void* member, size_t n);
};

// The position of a field in the Cap'n Proto message.
struct Slot {
  // For single and optional booleans and numbers: the offset in bits in the data section. For
  // everything else, including lists of numbers: the index in the pointer section.
  uint32_t offset = 0;
  // Optional scalars are a union of `unset` and `value`. This is the byte offset of its 16-bit
  // discriminant; 1 means `value`. UINT32_MAX: the field is not a union; it is unset if its pointer
  // is null, or cannot be unset.
  uint32_t discriminant = UINT32_MAX;
};

struct Field {
  std::string_view name;  // Kubernetes' JSON name
  std::string_view doc;
  Type type;
  Shape shape;
  Emit emit;
  uint32_t offset;          // of the member in the C++ struct
  const Struct* structure;  // for Type::structure
  const Access* access;     // null for Shape::single
  Slot slot;
  uint16_t proto = 0;  // protobuf field number; 0: not in protobuf
  // Not 0: the number of an embedded message that holds this field (a.b). With a second level of
  // embedding (a.b.c) it is 256 * a + b.
  uint16_t proto_embed = 0;
  bool required = false;  // an empty value is refused: Required value
  bool immutable = false;
  ListType list_type = ListType::atomic;
  bool atomic = false;         // apply replaces the whole map or struct
  bool patch_merge = false;    // strategic merge patch merges the list instead of replacing it
  bool patch_replace = false;  // strategic merge patch replaces the struct instead of merging it
  bool patch_retain_keys = false;
  std::string_view merge_key;                   // for strategic merge patch
  std::span<const std::string_view> list_keys;  // for ListType::map
  std::string_view default_json;                // the default as JSON text; empty: none
  std::span<const std::string_view> enumeration;
  std::string_view one_of;  // only one field with the same group name may be set
  std::string_view format;  // a named format such as dns1123-label; empty: none
  bool has_min = false, has_max = false;
  int64_t min = 0, max = 0;  // limits: for numbers the value, for text and lists the length
  uint16_t since = 0;        // the cluster's feature level that introduced the field
  // OpenAPI lists the field as required, although an empty value may be accepted.
  bool listed_required = false;
  // For Type::json: the value is an object whose members appear in JSON beside the other fields.
  // All members that no other field describes are read into it. Such a field is the last one.
  bool other_members = false;
};

struct Struct {
  std::string_view name;          // for example Deployment
  std::string_view openapi_name;  // for example io.k8s.api.apps.v1.Deployment
  std::string_view doc;
  // In the order in which JSON is printed: that of Kubernetes' Go structs.
  std::span<const Field> fields;
  uint32_t size;        // size of the C++ struct
  uint16_t data_words;  // size of the data section in the Cap'n Proto message
  uint16_t pointers;
  // Creates a zero value on the heap, destroys it, and copies it.
  void* (*create)();
  void (*destroy)(void*);
  void* (*clone)(const void*);
  bool atomic = false;
  bool untagged = false;  // its JSON is that of its one member that is set, without a name

  // Returns nullptr if there is no field with this name.
  const Field* find(std::string_view field) const;
  // Returns the field that holds all members without a field of their own, or nullptr.
  const Field* find_other_members() const;
};

struct Subresource {
  std::string_view name;            // for example status
  std::string_view group, version;  // of the kind that is sent and received
  std::string_view kind;            // for example Scale
  std::string_view verbs;           // for example get,patch,update
};

// A column of `kubectl get`.
struct Column {
  std::string_view name, type, format;
  int priority;
  std::string_view cell;  // a path, or text with paths in braces; empty: code writes the cells
  std::string_view none;  // the text that is shown if the path has no value
  bool count;             // show how many elements there are at the path
  std::string_view doc;
};

// An index finds objects by the text at a path.
struct Index {
  std::string_view name, path;
};

// A kind that the API serves, from its $Api.kind annotation.
struct Kind {
  std::string_view group;  // empty for the core group
  std::string_view version;
  std::string_view kind, plural, singular;
  std::span<const std::string_view> short_names, categories;
  bool namespaced;
  std::string_view verbs;  // for example create,delete
  bool has_status;
  // JSON paths; empty: no scale subresource.
  std::string_view scale_spec, scale_status, scale_selector;
  std::span<const Subresource> subresources;
  std::span<const Column> columns;
  const Struct* structure;
  uint32_t metadata_offset;  // offset of the meta::ObjectMeta in the C++ struct

  // The value of apiVersion: group/version, or only the version for the core group.
  std::string_view api_version;

  bool generation = true;  // metadata.generation counts changes of everything but metadata, status
  std::span<const std::string_view> selectable = {};  // paths a field selector may name
  std::string_view name_format = "dns1123-subdomain";
  bool returns_deleted = false;  // DELETE answers with the object instead of a Status
  bool adoptable = false;        // indexed by namespace while no controller owns it
  std::span<const Index> indexes = {};
  const Behaviour* behaviour = nullptr;  // rules beyond the schema; may be null
  // If this kind is another served version of a stored kind, this is the stored kind; both show the
  // same objects. Otherwise nullptr.
  const Kind* stored = nullptr;
  // Set for kinds that a CustomResourceDefinition defines. Their strings, and everything else that
  // they point to, live as long as the kind; KindPtr holds them.
  std::weak_ptr<const Kind> self = {};
};

// Refers to a kind and keeps it valid. Built-in kinds are always valid. Those that a
// CustomResourceDefinition defines can disappear while the cluster runs, so code that keeps a kind
// longer than the view it came from must keep a KindPtr, not a pointer.
class KindPtr {
 public:
  KindPtr() = default;
  KindPtr(std::nullptr_t) {}
  KindPtr(const Kind* kind) : kind_(kind) {
    if (kind) held_ = kind->self.lock();
  }
  const Kind* get() const { return kind_; }
  const Kind& operator*() const { return *kind_; }
  const Kind* operator->() const { return kind_; }
  explicit operator bool() const { return kind_ != nullptr; }
  bool operator==(const KindPtr& other) const { return kind_ == other.kind_; }

 private:
  const Kind* kind_ = nullptr;
  std::shared_ptr<const Kind> held_;
};

}  // namespace shoal::schema
