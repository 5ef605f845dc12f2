#include "tools/machines/local/kubeconfig.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <array>
#include <charconv>

#include "schema/base/base64.hpp"

namespace shoal::local {
namespace {

const char* const ca_key = "certificate-authority-data";
const char* const certificate_key = "client-certificate-data";
const char* const private_key_key = "client-key-data";

YAML::Node cluster_entry(const std::string& name, const YAML::Node& original, uint16_t port) {
  YAML::Node entry;
  entry["name"] = name;
  entry["cluster"]["server"] = fmt::format("https://127.0.0.1:{}", port);
  entry["cluster"][ca_key] = original[ca_key].as<std::string>();
  if (const auto server_name = original["tls-server-name"])
    entry["cluster"]["tls-server-name"] = server_name.as<std::string>();
  return entry;
}

YAML::Node context_entry(const std::string& name, const std::string& user) {
  YAML::Node entry;
  entry["name"] = name;
  entry["context"]["cluster"] = name;
  entry["context"]["user"] = user;
  return entry;
}

// Returns the list entry with this name, or an undefined node.
YAML::Node named(const YAML::Node& list, const std::string& name) {
  for (const auto& entry : list) {
    if (entry["name"] && entry["name"].as<std::string>() == name) return entry;
  }
  return YAML::Node(YAML::NodeType::Undefined);
}

std::string text_of(const YAML::Node& map, const char* key) {
  return map[key] ? map[key].as<std::string>() : "";
}

Status check_supported(const YAML::Node& cluster, const YAML::Node& user) {
  if (cluster["certificate-authority"] || user["client-certificate"] || user["client-key"])
    return {Code::invalid,
            "the kubeconfig refers to files; embed them with `kubectl config view --flatten`"};
  for (const char* key : {"exec", "auth-provider", "tokenFile", "as", "proxy-url"})
    if (user[key] || cluster[key])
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

Result<std::string> host_kubeconfig(const std::string& admin, const ClusterPlan& plan) {
  try {
    YAML::Node from = YAML::Load(admin);
    const YAML::Node original = from["clusters"][0]["cluster"];
    std::string user = plan.name + "-admin";
    YAML::Node out;
    out["apiVersion"] = "v1";
    out["kind"] = "Config";
    out["current-context"] = plan.name;
    out["clusters"].push_back(cluster_entry(plan.name, original, plan.forward_port));
    out["contexts"].push_back(context_entry(plan.name, user));
    for (const auto& node : plan.nodes) {
      std::string name = plan.name + "-" + node.name;
      out["clusters"].push_back(cluster_entry(name, original, node.forward_port));
      out["contexts"].push_back(context_entry(name, user));
    }
    YAML::Node entry;
    entry["name"] = user;
    for (const char* key : {certificate_key, private_key_key})
      entry["user"][key] = from["users"][0]["user"][key].as<std::string>();
    out["users"].push_back(entry);
    return YAML::Dump(out) + "\n";
  } catch (const YAML::Exception& error) {
    // The message contains only line numbers and no content, because the file includes a private
    // key.
    return Status(Code::invalid, fmt::format("the kubeconfig of the first node: {}", error.what()));
  }
}

Result<Access> access_of(const std::string& kubeconfig, const std::string& context) {
  try {
    YAML::Node config = YAML::Load(kubeconfig);
    const std::string name = context.empty() ? text_of(config, "current-context") : context;
    if (!named(config["contexts"], name))
      return Status(Code::invalid, "the kubeconfig has no context \"" + name + "\"");
    YAML::Node chosen = named(config["contexts"], name)["context"];
    YAML::Node cluster = named(config["clusters"], chosen["cluster"].as<std::string>())["cluster"];
    YAML::Node user = named(config["users"], chosen["user"].as<std::string>())["user"];
    SHOAL_TRY(check_supported(cluster, user));
    Access access;
    access.context = name;
    SHOAL_ASSIGN(access.ca_pem, decode_base64(text_of(cluster, ca_key)));
    SHOAL_ASSIGN(access.certificate_pem, decode_base64(text_of(user, certificate_key)));
    SHOAL_ASSIGN(access.key_pem, decode_base64(text_of(user, private_key_key)));
    access.token = text_of(user, "token");
    access.server_name = text_of(cluster, "tls-server-name");
    access.namespace_ = text_of(chosen, "namespace");
    if (access.namespace_.empty()) access.namespace_ = "default";
    SHOAL_TRY(read_server(text_of(cluster, "server"), access));
    return access;
  } catch (const YAML::Exception& error) {
    return Status(Code::invalid, fmt::format("the kubeconfig: {}", error.what()));
  }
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

}  // namespace shoal::local
