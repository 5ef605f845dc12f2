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
  table.ingresses_ = read_ingress_routes(view, *table.hosts_, table.patterns_);
  for (const auto& [kind, route] : list_routes(view)) {
    const std::string key = routing_key(kind->plural, route->metadata);
    if (hosts.skips(key) || routes.skips(key)) continue;
    const WorkMark mark = routes.mark(key);
    table.add(view, *kind, *route);
  }
  table.patterns_.reusable.clear();
  return table;
}

void Table::add(const objects::View& view, const RouteKind& kind, const Resource& object) {
  const auto spec = json::parse_or_null(object.spec.text());
  const auto parents = parents_of(view, *hosts_, spec, object.metadata.namespace_, kind);
  if (parents.empty()) return;
  const auto read = std::make_shared<HttpRoute>(
      read_http_route(view, spec, object.metadata.namespace_, patterns_, kind));
  const std::string id = object.metadata.namespace_ + "/" + object.metadata.name;
  for (Rule& rule : read->rules) {
    rule.object = id;
    rule.kind = kind.name;
    rule.uid = object.metadata.uid;
  }
  by_id_[{kind.name, id}] = read;
  const std::shared_ptr<const Route> route(read, &read->rules);
  std::set<const Listener*> seen;
  std::set<std::pair<const Routes*, std::string_view>> added;  // with the Gateway's namespace
  for (const auto& parent : parents) {
    for (const auto& [listener, names] : parent.listeners) {
      if (!seen.insert(listener).second) continue;
      attached_[listener] += read->supported_rules > 0 || !read->unsupported;
      if (!listener->is_served()) continue;
      const ListenerPort port{listener->secure, listener->port, parent.gateway->service};
      for (const auto& name : names) {
        Routes& routes = routes_[{port, listener->host, name}];
        if (added.emplace(&routes, parent.gateway->namespace_).second)
          routes.emplace_back(parent.gateway->namespace_, route);
      }
    }
  }
}

Table::Found Table::find(const Request& request) const {
  const auto path = decoded_path(request.target);
  for (const Found& each : candidates(request.port, request.host))
    if (each.match->accepts(request, path)) return each;
  return {};
}

const Hosts::Entry* Table::serving_entry(const ListenerPort& port, const std::string& name) const {
  for (const auto* entry : hosts_->covering(name))
    if (entry->second.listeners.contains(port) ||
        (port.is_standard() && ingresses_.by_host.contains(entry->first)))
      return entry;
  return nullptr;
}

std::vector<Table::Found> Table::candidates(const ListenerPort& port,
                                            const std::string& name) const {
  return matches_of(layers(port, name));
}

std::vector<Table::Found> Table::matches_of(const std::vector<Layer>& layers) {
  std::vector<Found> all;
  for (const Layer& layer : layers) {
    const auto start = std::ssize(all);
    for (const Route* route : layer)
      for (const auto& rule : *route)
        for (const auto& match : rule.matches) all.push_back({&rule, &match});
    std::stable_sort(all.begin() + start, all.end(),
                     [](const Found& a, const Found& b) { return a.match->precedes(*b.match); });
  }
  return all;
}

std::vector<Table::Layer> Table::layers(const ListenerPort& port, const std::string& name) const {
  const auto* entry = serving_entry(port, name);
  if (!entry) return {};
  const std::string owner = hosts_->owner_of(name);
  std::vector<Layer> all;
  auto patterns = patterns_of(name);
  patterns.erase(std::ranges::unique(patterns).begin(), patterns.end());
  const auto& key = entry->first;
  const bool listens = entry->second.listeners.contains(port);
  const auto ingresses = ingresses_.by_host.find(key);
  const auto closed = ingresses_.closed_by_host.find(key);
  const bool has_ingress = port.is_standard() && ingresses != ingresses_.by_host.end();
  // Routes with a more specific host name come first, whatever their paths are.
  for (const auto& pattern : patterns) {
    const bool with_ingresses =
        has_ingress && pattern == key && (!key.starts_with('*') || key == wildcard_of(name));
    const auto is_closed = [&](const std::string& namespace_) {
      return with_ingresses && closed != ingresses_.closed_by_host.end() &&
             closed->second.contains(namespace_);
    };
    // A host must not lead to another namespace, which would get its cookies.
    const auto may_serve = [&](const std::string& namespace_, const Route& route) {
      return (owner.empty() || namespace_ == owner) && !route.empty();
    };
    Layer layer;
    if (const auto found = routes_.find({port, key, pattern}); listens && found != routes_.end())
      for (const auto& [namespace_, route] : found->second)
        if (may_serve(namespace_, *route) && !is_closed(namespace_) &&
            !is_closed(route->front().namespace_))
          layer.push_back(route.get());
    if (with_ingresses)
      for (const auto& [namespace_, route] : ingresses->second)
        if (may_serve(namespace_, *route)) layer.push_back(route.get());
    if (!layer.empty()) all.push_back(std::move(layer));
  }
  return all;
}

std::set<std::string> Table::distinct_hosts() const {
  std::set<std::string> all{""};
  const auto add = [&](const std::string& name) {
    all.insert(name);
    if (name.starts_with("*.")) all.insert("*." + name);
  };
  for (const auto& [name, host] : hosts_->all) add(name);
  // A name that its listener does not serve makes no difference. The names on listeners without a
  // host name are among those above.
  for (const auto& [key, routes] : routes_) {
    const auto& [port, listener, name] = key;
    const auto* entry = listener.empty() ? nullptr : serving_entry(port, name);
    if (entry && entry->first == listener) add(name);
  }
  return all;
}

const HttpRoute& Table::route(const RouteKind& kind, const std::string& id) const {
  static const HttpRoute skipped{.unsupported = {"Quarantined", "The route is quarantined"}};
  const auto found = by_id_.find({kind.name, id});
  return found == by_id_.end() ? skipped : *found->second;
}

IngressReport Table::ingress_report(const std::string& id) const {
  const auto found = ingresses_.reports.find(id);
  return found == ingresses_.reports.end() ? IngressReport() : found->second;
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
  const auto* closest = *std::ranges::find_if(entries, [&](const Hosts::Entry* each) {
    return each->second.has_listener() || each->second.tls ||
           ingresses_.by_host.contains(each->first);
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
