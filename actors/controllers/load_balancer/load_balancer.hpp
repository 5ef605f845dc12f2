#pragma once
// Assigns addresses to Services of type LoadBalancer, from the pool in the ConfigMap
// kube-system/shoal-load-balancers. An IPAddress object records each assignment. Its name is the
// address, so two Services get the same one only if they ask to share it (annotations.cpp). The
// annotation shoal.dev/services of the IPAddress then lists them in the order of their arrival.
// Without a pool, the nodes serve them at their own addresses (at_nodes.hpp). Pure.

#include <map>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/load_balancer/at_nodes.hpp"
#include "schema/base/result.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::controllers {

using api::needs_address;

// Whether the object records the address of a load balancer.
bool is_load_balancer_address(const networking::IPAddress& address);

// The assigned addresses. Get this with View::derived().
struct LoadBalancerAddresses {
  static constexpr std::string_view sources[] = {"networking.k8s.io/ipaddresses/"};
  static LoadBalancerAddresses derive(const objects::View& view);
  std::map<std::string, uint32_t> by_service;  // by namespace/name
};

struct LoadBalancerController {
  static constexpr std::string_view name = "load-balancer";
  static std::vector<const schema::Kind*> primaries();
  struct Observed {
    objects::Typed<core::Service> service;
    objects::Typed<networking::IPAddress> assigned;
    // The address that the Service should have; empty: none. After an error, it keeps its own.
    Result<std::string> wanted = std::string();
    // The status has the address of another Service. A race with a release can leave it there.
    bool shows_lost_address = false;
    std::string name;  // of the Service, which may have been deleted
    // The Service can no longer share `assigned` with those that had it earlier.
    bool must_leave = false;
    objects::Typed<networking::IPAddress> shared;  // `wanted`, if other Services have it
    AtNodes at_nodes;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// annotations.cpp: reads the annotations with which manifests for MetalLB, Cilium and kube-vip ask
// for a shared address.

// Services with the same key want to share an address. Empty: the Service shares with none.
std::string sharing_key(const core::Service& service);

// Whether both Services are in one namespace, have the same key and different ports, and can be
// served by the same nodes. A key is no secret, so it must not let another namespace in.
bool can_share_address(const core::Service& one, const core::Service& other);

// Whether the Service asks to share its address with other namespaces, which has no effect.
bool asks_to_share_across_namespaces(const core::Service& service);

}  // namespace shoal::controllers
