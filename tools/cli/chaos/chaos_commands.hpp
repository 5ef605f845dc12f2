#pragma once
// The subcommands `shoal chaos run` and `shoal chaos stop`. Both return the exit code.

#include "tools/chaos/verdict/report.hpp"
#include "tools/cli/arguments.hpp"

namespace shoal::cli {

inline constexpr int exit_inconclusive = 3;

Result<int> run_chaos_run(const Arguments& arguments);
Result<int> run_chaos_stop(const Arguments& arguments);

// Writes run.json and report.html into a folder, which it creates if necessary.
Status save_run_folder(const chaos::Run& run, const chaos::Report& report,
                       const std::string& folder);

}  // namespace shoal::cli
