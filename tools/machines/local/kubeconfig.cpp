#include "tools/machines/local/kubeconfig.hpp"

#include <fmt/format.h>

#include "schema/codec/yaml/yaml.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::local {

Result<std::string> host_kubeconfig(const std::string& admin, const ClusterPlan& plan) {
  SHOAL_ASSIGN(auto issued, client::parse_issued_kubeconfig(admin));
  SHOAL_ASSIGN(json::Value config, client::parse_kubeconfig(""));
  const std::string user = plan.name + "-admin";
  const auto add = [&](const std::string& name, uint16_t port) {
    issued.cluster.set("server", fmt::format("https://127.0.0.1:{}", port));
    client::set_entry(config, "cluster", name, issued.cluster);
    client::set_context(config, name, user);
  };
  add(plan.name, plan.forward_port);
  for (const auto& node : plan.nodes) add(plan.name + "-" + node.name, node.forward_port);
  client::set_entry(config, "user", user, issued.user);
  config.set("current-context", plan.name);
  return yaml::print(config);
}

}  // namespace shoal::local
