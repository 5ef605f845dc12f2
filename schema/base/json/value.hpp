#pragma once
// Value: a JSON value as a tree. Patches, server-side apply, custom resources and fields with any
// JSON content use it. Built-in kinds are converted to and from JSON directly, without it. Objects
// keep the order of their members, and each key occurs once. Pure. Not thread safe for writing.
// Moving is cheap; copies are deep.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::json {

class Value;
struct Member;
using Array = std::vector<Value>;
using Members = std::vector<Member>;

// In the order of the alternatives of state_.
enum class Kind : uint8_t { null, boolean, integer, number, text, array, object };

class Value {
 public:
  // These are not inline, because the code for the variant would be compiled in most sources.
  Value();  // null
  Value(bool boolean);
  Value(int32_t integer);
  Value(int64_t integer);
  Value(double number);
  Value(std::string text);
  Value(std::string_view text);
  Value(const char* text);
  Value(Array elements);
  Value(Members members);
  Value(const Value& other);
  Value(Value&& other) noexcept;
  Value& operator=(const Value& other);
  Value& operator=(Value&& other) noexcept;
  ~Value();
  static Value array();
  static Value object();

  Kind kind() const { return static_cast<Kind>(state_.index()); }
  bool is_null() const { return kind() == Kind::null; }
  bool is_text() const { return kind() == Kind::text; }
  bool is_integer() const { return kind() == Kind::integer; }
  bool is_array() const { return kind() == Kind::array; }
  bool is_object() const { return kind() == Kind::object; }

  // May be called only if the value has this kind (see the is_… functions); otherwise they throw
  // std::bad_variant_access.
  bool boolean() const { return std::get<bool>(state_); }
  int64_t integer() const { return std::get<int64_t>(state_); }
  double number() const { return std::get<double>(state_); }
  const std::string& text() const { return std::get<std::string>(state_); }
  std::string& text() { return std::get<std::string>(state_); }
  const Array& elements() const { return std::get<Array>(state_); }
  Array& elements() { return std::get<Array>(state_); }
  const Members& members() const { return std::get<Members>(state_); }
  Members& members() { return std::get<Members>(state_); }

  // Returns the text, or "" if this is not text.
  std::string_view text_or_empty() const {
    return is_text() ? std::string_view(text()) : std::string_view();
  }

  // Returns the member's value. nullptr if it does not exist or this is not an object. Searches
  // linearly.
  const Value* find(std::string_view key) const;
  Value* find(std::string_view key);
  // Replaces the member or appends it. A value that is not an object becomes one first.
  Value& set(std::string_view key, Value value);
  // Returns false if there was no such member.
  bool erase(std::string_view key);

  // The order of members does not matter, and 1 equals 1.0.
  friend bool operator==(const Value& a, const Value& b);

 private:
  std::variant<std::monostate, bool, int64_t, double, std::string, Array, Members> state_;
};

struct Member {
  std::string key;
  Value value;
};

}  // namespace shoal::json
