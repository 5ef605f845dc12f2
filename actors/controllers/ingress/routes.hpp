#pragma once
// IngressRoutes combines all Ingresses that shoal serves. Get it with View::derived(). A host name
// belongs to the namespace of the oldest Ingress that uses it. Pure.

#include <map>

#include "actors/objects/view.hpp"

namespace shoal::controllers {

struct IngressRoutes {
  struct Backend {
    std::string service;  // namespace/name
    std::string port_name;
    int32_t port = 0;  // 0: the name counts
  };
  struct Path {
    std::string text;  // a prefix has no final slash
    bool exact = false;
    Backend backend;
  };
  struct Host {
    std::string namespace_;
    std::vector<Path> paths;  // in the order of precedence
    std::optional<Backend> fallback;
    std::optional<std::string> tls_secret;  // empty: the cluster's authority issues the certificate
  };

  static constexpr std::string_view sources[] = {"networking.k8s.io/ingresses/",
                                                 "networking.k8s.io/ingressclasses/"};
  static IngressRoutes derive(const objects::View& view);

  // `host` is in lower case and has no port. Returns null if no rule matches.
  const Backend* find(const std::string& host, std::string_view path) const;

  std::map<std::string, Host> hosts;  // by name or wildcard; "": the rules without a host
  // For each served Ingress (namespace/name): its parts that have no effect, and why.
  std::map<std::string, std::vector<std::string>> served;
};

// Returns "*.example.com" for "www.example.com".
std::string wildcard_of(const std::string& host);
// False for names that could also stand for an API server, a node or a Service.
bool may_issue_certificate(const std::string& host);

}  // namespace shoal::controllers
