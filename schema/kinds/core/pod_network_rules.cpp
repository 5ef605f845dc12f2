#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod_checks.hpp"

namespace shoal {
namespace {

constexpr size_t nameservers_max = 3;
constexpr size_t searches_max = 32;
constexpr size_t searches_max_bytes = 2048;
constexpr size_t domain_max_bytes = 253;

// Search domains may contain underscores, although host names may not.
schema::FieldErrors check_search(std::string domain) {
  if (domain == ".") return {};
  if (domain.ends_with('.')) domain.pop_back();
  const auto is_label = [](std::string_view label) {
    if (label.starts_with('_')) label.remove_prefix(1);
    return !label.empty() && is_alphanumeric(label, "-_") &&
           is_alphanumeric(std::string{label.front(), label.back()});
  };
  if (domain.size() > domain_max_bytes) return {"must be no more than 253 characters"};
  if (to_lower(domain) == domain && std::ranges::all_of(split_at(domain, '.'), is_label)) return {};
  return {
      "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' "
      "or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex "
      "used for validation is "
      "'_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*')"};
}

void validate_searches(const std::vector<std::string>& searches, const std::string& path,
                       FieldErrors& errors) {
  size_t bytes = searches.empty() ? 0 : searches.size() - 1;  // the spaces between them
  for (const std::string& search : searches) bytes += search.size();
  if (searches.size() > searches_max)
    errors.push_back(
        schema::invalid(path, as_json(searches), "must not have more than 32 search paths"));
  if (bytes > searches_max_bytes)
    errors.push_back(schema::invalid(
        path, as_json(searches),
        "must not have more than 2048 characters (including spaces) in the search list"));
  for (size_t i = 0; i < searches.size(); ++i)
    add_invalid(errors, path + "[" + std::to_string(i) + "]", searches[i],
                check_search(searches[i]));
}

}  // namespace

void validate_dns(const core::PodSpec& spec, const std::string& path, FieldErrors& errors) {
  const std::string place = path + ".dnsConfig";
  const std::string servers = place + ".nameservers";
  const bool own = spec.dnsPolicy == "None";
  if (own && !spec.dnsConfig)
    errors.push_back(schema::required(place, "must provide `dnsConfig` when `dnsPolicy` is None"));
  if (!spec.dnsConfig) return;
  const core::PodDNSConfig& config = *spec.dnsConfig;
  if (own && config.nameservers.empty())
    return errors.push_back(schema::required(
        servers, "must provide at least one DNS nameserver when `dnsPolicy` is None"));
  if (config.nameservers.size() > nameservers_max)
    errors.push_back(schema::invalid(servers, as_json(config.nameservers),
                                     "must not have more than 3 nameservers"));
  for (size_t i = 0; i < config.nameservers.size(); ++i)
    add_invalid(errors, servers + "[" + std::to_string(i) + "]", config.nameservers[i],
                schema::check_ip(config.nameservers[i]));
  validate_searches(config.searches, place + ".searches", errors);
  for (size_t i = 0; i < config.options.size(); ++i)
    if (config.options[i].name.empty())
      errors.push_back(schema::required(item_path(place, "options", i), "must not be empty"));
}

void validate_host_aliases(const core::PodSpec& spec, const std::string& path,
                           FieldErrors& errors) {
  for (size_t i = 0; i < spec.hostAliases.size(); ++i) {
    const auto& [address, names] = spec.hostAliases[i];
    add_invalid(errors, item_path(path, "hostAliases", i) + ".ip", address,
                schema::check_ip(address));
    for (size_t k = 0; k < names.size(); ++k)
      add_invalid(errors, item_path(item_path(path, "hostAliases", i), "hostnames", k), names[k],
                  schema::check_dns1123_subdomain(names[k]));
  }
}

}  // namespace shoal
