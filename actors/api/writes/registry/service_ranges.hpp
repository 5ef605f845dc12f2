#pragma once
// The ranges from which Services get their ClusterIPs: those of all ServiceCIDRs that are ready.
// Pure.

#include <array>
#include <string_view>
#include <vector>

#include "schema/base/ipv4.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

inline constexpr std::string_view default_service_cidr = "kubernetes";  // name of the ServiceCIDR
inline constexpr Ipv4Range default_service_range{10u << 24 | 96u << 16, 16};

struct ServiceRanges {
  std::vector<Ipv4Range> ready;

  // For View::derived().
  static constexpr std::array<std::string_view, 1> sources = {"networking.k8s.io/servicecidrs/"};
  static ServiceRanges derive(const objects::View& view);
};

// Returns the range of the cluster's own ServiceCIDR, or `otherwise` if that does not exist yet.
Ipv4Range cluster_service_range(const objects::View& view, const Ipv4Range& otherwise);

}  // namespace shoal::api
