#include "actors/routing/hosts.hpp"

namespace shoal::routing {
namespace {

constexpr size_t hosts_of_certificate_max = 50;

std::string why_not_orderable(const std::string& name, const Tls& tls) {
  // A ReferenceGrant allows a Gateway to read a Secret, not to write it.
  if (tls.secret.empty() || tls.secret_namespace != tls.object_namespace)
    return "the host " + name + " needs the name of a Secret in the same namespace";
  if (name.starts_with('*') || !may_issue_certificate(name))
    return "'" + name + "' is not a public host name without a wildcard";
  return "";
}

}  // namespace

std::map<std::string, AcmeHosts> acme_hosts(const Hosts& hosts) {
  std::map<std::string, AcmeHosts> all;
  for (const auto& [name, host] : hosts.all) {
    if (!host.tls || !host.tls->acme) continue;
    const Tls& tls = *host.tls;
    const std::string problem = why_not_orderable(name, tls);
    auto& entry =
        all[tls.object_namespace + (problem.empty() ? "/" + tls.secret : " " + tls.object_name)];
    entry.tls = &tls;
    entry.names.push_back(name);
    entry.problem =
        !problem.empty() || entry.names.size() <= hosts_of_certificate_max
            ? problem
            : "more than " + std::to_string(hosts_of_certificate_max) + " hosts share the Secret";
  }
  return all;
}

}  // namespace shoal::routing
