#pragma once
// Limits the memory of a decoded value. An empty list item takes two or three bytes in a request,
// but a whole struct of up to a kilobyte in memory. Pure.

#include "schema/base/status.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

class DecodeBudget {
 public:
  // A CustomResourceDefinition with 30,000 properties takes about half of this.
  static constexpr size_t bytes_max = 64u << 20;

  // Call this before `count` elements of a field are allocated. Returns false if they do not fit.
  bool take(const Field& field, size_t count) {
    constexpr size_t scalar_bytes = 64;
    used_ += count * (field.type == Type::structure ? field.structure->size : scalar_bytes);
    return used_ <= bytes_max;
  }

  static Status refusal() {
    return {Code::too_large,
            "Request entity too large: the object has too many fields and list items"};
  }

 private:
  size_t used_ = 0;
};

}  // namespace shoal::schema
