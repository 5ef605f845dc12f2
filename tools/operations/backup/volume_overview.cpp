#include "tools/operations/backup/volume_overview.hpp"

#include <fmt/format.h>

#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::backup {
namespace {

constexpr const char* not_local = "shoal saves only local-path and replicated volumes";
constexpr const char* not_in_pool = "the storage pool does not have it; see `shoal volume restore`";

const Bucket* bucket_of_volumes(const Overview& overview) {
  return overview.settings->bucket ? &*overview.settings->bucket : nullptr;
}

struct BackupProblem {
  std::string text;       // empty: none
  bool is_fault = false;  // a backup has failed or is overdue; otherwise the text is only a hint
};

BackupProblem problem_of(const Coverage& coverage, const Overview& overview) {
  const Bucket* bucket = bucket_of_volumes(overview);
  if (coverage.excluded) return {};
  if (!bucket) return {"no bucket; see `shoal backup configure --help`"};
  if (coverage.node.empty()) return {not_local};
  if (coverage.is_lost) return {not_in_pool, true};
  if (coverage.current && !coverage.current->error.empty()) return {coverage.current->error, true};
  const auto is_overdue = [&](int64_t since_s) {
    const int64_t interval_s = overview.settings->interval_s;
    return interval_s > 0 && std::abs(overview.now_s - since_s) > 2 * interval_s + 60;
  };
  if (!coverage.best)
    return {"no backup yet", coverage.current && is_overdue(coverage.current->created_s)};
  if (is_overdue(coverage.best->good_s)) return {"the next backup is overdue", true};
  const auto state = newest_upload(overview.reports, *bucket, overview.now_s);
  if (!state || state->taken_s <= coverage.best->created_s)
    return {"its key reaches the bucket with the next backup of the cluster: shoal backup now"};
  return {};
}

void add_images(const objects::View& view, const Overview& overview, const std::string& bucket,
                VolumeSummary& summary) {
  std::set<std::string> saved;
  for (const auto& each : all_repositories(view))
    if (each.bucket == bucket) saved.insert(each.images.begin(), each.images.end());
  json::Array unsaved, warnings;
  for (const auto& image : view.list<images::PushedImage>(""))
    if (!saved.contains(mark_of(image->metadata)))
      unsaved.emplace_back(image->metadata.namespace_ + "/" + image->metadata.name);
  if (!unsaved.empty())
    summary.text +=
        fmt::format("Not in backups: the layers of pushed images ({}). {}\n", unsaved.size(),
                    bucket.empty() ? "Add a bucket, or keep their archives."
                                   : "`shoal volume backup` saves them now.");
  for (const auto& each : coverage_of_images(view, bucket)) {
    const auto [problem, is_fault] = problem_of(each, overview);
    if (bucket.empty() || problem.empty()) continue;
    warnings.emplace_back("backup of the images on " + each.node + ": " + problem);
    summary.text += "Warning: " + warnings.back().text() + "\n";
    if (is_fault)
      summary.problems.push_back(warnings.back().text() + "; `shoal volume backup` tries again");
  }
  summary.json.set("unsaved_images", std::move(unsaved));
  summary.json.set("warnings", std::move(warnings));
}

}  // namespace

VolumeSummary summarize_volumes(const Result<objects::View>& view, const Overview& overview,
                                size_t rows_max) {
  if (!view.ok() || !overview.settings)
    return {"Backups of volumes: unknown: " +
            (view.ok() ? "you may not read the settings" : view.status().message()) + "\n"};
  const std::string bucket =
      bucket_of_volumes(overview) ? bucket_of_volumes(overview)->location() : "";
  std::vector<TableRow> rows{{"CLAIM", "NODE", "LAST GOOD BACKUP", "PROBLEM"}};
  json::Array claims;
  VolumeSummary summary;
  for (const auto& each : coverage_of_claims(*view, bucket)) {
    const auto [problem, is_fault] = problem_of(each, overview);
    if (is_fault)
      summary.problems.push_back(fmt::format(
          "backup of claim {0}: {1}; `shoal volume backup {0}` tries again", each.claim, problem));
    const int64_t age = each.best ? std::abs(overview.now_s - each.best->good_s) : 0;
    const std::string ago = each.best ? human_duration(std::chrono::seconds(age)) + " ago" : "none";
    rows.push_back({each.claim, each.node, each.excluded ? "excluded" : ago, problem});
    claims.push_back(
        json::Members{{"claim", each.claim},
                      {"node", each.node},
                      {"excluded", each.excluded},
                      {"age_seconds", each.best ? json::Value(age) : json::Value()},
                      {"bytes", each.best ? json::Value(each.best->good.bytes) : json::Value()},
                      {"problem", problem}});
  }
  std::ranges::stable_partition(rows, [](const TableRow& row) { return !row.back().empty(); });
  rows.resize(std::min(claims.size(), rows_max) + 1);
  if (!claims.empty()) summary.text = format_table(rows);
  if (claims.size() > rows_max)
    summary.text += fmt::format("and {} more; see `shoal volume list`\n", claims.size() - rows_max);
  summary.json.set("claims", std::move(claims));
  add_images(*view, overview, bucket, summary);
  return summary;
}

VolumeSummary list_snapshots(const objects::View& view, const std::string& claim) {
  std::set<std::string> existing;
  for (const auto& each : view.list<core::PersistentVolumeClaim>(""))
    existing.insert(each->metadata.uid);
  std::vector<TableRow> rows;
  for (const auto& each : all_repositories(view)) {
    const bool deleted = !each.claim.empty() && !existing.contains(each.claim_uid);
    for (const int64_t time_s : each.good.snapshots)
      if (claim.empty() ? deleted && time_s == each.good.snapshots.back() : each.claim == claim)
        rows.push_back({each.claim, api::Time::from_unix_s(time_s).to_string(), each.node,
                        deleted ? "deleted" : "exists", each.folder()});
  }
  std::ranges::sort(rows);
  json::Array all;
  for (const auto& row : rows)
    all.push_back(json::Members{{"claim", row[0]},
                                {"time", row[1]},
                                {"node", row[2]},
                                {"claim_state", row[3]},
                                {"folder", row[4]}});
  rows.insert(rows.begin(),
              TableRow{"CLAIM", "BACKUP", "NODE", "THAT CLAIM", "FOLDER IN THE BUCKET"});
  return {all.empty() ? "" : format_table(rows), all};
}

bool is_node_ready(const objects::View& view, const std::string& name) {
  const auto node = view.get<core::Node>("", name);
  return node && std::ranges::any_of(node->status.conditions, [](const auto& each) {
           return each.type == "Ready" && each.status == "True";
         });
}

VolumeProgress volume_progress(const objects::View& view, const std::string& claim,
                               const std::vector<std::string>& asked) {
  auto all = coverage_of_claims(view, "");
  std::ranges::move(coverage_of_images(view, ""), std::back_inserter(all));
  std::erase_if(all, [&](const Coverage& each) {
    return each.excluded || (!claim.empty() && each.claim != claim);
  });
  VolumeProgress progress;
  if (all.empty() && !claim.empty())
    progress.problems.push_back(claim + ": it does not exist, has no volume, or is excluded");
  for (const auto& [claim_name, node, excluded, current, best, is_lost] : all) {
    const std::string name = claim_name.empty() ? "the images on " + node : claim_name;
    const bool was_asked = current && std::ranges::count(asked, current->id) > 0;
    if (node.empty() || is_lost) {
      progress.problems.push_back(name + ": " + (is_lost ? not_in_pool : not_local));
    } else if (node != any_node && !is_node_ready(view, node)) {
      progress.problems.push_back(name + ": node " + node + " is not ready");
    } else if (!was_asked || current->served != current->request) {
      progress.waiting.push_back(name);
      if (current && !was_asked) progress.to_ask.push_back(current->id);
    } else if (current->error.empty()) {
      progress.saved.push_back(name);
    } else {
      progress.problems.push_back(name + ": " + current->error);
    }
  }
  return progress;
}

}  // namespace shoal::backup
