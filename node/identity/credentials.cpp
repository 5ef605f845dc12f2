#include "node/identity/credentials.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "actors/api/writes/registry/service_ranges.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::identity {
namespace {

struct StaticToken {
  std::string hash;  // of the token, so that the token itself is not kept in memory
  api::Caller caller;
};

// A comma at the end does not start another field.
std::vector<std::string> comma_separated(std::string_view text) {
  auto fields = split_at(text, ',');
  if (fields.back().empty()) fields.pop_back();
  return {fields.begin(), fields.end()};
}

Result<StaticToken> parse_token_line(std::string_view line) {
  auto quote = line.find('"');
  auto fields = comma_separated(line.substr(0, quote));
  if (fields.size() < 3 || fields[0].empty())
    return Status(Code::invalid, "a line of the token file is not token,user,uid[,\"groups\"]");
  StaticToken token{sha256_hex(fields[0]), {fields[1], fields[2], {}}};
  if (quote != std::string::npos) {
    auto groups = line.substr(quote + 1);
    groups = groups.substr(0, groups.find('"'));
    token.caller.groups = comma_separated(groups);
  } else if (fields.size() > 3 && !fields[3].empty()) {
    token.caller.groups = {fields[3]};  // a single group needs no quotes
  }
  return token;
}

// Reads a file that the user provides. Its permissions are not checked.
Result<std::string> read_user_file(const std::string& path) {
  std::string text = read_file(path);
  if (text.empty()) return Status(Code::not_found, path + ": cannot be read, or is empty");
  return text;
}

// Such as [2001:db8::1].
bool is_ipv6_host(const std::string& host) {
  in6_addr ignored{};
  return host.starts_with('[') && host.ends_with(']') && host.find('\0') == host.npos &&
         inet_pton(AF_INET6, host.substr(1, host.size() - 2).c_str(), &ignored) == 1;
}

// An empty host stands for this node.
std::string kubeconfig_for(const std::string& trusted_pem, const tls::KeyPair& admin,
                           const options::Options& options, std::string host, uint16_t port) {
  if (host.empty())
    host = options.listen_api.host == "0.0.0.0" ? options.advertise : options.listen_api.host;
  const auto names = server_names(options);
  const bool certified =
      options.tls_cert_file.empty() &&
      std::ranges::count(names.dns, host) + std::ranges::count(names.ips, host) > 0;
  // For the internal name, every node presents a certificate of the cluster's authority.
  return print_kubeconfig("shoal", host + ":" + std::to_string(port), trusted_pem, admin,
                          certified ? "" : internal_server_name);
}

}  // namespace

tls::ServerNames server_names(const options::Options& options) {
  tls::ServerNames names;
  names.dns = {options.name,
               "localhost",
               "kubernetes",
               "kubernetes.default",
               "kubernetes.default.svc",
               internal_server_name};
  const auto services = options.service_range.value_or(api::default_service_range);
  names.ips = {"127.0.0.1", print_ipv4(services.base + 1)};  // that of the Service kubernetes
  for (const auto& address : {options.advertise, options.nat_address, options.listen_api.host,
                              options.listen_kubelet.host}) {
    if (!address.empty() && address != "0.0.0.0" && std::ranges::count(names.ips, address) == 0)
      names.ips.push_back(address);
  }
  names.dns.insert(names.dns.end(), options.tls_dns_names.begin(), options.tls_dns_names.end());
  names.ips.insert(names.ips.end(), options.tls_addresses.begin(), options.tls_addresses.end());
  return names;
}

Result<tls::KeyPair> read_certificate(const std::string& certificate_file,
                                      const std::string& key_file) {
  tls::KeyPair pair;
  SHOAL_ASSIGN(pair.certificate_pem, read_user_file(certificate_file));
  SHOAL_ASSIGN(pair.key_pem, read_user_file(key_file));
  return pair;
}

Result<std::string> client_authorities(const std::string& authority_pem,
                                       const options::Options& options) {
  if (options.client_ca_file.empty()) return authority_pem;
  SHOAL_ASSIGN(auto more, read_user_file(options.client_ca_file));
  SHOAL_TRY(tls::Certificate::from_pem(more));
  return authority_pem + "\n" + more;
}

Result<TrustedClients> trusted_clients(const std::string& authority_pem,
                                       const options::Options& options) {
  const options::FrontProxyOptions& proxy = options.front_proxy;
  SHOAL_ASSIGN(const auto users, client_authorities(authority_pem, options));
  if (proxy.ca_file.empty()) return TrustedClients{users, {tls::fingerprints_in(users)}};
  SHOAL_ASSIGN(const auto proxies, read_user_file(proxy.ca_file));
  api::ClientTrust trust{tls::fingerprints_in(users), tls::fingerprints_in(proxies),
                         proxy.allowed_names,         proxy.user_headers,
                         proxy.uid_headers,           proxy.group_headers,
                         proxy.extra_prefixes};
  const std::string flag = "--requestheader-client-ca-file: " + proxy.ca_file;
  if (trust.proxy_authorities.empty()) return Status(Code::invalid, flag + " has no certificate");
  if (proxy.allowed_names.empty() && trust.is_user({.issuers = trust.proxy_authorities}))
    return Status(Code::invalid,
                  flag +
                      " also signs the certificates of users, who could then act as anybody; use "
                      "another authority, or --requestheader-allowed-names");
  return TrustedClients{users + "\n" + proxies, std::move(trust)};
}

Result<tls::KeyPair> server_certificate(const tls::Authority& authority,
                                        const options::Options& options, WallTime now) {
  return authority.issue_server("shoald:" + options.name, server_names(options), now);
}

Result<tls::KeyPair> node_certificate(const tls::Authority& authority,
                                      const options::Options& options, WallTime now) {
  return authority.issue_client("system:node:" + options.name,
                                {std::string(api::group_nodes), std::string(api::group_masters)},
                                now);
}

Result<tls::KeyPair> admin_certificate(const tls::Authority& authority, WallTime now,
                                       Duration life) {
  return authority.issue_client("kubernetes-admin", {"system:masters"}, now, life);
}

Status write_admin_kubeconfig(const std::string& trusted_pem, const tls::KeyPair& admin,
                              const options::Options& options, uint16_t api_port) {
  return write_private_file(options.data_dir + "/admin.kubeconfig",
                            kubeconfig_for(trusted_pem, admin, options, "", api_port));
}

Result<std::string> issue_kubeconfig(const tls::Authority& authority,
                                     const std::string& trusted_pem,
                                     const options::Options& options, int64_t seconds,
                                     const std::string& server, WallTime now) {
  if (seconds < 1 || seconds > admin_life_max / std::chrono::seconds(1))
    return Status(Code::bad_request, "the lifetime of a kubeconfig must be between 1s and 365d");
  const size_t colon = server.find(':', server.starts_with('[') ? server.find(']') : 0);
  const std::string host = server.substr(0, colon);
  const auto port = colon == server.npos
                        ? options.listen_api
                        : options::parse_endpoint("0.0.0.0" + server.substr(colon));
  if (!port.ok() || (!server.empty() && !options::is_host_name(host) && !is_ipv6_host(host)))
    return Status(
        Code::bad_request,
        "the server of a kubeconfig must be HOST or HOST:PORT, with an IPv6 address in brackets");
  SHOAL_ASSIGN(const auto admin, admin_certificate(authority, now, std::chrono::seconds(seconds)));
  return kubeconfig_for(trusted_pem, admin, options, host, port->port);
}

Result<StaticTokens> read_static_tokens(const std::string& token_file) {
  if (token_file.empty()) return StaticTokens();
  std::map<std::string, api::Caller> known;
  SHOAL_ASSIGN(auto text, tls::read_private_file(token_file));
  for (const auto line : split_at(text, '\n')) {
    if (line.empty() || line[0] == '#') continue;
    SHOAL_ASSIGN(auto token, parse_token_line(line));
    known[token.hash] = token.caller;
  }
  return StaticTokens([known = std::move(known)](std::string_view token) {
    auto found = known.find(sha256_hex(token));
    return found == known.end() ? std::nullopt : std::optional(found->second);
  });
}

std::string print_kubeconfig(const std::string& cluster_name, const std::string& server,
                             const std::string& ca_pem, const tls::KeyPair& client,
                             const std::string& server_name) {
  return fmt::format(
      R"(apiVersion: v1
kind: Config
clusters:
- name: {0}
  cluster:
    server: https://{1}{5}
    certificate-authority-data: {2}
users:
- name: {0}-admin
  user:
    client-certificate-data: {3}
    client-key-data: {4}
contexts:
- name: {0}
  context:
    cluster: {0}
    user: {0}-admin
current-context: {0}
)",
      cluster_name, server, encode_base64(ca_pem), encode_base64(client.certificate_pem),
      encode_base64(client.key_pem),
      server_name.empty() ? "" : "\n    tls-server-name: " + server_name);
}

}  // namespace shoal::identity
