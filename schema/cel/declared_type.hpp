#pragma once
// DeclaredType: the type of a variable that no schema describes. Pure.

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "schema/cel/check.hpp"

namespace shoal::cel {

class DeclaredType final : public JsonType {
 public:
  // The names of fields that have the same type, separated by spaces.
  using Fields = std::pair<std::string_view, DeclaredType>;

  DeclaredType(Kind kind = Kind::dynamic) : kind_(kind) {}
  static DeclaredType list_of(DeclaredType element);
  static DeclaredType map_of(DeclaredType value);
  static DeclaredType object_of(std::initializer_list<Fields> fields);
  // Returns the type of the result of an expression. It is dynamic unless JSON can express it.
  static DeclaredType of_result(const Expression& expression,
                                std::span<const Declaration> variables);

  // Adds a field to an object, or replaces it. Pointers to the other fields become invalid.
  void set_field(std::string_view name, DeclaredType type);

  Kind cel_kind() const override { return kind_; }
  const JsonType* cel_member(std::string_view name) const override;
  const JsonType* cel_element() const override;

 private:
  Kind kind_;
  std::vector<std::string> names_;   // of the fields of an object
  std::vector<DeclaredType> parts_;  // their types, or the type of the content of a list or map
};

}  // namespace shoal::cel
