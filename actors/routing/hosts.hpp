#pragma once
// Hosts combines all Ingresses and Gateways that shoal serves. Get it with Hosts::of(). A host name
// belongs to the namespace of the oldest object that uses it. The hosts of a route belong to the
// namespace of its Gateway. Pure.

#include <map>
#include <set>

#include "actors/routing/gateway.hpp"
#include "actors/routing/route.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::networking {
struct Ingress;
struct IngressSpec;
}  // namespace shoal::networking

namespace shoal::routing {

// With the value "true", an Ingress or a Gateway asks for certificates from the ACME server.
inline constexpr std::string_view acme_annotation = "kubernetes.io/tls-acme";

struct Tls {
  // While this Secret does not exist, the cluster's authority issues the certificate.
  std::string secret_namespace, secret;
  bool acme = false;
  // The object that has asked for TLS. An Ingress also redirects plain requests.
  bool of_ingress = false;
  std::string object_namespace, object_name, object_uid;
};

struct Host {
  std::string namespace_;  // empty for the host without a name, which all namespaces share
  std::set<ListenerPort> listeners;
  bool of_route = false;
  std::optional<Tls> tls;

  bool has_listener() const { return !listeners.empty(); }
};

struct Hosts {
  static constexpr std::string_view sources[] = {"networking.k8s.io/ingresses/",
                                                 "networking.k8s.io/ingressclasses/",
                                                 "gateway.networking.k8s.io/gateways/",
                                                 "gateway.networking.k8s.io/gatewayclasses/",
                                                 "gateway.networking.k8s.io/referencegrants/",
                                                 "gateway.networking.k8s.io/httproutes/",
                                                 "gateway.networking.k8s.io/grpcroutes/",
                                                 "/namespaces/",
                                                 objects::quarantines_prefix};
  static std::shared_ptr<const Hosts> of(const objects::View& view);  // cached
  static Hosts build(const objects::View& view, const Hosts* previous);
  // Adds an Ingress or a Gateway that is newer than the others.
  void add(const objects::View& view, const schema::Box& object);

  // Returns the entries that cover a name, the most specific one first. The wildcard of an Ingress
  // stands for one label, that of a Gateway or a route for any number. A wildcard does not cover
  // the older names of another namespace.
  using Entry = std::pair<const std::string, Host>;
  std::vector<const Entry*> covering(const std::string& name) const;
  std::string owner_of(const std::string& name) const;  // empty: the name is free
  // Returns a warning if this Gateway (namespace/name) and another one both use the addresses of
  // the nodes, and otherwise an empty string.
  std::string shared_address_warning(const std::string& id, const Gateway& gateway) const;

  std::map<std::string, Host> all;  // by name or wildcard; "": any name
  // By namespace/name. For an Ingress: its hosts and certificates that have no effect, and why.
  std::map<std::string, std::vector<std::string>> ingresses;
  std::map<std::string, Gateway> gateways;
  std::vector<objects::BoxPtr> ingresses_by_age;
};

std::string class_of(const networking::Ingress& ingress);
// Whether shoal serves the Ingresses of this class.
bool serves_class(const objects::View& view, const std::string& name);

// Returns the limit that an Ingress exceeds, as in "it has more than 1,000 rules", or an empty
// string. Admission refuses such an Ingress. If one is stored anyway, its hosts are closed.
std::string exceeded_limit(const networking::IngressSpec& spec);

// Returns "a.b.c", "*.b.c", "*.c" and "" for "a.b.c".
std::vector<std::string> patterns_of(const std::string& host);
// Returns "*.example.com" for "www.example.com".
std::string wildcard_of(const std::string& host);
// False for names that could also stand for an API server, a node or a Service.
bool may_issue_certificate(const std::string& host);

// Returns a host that this update of an Ingress, a Gateway or a route adds, and that overlaps
// with one of another namespace. Empty if there is none, and `any_host` if the update would replace
// the default certificate of another namespace.
inline constexpr std::string_view any_host = "*";
std::string contested_host(const objects::View& view, std::string_view plural,
                           const schema::Box& before, const schema::Box& after);

// The hosts that ask for certificates from the ACME server. The issuer orders them, and the proxy
// answers challenges only for them.

// One certificate for all hosts that name the same Secret.
struct AcmeHosts {
  const Tls* tls = nullptr;        // of the last host; points into the Hosts
  std::vector<std::string> names;  // sorted
  std::string problem;             // why the certificate cannot be ordered
};
// The keys identify the certificates. All hosts of an object whose certificate cannot be ordered
// share one entry.
std::map<std::string, AcmeHosts> acme_hosts(const Hosts& hosts);

}  // namespace shoal::routing
