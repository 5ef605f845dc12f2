#pragma once
// Maps a Type to its C++ type, so that functions over all types can be written as generic lambdas.
// Nested structures must be handled by the caller.

#include <string>
#include <type_traits>

#include "schema/model/api/int_or_string.hpp"
#include "schema/model/api/json.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/api/time.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

// Calls f(std::type_identity<T>{}) for a scalar type. Returns otherwise() for a structure.
template <class F, class Otherwise>
auto visit_type(Type type, F&& f, Otherwise&& otherwise) {
  switch (type) {
    case Type::boolean:
      return f(std::type_identity<bool>{});
    case Type::int32:
      return f(std::type_identity<int32_t>{});
    case Type::int64:
      return f(std::type_identity<int64_t>{});
    case Type::float64:
      return f(std::type_identity<double>{});
    case Type::text:
    case Type::data:
      return f(std::type_identity<std::string>{});
    case Type::int_or_string:
      return f(std::type_identity<api::IntOrString>{});
    case Type::quantity:
      return f(std::type_identity<api::Quantity>{});
    case Type::time:
      return f(std::type_identity<api::Time>{});
    case Type::micro_time:
      return f(std::type_identity<api::MicroTime>{});
    case Type::duration:
      return f(std::type_identity<api::Duration>{});
    case Type::json:
      return f(std::type_identity<api::Json>{});
    case Type::structure:
      break;
  }
  return otherwise();
}

}  // namespace shoal::schema
