#include "actors/controllers/ingress/routes.hpp"

#include <algorithm>

#include "schema/kinds/networking.hpp"

namespace shoal::controllers {
namespace {

bool is_served(const objects::View& view, const networking::Ingress& ingress) {
  const auto* annotated = ingress.metadata.annotations.get("kubernetes.io/ingress.class");
  const auto name = annotated ? *annotated : ingress.spec.ingressClassName.value_or("shoal");
  const auto found = view.get<networking::IngressClass>("", name);
  return found ? found->spec.controller == "shoal.dev/ingress" : name == "shoal";
}

class IngressReader {
 public:
  IngressReader(const meta::ObjectMeta& ingress, IngressRoutes& routes)
      : namespace_(ingress.namespace_),
        routes_(routes),
        problems_(routes.served[namespace_ + "/" + ingress.name]) {}

  void add(const networking::IngressSpec& spec) {
    const auto fallback = spec.defaultBackend ? backend_of(*spec.defaultBackend) : std::nullopt;
    if (auto& all = routes_.hosts[""].fallback; spec.rules.empty() && !all) all = fallback;
    for (const auto& rule : spec.rules) {
      auto* host = own_host(rule.host);
      if (host && !host->fallback) host->fallback = fallback;
      if (host && rule.http)
        for (const auto& path : rule.http->paths) add_path(path, *host);
    }
    for (const auto& tls : spec.tls) {
      for (const auto& name : tls.hosts) add_tls(name, tls.secretName);
      if (tls.hosts.empty())
        for (const auto& rule : spec.rules) add_tls(rule.host, tls.secretName);
    }
  }

 private:
  IngressRoutes::Host* own_host(const std::string& name) {
    const auto wildcard = routes_.hosts.find(wildcard_of(name));
    if (!routes_.hosts.contains(name) && wildcard != routes_.hosts.end() &&
        wildcard->second.namespace_ != namespace_) {
      problems_.push_back("The host " + name + " matches a wildcard of another namespace");
      return nullptr;
    }
    auto& host = routes_.hosts[name];
    if (host.namespace_.empty()) host.namespace_ = namespace_;
    if (name.empty() || host.namespace_ == namespace_) return &host;
    problems_.push_back("The host " + name + " belongs to an older Ingress in another namespace");
    return nullptr;
  }

  std::optional<IngressRoutes::Backend> backend_of(const networking::IngressBackend& backend) {
    if (const auto& service = backend.service)
      return IngressRoutes::Backend{namespace_ + "/" + service->name, service->port.name,
                                    service->port.number};
    problems_.push_back("Only Services are supported as backends");
    return std::nullopt;
  }

  void add_path(const networking::HTTPIngressPath& from, IngressRoutes::Host& host) {
    const auto backend = backend_of(from.backend);
    if (!backend) return;
    IngressRoutes::Path path{from.path, from.pathType == "Exact", *backend};
    if (!path.exact && path.text.ends_with('/')) path.text.pop_back();
    host.paths.push_back(std::move(path));
  }

  void add_tls(const std::string& name, const std::string& secret) {
    if (name.empty()) return problems_.push_back("TLS needs a host name");
    if (secret.empty() && !may_issue_certificate(name))
      problems_.push_back("The cluster issues no certificate for " + name + "; set secretName");
    if (auto* host = own_host(name); host && !host->tls_secret) host->tls_secret = secret;
  }

  const std::string& namespace_;
  IngressRoutes& routes_;
  std::vector<std::string>& problems_;
};

bool matches(const IngressRoutes::Path& rule, std::string_view path) {
  return path == rule.text ||
         (!rule.exact && path.starts_with(rule.text) && path[rule.text.size()] == '/');
}

}  // namespace

IngressRoutes IngressRoutes::derive(const objects::View& view) {
  auto all = view.list<networking::Ingress>("");
  std::ranges::stable_sort(all, {},
                           [](const auto& each) { return each->metadata.creationTimestamp; });
  IngressRoutes routes;
  for (const auto& ingress : all)
    if (is_served(view, *ingress)) IngressReader(ingress->metadata, routes).add(ingress->spec);
  for (auto& [name, host] : routes.hosts)
    std::ranges::stable_sort(host.paths, std::greater(), [](const Path& path) {
      return std::pair(path.text.size(), path.exact);
    });
  return routes;
}

const IngressRoutes::Backend* IngressRoutes::find(const std::string& host,
                                                  std::string_view path) const {
  for (const auto& name : {host, wildcard_of(host), std::string()}) {
    const auto found = hosts.find(name);
    if (found == hosts.end()) continue;
    for (const auto& rule : found->second.paths)
      if (matches(rule, path)) return &rule.backend;
    if (found->second.fallback) return &*found->second.fallback;
    // The other paths of a host must not lead to another namespace, which would get its cookies.
    if (!found->second.paths.empty()) break;
  }
  return nullptr;
}

std::string wildcard_of(const std::string& host) {
  return "*" + host.substr(std::min(host.find('.'), host.size()));
}

bool may_issue_certificate(const std::string& host) {
  return host.find('.') != std::string::npos && !host.ends_with(".default") &&
         !host.ends_with(".svc") && !host.ends_with(".cluster.local");
}

}  // namespace shoal::controllers
