#pragma once
// Route is the common form of an HTTPRoute and of the paths of one host of an Ingress. Pure.

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::routing {

using Field = std::pair<std::string, std::string>;  // names of headers are in lower case

// The protocol and port of a listener.
struct ListenerPort {
  bool secure = false;
  int64_t number = secure ? 443 : 80;

  // A standard port stands for --listen-http or --listen-https. Only these serve Ingresses.
  bool is_standard() const { return *this == ListenerPort{secure}; }
  auto operator<=>(const ListenerPort&) const = default;
};

// The parts of a request that routing uses.
struct Request {
  ListenerPort port;
  std::string host;         // in lower case, without a port
  std::string_view target;  // path and query, as sent
  std::string_view method;
  std::span<const Field> headers, query;
};

// Whether a regular expression matches the whole text. Thread safe.
using Pattern = std::function<bool(std::string_view)>;

struct FieldMatch {
  std::string name;
  std::optional<std::string> value;  // nothing: any
  Pattern pattern;                   // null: any
};

struct Match {
  enum class Type : uint8_t { fallback, prefix, pattern, exact } type = Type::prefix;
  std::string path;    // decoded; a prefix has no final slash
  std::string method;  // empty: any
  std::vector<FieldMatch> headers, query;
  Pattern pattern;  // for Type::pattern, instead of `path`

  bool accepts(const Request& request, std::string_view decoded_path) const;
  bool precedes(const Match& other) const;
};

struct HeaderChanges {
  std::vector<std::string> remove;  // comes first
  std::vector<Field> add;
};

struct Backend {
  std::string service;  // namespace/name; empty if the reference is not valid
  std::string port_name;
  int64_t port = 0;  // 0: the name counts
  uint32_t weight = 1;
  int status_if_missing = 500;  // if the Service or its port does not exist
  HeaderChanges request, response;
};

// A redirect or a rewrite. Empty members leave their part of the URL as it is.
struct UrlChange {
  int redirect_status = 0;  // 0: the request is forwarded
  std::string scheme, host;
  int64_t port = 0;
  std::optional<std::string> path;
  bool only_prefix = false;  // `path` replaces the prefix that has matched
};

struct Rule {
  std::vector<Match> matches;  // one of them must accept the request
  std::vector<Backend> backends;
  HeaderChanges request, response;
  UrlChange url;
  Duration timeout{};  // zero: none

  // Chooses by weight. Returns null if no backend has any.
  const Backend* backend_for(uint64_t random) const;
};

using Route = std::vector<Rule>;

// Decodes %XX, keeps invalid escapes, and merges slashes.
std::string decoded_path(std::string_view target);
// `match` must accept the target. The query and the encoding of the remaining path are kept.
std::string changed_target(const UrlChange& change, const Match& match, std::string_view target);
// `own_port` is the one that the client has used, or 0 for the default of its scheme.
std::string redirect_location(const UrlChange& change, const Match& match, const Request& request,
                              int64_t own_port);

}  // namespace shoal::routing
