#include "actors/routing/table.hpp"

#include <algorithm>
#include <set>

#include "actors/routing/reuse.hpp"

namespace shoal::routing {

std::shared_ptr<const Table> Table::of(const objects::View& view) {
  return view.derived<Reused<Table>>()->value;
}

Table Table::build(const objects::View& view, const Table* previous) {
  Table table;
  table.hosts_ = Hosts::of(view);
  if (previous) table.patterns_.reusable = previous->patterns_.compiled;
  const objects::Quarantine hosts(view, hosts_component), routes(view, routes_component);
  for (const auto& route : list_resources(view, "httproutes")) {
    const std::string key = routing_key("httproutes", route->metadata);
    if (hosts.skips(key) || routes.skips(key)) continue;
    const WorkMark mark = routes.mark(key);
    table.add(view, *route);
  }
  table.patterns_.reusable.clear();
  return table;
}

void Table::add(const objects::View& view, const Resource& object) {
  const auto spec = json::parse_or_null(object.spec.text());
  const auto parents = parents_of(view, *hosts_, spec, object.metadata.namespace_);
  if (parents.empty()) return;
  const auto read = std::make_shared<const HttpRoute>(
      read_http_route(view, spec, object.metadata.namespace_, patterns_));
  http_routes_[object.metadata.namespace_ + "/" + object.metadata.name] = read;
  const std::shared_ptr<const Route> route(read, &read->rules);
  std::set<const Listener*> seen;
  for (const auto& parent : parents) {
    for (const auto& [listener, names] : parent.listeners) {
      if (!seen.insert(listener).second) continue;
      attached_[listener] += read->supported_rules > 0 || !read->unsupported;
      if (!listener->is_served()) continue;
      for (const auto& name : names)
        routes_[{{listener->secure, listener->port}, listener->host, name}].emplace_back(
            parent.gateway->namespace_, route);
    }
  }
}

Table::Found Table::find(const Request& request) const {
  const auto path = decoded_path(request.target);
  const auto entries = hosts_->covering(request.host);
  Found best;
  const auto consider = [&](const Routes& routes) {
    const auto& owner = entries[0]->second.namespace_;
    for (const auto& [namespace_, route] : routes) {
      // A host must not lead to another namespace, which would get its cookies.
      if (!owner.empty() && namespace_ != owner) continue;
      for (const auto& rule : *route)
        for (const auto& match : rule.matches)
          if ((!best.match || match.precedes(*best.match)) && match.accepts(request, path))
            best = {&rule, &match};
    }
  };
  for (const auto* entry : entries) {
    const auto& [name, host] = *entry;
    const bool listens = host.listeners.contains(request.port);
    if (listens)
      for (const auto& pattern : patterns_of(request.host))
        if (const auto found = routes_.find({request.port, name, pattern});
            !best.rule && found != routes_.end())
          consider(found->second);
    const bool has_ingress = request.port.is_standard() && !host.ingress_routes.empty();
    if (has_ingress && (!name.starts_with('*') || name == wildcard_of(request.host)))
      consider(host.ingress_routes);
    if (listens || has_ingress) break;
  }
  return best;
}

const HttpRoute& Table::http_route(const std::string& id) const {
  static const HttpRoute skipped{.unsupported = {"Quarantined", "The route is quarantined"}};
  const auto found = http_routes_.find(id);
  return found == http_routes_.end() ? skipped : *found->second;
}

const Hosts::Entry* Table::find_tls(const std::string& host) const {
  for (const auto* entry : hosts_->covering(host))
    if (entry->second.tls) return entry;
  return nullptr;
}

bool Table::redirects_to_https(const std::string& host) const {
  const auto* entry = find_tls(host);
  if (!entry || !entry->second.tls->of_ingress) return false;
  const auto entries = hosts_->covering(host);
  const auto* closest = *std::ranges::find_if(entries, [](const Hosts::Entry* each) {
    return each->second.has_listener() || each->second.tls || !each->second.ingress_routes.empty();
  });
  return entries[0]->second.namespace_ == entry->second.namespace_ &&
         !closest->second.listeners.contains({.secure = false});
}

int64_t Table::attached_routes(const std::string& gateway, const std::string& name) const {
  for (const auto& listener : hosts_->gateways.at(gateway).listeners)
    if (listener.name == name && attached_.contains(&listener)) return attached_.at(&listener);
  return 0;
}

}  // namespace shoal::routing
