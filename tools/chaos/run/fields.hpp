#pragma once
// Visits the fields of the records of a Run. Boost.PFR finds them in the structs, so all encodings
// of a Run follow from its declaration. Pure.
//
// The name of a field in run.json is its name in C++, in camelCase. Renaming a field therefore
// changes the format, which run_file_test.cpp detects.

#include <boost/pfr/core.hpp>
#include <concepts>
#include <string_view>
#include <type_traits>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {
namespace field_names {

// Provides the addresses of a record's fields at compile time. The record is never constructed.
template <class Record>
union Specimen {
  char unused = 0;
  Record record;
  constexpr ~Specimen() {}
};
template <class Record>
inline constexpr Specimen<Record> specimen{};

// Returns the C++ name of the field at `address`. The compiler prints it at the end of this
// function's signature: GCC as "Run::end_reason)]", and Clang as "record.end_reason]".
// Boost.PFR does this itself from version 1.84 on, but Debian 12 has 1.81.
template <auto address>
consteval auto name_at() {
  std::string_view signature = __PRETTY_FUNCTION__;
  signature = signature.substr(0, signature.find_last_not_of(")]") + 1);
  return signature.substr(signature.find_last_of(".:") + 1);
}

struct CamelCase {
  char text[32] = {};
  size_t size = 0;

  consteval explicit CamelCase(std::string_view snake_case) {
    char previous = 0;
    for (const char letter : snake_case) {
      if (letter != '_') text[size++] = previous == '_' ? letter - 'a' + 'A' : letter;
      previous = letter;
    }
  }
};

template <class Record, size_t index>
inline constexpr CamelCase camel_case{name_at<&boost::pfr::get<index>(specimen<Record>.record)>()};

}  // namespace field_names

// A Revision is a struct too, but it is encoded as a number.
template <class T>
concept HasFields = std::is_aggregate_v<T> && !std::same_as<T, Revision>;

// Calls visit(name, field) for each recorded field, in the order of the declaration.
template <class MaybeConstRecord>
void for_each_field(MaybeConstRecord& record, auto&& visit) {
  using Record = std::remove_const_t<MaybeConstRecord>;
  boost::pfr::for_each_field(record, [&](auto& field, auto index) {
    constexpr auto& camel_case = field_names::camel_case<Record, decltype(index)::value>;
    constexpr std::string_view name(camel_case.text, camel_case.size);

    // All requests have the namespace of the History, so they do not repeat it.
    if constexpr (std::same_as<Record, ApiRequest> && name == "namespace") return;
    // In run.json, "version" is the version of the format.
    constexpr bool is_shoal_version = std::same_as<Record, Run> && name == "version";
    visit(is_shoal_version ? "shoalVersion" : name, field);
  });
}

}  // namespace shoal::chaos
