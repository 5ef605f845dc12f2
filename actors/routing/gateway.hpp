#pragma once
// Reads Gateways and what they refer to. Users install the definitions of the Gateway API, so its
// objects are JSON, and nothing here relies on their validation. Pure.

#include <set>

#include "schema/base/json/lookup.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {

inline constexpr const char* gateway_group = "gateway.networking.k8s.io";
inline constexpr const char* gateway_controller = "shoal.dev/gateway";

using Resource = custom::CustomResource;
using ResourcePtr = std::shared_ptr<const Resource>;

// These functions return nothing while the kind's definition is not installed. Lists begin with the
// oldest object.
ResourcePtr get_resource(const objects::View& view, std::string_view plural,
                         std::string_view namespace_, std::string_view name);
std::vector<ResourcePtr> list_resources(const objects::View& view, std::string_view plural,
                                        std::string_view namespace_ = "");

struct RouteKind {
  std::string_view name, plural;
};
inline constexpr RouteKind http_routes{"HTTPRoute", "httproutes"};
inline constexpr RouteKind grpc_routes{"GRPCRoute", "grpcroutes"};
inline constexpr const RouteKind* route_kinds[] = {&http_routes, &grpc_routes};
const RouteKind* find_route_kind(std::string_view plural);  // null for other resources
// Returns the routes of all kinds, the oldest first.
std::vector<std::pair<const RouteKind*, ResourcePtr>> list_routes(const objects::View& view);

// Why a condition of the Gateway API is false.
struct Problem {
  std::string reason, message;
  explicit operator bool() const { return !reason.empty(); }
};

// A reference to a Secret or a Service. One to another namespace needs a ReferenceGrant.
struct Reference {
  std::string namespace_, name;
  Problem problem;  // InvalidKind or RefNotPermitted
};
Reference resolve(const objects::View& view, const json::Value& reference, const std::string& kind,
                  const std::string& from_kind, const std::string& from_namespace);

// Returns the name of a member that is not among the `known` ones, or an empty string.
std::string unknown_member(const json::Value& object,
                           std::initializer_list<std::string_view> known);

struct Listener {
  std::string name;
  std::string host;  // a name or a wildcard; empty: any
  int64_t port = 0;
  bool secure = false;
  Reference certificate;
  std::string routes_from;           // All, Same or Selector
  schema::LabelSelector namespaces;  // for Selector
  std::set<std::string_view> kinds;  // the names of the RouteKinds that it allows
  Problem rejected, other_kinds;

  bool is_served() const { return !rejected && !certificate.problem; }
};

// Decides which object gets a host that several objects use. The smaller value wins.
struct HostPrecedence {
  api::Time served;   // since when both the object and its class have existed
  api::Time created;  // decides between objects that are older than their class
  auto operator<=>(const HostPrecedence&) const = default;
};

struct Gateway {
  std::string namespace_;
  Problem rejected;  // also applies to each listener
  std::vector<Listener> listeners;
  HostPrecedence since;
  // If the Gateway asks for an address: namespace/name of the Service that gets it.
  std::string service = {};
  std::string wanted_address = {};  // empty: any address of the pool
  api::StringMap<std::string> service_labels = {}, service_annotations = {};

  bool shares_addresses() const { return !rejected && service.empty(); }
};

// Returns the name of the Service for a Gateway with this name.
inline constexpr std::string_view gateway_service_prefix = "gateway-";
std::string gateway_service_name(const std::string& gateway);

// Both return nothing if another controller is responsible.
std::optional<Problem> check_class(const Resource& gateway_class);
std::optional<Gateway> read_gateway(const objects::View& view, const Resource& gateway);

}  // namespace shoal::routing
