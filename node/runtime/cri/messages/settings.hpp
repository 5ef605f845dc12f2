#pragma once
// The settings of containerd that shoal needs. CRI has no call for them, and the verbose status of
// containerd 2 lacks those of images. So they come from `containerd config dump`, which applies the
// defaults, the imported files and the migrations of old formats. Pure.

#include "node/runtime/spec.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::runtime::cri {

struct ContainerdSettings {
  bool serves_cri = true;
  bool systemd_cgroups = false;  // of the default handler
  std::string sandbox_image;
  std::string snapshotter;
  std::string cni_config_dir;
  std::vector<std::string> cni_plugin_dirs;
  std::string hosts_dir;   // the first folder for hosts.toml files; may be empty
  json::Value registries;  // the table `registry`; may contain passwords

  // Returns the mirrors and TLS settings of a registry as a hosts.toml file; empty if it has none.
  std::string hosts_file(const std::string& registry) const;
  RegistryLogin login(const std::string& registry) const;
};

// Reads only the TOML that containerd prints, which has one table or one value in each line.
ContainerdSettings parse_config_dump(std::string_view dump);

}  // namespace shoal::runtime::cri
