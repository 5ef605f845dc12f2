#pragma once
// Table finds the rule for a request among all Ingresses and routes. Get it with
// Table::of(). Immutable; pure.

#include "actors/routing/http_route.hpp"
#include "actors/routing/ingress_routes.hpp"

namespace shoal::routing {

class Table {
 public:
  static constexpr auto& sources = Hosts::sources;
  static std::shared_ptr<const Table> of(const objects::View& view);  // cached
  static Table build(const objects::View& view, const Table* previous);

  // Points into the table. Both are null if no rule matches.
  struct Found {
    const Rule* rule = nullptr;
    const Match* match = nullptr;
  };
  Found find(const Request& request) const;
  // Returns the matches that apply to a host. The first one that accepts a request wins.
  std::vector<Found> candidates(const ListenerPort& port, const std::string& host) const;

  // The routes that apply to a host through one host name or wildcard.
  using Layer = std::vector<const Route*>;
  // The steps of candidates(). The most specific layer comes first. Many hosts have equal layers.
  std::vector<Layer> layers(const ListenerPort& port, const std::string& host) const;
  static std::vector<Found> matches_of(const std::vector<Layer>& layers);

  // Returns one representative for each set of hosts that the table treats alike: every known name,
  // "*.a.b" for other names with one label before ".a.b", "*.*.a.b" for names with more labels, and
  // "" for the rest.
  std::set<std::string> distinct_hosts() const;
  // Returns the entry whose certificate applies to a host, or null.
  const Hosts::Entry* find_tls(const std::string& host) const;
  bool redirects_to_https(const std::string& host) const;

  const Hosts& hosts() const { return *hosts_; }
  // `id` is namespace/name. The route must name a Gateway of shoal as a parent.
  const HttpRoute& route(const RouteKind& kind, const std::string& id) const;
  IngressReport ingress_report(const std::string& id) const;
  // `gateway` is namespace/name.
  int64_t attached_routes(const std::string& gateway, const std::string& listener) const;

 private:
  void add(const objects::View& view, const RouteKind& kind, const Resource& route);
  // Returns the entry whose listeners and Ingresses apply to a host, or null.
  const Hosts::Entry* serving_entry(const ListenerPort& port, const std::string& host) const;

  std::shared_ptr<const Hosts> hosts_;
  // By the listener's port, the listener's host, and the route's host.
  std::map<std::tuple<ListenerPort, std::string, std::string>, Routes> routes_;
  std::map<const Listener*, int64_t> attached_;
  std::map<std::pair<std::string_view, std::string>, std::shared_ptr<const HttpRoute>> by_id_;
  IngressRoutes ingresses_;
  Patterns patterns_;
};

}  // namespace shoal::routing
