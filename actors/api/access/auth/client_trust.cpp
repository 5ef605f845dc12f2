#include "actors/api/access/auth/client_trust.hpp"

#include <algorithm>

#include "schema/base/escaping.hpp"

namespace shoal::api {
namespace {

bool is_issued_by(const tls::Identity& peer, const std::vector<std::string>& authorities) {
  return std::ranges::find_first_of(peer.issuers, authorities) != peer.issuers.end();
}

// Returns the values that are not empty, in the order of `names`.
std::vector<std::string> header_values(HeaderFields headers,
                                       const std::vector<std::string>& names) {
  std::vector<std::string> values;
  for (const auto& wanted : names)
    for (const auto& [name, value] : headers)
      if (name == wanted && !value.empty()) values.push_back(value);
  return values;
}

}  // namespace

bool ClientTrust::is_user(const tls::Identity& peer) const {
  return is_issued_by(peer, user_authorities);
}

bool ClientTrust::is_proxy(const tls::Identity& peer) const {
  return is_issued_by(peer, proxy_authorities) &&
         (proxy_names.empty() || std::ranges::count(proxy_names, peer.common_name));
}

std::optional<Caller> ClientTrust::proxied_user(const tls::Identity& peer,
                                                HeaderFields headers) const {
  if (!is_proxy(peer)) return std::nullopt;
  const auto users = header_values(headers, user_headers);
  const auto uids = header_values(headers, uid_headers);
  if (users.empty()) return std::nullopt;
  Caller caller{users[0], uids.empty() ? "" : uids[0], header_values(headers, group_headers)};
  for (const auto& prefix : extra_prefixes)
    for (const auto& [name, value] : headers)
      if (name.starts_with(prefix))
        caller.extra[percent_decode_leniently(name.substr(prefix.size()))].push_back(value);
  if (caller.user != "system:anonymous" && !caller.in_group(group_unauthenticated) &&
      !caller.in_group(group_authenticated))
    caller.groups.emplace_back(group_authenticated);
  return caller;
}

bool ClientTrust::is_proxy_header(std::string_view name) const {
  for (const auto* names : {&user_headers, &uid_headers, &group_headers})
    if (std::ranges::count(*names, name)) return true;
  return std::ranges::any_of(extra_prefixes,
                             [&](const auto& one) { return name.starts_with(one); });
}

}  // namespace shoal::api
