// The cluster addresses and IP families of Services.

#include <set>

#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

constexpr size_t families_max = 2;

bool is_v6(std::string_view address) {
  return address.find(':') != std::string_view::npos;
}

std::string shown(const std::vector<std::string>& texts) {
  return texts.empty() ? "null" : as_json(texts);
}

void validate_first(const core::ServiceSpec& spec, const std::string& path, FieldErrors& errors) {
  if (spec.clusterIP.empty() && !spec.clusterIPs.empty())
    errors.push_back(schema::invalid(path, shown(spec.clusterIPs),
                                     "must be empty when `clusterIP` is not specified"));
  else if (!spec.clusterIP.empty() && spec.clusterIPs.empty())
    errors.push_back(schema::required(path));
  else if (!spec.clusterIP.empty() && spec.clusterIPs.front() != spec.clusterIP)
    errors.push_back(
        schema::invalid(path, shown(spec.clusterIPs), "first value must match `clusterIP`"));
}

void validate_families(const core::ServiceSpec& spec, const std::string& path,
                       FieldErrors& errors) {
  if (spec.ipFamilyPolicy)
    add_unless_one_of(errors, path + ".ipFamilyPolicy", *spec.ipFamilyPolicy,
                      {"PreferDualStack", "RequireDualStack", "SingleStack"});
  std::set<std::string_view> seen;
  for (size_t i = 0; i < spec.ipFamilies.size(); ++i) {
    const std::string& family = spec.ipFamilies[i];
    const std::string place = item_path(path, "ipFamilies", i);
    if (family != "IPv4" && family != "IPv6")
      errors.push_back(schema::not_supported(place, schema::quoted(family), {"IPv4", "IPv6"}));
    if (!seen.insert(family).second)
      errors.push_back(schema::duplicate(place, schema::quoted(family)));
  }
}

// Returns whether all are addresses. Otherwise, further messages would be misleading.
bool validate_each(const core::ServiceSpec& spec, const std::string& path, FieldErrors& errors) {
  bool valid = true;
  for (size_t i = 0; i < spec.clusterIPs.size(); ++i) {
    const std::string& address = spec.clusterIPs[i];
    if (i == 0 && address == "None") {
      if (spec.clusterIPs.size() == 1) continue;
      errors.push_back(
          schema::invalid(path, shown(spec.clusterIPs), "'None' must be the first and only value"));
      valid = false;
      continue;
    }
    const schema::FieldErrors wrong = schema::check_ip(address);
    add_invalid(errors, path + "[" + std::to_string(i) + "]", address, wrong);
    valid &= wrong.empty();
  }
  if (spec.clusterIPs.size() > families_max)
    errors.push_back(schema::invalid(path, shown(spec.clusterIPs), "may only hold up to 2 values"));
  return valid;
}

}  // namespace

void validate_balancer_address(const std::string& ip, const std::string& hostname,
                               const std::string& path, FieldErrors& errors) {
  if (!ip.empty()) add_invalid(errors, path + ".ip", ip, schema::check_ip(ip));
  if (hostname.empty()) return;
  add_invalid(errors, path + ".hostname", hostname, schema::check_dns1123_subdomain(hostname));
  if (schema::check_ip(hostname).empty())
    errors.push_back(schema::invalid(path + ".hostname", schema::quoted(hostname),
                                     "must be a DNS name, not an IP address"));
}

void validate_service_addresses(const core::ServiceSpec& spec, const std::string& path,
                                FieldErrors& errors) {
  if (spec.type == "ExternalName") return;
  const std::string list = path + ".clusterIPs";
  const auto& addresses = spec.clusterIPs;
  validate_first(spec, list, errors);
  validate_families(spec, path, errors);
  if (!validate_each(spec, list, errors) || spec.clusterIP == "None") return;
  if (addresses.size() == families_max && is_v6(addresses[0]) == is_v6(addresses[1]))
    errors.push_back(schema::invalid(list, shown(addresses),
                                     "may specify no more than one IP for each IP family"));
  for (size_t i = 0; i < addresses.size() && i < spec.ipFamilies.size(); ++i) {
    const std::string& family = spec.ipFamilies[i];
    if (family != (is_v6(addresses[i]) ? "IPv4" : "IPv6")) continue;
    const std::string index = "[" + std::to_string(i) + "]";
    errors.push_back(schema::invalid(
        list + index, schema::quoted(addresses[i]),
        "expected an " + family + " value as indicated by `ipFamilies" + index + "`"));
  }
}

}  // namespace shoal
