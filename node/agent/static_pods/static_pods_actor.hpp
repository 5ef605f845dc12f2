#pragma once
// StaticPodsActor keeps a pod in StaticPods for each manifest in a folder, and maintains the mirror
// pods of its node. The agent starts the actors of these pods, whether or not the cluster has a
// leader. See docs/reference/static-pods.md.

#include <map>
#include <string>

#include "node/agent/parts/node_parts.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "schema/actor/actor.hpp"
#include "schema/base/result.hpp"

namespace shoal::agent {

// Only the machine's administrator can fill the folder, which is then refused.
inline constexpr size_t manifests_max = 256;
inline constexpr size_t manifest_bytes_max = 1 << 20;

// The content of each file, by name.
using Manifests = std::map<std::string, ManifestFile>;
// Reads the files that end in .yaml, .yml or .json and are not hidden. A missing folder is empty.
// Blocks on the disk.
Result<Manifests> read_manifests(const std::string& folder);

class StaticPodsActor final : public Actor<StaticPodsActor, StaticPodsMail> {
 public:
  StaticPodsActor(Context& context, std::shared_ptr<const NodeParts> parts)
      : Actor(context), parts_(std::move(parts)) {}
  Status start() override;
  void on(const StaticPodsChanged&);
  void on(const PodStatusReport& m);
  void on(const ScanManifests&);
  void on(const ManifestsScanned& m);
  void on(const SandboxesListed& m);
  void on(const WriteEnded& m);

 private:
  struct File {
    std::string text;
    Status error;                  // of that text
    std::optional<core::Pod> pod;  // the last valid version
  };

  void see_files(const Manifests& manifests);
  void adopt();
  void keep_pods(const std::vector<runtime::SandboxStatus>& found);
  void request_actors() const;
  void keep_mirrors();
  Status write_mirror(const core::Pod* pod, const meta::ObjectMeta& name,
                      const meta::ObjectMeta& node, const objects::View& view);
  void warn(const char* reason, const std::string& message);
  const AgentSetup& setup() const { return *parts_->setup; }
  StaticPods& pods() const { return *setup().static_pods; }

  std::shared_ptr<const NodeParts> parts_;
  std::map<std::string, File> files_;  // by name
  bool scanned_ = false, adopting_ = false;
  size_t writes_ = 0;                       // in flight
  std::map<std::string, MonoTime> warned_;  // by message
};

}  // namespace shoal::agent
