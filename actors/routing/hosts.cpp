#include "actors/routing/hosts.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/routing/annotations.hpp"
#include "actors/routing/http_route.hpp"
#include "actors/routing/reuse.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::routing {
namespace {

// Returns nothing if shoal does not serve the Ingress or Gateway.
std::optional<HostPrecedence> served_since(const objects::View& view, const schema::Box& object) {
  if (object.is<Resource>()) {
    const auto gateway = read_gateway(view, object.as<Resource>());
    return gateway ? std::optional(gateway->since) : std::nullopt;
  }
  const auto& ingress = object.as<networking::Ingress>();
  const auto name = class_of(ingress);
  if (!serves_class(view, name)) return std::nullopt;
  const auto created = ingress.metadata.creationTimestamp;
  if (name == "shoal") return HostPrecedence{created, created};  // this class needs no object
  const auto found = view.get<networking::IngressClass>("", name);
  return HostPrecedence{std::max(created, found->metadata.creationTimestamp), created};
}

std::string key_of_host_owner(const schema::Box& object) {
  return object.is<Resource>()
             ? routing_key("gateways", object.as<Resource>().metadata)
             : routing_key("ingresses", object.as<networking::Ingress>().metadata);
}

Result<Host*> claim(Hosts& hosts, const std::string& name, const std::string& namespace_) {
  if (const auto owner = hosts.owner_of(name); !owner.empty() && owner != namespace_)
    return Status(
        Code::conflict,
        "The host " + name + " belongs to an older Ingress or Gateway in another namespace");
  auto& host = hosts.all[name];
  if (!name.empty()) host.namespace_ = namespace_;
  return &host;
}

Tls tls_of(const meta::ObjectMeta& object, bool of_ingress, const Reference& secret) {
  const auto* acme = object.annotations.get(acme_annotation);
  return {secret.namespace_, secret.name, acme && *acme == "true", of_ingress, object.namespace_,
          object.name,       object.uid};
}

class IngressReader {
 public:
  IngressReader(const meta::ObjectMeta& ingress, Hosts& hosts)
      : ingress_(ingress),
        hosts_(hosts),
        problems_(hosts.ingresses[ingress.namespace_ + "/" + ingress.name]) {}

  void add(const networking::IngressSpec& spec) {
    if (!exceeded_limit(spec).empty()) return claim_hosts_only(spec);
    if (spec.rules.empty()) own_host("");
    for (const auto& rule : spec.rules) own_host(rule.host);
    bool all_have_tls = false;  // a host keeps its first certificate
    for (const auto& tls : spec.tls) {
      for (const auto& name : tls.hosts) add_tls(name, tls.secretName);
      if (tls.hosts.empty() && !all_have_tls) {
        all_have_tls = true;
        for (const auto& rule : spec.rules) add_tls(rule.host, tls.secretName);
      }
    }
  }

  void claim_hosts_only(const networking::IngressSpec& spec) {
    for (const auto& rule : spec.rules) own_host(rule.host);
    for (const auto& tls : spec.tls)
      for (const auto& name : tls.hosts) own_host(name);
  }

 private:
  Host* own_host(const std::string& name) {
    const auto host = claim(hosts_, name, ingress_.namespace_);
    if (!host.ok()) problems_.push_back(host.status().message());
    return host.ok() ? *host : nullptr;
  }

  void add_tls(const std::string& name, const std::string& secret) {
    if (name.empty()) return problems_.push_back("TLS needs a host name");
    if (secret.empty() && !may_issue_certificate(name))
      problems_.push_back("The cluster issues no certificate for " + name + "; set secretName");
    if (auto* host = own_host(name); host && !host->tls)
      host->tls = tls_of(ingress_, true, {ingress_.namespace_, secret});
  }

  const meta::ObjectMeta& ingress_;
  Hosts& hosts_;
  std::vector<std::string>& problems_;
};

bool uses(const Tls& tls, const Reference& secret) {
  return tls.secret_namespace == secret.namespace_ && tls.secret == secret.name;
}

Status add_listener(Hosts& hosts, const meta::ObjectMeta& gateway, const Listener& listener,
                    const std::string& service) {
  SHOAL_ASSIGN(auto* host, claim(hosts, listener.host, gateway.namespace_));
  host->listeners.insert({listener.secure, listener.port, service});
  const auto& secret = listener.certificate;
  if (!listener.secure || secret.problem) return {};
  if (!host->tls) host->tls = tls_of(gateway, false, secret);
  // See add_route_certificates() for listeners without a host name.
  if (listener.host.empty() || uses(*host->tls, secret)) return {};
  return {Code::conflict, "An older Ingress or listener has another certificate for this host"};
}

// A host name of a route that is attached to a listener without one.
struct RouteHost {
  HostPrecedence since;  // when both the route and the Gateway existed
  std::string name, gateway_namespace;
  auto operator<=>(const RouteHost&) const = default;
};

void add_route_hosts(const meta::ObjectMeta& route, const Parent& parent,
                     std::set<RouteHost>& all) {
  const auto created = route.creationTimestamp;
  const HostPrecedence since{std::max(created, parent.gateway->since.served),
                             std::max(created, parent.gateway->since.created)};
  for (const auto& [listener, names] : parent.listeners)
    for (const auto& name : names)
      if (listener->host.empty() && !name.empty())
        all.insert({since, name, parent.gateway->namespace_});
}

void match_all_namespace_selectors(Hosts& hosts) {
  for (auto& [id, gateway] : hosts.gateways)
    for (auto& listener : gateway.listeners)
      if (listener.routes_from == "Selector") listener.routes_from = "All";
}

// `changed` takes the place of the stored Gateway or route with its uid. Namespace selectors
// count as matching. Otherwise, a new label could attach an old route, which would win by its age.
std::set<RouteHost> route_hosts(const objects::View& view, const Resource* changed = nullptr) {
  const auto newest = [&](const ResourcePtr& stored) -> const Resource& {
    return changed && changed->metadata.uid == stored->metadata.uid ? *changed : *stored;
  };
  Hosts parents;
  const objects::Quarantine quarantine(view, hosts_component);
  // A request that was not stored yet must not get the stored object quarantined.
  const auto mark_of = [&](const std::string& key) {
    return changed ? WorkMark(nullptr) : quarantine.mark(key);
  };
  // An update ends a quarantine, so its hosts must be checked.
  const auto skips = [&](const std::string& key, const ResourcePtr& stored) {
    return quarantine.skips(key) && &newest(stored) != changed;
  };
  for (const auto& object : list_resources(view, "gateways")) {
    const std::string key = routing_key("gateways", object->metadata);
    if (skips(key, object)) continue;
    const WorkMark mark = mark_of(key);
    if (auto gateway = read_gateway(view, newest(object)))
      parents.gateways[object->metadata.namespace_ + "/" + object->metadata.name] = *gateway;
  }
  match_all_namespace_selectors(parents);

  std::set<RouteHost> all;
  if (parents.gateways.empty()) return all;
  for (const auto& [kind, route] : list_routes(view)) {
    const std::string key = routing_key(kind->plural, route->metadata);
    if (skips(key, route)) continue;
    const WorkMark mark = mark_of(key);
    const auto spec = json::parse_or_null(newest(route).spec.text());
    for (const auto& parent : parents_of(view, parents, spec, route->metadata.namespace_, *kind))
      add_route_hosts(route->metadata, parent, all);
  }
  return all;
}

void reserve(Hosts& hosts, const RouteHost& wanted) {
  if (const auto host = claim(hosts, wanted.name, wanted.gateway_namespace); host.ok())
    (*host)->of_route = true;
}

const Tls* default_tls(const Hosts& hosts) {
  const auto any = hosts.all.find("");
  return any == hosts.all.end() || !any->second.tls ? nullptr : &*any->second.tls;
}

// `added` has one object. Only a Gateway can have the default certificate.
bool takes_default_certificate(const objects::View& view, const Hosts& added) {
  const Tls* wanted = default_tls(added);
  if (!wanted) return false;
  const auto hosts = Hosts::of(view);
  const Tls* current = default_tls(*hosts);
  return current && current->object_namespace != wanted->object_namespace &&
         added.gateways.begin()->second.since <=
             hosts->gateways.at(current->object_namespace + "/" + current->object_name).since;
}

// The oldest listener without a host name has the certificate for unknown names. That of another
// one applies to the host names of its routes, unless they have a certificate already.
void add_route_certificates(const objects::View& view, Hosts& hosts) {
  const Tls* any = default_tls(hosts);
  if (!any) return;
  const auto has_tls = [](const auto* entry) { return !entry->first.empty() && entry->second.tls; };
  const objects::Quarantine quarantine(view, hosts_component);
  for (const auto& [kind, route] : list_routes(view)) {
    const std::string key = routing_key(kind->plural, route->metadata);
    if (quarantine.skips(key)) continue;
    const WorkMark mark = quarantine.mark(key);
    const auto spec = json::parse_or_null(route->spec.text());
    for (const auto& parent : parents_of(view, hosts, spec, route->metadata.namespace_, *kind)) {
      for (const auto& [listener, names] : parent.listeners) {
        const auto& secret = listener->certificate;
        if (!listener->secure || !listener->host.empty() || !listener->is_served() ||
            uses(*any, secret))
          continue;
        for (const auto& name : names)
          if (const auto host = hosts.all.find(name);
              host != hosts.all.end() && host->second.namespace_ == parent.gateway->namespace_ &&
              std::ranges::none_of(hosts.covering(name), has_tls))
            host->second.tls = Tls{.secret_namespace = secret.namespace_,
                                   .secret = secret.name,
                                   .object_namespace = parent.gateway->namespace_};
      }
    }
  }
}

// Reserves all hosts of the route for those of its parents that have one of these keys.
void reserve_for_parents(const objects::Quarantine::Keys& parents, const Resource& route,
                         std::map<std::string, Hosts>& by_namespace) {
  if (parents.empty()) return;
  const auto spec = json::parse_or_null(route.spec.text());
  for (const auto& to : list_at(spec, "parentRefs")) {
    meta::ObjectMeta gateway;
    gateway.namespace_ = text_at(to, "namespace", route.metadata.namespace_);
    gateway.name = text_at(to, "name");
    if (!parents.contains(routing_key("gateways", gateway))) continue;
    for (const auto& name : list_at(spec, "hostnames"))
      if (name.is_text() && !name.text().empty())
        reserve(by_namespace[gateway.namespace_], {{}, name.text(), gateway.namespace_});
  }
}

// Quarantined routes are not matched with listeners, so their release may attach any host.
void reserve_for_quarantined_routes(const objects::View& view, const Resource& gateway,
                                    std::map<std::string, Hosts>& by_namespace) {
  const objects::Quarantine quarantine(view, hosts_component);
  if (quarantine.skipped().empty()) return;
  const auto served = read_gateway(view, gateway);
  if (!served) return;
  for (const auto& [kind, route] : list_routes(view)) {
    if (!quarantine.skips(routing_key(kind->plural, route->metadata))) continue;
    const bool is_local = route->metadata.namespace_ == gateway.metadata.namespace_;
    const auto may_attach = [&](const Listener& listener) {
      return listener.host.empty() && (is_local || listener.routes_from != "Same");
    };
    if (std::ranges::any_of(served->listeners, may_attach))
      reserve_for_parents({routing_key("gateways", gateway.metadata)}, *route, by_namespace);
  }
}

// Returns one of the `added` hosts, which all have the same namespace, or an empty string.
std::string overlapping_host(const objects::View& view, const Hosts& added) {
  if (added.all.empty()) return "";
  const auto is_foreign = [&](const std::string& owner) {
    return !owner.empty() && owner != added.all.begin()->second.namespace_;
  };
  const auto hosts = Hosts::of(view);
  for (const auto& [name, host] : added.all)
    if (is_foreign(hosts->owner_of(name))) return name;
  for (const auto& [name, host] : hosts->all)
    if (const auto over = added.covering(name); !over.empty() && is_foreign(host.namespace_))
      return over[0]->first;
  return "";
}

}  // namespace

std::shared_ptr<const Hosts> Hosts::of(const objects::View& view) {
  return view.derived<Reused<Hosts>>()->value;
}

Hosts Hosts::build(const objects::View& view, const Hosts*) {
  std::multimap<HostPrecedence, objects::BoxPtr> by_age;
  const objects::Quarantine quarantine(view, hosts_component), routes(view, routes_component);
  const auto collect = [&](const objects::BoxPtr& box) {
    const std::string key = key_of_host_owner(*box);
    if (quarantine.skips(key)) return true;
    const WorkMark mark = quarantine.mark(key);
    if (const auto since = served_since(view, *box)) by_age.emplace(*since, box);
    return true;
  };
  view.each(objects::View::kind_of<networking::Ingress>(), "", collect);
  if (const auto kind = view.find_stored_kind(gateway_group, "gateways"))
    view.each(*kind, "", collect);
  Hosts hosts;
  const auto add = [&](const objects::BoxPtr& box) {
    const schema::Box& object = *box;
    if (object.is<networking::Ingress>()) hosts.ingresses_by_age.push_back(box);
    const std::string key = key_of_host_owner(object);
    const bool with_rules = object.is<networking::Ingress>() && !routes.skips(key);
    const WorkMark mark = (with_rules ? routes : quarantine).mark(key);
    if (with_rules || object.is<Resource>()) return hosts.add(view, object);
    const auto& ingress = object.as<networking::Ingress>();
    IngressReader(ingress.metadata, hosts).claim_hosts_only(ingress.spec);
  };
  auto next = by_age.begin();
  for (const auto& host : route_hosts(view)) {
    for (; next != by_age.end() && next->first <= host.since; ++next) add(next->second);
    reserve(hosts, host);
  }
  for (; next != by_age.end(); ++next) add(next->second);
  add_route_certificates(view, hosts);
  return hosts;
}

void Hosts::add(const objects::View& view, const schema::Box& object) {
  if (object.is<networking::Ingress>()) {
    const auto& ingress = object.as<networking::Ingress>();
    if (served_since(view, object)) IngressReader(ingress.metadata, *this).add(ingress.spec);
  } else if (auto gateway = read_gateway(view, object.as<Resource>())) {
    const auto& metadata = object.as<Resource>().metadata;
    for (auto& listener : gateway->listeners) {
      const Status added =
          listener.rejected ? Status() : add_listener(*this, metadata, listener, gateway->service);
      if (!added.ok()) listener.rejected = {"HostnameConflict", added.message()};
    }
    gateways[metadata.namespace_ + "/" + metadata.name] = std::move(*gateway);
  }
}

std::vector<const Hosts::Entry*> Hosts::covering(const std::string& name) const {
  std::vector<const Entry*> entries;
  for (const auto& pattern : patterns_of(name)) {
    const auto found = all.find(pattern);
    if (found == all.end()) continue;
    const Host& host = found->second;
    if (!pattern.empty() && !entries.empty() && host.namespace_ != entries[0]->second.namespace_)
      continue;
    if (host.has_listener() || host.of_route || pattern.empty() || pattern == name ||
        pattern == wildcard_of(name))
      entries.push_back(&*found);
  }
  return entries;
}

std::string Hosts::owner_of(const std::string& name) const {
  const auto entries = covering(name);
  return entries.empty() ? "" : entries[0]->second.namespace_;
}

std::string Hosts::shared_address_warning(const std::string& id, const Gateway& gateway) const {
  const auto is_other = [&](const auto& each) {
    return each.first != id && each.second.shares_addresses();
  };
  if (!gateway.shares_addresses() || std::ranges::none_of(gateways, is_other)) return "";
  return "This Gateway shares the addresses of the nodes with other Gateways, so the clients of "
         "each can reach the routes of all. To give a Gateway its own address, set spec.addresses "
         "to [{type: IPAddress}]";
}

std::string class_of(const networking::Ingress& ingress) {
  const auto* annotated = ingress.metadata.annotations.get(class_annotation);
  return annotated ? *annotated : ingress.spec.ingressClassName.value_or("shoal");
}

bool serves_class(const objects::View& view, const std::string& name) {
  const auto found = view.get<networking::IngressClass>("", name);
  return found ? found->spec.controller == "shoal.dev/ingress" : name == "shoal";
}

std::string exceeded_limit(const networking::IngressSpec& spec) {
  constexpr size_t rules_max = 1000, paths_max = 5000, tls_hosts_max = 10'000, wildcards_max = 256;
  size_t paths = 0, tls_hosts = 0, wildcards = 0;  // each wildcard needs its own certificate
  for (const auto& rule : spec.rules) {
    paths += rule.http ? rule.http->paths.size() : 0;
    wildcards += rule.host.starts_with('*');
  }
  for (const auto& tls : spec.tls) {
    tls_hosts += tls.hosts.size();
    for (const auto& name : tls.hosts) wildcards += name.starts_with('*');
  }
  if (spec.rules.size() > rules_max) return "it has more than 1,000 rules";
  if (spec.tls.size() > rules_max) return "it has more than 1,000 entries in spec.tls";
  if (paths > paths_max) return "it has more than 5,000 paths";
  if (tls_hosts > tls_hosts_max) return "it has more than 10,000 hosts in spec.tls";
  return wildcards > wildcards_max ? "it has more than 256 wildcards" : "";
}

std::vector<std::string> patterns_of(const std::string& host) {
  std::vector<std::string> patterns{host};
  constexpr size_t pattern_max_bytes = 253;  // the host of a request may be much longer
  const size_t start = host.size() - std::min(host.size(), pattern_max_bytes);
  for (size_t dot = host.find('.', start); dot != host.npos; dot = host.find('.', dot + 1))
    patterns.push_back("*" + host.substr(dot));
  patterns.emplace_back();
  return patterns;
}

std::string wildcard_of(const std::string& host) {
  return "*" + host.substr(std::min(host.find('.'), host.size()));
}

bool may_issue_certificate(const std::string& host) {
  return host.find('.') != std::string::npos && !host.ends_with(".default") &&
         !host.ends_with(".svc") && !host.ends_with(".cluster.local");
}

std::string contested_host(const objects::View& view, std::string_view plural,
                           const schema::Box& before, const schema::Box& after) {
  if (same_for_routing(before, after)) return "";
  const objects::Quarantine quarantine(view, hosts_component), routes(view, routes_component);
  if (after.is<Resource>()) {
    const auto known = route_hosts(view);
    std::map<std::string, Hosts> by_namespace;
    for (const auto& host : route_hosts(view, &after.as<Resource>()))
      if (!known.contains(host)) reserve(by_namespace[host.gateway_namespace], host);
    // The listeners of a quarantined Gateway are unknown, so its release may attach any host.
    if (find_route_kind(plural))
      reserve_for_parents(quarantine.skipped(), after.as<Resource>(), by_namespace);
    else if (before.as<Resource>().spec.text() != after.as<Resource>().spec.text())
      reserve_for_quarantined_routes(view, after.as<Resource>(), by_namespace);
    for (const auto& [namespace_, hosts] : by_namespace)
      if (auto host = overlapping_host(view, hosts); !host.empty()) return host;
  }
  if (find_route_kind(plural)) return "";
  Hosts old, added;
  // Reading a quarantined object would crash the update that repairs it.
  const std::string key = key_of_host_owner(before);
  const bool readable = !quarantine.skips(key) && !routes.skips(key);
  // A move to an older class strengthens all claims of the object, so they count as new.
  if (readable && served_since(view, before) <= served_since(view, after)) old.add(view, before);
  added.add(view, after);
  if (!default_tls(old) && takes_default_certificate(view, added)) return std::string(any_host);
  std::erase_if(added.all, [&](const auto& each) {
    return each.first.empty() || old.all.contains(each.first);
  });
  return overlapping_host(view, added);
}

}  // namespace shoal::routing
