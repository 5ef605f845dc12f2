// The flags that a worker cannot apply.

#include "node/options/flags.hpp"

namespace shoal::options {
namespace {

constexpr std::string_view no_ingress = "a worker serves no Ingresses and Gateways";
constexpr std::string_view no_api =
    "a worker passes requests on to the replicas, so only their flags apply";
constexpr std::string_view no_secrets =
    "only replicas use this file; remove it from this machine, because it contains credentials";

struct ReplicaFlag {
  const char* name;
  std::string_view reason;
  // Without the flag, requests are less protected. The other flags only admit further clients.
  bool protects = false;
};

constexpr ReplicaFlag flags_of_replicas[] = {
    {"audit-policy-file", no_api, true},
    {"enable-admission-plugins", no_api, true},
    {"disable-admission-plugins", no_api},
    {"authentication-config", no_api},
    {"client-ca-file", no_api},
    {"requestheader-client-ca-file", no_api},
    {"service-account-issuer", no_api},
    {"service-account-key-file", no_api},
    {"service-account-jwks-uri", no_api},
    {"api-audiences", no_api},
    {"tls-san", no_api},
    {"nat-address", "a worker behind NAT opens all of its connections itself"},
    {"max-requests-inflight", no_api},
    {"max-mutating-requests-inflight", no_api},
    {"authentication-token-webhook-config-file", no_secrets},
    {"service-account-signing-key-file", no_secrets},
    {"tls-private-key-file", no_secrets},
    {"token-auth-file", no_secrets},
    {"gateway-http-ports", no_ingress},
    {"gateway-https-ports", no_ingress},
    {"ingress-access-log", no_ingress},
    {"ingress-proxy-protocol", no_ingress},
    {"listen-http", no_ingress},
    {"listen-https", no_ingress},
    {"api-address-command", "a worker never has the API address"},
};

}  // namespace

// Without --worker, the cluster decides on the role after the machine has joined. Such a machine
// has the flags that all nodes share, so the replicas have them too.
Status note_replica_flags(const po::variables_map& given, Options& options) {
  for (const auto& [name, reason, protects] : flags_of_replicas) {
    if (!given.count(name)) continue;
    const auto* text = boost::any_cast<std::string>(&given[name].value());
    if (text && (text->empty() || *text == "none")) continue;
    if (protects && options.worker)
      return wrong(name, "cannot be given together with --worker: " + std::string(reason));
    options.replica_flags[name] = reason;
  }
  return {};
}

}  // namespace shoal::options
