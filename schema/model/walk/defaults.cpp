#include "schema/model/walk/defaults.hpp"

#include <cstdlib>

#include "schema/base/json/parse.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::schema {
namespace {

void round_up(const Field& field, void* held) {
  for (size_t i = 0; i < count(field, held); ++i) {
    auto& amount = *static_cast<api::Quantity*>(element_at(field, held, i));
    // For larger amounts, milli_value() would not fit into 64 bits.
    if (std::abs(amount.value() / 1000) >= INT64_MAX / 1'000'000) continue;
    const api::Quantity rest = api::Quantity::milli(amount.milli_value()) - amount;
    if (!rest.is_zero()) amount += rest;
  }
}

void set_default(const Field& field, void* held) {
  const auto tree = json::parse(field.default_json);
  SHOAL_CHECK(tree.ok(), "the schema states a default that is no JSON");
  if (field.shape == Shape::single || field.shape == Shape::optional) {
    const Status status = decode_json_element(*tree, field, add_element(field, held));
    SHOAL_CHECK(status.ok(), "the schema states a default of another type");
    return;
  }
  SHOAL_CHECK(field.shape == Shape::list && tree->is_array(), "a map has no default");
  for (const json::Value& element : tree->elements()) {
    const Status status = decode_json_element(element, field, add_element(field, held));
    SHOAL_CHECK(status.ok(), "the schema states a default of another type");
  }
}

}  // namespace

void apply_defaults(const Struct& type, void* value, std::span<const Rules> rules) {
  for (const Field& field : type.fields) {
    void* held = member(field, value);
    if (!field.default_json.empty() && is_unset(field, held)) set_default(field, held);
    if (field.format == "thousandths") round_up(field, held);
  }
  const Rules* own = find_rules(rules, type);
  if (own && own->apply_defaults) own->apply_defaults(value);
  for (const Field& field : type.fields) {
    if (field.type != Type::structure) continue;
    void* held = member(field, value);
    const size_t elements = count(field, held);
    for (size_t i = 0; i < elements; ++i)
      apply_defaults(*field.structure, element_at(field, held, i), rules);
  }
}

}  // namespace shoal::schema
