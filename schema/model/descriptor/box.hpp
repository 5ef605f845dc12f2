#pragma once
// Box: owns a value whose type is known only at run time, together with its Struct. The API server,
// patches and controllers use it for code that works for all kinds. Moving a Box is cheap; copies
// need an explicit clone().

#include <utility>

#include "schema/base/check.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema {

class Box {
 public:
  Box() = default;
  explicit Box(const Struct& type) : type_(&type), value_(type.create()) {}
  // Creates a Box from a typed value: Box::of(core::Pod{…}). T must be a generated struct.
  template <class T>
  static Box of(T value) {
    Box box(T::descriptor());
    *static_cast<T*>(box.value_) = std::move(value);
    return box;
  }
  Box(Box&& other) noexcept
      : type_(std::exchange(other.type_, nullptr)), value_(std::exchange(other.value_, nullptr)) {}
  Box& operator=(Box&& other) noexcept {
    std::swap(type_, other.type_);
    std::swap(value_, other.value_);
    return *this;
  }
  ~Box() {
    if (value_) type_->destroy(value_);
  }
  Box clone() const {
    Box copy;
    if (value_) {
      copy.type_ = type_;
      copy.value_ = type_->clone(value_);
    }
    return copy;
  }

  explicit operator bool() const { return value_ != nullptr; }
  const Struct& type() const { return *type_; }
  const void* get() const { return value_; }
  void* get() { return value_; }

  template <class T>
  bool is() const {
    return type_ == &T::descriptor();
  }
  template <class T>
  const T& as() const {
    SHOAL_CHECK(is<T>(), "a Box holds another type");
    return *static_cast<const T*>(value_);
  }
  template <class T>
  T& as() {
    SHOAL_CHECK(is<T>(), "a Box holds another type");
    return *static_cast<T*>(value_);
  }

 private:
  const Struct* type_ = nullptr;
  void* value_ = nullptr;
};

}  // namespace shoal::schema
