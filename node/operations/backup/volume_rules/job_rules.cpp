// Judges the runs of restic, and decides what a job may change in the bucket and on the disk.

#include "node/operations/backup/volume_rules/job_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr size_t quoted_error_bytes_max = 300;
constexpr int restic_exit_incomplete = 3;
constexpr int64_t bytes_of_mib = 1 << 20;

// This function and the next read the text of `restic backup`, because the JSON of 0.14 omits the
// cause of some errors. The last line is "snapshot ID saved".
std::string saved_snapshot(std::string_view output) {
  const std::string_view last_line = split_at(trim(output), '\n').back();
  const auto words = split_at(last_line, ' ');
  const bool saved = words.size() == 3 && words[0] == "snapshot" && words[2] == "saved";
  return std::string(saved ? words[1] : "");
}

// Whether restic has complained only about files that were deleted while it ran.
bool only_vanished_files(const ProgramRun& run) {
  if (run.exit_code != restic_exit_incomplete) return false;

  auto lines = split_at(trim(run.errors), '\n');
  std::erase(lines, "Warning: at least one source file could not be read");
  return !lines.empty() && std::ranges::all_of(lines, [](std::string_view line) {
    return line.ends_with(": no such file or directory");
  });
}

}  // namespace

Status failure_of(const std::string& command, const ProgramRun& run) {
  std::string text(trim(run.errors).substr(0, quoted_error_bytes_max));
  std::erase_if(text, [](unsigned char c) { return c > '~'; });  // names of files need not be UTF-8
  if (text.find("unsupported repository version") != text.npos)
    text +=
        "; a newer restic has created this repository, so put restic 0.14 or later into "
        "/usr/local/bin on this node";
  return {Code::internal, command + " has failed: " + text};
}

Route route_of(std::string_view method, std::string_view path) {
  if (path.empty() || path.starts_with("locks/")) return Route::pretend;
  if (method == "POST") return Route::put;
  if (method == "DELETE") return Route::remove;
  return path.ends_with('/') ? Route::list : Route::get;
}

Result<bool> must_initialize(RepositoryFiles files) {
  if (files.has_config) return false;
  if (!files.has_packs) return true;
  return Status(Code::internal, "the repository is damaged: it has lost its config");
}

SnapshotVerdict judge_backup(const Order& order, const ProgramRun& run, const Status& source) {
  // A pod may delete files from a local volume meanwhile, but not from the snapshot of Ceph.
  const bool has_read_all =
      run.exit_code == 0 || (!order.is_replicated && only_vanished_files(run));

  SnapshotVerdict verdict{.id = saved_snapshot(run.output), .status = source};
  const bool is_saved = !verdict.id.empty();
  if (source.ok() && !(is_saved && has_read_all)) verdict.status = failure_of("restic backup", run);
  verdict.must_forget = is_saved && !verdict.status.ok();
  return verdict;
}

bool should_prune(const Order& order, bool is_new) {
  return order.read_part != 0 && !is_new;
}

std::optional<OrderResult> refuse_restore(const Order& order, bool folder_exists) {
  if (!folder_exists) return std::nullopt;
  return OrderResult{.error = "the folder " + order.folder + " exists", .folder_exists = true};
}

Status check_room_for_restore(const Order& order, int64_t needed_bytes, int64_t free_bytes) {
  if (needed_bytes <= free_bytes - order.free_bytes_min) return {};

  if (order.is_replicated)
    return {Code::too_large,
            fmt::format("the volume is too small: the files need {} MiB; restore them to a new "
                        "claim with a larger --size",
                        needed_bytes / bytes_of_mib)};
  return {Code::too_large,
          fmt::format("the node's disk is too full: the files need {} MiB, and {} MiB must stay "
                      "free",
                      needed_bytes / bytes_of_mib, order.free_bytes_min / bytes_of_mib)};
}

bool needs_archive(uint64_t hole_bytes, uint64_t used_bytes, uint64_t free_bytes) {
  // Filled holes may add a tenth or 1 MiB, but never more than half of the free space.
  const uint64_t harmless_bytes = std::max<uint64_t>(used_bytes / 10, bytes_of_mib);
  return hole_bytes > std::min(harmless_bytes, free_bytes / 2);
}

}  // namespace shoal::backup
