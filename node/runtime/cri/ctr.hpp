#pragma once
// Runs ctr, containerd's own client, for what CRI cannot do: importing an image, and pulling one
// with settings that are not in containerd's configuration. See docs/decisions/0041-images.md.
// All functions block. Errors contain ctr's message.

#include "node/runtime/image_source.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::runtime::cri {

struct CtrCall {
  std::string socket;
  std::string snapshotter;  // empty: the default one
  Duration timeout{};
  std::function<bool()> cancelled;  // ctr is killed soon after this returns true
};

Status ctr_import(const CtrCall& call, const oci::Loadable& image);

// `name` must contain the registry. The files are written below `folder`.
Status ctr_pull(const CtrCall& call, const std::string& name, const RegistryFiles& files,
                const std::string& folder, const RegistryLogin& login);

}  // namespace shoal::runtime::cri
