#pragma once
// The ConfigMap kube-system/shoal-api says how clients reach the API without naming a node
// (docs/how-to/api-address.md). Pure.

#include <optional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::core {
struct ConfigMap;
}
namespace shoal::objects {
class View;
}

namespace shoal::api {

inline constexpr const char* api_settings_name = "shoal-api";
inline constexpr std::string_view api_settings_key = "/configmaps/kube-system/shoal-api";
inline constexpr size_t api_names_max = 32;

struct ApiSettings {
  // The key `address`: an IPv4 address that one node at a time announces.
  std::optional<uint32_t> address;
  // The key `names`: DNS names and IPv4 addresses that lead to nodes in another way.
  std::vector<std::string> names;

  // Returns the address and the names. The certificate of every node contains them, and
  // kubeconfigs name the first one.
  std::vector<std::string> hosts() const;
  bool operator==(const ApiSettings&) const = default;
};

// The error is `invalid`, and names the key.
Result<ApiSettings> parse_api_settings(const core::ConfigMap& config);
// Also refuses an address that belongs to a node, a pod or a Service.
Status check_api_settings(const core::ConfigMap& config, const objects::View& view);
// Returns empty settings if the ConfigMap is missing or invalid.
ApiSettings api_settings_of(const objects::View& view);

// Returns the JSON of the ConfigMap for the flag --api-address. An IPv4 address becomes `address`,
// and a DNS name becomes `names`. The error is bad_request.
Result<std::string> api_settings_json(const std::string& host);

}  // namespace shoal::api
