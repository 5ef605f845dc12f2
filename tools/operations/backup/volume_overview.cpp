#include "tools/operations/backup/volume_overview.hpp"

#include <fmt/format.h>

#include <set>

#include "node/base/conditions.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::backup {
namespace {

constexpr const char* not_local = "shoal saves only local-path and replicated volumes";
constexpr const char* not_in_pool = "the storage pool does not have it; see `shoal volume restore`";
constexpr const char* being_deleted = "it is being deleted, and gets no more backups";
constexpr size_t brief_rows_max = 20;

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
  if (coverage.is_being_deleted) return {being_deleted};
  if (coverage.is_lost) return {not_in_pool, true};
  if (coverage.current && !coverage.current->error.empty()) return {coverage.current->error, true};
  const auto is_overdue = [&](int64_t since_s) {
    const int64_t interval_s = overview.settings->interval_s;
    return interval_s > 0 && std::abs(overview.now_s - since_s) > 2 * interval_s + 60;
  };
  if (!coverage.best)
    return {"no backup yet", coverage.current && is_overdue(coverage.current->created_s)};
  if (is_overdue(coverage.best->good_s)) return {"the next backup is overdue", true};
  if (coverage.best->last_has_changed()) return {changed_warning};
  const auto state = newest_upload(overview.reports, *bucket, overview.now_s);
  if (!state || state->taken_s <= coverage.best->created_s)
    return {"its key reaches the bucket with the next backup of the cluster: shoal backup now"};
  return {};
}

std::string age_text(int64_t since_s, int64_t now_s) {
  return human_duration(std::chrono::seconds(std::abs(now_s - since_s)));
}

// Returns "" unless a node has recently said that it works on the claim, or must restore it.
std::string job_of(const Coverage& coverage, int64_t now_s) {
  if (coverage.is_being_restored) return "restoring";
  const auto& current = coverage.current;
  const bool runs = current && !coverage.is_being_deleted &&
                    std::abs(now_s - current->alive_s) < 2 * alive_every_s;
  return runs ? current->activity : "";
}

// The cell LAST GOOD BACKUP.
std::string last_good_backup_text(const Coverage& coverage, int64_t now_s) {
  if (coverage.excluded) return "excluded";
  return coverage.best ? age_text(coverage.best->good_s, now_s) + " ago" : "none";
}

// The cells SIZE, SAVED and JOB.
TableRow details_of(const Coverage& coverage, int64_t now_s) {
  std::string job = job_of(coverage, now_s);
  if (!job.empty() && !coverage.is_being_restored)
    job += " for " + age_text(coverage.current->activity_began_s, now_s);
  return {coverage.size, coverage.best ? images::size_text(coverage.best->content.bytes) : "", job};
}

json::Value coverage_json(const Coverage& coverage, const std::string& problem, int64_t now_s) {
  const auto& best = coverage.best;
  const int64_t age_s = best ? std::abs(now_s - best->good_s) : 0;
  return json::Members{{"claim", coverage.claim},
                       {"node", coverage.node},
                       {"excluded", coverage.excluded},
                       {"age_seconds", best ? json::Value(age_s) : json::Value()},
                       {"bytes", best ? json::Value(best->content.bytes) : json::Value()},
                       {"size", coverage.size},
                       {"job", job_of(coverage, now_s)},
                       {"changed_while_read", best && best->last_has_changed()},
                       {"problem", problem}};
}

void add_images(const objects::View& view, const Overview& overview, const std::string& bucket,
                VolumeSummary& summary) {
  std::set<std::string> saved;
  for (const auto& each : all_repositories(view))
    if (each.bucket == bucket) saved.insert(each.content.images.begin(), each.content.images.end());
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

// Returns why no node can make this backup now, if that is so.
std::optional<std::string> obstacle_to_backup(const objects::View& view, const Coverage& coverage) {
  if (coverage.is_being_deleted) return being_deleted;
  if (coverage.is_lost) return not_in_pool;
  if (coverage.node.empty()) return not_local;
  if (coverage.node != any_node && !is_node_ready(view, coverage.node))
    return "node " + coverage.node + " is not ready";
  return std::nullopt;
}

}  // namespace

VolumeSummary summarize_volumes(const Result<objects::View>& view, const Overview& overview,
                                bool full) {
  if (!view.ok() || !overview.settings)
    return {"Backups of volumes: unknown: " +
            (view.ok() ? "you may not read the settings" : view.status().message()) + "\n"};
  const std::string bucket =
      bucket_of_volumes(overview) ? bucket_of_volumes(overview)->location() : "";
  std::vector<TableRow> rows{{"CLAIM", "NODE", "LAST GOOD BACKUP", "PROBLEM"}};
  if (full) rows[0].insert(rows[0].end() - 1, {"SIZE", "SAVED", "JOB"});
  const size_t rows_max = full ? SIZE_MAX : brief_rows_max;
  json::Array claims;
  VolumeSummary summary;
  for (const auto& each : coverage_of_claims(*view, bucket)) {
    const auto [problem, is_fault] = problem_of(each, overview);
    if (is_fault)
      summary.problems.push_back(fmt::format(
          "backup of claim {0}: {1}; `shoal volume backup {0}` tries again", each.claim, problem));
    else if (!problem.empty())
      summary.hints.push_back(fmt::format("backup of claim {}: {}", each.claim, problem));
    rows.push_back({each.claim, each.node, last_good_backup_text(each, overview.now_s)});
    if (full) std::ranges::move(details_of(each, overview.now_s), std::back_inserter(rows.back()));
    rows.back().push_back(problem);
    claims.push_back(coverage_json(each, problem, overview.now_s));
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
  auto repositories = all_repositories(view);
  std::ranges::sort(repositories, {}, [](const Repository& each) {
    return std::tie(each.claim, each.rank, each.created_s);
  });
  std::vector<TableRow> rows{
      {"CLAIM", "BACKUP", "NODE", "THAT CLAIM", "FOLDER IN THE BUCKET", "NOTE"}};
  json::Array all;
  for (const auto& each : repositories) {
    const bool deleted = !each.claim.empty() && !existing.contains(each.claim_uid);
    const char* state = deleted ? "deleted" : "exists";
    for (const GoodBackup& backup : each.content.backups) {
      if (claim.empty() ? !deleted || &backup != &each.content.backups.back() : each.claim != claim)
        continue;
      const std::string time = api::Time::from_unix_s(backup.time_s).to_string();
      rows.push_back({each.claim, time, each.node, state, each.folder(),
                      backup.changed ? "changed while it was read" : ""});
      all.push_back(json::Members{{"claim", each.claim},
                                  {"time", time},
                                  {"node", each.node},
                                  {"claim_state", state},
                                  {"folder", each.folder()},
                                  {"changed_while_read", backup.changed}});
    }
  }
  return {all.empty() ? "" : format_table(rows), all};
}

bool is_node_ready(const objects::View& view, const std::string& name) {
  const auto node = view.get<core::Node>("", name);
  return node && node::has_true_condition(node->status, "Ready");
}

VolumeProgress volume_progress(const objects::View& view, const std::string& claim,
                               const std::vector<std::string>& asked) {
  auto all = coverage_of_claims(view, "");
  std::ranges::move(coverage_of_images(view, ""), std::back_inserter(all));
  std::erase_if(all, [&](const Coverage& each) {
    return each.excluded || (claim.empty() ? each.is_being_deleted : each.claim != claim);
  });
  VolumeProgress progress;
  if (all.empty() && !claim.empty())
    progress.problems.push_back(claim + ": it does not exist, has no volume, or is excluded");
  for (const Coverage& each : all) {
    const auto& current = each.current;
    const std::string name = each.claim.empty() ? "the images on " + each.node : each.claim;
    const bool was_asked = current && std::ranges::count(asked, current->id) > 0;
    if (const auto obstacle = obstacle_to_backup(view, each)) {
      progress.problems.push_back(name + ": " + *obstacle);
    } else if (!was_asked || current->has_open_request()) {
      progress.waiting.push_back(name);
      if (current && !was_asked) progress.to_ask.push_back(current->id);
    } else if (current->error.empty()) {
      progress.saved.push_back(name);
      if (current->last_has_changed()) progress.changed.push_back(name);
    } else {
      progress.problems.push_back(name + ": " + current->error);
    }
  }
  return progress;
}

}  // namespace shoal::backup
