#pragma once
// Quantity: an amount of CPU, memory or another resource in Kubernetes' notation, for example 100m,
// 1.5Gi or 2e3. It is stored exactly, as a 128-bit number of billionths, together with its
// notation. Additions are therefore never rounded, and the printed form equals Kubernetes'
// canonical form. A plain value; pure.

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::api {

class Quantity {
 public:
  // Examples: 1k (decimal), 1Ki (binary), 1e3 (exponent).
  enum class Notation : uint8_t { decimal, binary, exponent };

  Quantity() = default;
  static Quantity of(int64_t value, Notation notation = Notation::decimal);
  static Quantity milli(int64_t thousandths);  // milli(1500) is printed as 1500m
  static Quantity bytes(int64_t value) { return of(value, Notation::binary); }
  // Parses all forms that Kubernetes accepts. Like Kubernetes, it rounds fractions of a billionth
  // away from zero and limits the magnitude to 2^63-1.
  static Result<Quantity> parse(std::string_view text);

  std::string to_string() const;
  bool is_zero() const { return nanos_ == 0; }
  int sign() const { return nanos_ < 0 ? -1 : nanos_ > 0; }
  Notation notation() const { return notation_; }
  // Rounded up (towards positive infinity) and limited to 64 bits.
  int64_t value() const;
  int64_t milli_value() const;

  // The result has the notation of the left operand, unless that is zero.
  Quantity& operator+=(const Quantity& other);
  Quantity& operator-=(const Quantity& other);
  friend Quantity operator+(Quantity a, const Quantity& b) { return a += b; }
  friend Quantity operator-(Quantity a, const Quantity& b) { return a -= b; }
  Quantity operator-() const;

  // Compares the amounts: 1000m equals 1.
  std::strong_ordering operator<=>(const Quantity& other) const { return nanos_ <=> other.nanos_; }
  bool operator==(const Quantity& other) const { return nanos_ == other.nanos_; }

 private:
  Quantity(__int128 nanos, Notation notation) : nanos_(nanos), notation_(notation) {}
  __int128 nanos_ = 0;
  Notation notation_ = Notation::decimal;
};

}  // namespace shoal::api
