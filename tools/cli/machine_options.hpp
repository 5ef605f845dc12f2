#pragma once
// The options that `shoal create`, `init` and `join` share.

#include "tools/cli/arguments.hpp"
#include "tools/machines/install/rules/settings.hpp"

namespace shoal::cli {

std::vector<Option> with_node_options(std::vector<Option> own);  // --set, --skip-checks, --output
std::vector<Option> with_new_cluster_options(std::vector<Option> own);  // these, and those of init

// The parsed options of a new cluster. A field is empty if its option was not given.
struct NewClusterOptions {
  install::Settings settings;
  std::string api_config, acme_config;  // ConfigMaps, as JSON
  std::string acme_authority;           // PEM
};
// The errors are bad_request.
Result<NewClusterOptions> new_cluster_options_of(const Arguments& arguments);
Result<install::Settings> node_settings_of(const Arguments& arguments);

// Reads a small file, or stdin for "-".
Result<std::string> read_file_or_input(const std::string& path);

// From now on, Ctrl-C prints that the command can be repeated, and ends the process.
void explain_interruption();

}  // namespace shoal::cli
