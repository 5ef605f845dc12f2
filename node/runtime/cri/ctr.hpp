#pragma once
// Runs ctr, containerd's own client, for what CRI cannot do: importing an image, and pulling one
// with settings that are not in containerd's configuration. See docs/decisions/0041-images.md.
// All functions block. Errors contain ctr's message.

#include "node/base/spawn/spawn.hpp"
#include "node/runtime/cri/messages/settings.hpp"
#include "node/runtime/image_source.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::runtime::cri {

struct CtrCall {
  std::string socket;
  std::string snapshotter;  // empty: the default one
  Duration timeout{};
  std::function<bool()> cancelled;  // ctr is killed soon after this returns true
  std::optional<std::vector<std::string>> environment = {};  // not set: inherited
};

Status ctr_import(const CtrCall& call, const oci::Loadable& image);
// Imports an image that contains only this program, which must be linked statically.
Status import_program(const std::string& program, const std::string& name, const CtrCall& call);

// containerd records an image as unpacked, but does not sync its files. A loss of power would leave
// them empty for good. This syncs the file system of the folder, and logs a failure.
void sync_unpacked_images(const std::string& folder);

struct CtrPull {
  std::string name;  // with the registry
  RegistryLogin login;
  RegistryFiles files;
  std::string folder;          // the files are written below it
  std::string hosts_dir = {};  // applies if there are no files; may be empty
};
Status ctr_pull(const CtrCall& call, const CtrPull& pull);

// Waits until CRI lists the image that has this name, if there is one.
Status await_cri(const CtrCall& call, const std::string& name);

Status find_snapshot(const CtrCall& call, const std::string& chain_id);

struct CtrFiles {
  int input = node::null_device, output = node::null_device;
};
Status run_ctr(const CtrCall& call, const std::vector<std::string>& words, CtrFiles files = {});
Result<std::string> ctr_output(const CtrCall& call, const std::vector<std::string>& words);

// Returns the process that listens on the socket, without blocking. Returns 0 if it is unknown, or
// belongs to another user.
pid_t process_behind(const std::string& socket);
std::optional<std::vector<std::string>> environment_behind(const std::string& socket);

// Returns the settings of the containerd that listens on the socket, or else of the installed one.
// The error is `invalid` if containerd rejects its files.
Result<ContainerdSettings> read_settings(const std::string& socket);

}  // namespace shoal::runtime::cri
