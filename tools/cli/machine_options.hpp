#pragma once
// The options that `shoal create`, `init` and `join` share, and those of all commands that use ssh.

#include "tools/cli/arguments.hpp"
#include "tools/machines/install/rules/settings.hpp"
#include "tools/machines/remote/ssh.hpp"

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

inline std::vector<Option> with_ssh_options(std::vector<Option> own) {
  own.push_back({"identity,i", "FILE", "the private key for ssh (default: as ssh is configured)"});
  own.push_back(
      {"ssh-option", "OPTION", "an option for ssh, such as Port=2222; may be repeated", "", true});
  return own;
}

inline remote::SshOptions ssh_options_of(const Arguments& arguments) {
  return {arguments.get("identity"), arguments.all("ssh-option")};
}

}  // namespace shoal::cli
