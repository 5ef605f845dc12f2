#include "tools/client/kubeconfig.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cstdio>

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::client {
namespace {

const char* const ca_key = "certificate-authority-data";
const char* const certificate_key = "client-certificate-data";
const char* const private_key_key = "client-key-data";

// YAML reads a name such as 123 as a number, unless it is quoted.
std::string kubeconfig_text(const json::Value& map, const char* key) {
  const json::Value& value = json::at(map, key);
  return value.is_null() || value.is_text() ? json::text_at(map, key) : json::print(value);
}

// Returns the cluster, user or context with this name, or null.
const json::Value& named_entry(const json::Value& config, const std::string& kind,
                               const std::string& name) {
  static const json::Value missing;
  for (const json::Value& entry : json::list_at(config, kind + "s"))
    if (kubeconfig_text(entry, "name") == name) return json::at(entry, kind);
  return missing;
}

Status check_supported(const json::Value& cluster, const json::Value& user) {
  if (cluster.find("certificate-authority") || user.find("client-certificate") ||
      user.find("client-key"))
    return {Code::invalid,
            "the kubeconfig refers to files; embed them with `kubectl config view --flatten`"};
  for (const char* key : {"exec", "auth-provider", "tokenFile", "as", "proxy-url"})
    if (user.find(key) || cluster.find(key))
      return {Code::invalid, fmt::format("shoal does not support `{}` in a kubeconfig; connect "
                                         "directly, with a certificate or a token",
                                         key)};
  return {};
}

Status read_server(std::string_view url, Access& access) {
  constexpr std::string_view scheme = "https://";
  const Status malformed(Code::invalid, "the server of the kubeconfig must be https://HOST[:PORT]");
  if (!url.starts_with(scheme)) return malformed;
  url.remove_prefix(scheme.size());
  if (url.ends_with('/')) url.remove_suffix(1);
  access.port = 443;
  if (const size_t colon = url.rfind(':'); colon != url.npos && !url.ends_with(']')) {
    const auto [end, error] = std::from_chars(url.begin() + colon + 1, url.end(), access.port);
    if (error != std::errc() || end != url.end()) return malformed;
    url = url.substr(0, colon);
  }
  access.host = url.starts_with('[') ? url.substr(1, url.size() - 2) : url;
  return url.empty() || url.find('/') != url.npos ? malformed : Status();
}

}  // namespace

Result<json::Value> parse_kubeconfig(const std::string& text) {
  std::vector<std::string> repeated_keys;  // kubectl accepts them
  const yaml::Limits limits{.size_max_bytes = 64u << 20, .nodes_max = 8'000'000};
  const auto documents = yaml::parse_all(text, limits, &repeated_keys);
  if (!documents.ok()) {
    // The rest of the message may quote the file, which contains private keys.
    unsigned line = 1;
    std::sscanf(documents.status().message().c_str(), "yaml: line %u", &line);
    return Status(Code::invalid, fmt::format("it is not a kubeconfig (line {})", line));
  }
  if (documents->empty())
    return json::Value(json::Members{{"apiVersion", "v1"}, {"kind", "Config"}});
  const json::Value& config = documents->front();
  bool valid = config.is_object() && json::text_at(config, "kind", "Config") == "Config";
  for (const char* list : {"clusters", "users", "contexts"})
    valid = valid && (json::at(config, list).is_null() || json::at(config, list).is_array());
  if (!valid) return Status(Code::invalid, "it is not a kubeconfig");
  return config;
}

void set_entry(json::Value& config, const std::string& kind, const std::string& name,
               json::Value content) {
  const std::string list = kind + "s";
  if (!json::at(config, list).is_array()) config.set(list, json::Value::array());
  json::Array& entries = config.find(list)->elements();
  for (json::Value& entry : entries)
    if (kubeconfig_text(entry, "name") == name) return void(entry.set(kind, std::move(content)));
  entries.emplace_back(json::Members{{"name", name}, {kind, std::move(content)}});
}

void set_context(json::Value& config, const std::string& name, const std::string& user) {
  json::Value context = named_entry(config, "context", name);
  context.set("cluster", name);
  context.set("user", user);
  set_entry(config, "context", name, std::move(context));
}

Result<IssuedKubeconfig> parse_issued_kubeconfig(const std::string& text) {
  const auto config = parse_kubeconfig(text);
  if (!config.ok() || json::list_at(*config, "clusters").empty() ||
      json::list_at(*config, "users").empty())
    return Status(Code::invalid, "the node has answered with a malformed kubeconfig");
  const auto fields_of_first = [&](const std::string& kind, std::array<const char*, 3> keys) {
    const json::Value& all = json::at(json::list_at(*config, kind + "s").front(), kind);
    json::Value kept = json::Value::object();
    for (const char* key : keys)
      if (all.find(key)) kept.set(key, kubeconfig_text(all, key));
    return kept;
  };
  return IssuedKubeconfig{kubeconfig_text(json::list_at(*config, "clusters").front(), "name"),
                          fields_of_first("cluster", {"server", "tls-server-name", ca_key}),
                          fields_of_first("user", {certificate_key, private_key_key, "token"})};
}

Result<Access> access_of(const std::string& kubeconfig, const std::string& context) {
  const auto config = parse_kubeconfig(kubeconfig);
  if (!config.ok())
    return Status(Code::invalid, "cannot use the file: " + config.status().message());
  Access access;
  access.context = context.empty() ? kubeconfig_text(*config, "current-context") : context;
  const json::Value chosen = named_entry(*config, "context", access.context);
  if (chosen.is_null())
    return Status(Code::invalid, "the kubeconfig has no context \"" + access.context + "\"");
  const json::Value cluster = named_entry(*config, "cluster", kubeconfig_text(chosen, "cluster"));
  const json::Value user = named_entry(*config, "user", kubeconfig_text(chosen, "user"));
  SHOAL_TRY(check_supported(cluster, user));
  SHOAL_ASSIGN(access.ca_pem, decode_base64(kubeconfig_text(cluster, ca_key)));
  SHOAL_ASSIGN(access.certificate_pem, decode_base64(kubeconfig_text(user, certificate_key)));
  SHOAL_ASSIGN(access.key_pem, decode_base64(kubeconfig_text(user, private_key_key)));
  access.token = kubeconfig_text(user, "token");
  access.server_name = kubeconfig_text(cluster, "tls-server-name");
  access.namespace_ = kubeconfig_text(chosen, "namespace");
  if (access.namespace_.empty()) access.namespace_ = "default";
  SHOAL_TRY(read_server(kubeconfig_text(cluster, "server"), access));
  return access;
}

http::ClientOptions client_options(const Access& access) {
  http::ClientOptions options;
  options.host = access.host;
  options.port = access.port;
  options.server_name = access.server_name;
  options.ca_pem = access.ca_pem;
  options.certificate = {access.certificate_pem, access.key_pem};
  options.bearer_token = access.token;
  return options;
}

}  // namespace shoal::client
