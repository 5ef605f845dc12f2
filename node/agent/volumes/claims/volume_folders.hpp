#pragma once
// Creates the folder of each local-path volume once, and deletes it with the volume. A folder
// without a PersistentVolume is never deleted: it may be retained, or newer than a restored
// snapshot.

#include "node/base/sync/sync.hpp"
#include "node/base/writer/node_writer.hpp"

namespace shoal::agent {

struct VolumeFoldersSetup {
  std::string volumes_dir;
  std::function<bool(const std::string& node)> is_here;  // this node, or one that it simulates
  NodeName node;
  node::NodeWriter writer;
  const Clock* clock = nullptr;
};

node::SyncSpec volume_folders(VolumeFoldersSetup setup);

}  // namespace shoal::agent
