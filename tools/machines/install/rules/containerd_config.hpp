#pragma once
// Changes the text of containerd's config.toml as far as pods need it. Debian's own file stays as
// it is on an ordinary machine. Pure.

#include <string>

namespace shoal::install {

struct ContainerdNeeds {
  // Root lacks CAP_SYS_RESOURCE, as in many containers, so a pod cannot get a lower OOM score.
  bool restricted_oom_score = false;
  // The folder of the CNI plugins, if containerd's default folder does not have them.
  std::string cni_folder = "";
};

// Also enables the CRI plugin, which the package of Docker disables. Keeps the values that the file
// sets, unless they are the defaults.
std::string adapt_containerd_config(std::string_view file, const ContainerdNeeds& needs);

}  // namespace shoal::install
