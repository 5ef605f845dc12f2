#pragma once
// Schema: the structural schema of one version of a custom resource, compiled from its
// openAPIV3Schema. The functions below process objects as JSON trees, with the results and messages
// of Kubernetes. Pure. A Schema is immutable and can be used by several threads.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/status.hpp"
#include "schema/cel/json_type.hpp"

namespace shoal::custom {

struct Field;
struct Limits;
struct Rule;

// The rules for one value: the object itself, a field, or the elements of a list.
struct Node final : cel::JsonType {
  enum class Type : uint8_t { any, object, array, string, integer, number, boolean, int_or_string };
  enum class ListType : uint8_t { atomic, set, map };  // in the order of cel::JsonType::ListKind

  Type type = Type::any;
  ListType list_type = ListType::atomic;
  bool atomic_map = false;  // server-side apply replaces the object as a whole
  bool nullable = false;
  bool preserves_unknown = false;           // unknown fields are not removed
  bool embedded = false;                    // a complete Kubernetes object with apiVersion and kind
  bool is_resource = false;                 // embedded, or the custom resource itself
  bool allows_any = false;                  // additionalProperties: true
  std::vector<std::string> list_keys;       // for ListType::map
  std::vector<std::string_view> key_names;  // the same texts, for server-side apply
  std::unique_ptr<const json::Value> default_value;
  std::vector<Field> fields;         // sorted by name
  std::unique_ptr<Node> additional;  // schema of fields that `fields` does not list
  std::unique_ptr<Node> items;       // schema of the elements of a list
  std::unique_ptr<Limits> limits;    // used by validate(); nullptr if there are none
  std::vector<Rule> rules;           // x-kubernetes-validations
  bool has_rules = false;            // here or in a part of this schema
  bool has_defaults = false;         // likewise
  uint64_t max_elements = 0;         // see cel::JsonType::cel_max_elements()
  uint64_t min_bytes = 0;            // the minimum size of a value in JSON

  Node();
  ~Node();
  Node(Node&&) noexcept;
  Node& operator=(Node&&) noexcept;

  // Returns the schema of a listed field, or nullptr.
  const Node* field(std::string_view name) const;
  // Returns the schema of a field, which may be `additional`, or nullptr.
  const Node* member(std::string_view name) const;

  // Implements cel::JsonType for rules.
  Kind cel_kind() const override;
  const JsonType* cel_member(std::string_view name) const override { return member(name); }
  const JsonType* cel_element() const override { return items.get(); }
  ListKind cel_list_kind() const override { return static_cast<ListKind>(list_type); }
  std::span<const std::string> cel_list_keys() const override { return list_keys; }
  bool cel_is_resource() const override { return is_resource; }
  uint64_t cel_max_elements() const override { return max_elements; }
};

struct Field {
  std::string name;
  Node node;
};

class Schema {
 public:
  // `root` is an openAPIV3Schema that passed the validation of definitions. Parts that this
  // validation refuses are ignored.
  static std::shared_ptr<const Schema> compile(const json::Value& root);

  const Node& root() const { return root_; }

 private:
  Node root_;
};

// Lists of unknown fields and of causes end after this many entries, or when their texts have this
// size: keys and values in them can be long.
inline constexpr size_t unknown_max = 100;
inline constexpr size_t causes_max = 100;
inline constexpr size_t texts_max_bytes = 1u << 20;

// Removes fields that the schema does not know, and null where the schema allows neither null nor
// has a default. Keeps apiVersion, kind and metadata of the object. If `unknown` is given, appends
// messages such as `unknown field "spec.foo"`, sorted.
void prune(json::Value& object, const Schema& schema, std::vector<std::string>* unknown = nullptr);

// Sets the defaults of missing fields, and of fields that are null although null is not allowed.
void apply_defaults(json::Value& object, const Schema& schema);

// Returns an error if apiVersion, kind or metadata of an embedded object has the wrong type.
// Kubernetes cannot decode such an object.
std::optional<Cause> find_malformed(const json::Value& object, const Schema& schema);

// The part of an object that a request may change.
enum class Part : uint8_t { object, status };

struct ScalePaths;

// Validates an object after apply_defaults(). `object` contains metadata, because a schema may
// restrict it; metadata itself is validated elsewhere. `old` is the object before an update, or
// null. As in Kubernetes, errors in parts that did not change are ignored then. `scale` is null if
// the object has no subresource scale. `causes` may already have errors of the metadata.
void validate(const json::Value& object, const json::Value* old, const Schema& schema,
              std::vector<Cause>& causes, Part part = Part::object,
              const ScalePaths* scale = nullptr);

// Returns the violations of x-kubernetes-validations in the parts of an object that an update does
// not change. validate() ignores them, and the client gets them as warnings.
std::vector<Cause> tolerated_errors(const json::Value& object, const json::Value& old,
                                    const Schema& schema);

}  // namespace shoal::custom
