#include "actors/routing/annotations.hpp"

#include <algorithm>
#include <charconv>

#include "schema/base/contains.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/addresses.hpp"

namespace shoal::routing {
namespace {

using Names = std::initializer_list<std::string_view>;

constexpr size_t ranges_max = 1024, text_bytes_max = 1024;
constexpr int64_t number_max = 1'000'000, groups_max = 6;

// The second is the prefix of early versions.
const Names nginx_prefixes{"nginx.ingress.kubernetes.io", "ingress.kubernetes.io"};
// An annotation of these controllers closes the routes if its name has one of the words.
const Names other_prefixes{"nginx.org",
                           "nginx.com",
                           "haproxy.org",
                           "haproxy.com",
                           "haproxy-ingress.github.io",
                           "traefik.ingress.kubernetes.io",
                           "alb.ingress.kubernetes.io",
                           "konghq.com"};
const Names restricting_words{"auth",       "allow",     "deny",  "whitelist", "blacklist",
                              "cidr",       "jwt",       "limit", "snippet",   "plugins",
                              "middleware", "client-ca", "polic", "waf"};
// The annotations of Contour, F5 BIG-IP, Azure and GCE.
const Names ignored_families{"projectcontour.io/",           "virtual-server.f5.com/",
                             "appgw.ingress.kubernetes.io/", "networking.gke.io/",
                             "ingress.gcp.kubernetes.io/",   "kubernetes.io/ingress."};

// Ignoring these lets no client reach anything that it could not reach with ingress-nginx.
const Names harmless{"affinity",
                     "affinity-canary-behavior",
                     "affinity-mode",
                     "client-body-buffer-size",
                     "connection-proxy-header",
                     "custom-http-errors",
                     "default-backend",
                     "disable-proxy-intercept-errors",
                     "enable-access-log",
                     "enable-cors",
                     "enable-opentelemetry",
                     "enable-opentracing",
                     "enable-rewrite-log",
                     "from-to-www-redirect",
                     "http2-push-preload",
                     "limit-allowlist",
                     "limit-whitelist",
                     "load-balance",
                     "opentelemetry-operation-name",
                     "opentelemetry-trust-incoming-span",
                     "preserve-trailing-slash",
                     "proxy-body-size",
                     "proxy-buffer-size",
                     "proxy-buffering",
                     "proxy-buffers-number",
                     "proxy-busy-buffers-size",
                     "proxy-connect-timeout",
                     "proxy-cookie-domain",
                     "proxy-cookie-path",
                     "proxy-http-version",
                     "proxy-max-temp-file-size",
                     "proxy-next-upstream",
                     "proxy-next-upstream-timeout",
                     "proxy-next-upstream-tries",
                     "proxy-read-timeout",
                     "proxy-redirect-from",
                     "proxy-redirect-to",
                     "proxy-request-buffering",
                     "proxy-send-timeout",
                     "server-alias",
                     "service-upstream",
                     "ssl-prefer-server-ciphers",
                     "use-port-in-redirects"};
const Names harmless_families{"canary-", "cors-", "mirror-", "session-cookie-", "upstream-hash-by"};
// The value "false" turns these off.
const Names switches{"enable-global-auth", "enable-modsecurity", "enable-owasp-core-rules",
                     "ssl-passthrough"};
const Names families_for_hosts{"auth-tls-", "server-snippet", "ssl-ciphers", "ssl-passthrough"};

bool begins_with_any(std::string_view name, Names starts) {
  return std::ranges::any_of(starts, [&](auto start) { return name.starts_with(start); });
}

std::string_view prefix_of(std::string_view key) {
  return key.substr(0, key.find('/') == key.npos ? 0 : key.find('/'));
}

Status expected(const std::string& what) {
  return {Code::invalid, "must be " + what};
}

Result<int64_t> number_of(std::string_view text, int64_t min = 0, int64_t max = number_max) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size() && number >= min && number <= max)
    return number;
  return expected("a number from " + std::to_string(min) + " to " + std::to_string(max));
}

// The spellings are those of Go, which ingress-nginx accepts.
Result<bool> boolean_of(std::string_view text) {
  if (is_among(text, {"true", "True", "TRUE", "t", "T", "1"})) return true;
  if (is_among(text, {"false", "False", "FALSE", "f", "F", "0"})) return false;
  return expected("true or false");
}

template <class T, class Target>
Status store(const Result<T>& value, Target& target) {
  if (value.ok()) target = *value;
  return value.status();
}

// Chooses between two words. `target` becomes true for the second.
Status choose(std::string_view value, const char* first, const char* second, bool& target) {
  target = value == second;
  return target || value == first ? Status() : expected(std::string(first) + " or " + second);
}

bool is_plain(std::string_view text, std::string_view forbidden) {
  return text.size() <= text_bytes_max && text.find_first_of(forbidden) == text.npos &&
         std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

Status read_ranges(std::string_view value, std::vector<std::string>& target) {
  std::vector<std::string> ranges;
  for (const auto part : split_at(value, ',')) {
    const auto range = trim(part), address = range.substr(0, range.find('/'));
    const bool ipv6 = address.find(':') != address.npos;
    const bool valid = is_plain(range, "") && address_bytes(std::string(address)) &&
                       !(ipv6 && address.find('.') != address.npos) &&
                       (address == range ||
                        (!range.substr(address.size()).starts_with("/-") &&
                         number_of(range.substr(address.size() + 1), 0, ipv6 ? 128 : 32).ok()));
    if (!valid || ranges.size() == ranges_max)
      return expected("a list of at most 1024 addresses or ranges, such as 10.0.0.0/8,192.0.2.1");
    ranges.emplace_back(range);
  }
  if (!target.empty() && target != ranges) return expected("equal to its other spelling");
  target = std::move(ranges);
  return {};
}

// Only $1 to $9 are allowed, and no other variables of nginx.
bool is_rewrite_target(std::string_view text) {
  for (size_t at = text.find('$'); at != text.npos; at = text.find('$', at + 1))
    if (at + 1 == text.size() || text[at + 1] < '1' || text[at + 1] > '9') return false;
  if (std::ranges::count(text, '$') > groups_max) return false;
  return (text.starts_with('/') || text.starts_with('$')) && is_plain(text, " ?#\"'\\");
}

class AnnotationReader {
 public:
  explicit AnnotationReader(const meta::ObjectMeta& ingress) : ingress_(ingress) {}

  Annotations read() {
    for (const auto& [key, value] : ingress_.annotations) {
      const auto prefix = to_lower(prefix_of(key));
      if (is_among(prefix, nginx_prefixes))
        read_one(key, std::string_view(key).substr(prefix.size() + 1), trim(value));
      else if (is_among(prefix, other_prefixes))
        read_foreign(key, to_lower(std::string_view(key).substr(prefix.size() + 1)));
      else if (begins_with_any(key, ignored_families) && key != class_annotation)
        out_.ignored.push_back(key);
    }
    finish_access();
    if (force_https_) out_.rule.redirects_to_https = true;
    if (auto& url = out_.rule.url; !temporary_location_.empty())
      url = {.redirect_status = int(temporary_status_), .location = temporary_location_};
    else if (!permanent_location_.empty())
      url = {.redirect_status = int(permanent_status_), .location = permanent_location_};
    return std::move(out_);
  }

 private:
  using Outcome = std::optional<Status>;  // nothing: the name belongs to another topic

  void close(const std::string& key, const std::string& why) {
    out_.closed_because.push_back({key, why});
  }

  void read_one(const std::string& key, std::string_view name, std::string_view value) {
    Outcome outcome = read_access(name, value);
    if (!outcome) outcome = read_redirect(name, value);
    if (!outcome) outcome = read_forwarding(name, value);
    if (name == "canary") out_.canary_key = key;
    if (outcome) {
      if (!outcome->ok()) close(key, outcome->message());
    } else if (is_among(name, harmless) || begins_with_any(name, harmless_families)) {
      out_.ignored.push_back(key);
    } else if (const auto on = boolean_of(value); !is_among(name, switches) || !on.ok() || *on) {
      close(key, "may restrict access and is not supported");
      out_.closes_hosts |= begins_with_any(name, families_for_hosts);
    }
  }

  void read_foreign(const std::string& key, const std::string& name) {
    if (std::ranges::any_of(restricting_words,
                            [&](auto word) { return name.find(word) != name.npos; }))
      close(key, "may restrict access and is not supported");
    else
      out_.ignored.push_back(key);
  }

  Outcome read_access(std::string_view name, std::string_view value) {
    if (name == "allowlist-source-range" || name == "whitelist-source-range")
      return read_ranges(value, access_.allowed);
    if (name == "denylist-source-range") return read_ranges(value, access_.denied);
    if (name == "satisfy") return choose(value, "all", "any", access_.address_or_password);
    if (name == "limit-rps") return store(number_of(value), access_.requests_per_second);
    if (name == "limit-rpm") return store(number_of(value), access_.requests_per_minute);
    if (name == "limit-connections") return store(number_of(value), access_.concurrent_requests);
    if (name == "limit-burst-multiplier") return store(number_of(value, 1, 1000), access_.burst);
    if (!is_among(name, {"auth-type", "auth-secret", "auth-secret-type", "auth-realm"}))
      return std::nullopt;
    if (!access_.basic_auth) access_.basic_auth.emplace().secret_namespace = ingress_.namespace_;
    return read_basic_auth(name, value, *access_.basic_auth);
  }

  Status read_basic_auth(std::string_view name, std::string_view value, BasicAuth& auth) const {
    if (name == "auth-type") return value == "basic" ? Status() : expected("basic");
    if (name == "auth-secret-type")
      return choose(value, "auth-file", "auth-map", auth.key_for_each_user);
    if (name == "auth-realm") {
      auth.realm = value;
      return is_plain(value, "\"'\\") ? Status() : expected("ASCII text without quotes");
    }
    if (prefix_of(value) == ingress_.namespace_) value.remove_prefix(value.find('/') + 1);
    auth.secret = value;
    return is_plain(value, "/ ") ? Status() : expected("a Secret in the namespace of the Ingress");
  }

  Outcome read_redirect(std::string_view name, std::string_view value) {
    if (name == "force-ssl-redirect") return store(boolean_of(value), force_https_);
    if (name == "ssl-redirect") {
      const auto on = boolean_of(value);
      if (on.ok() && !*on) out_.rule.redirects_to_https = false;
      return on.status();
    }
    if (name == "permanent-redirect-code")
      return store(number_of(value, 300, 308), permanent_status_);
    if (name == "temporal-redirect-code")
      return store(number_of(value, 300, 308), temporary_status_);
    if (name == "app-root") {
      out_.app_root = value;
      return value.starts_with('/') && is_plain(value, " $\"'\\") ? Status() : expected("a path");
    }
    if (name != "permanent-redirect" && name != "temporal-redirect") return std::nullopt;
    (name == "permanent-redirect" ? permanent_location_ : temporary_location_) = value;
    const bool valid =
        begins_with_any(value, {"http://", "https://"}) && is_plain(value, " $\"'\\");
    return valid ? Status() : expected("a URL without variables");
  }

  Outcome read_forwarding(std::string_view name, std::string_view value) {
    if (name == "canary") return store(boolean_of(value), out_.canary);
    if (name == "use-regex") return store(boolean_of(value), out_.regular_expressions);
    if (name == "rewrite-target") {
      out_.rewrite_target = value;
      return is_rewrite_target(value) ? Status()
                                      : expected("a path, which may contain six of $1 to $9");
    }
    if (name == "backend-protocol") {
      const auto protocol = to_lower(value);
      out_.http2 = protocol.starts_with("grpc");
      out_.tls = protocol.ends_with('s');
      if (is_among(protocol, {"http", "https", "grpc", "grpcs"})) return Status();
      return expected("HTTP, HTTPS, GRPC or GRPCS");
    }
    if (name == "proxy-read-timeout") {
      const auto seconds = number_of(value.substr(0, value.size() - value.ends_with('s')));
      if (!seconds.ok()) return std::nullopt;  // it is harmless
      out_.rule.timeout = std::chrono::seconds(*seconds);
      return Status();
    }
    if (name == "upstream-vhost") {
      out_.rule.url.host = value;
    } else if (name == "x-forwarded-prefix") {
      out_.rule.request = {{"x-forwarded-prefix"}, {{"x-forwarded-prefix", std::string(value)}}};
    } else {
      return std::nullopt;
    }
    return is_plain(value, " $\"'\\") ? Status() : expected("ASCII text without variables");
  }

  void finish_access() {
    if (access_.basic_auth && access_.basic_auth->secret.empty())
      close(std::string(*nginx_prefixes.begin()) + "/auth-secret", "is missing");
    if (!out_.closed_because.empty()) access_ = {.closed = true};
    if (access_.allowed.empty() || !access_.basic_auth) access_.address_or_password = false;
    const bool restricts = access_.closed || access_.basic_auth || !access_.allowed.empty() ||
                           !access_.denied.empty() || access_.requests_per_second ||
                           access_.requests_per_minute || access_.concurrent_requests;
    access_.ingress = ingress_.namespace_ + "/" + ingress_.name;
    if (restricts) out_.rule.access = std::make_shared<const Access>(std::move(access_));
  }

  const meta::ObjectMeta& ingress_;
  Annotations out_;
  Access access_;
  bool force_https_ = false;
  std::string permanent_location_, temporary_location_;
  int64_t permanent_status_ = 301, temporary_status_ = 302;
};

}  // namespace

Annotations read_annotations(const meta::ObjectMeta& ingress) {
  return AnnotationReader(ingress).read();
}

std::string_view replacement_for(std::string_view key, std::string_view value) {
  const std::string name = to_lower(key.substr(key.find('/') + 1));
  const auto mentions = [&](Names words) {
    return std::ranges::any_of(words, [&](auto word) { return name.find(word) != name.npos; });
  };
  // These values are the defaults, and shoal redirects to HTTPS by itself.
  if (is_among(to_lower(trim(value)), {"", "false", "http", "h1"}) ||
      mentions({"ssl-redirect", "https-redirect", "redirect-to-https", "proxy-redirect",
                "port-in-redirects", "rewrite-log"}))
    return "";
  if (mentions({"rewrite", "strip-path", "path-prefix", "request-modifier"}))
    return "nginx.ingress.kubernetes.io/rewrite-target, or with a URLRewrite filter of an "
           "HTTPRoute";
  if (mentions({"redirect", "app-root"}))
    return "nginx.ingress.kubernetes.io/permanent-redirect, or with a RequestRedirect filter of an "
           "HTTPRoute";
  if (mentions({"backend-protocol", "secure-backends", "server-ssl", "server-proto",
                "serversscheme", "ssl-services", "grpc-services"}))
    return "nginx.ingress.kubernetes.io/backend-protocol";
  if (mentions({"server-alias", "host-aliases"})) return "a rule for each host";
  if (mentions({"actions.", "conditions.", "blue-green", "service-weights", "route-acl", "regex"}))
    return "the matches and weights of an HTTPRoute";
  return "";
}

bool has_controller_annotations(const meta::ObjectMeta& ingress) {
  for (const auto& [key, value] : ingress.annotations)
    if (is_among(prefix_of(key), nginx_prefixes) || is_among(prefix_of(key), other_prefixes))
      return true;
  return false;
}

}  // namespace shoal::routing
