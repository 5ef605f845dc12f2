#pragma once
// The types that Kubernetes adds to CEL. Pure.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "schema/cel/authorizer.hpp"
#include "schema/cel/value.hpp"
#include "schema/model/api/quantity.hpp"

namespace shoal::cel {

struct Ip {
  std::array<uint8_t, 16> bytes{};  // an IPv4 address uses the first four
  bool v4 = false;
  bool operator==(const Ip&) const = default;
};

struct Cidr {
  Ip address;
  int prefix_bits = 0;
  bool operator==(const Cidr&) const = default;
};

struct Url {
  std::string text;
  std::string scheme, host, path;  // the path with its escapes
  std::vector<std::pair<std::string, std::string>> query;
  bool operator==(const Url& other) const { return text == other.text; }
};

struct Semver {
  uint64_t major = 0, minor = 0, patch = 0;
  std::vector<std::string> prerelease;
  std::string text;
  bool operator==(const Semver& other) const;
};

// A named format of text, such as dns1123Label.
struct Format {
  std::string name;
  bool operator==(const Format&) const = default;
};

struct Opaque {
  std::variant<api::Quantity, Ip, Cidr, Url, Semver, Format, Access, AccessAnswer> state;
};

template <class T>
Value opaque(T value) {
  return std::make_shared<const Opaque>(Opaque{std::move(value)});
}

// Returns the content if the value has this type, or nullptr.
template <class T>
const T* as(const Value& value) {
  return value.is(Value::Kind::opaque) ? std::get_if<T>(&value.opaque().state) : nullptr;
}

std::string to_text(const Ip& ip);
std::string to_text(const Cidr& cidr);
// Negative if a < b, 0 if they are equal, positive if a > b.
int compare_versions(const Semver& a, const Semver& b);

// The maps device.attributes and device.capacity of device selectors: looking up a missing key
// returns an empty map instead of an error.
struct DomainMapType final : JsonType {
  Kind cel_kind() const override { return Kind::map; }
  const JsonType* cel_member(std::string_view) const override { return nullptr; }
  const JsonType* cel_element() const override { return nullptr; }
};
inline constexpr DomainMapType domain_map_type{};

inline Value domain_map(Entries entries) {
  return Map{std::make_shared<const Entries>(std::move(entries)), nullptr, &domain_map_type};
}

// Parses an absolute URL or path, like ParseRequestURI of Go's net/url. Returns why the text is not
// a URL, in Go's words, or "". Fills `url` if that is not null.
std::string parse_url(std::string_view text, Url* url = nullptr);

// The host without port and brackets, and the port without colon.
std::string_view hostname_of(const Url& url);
std::string_view port_of(const Url& url);

}  // namespace shoal::cel
