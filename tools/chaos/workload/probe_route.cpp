#include "tools/chaos/workload/probe_route.hpp"

#include <fmt/format.h>

#include "actors/net/http/uri.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/workload/observations.hpp"
#include "tools/chaos/workload/observer.hpp"

namespace shoal::chaos {
namespace {

struct ServiceName {
  std::string name, namespace_;
  bool certain = false;  // it cannot be a host outside of the cluster
};

// Accepts NAME, NAME.NAMESPACE and NAME.NAMESPACE.svc with any suffix.
std::optional<ServiceName> service_name_of(const std::string& host,
                                           const std::string& default_namespace) {
  if (host == "localhost" || parse_ipv4(host) || host.find(':') != host.npos) return std::nullopt;

  const auto labels = split_at(host, '.');
  if (labels.size() == 1)
    return ServiceName{.name = host, .namespace_ = default_namespace, .certain = true};

  const bool has_suffix = labels.size() > 2;
  if (has_suffix && labels[2] != "svc") return std::nullopt;
  return ServiceName{
      .name = std::string(labels[0]), .namespace_ = std::string(labels[1]), .certain = has_suffix};
}

// Without a port in the URL, this is that of the scheme, or else the only one.
Result<int64_t> service_port(const Probe& probe, const json::Value& service) {
  const auto& ports = json::list_at(json::at(service, "spec"), "ports");
  const int64_t wanted = port_or_default(probe);
  std::string known;
  for (const auto& port : ports) {
    const int64_t number = json::integer_at(port, "port");
    if (number == wanted || (!probe.port && ports.size() == 1)) return number;
    known += fmt::format("{}{}", known.empty() ? "; it has " : ", ", number);
  }
  if (ports.empty()) return wanted;  // headless, or an external name
  return Status(Code::bad_request, fmt::format("its Service has no port {}{}", wanted, known));
}

// Returns whether the node checks the pods at this path. The root is also a path for users.
bool is_health_path(const json::Value& pods, const std::string& path) {
  if (path == "/") return false;
  for (const auto& pod : json::list_at(pods, "items"))
    for (const auto& container : json::list_at(pod, {"spec", "containers"}))
      for (const char* kind : {"readinessProbe", "livenessProbe"})
        if (json::text_at(container, {kind, "httpGet", "path"}) == path) return true;
  return false;
}

std::string depth_of_service_probe(const Probe& probe, bool of_health) {
  if (probe.tcp) return "only that a TCP connection opens";
  return of_health ? "only the readiness or liveness path of the pods"
                   : "the HTTP status of a path for users";
}

// The URL of a derived probe has a port if it names a Service, and none if it names an Ingress.
bool is_derived_from_ingress(const Probe& probe) {
  return probe.derived && probe.port == 0;
}

Result<ProbeRoute> route_to_host(Connections& connections, const Probe& probe,
                                 const std::stop_token& stop) {
  if (probe.tcp)
    return Status(Code::bad_request, "tcp:// needs a Service; use a command for other hosts");

  const auto read = [&](const std::string& path) {
    return json::parse_or_null(connections.send_any({.target = path, .stop = stop}).body);
  };
  ProbeRoute route;
  SHOAL_ASSIGN(route.local_attempt, url_attempt(read, probe));
  route.depth = is_derived_from_ingress(probe)
                    ? "a path for users through the Ingress; a constant 4xx status passes"
                    : "the HTTP status of a URL";
  return route;
}

Attempt proxy_attempt(Connections& connections, const Probe& probe, const ServiceName& name,
                      int64_t port) {
  if (probe.tcp) return [](const auto&) { return AttemptResult{"tcp:// needs the caller pods"}; };

  const auto proxy = fmt::format("services/{}:{}:{}/proxy{}", probe.tls ? "https" : "http",
                                 name.name, port, probe.path);
  return api_attempt(connections, core_path(name.namespace_, proxy), probe.timeout);
}

void add_route_for_callers(const Probe& probe, const ServiceName& name, const json::Value& service,
                           int64_t port, ProbeRoute& route) {
  std::string address = json::text_at(service, {"spec", "clusterIP"});
  const bool has_cluster_ip = parse_ipv4(address).has_value();
  if (!has_cluster_ip) address = fmt::format("{}.{}.svc", name.name, name.namespace_);
  route.for_callers =
      CallerTarget{.url = caller_url(probe, address, port),
                   .host = probe.port ? fmt::format("{}:{}", probe.host, port) : probe.host,
                   .pause = probe.every,
                   .timeout = probe.timeout};

  route.slices_path = slices_path(name.namespace_, name.name);
  route.port = port;
  for (const auto& entry : json::list_at(service, {"spec", "ports"}))
    if (json::integer_at(entry, "port") == port && json::text_at(entry, "protocol") == "TCP")
      route.port_name = json::text_at(entry, "name");
}

Result<ProbeRoute> route_to_service(Connections& connections, const Probe& probe,
                                    const ServiceName& name, const std::stop_token& stop) {
  const auto get = [&](const std::string& resource) {
    return connections.send_any({.target = core_path(name.namespace_, resource), .stop = stop});
  };
  const Reply reply = get("services/" + name.name);
  if (reply.status == 404)
    return Status(
        Code::bad_request,
        fmt::format("the namespace {} has no Service {}; name a Service as NAME.NAMESPACE",
                    name.namespace_, name.name));
  if (!reply.ok()) return reply.error();
  const auto service = json::parse_or_null(reply.body);
  SHOAL_ASSIGN(const int64_t port, service_port(probe, service));

  const std::string selector = labels_query(json::at(service, {"spec", "selector"}));
  const Reply pods = get("pods?resourceVersion=0&labelSelector=" +
                         http::percent_encode(selector, /*keep_slash=*/false));
  const bool of_health = is_health_path(json::parse_or_null(pods.body), probe.path);

  ProbeRoute route{.local_attempt = proxy_attempt(connections, probe, name, port),
                   .depth = depth_of_service_probe(probe, of_health),
                   .shallow = probe.derived && (probe.tcp || of_health)};
  // Not every busybox has TLS.
  if (!probe.tls) add_route_for_callers(probe, name, service, port, route);
  return route;
}

}  // namespace

std::string caller_url(const Probe& probe, const std::string& address, int64_t port) {
  return fmt::format("{}://{}:{}{}", probe.tcp ? "tcp" : "http", address, port, probe.path);
}

Result<ProbeRoute> find_probe_route(Connections& connections, const Probe& probe,
                                    const std::string& default_namespace,
                                    const std::stop_token& stop) {
  if (!probe.command.empty())
    return ProbeRoute{.local_attempt = command_attempt(probe),
                      .depth = "the exit code of a command"};

  const auto name = service_name_of(probe.host, default_namespace);
  if (!name || is_derived_from_ingress(probe)) return route_to_host(connections, probe, stop);

  // "example.com" names a Service only if the namespace "com" exists.
  if (!name->certain) {
    const Reply reply =
        connections.send_any({.target = "/api/v1/namespaces/" + name->namespace_, .stop = stop});
    if (reply.status == 404) return route_to_host(connections, probe, stop);
  }
  return route_to_service(connections, probe, *name, stop);
}

}  // namespace shoal::chaos
