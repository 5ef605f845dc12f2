#pragma once
// The files of a chaos run. `shoal chaos check` reads them, and `shoal chaos run` writes them too.

#include <string>

#include "schema/base/result.hpp"
#include "tools/chaos/verdict/report.hpp"
#include "tools/cli/arguments.hpp"

namespace shoal::cli {

// Each function replaces its file atomically. Errors name the file.
Status save_run(const chaos::Run& run, const std::string& path);
Status save_text(std::string_view text, const std::string& path);

Result<chaos::Run> load_run(const std::string& path);

// `shoal chaos check FILE`, with the options out, junit, export-history and output. Returns the
// exit code.
Result<int> run_chaos_check(const Arguments& arguments);

}  // namespace shoal::cli
