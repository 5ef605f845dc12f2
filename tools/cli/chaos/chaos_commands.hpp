#pragma once
// The subcommands of `shoal chaos`, and the parts that they share. Each run_chaos_* function
// returns the exit code.

#include <string>

#include "schema/base/result.hpp"
#include "tools/chaos/runner/background_run.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/cli/arguments.hpp"

namespace shoal::cli {

inline constexpr int exit_inconclusive = 3;

Result<int> run_chaos_run(const Arguments& arguments);  // also `explore`
Result<int> run_chaos_shrink(const Arguments& arguments);
Result<int> run_chaos_stop(const Arguments& arguments);

// Returns a request without a game day and a cluster.
Result<chaos::RunRequest> read_run_options(const Arguments& arguments);
Status find_run_cluster(const Arguments& arguments, chaos::RunRequest& request);
// Returns the given options that choose a cluster, each after a space.
std::string cluster_flags(const Arguments& arguments);
// A cluster that does not answer is not the user's mistake, so it gives exit_inconclusive.
Result<int> failed_before_run(const Status& status);

// Finds out before the run that its results could not be saved. Creates nothing.
Status check_writable(const std::string& file);
Status create_folder_of(const std::string& file);

// Writes run.json and report.html into a folder, which it creates if necessary.
Status save_run_folder(const chaos::Run& run, const chaos::Report& report,
                       const std::string& folder);

// The files of a chaos run. `shoal chaos check` reads them, and `shoal chaos run` writes them too.
// Each function replaces its file atomically. Errors name the file.
Status save_run(const chaos::Run& run, const std::string& path);
Status save_text(std::string_view text, const std::string& path);

Result<chaos::Run> load_run(const std::string& path);

// `shoal chaos check FILE`, with the options out, junit, export-history and output. Returns the
// exit code.
Result<int> run_chaos_check(const Arguments& arguments);

enum class Progress { all_lines, status_line };

// Shows the progress of a chaos run on stderr, and turns signals into an orderly end.
// Blocks until the run has finished, and returns its last state. On a terminal, a status line stays
// below the lines of progress. The first SIGINT, SIGTERM or SIGHUP interrupts the run, the second
// hurries it, and the third ends the process.
chaos::RunState follow_run(chaos::BackgroundRun& run, Progress progress = Progress::all_lines);
bool was_signalled();  // during any call of follow_run()

// For example "[####------] 0:48/2:00 injecting | leader n2 | 9 faults | ...". Pure.
std::string run_status_line(const chaos::RunState& state);

}  // namespace shoal::cli
