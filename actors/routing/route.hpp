#pragma once
// Route is the common form of an HTTPRoute, a GRPCRoute and the paths of one host of an Ingress.
// Pure.

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/routing/access.hpp"
#include "actors/routing/pattern.hpp"
#include "schema/base/time.hpp"

namespace shoal::routing {

using Field = std::pair<std::string, std::string>;  // names of headers are in lower case

// The protocol, the port and the address of a listener.
struct ListenerPort {
  bool secure = false;
  int64_t number = secure ? 443 : 80;
  std::string service = {};  // see Gateway::service; empty: the addresses of the nodes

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

struct FieldMatch {
  std::string name;
  std::optional<std::string> value;  // nothing: any
  Pattern pattern;                   // empty: any
};

struct Match {
  enum class Type : uint8_t { fallback, prefix, pattern, exact } type = Type::prefix;
  std::string path;    // decoded; a prefix has no final slash
  std::string method;  // empty: any
  std::vector<FieldMatch> headers, query;
  Pattern pattern;  // if set, it decides, and `type` and `path` only rank the match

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
  int64_t port = 0;  // 0: `port_name` is used
  uint32_t weight = 1;
  int status_if_missing = 500;  // if the Service or its port does not exist
  HeaderChanges request, response;
  // A Service port with the appProtocol kubernetes.io/h2c also gets HTTP/2.
  bool http2 = false;
  bool tls = false;  // the certificate of the backend is not verified
};

// A redirect or a rewrite. Empty members leave their part of the URL as it is.
struct UrlChange {
  int redirect_status = 0;  // 0: the request is forwarded
  std::string scheme, host;
  int64_t port = 0;
  std::optional<std::string> path;
  bool only_prefix = false;  // `path` replaces the prefix that has matched
  // `path` may contain $1 to $9, which stand for the groups of the match's pattern.
  bool with_groups = false;
  std::string location;  // if set, the whole URL of a redirect; printable, without spaces
};

struct Rule {
  std::vector<Match> matches;  // one of them must accept the request
  std::vector<Backend> backends;
  HeaderChanges request, response;
  UrlChange url;
  Duration timeout{};  // zero: none
  int status_without_backend = 500;
  std::shared_ptr<const Access> access;  // null: the rule is public
  // From annotations of an Ingress. Nothing: Table::redirects_to_https() decides for the host.
  std::optional<bool> redirects_to_https;
  std::string namespace_, object;  // of the Ingress or route; `object` is namespace/name
  std::string_view kind;           // of that object
  std::string uid;
};

using Route = std::vector<Rule>;

// Decodes %XX, keeps invalid escapes, and merges slashes.
std::string decoded_path(std::string_view target);

}  // namespace shoal::routing
