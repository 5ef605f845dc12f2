#include "schema/cel/declared_type.hpp"

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/cel/static_type.hpp"

namespace shoal::cel {
namespace {

DeclaredType declared_as(const StaticType& type) {
  using enum JsonType::Kind;
  if (type.kind == 'l') return DeclaredType::list_of(declared_as(type.content()));
  if (type.kind == 'm' && type.key && type.key->kind == 's')
    return DeclaredType::map_of(declared_as(type.content()));
  for (const auto kind : {boolean, integer, number, text, bytes, date_time, duration})
    if (const DeclaredType scalar(kind); StaticType::of_json(&scalar).kind == type.kind)
      return scalar;
  return {};
}

}  // namespace

DeclaredType DeclaredType::list_of(DeclaredType element) {
  DeclaredType list(Kind::list);
  list.parts_.push_back(std::move(element));
  return list;
}

DeclaredType DeclaredType::map_of(DeclaredType value) {
  DeclaredType map(Kind::map);
  map.parts_.push_back(std::move(value));
  return map;
}

DeclaredType DeclaredType::object_of(std::initializer_list<Fields> fields) {
  DeclaredType object(Kind::object);
  for (const auto& [names, type] : fields)
    for (const auto name : split_at(names, ' ')) object.set_field(name, type);
  return object;
}

DeclaredType DeclaredType::of_result(const Expression& expression,
                                     std::span<const Declaration> variables) {
  return declared_as(types_of(expression, variables).at(&expression.root()));
}

void DeclaredType::set_field(std::string_view name, DeclaredType type) {
  const auto known = std::ranges::find(names_, name);
  if (known != names_.end()) {
    parts_[static_cast<size_t>(known - names_.begin())] = std::move(type);
    return;
  }
  names_.emplace_back(name);
  parts_.push_back(std::move(type));
}

const JsonType* DeclaredType::cel_member(std::string_view name) const {
  if (kind_ == Kind::map) return &parts_.front();
  const auto known = std::ranges::find(names_, name);
  return known == names_.end() ? nullptr : &parts_[static_cast<size_t>(known - names_.begin())];
}

const JsonType* DeclaredType::cel_element() const {
  return kind_ == Kind::list ? &parts_.front() : nullptr;
}

}  // namespace shoal::cel
