#pragma once
// The output about the backups of volumes and pushed images, and the progress of `shoal volume
// backup`. The views have the claims, volumes, repositories and pushed images. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"
#include "tools/operations/backup/overview.hpp"

namespace shoal::backup {

struct VolumeSummary {
  std::string text;
  json::Value json;  // null: unknown
  // One sentence for each claim, or node with images, whose backup has failed or is overdue.
  std::vector<std::string> problems = {};
};
// The text has at most `rows_max` claims, those with problems first.
VolumeSummary summarize_volumes(const Result<objects::View>& view, const Overview& overview,
                                size_t rows_max = 20);
// Lists the backups of a claim. Without a claim, lists the newest of each that was deleted.
VolumeSummary list_snapshots(const objects::View& view, const std::string& claim);

bool is_node_ready(const objects::View& view, const std::string& name);

struct VolumeProgress {
  std::vector<std::string> to_ask;  // the ids of the repositories that lack the request
  std::vector<std::string> waiting, saved, problems;
};
// Without a claim, this is about all claims and the images. `asked` lists the repositories that
// have got the request; a later one also satisfies it. The view needs the nodes.
VolumeProgress volume_progress(const objects::View& view, const std::string& claim,
                               const std::vector<std::string>& asked);

}  // namespace shoal::backup
