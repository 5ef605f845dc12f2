#pragma once
// The subcommands of `shoal chaos`, and the parts that they share. Each run_chaos_* function
// returns the exit code.

#include <string>

#include "schema/base/result.hpp"
#include "tools/chaos/install/fresh_cluster.hpp"
#include "tools/chaos/runner/background_run.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/cli/arguments.hpp"

namespace shoal::cli {

inline constexpr int exit_inconclusive = 3;

Result<int> run_chaos_run(const Arguments& arguments);  // also `explore`
Result<int> run_chaos_test(const Arguments& arguments);
Result<int> run_chaos_shrink(const Arguments& arguments);
Result<int> run_chaos_stop(const Arguments& arguments);

// Returns a request without a game day and a cluster.
Result<chaos::RunRequest> read_run_options(const Arguments& arguments);
Status read_game_day_file(const std::string& file, chaos::RunRequest& request);
Status find_run_cluster(const Arguments& arguments, chaos::RunRequest& request);
// Returns the given options that choose a cluster, each after a space.
std::string cluster_flags(const Arguments& arguments);
// A cluster that does not answer is not the user's mistake, so it gives exit_inconclusive.
Result<int> failed_before_run(const Status& status);

// Carries out the run, prints its summary, and writes the files of --out and --junit.
Result<int> run_and_report(const Arguments& arguments, chaos::RunRequest request);

// These find out before the run that its results could not be saved. They create nothing.
Status check_run_output(const Arguments& arguments);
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
// From now on, the first two of these signals are only counted. follow_run() calls this too.
void catch_signals();
bool was_signalled();

// Overwrites the fields for which there is an option, and sets the folder to the current one.
Status read_installation(const Arguments& arguments, chaos::Installation& installation);

// Makes one fresh cluster after another, each with the same application.
struct FreshInstaller {
  chaos::Installation installation;
  json::Array objects;
  std::string name;  // of each cluster

  // Reads the manifests, and calls catch_signals(). The process must not have threads yet.
  static Result<FreshInstaller> prepare(chaos::Installation installation);
  // Also makes `request` refer to the new cluster.
  Result<std::unique_ptr<chaos::FreshCluster>> start(chaos::RunRequest& request,
                                                     Progress progress) const;
};

// For example "[####------] 0:48/2:00 injecting | leader n2 | 9 faults | ...". Pure.
std::string run_status_line(const chaos::RunState& state);

}  // namespace shoal::cli
