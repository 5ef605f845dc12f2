#pragma once
// The output about the backups of volumes and pushed images, and the progress of `shoal volume
// backup`. The views have the claims, volumes, repositories and pushed images. Pure.

#include "node/operations/backup/volume_rules/repository.hpp"
#include "tools/operations/backup/overview.hpp"

namespace shoal::backup {

inline constexpr const char* changed_warning =
    "files changed while they were read; a database needs a dump or a replicated volume";

struct VolumeSummary {
  std::string text;
  json::Value json;  // null: unknown
  // One sentence for each claim, or node with images, whose backup has failed or is overdue.
  std::vector<std::string> problems = {};
  // One for each other claim whose backup is missing or may not restore to working data.
  std::vector<std::string> hints = {};
};
// The text has the claims with problems first. Only the `full` one has all, with sizes and jobs.
VolumeSummary summarize_volumes(const Result<objects::View>& view, const Overview& overview,
                                bool full = false);
// Lists the backups of a claim. Without a claim, lists the newest of each that was deleted.
VolumeSummary list_snapshots(const objects::View& view, const std::string& claim);

bool is_node_ready(const objects::View& view, const std::string& name);

struct VolumeProgress {
  std::vector<std::string> to_ask;  // the ids of the repositories that lack the request
  std::vector<std::string> waiting, saved, problems;
  std::vector<std::string> changed;  // those of `saved` that need the changed_warning
};
// Without a claim, this is about all claims and the images. `asked` lists the repositories that
// have got the request; a later one also satisfies it. The view needs the nodes.
VolumeProgress volume_progress(const objects::View& view, const std::string& claim,
                               const std::vector<std::string>& asked);

}  // namespace shoal::backup
