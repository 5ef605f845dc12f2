#pragma once
// Collects the evidence for the verdict of `shoal status` and `shoal deploy`.

#include "tools/cli/backup_commands.hpp"
#include "tools/cli/storage.hpp"
#include "tools/client/health/verdict.hpp"
#include "tools/operations/backup/volume_overview.hpp"

namespace shoal::cli {

struct ClusterReport {
  std::vector<client::Peer> peers;
  // These are missing if they could not be read; the verdict says why.
  std::optional<backup::Overview> backups;
  std::optional<replicated::PoolOverview> storage;
  backup::VolumeSummary volumes;
  std::vector<std::string> lost_images;
  health::Verdict verdict;
};

// Blocks for at most a few seconds for each request. An error means that no node has listed the
// members.
Result<ClusterReport> check_cluster(const Arguments& arguments);

}  // namespace shoal::cli
