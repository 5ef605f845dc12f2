#include "actors/routing/gateway.hpp"

#include <algorithm>
#include <map>

#include "schema/base/ipv4.hpp"
#include "schema/base/sha256.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::routing {
namespace {

constexpr size_t gateway_listeners_max = 64;  // as in the published definitions

ResourcePtr resource_in(const objects::BoxPtr& box) {
  return box ? ResourcePtr(box, &box->as<Resource>()) : nullptr;
}

// An index of all ReferenceGrants. Its size is linear in theirs.
class Grants {
 public:
  static constexpr std::string_view sources[] = {"gateway.networking.k8s.io/referencegrants/"};

  static Grants derive(const objects::View& view) {
    Grants grants;
    size_t number = 0;
    for (const auto& grant : list_resources(view, "referencegrants")) {
      const auto& namespace_ = grant->metadata.namespace_;
      const auto spec = json::parse_or_null(grant->spec.text());
      for (const auto& each : list_at(spec, "from"))
        if (text_at(each, "group") == gateway_group)
          grants.from_[{namespace_, text_at(each, "kind"), text_at(each, "namespace")}].push_back(
              number);
      for (const auto& each : list_at(spec, "to")) {
        const auto name = each.find("name") ? std::optional(text_at(each, "name")) : std::nullopt;
        if (text_at(each, "group").empty())
          grants.to_[{namespace_, text_at(each, "kind"), name}].push_back(number);
      }
      ++number;
    }
    return grants;
  }

  bool allow(const Reference& to, const std::string& kind, const std::string& from_kind,
             const std::string& from_namespace) const {
    const auto from = from_.find({to.namespace_, from_kind, from_namespace});
    const auto allow_name = [&](std::optional<std::string> name) {
      const auto found = to_.find({to.namespace_, kind, std::move(name)});
      return found != to_.end() && overlap(from->second, found->second);
    };
    return from != from_.end() && (allow_name(to.name) || allow_name(std::nullopt));
  }

 private:
  using Numbers = std::vector<size_t>;  // of grants, sorted
  static bool overlap(const Numbers& a, const Numbers& b) {
    if (a.size() > b.size()) return overlap(b, a);
    return std::ranges::any_of(a, [&](size_t each) { return std::ranges::binary_search(b, each); });
  }

  // By the namespace of the grant, a kind, and the namespace of a source or the name of a target.
  std::map<std::tuple<std::string, std::string, std::optional<std::string>>, Numbers> from_, to_;
};

schema::LabelSelector read_selector(const json::Value& tree) {
  meta::LabelSelector given;
  if (!tree.is_object() || !schema::decode_json_tree(tree, given.descriptor(), &given, {}).ok())
    return schema::LabelSelector::nothing();
  auto selector = schema::label_selector_of(given);
  return selector.ok() ? std::move(*selector) : schema::LabelSelector::nothing();
}

Problem check_tls(const json::Value& tls) {
  if (text_at(tls, "mode", "Terminate") != "Terminate")
    return {"UnsupportedValue", "Only the TLS mode Terminate is supported"};
  if (const auto other = unknown_member(tls, {"mode", "certificateRefs"}); !other.empty())
    return {"UnsupportedValue", "The field tls." + other + " is not supported"};
  if (list_at(tls, "certificateRefs").size() != 1)
    return {"UnsupportedValue", "The listener must have exactly one certificate"};
  return {};
}

Listener read_listener(const objects::View& view, const json::Value& from,
                       const std::string& namespace_) {
  const auto protocol = text_at(from, "protocol");
  Listener listener{text_at(from, "name"), text_at(from, "hostname"), integer_at(from, "port"),
                    protocol == "HTTPS"};
  if (protocol != "HTTP" && !listener.secure) {
    listener.rejected = {"UnsupportedProtocol", "Only HTTP and HTTPS are supported"};
    return listener;
  }
  const auto& allowed = at(from, "allowedRoutes");
  listener.routes_from = text_at(at(allowed, "namespaces"), "from", "Same");
  listener.namespaces = read_selector(at(at(allowed, "namespaces"), "selector"));
  const auto& kinds = list_at(allowed, "kinds");
  if (kinds.empty())
    for (const auto* kind : route_kinds) listener.kinds.insert(kind->name);
  for (const auto& kind : kinds) {
    const auto* known = std::ranges::find(route_kinds, text_at(kind, "kind"), &RouteKind::name);
    if (text_at(kind, "group", gateway_group) == gateway_group && known != std::end(route_kinds))
      listener.kinds.insert((*known)->name);
    else
      listener.other_kinds = {"InvalidRouteKinds", "Only HTTPRoutes and GRPCRoutes are supported"};
  }
  if (listener.secure) listener.rejected = check_tls(at(from, "tls"));
  if (listener.secure && !listener.rejected)
    listener.certificate = resolve(view, list_at(at(from, "tls"), "certificateRefs")[0], "Secret",
                                   "Gateway", namespace_);
  if (auto& reason = listener.certificate.problem.reason; reason == "InvalidKind")
    reason = "InvalidCertificateRef";
  return listener;
}

// With these, users of MetalLB, Cilium and kube-vip choose an address or a pool.
bool is_address_annotation(std::string_view key) {
  for (const char* prefix : {"metallb.io/", "metallb.universe.tf/", "lbipam.cilium.io/",
                             "io.cilium/lb-ipam-", "kube-vip.io/"})
    if (key.starts_with(prefix)) return true;
  return false;
}

Problem read_address(const meta::ObjectMeta& metadata, const json::Value& spec, Gateway& gateway) {
  for (const auto& [key, value] : metadata.annotations)
    if (is_address_annotation(key)) gateway.service_annotations[key] = value;
  const auto copy = [&](std::string_view field, api::StringMap<std::string>& to) {
    if (const auto& given = at(at(spec, "infrastructure"), field); given.is_object())
      for (const auto& member : given.members()) to[member.key] = member.value.text_or_empty();
  };
  copy("labels", gateway.service_labels);
  copy("annotations", gateway.service_annotations);
  const auto& addresses = list_at(spec, "addresses");
  bool asks = !addresses.empty();
  for (const auto& [key, value] : gateway.service_annotations) {
    if (!is_address_annotation(key)) continue;
    asks = true;
    if (key.find("shar") != key.npos)
      return {"UnsupportedAddress", "A Gateway cannot share its address; remove " + key};
  }
  if (asks) gateway.service = metadata.namespace_ + "/" + gateway_service_name(metadata.name);
  if (addresses.empty()) return {};
  gateway.wanted_address = text_at(addresses[0], "value");
  if (addresses.size() > 1 || text_at(addresses[0], "type", "IPAddress") != "IPAddress" ||
      !(gateway.wanted_address.empty() || parse_ipv4(gateway.wanted_address)))
    return {"UnsupportedAddress", "A Gateway can ask for one IPv4 address of the type IPAddress"};
  return {};
}

Problem check_gateway(const json::Value& spec) {
  if (list_at(spec, "listeners").size() > gateway_listeners_max)
    return {"Invalid", "A Gateway can have 64 listeners. Split it into several Gateways"};
  if (at(spec, "infrastructure").find("parametersRef"))
    return {"InvalidParameters", "Parameters are not supported"};
  if (text_at(at(at(spec, "allowedListeners"), "namespaces"), "from", "None") != "None")
    return {"Invalid", "ListenerSets are not supported"};
  const auto other = unknown_member(
      spec, {"gatewayClassName", "listeners", "addresses", "infrastructure", "allowedListeners"});
  if (!other.empty()) return {"Invalid", "The field spec." + other + " is not supported"};
  return {};
}

}  // namespace

ResourcePtr get_resource(const objects::View& view, std::string_view plural,
                         std::string_view namespace_, std::string_view name) {
  const auto kind = view.find_stored_kind(gateway_group, plural);
  return kind ? resource_in(view.get(*kind, namespace_, name)) : nullptr;
}

std::vector<ResourcePtr> list_resources(const objects::View& view, std::string_view plural,
                                        std::string_view namespace_) {
  std::vector<ResourcePtr> all;
  if (const auto kind = view.find_stored_kind(gateway_group, plural))
    view.each(*kind, namespace_, [&](const objects::BoxPtr& box) {
      all.push_back(resource_in(box));
      return true;
    });
  std::ranges::stable_sort(all, {},
                           [](const auto& each) { return each->metadata.creationTimestamp; });
  return all;
}

const RouteKind* find_route_kind(std::string_view plural) {
  const auto* found = std::ranges::find(route_kinds, plural, &RouteKind::plural);
  return found == std::end(route_kinds) ? nullptr : *found;
}

std::vector<std::pair<const RouteKind*, ResourcePtr>> list_routes(const objects::View& view) {
  std::vector<std::pair<const RouteKind*, ResourcePtr>> all;
  for (const auto* kind : route_kinds)
    for (auto& route : list_resources(view, kind->plural)) all.emplace_back(kind, std::move(route));
  std::ranges::stable_sort(
      all, {}, [](const auto& each) { return each.second->metadata.creationTimestamp; });
  return all;
}

Reference resolve(const objects::View& view, const json::Value& reference, const std::string& kind,
                  const std::string& from_kind, const std::string& from_namespace) {
  Reference to{text_at(reference, "namespace", from_namespace), text_at(reference, "name")};
  if (!text_at(reference, "group").empty() || text_at(reference, "kind", kind) != kind ||
      to.namespace_.empty() || to.name.empty())
    return {.problem = {"InvalidKind", "The reference to " + to.name + " must name a " + kind}};
  if (to.namespace_ == from_namespace) return to;
  if (view.derived<Grants>()->allow(to, kind, from_kind, from_namespace)) return to;
  return {.problem = {"RefNotPermitted", "No ReferenceGrant allows the use of the " + kind + " " +
                                             to.namespace_ + "/" + to.name}};
}

std::string unknown_member(const json::Value& object,
                           std::initializer_list<std::string_view> known) {
  if (object.is_object())
    for (const auto& member : object.members())
      if (std::ranges::count(known, member.key) == 0) return member.key;
  return "";
}

// The name of a Gateway may be longer than that of a Service, and may contain dots.
std::string gateway_service_name(const std::string& gateway) {
  std::string start = gateway.substr(0, 40);
  std::ranges::replace(start, '.', '-');
  return std::string(gateway_service_prefix) + start + "-" + sha256_hex(gateway).substr(0, 8);
}

std::optional<Problem> check_class(const Resource& gateway_class) {
  const auto spec = json::parse_or_null(gateway_class.spec.text());
  if (text_at(spec, "controllerName") != gateway_controller) return std::nullopt;
  if (spec.find("parametersRef"))
    return Problem{"InvalidParameters", "Parameters of a GatewayClass are not supported"};
  return Problem();
}

std::optional<Gateway> read_gateway(const objects::View& view, const Resource& object) {
  const auto spec = json::parse_or_null(object.spec.text());
  const auto its_class =
      get_resource(view, "gatewayclasses", "", text_at(spec, "gatewayClassName"));
  const auto problem = its_class ? check_class(*its_class) : std::nullopt;
  if (!problem) return std::nullopt;
  const auto created = object.metadata.creationTimestamp;
  Gateway gateway{object.metadata.namespace_,
                  *problem ? *problem : check_gateway(spec),
                  {},
                  {std::max(created, its_class->metadata.creationTimestamp), created}};
  if (!gateway.rejected) gateway.rejected = read_address(object.metadata, spec, gateway);
  for (const auto& each : list_at(spec, "listeners")) {
    auto& listener = gateway.listeners.emplace_back(read_listener(view, each, gateway.namespace_));
    if (gateway.rejected) listener.rejected = gateway.rejected;
  }
  return gateway;
}

}  // namespace shoal::routing
