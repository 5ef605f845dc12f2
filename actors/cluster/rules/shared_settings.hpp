#pragma once
// The flags of shoald that all nodes of a cluster must have in common. A member tells them to each
// machine that has a join token, so none of them may contain a secret. Pure.

#include <algorithm>
#include <string_view>

namespace shoal::cluster {

inline bool is_shared_setting(std::string_view name) {
  constexpr std::string_view names[] = {"cluster-cidr",
                                        "cluster-dns",
                                        "disable-admission-plugins",
                                        "early-replacement-seconds",
                                        "enable-admission-plugins",
                                        "encrypt",
                                        "event-ttl-seconds",
                                        "history-seconds",
                                        "lease-bound-statefulsets",
                                        "service-cluster-ip-range",
                                        "tls-san",
                                        "vxlan"};
  return std::ranges::count(names, name) > 0;
}

}  // namespace shoal::cluster
