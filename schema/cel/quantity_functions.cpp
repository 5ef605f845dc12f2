
#include "schema/cel/functions.hpp"
#include "schema/cel/opaque.hpp"

namespace shoal::cel {
namespace {

using api::Quantity;

const Quantity& quantity_of(const Value& value) {
  return *as<Quantity>(value);
}

bool is_whole(const Quantity& quantity) {
  return Quantity::of(quantity.value()) == quantity;
}

Value to_quantity(Args args) {
  const auto quantity = Quantity::parse(args[0].text());
  return quantity ? opaque(*quantity) : Value::error(quantity.status().message());
}
Value is_quantity(Args args) {
  return Quantity::parse(args[0].text()).ok();
}
Value sign(Args args) {
  return quantity_of(args[0]).sign();
}
Value is_greater(Args args) {
  return quantity_of(args[0]) > quantity_of(args[1]);
}
Value is_less(Args args) {
  return quantity_of(args[0]) < quantity_of(args[1]);
}
Value compare_to(Args args) {
  const auto order = quantity_of(args[0]) <=> quantity_of(args[1]);
  return order < 0 ? -1 : order > 0 ? 1 : 0;
}
Value is_integer(Args args) {
  return is_whole(quantity_of(args[0]));
}
Value as_integer(Args args) {
  const Quantity& quantity = quantity_of(args[0]);
  return is_whole(quantity) ? Value(quantity.value())
                            : Value::error("cannot convert value to integer");
}
Value as_float(Args args) {
  const Quantity& quantity = quantity_of(args[0]);
  // Whole numbers may be too large for milli_value().
  return is_whole(quantity) ? static_cast<double>(quantity.value())
                            : static_cast<double>(quantity.milli_value()) / 1000;
}

Quantity operand(const Value& value) {
  return value.is(Value::Kind::integer) ? Quantity::of(value.integer()) : quantity_of(value);
}
Value add(Args args) {
  return opaque(quantity_of(args[0]) + operand(args[1]));
}
Value subtract(Args args) {
  return opaque(quantity_of(args[0]) - operand(args[1]));
}

constexpr Function quantity_table[] = {{"quantity", false, "s", to_quantity, "q"},
                                       {"isQuantity", false, "s", is_quantity, "b"},
                                       {"sign", false, "q", sign, "i"},
                                       {"isGreaterThan", true, "qq", is_greater, "b"},
                                       {"isLessThan", true, "qq", is_less, "b"},
                                       {"compareTo", true, "qq", compare_to, "i"},
                                       {"isInteger", true, "q", is_integer, "b"},
                                       {"asInteger", true, "q", as_integer, "i"},
                                       {"asApproximateFloat", true, "q", as_float, "d"},
                                       {"add", true, "qq", add, "q"},
                                       {"add", true, "qi", add, "q"},
                                       {"sub", true, "qq", subtract, "q"},
                                       {"sub", true, "qi", subtract, "q"}};

}  // namespace

std::span<const Function> quantity_functions() {
  return quantity_table;
}

}  // namespace shoal::cel
