#pragma once
// Value: the result of a CEL expression. Text, lists and maps may refer to a JSON tree instead of
// owning their content, so that looking at a large object copies nothing. The tree must then
// outlive the value. Cheap to copy. Pure.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/cel/json_type.hpp"

namespace shoal::cel {

class Value;
struct Opaque;

// Text that either owns its bytes or borrows them from something that outlives it.
class Text {
 public:
  Text() = default;
  explicit Text(std::string text)
      : owned_(std::make_shared<const std::string>(std::move(text))), view_(*owned_) {}
  static Text borrowed(std::string_view view) {
    Text text;
    text.view_ = view;
    return text;
  }
  std::string_view view() const { return view_; }

 private:
  std::shared_ptr<const std::string> owned_;
  std::string_view view_;
};

struct Bytes {
  Text content;
};

struct Timestamp {
  int64_t seconds = 0;  // since 1970
  int32_t nanos = 0;    // 0 to 999,999,999
  auto operator<=>(const Timestamp&) const = default;
};

struct Duration {
  int64_t nanos = 0;
  auto operator<=>(const Duration&) const = default;
};

// The result of type(x), and names such as int.
struct TypeName {
  std::string_view name;  // a literal
};

// Why an expression has no value. An error is a value, too, because `true || error` is true.
struct Error {
  std::shared_ptr<const std::string> message;
};

using Values = std::vector<Value>;
using Entries = std::vector<std::pair<Value, Value>>;

// A list that owns its elements, or a JSON array.
struct List {
  std::shared_ptr<const Values> owned;
  const json::Value* tree = nullptr;
  const JsonType* type = nullptr;  // of the array; nullptr: unknown
  size_t size() const;
  Value at(size_t i) const;  // i < size()
};

// A map that owns its entries, or a JSON object.
struct Map {
  std::shared_ptr<const Entries> owned;
  const json::Value* tree = nullptr;
  const JsonType* type = nullptr;
  size_t size() const;
  Value key(size_t i) const;
  Value value(size_t i) const;
};

struct Optional {
  std::shared_ptr<const Value> value;  // nullptr: none
};

class Value {
 public:
  // In the order of the alternatives of state_.
  enum class Kind : uint8_t {
    null,
    boolean,
    integer,
    uinteger,
    number,
    text,
    bytes,
    list,
    map,
    timestamp,
    duration,
    type,
    optional,
    opaque,
    error
  };

  Value() = default;  // null
  Value(bool value) : state_(value) {}
  Value(int64_t value) : state_(value) {}
  Value(int value) : state_(int64_t{value}) {}
  Value(uint64_t value) : state_(value) {}
  Value(double value) : state_(value) {}
  Value(std::string value) : state_(Text(std::move(value))) {}
  Value(std::string_view value) : Value(std::string(value)) {}
  Value(const char* value) : Value(std::string(value)) {}
  Value(Text value) : state_(std::move(value)) {}
  Value(Bytes value) : state_(std::move(value)) {}
  Value(List value) : state_(std::move(value)) {}
  Value(Values elements) : state_(List{std::make_shared<const Values>(std::move(elements))}) {}
  Value(Map value) : state_(std::move(value)) {}
  Value(Entries entries) : state_(Map{std::make_shared<const Entries>(std::move(entries))}) {}
  Value(Timestamp value) : state_(value) {}
  Value(Duration value) : state_(value) {}
  Value(TypeName value) : state_(value) {}
  Value(Optional value) : state_(std::move(value)) {}
  Value(std::shared_ptr<const Opaque> value) : state_(std::move(value)) {}

  static Value error(std::string message) {
    Value value;
    value.state_ = Error{std::make_shared<const std::string>(std::move(message))};
    return value;
  }
  static Value some(Value value) {
    return Optional{std::make_shared<const Value>(std::move(value))};
  }
  static Value none() { return Optional{}; }
  // A JSON value as its type describes it: text with the format date-time becomes a timestamp, for
  // example. The tree and the type must outlive the result.
  static Value of(const json::Value& tree, const JsonType* type = nullptr);

  Kind kind() const { return static_cast<Kind>(state_.index()); }
  bool is(Kind kind) const { return this->kind() == kind; }
  bool is_error() const { return is(Kind::error); }
  bool is_true() const { return is(Kind::boolean) && boolean(); }
  bool is_false() const { return is(Kind::boolean) && !boolean(); }

  // May be called only if the value has this kind.
  bool boolean() const { return std::get<bool>(state_); }
  int64_t integer() const { return std::get<int64_t>(state_); }
  uint64_t uinteger() const { return std::get<uint64_t>(state_); }
  double number() const { return std::get<double>(state_); }
  std::string_view text() const { return std::get<Text>(state_).view(); }
  std::string_view bytes() const { return std::get<Bytes>(state_).content.view(); }
  const List& list() const { return std::get<List>(state_); }
  const Map& map() const { return std::get<Map>(state_); }
  Timestamp timestamp() const { return std::get<Timestamp>(state_); }
  Duration duration() const { return std::get<Duration>(state_); }
  TypeName type() const { return std::get<TypeName>(state_); }
  const Value* optional() const { return std::get<Optional>(state_).value.get(); }
  const Opaque& opaque() const { return *std::get<std::shared_ptr<const Opaque>>(state_); }
  const std::string& message() const { return *std::get<Error>(state_).message; }

  // The name that type(x) has, for example int or google.protobuf.Timestamp.
  std::string_view type_name() const;

 private:
  std::variant<std::monostate, bool, int64_t, uint64_t, double, Text, Bytes, List, Map, Timestamp,
               Duration, TypeName, Optional, std::shared_ptr<const Opaque>, Error>
      state_;
};

// Returns an integer or a floating-point number as double.
double to_double(const Value& number);

// Equality as in CEL: 1 == 1.0, and values of different types are not equal. JSON lists that are
// sets or maps are compared without regard to order.
bool equal(const Value& a, const Value& b);

// Returns text that identifies an element of a JSON list of the type set or map: all of it, or its
// keys.
std::string identity_of(const Value& element, const JsonType& list);

// Orders numbers, text, bytes, booleans, timestamps and durations. `unordered` if the values cannot
// be compared.
enum class Order : int8_t { less = -1, equal = 0, greater = 1, unordered = 2 };
Order compare(const Value& a, const Value& b);

// Prints a value like a literal: 1u, b"a", [1, "x"], {"a": 1.5}. For tests and messages.
std::string describe(const Value& value);

}  // namespace shoal::cel
