#include "node/runtime/images/rules/registries.hpp"

#include <fmt/format.h>

#include "node/runtime/logins.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::images {
namespace {

// Returns the entry for this host, or else the one with an asterisk, or null.
const ImageRegistry* registry_entry(const ImageConfig& config, std::string_view host) {
  const ImageRegistry* others = nullptr;
  for (const ImageRegistry& registry : config.spec.registries) {
    if (registry.host == host) return &registry;
    if (registry.host == "*") others = &registry;
  }
  return others;
}

// `lines` are the settings of one host. containerd takes the registry itself if they name none.
runtime::RegistryFiles files_with(const ImageRegistry& registry, std::string lines) {
  if (!registry.ca.empty()) lines += "ca = \"ca.crt\"\n";
  return {lines + "[host]\n", registry.ca};  // containerd 1.6 ignores a file without this table
}

std::string mirror_lines(const std::string& url) {
  const size_t path = url.find('/', url.find("//") + 2);
  const bool has_path = path != url.npos && path + 1 < url.size();
  return fmt::format("server = \"{}\"\ncapabilities = [\"pull\", \"resolve\"]\n{}", url,
                     has_path ? "override_path = true\n" : "");
}

runtime::Keyring cluster_keyring(const objects::View& view, const std::vector<std::string>& secrets,
                                 std::vector<std::string>& unusable) {
  runtime::Keyring keyring;
  size_t bytes_left = runtime::login_bytes_max;
  for (const std::string& name : secrets) {
    const auto secret = view.get<core::Secret>(logins_namespace, name);
    const std::string* text =
        secret ? secret->data.get(runtime::logins_key(secret->type)) : nullptr;
    if (!text || !runtime::add_logins(keyring, secret->type, *text, bytes_left))
      unusable.push_back(name);
  }
  return keyring;
}

}  // namespace

uint64_t namespace_limit(const objects::View& view) {
  const auto config = view.get<ImageConfig>("", config_name);
  if (!config || !config->spec.namespaceLimit) return uint64_t{20} << 30;
  return uint64_t(config->spec.namespaceLimit->value());
}

runtime::PullPlan plan_pull(const objects::View& view, const runtime::ImageRequest& request,
                            const oci::Name& name) {
  runtime::PullPlan plan;
  const auto config = view.get<ImageConfig>("", config_name);
  const ImageRegistry* entry = config ? registry_entry(*config, name.registry) : nullptr;
  if (!entry) return plan;
  const runtime::Keyring of_cluster =
      cluster_keyring(view, login_secrets(*entry, request.pod_namespace), plan.unusable);
  const auto add_host = [&](const std::string& url, const std::string& lines) {
    auto& host = plan.hosts.emplace_back(runtime::RegistryHost{url, files_with(*entry, lines), {}});
    for (const runtime::Keyring* keyring : {&request.keyring, &of_cluster})
      for (const runtime::RegistryLogin& login : logins_at(*keyring, url, name.path))
        if (std::ranges::count(host.logins, login) == 0) host.logins.push_back(login);
  };
  for (const std::string& url : entry->mirrors) add_host(url, mirror_lines(url));
  if (!entry->mirrorsOnly)
    add_host(name.registry, entry->plainHTTP ? "server = \"http://" + entry->host + "\"\n" : "");
  return plan;
}

}  // namespace shoal::images
