#pragma once
// Boxed<T>: an optional value on the heap that is copied like a value. Most objects set few of
// their optional structs, so a pointer for each is smaller than std::optional, which reserves the
// memory of all of them. Its functions are those of std::optional. T may be incomplete where the
// member is declared, so a type can contain itself.

#include <optional>
#include <utility>

#include "schema/base/check.hpp"

namespace shoal::schema {

// It owns a plain pointer because std::unique_ptr is slow to compile, and there are hundreds of T.
template <class T>
class Boxed {
 public:
  Boxed() = default;
  Boxed(std::nullopt_t) {}
  Boxed(T value) : value_(new T(std::move(value))) {}
  Boxed(std::optional<T> value) : value_(value ? new T(*std::move(value)) : nullptr) {}
  Boxed(const Boxed& other) : value_(other.value_ ? new T(*other.value_) : nullptr) {}
  Boxed(Boxed&& other) noexcept : value_(other.value_) { other.value_ = nullptr; }
  Boxed& operator=(Boxed other) noexcept {
    replace(other.value_);
    other.value_ = nullptr;
    return *this;
  }
  ~Boxed() { replace(nullptr); }

  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  const T& operator*() const& { return checked(); }
  T& operator*() & { return checked(); }
  T&& operator*() && { return std::move(checked()); }
  const T* operator->() const { return value_; }
  T* operator->() { return value_; }
  T value_or(T other) const { return value_ ? *value_ : std::move(other); }
  T& emplace() {
    replace(new T());
    return *value_;
  }
  void reset() { replace(nullptr); }

  friend bool operator==(const Boxed& a, const Boxed& b) {
    return a && b ? *a == *b : a.has_value() == b.has_value();
  }

 private:
  T& checked() const {
    SHOAL_CHECK(value_, "a Boxed has no value");
    return *value_;
  }
  void replace(T* value) {
    static_assert(sizeof(T) > 0, "T must be complete where it is deleted");
    delete value_;
    value_ = value;
  }

  T* value_ = nullptr;
};

}  // namespace shoal::schema
