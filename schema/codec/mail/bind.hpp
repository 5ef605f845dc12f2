#pragma once
// Creates the tables of type.hpp at compile time. Only generated code includes this file. The
// classes in mail::as stand for the types of a schema, and type_of<As, T>() binds one of them to
// the C++ type T. If the two do not fit, the code does not compile.

#include <cstddef>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

#include "schema/codec/mail/mail.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::mail {

template <class T>
const T& cast(const void* value) {
  return *static_cast<const T*>(value);
}
template <class T>
T& cast(void* value) {
  return *static_cast<T*>(value);
}

template <class As, class T>
constexpr const Type* type_of();

namespace detail {

template <class As>
concept InDataSection = As::number;
template <class As>
concept HasTable = As::has_table;

// A member that may be absent. make() creates its value.
template <class T>
struct Nullable : std::false_type {};
template <class T>
struct Nullable<std::optional<T>> : std::true_type {
  using Element = T;
  static T* make(std::optional<T>& holder) { return &holder.emplace(); }
};
template <class T>
struct Nullable<std::shared_ptr<T>> : std::true_type {
  using Element = std::remove_const_t<T>;
  static Element* make(std::shared_ptr<T>& holder) {
    auto made = std::make_shared<Element>();
    holder = made;
    return made.get();
  }
};

template <class As, class T>
inline constexpr Type nullable_type{
    .form = Form::nullable,
    .size = sizeof(T),
    .element = type_of<As, typename Nullable<T>::Element>(),
    .elements = {[](const void* value) -> size_t { return cast<T>(value) ? 1 : 0; },
                 [](const void* value, Visit<const void> visit) {
                   if (const T& holder = cast<T>(value)) visit(&*holder);
                 },
                 [](void* value, size_t count, Visit<void> fill) {
                   cast<T>(value).reset();
                   if (count != 0) fill(Nullable<T>::make(cast<T>(value)));
                   return Status();
                 }}};

// The elements of a map are pairs with a constant key, which cannot be filled.
template <class T>
struct Mutable : std::type_identity<T> {};
template <class K, class V>
struct Mutable<std::pair<const K, V>> : std::type_identity<std::pair<K, V>> {};

template <class T>
struct Container {
  using Element = typename Mutable<typename T::value_type>::type;
  static size_t count(const void* value) { return cast<T>(value).size(); }
  static void read(const void* value, Visit<const void> visit) {
    for (const auto& stored : cast<T>(value)) {
      const Element& element = stored;
      visit(&element);
    }
  }
  static Status write(void* value, size_t count, Visit<void> fill) {
    T& all = cast<T>(value);
    all.clear();
    if constexpr (requires { all.resize(count); }) {
      all.resize(count);
      for (Element& element : all) fill(&element);
    } else {
      for (size_t i = 0; i < count; ++i) {
        Element element{};
        fill(&element);
        all.insert(all.end(), std::move(element));
      }
    }
    return {};
  }
};

template <class... Alternatives>
std::variant<Alternatives...> variant_base(const std::variant<Alternatives...>&);
template <class T>
using VariantOf = decltype(variant_base(std::declval<T>()));

template <class T, class Indexes = std::make_index_sequence<std::variant_size_v<VariantOf<T>>>>
struct Choice;
template <class T, size_t... I>
struct Choice<T, std::index_sequence<I...>> {
  static size_t count(const void* value) { return cast<T>(value).index(); }
  static void read(const void* value, Visit<const void> visit) {
    const VariantOf<T>* variant = &cast<T>(value);
    ((variant->index() == I ? visit(std::get_if<I>(variant)) : void()), ...);
  }
  static Status write(void* value, size_t index, Visit<void> fill) {
    ((index == I ? fill(&cast<T>(value).template emplace<I>()) : void()), ...);
    return {};
  }
};

}  // namespace detail

template <class As, class T>
constexpr const Type* type_of() {
  constexpr bool fits = As::template takes<T>;
  if constexpr (detail::Nullable<T>::value && !fits) {
    static_assert(!detail::InDataSection<As>, "an optional number needs a Mail.Boxed… struct");
    return &detail::nullable_type<As, T>;
  } else {
    static_assert(fits, "the C++ type does not fit the type in the schema");
    if constexpr (detail::HasTable<As>)
      return &Described<T>::type;
    else
      return &As::template type<T>;
  }
}

// For the generated definitions of Described<T>::type.

template <class T, size_t I>
using Alternative = std::variant_alternative_t<I, detail::VariantOf<T>>;

template <class T>
constexpr Type structure(Layout layout, std::span<const Field> fields,
                         Status (*check)(const void*) = nullptr) {
  return {.form = Form::structure,
          .size = sizeof(T),
          .layout = layout,
          .fields = fields,
          .check = check};
}

template <class T, Status (*check)(const T&)>
Status checked(const void* value) {
  return check(cast<T>(value));
}

template <class T, size_t count>
constexpr Type choice(Layout layout, const Field (&fields)[count]) {
  static_assert(std::variant_size_v<detail::VariantOf<T>> == count,
                "the variant and the union in the schema must have the same members");
  using Access = detail::Choice<T>;
  return {.form = Form::choice,
          .size = sizeof(T),
          .layout = layout,
          .fields = fields,
          .elements = {Access::count, Access::read, Access::write}};
}

template <class T, class Plain, Plain (*to)(const T&), Status (*from)(Plain, T&)>
constexpr Type converted() {
  constexpr auto read = [](const void* value, Visit<const void> visit) {
    const Plain plain = to(cast<T>(value));
    visit(&plain);
  };
  constexpr auto write = [](void* value, size_t, Visit<void> fill) -> Status {
    Plain plain{};
    fill(&plain);
    return from(std::move(plain), cast<T>(value));
  };
  return {.form = Form::converted,
          .size = sizeof(T),
          .element = &Described<Plain>::type,
          .elements = {nullptr, read, write}};
}

template <class T>
constexpr Type enumeration(std::span<const std::string_view> names) {
  return {.form = Form::enumeration, .size = sizeof(T), .bits = 16, .enumerants = names};
}

namespace as {

struct Void {
  template <class T>
  static constexpr bool takes = std::is_empty_v<T>;
  static constexpr Type none{.form = Form::none};  // g++ 16 crashes if this is in the template
  template <class T>
  static constexpr Type type = none;
};

// T is a number of the same size, or a type that only wraps one, such as LogIndex and Duration.
template <class N>
struct Number {
  static constexpr bool number = true, boolean = std::is_same_v<N, bool>;
  static constexpr Form form = boolean                       ? Form::boolean
                               : std::is_floating_point_v<N> ? Form::real
                               : std::is_signed_v<N>         ? Form::signed_number
                                                             : Form::unsigned_number;
  template <class T>
  static constexpr bool takes =
      sizeof(T) == sizeof(N) && std::is_trivially_copyable_v<T> && !std::is_pointer_v<T> &&
      !detail::Nullable<T>::value && std::is_same_v<T, bool> == boolean &&
      std::is_floating_point_v<T> == std::is_floating_point_v<N>;
  template <class T>
  static constexpr Type type{.form = form, .size = sizeof(T), .bits = boolean ? 1 : sizeof(N) * 8};
};

struct Text {
  template <class T>
  static constexpr bool takes = std::is_same_v<T, std::string>;
  template <class T>
  static constexpr Type type{.form = Form::text, .size = sizeof(T)};
};

struct Blob {  // Data
  template <class T>
  static constexpr bool takes = std::is_same_v<T, std::string> || std::is_same_v<T, Bytes>;
  template <class T>
  static constexpr Type type{.form = std::is_same_v<T, Bytes> ? Form::bytes : Form::data,
                             .size = sizeof(T)};
};

// T is a vector, a deque, a set or a map.
template <class As>
struct List {
  template <class T>
  static constexpr bool takes = requires(T all) { all.clear(); };
  template <class T, class Access = detail::Container<T>>
  static constexpr Type type{.form = Form::list,
                             .size = sizeof(T),
                             .element = type_of<As, typename Access::Element>(),
                             .elements = {Access::count, Access::read, Access::write}};
};

// A struct or an enum that has a table of its own.
template <class Cpp>
struct Named {
  static constexpr bool number = std::is_enum_v<Cpp>, has_table = true;
  template <class T>
  static constexpr bool takes = std::is_same_v<T, Cpp>;
};

// A struct whose only field is the value itself.
template <class As>
struct Boxed {
  template <class T>
  static constexpr bool takes = As::template takes<T>;
  template <class T>
  static constexpr Field fields[] = {{"", type_of<As, T>()}};
  template <class T>
  static constexpr Type type = structure<T>({1, 0}, fields<T>);
};

// A struct without fields.
struct Empty {
  template <class T>
  static constexpr bool takes = std::is_empty_v<T>;
  template <class T>
  static constexpr Type type = structure<T>({}, {});
};

template <class AsKey, class AsValue>
struct Entry {
  template <class T>
  static constexpr bool takes = requires(T pair) { pair.second; };
  template <class T>
  static constexpr Field fields[] = {
      {"key", type_of<AsKey, typename T::first_type>(), offsetof(T, first), 0},
      {"value", type_of<AsValue, typename T::second_type>(), offsetof(T, second), 1}};
  template <class T>
  static constexpr Type type = structure<T>({0, 2}, fields<T>);
};

template <class Cpp>
struct Handle {
  template <class T>
  static constexpr bool takes = std::is_same_v<T, Cpp>;
  static constexpr HandleAccess access{[](const void* value) { return std::any(cast<Cpp>(value)); },
                                       [](const std::any& held, void* value) {
                                         const Cpp* found = std::any_cast<Cpp>(&held);
                                         if (found) cast<Cpp>(value) = *found;
                                         return found != nullptr;
                                       }};
  template <class T>
  static constexpr Type type{
      .form = Form::handle, .size = sizeof(T), .layout = {1, 0}, .handle = &access};
};

// The namespace of Cpp declares to_message(), from_message() and describe().
template <class Cpp, uint16_t data_words, uint16_t pointers>
struct Coded {
  template <class T>
  static constexpr bool takes = std::is_same_v<T, Cpp>;
  static constexpr OwnCodec codec{
      [](const void* value) { return to_message(cast<Cpp>(value)); },
      [](const Bytes& message, void* value) { return from_message(message, cast<Cpp>(value)); },
      [](const void* value) { return describe(cast<Cpp>(value)); }};
  template <class T>
  static constexpr Type type{
      .form = Form::embedded, .size = sizeof(T), .layout = {data_words, pointers}, .codec = &codec};
};

}  // namespace as
}  // namespace shoal::mail
