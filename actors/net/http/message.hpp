#pragma once
// Headers, Query, Request and Response: the HTTP types that the rest of the API server uses. Plain
// values, independent of the HTTP version.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/net/tls/identity.hpp"
#include "schema/base/bytes.hpp"

namespace shoal::http {

// Header fields in their order. Names are stored in lower case; find() and set() expect lower case.
class Headers {
 public:
  using Field = std::pair<std::string, std::string>;
  Headers() = default;
  Headers(std::initializer_list<Field> fields) : fields_(fields) {}
  void add(std::string name, std::string value);
  void set(std::string_view name, std::string value);
  void remove(std::string_view name);
  // Returns the first value, or an empty string.
  std::string_view find(std::string_view name) const;
  bool has(std::string_view name) const;
  // Returns all values of a repeated field, such as Impersonate-Group, in order.
  std::vector<std::string_view> find_all(std::string_view name) const;
  // Returns the items of a field whose values are comma-separated lists, without spaces around.
  std::vector<std::string> items(std::string_view name) const;
  const std::vector<Field>& fields() const { return fields_; }

 private:
  std::vector<Field> fields_;
};

// Decoded query parameters in their order. Names may repeat.
class Query {
 public:
  using Parameter = std::pair<std::string, std::string>;
  void add(std::string name, std::string value);
  std::string_view find(std::string_view name) const;  // the first value, or an empty string
  bool has(std::string_view name) const;
  std::vector<std::string_view> find_all(std::string_view name) const;
  const std::vector<Parameter>& parameters() const { return parameters_; }

 private:
  std::vector<Parameter> parameters_;
};

enum class Version : uint8_t { http1_0, http1_1, http2 };

struct Request {
  std::string method;     // as sent: GET, POST, …
  std::string target;     // path and query as sent
  std::string path;       // percent-decoded, begins with '/'
  std::string raw_query;  // without '?'
  Query query;
  std::string authority;  // Host or :authority
  Headers headers;
  Bytes body;                         // complete, as it was sent
  std::optional<tls::Identity> peer;  // of a client certificate that the client CA signed
  std::string peer_error;             // why the client's certificate was not accepted
  std::string remote_address;         // without the port
  uint16_t remote_port = 0;
  Version version = Version::http1_1;
};

// Returns the protocol that the client wants to switch to, in lower case, or an empty string.
std::string wanted_upgrade(const Request& request);

struct Response {
  int status = 200;
  Headers headers;
  Bytes body;
  // The body continues with these pieces. They can share memory with other responses, because they
  // are sent without being copied into one buffer.
  std::vector<Bytes> rest;

  size_t body_size() const;
  // Returns `body` and `rest` in one buffer.
  Bytes whole_body() const;
};

// Returns the registered reason phrase, or an empty string.
std::string_view reason_phrase(int status);

}  // namespace shoal::http
