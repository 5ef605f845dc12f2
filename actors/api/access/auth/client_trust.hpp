#pragma once
// ClientTrust says what a verified client certificate proves. Depending on its authority, it
// identifies a user, or a front proxy that names the user in headers. Pure.

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "actors/net/tls/identity.hpp"

namespace shoal::api {

using HeaderFields = std::span<const std::pair<std::string, std::string>>;

// Authorities are given by their fingerprints, as in tls::Identity. Header names are in lower case.
struct ClientTrust {
  std::vector<std::string> user_authorities;
  std::vector<std::string> proxy_authorities;
  std::vector<std::string> proxy_names;  // common names; empty: all
  std::vector<std::string> user_headers, uid_headers, group_headers, extra_prefixes;

  bool is_user(const tls::Identity& peer) const;
  bool is_proxy(const tls::Identity& peer) const;
  // Returns nothing if the peer is not a front proxy, or if it names no user.
  std::optional<Caller> proxied_user(const tls::Identity& peer, HeaderFields headers) const;
  // Whether front proxies describe users with this header.
  bool is_proxy_header(std::string_view name) const;
};

}  // namespace shoal::api
