#include "node/runtime/images/rules/registries.hpp"

#include <fmt/format.h>

namespace shoal::images {
namespace {

std::string mirror_settings(const std::string& url, const std::string& ca) {
  const size_t path = url.find('/', url.find("//") + 2);
  const bool has_path = path != url.npos && path + 1 < url.size();
  return "capabilities = [\"pull\", \"resolve\"]\n" + ca +
         (has_path ? "override_path = true\n" : "");
}

}  // namespace

uint64_t namespace_limit(const objects::View& view) {
  const auto config = view.get<ImageConfig>("", config_name);
  if (!config || !config->spec.namespaceLimit) return uint64_t{20} << 30;
  return uint64_t(config->spec.namespaceLimit->value());
}

const ImageRegistry* registry_entry(const ImageConfig& config, std::string_view host) {
  const ImageRegistry* others = nullptr;
  for (const ImageRegistry& registry : config.spec.registries) {
    if (registry.host == host) return &registry;
    if (registry.host == "*") others = &registry;
  }
  return others;
}

// containerd tries `server` last, and takes the registry itself if the file names none.
std::string hosts_toml(const ImageRegistry& registry) {
  const std::string ca = registry.ca.empty() ? "" : "ca = \"ca.crt\"\n";
  std::vector<std::string> mirrors = registry.mirrors;
  std::string text = ca;
  if (registry.plainHTTP) text = fmt::format("server = \"http://{}\"\n", registry.host);
  if (registry.mirrorsOnly) {
    text = fmt::format("server = \"{}\"\n{}", mirrors.back(), mirror_settings(mirrors.back(), ca));
    mirrors.pop_back();
  }
  text += "[host]\n";  // containerd 1.6 ignores a file without this table
  for (const std::string& url : mirrors)
    text += fmt::format("[host.\"{}\"]\n{}", url, mirror_settings(url, ca));
  return text;
}

}  // namespace shoal::images
