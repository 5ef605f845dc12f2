#pragma once
// Result<T>: a value, or the Status that explains why there is none. shoal reports expected errors
// this way and does not throw exceptions. If a library throws, the file that calls it catches the
// exception.

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include "schema/base/check.hpp"
#include "schema/base/status.hpp"

namespace shoal {

// Throws std::logic_error: the caller read the value of a Result that has this error.
[[noreturn]] void throw_missing_value(const Status& status);

// It uses a union because std::variant takes many times longer to compile, for each T.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)) {}
  Result(Status status) : status_(std::move(status)) {
    SHOAL_CHECK(!ok(), "a Result without a value needs an error");
  }
  Result(Code code, std::string message) : Result(Status(code, std::move(message))) {}

  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
      : status_(other.status_) {
    if (ok()) new (&value_) T(other.value_);
  }
  Result(Result&& other) noexcept : status_(std::move(other.status_)) {
    if (ok()) new (&value_) T(std::move(other.value_));
  }
  Result& operator=(Result other) noexcept {
    if (ok()) value_.~T();
    status_ = std::move(other.status_);
    if (ok()) new (&value_) T(std::move(other.value_));
    return *this;
  }
  ~Result() {
    if (ok()) value_.~T();
  }

  bool ok() const { return status_.ok(); }
  explicit operator bool() const { return ok(); }

  // These throw if there is no value, which ends the calling actor.
  T& value() & {
    if (!ok()) throw_missing_value(status_);
    return value_;
  }
  const T& value() const& {
    if (!ok()) throw_missing_value(status_);
    return value_;
  }
  T&& value() && { return std::move(value()); }
  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(value()); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  Status status() const { return status_; }

 private:
  Status status_;
  union {
    T value_;  // exists while status_ is ok
  };
};

}  // namespace shoal

// Returns the error of a Status or Result expression from the calling function, if there is one.
#define SHOAL_TRY(expression)                                 \
  do {                                                        \
    if (auto&& shoal_tried = (expression); !shoal_tried.ok()) \
      return ::shoal::detail::status_of(shoal_tried);         \
  } while (false)

// Assigns the value of a Result expression to `variable`, which may be a declaration. If there is
// no value, returns the error from the calling function.
#define SHOAL_ASSIGN(variable, expression) \
  SHOAL_ASSIGN_(variable, expression, SHOAL_JOIN(shoal_result_, __LINE__))
#define SHOAL_ASSIGN_(variable, expression, temporary) \
  auto temporary = (expression);                       \
  if (!temporary.ok()) return temporary.status();      \
  variable = std::move(temporary).value()
#define SHOAL_JOIN(a, b) SHOAL_JOIN_(a, b)
#define SHOAL_JOIN_(a, b) a##b

namespace shoal::detail {
inline Status status_of(const Status& status) {
  return status;
}
template <class T>
Status status_of(const Result<T>& result) {
  return result.status();
}
}  // namespace shoal::detail
