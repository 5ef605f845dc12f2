#pragma once
// The settings of the cluster's DNS, which are in the ConfigMap kube-system/shoal-dns
// (docs/reference/dns.md). Pure.

#include <map>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::core {
struct ConfigMap;
}
namespace shoal::objects {
class View;
}

namespace shoal::dns {

inline constexpr std::string_view settings_name = "shoal-dns";
// It keeps working when the cluster gets another domain, because certificates and tokens name it.
inline constexpr std::string_view default_domain = "cluster.local";

struct Settings {
  // Names are in lower case and have no final dot. Servers are "ADDRESS" or "ADDRESS@PORT".
  std::string domain{default_domain};
  std::map<std::string, std::vector<std::string>> stub_domains;
  std::vector<std::string> upstreams;  // empty: those in the node's resolv.conf
  bool operator==(const Settings&) const = default;
};

// The error is `invalid`. It names the key, and says what the key must contain.
Result<Settings> parse_settings(const core::ConfigMap& map);
// Returns the defaults if the ConfigMap does not exist.
Result<Settings> settings_of(const objects::View& view);
// Returns the default if the settings are invalid, which they can be only if admission was off.
std::string cluster_domain_of(const objects::View& view);

}  // namespace shoal::dns
