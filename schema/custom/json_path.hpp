#pragma once
// JsonPath: the paths of printer columns, such as .spec.replicas or
// .status.conditions[?(@.type=="Ready")].status. Immutable and thread safe.
// Pure.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::custom {

class JsonPath {
 public:
  // A path that is not valid finds nothing.
  static JsonPath parse(std::string_view text);

  bool is_valid() const { return valid_; }
  // Returns the first value that the path leads to, or nullptr.
  const json::Value* find(const json::Value& object) const;

 private:
  enum class Op : uint8_t {
    exists,
    equal,
    unequal,
    less,
    less_or_equal,
    greater,
    greater_or_equal
  };
  struct Step {
    enum class Kind : uint8_t {
      field,    // .name or ['name']
      element,  // [n]; negative numbers count from the end
      slice,    // [begin:end]
      each,     // [*] or .*
      deep,     // ..name: the name at any depth
      filter    // [?(@.path op value)]
    };
    Kind kind = Kind::field;
    std::string name;
    int64_t begin = 0, end = 0;
    Op op = Op::exists;
    std::vector<Step> path;  // of a filter, relative to the element
    json::Value value;       // that a filter compares with
  };
  class Parser;

  static const json::Value* walk(const json::Value& value, const Step* step, const Step* end);
  static const json::Value* walk_elements(const json::Array& elements, const Step* step,
                                          const Step* end);
  static const json::Value* walk_deep(const json::Value& value, const Step* step, const Step* end);
  static bool matches(const json::Value& element, const Step& filter);

  std::vector<Step> steps_;
  bool valid_ = false;
};

// Returns the cell of a printer column: an integer, a number, a boolean, or
// text. null if the object has no such value. A date remains text in the form
// of RFC 3339.
json::Value printer_cell(const json::Value& object, const JsonPath& path, std::string_view type);

}  // namespace shoal::custom
